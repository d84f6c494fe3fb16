/** The URLs from which access lists and revocation lists are refreshed. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, closed, NameOf, OptionalField, optionalDuration, TextLine } from '../../config/schema/base/parts.ts'
import { listsMessages } from './messages/en.ts'

const urlPattern = '^https?://([A-Za-z0-9_.-]+|\\[[0-9A-Fa-f:.]+\\])(:[1-9][0-9]{0,4})?(/[!"$-~]*)?$'

const ListSource = Type.Object(
  {
    accessList: Type.Optional(
      NameOf('The access list that gets the downloaded addresses, in addition to its own `prefixes`.'),
    ),
    authority: OptionalField(NameOf('The authority whose revocation lists (CRLs) are replaced by newer ones.'), {
      refersTo: 'authority',
    }),
    // Hidden, because people paste URLs that contain a password.
    urls: Type.Array(annotated(Type.String({ pattern: urlPattern, maxLength: 1024 }), { hidden: true }), {
      maxItems: 16,
      description:
        'Where the list is published. Addresses are plain text, JSON or JSON Lines, need https, and change only if all URLs work. CRLs are DER or PEM.',
    }),
    serverAuthority: OptionalField(
      NameOf(
        'The CA in the certificate store that must have issued the certificates of the https servers in `urls`. Left out: the system’s CAs.',
      ),
      { refersTo: 'authority' },
    ),
    select: Type.Optional(
      TextLine(
        128,
        'For addresses in JSON: takes only those below a key of this name, or in an object with this value, such as `CLOUDFRONT_ORIGIN_FACING`. Left out: all.',
      ),
    ),
    refreshInterval: annotated(
      optionalDuration(
        'Time between downloads. Below 1h, it also allows earlier retries. A CRL that expires sooner is downloaded earlier. Left out: 1h.',
      ),
      { implied: '1h' },
    ),
  },
  { ...closed, description: 'The source of one `accessList` or one `authority`.' },
)
export type ListSource = Static<typeof ListSource>

export const listsSchema = {
  document: {
    listSources: OptionalField(
      Type.Array(ListSource, {
        maxItems: 200,
        description:
          'Lists that the leader downloads for the cluster, through the outbound proxy. Only administrators can change this.',
      }),
      {
        identifiedBy: ['accessList', 'authority'],
        administratorOnly: { forbidden: listsMessages.forbidden(), skipped: listsMessages.scheduleForbidden() },
      },
    ),
  },
  patternText: { [urlPattern]: listsMessages.url() },
  durationLimits: { refreshInterval: { minimumMs: 1000, maximumMs: 7 * 86_400_000 } },
} satisfies FeatureSchema
