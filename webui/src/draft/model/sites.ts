/** The entries of `sites`, for the pages whose objects they refer to. Pure. */
import type { AnyDocument, ConfigurationDocument } from '../../../../node/api/contract/types.ts'
import { pathKey } from '../../../../node/config/values/site-path.ts'

export type SitePolicy = NonNullable<ConfigurationDocument['sites']>[number]
export type SitePath = NonNullable<SitePolicy['paths']>[number]
/** What has settings: a site, or one of its paths. */
export type SitePart = SitePolicy | SitePath

export const partsOf = (site: SitePolicy): SitePart[] => [site, ...(site.paths ?? [])]

export const holdsOn = ({ listeners }: SitePolicy, listener: string): boolean => listeners?.includes(listener) ?? true

/** The page that edits an entry. Several entries can list one host, so the query names the entry. */
export const policyHref = ({ name, hosts }: SitePolicy): string =>
  `/sites/${encodeURIComponent(hosts[0] ?? name)}?policy=${encodeURIComponent(name)}`

/** The sites (`sites/shop`) and paths (`sites/shop/admin`) for which `uses` holds. */
export const siteUsers = ({ sites = [] }: AnyDocument, uses: (part: SitePart) => boolean): string[] =>
  sites.flatMap((site) =>
    partsOf(site)
      .filter(uses)
      .map((part) => `sites/${site.name}${'path' in part ? pathKey(part) : ''}`),
  )

type SiteRoute = NonNullable<SitePolicy['routes']>[number]

export const changeSites = (document: AnyDocument, change: (site: SitePolicy) => SitePolicy): AnyDocument =>
  document.sites === undefined ? document : { ...document, sites: document.sites.map(change) }

/** Applies `change` to every site, and to its paths and routes. A site in which it changes nothing keeps its identity. */
export const changeSiteParts = (
  document: AnyDocument,
  change: <Part extends SitePart | SiteRoute>(part: Part) => Part,
): AnyDocument =>
  changeSites(document, (site) => {
    let next = change(site)
    for (const list of ['paths', 'routes'] as const) {
      const parts = site[list]?.map(change)
      if (parts?.some((part, at) => part !== site[list]![at])) next = { ...next, [list]: parts }
    }
    return next
  })

/** Whether an entry needs a listener by its name. Others find theirs by address and port. */
export const namesListener = ({ listen, listeners, defaultOn, routes = [] }: SitePolicy, name: string): boolean =>
  [listen?.map(({ listener }) => listener), listeners, defaultOn, ...routes.map((route) => route.listeners)].some(
    (names) => names?.includes(name),
  )
