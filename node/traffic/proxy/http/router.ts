/** The routes of one HTTP listener on one worker. A route's action is built at its first request. */
import type { RoutePlan } from '../route/plan.ts'
import type { RetryBudget } from '../route/retry-budget.ts'
import type { ListenerPlan } from '../route/table.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { unpooled } from '../shared/unpooled.ts'
import { Action } from './action.ts'
import type { ChainEntry } from './filter.ts'
import type { Upstreams } from './stream.ts'
import type { Policy } from '../route/policy.ts'
import type { SiteMatcher } from '../route/site-matcher.ts'
import type { PoolSet } from '../pool/pool-set.ts'

/** Clients choose the combinations of routes and site paths. Beyond this many, the actions are built again. */
const maxSiteActions = 32_768

export class Router {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly upstreams: Upstreams
  readonly #filters: readonly ChainEntry[]
  #actions: (Action | undefined)[] = []
  /** Built at once, so that the listener's filters follow their channels before the first request. */
  #default!: Action
  /** The actions of requests with a site policy, at the route's index plus one: all, and the one used last. */
  #siteActions: (Map<Policy, Action> | undefined)[] = []
  #lastSiteActions: (Action | undefined)[] = []
  #siteActionCount = 0
  /** By route name. They outlive the actions. */
  readonly #budgets = new Map<string, RetryBudget>()
  /** The inputs that the actions were built from. */
  #plan: ListenerPlan | undefined
  #sites: SiteMatcher | undefined
  #channelsVersion = -1

  /** @param filters in the order in which requests pass them */
  constructor(runtime: Runtime, listener: ListenerRuntime, upstreams: Upstreams, filters: readonly ChainEntry[]) {
    this.runtime = runtime
    this.listener = listener
    this.upstreams = upstreams
    this.#filters = filters
    listener.onUpdate = () => this.#update()
    this.#update()
  }

  /** @param route an index into the listener's routes; negative: the listener's default */
  actionOf(route: number, policy?: Policy): Action {
    if (policy !== undefined) return this.#siteActionOf(route, policy)
    return route < 0 ? this.#default : (this.#actions[route] ??= this.#build(this.listener.plan.routes[route]!))
  }

  #siteActionOf(route: number, policy: Policy): Action {
    const last = this.#lastSiteActions[route + 1]
    if (last?.policy === policy) return last
    let action = this.#siteActions[route + 1]?.get(policy)
    if (action === undefined) {
      if (this.#siteActionCount === maxSiteActions) this.#clearSiteActions()
      this.#siteActionCount++
      action = this.#build(this.listener.plan.routes[route], policy)
      ;(this.#siteActions[route + 1] ??= new Map()).set(policy, action)
    }
    return (this.#lastSiteActions[route + 1] = action)
  }

  #clearSiteActions(): void {
    const length = this.#sites === undefined ? 0 : this.listener.plan.routes.length + 1
    this.#siteActions = Array.from({ length })
    this.#lastSiteActions = Array.from({ length })
    this.#siteActionCount = 0
  }

  /** All actions of a route have the same pools. */
  #discardSiteActions(pools: PoolSet): void {
    for (const [at, last] of this.#lastSiteActions.entries()) {
      if (last === undefined || last.isCurrent(pools)) continue
      this.#siteActionCount -= this.#siteActions[at]!.size
      this.#siteActions[at] = this.#lastSiteActions[at] = undefined
    }
  }

  /** Discards every action that the new table may have outdated. */
  #update(): void {
    const { plan, pools, sites } = this.listener
    const { version } = this.runtime.channels
    // Filters read the whole listener plan and the state of channels. Forward authentication uses a pool of its own.
    const keepsFilters =
      plan === this.#plan &&
      sites === this.#sites &&
      version === this.#channelsVersion &&
      plan.auth?.providers.some(({ type }) => type === 'forward') !== true
    if (plan !== this.#plan && this.#budgets.size > 0) {
      const retrying = new Set(plan.routes.filter(({ retries }) => retries !== undefined).map(({ name }) => name))
      for (const name of this.#budgets.keys()) if (!retrying.has(name)) this.#budgets.delete(name)
    }
    this.#plan = plan
    this.#channelsVersion = version
    this.#sites = sites
    if (keepsFilters) this.#discardSiteActions(pools)
    else this.#clearSiteActions()
    this.#actions = keepsFilters
      ? this.#actions.map((action) => (action?.isCurrent(pools) === true ? action : undefined))
      : plan.routes.map(() => undefined)
    if (!keepsFilters || !this.#default.isCurrent(pools)) this.#default = this.#build(undefined)
  }

  #build(route: RoutePlan | undefined, policy?: Policy): Action {
    const { runtime, listener, upstreams } = this
    const budget = this.#budgets.get(route?.name ?? '')
    const action = unpooled(() => new Action({ runtime, listener, upstreams, route, policy }, this.#filters, budget))
    if (action.budget !== undefined) this.#budgets.set(action.name, action.budget)
    return action
  }
}
