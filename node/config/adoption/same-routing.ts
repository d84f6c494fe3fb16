/** Whether two lists of routes treat every request for a host alike. Pure. */
import { completed } from '../expansion/complete.ts'
import { shapes } from '../expansion/shapes.ts'
import { pathsMayOverlap } from '../overlap/overlap.ts'
import type { Route } from '../schema/document.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'

const noConditions = completed(shapes.match, {})

/** A route without its name and hosts. */
export function withoutHosts(route: Route): Omit<Route, 'name' | 'hosts'> {
  const match = route.match && without(route.match, 'hostRegex')
  return { ...without(route, 'name', 'hosts', 'match'), ...(match && !sameValue(match, noConditions) && { match }) }
}

const effectOf = (route: Route): object => without(withoutHosts(route), 'description')

export const haveSameEffect = (a: Route, b: Route): boolean => a === b || sameValue(effectOf(a), effectOf(b))

/** The first route of either list that the other lacks, or has in an order that matters. Undefined: there is none. */
export function differingRoute(before: readonly Route[], after: readonly Route[]): Route | undefined {
  const remaining = after.map((route) => ({ route, effect: effectOf(route) }))
  const passed: object[] = []
  /** The earlier one of two equal routes gets all their requests. */
  const isRepeated = (effect: object): boolean => passed.some((one) => sameValue(one, effect))
  for (const route of before) {
    const effect = effectOf(route)
    const at = remaining.findIndex((one) => sameValue(one.effect, effect))
    if (at < 0 && isRepeated(effect)) continue
    if (at < 0) return route
    const overtaking = remaining
      .slice(0, at)
      .find((one) => pathsMayOverlap(one.route, route) && !isRepeated(one.effect))
    if (overtaking !== undefined) return overtaking.route
    remaining.splice(at, 1)
    passed.push(effect)
  }
  return remaining.find(({ effect }) => !isRepeated(effect))?.route
}
