/** A worker's copy of the route table, which follows the edits that the main thread sends. */
import { withListEdit, type ListEdit } from '../../../config/values/list-edit.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { ascii } from '../http/message/bytes.ts'
import type { PoolSet } from '../pool/pool-set.ts'
import type { RuleCache } from '../route/matcher.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { TableEdit } from '../route/table-edits.ts'
import type { ListenerPlan, MemberPlan, PoolPlan } from '../route/table.ts'
import { sameMember } from '../runtime/runtime.ts'
import type { SitePlan } from '../route/site-plan.ts'
import { indexSitePlans } from '../route/site-table.ts'
import type { SiteIndex } from '../../../config/sites/site-index.ts'

const routesPerStep = 16

export class WorkerTable {
  pools: PoolSet
  listeners: readonly ListenerPlan[] = []
  sites: readonly SitePlan[] = []
  siteIndex: SiteIndex | undefined
  readonly #rules: RuleCache
  // The plans staged since the last commit, by slot.
  readonly #nextPools = new Map<number, PoolPlan | undefined>()
  readonly #nextRoutes = new Map<number, readonly RoutePlan[]>()
  #nextListeners = new Map<number, ListenerPlan>()
  #nextSites = this.sites
  #departed = new Map<number, MemberPlan>()

  constructor(rules: RuleCache, pools: PoolSet) {
    this.#rules = rules
    this.pools = pools
  }

  /** Takes ownership of the edits. They have no effect before `commit`. */
  stage(edits: readonly TableEdit[]): void {
    for (const edit of edits) {
      switch (edit.type) {
        case 'pool':
          this.#stagePool(edit.plan, edit.edit)
          break
        case 'pool-removed':
          for (const member of this.pools.planOf(edit.slot)!.members) this.#departed.set(member.slot, member)
          this.#nextPools.set(edit.slot, undefined)
          break
        case 'routes': {
          const before = this.#nextRoutes.get(edit.slot) ?? this.#nextListeners.get(edit.slot)?.routes ?? []
          this.#nextRoutes.set(edit.slot, withListEdit(before, edit.edit))
          break
        }
        case 'sites':
          this.#nextSites = withListEdit(this.#nextSites, edit.edit)
          break
        case 'listener':
          this.#nextListeners.set(
            edit.plan.slot,
            Object.assign(edit.plan, { routes: this.#nextRoutes.get(edit.plan.slot)! }),
          )
          break
        case 'listeners':
          this.#nextListeners = new Map(edit.slots.map((slot) => [slot, this.#nextListeners.get(slot)!]))
          break
      }
    }
  }

  #stagePool(plan: PoolPlan, edit: ListEdit<MemberPlan>): void {
    const before = (this.#nextPools.get(plan.slot) ?? this.pools.planOf(plan.slot))?.members ?? []
    for (const index of edit.removed) this.#departed.set(before[index]!.slot, before[index]!)
    for (const [, member] of edit.inserted) {
      const old = this.#departed.get(member.slot)
      if (old !== undefined && sameMember(old, member)) this.#departed.delete(member.slot)
    }
    // The copy has no spare capacity.
    this.#nextPools.set(plan.slot, Object.assign(plan, { members: withListEdit(before, edit).slice() }))
  }

  /**
   * Prepares the staged changes, and replaces `pools`, `sites` and `listeners` in the last step.
   * @returns the previous plans of the members that were removed or got another address, by slot
   */
  *commit(): Steps<ReadonlyMap<number, MemberPlan>> {
    for (const slot of this.#nextRoutes.keys()) {
      const { routes, normalizePath } = this.#nextListeners.get(slot)!
      for (let index = 0; index < routes.length; index++) {
        this.#rules.rulesOf(routes[index]!, normalizePath, ascii)
        if (index % routesPerStep === 0) yield
      }
    }
    const siteIndex = this.#nextSites === this.sites ? this.siteIndex : indexSitePlans(this.#nextSites)
    const pools = yield* this.pools.with(this.#nextPools)
    const departed = this.#departed
    this.pools.retire(this.#nextPools.keys(), pools)
    this.pools = pools
    this.sites = this.#nextSites
    this.siteIndex = siteIndex
    const listeners = [...this.#nextListeners.values()]
    if (listeners.length !== this.listeners.length || listeners.some((plan, index) => plan !== this.listeners[index]))
      this.listeners = listeners
    this.#nextPools.clear()
    this.#nextRoutes.clear()
    this.#departed = new Map()
    return departed
  }
}
