/** Reads routes as path rules. Importers write a prefix as a pattern, such as `^/api/`. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { hasConditions, matchesAllPaths } from '../../../config/sites/route-hosts.ts'
import { isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import { canonicalPath } from '../../../config/values/path.ts'
import type { PathRule } from '../api-schemas.ts'

export const prefixOf = (path: string): string => canonicalPath(path).replace(/\/$/, '')

export const isBelow = (path: string, prefix: string): boolean => `${prefixOf(path)}/`.startsWith(`${prefix}/`)

/** The texts that a pattern such as `^/a` or `^(?:/a|/b)` requires at the start. Empty: it is another kind. */
function literalStarts(pattern = ''): string[] {
  const [, several, one] = /^(?:\(\?i\))?\^(?:\(\?:(.*)\)|(.*))$/.exec(pattern) ?? []
  const texts = several?.split('|') ?? [one ?? '']
  const isLiteral = (text: string): boolean => /^\/(?:[^\\^$.*+?()[\]{}|]|\\\W)*$/.test(text)
  return texts.every(isLiteral) ? texts.map((text) => canonicalPath(text.replaceAll(/\\(.)/g, '$1'))) : []
}

export const ignoresCase = ({ match }: Route): boolean =>
  match?.ignoreCase === true || match?.pathRegex?.startsWith('(?i)') === true

const startsOf = ({ paths, match }: Route): string[] => [
  ...paths.map((path) => `${prefixOf(path)}/`),
  ...literalStarts(match?.pathRegex),
]

function hasPrefixOf(route: Route, path: string): boolean {
  const fold = (text: string): string => (ignoresCase(route) ? text.toLowerCase() : text)
  return matchesAllPaths(route) || startsOf(route).some((start) => fold(`${path}/`).startsWith(fold(start)))
}

/** Whether a route takes every request below the path. */
export const takesAll = (route: Route, path: string): boolean => !hasConditions(route) && hasPrefixOf(route, path)

export const hasPattern = ({ match }: Route): boolean =>
  match?.pathRegex !== undefined && literalStarts(match.pathRegex).length === 0

/** Whether a route may match some requests for the path, other than by a longer prefix. */
export const overlaps = (route: Route, path: string): boolean =>
  hasPrefixOf(route, path) || hasPattern(route) || route.match?.pathsExact?.some((one) => isBelow(one, path)) === true

/** nginx's redirect from `/api` to `/api/`, which belongs to the rule for that path. */
export const addsSlash = ({ match, redirect }: Route, path: string): boolean =>
  redirect?.path === `${path}/` && match?.pathsExact?.join() === path

function replacedPrefix({ rewrite }: Route, path: string): string | undefined {
  const { prefix, regex, replacement = '$' } = rewrite ?? {}
  const isPrefix = literalStarts(regex).map(prefixOf).join() === path && !replacement.includes('$')
  return prefix ?? (isPrefix ? replacement : undefined)
}

/** A route with one prefix and no other condition, as a rule. */
export function ruleOf(route: Route): Omit<PathRule, 'servers'> | undefined {
  const [start = '/', ...others] = startsOf(route)
  const path = prefixOf(start)
  if (path === '' || others.length > 0 || route.match?.pathsExact?.length || hasPattern(route)) return undefined
  if (hasConditions(route) || !isEnabled(route)) return undefined
  const replacePrefix = replacedPrefix(route, path)
  if (route.pool !== undefined) return { path, pool: route.pool, ...(replacePrefix !== undefined && { replacePrefix }) }
  if (route.redirect?.location !== undefined) return { path, redirect: route.redirect.location }
  return isDenyRoute(route) ? { path, status: route.respond!.status } : undefined
}
