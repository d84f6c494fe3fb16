/** The state of a site belongs to its hosts, so it goes to every entry that has one of them. Pure. */
import { homesKey } from '../expansion/homes.ts'
import { hasRouting } from '../expansion/site-routes.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { namesOf } from '../sites/route-hosts.ts'
import type { Path } from './paths.ts'

const indexes = new WeakMap<readonly SiteEntry[], ReadonlyMap<string, readonly SiteEntry[]>>()

function entriesWith({ sites }: ConfigurationDocument, host: string): readonly SiteEntry[] {
  if (sites === undefined) return []
  const index = indexes.getOrInsertComputed(sites, () => {
    const byHost = new Map<string, SiteEntry[]>()
    for (const site of sites) for (const name of namesOf(site)) byHost.getOrInsert(name, []).push(site)
    return byHost
  })
  return index.get(host) ?? []
}

/**
 * The names of the entries in `to` that have the hosts of the site at `owner`. Empty: the owner is no part of a site, or
 * it must be found in another way, because its hosts are gone or live in routes.
 */
export function heirsOf(from: ConfigurationDocument, owner: Path, to: ConfigurationDocument): string[] {
  const old = owner[0] === 'sites' ? from.sites![owner[1] as number] : undefined
  if (old === undefined || to.sites?.[owner[1] as number] === old) return []
  const byHost = namesOf(old).map((host) => {
    const entries = entriesWith(to, host)
    // A host can have several entries, on different listeners.
    const isShared = entries.length > 1 || entriesWith(from, host).length > 1
    return isShared ? entries.filter((one) => homesKey(one) === homesKey(old)) : entries
  })
  if (!hasRouting(old) && byHost.some(({ length }) => length === 0)) return []
  return [...new Set(byHost.flat().map(({ name }) => name))]
}
