/** The refused paths that a site keeps in `sites`. As with routes, a rule for a longer path keeps its requests. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { hasConditions, listsOnly, matchesAllPaths, nameLike } from '../../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import {
  changeEntries,
  changeEntry,
  coveringEntries,
  ownEntries,
  pathIn,
  pathKey,
  withException,
  withoutSpareExceptions,
  withPath,
} from './entries.ts'
import type { Bypass } from './names.ts'
import { addsSlash, ruleOf } from './rule-routes.ts'

export const refusalOf = (status: number): Partial<SitePath> => ({ deny: true, ...(status !== 403 && { status }) })

/** The refusals for a path and its parents, the longest first. */
const refusalsAt = ({ paths = [] }: SitePolicy, path: string): SitePath[] =>
  paths
    .filter((one) => one.deny === true && isBelow(pathKey(path), pathKey(one.path)))
    .sort((a, b) => b.path.length - a.path.length)

/** The longest one that no exception lifts. */
const refusalAt = (entry: SitePolicy, path: string): SitePath | undefined =>
  refusalsAt(entry, path).find(
    (refusal) =>
      !entry.paths!.some(
        (one) =>
          one.except?.includes('deny') && one.path.length > refusal.path.length && isBelow(path, prefixOf(one.path)),
      ),
  )

/** Undefined: a route serves only some requests of a path below, which an exception cannot express. */
function longerPaths({ listeners, hosts }: SiteDraft, path: string): string[] | undefined {
  const front = listeners
    .flatMap((listener) => hosts.map((host) => reachedRoutes(listener, host)))
    .flatMap((routes) => routes.slice(0, routes.findIndex((route) => takesAll(route, path)) + 1 || routes.length))
    .filter((route) => !isDenyRoute(route) && !takesAll(route, path) && !addsSlash(route, path))
  const startsIn = (route: Route): string[] => startsOf(route).filter((one) => isBelow(one, path))
  const isPartial = (route: Route): boolean =>
    (hasConditions(route) && !matchesAllPaths(route) && startsIn(route).length > 0) ||
    (isServing(route) && route.match?.pathsExact?.some((one) => isBelow(one, path)) === true)
  return front.some(isPartial) ? undefined : [...new Set(front.flatMap(startsIn).map(prefixOf))]
}

/** @returns false: the refusal needs a route */
export function putRefusal(draft: SiteDraft, path: string, status: number): boolean {
  const longer = longerPaths(draft, path)
  if (longer === undefined) return false
  changeEntry(draft, (entry) => {
    const open = longer.filter((one) => refusalAt(entry, one) === undefined)
    draft.out.steps.push(siteMessages.putsRefusal({ path, name: entry.name }))
    if (open.length > 0) draft.out.warnings.push(siteMessages.longerRulesStay({ paths: open }))
    // Of nested refusals, the longer one decides the status.
    const nested = (entry.paths ?? []).filter((one) => one.deny === true && isBelow(one.path, path))
    const excepted = [...open, ...nested.map((one) => one.path), path]
    return withoutSpareExceptions(
      excepted.reduce(
        (next, one) => withPath(next, one, (old) => withException(old, 'deny', true)),
        withPath(entry, path, (old) => ({ ...without(old, 'status'), ...refusalOf(status) })),
      ),
      'deny',
    )
  })
  draft.guardedPaths.push(path)
  return true
}

/**
 * A refusal is confirmed by the name that its route would have. Programs may still send the name of a route that has
 * been adopted since, so a name that nothing else has counts too.
 */
function confirm({ hosts, listeners, original, bypassed, main }: SiteDraft, { path }: SitePath, bypass: Bypass): void {
  const nameOf = (text: string): string => nameLike(hosts[0] + pathKey(text))
  const name = nameOf(path)
  const refusals = ownEntries(original).flatMap(({ paths = [] }) => paths.filter(({ deny }) => deny))
  const standsForIt = (given: string): boolean =>
    refusals.every((other) => nameOf(other.path) !== given) &&
    listeners
      .flatMap(({ routes }) => routes)
      .every((route) => route.name !== given || (listsOnly(route, hosts) && ruleOf(route)?.path === path))
  const given = bypassed.filter((one) => one === name || standsForIt(one))
  for (const one of given.length > 0 ? given : [name]) bypass({ name: one }, main.listener)
}

/** Ends the refusal of a path, and the exception that its rule had. @returns whether it was refused */
export function removeRefusal(draft: SiteDraft, path: string, bypass: Bypass): boolean {
  const entries = ownEntries(draft).filter((entry) => pathIn(entry, path) !== undefined)
  changeEntries(draft, entries, (entry) => {
    if (pathIn(entry, path)!.deny === true) {
      confirm(draft, pathIn(entry, path)!, bypass)
      draft.out.steps.push(siteMessages.removesRefusal({ path, name: entry.name }))
    }
    return withoutSpareExceptions(
      withPath(entry, path, (old) => withException(without(old, 'deny', 'status'), 'deny', false)),
      'deny',
    )
  })
  return entries.some((entry) => pathIn(entry, path)!.deny === true)
}

/** Lets the requests for a path reach its new rule. @returns whether that rule replaces a refusal */
export function openPath(draft: SiteDraft, path: string, field: string, bypass: Bypass): boolean {
  const own = ownEntries(draft)
  const other = coveringEntries(draft).find((entry) => !own.includes(entry) && refusalAt(entry, path) !== undefined)
  if (other !== undefined) draft.out.refuse(field, siteMessages.otherPolicy({ name: other.name }))
  const isRedirect = draft.routes.some(({ route }) => route.redirect !== undefined && ruleOf(route)?.path === path)
  changeEntries(draft, own, (entry) => {
    // The exception of a redirect has not opened any server yet.
    const refusal = refusalAt(
      isRedirect ? withPath(entry, path, (old) => withException(old, 'deny', false)) : entry,
      path,
    )
    if (refusal === undefined) return entry
    confirm(draft, refusal, bypass)
    return withoutSpareExceptions(
      withPath(entry, path, (old) => withException(without(old, 'deny', 'status'), 'deny', true)),
      'deny',
    )
  })
  return own.some((entry) => pathIn(entry, path)?.deny === true)
}
