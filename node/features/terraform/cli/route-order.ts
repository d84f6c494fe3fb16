/**
 * Places a route in its listener. Terraform creates resources in no fixed order, so routes that can match the same
 * request must declare theirs. Pure.
 */
import { mayOverlap } from '../../../config/overlap/overlap.ts'
import type { RouteConditions } from '../../../config/overlap/route-conditions.ts'
import { Refused } from './resource.ts'

export interface OrderedRoute extends RouteConditions {
  readonly name: string
  readonly after?: readonly string[]
  readonly before?: readonly string[]
}

/** The index of `route` among the other routes. `current` is its stored version in `routes`, which moves only if it must. */
export function positionOf(route: OrderedRoute, routes: readonly OrderedRoute[], current?: OrderedRoute): number {
  const { after = [], before = [] } = route
  const others = routes.filter((other) => other !== current)
  const missing = after.find((name) => !others.some((other) => other.name === name))
  if (missing !== undefined)
    throw new Refused([{ field: '/after', message: `the listener has no other route named "${missing}"` }])
  const earliest = others.findLastIndex(({ name }) => after.includes(name)) + 1
  const successor = others.findIndex(({ name }) => before.includes(name))
  const latest = successor < 0 ? others.length : successor
  if (earliest > latest)
    throw new Refused([
      {
        field: '/before',
        message: `"${others[latest]!.name}" does not come after "${others[earliest - 1]!.name}" in the listener`,
      },
    ])
  const from = current === undefined ? latest : routes.indexOf(current)
  const to = Math.min(Math.max(from, earliest), latest)
  const declared = new Set([...after, ...before])
  // An existing overlap needs no declaration while its order stays: the other route may have declared it.
  const isSettled = (other: OrderedRoute, index: number): boolean =>
    current !== undefined && mayOverlap(current, other) && index < from === index < to
  const unordered = others.find(
    (other, index) => !declared.has(other.name) && mayOverlap(route, other) && !isSettled(other, index),
  )
  if (unordered !== undefined) throw undeclaredOrder(route, unordered)
  return to
}

const undeclaredOrder = (route: OrderedRoute, other: OrderedRoute): Refused =>
  new Refused(
    `The routes "${route.name}" and "${other.name}" can match the same request. Add "${other.name}" to \`after\` or \`before\`.`,
  )

/** Throws `Refused` if the change from `current` to `route` adds an overlap without a declared order. */
export function checkNewOverlaps(route: OrderedRoute, routes: readonly OrderedRoute[], current: OrderedRoute): void {
  const declared = new Set([current.name, ...(route.after ?? []), ...(route.before ?? [])])
  const other = routes.find((one) => !declared.has(one.name) && mayOverlap(route, one) && !mayOverlap(current, one))
  if (other !== undefined) throw undeclaredOrder(route, other)
}

/** `after` and `before` without the entries that the listener violates, so that a reordering shows as drift. */
export function actualOrder(
  { name, after, before }: OrderedRoute,
  routes: readonly OrderedRoute[],
): Pick<OrderedRoute, 'after' | 'before'> {
  const indexOf = (wanted: string): number => routes.findIndex((route) => route.name === wanted)
  return {
    ...(after && { after: after.filter((other) => indexOf(other) < indexOf(name)) }),
    ...(before && { before: before.filter((other) => indexOf(other) < 0 || indexOf(other) > indexOf(name)) }),
  }
}
