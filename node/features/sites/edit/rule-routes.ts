/** Reads routes as path rules. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { hasConditions } from '../../../config/sites/route-hosts.ts'
import { hasPattern, literalStarts, prefixOf, startsOf } from '../../../config/sites/route-paths.ts'
import { isDenyRoute, isEnabled } from '../../../config/values/guards.ts'
import type { PathRule } from '../api-schemas.ts'
import { originText } from './redirect-routes.ts'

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
  const { location, prefix, status } = route.redirect ?? {}
  const kind = (status === 301 || status === 308) && { permanent: true }
  if (location !== undefined) return { path, redirect: location, ...kind }
  if (prefix !== undefined) return { path, redirect: originText(route.redirect!) + prefix, ...kind, keepPath: true }
  return isDenyRoute(route) ? { path, status: route.respond!.status } : undefined
}
