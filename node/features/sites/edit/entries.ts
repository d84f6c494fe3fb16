/** Finds and changes the policy of a site in `sites`, whether or not its entry has a target. Pure. */
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import type { EntryPath, SiteEntry, SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { aliasesOf, siteNames } from '../../../config/sites/reach.ts'
import { freeName, nameLike, namesOf } from '../../../config/sites/route-hosts.ts'
import { isBelow, prefixOf } from '../../../config/sites/route-paths.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { same } from '../../../config/values/same.ts'
import type { SiteDraft } from './draft.ts'
import type { AnyDocument } from '../../../config/schema/document.ts'

/** Only the policies of the entries are read, so any form will do. */
type Names = Pick<SiteDraft, 'hosts'> & { readonly stored: Pick<AnyDocument, 'sites'> }

/** The entries that apply to one of the names, also by a wildcard. */
export const coveringEntries = ({ stored, hosts }: Names): SiteEntry[] => [
  ...new Set(hosts.flatMap((host) => siteIndexOf(stored.sites).covering(host))),
]

/** The entries that list no other site. There are several if the policy differs by listener. */
export const ownEntries = (site: Names): SiteEntry[] =>
  coveringEntries(site).filter((entry) => namesOf(entry).every((name) => site.hosts.includes(name)))

/** The other sites below a wildcard of this one. Its guards apply to them too. */
export function namesBelow({ document, hosts }: Pick<SiteDraft, 'document' | 'hosts'>): string[] {
  const wildcards = hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0) return []
  const own = new Set(hosts)
  return siteNames(document).filter((name) => !own.has(name) && wildcards.some((one) => routeHostCovers(one, name)))
}

export const pathKey = (path: string): string => prefixOf(path).toLowerCase()

export const pathIn = (entry: SiteEntry | undefined, path: string): EntryPath | undefined =>
  entry?.paths?.find((one) => prefixOf(one.path) === prefixOf(path))

/** Changes or adds a path. One without settings is removed. */
export function withPath(entry: SiteEntry, path: string, change: (old: EntryPath) => EntryPath): SiteEntry {
  const { paths: all = [] } = entry
  const old = pathIn(entry, path)
  const next = change(old ?? { path })
  if (same(next, old ?? { path })) return entry
  const paths = all.toSpliced(old ? all.indexOf(old) : all.length, 1, ...(Object.keys(next).length > 1 ? [next] : []))
  return paths.length === 0 ? without(entry, 'paths') : { ...entry, paths }
}

type Guard = NonNullable<SitePath['except']>[number]

export function withException(path: EntryPath, guard: Guard, isExcepted: boolean): EntryPath {
  if ((path.except?.includes(guard) ?? false) === isExcepted) return path
  const except = isExcepted ? [...(path.except ?? []), guard] : path.except!.filter((one) => one !== guard)
  return except.length === 0 ? without(path, 'except') : { ...path, except }
}

/** An exception goes with its guard, or it would lift the next one unnoticed. */
export function withoutSpareExceptions(entry: SitePolicy, guard: 'deny' | 'access'): SiteEntry {
  const { paths = [] } = entry
  const guarded = [{ ...entry, path: '/' }, ...paths].filter((one: SitePath) => isEnabled(one[guard]))
  return paths
    .filter((one) => !guarded.some((outer) => outer !== one && isBelow(pathKey(one.path), pathKey(outer.path))))
    .reduce<SiteEntry>((next, { path }) => withPath(next, path, (old) => withException(old, guard, false)), entry)
}

/** A policy that has got its name from a host goes with its last setting, unless the site's names depend on it. */
export function changeEntries(
  draft: SiteDraft,
  entries: readonly SiteEntry[],
  change: (entry: SiteEntry) => SiteEntry,
): void {
  const isSpare = (entry: SiteEntry): boolean =>
    Object.keys(without(entry, 'formerPools')).length === 2 &&
    namesOf(entry).some((host) => entry.name.startsWith(nameLike(host))) &&
    same(aliasesOf({ ...draft.document, sites: [] }, draft.host).toSorted(), namesOf(entry).sort())
  for (const entry of entries) {
    const next = change(entry)
    if (!same(next, entry)) draft.replaceEntry(entry, !hasRouting(next) && isSpare(next) ? undefined : next)
  }
}

/** Changes the site's own entries. The listeners on which none of them holds get a new one. */
export function changeEntry(draft: SiteDraft, change: (entry: SiteEntry) => SiteEntry): void {
  const { hosts, listeners } = draft
  const own = ownEntries(draft)
  changeEntries(draft, own, change)
  const left = listeners.filter(({ name }) => own.every((entry) => entry.listeners?.includes(name) === false))
  if (left.length === 0) return
  const name = freeName(hosts[0]!, siteIndexOf(draft.stored.sites).byName)
  const bare = { name, hosts: [...hosts], ...(own.length > 0 && { listeners: left.map((one) => one.name) }) }
  const added = change(bare)
  if (!same(added, bare)) draft.replaceEntry(undefined, added)
}
