/** The changes between two route tables, in batches that are small enough to be posted to a worker at once. Pure. */
import type { ListEdit } from '../../../config/values/list-edit.ts'
import { changedPlans, editBetween } from './changes.ts'
import type { RoutePlan } from './plan.ts'
import type { ListenerPlan, MemberPlan, PoolPlan, RouteTable } from './table.ts'
import type { SitePlan } from './site-plan.ts'

/** A `plan` comes with an empty list of members or routes. `edit` applies to the list that its slot has so far. */
export type TableEdit =
  | { readonly type: 'pool'; readonly plan: PoolPlan; readonly edit: ListEdit<MemberPlan> }
  | { readonly type: 'pool-removed'; readonly slot: number }
  | { readonly type: 'routes'; readonly slot: number; readonly edit: ListEdit<RoutePlan> }
  | { readonly type: 'sites'; readonly edit: ListEdit<SitePlan> }
  /** Follows the edits of its routes. */
  | { readonly type: 'listener'; readonly plan: ListenerPlan }
  /** All listeners of the new table, in order. */
  | { readonly type: 'listeners'; readonly slots: readonly number[] }

/** Serializing this many plans takes a few milliseconds. */
const plansPerBatch = 500

/** Yields nothing if the tables have the same plans. */
export function* editBatches(before: RouteTable, after: RouteTable): Generator<TableEdit[]> {
  let batch: TableEdit[] = []
  let plans = 0
  for (const edit of tableEdits(before, after)) {
    batch.push(edit)
    plans += 1 + ('edit' in edit ? edit.edit.inserted.length : 0)
    if (edit.type === 'listener') plans += edit.plan.filters.routeRates.length
    if (plans < plansPerBatch) continue
    yield batch
    batch = []
    plans = 0
  }
  if (batch.length > 0) yield batch
}

function* tableEdits(before: RouteTable, after: RouteTable): Generator<TableEdit> {
  for (const [old, plan] of changedPlans(before.pools, after.pools)) {
    if (plan === undefined) yield { type: 'pool-removed', slot: old!.slot }
    else
      for (const edit of smallEdits(old?.members ?? [], plan.members))
        yield { type: 'pool', plan: { ...plan, members: [] }, edit }
  }
  for (const edit of smallEdits(before.sites ?? [], after.sites ?? []))
    if (edit.removed.length + edit.inserted.length > 0) yield { type: 'sites', edit }
  for (const [old, plan] of changedPlans(before.listeners, after.listeners)) {
    if (plan === undefined) continue
    for (const edit of smallEdits(old?.routes ?? [], plan.routes)) yield { type: 'routes', slot: plan.slot, edit }
    yield { type: 'listener', plan: { ...plan, routes: [] } }
  }
  const { removed, inserted } = editBetween(before.listeners, after.listeners)
  if (removed.length + inserted.length > 0) yield { type: 'listeners', slots: after.listeners.map(({ slot }) => slot) }
}

/** One or more edits that turn `before` into `after` when they are applied in order. */
function* smallEdits<Plan extends object>(before: readonly Plan[], after: readonly Plan[]): Generator<ListEdit<Plan>> {
  const { removed, inserted } = editBetween(before, after)
  yield { removed, inserted: inserted.slice(0, plansPerBatch) }
  for (let from = plansPerBatch; from < inserted.length; from += plansPerBatch)
    yield { removed: [], inserted: inserted.slice(from, from + plansPerBatch) }
}
