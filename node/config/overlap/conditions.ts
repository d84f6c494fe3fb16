/** Compares the conditions of routes other than host and path, such as methods, headers and sources. Pure. */
import { same } from '../values/same.ts'
import type { RouteConditions } from './route-conditions.ts'

/** By the field of `match`. A field that is not set has no entry. */
export type OtherConditions = ReadonlyMap<string, readonly unknown[]>

/** One entry of these lists must match. Of any other field, all entries must, which is the safe reading of a new one. */
const alternatives: ReadonlySet<string> = new Set(['methods', 'sources', 'ports', 'countries', 'asns', 'alpn'])

const none: OtherConditions = new Map()

export function otherConditionsOf({ match }: RouteConditions): OtherConditions {
  if (match === undefined) return none
  const { hostRegex: _host, pathsExact: _exact, pathRegex: _regex, ignoreCase: _case, ...others } = match
  const lists = Object.entries<unknown>(others).map(([name, value]) => [name, [value || []].flat()] as const)
  return new Map(lists.filter(([, list]) => list.length > 0))
}

const hasAll = (list: readonly unknown[], items: readonly unknown[]): boolean =>
  items.every((item) => list.some((one) => same(one, item)))

/** Whether every request that meets `narrow` also meets `wide`. */
export function conditionsCover(wide: OtherConditions, narrow: OtherConditions): boolean {
  for (const [name, list] of wide) {
    const own = narrow.get(name)
    if (own === undefined || !(alternatives.has(name) ? hasAll(list, own) : hasAll(own, list))) return false
  }
  return true
}
