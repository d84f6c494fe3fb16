/** Releases the shared-memory slots of whatever a new table no longer has. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { changedPlans } from '../route/changes.ts'
import type { RouteTable } from '../route/table.ts'
import type { NamedSlots } from '../shared/slots.ts'

/** Adds the slots of the members that have left to `departed`. */
export function* releaseDeparted(
  slots: NamedSlots,
  before: RouteTable,
  after: RouteTable,
  departed: Set<number>,
): Steps {
  for (const [old, pool] of changedPlans(before.pools, after.pools)) {
    if (old === undefined) continue
    if (pool === undefined) slots.releasePool(old.name, old.slot)
    for (const [member, next] of changedPlans(old.members, pool?.members)) {
      if (next !== undefined) continue
      slots.releaseMember(old.name, member!.name, member!.slot)
      departed.add(member!.slot)
    }
    yield
  }
  for (const [old, listener] of changedPlans(before.listeners, after.listeners)) {
    if (old === undefined) continue
    if (listener === undefined) slots.releaseListener(old.name, old.slot)
    for (const [route, next] of changedPlans(old.routes, listener?.routes))
      if (next === undefined) slots.releaseRoute(old.name, route!.name)
    yield
  }
}
