/** The `maintenance` setting of listeners and routes (docs/listeners/maintenance.md). */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { bodyPattern } from '../../config/schema/base/health.ts'
import { prefixPattern } from '../../config/schema/base/parts.ts'
import { nonRedirectRoutes } from '../../config/values/route-kinds.ts'
import { siteMessages } from './messages/en.ts'

const maintenance = FilterField(
  {
    allow: Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), {
      maxItems: 256,
      default: [],
      description: 'Client addresses or networks (CIDR) that pass. All other filters still apply to them.',
    }),
    body: Type.Optional(
      Type.String({
        pattern: bodyPattern,
        maxLength: 16_384,
        description:
          'The HTML page, at most 16 KiB in UTF-8. Left out: the pool’s maintenance page, or a built-in one.',
      }),
    ),
  },
  'Responds with 503 and a maintenance page, without errors or alarms. The page has `Cache-Control: no-store` and the pool’s Retry-After. Redirects, ACME challenges and TLS passthrough still work. A route’s maintenance does not roll back a guarded change. It is refused on a route that xDS clients follow; use the pool’s maintenance there. Left out: off, or for a route the setting of the listener.',
  {
    guard: false,
    inheritedBy: 'routes',
    appliesToRoutes: nonRedirectRoutes,
    notApplicable: siteMessages.maintenanceOnRedirect(),
    operational: ({ enabled }) => (enabled === false ? undefined : 'maintenance'),
  },
)

export const sitesSchema = { filters: { maintenance } } satisfies FeatureSchema
