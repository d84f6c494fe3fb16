/** What decides which requests reach a route. Pure. */
import { hostsMayOverlap, mayOverlap } from '../../config/overlap/overlap.ts'
import type { ConfigurationDocument, ExpandedDocument, Listener } from '../../config/schema/document.ts'
import { mayReroute, retargets } from '../../config/schema/rule-parts.ts'

export type Route = Listener['routes'][number]
type Maps = NonNullable<ConfigurationDocument['maps']>

/** A protected object, and the administrator-only field that depends on it. */
export interface Reference {
  readonly name: string
  readonly field: string
}

const changesPath = ({ rewrite, rules }: Route): boolean => rewrite !== undefined || rules?.some(retargets) === true

/** Whether `earlier` can bring members a request for the hosts and paths of `route`. A rewrite can lead to any path. */
export const mayIntercept = (earlier: Route, route: Route): boolean =>
  changesPath(earlier) ? hostsMayOverlap(earlier, route) : mayOverlap(earlier, route)

/** Whether `denying` can refuse a request of `route`, by the path that the client sends or by the rewritten one. */
export const mayRefuse = (denying: Route, route: Route): boolean =>
  mayIntercept(denying, route) || mayIntercept(route, denying)

/** The maps with these `names` and those that variables in `settings` read, also through other maps. */
export function mapsReadBy(settings: unknown, { maps = [] }: ExpandedDocument, names: readonly unknown[] = []): Maps {
  if (maps.length === 0) return []
  const readBy = (value: unknown): Maps => {
    const text = JSON.stringify(value ?? '')
    return text.includes('map.') ? maps.filter(({ name }) => text.includes(`map.${name}`)) : []
  }
  const found = new Set([...maps.filter(({ name }) => names.includes(name)), ...readBy(settings)])
  for (const map of found) for (const next of readBy(map.variables === true ? map : map.key)) found.add(next)
  return [...found]
}

/** Equal for two routes that take the same requests and pass them on with the same target. */
export function selectionOf(
  { hosts, paths, match, rewrite, rules, passthrough }: Route,
  document: ExpandedDocument,
): unknown {
  return [hosts, paths, match, rewrite, rules, passthrough, mapsReadBy([match, rewrite, rules], document)]
}

/** Equal for two listeners whose rules bring the same requests to a route. A reroute skips the listener's rules. */
export function rulesBeforeRouting({ rules = [], routes }: Listener, document: ExpandedDocument): unknown {
  const rerouting = routes.filter((route) => mayReroute(route) && (rules.length > 0 || route.rules !== undefined))
  return [rules, mapsReadBy(rules, document), rerouting.map((route) => selectionOf(route, document))]
}
