/** Settings of request buffering. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, closed, OneOf, OptionalField } from '../../config/schema/base/parts.ts'
import { bufferBytes, bufferDefaults } from '../../config/values/request-buffering.ts'
import { bufferingMessages } from './messages/en.ts'

const tebibyte = 2 ** 40

const Bytes = (minimum: number, maximum: number, fallback: number, description: string) =>
  annotated(Type.Integer({ minimum, maximum, default: fallback, description }), { unit: 'bytes' })

const requestBuffering = FilterField(
  {
    bodies: OneOf(['without-length', 'all'], {
      default: 'without-length',
      description:
        'without-length: only bodies without Content-Length, such as chunked ones. all: every body, so that slow uploads do not occupy members.',
    }),
    maxBytes: Bytes(
      1,
      tebibyte,
      bufferBytes.bodyDefault,
      'The largest body that is buffered. `requestBuffers.maxDiskBytes` also limits it. So does `maxRequestBodyBytes`. With `oversizedBody: stream`, the default is 1 MiB.',
    ),
    oversizedBody: annotated(
      OneOf(['reject', 'stream'], {
        default: 'reject',
        description:
          'reject: a larger body gets 413. stream: it is forwarded as it arrives, and no length is added; the disk is not used, and `maxBytes` is at most 64 MiB. Use it only for members that read chunked bodies.',
      }),
      { overrides: ['maxBytes'] },
    ),
  },
  'Reads a request body into memory or onto disk before a member is chosen, and sends it with Content-Length. Left out: a body without a length is read whole, unless the pool has `protocol: http2`. gRPC calls and upgrades such as WebSockets are never buffered. Turn it off for other two-way streams. Haechi itself responds to `Expect: 100-continue`, and drops request trailers. `clientIdleTimeout` and `timeouts.request` apply while the body is read. A failed connection is retried with the whole body; once it is sent, `retries.maxBodyBytes` applies.',
  { guard: false, inheritedBy: 'all', appliesToRoutes: ['pool'], notApplicable: bufferingMessages.noMembers() },
)

const RequestBuffers = Type.Object(
  {
    maxBytesPerWorker: Bytes(
      bufferBytes.memoryMax,
      2 ** 34,
      bufferDefaults.maxBytesPerWorker,
      'The total size of the bodies that one worker holds in memory. At the limit, uploads that have been silent for 5 s get 503, and then those of the client that holds the most.',
    ),
    memoryBytesPerBody: Bytes(
      1024,
      bufferBytes.memoryMax,
      bufferDefaults.memoryBytesPerBody,
      'A larger body is buffered on disk. `haechi run` uses `$CACHE_DIRECTORY`, `$XDG_CACHE_HOME/haechi` or `~/.cache/haechi`.',
    ),
    maxDiskBytes: Bytes(
      0,
      tebibyte,
      bufferDefaults.maxDiskBytes,
      'The total size of the bodies on the disk of one node. At the limit, uploads get 503. A single body above it gets 413. A node holds at most 512 files, and refuses uploads after 10 s without progress of the disk. 0: the disk is not used.',
    ),
    minFreeBytes: OptionalField(
      Type.Integer({
        minimum: bufferBytes.leastFree,
        maximum: 16 * tebibyte,
        description:
          'An upload that would leave less of the file system free gets 503. Left out: a tenth of the file system, from 256 MiB to 2 GiB.',
      }),
      { unit: 'bytes' },
    ),
  },
  { ...closed, description: 'The memory and disk space for buffered request bodies, shared by all listeners.' },
)

export const bufferingSchema = {
  filters: { requestBuffering },
  document: { requestBuffers: Type.Optional(RequestBuffers) },
} satisfies FeatureSchema
