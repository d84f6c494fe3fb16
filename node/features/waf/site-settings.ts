/** The WAF settings in `sites`. Pure. */
import { resolveFilter } from '../../config/filters/resolve.ts'
import { inherit } from '../../config/inheritance/inherit.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import type { SettingsOf } from '../../config/schema/filter-settings.ts'
import type { SitePath, SitePolicy } from '../../config/schema/site.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { holdsOn, siteIndexOf } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'
import type { WafExclusion } from './schema.ts'

export type WafSettings = SettingsOf<'waf'>
/** What a route, site or path sets itself. */
export type OwnWaf = NonNullable<Route['waf']>

/** Those that are on, of a site and then of its paths. */
export const wafsOfSite = (site: SitePolicy): OwnWaf[] =>
  partsOf(site).flatMap(({ waf }) => (isEnabled(waf) ? [waf!] : []))

/** Whether a route has the WAF by itself or from its listener. */
export const isInspected = (listener: Listener, route: Route): boolean =>
  resolveFilter('waf', listener, route, []).length > 0

export const hasWafException = ({ paths = [] }: SitePolicy): boolean =>
  paths.some(({ except }) => except?.includes('waf'))

/** The sites and paths that turn the WAF on for requests that may take a route, or without one the default pool. */
export function wafPartsAt({ sites }: ExpandedDocument, { name }: Listener, route?: Route): (SitePolicy | SitePath)[] {
  if (sites === undefined) return []
  const hosts = route === undefined || route.match?.hostRegex !== undefined ? [] : namesOf(route)
  const isOpen = hosts.length === 0 || hosts.some((host) => host.startsWith('*'))
  const candidates = isOpen ? sites : hosts.flatMap((host) => siteIndexOf(sites).covering(host))
  return candidates
    .filter((site) => holdsOn(site, name))
    .flatMap((site) => [site, ...(site.paths ?? [])].filter(({ waf }) => isEnabled(waf)))
}

/** Whether a level gets the exclusions of the one above it. */
export function inheritsExclusions(outer: { readonly waf?: OwnWaf }, level: { readonly waf?: OwnWaf }): boolean {
  const probe: WafExclusion = { rule: 0 }
  const { exclusions = [] } = inherit<OwnWaf>('waf', [{ waf: { ...outer.waf, exclusions: [probe] } }, level]) ?? {}
  return exclusions.includes(probe)
}

/** Changes each `waf` of a site that is on. `inherits`: it is a path's, and the site's exclusions hold there too. */
export function withSiteWafs(site: SitePolicy, change: (waf: OwnWaf, inherits: boolean) => OwnWaf): SitePolicy {
  const shared = isEnabled(site.waf) && !hasWafException(site) ? site.waf : undefined
  const changedPath = (path: SitePath): SitePath =>
    isEnabled(path.waf)
      ? { ...path, waf: change(path.waf!, shared !== undefined && inheritsExclusions(site, path)) }
      : path
  return {
    ...site,
    ...(isEnabled(site.waf) && { waf: change(site.waf!, false) }),
    ...(site.paths && { paths: site.paths.map(changedPath) }),
  }
}
