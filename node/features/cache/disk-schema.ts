/** Settings of the cache's disk tier. */
import Type from 'typebox'
import { annotated, closed, OptionalField } from '../../config/schema/base/parts.ts'
import { cacheMessages } from './messages/en.ts'
import { diskDefaults, leastFreeBytes, minIndexBytes } from './values.ts'

const mebibyte = 1024 * 1024
const maxDiskBytes = 2 ** 44
const directoryPattern = '^/[^\\x00-\\x1f\\x7f]+$'

export const diskPatternText = { [directoryPattern]: cacheMessages.directoryPath() }

const Bytes = (minimum: number, maximum: number, description: string) => Type.Integer({ minimum, maximum, description })

export const DiskCache = Type.Object(
  {
    maxBytes: annotated(
      Bytes(
        16 * mebibyte,
        maxDiskBytes,
        'The size of the files on each node. Eviction removes about 1/128 of it at a time, oldest first, and spares busy files once.',
      ),
      { unit: 'bytes' },
    ),
    maxObjectBytes: OptionalField(
      Bytes(1, maxDiskBytes, 'The largest body on disk; at most a quarter of `maxBytes`. Left out: that quarter.'),
      { unit: 'bytes' },
    ),
    minFreeBytes: OptionalField(
      Bytes(
        leastFreeBytes,
        maxDiskBytes,
        'The cache shrinks to keep this much of its file system free. Left out: an eighth of the file system, from 256 MiB to 2.5 GiB.',
      ),
      { unit: 'bytes' },
    ),
    indexBytes: OptionalField(
      Bytes(
        minIndexBytes,
        2047 * mebibyte,
        'The most memory for the keys and headers of the responses on disk. It is in addition to `cacheStore.maxBytes`. Allow 0.5 to 1 KiB per response, and at least 1 KiB with 32 or more workers. Eviction begins at about 85% of it. A change empties the disk cache. Left out: 256 MiB.',
      ),
      { unit: 'bytes', implied: diskDefaults.indexBytes },
    ),
    directory: OptionalField(
      Type.String({
        pattern: directoryPattern,
        maxLength: 1024,
        description:
          'Only administrators can set it. One process uses it at a time, and a second one waits. A process of another cluster, or with another `haechi run --config` path, deletes the files. `$XDG_CACHE_HOME` replaces `~/.cache` if it is set. A change empties the disk cache. Left out: `cache` in the data directory; for `haechi run`, `$CACHE_DIRECTORY` or `~/.cache/haechi`.',
      }),
      {
        administratorOnly: {
          forbidden: cacheMessages.directoryForbidden(),
          skipped: cacheMessages.directoryForbidden(),
        },
      },
    ),
  },
  {
    ...closed,
    description:
      'A second tier on disk, which survives restarts and takes large bodies. Removing it, or the last `cache`, deletes the files of a running node. See docs/filters/cache-disk.md. Left out: none.',
  },
)
