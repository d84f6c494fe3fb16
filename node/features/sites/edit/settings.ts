/** The settings of a site, in the terms of the requests that change them. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isInMaintenance } from '../../../config/filters/maintenance.ts'
import { isSiteInMaintenance } from '../../../config/sites/maintenance-scope.ts'
import type { SitePath } from '../../../config/schema/site.ts'
import { entryOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { prefixOf } from '../../../config/sites/route-paths.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { isPlainPath } from '../../../config/values/site-path.ts'
import type { SiteSettings } from '../api-schemas.ts'
import { defaultDrainMinutes } from '../drain.ts'
import { accessOf } from './access.ts'
import { hasHttps } from './certificates.ts'
import { domainRedirectsOf } from './domain-redirects.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { endpointViews } from './endpoints.ts'
import { ownEntries } from './entries.ts'
import { frontPageRuleOf } from './front-page.ts'
import { maintainedRoutes, maintenanceOf } from './maintenance.ts'
import { forwardedPathsOf } from './path-settings.ts'
import { healthPathOf, mainPoolsOf, stickyOf } from './pool-settings.ts'
import { ruleOf } from './rule-routes.ts'
import { mainPoolOf, serversOf } from './servers.ts'
import { percentOf } from '../../../config/expansion/targets.ts'

export function settingsOf(draft: SiteDraft): Omit<SiteSettings, 'revision' | 'adoptable'> {
  const { document, host, hosts, main, routes } = draft
  const pool = mainPoolOf(draft)
  const maintained = maintainedRoutes(draft)
  const { allow = [], body = '' } = maintenanceOf(draft) ?? {}
  const shares = main?.route.pools ?? routes.find(({ route }) => route.pools !== undefined)?.route.pools ?? []
  const paths = ownEntries(draft).flatMap((entry) => entry.paths ?? [])
  const rules = [
    ...frontPageRuleOf(draft),
    ...rulesIn(paths.filter(isPlainPath), main === undefined ? [] : reachedRoutes(main.listener, host)),
  ]
  const isClosed = ({ listener, route }: PlacedRoute): boolean =>
    isInMaintenance(listener, route) || isSiteInMaintenance(document, host, listener.name)
  const enabled = maintained.some(isClosed) || paths.some(({ maintenance }) => isEnabled(maintenance))
  const isPartial = enabled && !maintained.every(isClosed)
  const [firstPool] = mainPoolsOf(draft)
  return {
    hosts,
    policy: entryOf(document, host)?.name ?? null,
    isEntry: draft.entry !== undefined,
    access: accessOf(draft),
    drainMinutes: defaultDrainMinutes,
    tls: hasHttps(draft),
    pool: pool?.name ?? null,
    servers: pool === undefined ? [] : serversOf(draft, pool),
    sticky: stickyOf(firstPool),
    healthPath: healthPathOf(firstPool),
    errorPages: ownEntries(draft).flatMap(({ errorPages = [] }) => errorPages.map(({ statuses }) => ({ statuses }))),
    addresses: endpointViews(draft),
    redirects: domainRedirectsOf(draft),
    rules,
    forwardedPaths: forwardedPathsOf(draft),
    maintenance: { enabled, ...(isPartial && { isPartial }), allow, body },
    shares: shares.map((share) => ({ pool: share.pool, percent: percentOf(shares, share.pool) })),
  }
}

/** The first rule for each path. */
function rulesIn(paths: readonly SitePath[], routes: readonly Route[]): SiteSettings['rules'] {
  const rules = [
    ...paths.flatMap(({ path, deny, status = 403 }) =>
      deny && prefixOf(path) !== '' ? { path: prefixOf(path), status } : [],
    ),
    ...routes.flatMap((route) => ruleOf(route) ?? []),
  ]
  return [...Map.groupBy(rules, ({ path }) => path).values()].map(([first]) => first!)
}
