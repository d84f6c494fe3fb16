/** Settings of the route action that serves files. */
import Type from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { closed, ClosedObject, namePattern, OptionalField } from '../../config/schema/base/parts.ts'
import { staticFilesMessages } from './messages/en.ts'
import { contentRoutes } from '../../config/values/route-kinds.ts'

const absolutePattern = '^/[^\\x00-\\x1f$]*$'
const fileNamePattern = '^[^\\x00-\\x1f/$]+$'
const candidatePattern = '^(/[^\\x00-\\x1f$?]*)?(\\$path[^\\x00-\\x1f$?]*)?$'
const extensionPattern = '^[a-z0-9_+-]{1,32}$'
const contentTypePattern = '^[A-Za-z0-9.+-]+/[A-Za-z0-9._+-]+(;[ -~]*[!-~])?$'

const Path = (description: string) =>
  Type.Optional(Type.String({ pattern: absolutePattern, maxLength: 1024, description }))
const contentType = { pattern: contentTypePattern, maxLength: 128 }

const MimeType = ClosedObject({
  extension: Type.String({ pattern: extensionPattern, description: 'In lower case, without the dot.' }),
  type: Type.String({ ...contentType, description: 'The Content-Type of such files.' }),
})

const StaticFiles = Type.Object(
  {
    directory: Path(
      'The root directory, on each node. Only administrators can set it. The same holds for its `dotFiles`, and for renaming or removing its route. A file that is not held in memory, such as one above 2 MiB, has a different ETag on each node. If-Modified-Since depends on the modification time alone. Devices and pipes count as missing. Names match in composed and decomposed Unicode form.',
    ),
    archive: Type.Optional(
      Type.String({
        pattern: namePattern,
        description:
          'The name of an uploaded ZIP or tar archive, instead of `directory`. Its files have an ETag, but no Last-Modified. An archive with symbolic links, devices, absolute paths or `..` is refused. One with an `.mmdb` file, `crs-setup.conf`, `rules/*.conf` or `plugins/*.conf` is taken for a database or a WAF rule set.',
      }),
    ),
    index: Type.Array(Type.String({ pattern: fileNamePattern, maxLength: 255 }), {
      maxItems: 8,
      default: ['index.html'],
      description:
        'The files to look for when a directory is requested, in order. A file counts as missing if an earlier route sends its path to a pool or another root. A directory without its trailing slash gets a 301 redirect. One without an index file gets 403, or the pool or `fallback` if the route has no `tryFiles`.',
    }),
    tryFiles: Type.Optional(
      Type.Array(Type.String({ pattern: candidatePattern, minLength: 1, maxLength: 1024 }), {
        maxItems: 8,
        description:
          'The paths to look for, in order, such as `$path.html`. `$path` is the path after `rewrite`, and `$path/` is a directory. An entry such as `/cache$path` gets 403 for a file that another route guards, unless that guard covers all of `/cache`. Left out: `$path`, then `$path/`.',
      }),
    ),
    fallback: Path(
      'The file to serve when none is found, such as `/index.html`. A name with a dot gets an HTML page with status 200 only if the request’s Accept lists `text/html`, and otherwise 404. An HTML page gets no cache lifetime from `headers`.',
    ),
    status: Type.Optional(
      Type.Integer({
        minimum: 400,
        maximum: 599,
        description:
          'The status when no file is found. Left out: 503 with `maintenance`, else 200 with `fallback`, else 404.',
      }),
    ),
    maintenance: Type.Boolean({
      default: false,
      description:
        'true: the files are a maintenance page, served only while the route’s pool is in maintenance or has no available member. Its assets get 200, and other requests the page with the pool’s Retry-After. Both have `Cache-Control: no-store`.',
    }),
    dotFiles: Type.Boolean({
      default: false,
      description: 'Whether clients can request names that begin with a dot. `.well-known` is always allowed.',
    }),
    mimeTypes: Type.Optional(
      Type.Array(MimeType, { maxItems: 256, description: 'Adds to the built-in MIME types, or overrides them.' }),
    ),
    defaultType: Type.String({
      ...contentType,
      default: 'application/octet-stream',
      description: 'The Content-Type of a file with an unknown extension.',
    }),
  },
  {
    ...closed,
    description:
      'Serves files. If the route also has a pool, requests that find no file go to the pool. A listener with `normalizePath: off` cannot serve files.',
  },
)

export const staticSchema = {
  route: {
    static: OptionalField(StaticFiles, {
      appliesToRoutes: contentRoutes,
      administratorOnly: {
        forbidden: staticFilesMessages.forbidden(),
        skipped: staticFilesMessages.forbidden(),
        select: ({ directory, dotFiles }) => (directory === undefined ? [] : [directory, dotFiles]),
      },
    }),
  },
  patternText: {
    [absolutePattern]: staticFilesMessages.absolutePath(),
    [fileNamePattern]: staticFilesMessages.fileName(),
    [candidatePattern]: staticFilesMessages.candidate(),
    [extensionPattern]: staticFilesMessages.extension(),
    [contentTypePattern]: staticFilesMessages.contentType(),
  },
} satisfies FeatureSchema
