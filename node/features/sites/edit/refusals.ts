/** The refused paths that a site keeps in `sites`. As with routes, a rule for a longer path keeps its requests. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { freeName, hasConditions, matchesAllPaths } from '../../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import { refusalName } from './bypass.ts'
import type { SiteDraft } from './draft.ts'
import {
  changeEntries,
  changeEntry,
  coveringEntries,
  namesBelow,
  ownEntries,
  pathIn,
  plainPathsOf,
  lowerPrefixOf,
  withException,
  withoutAction,
  withoutSpareExceptions,
  withPath,
} from './entries.ts'
import { addsSlash, checkReached, prefixOfRule } from './rule-routes.ts'
import { completed } from '../../../config/expansion/complete.ts'
import { hasTarget } from '../../../config/expansion/own-pools.ts'
import { shapes } from '../../../config/expansion/shapes.ts'

export const refusalOf = (status: number): Partial<SitePath> => ({ deny: true, ...(status !== 403 && { status }) })

/** The refusals for a path and its parents, the longest first. */
const refusalsAt = (entry: SitePolicy, path: string): SitePath[] =>
  plainPathsOf(entry)
    .filter((one) => one.deny === true && isBelow(lowerPrefixOf(path), lowerPrefixOf(one.path)))
    .sort((a, b) => b.path.length - a.path.length)

/** The longest one that no exception lifts. */
const refusalAt = (entry: SitePolicy, path: string): SitePath | undefined =>
  refusalsAt(entry, path).find(
    (refusal) =>
      !plainPathsOf(entry).some(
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

export function putRefusal(draft: SiteDraft, path: string, status: number, field: string): void {
  const longer = longerPaths(draft, path)
  // The policy of a wildcard would also refuse the path of the sites below it.
  if (longer === undefined || namesBelow(draft).length > 0) {
    if (draft.requireEntry(field)) putRefusingRoute(draft, path, status, field)
    return
  }
  changeEntry(draft, (entry) => {
    const open = longer.filter((one) => refusalAt(entry, one) === undefined)
    draft.out.steps.push(siteMessages.putsRefusal({ path, name: entry.name }))
    if (open.length > 0) draft.out.warnings.push(siteMessages.longerRulesStay({ paths: open }))
    // Of nested refusals, the longer one decides the status.
    const nested = plainPathsOf(entry).filter((one) => one.deny === true && isBelow(one.path, path))
    const excepted = [...open, ...nested.map((one) => one.path), path]
    return withoutSpareExceptions(
      excepted.reduce(
        (next, one) => withPath(next, one, (old) => withException(old, 'deny', true)),
        withPath(entry, path, (old) => ({ ...without(old, 'status'), ...refusalOf(status) })),
      ),
      'deny',
    )
  })
}

/** It goes behind the routes for parts of the path, and before all others, also patterns such as `\.php$`. */
function putRefusingRoute(draft: SiteDraft, path: string, status: number, field: string): void {
  draft.edit((entry) => {
    const routes = entry.routes?.filter((route) => !(prefixOfRule(route) === path && isDenyRoute(route))) ?? []
    const isPart = (route: Route): boolean =>
      !takesAll(route, path) &&
      [...startsOf(route), ...(route.match?.pathsExact ?? [])].some((one) => isBelow(one, path))
    const name = freeName(`deny${path.toLowerCase()}`, new Set(routes.map((route) => route.name)))
    // Members such as IIS serve a path in any letter case.
    const match = completed<NonNullable<Route['match']>>(shapes.match, { ignoreCase: true })
    const refusal = { name, paths: [path], match, respond: { status } as NonNullable<Route['respond']> }
    const position = routes.findLastIndex((route) => isPart({ hosts: [], ...route })) + 1
    const next = withPath(entry, path, (old) => without(withoutAction(old), 'before'))
    const paths = next.paths?.map((one) =>
      hasTarget(one) && isBelow(one.path, path) ? { ...one, before: [...new Set([...(one.before ?? []), name])] } : one,
    )
    return { ...next, ...(paths && { paths }), routes: routes.toSpliced(position, 0, refusal) }
  }, field)
  draft.out.steps.push(siteMessages.putsRule({ path, name: draft.entry!.name }))
  checkReached(draft, path, field)
}

/** Ends the refusal of a path, and the exception that its rule had. @returns whether it was refused */
export function removeRefusal(draft: SiteDraft, path: string): boolean {
  const entries = ownEntries(draft).filter((entry) => pathIn(entry, path) !== undefined)
  changeEntries(draft, entries, (entry) => {
    if (pathIn(entry, path)!.deny === true)
      draft.out.steps.push(siteMessages.removesRefusal({ path, name: entry.name }))
    return withoutSpareExceptions(
      withPath(entry, path, (old) => withException(without(old, 'deny', 'status'), 'deny', false)),
      'deny',
    )
  })
  return entries.some((entry) => pathIn(entry, path)!.deny === true)
}

/** A redirect below a refused path has an exception, which opens no server until the path forwards. No effect shows that. */
export function confirmRedirectedRefusal(draft: SiteDraft, path: string): void {
  const refusal = refusalAt(
    withPath(draft.entry!, path, (old) => withException(old, 'deny', false)),
    path,
  )
  if (refusal !== undefined) draft.skipGuard(refusalName(draft, refusal.path), draft.listeners[0]!.name)
}

/** Lets the requests for a path reach its new rule. @returns whether it replaces a refusal */
export function openPath(draft: SiteDraft, path: string, field: string): boolean {
  const own = ownEntries(draft)
  const other = coveringEntries(draft).find((entry) => !own.includes(entry) && refusalAt(entry, path) !== undefined)
  if (other !== undefined) draft.out.refuse(field, siteMessages.otherPolicy({ name: other.name }))
  changeEntries(
    draft,
    own.filter((entry) => refusalAt(entry, path) !== undefined),
    (entry) =>
      withoutSpareExceptions(
        withPath(entry, path, (old) => withException(without(old, 'deny', 'status'), 'deny', true)),
        'deny',
      ),
  )
  return own.some((entry) => pathIn(entry, path)?.deny === true)
}
