/** Puts the routes of a site's paths among its other routes. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { routeBodyLimitOf } from '../filters/resolve.ts'
import { concerns, inherit } from '../inheritance/inherit.ts'
import { shorterPaths } from '../inheritance/levels.ts'
import { matchesPath, pathsMayOverlap } from '../overlap/overlap.ts'
import type { Listener, Route } from '../schema/document.ts'
import type { RewriteResponse } from '../schema/http.ts'
import { isServing } from '../schema/maintenance.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import { matchesAllPaths, nameLike, poolsOf } from '../sites/route-hosts.ts'
import { hasPattern, ignoresCase, prefixOf, startsOf, takesAll } from '../sites/route-paths.ts'
import { guardingRules, setsPath } from '../sites/rule-effects.ts'
import { without } from '../values/fields.ts'
import { isDenyRoute, isEnabled, refusesByRule } from '../values/guards.ts'
import { coversUrls, isPlainPath, leastSpecificFirst } from '../values/site-path.ts'
import { completed } from './complete.ts'
import type { Fault } from './homes.ts'
import { withPrefixInResponses } from './mounted-responses.ts'
import { hasTarget, nameOfPath } from './own-pools.ts'
import { asExact, bothOf, conditionsOfPath, type Match } from './path-conditions.ts'
import { usesField, withSettings, withUsedFields } from './route-settings.ts'
import { routeSettingNames, shapes } from './shapes.ts'
import { actionOf, withCanary } from './targets.ts'

export interface SiteRoute {
  readonly route: Route
  /** JSON pointer of its source within the site. */
  readonly field: string
  /** The `before` of its path. */
  readonly before?: readonly string[] | undefined
}

/** While paths are added, the route of each is one for its prefix, and has all the settings that longer paths inherit. */
interface Draft extends SiteRoute {
  readonly path?: EntryPath
  readonly conditions?: Match | undefined
  /** Its conditions decide where requests go, and not only which settings they get. */
  readonly isTarget?: boolean
  /** For a redirect: the route from which a longer path with a target inherits. */
  readonly lent?: Route | undefined
}

/** What a route matches, and where its requests go. A path inherits all other fields. */
const matchFields = ['name', 'description', 'enabled', 'paths', 'match']
const actionFields = ['pool', 'pools', 'poolMap', 'split', 'redirect', 'respond', 'rewrite', 'static', 'mirror']

/** The routes of all sites on a listener need different names. */
export const routeNameIn = (site: string, name: string): string =>
  name.startsWith(site) ? name : nameLike(`${site}-${name}`)

/**
 * Each path goes before those that are less specific, and before the first other route that takes all its requests.
 * @param main the route of the site itself, also if `others` lacks it
 */
export function withPathRoutes(
  site: SiteEntry,
  listener: Listener,
  others: readonly SiteRoute[],
  main: Route,
  faults: Fault[],
): SiteRoute[] {
  const drafts: Draft[] = [...others]
  for (const path of leastSpecificFirst(site.paths)) {
    const field = `/paths/${site.paths!.indexOf(path)}`
    const covering = drafts.filter(({ route, path: own }) =>
      own === undefined
        ? isEnabled(route) && takesAll(route, prefixOf(path.path))
        : coversUrls(own, path) || (refusesEverySpelling(own) && coversSomeSpelling(own, path)),
    )
    const takers = covering.filter(({ conditions }) => conditions === undefined)
    const [parent] = takers
    if (parent !== undefined && hides(site, parent, path)) {
      const message = siteRuleMessages.pathHidden({ route: parent.route.name, listener: listener.name })
      faults.push({ field, message })
      continue
    }
    const added = hasTarget(path)
      ? [targetDraft(site, listener, path, takers, main)]
      : settingDrafts(
          site,
          listener,
          path,
          parent === undefined ? covering : covering.slice(0, covering.indexOf(parent) + 1),
        )
    const position = positionOf(path, drafts, covering[0])
    if (refuses(path) && (added.length === 0 || drafts.slice(0, position).some((one) => skipsRefusal(one, path))))
      faults.push({ field, message: siteRuleMessages.refusalSkipped() })
    drafts.splice(position, 0, ...added.map((draft) => ({ ...draft, path, field })))
  }
  return drafts.map((draft) => ({ route: finished(site, draft), field: draft.field, before: draft.before }))
}

const refuses = (path: EntryPath): boolean => isDenyRoute(path) || refusesByRule(path)
const refusesEverySpelling = (path: EntryPath): boolean => refuses(path) && path.match?.ignoreCase !== false

/** `coversUrls` in any letter case, and with or without a final slash. */
function coversSomeSpelling(outer: EntryPath, inner: EntryPath): boolean {
  const folded = ({ path, exact }: EntryPath) => ({ path: prefixOf(path).toLowerCase() || '/', exact })
  return coversUrls(folded(outer), folded(inner))
}

/**
 * A path that decides what becomes of its requests also goes before the paths that may take them in another spelling.
 * @param first the first route that has all its URLs
 */
function positionOf(path: EntryPath, drafts: readonly Draft[], first: Draft | undefined): number {
  const usual = first === undefined ? drafts.length : drafts.indexOf(first)
  let position = usual
  if (hasTarget(path) || refuses(path))
    for (let at = usual - 1; drafts[at]?.path !== undefined; at--)
      if (coversSomeSpelling(drafts[at]!.path!, path)) position = at
  return position
}

/** One of the site's `routes` that refuses or redirects may be what keeps clients from the servers behind it. */
function hides(site: SiteEntry, { route, field }: Draft, path: EntryPath): boolean {
  if (!field.startsWith('/routes/') || !hasTarget(path) || (path.redirect ?? path.respond) !== undefined) return false
  const isNamed = path.before?.some((one) => routeNameIn(site.name, one) === route.name)
  return poolsOf(route).length === 0 && route.static === undefined && !isNamed
}

/**
 * Whether an earlier route can serve requests that a path refuses. A response yields to a longer path, as any target
 * does, and the response for `/` yields to everything.
 */
function skipsRefusal({ route, field, path: own }: Draft, path: EntryPath): boolean {
  const prefix = prefixOf(path.path)
  if (own !== undefined) return coversSomeSpelling(own, path)
  if (!field.startsWith('/routes/') || !isEnabled(route) || !isServing(route)) return false
  if (path.exact === true) return [prefix || '/', `${prefix}/`].some((one) => matchesPath(route, one))
  if (!pathsMayOverlap(route, { paths: [path.path] })) return false
  return refusesByRule(path) || (prefix !== '' && (hasPattern(route) || matchesPath(route, `${prefix}/`)))
}

type Addition = Omit<Draft, 'path' | 'field'>

/** @param takers the routes that would each take all requests of the path */
function targetDraft(
  site: SiteEntry,
  listener: Listener,
  path: EntryPath,
  takers: readonly Draft[],
  main: Route,
): Addition {
  const lender = takers.find(
    ({ route, field }) => !field.startsWith('/routes/') || (route.redirect ?? route.respond) === undefined,
  )
  const source = lender?.lent ?? lender?.route ?? main
  const before = path.before ?? (isPlainPath(path) ? undefined : takers[0]?.before)
  const common = { conditions: conditionsOfPath(path), isTarget: true, before }
  if (path.redirect !== undefined) {
    const bare: Route = { ...namesOf(site, path), hosts: [], redirect: path.redirect }
    const outer = [site, ...shorterPaths(site, path)].reduce((route, level) => withSettings(route, level), bare)
    return { ...common, route: withSettings(withoutPathChanges(outer), path), lent: withSettings(source, path) }
  }
  // A path that replaces the target of a route for the same prefix keeps its rewrite.
  const isSame = isPlainPath(path) && restOf(path, source) === ''
  const kept = isSame && source.rewrite !== undefined && { rewrite: source.rewrite }
  const inherited = without(kept ? source : withoutPathChanges(source), ...matchFields, ...actionFields)
  const route = { ...inherited, ...namesOf(site, path), ...kept, ...actionOf(site, path) }
  return { ...common, route: withPath(site, listener, path, route, source) }
}

/**
 * A path without a target does not change where a request goes, so it has a route for each of those that it lies over.
 * @param covering these routes, of which only the last can be without conditions
 */
function settingDrafts(site: SiteEntry, listener: Listener, path: EntryPath, covering: readonly Draft[]): Addition[] {
  const own = conditionsOfPath(path)
  const changes = ({ route }: Draft): boolean =>
    routeSettingNames.some((name) => concerns(path, name) && usesField(route, name)) ||
    (poolsOf(route).length > 0 && (path.canary ?? raisedBodyLimit(path, listener, route)) !== undefined)
  // Of several paths that have only conditions and settings, the first that matches applies.
  const sources = covering.filter(
    ({ conditions, isTarget }) => own === undefined || conditions === undefined || isTarget,
  )
  if (!sources.some(changes)) return []
  const distinct = sources.filter(
    ({ conditions }, at) => sources.findIndex((one) => one.conditions === conditions) === at,
  )
  return distinct.flatMap((draft): Addition | [] => {
    const { route: source, conditions: outer, lent, before } = draft
    const conditions = own && outer ? bothOf(outer, own) : (own ?? outer)
    if (conditions === undefined && own !== undefined) return []
    const below = (prefix: string): string => prefixOf(prefix) + restOf(path, source) || '/'
    const { rewrite, redirect } = source
    const route = withCanary(site, path, { ...without(source, ...matchFields), ...namesOf(site, path) })
    if (redirect?.prefix !== undefined) route.redirect = { ...redirect, prefix: below(redirect.prefix) }
    if (rewrite?.prefix !== undefined) route.rewrite = { ...rewrite, prefix: below(rewrite.prefix) }
    // Every spelling goes to the same servers anyway, so each gets the path's limits. But an exception matches narrowly.
    const isNarrow = rewrite?.prefix !== undefined || concerns(path, 'rewrite') || path.wafExclusions !== undefined
    if (!isNarrow && (matchesAllPaths(source) || ignoresCase(source))) route.match = anyCase
    return {
      route: withPath(site, listener, path, route, source),
      conditions,
      isTarget: own === undefined && draft.isTarget === true,
      lent: lent && withSettings(lent, path),
      before,
    }
  })
}

const anyCase = completed<Match>(shapes.match, { ignoreCase: true })

function namesOf(site: SiteEntry, path: EntryPath): Pick<Route, 'name' | 'paths'> {
  const prefix = prefixOf(path.path)
  return { name: nameOfPath(site, path, prefix), paths: [prefix || '/'] }
}

/** What a path has beyond the prefix by which `source` matches it. */
function restOf(path: EntryPath, source: Route): string {
  const prefix = prefixOf(path.path)
  const starts = startsOf(source).map(prefixOf)
  return prefix.slice(starts.find((start) => prefix.toLowerCase().startsWith(start.toLowerCase()))?.length ?? 0)
}

/** The body limit of a path, if it is meant to replace a lower one of its route or listener. */
function raisedBodyLimit(path: EntryPath, listener: Listener, source: Route): number | undefined {
  const { except, maxRequestBodyBytes: limit = 0 } = path
  const outer = except?.includes('maxRequestBodyBytes') ? routeBodyLimitOf(listener, source) : 0
  return outer > 0 && limit > outer ? limit : undefined
}

/** Adds the path's own settings. @param source the route that would get the path's requests without it */
function withPath(site: SiteEntry, listener: Listener, path: EntryPath, inherited: Route, source: Route): Route {
  const limit = raisedBodyLimit(path, listener, source)
  const route = {
    ...withSettings(path.rewrite === undefined ? inherited : withoutPathChanges(inherited), path),
    ...(limit !== undefined && { maxRequestBodyBytes: limit }),
  }
  // An inherited prefix keeps its translation of responses, which also covers the redirects that leave this path.
  if (!hasTarget(path) && route.rewrite?.prefix === inherited.rewrite?.prefix) return route
  return withPrefixInResponses(route, source, inherit<RewriteResponse>('rewriteResponse', [listener, site, route]))
}

/** Drops the ordered rules that do what `rewrite` does, unless a refusal depends on them. */
function withoutPathChanges(route: Route): Route {
  const guarding = guardingRules(route.rules)
  const rules = route.rules?.filter((one, at) => at < guarding.length || !(setsPath(one) || one.next === 'reroute'))
  return rules?.length ? { ...route, rules } : without(route, 'rules')
}

/** Gives a route the conditions of its path. One that refuses requests matches every spelling. */
function finished(site: SiteEntry, { route: draft, field, path, conditions }: Draft): Route {
  if (path === undefined) return field === '' ? withUsedFields(draft) : draft
  const ignoreCase = path.match?.ignoreCase ?? (refuses(path) || ignoresCase(draft))
  // Servers answer HEAD as they answer GET.
  const { methods = [] } = conditions ?? {}
  const withHead = isDenyRoute(draft) && methods.includes('GET') && { methods: [...new Set([...methods, 'HEAD'])] }
  const match =
    (conditions || ignoreCase) &&
    completed<Match>(shapes.match, { ...conditions, ...withHead, ...(ignoreCase && { ignoreCase }) })
  const route = withUsedFields({ ...without(draft, 'match'), ...(match && { match }) })
  if (path.exact !== true) return route
  const other = path.path.endsWith('/') ? path.path.slice(0, -1) : `${path.path}/`
  const isTaken = other === '' || site.paths!.some((one) => one.exact === true && one.path === other && hasTarget(one))
  return asExact(route, path.path, refusesEverySpelling(path) && !isTaken ? [other] : [])
}
