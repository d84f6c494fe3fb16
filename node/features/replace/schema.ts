/** Settings of text replacement in response bodies. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { ClosedObject, NonEmptyText } from '../../config/schema/base/parts.ts'
import { replaceMessages } from './messages/en.ts'
import { contentRoutes } from '../../config/values/route-kinds.ts'

const mediaRangePattern = '^(\\*/\\*|[a-z0-9.+-]+/(\\*|[a-z0-9.+-]+))$'

const Rule = ClosedObject({
  find: NonEmptyText(
    256,
    'The literal text to find, in UTF-8. It matches across chunks, and the earliest match applies.',
  ),
  with: Type.String({
    maxLength: 4096,
    default: '',
    description:
      'The replacement. It may contain variables; `$$` is a dollar sign. Variables are escaped for the type of the response.',
  }),
})

export const replaceSchema = {
  filters: {
    replace: FilterField(
      {
        rules: Type.Array(Rule, {
          maxItems: 32,
          default: [],
          description: 'Where several rules match at one position, the first applies. Output is not searched again.',
        }),
        types: Type.Array(Type.String({ pattern: mediaRangePattern, maxLength: 128 }), {
          maxItems: 32,
          default: ['text/html'],
          description: 'The media types to edit, such as `text/html` or `text/*`.',
        }),
        once: Type.Boolean({ default: false, description: 'true: each rule replaces only its first match.' }),
        ignoreCase: Type.Boolean({ default: false, description: 'Whether ASCII letters match in either case.' }),
      },
      'Replaces text in response bodies. Members are asked for uncompressed responses. A searched response loses Content-Length, ETag, Last-Modified, Accept-Ranges and digests. The cache stores the original, and each hit is edited. Fixed responses, error pages and gRPC are not edited.',
      { guard: false, inheritedBy: 'all', appliesToRoutes: contentRoutes, notApplicable: replaceMessages.noBodies() },
    ),
  },
  patternText: { [mediaRangePattern]: replaceMessages.mediaRange() },
} satisfies FeatureSchema
