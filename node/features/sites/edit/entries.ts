/** Finds and changes the policy of a site in `sites`, whether or not its entry has a target. Pure. */
import { withoutTarget } from '../../../config/expansion/own-pools.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import type { EntryRoute } from '../../../config/schema/site-routing.ts'
import type { EntryPath, SiteEntry, SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { aliasesOf, siteNames } from '../../../config/sites/reach.ts'
import { freeName, nameLike, namesOf } from '../../../config/sites/route-hosts.ts'
import { prefixOf } from '../../../config/sites/route-paths.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import { same } from '../../../config/values/same.ts'
import { coversUrls, isPlainPath } from '../../../config/values/site-path.ts'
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

export const lowerPrefixOf = (path: string): string => prefixOf(path).toLowerCase()

/** The paths that a command means by a prefix: those that are not exact and have no conditions. */
export const plainPathsOf = (entry: SiteEntry | undefined): EntryPath[] => entry?.paths?.filter(isPlainPath) ?? []

export const pathIn = (entry: SiteEntry | undefined, path: string): EntryPath | undefined =>
  plainPathsOf(entry).find((one) => prefixOf(one.path) === prefixOf(path))

/** Changes each path. One that loses its last setting is removed. */
export function withPaths(entry: SiteEntry, change: (old: EntryPath) => EntryPath): SiteEntry {
  const paths = (entry.paths ?? []).flatMap((old) => {
    const next = change(old)
    if (same(next, old)) return old
    return Object.keys(without(next, 'path', 'exact', 'match')).length > 0 ? next : []
  })
  if (same(paths, entry.paths ?? [])) return entry
  return paths.length === 0 ? without(entry, 'paths') : { ...entry, paths }
}

/** An entry in which the site, and each path and route, have passed `change`. */
export function withParts(
  entry: SiteEntry,
  change: <Part extends SiteEntry | EntryPath | EntryRoute>(part: Part) => Part,
): SiteEntry {
  const { paths, routes } = entry
  return { ...change(entry), ...(paths && { paths: paths.map(change) }), ...(routes && { routes: routes.map(change) }) }
}

/** A path without anything that says where its requests go, or what they get instead. */
export const withoutAction = (path: EntryPath): EntryPath =>
  without(withoutTarget(path), 'redirect', 'respond', 'static', 'poolMap', 'canary', 'rewrite', 'timeouts')

/** Changes or adds a plain path. */
export function withPath(entry: SiteEntry, path: string, change: (old: EntryPath) => EntryPath): SiteEntry {
  const old = pathIn(entry, path)
  if (old !== undefined) return withPaths(entry, (one) => (one === old ? change(one) : one))
  const added = change({ path })
  return same(added, { path }) ? entry : { ...entry, paths: [...(entry.paths ?? []), added] }
}

type Guard = NonNullable<SitePath['except']>[number]

export function withException(path: EntryPath, guard: Guard, isExcepted: boolean): EntryPath {
  if ((path.except?.includes(guard) ?? false) === isExcepted) return path
  const except = isExcepted ? [...(path.except ?? []), guard] : path.except!.filter((one) => one !== guard)
  return except.length === 0 ? without(path, 'except') : { ...path, except }
}

/** An exception goes with its guard, or it would lift the next one unnoticed. */
export function withoutSpareExceptions(entry: SitePolicy, guard: 'deny' | 'access'): SiteEntry {
  const guarded = [{ ...entry, path: '/' }, ...(entry.paths ?? [])].filter((one: SitePath) => isEnabled(one[guard]))
  const inLowerCase = (part: SitePath): SitePath => ({ ...part, path: part.path.toLowerCase() })
  return withPaths(entry, (one) =>
    guarded.some((outer) => outer !== one && coversUrls(inLowerCase(outer), inLowerCase(one)))
      ? one
      : withException(one, guard, false),
  )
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
