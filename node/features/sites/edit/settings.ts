/** The settings of a site, in the terms of the requests that change them. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isInMaintenance } from '../../../config/schema/maintenance.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import type { SiteSettings } from '../api-schemas.ts'
import { percentOf } from './canary.ts'
import { tlsListenersOf } from './certificates.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { inheritedOf } from './inherited.ts'
import { maintainedRoutes } from './maintenance.ts'
import { ruleOf } from './rule-routes.ts'
import { mainPoolOf, serverText } from './servers.ts'

export function settingsOf(draft: SiteDraft): Omit<SiteSettings, 'revision'> {
  const { hosts, main, routes } = draft
  const pool = mainPoolOf(draft)
  const maintained = maintainedRoutes(draft)
  const { allow = [], body = '' } = main.route.maintenance ?? main.listener.maintenance ?? {}
  const reached = routes.filter((one) => one.hosts.length > 0)
  const shares =
    [main, ...reached].find(({ route }) => isEnabled(route) && route.pools !== undefined)?.route.pools ?? []
  const rules = rulesIn(reachedRoutes(main.listener, draft.host))
  const isClosed = ({ listener, route }: PlacedRoute): boolean => isInMaintenance(listener, route)
  const enabled = maintained.some(isClosed)
  const isPartial = enabled && !maintained.every((one) => isClosed(one) || one.hosts.length === 0)
  return {
    hosts,
    policy: draft.document.sites?.find((site) => site.hosts.includes(draft.host))?.name ?? null,
    canUsePolicy: (draft.level ?? 9) >= 9,
    adoptable: 0,
    access: [],
    sharedWith: [],
    inherited: inheritedOf(draft),
    tls: tlsListenersOf(draft).length > 0,
    pool: pool?.name ?? null,
    servers: pool?.members.map((member) => serverText(pool, member)) ?? [],
    rules,
    maintenance: { enabled, ...(isPartial && { isPartial }), allow, body },
    shares: shares.map((share) => ({ pool: share.pool, percent: percentOf(shares, share.pool) })),
  }
}

/** The first rule for each path. */
function rulesIn(routes: readonly Route[]): SiteSettings['rules'] {
  const rules = routes.flatMap((route) => ruleOf(route) ?? [])
  return [...Map.groupBy(rules, ({ path }) => path).values()].map(([first]) => first!)
}
