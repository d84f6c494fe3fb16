/** The entries of `sites`, for the pages whose objects they refer to. Pure. */
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'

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
export const siteUsers = ({ sites = [] }: ConfigurationDocument, uses: (part: SitePart) => boolean): string[] =>
  sites.flatMap((site) =>
    partsOf(site)
      .filter(uses)
      .map((part) => `sites/${site.name}${'path' in part ? part.path : ''}`),
  )

/** Applies `change` to every site and path. A site in which it changes nothing keeps its identity. */
export function changeSiteParts(
  document: ConfigurationDocument,
  change: <Part extends SitePart>(part: Part) => Part,
): ConfigurationDocument {
  if (document.sites === undefined) return document
  const sites = document.sites.map((site) => {
    const paths = site.paths?.map(change) ?? []
    return paths.some((path, at) => path !== site.paths![at]) ? { ...change(site), paths } : change(site)
  })
  return { ...document, sites }
}
