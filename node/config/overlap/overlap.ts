/** Whether two routes may match the same request, and whether one certainly matches all requests of another. Pure. */
import { perPart } from '../values/per-part.ts'
import { conditionsCover, otherConditionsOf, type OtherConditions } from './conditions.ts'
import { HostSet } from './hosts.ts'
import { pathTermsOf, termCovers, termMatches, termOf, termsMayOverlap, type PathTerm } from './paths.ts'
import type { RouteConditions } from './route-conditions.ts'

/** The conditions of a route, prepared for comparisons. */
export interface Scope {
  readonly hosts: HostSet
  readonly paths: readonly PathTerm[]
  readonly others: OtherConditions
}

/** A listener's `normalizePath`. With `off`, `/a` and `/%61` are different paths. */
export type PathMode = 'match' | 'forward' | 'off' | undefined

const hostsOf = (route: RouteConditions): HostSet =>
  route.match?.hostRegex === undefined ? new HostSet(route) : hostsWithPatternOf(route)
/** Only these are worth keeping, because they compile their pattern. */
const hostsWithPatternOf = perPart((route: RouteConditions) => new HostSet(route))

const hasPaths = ({ paths, match }: RouteConditions): boolean => match !== undefined || Boolean(paths?.length)
const allPaths = pathTermsOf({}, false)
const normalizedPathsOf = perPart((route: RouteConditions) => pathTermsOf(route, false))
const pathsOf = (route: RouteConditions): readonly PathTerm[] => (hasPaths(route) ? normalizedPathsOf(route) : allPaths)

export const scopeOf = (route: RouteConditions, mode?: PathMode): Scope => ({
  hosts: hostsOf(route),
  paths: mode === 'off' ? pathTermsOf(route, true) : pathsOf(route),
  others: otherConditionsOf(route),
})

/** False only if no host matches both. */
export const hostsMayOverlap = (a: RouteConditions, b: RouteConditions): boolean => hostsOf(a).mayOverlap(hostsOf(b))

/** False only if no path matches both, in any letter case and with any `normalizePath`. */
export function pathsMayOverlap(a: RouteConditions, b: RouteConditions): boolean {
  const others = pathsOf(b)
  return pathsOf(a).some((term) => others.some((other) => termsMayOverlap(term, other)))
}

/** False only if hosts or paths rule out a common request. */
export const mayOverlap = (a: RouteConditions, b: RouteConditions): boolean =>
  hostsMayOverlap(a, b) && pathsMayOverlap(a, b)

export const scopeCovers = (wide: Scope, narrow: Scope): boolean =>
  wide.hosts.covers(narrow.hosts) &&
  narrow.paths.every((term) => wide.paths.some((own) => termCovers(own, term))) &&
  conditionsCover(wide.others, narrow.others)

/** True only if `wide` matches every request that `narrow` matches. */
export const covers = (wide: RouteConditions, narrow: RouteConditions, mode?: PathMode): boolean =>
  scopeCovers(scopeOf(wide, mode), scopeOf(narrow, mode))

/** Whether a route has a condition besides host and path. */
export const hasConditions = (route: RouteConditions): boolean => otherConditionsOf(route).size > 0

/** True only if a route's paths include all that continue `path` with a slash. */
export function matchesAllBelow(route: RouteConditions, path: string): boolean {
  const below = termOf('start', `${path}/`)
  return pathsOf(route).some((term) => termCovers(term, below))
}

/** True only if a route's paths include every path. The target of `OPTIONS *` is not a path. */
export const matchesAllPaths = (route: RouteConditions): boolean => !hasPaths(route) || matchesAllBelow(route, '')

/**
 * Whether a route's hosts include a name.
 * @param name in lower case; a wildcard stands for one name below it that no route lists
 */
export const matchesHost = (route: RouteConditions, name: string): boolean => hostsOf(route).has(name)

/** Those of `names` for which `matchesHost` holds. */
export function matchingHosts(route: RouteConditions, names: readonly string[]): readonly string[] {
  const hosts = hostsOf(route)
  return hosts.isAll ? names : names.filter((name) => hosts.has(name))
}

/** Whether a route's paths include one that a client sends in canonical form. */
export const matchesPath = (route: RouteConditions, path: string): boolean =>
  pathsOf(route).some((term) => termMatches(term, path))

/** Whether a prefix, an exact path or the literal start of a pattern in the route begins with `text`, in any letter case. */
export function namesPathStartingWith(route: RouteConditions, text: string): boolean {
  const { folded } = termOf('start', text)
  return pathsOf(route).some((term) => term.folded.startsWith(folded))
}
