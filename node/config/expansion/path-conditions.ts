/** The conditions of a path, as those of a route. Pure. */
import type { Route } from '../schema/document.ts'
import type { EntryPath } from '../schema/site.ts'
import { contains, readNetwork } from '../values/cidr.ts'
import { without, type Fields } from '../values/fields.ts'
import { hasPathConditions } from '../values/site-path.ts'
import { withoutSlash } from '../values/path.ts'
import { completed } from './complete.ts'
import { shapes } from './shapes.ts'

export type Match = NonNullable<Route['match']>

export const conditionsOfPath = (path: Pick<EntryPath, 'match'>): Match | undefined =>
  hasPathConditions(path) ? completed(shapes.match, without(path.match!, 'ignoreCase')) : undefined

function isWithin(inner: string, outer: string): boolean {
  const [a, b] = [readNetwork(inner), readNetwork(outer)]
  return a.ok && b.ok && a.network.bits >= b.network.bits && contains(b.network, a.network.bytes)
}

/** The conditions of the requests that meet both. Undefined: there are no such requests. */
export function bothOf(a: Match, b: Match): Match | undefined {
  const result: Record<string, unknown> = { ...a }
  for (const [kind, own] of Object.entries(b)) {
    const other = (a as Fields)[kind]
    if (!Array.isArray(own) || own.length === 0) continue
    // A request must meet each rule of a list, but only one of its plain values.
    if (!Array.isArray(other) || other.length === 0 || typeof own[0] === 'object') {
      result[kind] = [...((other ?? []) as unknown[]), ...own]
      continue
    }
    const within = (list: readonly unknown[]) => (item: unknown) =>
      list.some((one) =>
        kind === 'sources'
          ? isWithin(String(item), String(one))
          : String(item).toUpperCase() === String(one).toUpperCase(),
      )
    const common = new Set([...own.filter(within(other)), ...other.filter(within(own))])
    if (common.size === 0) return undefined
    result[kind] = [...common]
  }
  return completed<Match>(shapes.match, result)
}

/**
 * A route for a prefix, narrowed to the path itself. What replaces its prefix then replaces the whole path.
 * @param others further spellings that it takes
 */
export function asExact(route: Route, path: string, others: readonly string[]): Route {
  const { rewrite, redirect } = route
  const whole = (prefix: string): string => withoutSlash(prefix) + (path.endsWith('/') ? '/' : '') || '/'
  return {
    ...route,
    paths: [],
    match: completed(shapes.match, { ...route.match, pathsExact: [path, ...others] }),
    ...(rewrite?.prefix !== undefined && {
      rewrite: { target: whole(rewrite.prefix).replaceAll('$', () => '$$'), ...without(rewrite, 'prefix') },
    }),
    ...(redirect?.prefix !== undefined && {
      redirect: completed(shapes.redirect, { ...without(redirect, 'prefix'), path: whole(redirect.prefix) }),
    }),
  }
}
