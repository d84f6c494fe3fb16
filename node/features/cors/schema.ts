/** The `cors` setting of listeners and routes. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { Duration, HeaderName, methodPattern } from '../../config/schema/base/parts.ts'
import { corsMessages } from './messages/en.ts'
import { httpRoutes } from '../../config/values/route-kinds.ts'

const originPattern =
  '^(\\*|[a-z][a-z0-9+.-]*://((\\*\\.)?[a-z0-9_-]+(\\.[a-z0-9_-]+)*|\\[[0-9a-f:]+\\])(:[1-9][0-9]{0,4})?)$'

const cors = FilterField(
  {
    origins: Type.Array(
      Type.String({
        pattern: originPattern,
        maxLength: 300,
        description: '`https://app.example.com`, `https://*.example.com` for all subdomains, or `*` for any origin.',
      }),
      {
        maxItems: 256,
        default: [],
        description:
          'Origins that may read responses. `*.` stands for subdomains of any depth, but not for the domain itself. Unless the list has `*`, every response gets `Vary: Origin`. Required if enabled.',
      },
    ),
    methods: Type.Array(Type.String({ pattern: methodPattern, description: 'A method.' }), {
      maxItems: 32,
      default: ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'],
      description: 'Methods that a preflight allows.',
    }),
    allowHeaders: Type.Array(HeaderName('A header name, or `*` for any.'), {
      maxItems: 64,
      default: ['Authorization', 'Content-Type'],
      description: 'Request headers that a preflight allows. `*` allows all that it asks for.',
    }),
    exposeHeaders: Type.Array(HeaderName('A header name.'), {
      maxItems: 64,
      default: [],
      description: 'Response headers that scripts may read, in addition to the safelisted ones.',
    }),
    credentials: Type.Boolean({
      default: false,
      description: 'Whether requests may carry cookies and HTTP authentication. Not with the origin `*`.',
    }),
    preflightMaxAge: Duration('10m', 'How long a browser may cache the result of a preflight.'),
  },
  'Cross-origin resource sharing. Its headers replace all `Access-Control-*` headers of the member, and are also added to local replies such as 401, 403 and 429. Left out: preflights and CORS headers pass unchanged, or for a route the setting of the listener.',
  { guard: false, inheritedBy: 'all', appliesToRoutes: httpRoutes },
)

export const corsSchema = {
  filters: { cors },
  patternText: { [originPattern]: corsMessages.originText() },
  durationLimits: { preflightMaxAge: { minimumMs: 0, maximumMs: 24 * 3600_000 } },
} satisfies FeatureSchema
