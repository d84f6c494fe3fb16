/** Settings of compression. */
import Type from 'typebox'
import { compressionMessages } from './messages/en.ts'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, OneOf } from '../../config/schema/base/parts.ts'
import { contentRoutes } from '../../config/values/route-kinds.ts'

const mediaTypePattern = '^[a-z0-9][a-z0-9.+-]*/([a-z0-9][a-z0-9.+-]*|[a-z0-9.+-]*\\*[a-z0-9.+-]*)$'

const defaultTypes = [
  'text/*',
  'application/json',
  'application/*+json',
  'application/x-ndjson',
  'application/javascript',
  'application/xml',
  'application/*+xml',
  'application/wasm',
  'image/svg+xml',
  'font/otf',
  'font/ttf',
]

/** The highest levels are left out: one piece of a body would keep a worker from its other connections for too long. */
const Level = (name: string, maximum: number, fallback: number) =>
  Type.Integer({ minimum: 1, maximum, default: fallback, description: `Compression level of ${name}.` })

export const compressionSchema = {
  filters: {
    compression: FilterField(
      {
        encodings: Type.Array(OneOf(['zstd', 'br', 'gzip']), {
          maxItems: 3,
          default: ['zstd', 'br', 'gzip'],
          description:
            'The encodings to offer. Among those that a client rates highest, the first is used. A request without Accept-Encoding, or one that prefers `identity`, gets none. Brotli and zstd use a window of 256 KiB.',
        }),
        types: Type.Array(Type.String({ pattern: mediaTypePattern, maxLength: 128 }), {
          maxItems: 64,
          default: defaultTypes,
          description: 'Media types to compress, in lower case. The subtype may contain one `*`.',
        }),
        minBytes: annotated(
          Type.Integer({
            minimum: 1,
            maximum: 1_073_741_824,
            default: 1024,
            description: 'A response with a smaller Content-Length is not compressed.',
          }),
          { unit: 'bytes' },
        ),
        gzipLevel: Level('gzip', 9, 4),
        brotliLevel: Level('brotli', 6, 4),
        zstdLevel: Level('zstd', 9, 3),
        backOff: Type.Boolean({
          default: true,
          description:
            'Whether a busy worker sends responses uncompressed to save CPU. Above 90% load, it compresses for at most 50 of every 200 ms.',
        }),
      },
      'Compresses responses with zstd, brotli or gzip. It adds `Vary: Accept-Encoding`, and removes Content-Length and Accept-Ranges. The ETag of a compressed response never matches in If-Range, so the client gets the whole body. A tag that the member made weak never satisfies If-Match. A worker compresses 128 responses at once, of which 64 may be event streams. Left out: off.',
      { guard: false, inheritedBy: 'all', appliesToRoutes: contentRoutes },
    ),
  },
  patternText: { [mediaTypePattern]: compressionMessages.mediaType() },
} satisfies FeatureSchema
