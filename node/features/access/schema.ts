/** The `access` setting of listeners and routes (docs/filters/access.md). */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  NameOf,
  namePattern,
  OptionalField,
  PositiveCount,
  prefixPattern,
  TextLine,
} from '../../config/schema/base/parts.ts'
import { httpRoutes } from '../../config/values/route-kinds.ts'

const Networks = (description: string) =>
  Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), { maxItems: 1024, default: [], description })

const Lists = (description: string) =>
  Type.Optional(Type.Array(NameOf('Name of an access list.'), { maxItems: 32, description }))

const access = FilterField(
  {
    allowSources: annotated(
      Networks(
        'Client addresses or networks (CIDR). Other clients get 403. Empty, and without `allowLists`: every client, or for a route those that the listener allows.',
      ),
      { refuses: true, overrides: ['allowLists'] },
    ),
    denySources: annotated(Networks('Clients that get 403, even if `allowSources` has them.'), {
      refuses: true,
      addsUp: true,
    }),
    allowLists: annotated(
      Lists(
        'Access lists whose clients are allowed, in addition to `allowSources`. An empty access list allows nobody.',
      ),
      { refuses: true, overrides: ['allowSources'] },
    ),
    denyLists: annotated(Lists('Access lists whose clients get 403, in addition to `denySources`.'), {
      refuses: true,
      addsUp: true,
    }),
    authExempt: annotated(
      Networks('Clients that skip `auth`. A site’s or path’s `auth` is skipped only by the list beside it.'),
      { inherited: false },
    ),
    limitExempt: annotated(
      Networks(
        'Clients that skip `maxRequestsPerSource` and the `rateLimit` of the same route, site or path, but not the listener’s.',
      ),
      { addsUp: true },
    ),
    maxRequestsPerSource: OptionalField(
      PositiveCount(
        'Maximum concurrent requests per client address (IPv6: per /64) and node, with those that stay on another node after a pause or a hand-over; further requests get 429. Left out: no limit, or for a route that of the listener.',
      ),
      { refuses: true },
    ),
    limitGroup: Type.Optional(
      Type.String({
        pattern: namePattern,
        maxLength: 63,
        description:
          'Routes with the same group, on any listener, share the counts of `maxRequestsPerSource` and of equal rate limits. Left out: each route has its own.',
      }),
    ),
    clientAuthority: OptionalField(
      Type.String({
        pattern: namePattern,
        maxLength: 63,
        description:
          'For a site or route with exact `hosts`: name of the CA that must have issued the client certificate. Only clients of these hosts are asked for one. Sites and routes for the same host cannot name different CAs. A request without TLS counts as one without a certificate, unless the route is a redirect. Left out: none.',
      }),
      { refersTo: 'authority' },
    ),
    certificateOptional: Type.Boolean({
      default: false,
      description: 'With `clientAuthority`: whether a client without a certificate is accepted.',
    }),
    subjectRegex: Type.Optional(
      TextLine(
        512,
        'With `clientAuthority`: regular expression that the subject must match, written as in RFC 4514: `CN=alice,O=Example`. Other subjects get 403. Left out: any subject.',
      ),
    ),
    maxIntermediates: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 100,
        description:
          'With `clientAuthority`: the most intermediate CAs between a client certificate and its root, as `ssl_verify_depth` in nginx. A longer chain gets 403. The host then resumes no TLS sessions. Left out: no limit.',
      }),
    ),
  },
  'Admits requests by client address and client certificate. On a route, an allow list or `maxRequestsPerSource` replaces the listener’s. The listener’s other restrictions still apply, unless `enabled` is false. Left out: all, or for a route the setting of the listener.',
  { appliesToRoutes: httpRoutes },
)

export const accessSchema = { filters: { access } } satisfies FeatureSchema
