/** The sites and pools that grants cover. An object that also serves anything else is covered only by its own name. */
import { mappedPools, poolsOfMap } from '../../config/rules/pool-maps.ts'
import { poolsOfRoute } from '../../config/rules/route.ts'
import { poolReferencesOf } from '../../config/schema/certificate-names.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { aliasesOf } from '../../config/sites/reach.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import type { GrantContent, Right } from '../../state/types.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { siteNames } from '../../config/expansion/expanded-site.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** Stands for traffic that belongs to no named site. No grant can name it. */
export const anyHost = '*'

/** The rights that apply to pools as well as to sites. */
export const poolRights: readonly Right[] = ['members', 'maintenance']

/** The rights that change the document. */
export const changeRights: readonly Right[] = [...poolRights, 'canary']

export interface Scope {
  readonly sites: ReadonlySet<string>
  readonly pools: ReadonlySet<string>
}

interface Usage {
  /** The routes that list each host. A host that only `sites` lists has none. */
  readonly sites: ReadonlyMap<string, readonly RouteUsage[]>
  /** The hosts whose traffic reaches each pool. */
  readonly pools: ReadonlyMap<string, ReadonlySet<string>>
}
interface RouteUsage {
  readonly hosts: readonly string[]
  readonly pools: readonly string[]
}

/** The hosts whose requests a route can take, in lower case. */
export function hostsOfRoute({ protocol }: Listener, { hosts, match }: Route): string[] {
  if (hosts.length === 0 || (protocol !== 'http' && protocol !== 'https')) return [anyHost]
  return [...hosts.map((host) => host.toLowerCase()), ...(match?.hostRegex === undefined ? [] : [anyHost])]
}

/** By script: the names that `usePool()` may get. These are its quoted words, and the values of the maps among them. */
function poolsOfScripts({ scripts = [], maps = [] }: ExpandedDocument): Map<string, string[]> {
  return new Map(
    scripts.map(({ name, source }) => {
      const words = new Set(source.includes('usePool') ? source.match(/(?<=['"`])[\w.-]+(?=['"`])/g) : [])
      return [name, [...words, ...maps.flatMap((map) => (words.has(map.name) ? [...poolsOfMap(map).keys()] : []))]]
    }),
  )
}

/** Which sites share routes and pools. */
export const usageOf = (revision: Revision): Usage => revision.index(findUsage)

function findUsage({ expanded: document }: Revision): Usage {
  const usage = { sites: new Map<string, RouteUsage[]>(), pools: new Map<string, Set<string>>() }
  const use = (pool: string, host: string): unknown =>
    usage.pools.set(pool, (usage.pools.get(pool) ?? new Set<string>()).add(host))
  for (const { text } of poolReferencesOf(document)) use(text, anyHost)
  const selected = poolsOfScripts(document)
  const useScripts = ({ scripts = [] }: { readonly scripts?: readonly string[] }, hosts: readonly string[]): void => {
    for (const pool of scripts.flatMap((name) => selected.get(name) ?? []))
      for (const host of hosts) use(pool, host.toLowerCase())
  }
  for (const site of document.sites ?? []) for (const part of partsOf(site)) useScripts(part, site.hosts)
  for (const listener of document.listeners) {
    useScripts(listener, [anyHost])
    if (listener.pool !== undefined) use(listener.pool, anyHost)
    for (const pool of mappedPools(listener.routes, document.maps ?? [])) use(pool, anyHost)
    for (const route of listener.routes) {
      const hosts = hostsOfRoute(listener, route)
      // With `defaultOn`, an entry's routes take other names too, and still belong to the site.
      const site = hosts.includes(anyHost)
        ? siteIndexOf(document.sites).byName.get(siteNames.get(route) ?? '')
        : undefined
      const used = { hosts: site === undefined ? hosts : namesOf(site), pools: poolsOfRoute(route) }
      useScripts(route, used.hosts)
      for (const host of used.hosts) {
        for (const pool of used.pools) use(pool, host)
        usage.sites.getOrInsert(host, []).push(used)
      }
    }
  }
  usage.sites.delete(anyHost)
  for (const host of siteIndexOf(document.sites).byHost.keys()) if (!usage.sites.has(host)) usage.sites.set(host, [])
  return usage
}

/** The hosts of the `sites` entries that list a host, and its aliases in routes. */
export function namesOfSite(document: ExpandedDocument, host: string): string[] {
  const { byHost } = siteIndexOf(document.sites)
  const listed = (byHost.get(host) ?? []).flatMap(({ hosts }) => hosts.map((name) => name.toLowerCase()))
  return [...listed, ...aliasesOf(document, host)]
}

/** Where the holder of `grants` has a right: the named objects with their aliases, and the pools that only the named sites use. */
export function scopeOf(grants: readonly GrantContent[], right: Right, revision: Revision): Scope {
  const usage = usageOf(revision)
  const held = grants.filter(({ rights }) => rights.includes(right))
  const sites = new Set(held.flatMap((grant) => grant.sites).flatMap((site) => namesOfSite(revision.expanded, site)))
  if (!poolRights.includes(right)) return { sites, pools: new Set() }
  const own = poolsOfSites([...sites], revision).filter((pool) => usage.pools.get(pool)!.isSubsetOf(sites))
  return { sites, pools: new Set([...held.flatMap((grant) => grant.pools), ...own]) }
}

/** The distinct pools that the routes of these sites name. */
export function poolsOfSites(sites: readonly string[], revision: Revision): string[] {
  return [...new Set(sites.flatMap((site) => usageOf(revision).sites.get(site) ?? []).flatMap(({ pools }) => pools))]
}

/** The most specific site that covers a lowercase host, or else the host itself. */
export const siteOfHost = (host: string, revision: Revision): string =>
  routeHostsCovering(host).find((name) => usageOf(revision).sites.has(name)) ?? host
