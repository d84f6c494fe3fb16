/** Finds and changes a site's entries in `sites`. Pure. */
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { restricts } from '../../../config/sites/derived-guards.ts'
import { aliasesOf, listenersOf, reachedRoutes, siteNames } from '../../../config/sites/reach.ts'
import { listsAny, namesOf } from '../../../config/sites/route-hosts.ts'
import { isBelow, prefixOf } from '../../../config/sites/route-paths.ts'
import { holdsOn, siteIndexOf } from '../../../config/sites/site-index.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { same } from '../../../config/values/same.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import type { SiteDraft } from './draft.ts'

type Names = Pick<SiteDraft, 'document' | 'hosts'>

/** The entries that apply to one of the names, also by a wildcard. */
export const coveringEntries = ({ document, hosts }: Names): SitePolicy[] => [
  ...new Set(hosts.flatMap((host) => siteIndexOf(document.sites).covering(host))),
]

/** The entries that list no other site. */
export const ownEntries = (site: Names): SitePolicy[] =>
  coveringEntries(site).filter((entry) => namesOf(entry).every((name) => site.hosts.includes(name)))

/** The entry that takes new guards: it holds for all names of the site, on all listeners that serve them. */
export function wholeEntry(site: Names): SitePolicy | undefined {
  const holdsFor = (entry: SitePolicy, host: string): boolean =>
    listsAny(entry, [host]) &&
    (entry.listeners === undefined ||
      listenersOf(site.document, host).every(
        (one) => holdsOn(entry, one.name) || !reachedRoutes(one, host).some(isServing),
      ))
  return ownEntries(site).find((entry) => site.hosts.every((host) => holdsFor(entry, host)))
}

/** Whether the site's policy differs by listener. No further entry can then list its names. */
export const isDivided = (site: Names): boolean =>
  wholeEntry(site) === undefined && coveringEntries(site).some((entry) => listsAny(entry, site.hosts))

/** The other sites below a wildcard of this one. Its entry applies to them too. */
export function namesBelow({ document, hosts }: Names): string[] {
  const wildcards = hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0) return []
  return siteNames(document).filter(
    (name) => !hosts.includes(name) && wildcards.some((one) => routeHostCovers(one, name)),
  )
}

/** Whether an entry can hold a guard for this site alone. */
export const usesEntry = (draft: SiteDraft): boolean => !isDivided(draft) && namesBelow(draft).length === 0

export const pathKey = (path: string): string => prefixOf(path).toLowerCase()

export const pathIn = (entry: SitePolicy | undefined, path: string): SitePath | undefined =>
  entry?.paths?.find((one) => pathKey(one.path) === pathKey(path))

/** Changes or adds a path. One without settings is removed. */
export function withPath(entry: SitePolicy, path: string, change: (old: SitePath) => SitePath): SitePolicy {
  const { paths: all = [] } = entry
  const old = pathIn(entry, path)
  const next = change(old ?? { path })
  if (same(next, old ?? { path })) return entry
  const paths = all.toSpliced(old ? all.indexOf(old) : all.length, 1, ...(Object.keys(next).length > 1 ? [next] : []))
  return paths.length === 0 ? without(entry, 'paths') : { ...entry, paths }
}

export function withException(path: SitePath, guard: 'deny' | 'access', isExcepted: boolean): SitePath {
  if ((path.except?.includes(guard) ?? false) === isExcepted) return path
  const except = isExcepted ? [...(path.except ?? []), guard] : path.except!.filter((one) => one !== guard)
  return except.length === 0 ? without(path, 'except') : { ...path, except }
}

/** An exception goes with its guard, or it would lift the next one unnoticed. */
export function withoutSpareExceptions(entry: SitePolicy, guard: 'deny' | 'access'): SitePolicy {
  const { paths = [] } = entry
  const guarded = [{ ...entry, path: '/' }, ...paths].filter((one: SitePath) => isEnabled(one[guard]))
  return paths
    .filter((one) => !guarded.some((outer) => outer !== one && isBelow(pathKey(one.path), pathKey(outer.path))))
    .reduce((next, { path }) => withPath(next, path, (old) => withException(old, guard, false)), entry)
}

function setEntries(draft: SiteDraft, sites: NonNullable<ConfigurationDocument['sites']>): void {
  if (same(sites, draft.document.sites ?? [])) return
  draft.document = sites.length === 0 ? without(draft.document, 'sites') : { ...draft.document, sites }
}

/** An entry that has got its name from a host goes with its last setting, unless the site's names depend on it. */
export function changeEntries(
  draft: SiteDraft,
  entries: readonly SitePolicy[],
  change: (entry: SitePolicy) => SitePolicy,
): void {
  const { sites = [] } = draft.document
  const isSpare = (entry: SitePolicy): boolean =>
    Object.keys(without(entry, 'formerPools')).length === 2 &&
    namesOf(entry).some((host) => entry.name.startsWith(freeName(host, []))) &&
    same(aliasesOf({ listeners: draft.document.listeners }, draft.host).toSorted(), namesOf(entry).sort())
  setEntries(
    draft,
    sites.flatMap((entry) => {
      const next = entries.includes(entry) ? change(entry) : entry
      return !same(next, entry) && (next.hosts.length === 0 || isSpare(next)) ? [] : next
    }),
  )
}

const newEntry = ({ document, hosts }: Names): SitePolicy => ({
  name: freeName(hosts[0]!, document.sites ?? []),
  hosts: [...hosts],
})

/** Changes the site's `wholeEntry`, and adds it if needed. */
export function changeEntry(draft: SiteDraft, change: (entry: SitePolicy) => SitePolicy): void {
  const entry = wholeEntry(draft)
  if (entry !== undefined) return changeEntries(draft, [entry], change)
  const added = change(newEntry(draft))
  if (Object.keys(added).length > 2) setEntries(draft, [...(draft.document.sites ?? []), added])
}

/** New names get every policy that the site has. */
export function addToEntries(draft: SiteDraft, added: readonly string[]): void {
  const { document, host } = draft
  const entries = coveringEntries({ document, hosts: [host] })
  const hosts = [...draft.hosts, ...added]
  const below = namesBelow({ document, hosts: added }).filter((name) => !hosts.includes(name))
  if (below.length > 0 && entries.some(restricts))
    return draft.out.refuse('/hosts', siteMessages.wildcardCoversSites({ hosts: below.slice(0, 10) }))
  const own = entries.filter((entry) => listsAny(entry, [host]))
  changeEntries(draft, own, (entry) => ({
    ...entry,
    hosts: [...entry.hosts, ...added.filter((name) => !listsAny(entry, [name]))],
  }))
  // The policy of a wildcard belongs to other sites too, so the site gets a copy for a name outside it.
  const coversAll = (entry: SitePolicy): boolean =>
    added.every((name) => namesOf(entry).some((one) => routeHostCovers(one, name)))
  const [lost, ...others] = entries.filter((entry) => !own.includes(entry) && restricts(entry) && !coversAll(entry))
  if (lost === undefined) return
  if (own.length + others.length > 0)
    return draft.out.refuse('/hosts', siteMessages.outsideWildcard({ name: lost.name }))
  setEntries(draft, [...document.sites!, { ...lost, ...newEntry({ document, hosts }) }])
  draft.out.steps.push(siteMessages.copiesPolicy({ name: lost.name, hosts }))
}

export function removeFromEntries(draft: SiteDraft, hosts: readonly string[]): void {
  const { document, out } = draft
  const entries = coveringEntries({ document, hosts }).filter((entry) => listsAny(entry, hosts))
  const below = namesBelow({ document, hosts })
  changeEntries(draft, entries, (entry) => {
    // The sites below a wildcard keep its policy.
    const isKept = (name: string): boolean =>
      !hosts.includes(name) || below.some((other) => routeHostCovers(name, other))
    const kept = entry.hosts.filter((name) => isKept(name.toLowerCase()))
    if (kept.length === 0) out.steps.push(siteMessages.removesPolicy({ name: entry.name }))
    return { ...entry, hosts: kept }
  })
}
