/**
 * Importers write an allow list as routes: one with `match.sources` that serves, and one behind it that refuses. This
 * reads such a run of routes as one route with `access`, whose guards can then move like any others. Pure.
 */
import type { Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { conditionsOf } from '../../../config/sites/reach.ts'
import { freeName, hasConditions, matchesAllPaths } from '../../../config/sites/route-hosts.ts'
import {
  hasPattern,
  ignoresCase,
  patternStartsOf,
  prefixOf,
  startsOf,
  takesAll,
} from '../../../config/sites/route-paths.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'

export interface Fold {
  /** The stored routes, in order. */
  readonly routes: readonly Route[]
  /** They stay behind the new route, because a pattern such as `^/admin` also matches `/admin2`. */
  readonly isPartial: boolean
}

type Access = NonNullable<Route['access']>

const sourcesOf = (route: Route | undefined): readonly string[] => route?.match?.sources ?? []

const withoutSources = (route: Route): Route =>
  sourcesOf(route).length === 0 ? route : { ...route, match: { ...route.match!, sources: [] } }

/** Equal for routes that match the same requests, apart from the client's address. */
const placeOf = (route: Route): string =>
  JSON.stringify([route.hosts, route.match?.hostRegex]) + conditionsOf(withoutSources(route))

/** Whether a route responds as `access` does. */
const isPlainRefusal = ({ respond, headers, rules, responseRules }: Route): boolean =>
  respond?.status === 403 && respond.body === '' && !respond.close && (headers ?? rules ?? responseRules) === undefined

const pathsOf = (route: Route): string[] => (matchesAllPaths(route) ? [''] : startsOf(route).map(prefixOf))

export class Folds {
  readonly #isOwn: (listener: Listener, route: Route) => boolean
  /** By the first stored route, so that the names of a site share one result. */
  readonly #folded = new Map<Route, Route>()
  readonly #folds = new Map<Route, Fold>()

  constructor(isOwn: (listener: Listener, route: Route) => boolean) {
    this.#isOwn = isOwn
  }

  /** Undefined: the route is a stored one. */
  of(route: Route): Fold | undefined {
    return this.#folds.get(route)
  }

  /** @param routes those that one name reaches */
  fold(listener: Listener, routes: readonly Route[]): Route[] {
    const result: Route[] = []
    // From the end, because a list may rely on the refusal of a route further behind.
    for (let end = routes.length; end > 0;) {
      const place = placeOf(routes[end - 1]!)
      const start = routes.findLastIndex((route, at) => at < end && placeOf(route) !== place) + 1
      const run = routes.slice(start, end)
      const folded = this.#folded.get(run[0]!) ?? this.#foldRun(listener, run, routes.slice(0, start), result)
      result.unshift(...(folded === undefined ? run : [folded]))
      end = start
    }
    return result
  }

  #foldRun(listener: Listener, run: readonly Route[], front: readonly Route[], behind: Route[]): Route | undefined {
    const first = withoutSources(run[0]!)
    if (!this.#isOwn(listener, first) || hasConditions(first) || first.match?.pathsExact.length) return undefined
    const paths = pathsOf(first)
    if (!matchesAllPaths(first) && hasPattern(first)) return undefined
    if (front.some((route) => paths.some((path) => takesAll(route, path)))) return undefined
    const parent = behind.find((route) => paths.every((path) => takesAll(route, path)))
    const read = readRun(run, parent && this.#folds.has(parent) ? parent.access : undefined)
    if (read === undefined) return undefined
    const isPartial = patternStartsOf(first).some((start) => !start.endsWith('/'))
    if (read.access === undefined && !(isPartial && isEnabled(read.auth))) return undefined
    const route = isPartial ? asPrefixRoute(read, paths, listener) : read
    this.#folded.set(run[0]!, route)
    this.#folds.set(route, { routes: run, isPartial })
    return route
  }
}

const asPrefixRoute = (route: Route, paths: string[], { routes }: Listener): Route => ({
  ...route,
  name: freeName(route.name, new Set(routes.map(({ name }) => name))),
  paths,
  match: { ...without(route.match!, 'pathRegex'), ignoreCase: ignoresCase(route) },
})

/**
 * Reads refused addresses, and after them an open route, an allow list, or addresses that need no password.
 * @param outer the lists of the folded route that takes the requests which the run leaves
 */
function readRun(run: readonly Route[], outer: Route['access']): Route | undefined {
  const at = run.findIndex((route) => !isPlainRefusal(route) || sourcesOf(route).length === 0)
  const [served, last, ...others] = run.slice(at)
  if (at < 0 || others.length > 0 || !isServing(served!) || run.some(({ access }) => access !== undefined))
    return undefined
  const denySources = run.slice(0, at).flatMap(sourcesOf)
  const sources = [...sourcesOf(served)]
  const withAccess = (route: Route, lists: Partial<Access>): Route => ({
    ...withoutSources(route),
    access: { allowSources: [], denySources, authExempt: [], limitExempt: [], ...lists } as Access,
  })
  if (sources.length === 0) return last !== undefined ? undefined : at === 0 ? served : withAccess(served!, {})
  if (sourcesOf(last).length > 0) return undefined
  if (last === undefined ? same(outer?.allowSources, sources) : isPlainRefusal(last))
    return withAccess(served!, { allowSources: sources })
  const contentOf = (route: Route): object => without(route, 'name', 'description', 'match', 'auth')
  const isExemption = last !== undefined && isEnabled(last.auth) && served!.auth === undefined
  return isExemption && same(contentOf(served!), contentOf(last))
    ? withAccess(last, { authExempt: sources })
    : undefined
}
