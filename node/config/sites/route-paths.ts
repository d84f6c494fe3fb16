/** Which paths a route matches. Importers write a prefix as a pattern, such as `^/api/`. Pure. */
import { hasConditions, matchesAllBelow } from '../overlap/overlap.ts'
import { literalStarts } from '../overlap/pattern-starts.ts'
import type { Route } from '../schema/document.ts'
import { canonicalPath } from '../values/path.ts'
import { perPart } from '../values/per-part.ts'

export const prefixOf = (path: string): string => canonicalPath(path).replace(/\/$/, '')

export const isBelow = (path: string, prefix: string): boolean => `${prefixOf(path)}/`.startsWith(`${prefix}/`)

/** The starts of a pattern such as `^/a` or `^(?:/a|/b)`, in canonical form. Empty: it is another kind. */
export const patternStartsOf = ({ match }: Route): string[] =>
  literalStarts(match?.pathRegex).map((start) => canonicalPath(start))

export const ignoresCase = ({ match }: Route): boolean =>
  match?.ignoreCase === true || match?.pathRegex?.startsWith('(?i)') === true

export const startsOf = perPart((route: Route): readonly string[] => [
  ...route.paths.map((path) => `${prefixOf(path)}/`),
  ...patternStartsOf(route),
])

/** Whether a route takes every request below the path. */
export const takesAll = (route: Route, path: string): boolean => !hasConditions(route) && matchesAllBelow(route, path)

export const hasPattern = perPart(
  ({ match }: Route): boolean => match?.pathRegex !== undefined && literalStarts(match.pathRegex).length === 0,
)

/** Whether a route may match some requests for the path, other than by a longer prefix. */
export const overlaps = (route: Route, path: string): boolean =>
  matchesAllBelow(route, path) ||
  hasPattern(route) ||
  route.match?.pathsExact?.some((one) => isBelow(one, path)) === true
