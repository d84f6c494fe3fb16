/** Finds the declared pools that get the defaults of a site's servers, and the page that their check requests. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isHttp } from '../sites/reach.ts'
import { perPart } from '../values/per-part.ts'
import { targetPoolsOf } from './named-pools.ts'
import { frontPageOf } from './own-pools.ts'
import type { FrontPage } from './web-defaults.ts'

/** By name. A pool without a page serves others too. */
export type WebPools = ReadonlyMap<string, FrontPage | undefined>

interface Uses {
  readonly pools: ReadonlySet<string>
  /** The maps whose values name pools. */
  readonly maps: ReadonlySet<string>
}

type Sender = Partial<Pick<Route, 'pool' | 'pools' | 'poolMap'>>

const usesOf = (senders: readonly Sender[]): Uses => ({
  pools: new Set(senders.flatMap(targetPoolsOf)),
  maps: new Set(senders.flatMap(({ poolMap }) => poolMap ?? [])),
})

const usesOfListener = perPart((listener: Listener) => usesOf([listener, ...listener.routes]))
const usesOfSite = perPart((site: SiteEntry) => usesOf([site, ...(site.paths ?? []), ...(site.routes ?? [])]))

const valuesOf = perPart(
  (map: NonNullable<ConfigurationDocument['maps']>[number]) =>
    new Set([map.default, ...map.entries.map(({ value }) => value)]),
)

/** A pool that the site names twice has the page of the site, or else of the first path in alphabetical order. */
const pagesOf = perPart((site: SiteEntry): ReadonlyMap<string, FrontPage> => {
  const pages = new Map<string, FrontPage>()
  const paths = site.paths?.toSorted((a, b) => Number(a.path > b.path) - Number(a.path < b.path)) ?? []
  for (const owner of [site, ...paths])
    for (const name of targetPoolsOf(owner)) pages.getOrInsertComputed(name, () => frontPageOf(site, owner))
  return pages
})

/**
 * The pools that a site or path names as its target or canary. One that also serves other protocols, xDS clients or a
 * controller keeps the schema's defaults.
 */
export function webPoolsOf({ sites = [], listeners, pools, maps = [] }: ConfigurationDocument): WebPools {
  const result = new Map<string, FrontPage | undefined>()
  if (pools.length === 0) return result
  for (const site of sites) for (const [name, page] of pagesOf(site)) result.set(name, page)
  if (result.size === 0) return result
  const namedIn = (uses: Uses): string[] => {
    const used = uses.maps.size === 0 ? [] : maps.filter(({ name }) => uses.maps.has(name))
    const mapped = used.flatMap((map) => [...result.keys()].filter((name) => valuesOf(map).has(name)))
    return [...uses.pools.union(new Set(mapped))].filter((name) => result.has(name))
  }
  const seen = new Set<string>()
  for (const site of sites)
    for (const name of namedIn(usesOfSite(site))) {
      if (seen.has(name)) result.set(name, undefined)
      seen.add(name)
    }
  for (const listener of listeners)
    for (const name of namedIn(usesOfListener(listener))) {
      if (isHttp(listener)) result.set(name, undefined)
      else result.delete(name)
    }
  for (const { name, xds, managedBy } of pools) if ((xds ?? managedBy) !== undefined) result.delete(name)
  return result
}
