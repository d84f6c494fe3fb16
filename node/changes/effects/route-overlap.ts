/**
 * Finds the first route that takes all requests for a host and a path. It never reports a route that might not, so a
 * regular expression mostly covers only itself. Pure.
 *
 * A host is a name, a wildcard, `~REGEX`, or empty for all. A path is a prefix, `=EXACT`, `~REGEX`, or empty for all.
 */
import type { Route } from '../../config/schema/document.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import { regexOf } from '../../config/values/regex.ts'
import { same } from '../../config/values/same.ts'

type Conditions = Readonly<Record<string, readonly unknown[]>>

export interface RouteScope {
  readonly route: Route
  readonly position: number
  readonly hosts: readonly string[]
  readonly paths: readonly string[]
  /** The other fields of `match` that are set; undefined if there are none. */
  readonly conditions: Conditions | undefined
}

/** All entries of these lists must match. Of other lists, one must. */
const conjunctions = new Set(['headers', 'cookies', 'query', 'values', 'poolHealth'])
/** Bounds the work where thousands of routes differ only in such conditions, or in patterns for the host. */
const maxCandidates = 50

export function scopeOf(route: Route, position: number): RouteScope {
  const { hostRegex, pathRegex, pathsExact = [], ignoreCase: _ignoreCase, ...others } = route.match ?? {}
  const completed = (list: string[], regex: string | undefined): string[] =>
    regex === undefined ? (list.length === 0 ? [''] : list) : [...list, `~${regex}`]
  const lists = Object.entries<unknown>(others).map(([name, value]) => [name, [value || []].flat()] as const)
  const conditions = lists.filter(([, list]) => list.length > 0)
  const paths = [...route.paths.map((path) => path.replace(/\/$/, '')), ...pathsExact.map((path) => `=${path}`)]
  return {
    route,
    position,
    hosts: completed(
      route.hosts.map((host) => host.toLowerCase()),
      hostRegex,
    ),
    paths: completed(paths, pathRegex),
    conditions: conditions.length === 0 ? undefined : Object.fromEntries(conditions),
  }
}

const caseless = (path: string): string => (path === '' ? '' : `i${path.startsWith('~') ? path : path.toLowerCase()}`)

function pathsCovering(path: string): string[] {
  const literal = path.startsWith('~')
    ? (/^~\^((?:\/[\w-]+)*)\/(?![?*{])[^|]*$/.exec(path)?.[1] ?? '')
    : path.replace(/^=/, '')
  const paths = new Set([path, literal])
  for (let at = literal.indexOf('/'); at >= 0; at = literal.indexOf('/', at + 1)) paths.add(literal.slice(0, at))
  return [...paths]
}

/** Whether every request that meets `narrow` also meets `wide`. */
function implies(narrow: Conditions = {}, wide: Conditions = {}): boolean {
  const hasAll = (list: readonly unknown[], items: readonly unknown[]): boolean =>
    items.every((item) => list.some((one) => same(one, item)))
  return Object.entries(wide).every(([name, list]) => {
    const own = narrow[name]
    return own !== undefined && (conjunctions.has(name) ? hasAll(own, list) : hasAll(list, own))
  })
}

class Index {
  readonly #byHost = new Map<string, Set<RouteScope>>()
  readonly #byPath = new Map<string, Set<RouteScope>>()

  add(scope: RouteScope): void {
    const paths = scope.route.match?.ignoreCase === true ? scope.paths.map(caseless) : scope.paths
    for (const host of scope.hosts) this.#byHost.set(host, (this.#byHost.get(host) ?? new Set<RouteScope>()).add(scope))
    for (const path of paths) this.#byPath.set(path, (this.#byPath.get(path) ?? new Set<RouteScope>()).add(scope))
  }

  /** For each pair of a host and a path, the first `limit` routes that have both. */
  find(hosts: readonly string[], paths: readonly string[], limit: number): RouteScope[] {
    const found: RouteScope[] = []
    for (const ofHost of hosts.flatMap((host) => this.#byHost.get(host) ?? [])) {
      for (const ofPath of paths.flatMap((path) => this.#byPath.get(path) ?? [])) {
        const [few, many] = ofHost.size < ofPath.size ? [ofHost, ofPath] : [ofPath, ofHost]
        const end = found.length + limit
        for (const scope of few) if (many.has(scope) && found.push(scope) === end) break
      }
    }
    return found
  }
}

export class EarlierRoutes {
  readonly #plain = new Index()
  readonly #conditional = new Index()
  readonly #hostPatterns = new Set<string>()

  add(scope: RouteScope): void {
    const index = scope.conditions === undefined ? this.#plain : this.#conditional
    index.add(scope)
    const pattern = scope.route.match?.hostRegex
    if (pattern !== undefined && this.#hostPatterns.size < maxCandidates) this.#hostPatterns.add(pattern)
  }

  /** @param inAnyCase the route must take the path in upper and lower case */
  taking(host: string, path: string, conditions: Conditions | undefined, inAnyCase: boolean): Route | undefined {
    const hosts = ['', ...(host.startsWith('~') ? [host] : routeHostsCovering(host)), ...this.#patternsFor(host)]
    const written = pathsCovering(path)
    const paths = [...new Set([...written.map(caseless), ...(inAnyCase ? [] : written)])]
    const conditional = conditions === undefined ? [] : this.#conditional.find(hosts, paths, maxCandidates)
    return [
      ...this.#plain.find(hosts, paths, 1),
      ...conditional.filter((scope) => implies(conditions, scope.conditions)),
    ].sort((a, b) => a.position - b.position)[0]?.route
  }

  #patternsFor(host: string): string[] {
    if (this.#hostPatterns.size === 0 || !/^\w/.test(host)) return []
    const bytes = new TextEncoder().encode(host)
    return [...this.#hostPatterns].flatMap((pattern) =>
      regexOf(pattern, true).test(bytes, 0, bytes.length) ? `~${pattern}` : [],
    )
  }
}
