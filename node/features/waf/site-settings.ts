/** The WAF settings in `sites`. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../../config/schema/document.ts'
import type { SettingsOf } from '../../config/schema/filter-settings.ts'
import type { SitePath, SitePolicy } from '../../config/schema/site.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { holdsOn, siteIndexOf } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'

export type WafSettings = SettingsOf<'waf'>

/** Those that are on, of a site and then of its paths. */
export const wafsOfSite = (site: SitePolicy): WafSettings[] =>
  partsOf(site).flatMap(({ waf }) => (isEnabled(waf) ? [waf!] : []))

export const hasWafException = ({ paths = [] }: SitePolicy): boolean =>
  paths.some(({ except }) => except?.includes('waf'))

/** The settings of all sites whose requests may take a route, or without one the default pool. */
export function siteWafsAt({ sites }: ConfigurationDocument, { name }: Listener, route?: Route): WafSettings[] {
  if (sites === undefined) return []
  const hosts = route === undefined || route.match?.hostRegex !== undefined ? [] : namesOf(route)
  const isOpen = hosts.length === 0 || hosts.some((host) => host.startsWith('*'))
  const candidates = isOpen ? sites : hosts.flatMap((host) => siteIndexOf(sites).covering(host))
  return candidates.filter((site) => holdsOn(site, name)).flatMap(wafsOfSite)
}

/** Changes each `waf` of a site that is on. `inherits`: it is a path's, and the site's exclusions hold there too. */
export function withSiteWafs(
  site: SitePolicy,
  change: (waf: WafSettings, inherits: boolean) => WafSettings,
): SitePolicy {
  const shared = isEnabled(site.waf) && !hasWafException(site) ? site.waf : undefined
  const changedPath = (path: SitePath): SitePath =>
    isEnabled(path.waf)
      ? { ...path, waf: change(path.waf!, shared !== undefined && shared.ruleSet === path.waf!.ruleSet) }
      : path
  return {
    ...site,
    ...(isEnabled(site.waf) && { waf: change(site.waf!, false) }),
    ...(site.paths && { paths: site.paths.map(changedPath) }),
  }
}
