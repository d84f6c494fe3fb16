/** Writes a route of a site as one of its paths. Pure. */
import type { Home } from '../expansion/homes.ts'
import { routeSettingNames } from '../expansion/shapes.ts'
import { routesOn } from '../expansion/site-routes.ts'
import { inheritedFields } from '../inheritance/fields.ts'
import { withSetting } from '../inheritance/write.ts'
import type { Route } from '../schema/document.ts'
import type { EntryRoute } from '../schema/site-routing.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import { sameValue } from '../values/compare.ts'
import { without, type Fields } from '../values/fields.ts'
import { isDenyRoute, refusesByRule } from '../values/guards.ts'
import { hasPathConditions, isPlainPath, pathKey } from '../values/site-path.ts'

const actionNames = ['pool', 'pools', 'poolMap', 'split', 'redirect', 'respond', 'static']

export const picked = <Owner extends object>(owner: Owner, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(owner).filter(([name]) => names.includes(name)))

/** A path that matches the same requests. Undefined: there is none, or the route should stay one. */
export function selectorOf(route: EntryRoute): EntryPath | undefined {
  const { paths, match } = route
  const exact = match?.pathsExact ?? []
  if (paths.length + exact.length > 1 || match?.pathRegex !== undefined) return undefined
  const conditions =
    match && hasPathConditions({ match: without(match, 'pathsExact') }) && without(match, 'pathsExact', 'ignoreCase')
  const path = {
    path: exact[0] ?? paths[0] ?? '/',
    ...(exact.length > 0 && { exact: true }),
    ...(conditions && { match: conditions }),
  }
  if (conditions && refusesByRule(route)) return undefined
  // `site adopt` turns the refusal of a prefix into `deny`, which also holds for other spellings and for unknown hosts.
  return isPlainPath(path) && (isDenyRoute(route) || paths.length === 0) ? undefined : path
}

/** The ways to give a site a path in place of `route`, the shortest first. Not all of them need have its effect. */
export function sitesWithPath(site: SiteEntry, selector: EntryPath, route: EntryRoute, home: Home): SiteEntry[] {
  const paths = [selector, { ...selector, ...picked(route, actionNames) }].map((path) => {
    const inherited = routeAt(site, path, home)
    return inherited === undefined ? path : withSettingsOf(route, path, inherited)
  })
  const ignoreCase = route.match?.ignoreCase === true
  const withCase = paths.map((path) => ({ ...path, match: { ...noConditions, ...path.match, ignoreCase } }))
  const [bare, ...others] = [...paths, ...withCase]
  // A path without settings of its own is added only if the policy has it already.
  return [bare === selector ? site : withPath(site, bare!), ...others.map((path) => withPath(site, path))]
}

const noConditions = { methods: [], headers: [], cookies: [], query: [], sources: [] }

/** The route that a path without settings has, or would have. */
function routeAt(site: SiteEntry, path: EntryPath, home: Home): Route | undefined {
  // An empty list changes nothing, and makes sure that the path gets a route.
  const next = withPath(site, { ...path, responseRules: [] })
  const field = `/paths/${next.paths!.findIndex((one) => keyOf(one) === keyOf(path))}`
  const found = routesOn(next, home, []).findLast((one) => one.field === field)?.route
  return found?.responseRules?.length === 0 ? without(found, 'responseRules') : found
}

/** Sets and clears what `inherited` has in another way than `route`. */
function withSettingsOf(route: EntryRoute, path: EntryPath, inherited: Route): EntryPath {
  return routeSettingNames.reduce((result, name): EntryPath => {
    const [wanted, given] = [(route as Fields)[name], (inherited as Fields)[name]]
    if (sameValue(wanted, given)) return result
    if (name === 'rewriteRedirects') return { ...result, rewriteRedirects: wanted === true }
    if (name in inheritedFields) return withSetting(result, name, wanted, [[{ [name]: given }]])
    const added = ((wanted ?? []) as unknown[]).slice(((given ?? []) as unknown[]).length)
    return added.length === 0 ? result : { ...result, [name]: added }
  }, path)
}

const keyOf = (path: EntryPath): string => pathKey(path.exact ? path : { ...path, path: path.path.replace(/\/$/, '') })

/** Joins the policy's entry for the same requests. A new path with conditions goes before the others, as its route did. */
function withPath(site: SiteEntry, path: EntryPath): SiteEntry {
  const { paths = [] } = site
  const old = paths.find((one) => keyOf(one) === keyOf(path))
  if (old === undefined) {
    const first = paths.findIndex((one) => hasPathConditions(path) && hasPathConditions(one))
    return { ...site, paths: paths.toSpliced(first < 0 ? paths.length : first, 0, path) }
  }
  const clear = [...(old.clear ?? []), ...(path.clear ?? [])]
  return { ...site, paths: paths.with(paths.indexOf(old), { ...path, ...old, ...(clear.length > 0 && { clear }) }) }
}
