/** The routes of one HTTP listener on one worker. A route's action is built at its first request. */
import type { RoutePlan } from '../route/plan.ts'
import type { RetryBudget } from '../route/retry-budget.ts'
import type { ListenerPlan } from '../route/table.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { unpooled } from '../shared/unpooled.ts'
import { Action } from './action.ts'
import type { FilterFactory } from './filter.ts'
import type { Upstreams } from './stream.ts'

export class Router {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly upstreams: Upstreams
  readonly #filters: readonly FilterFactory[]
  #actions: (Action | undefined)[] = []
  /** Built at once, so that the listener's filters follow their channels before the first request. */
  #default!: Action
  /** By route name. They outlive the actions. */
  readonly #budgets = new Map<string, RetryBudget>()
  /** The inputs that the actions were built from. */
  #plan: ListenerPlan | undefined
  #channelsVersion = -1

  /** @param filters in the order in which requests pass them */
  constructor(runtime: Runtime, listener: ListenerRuntime, upstreams: Upstreams, filters: readonly FilterFactory[]) {
    this.runtime = runtime
    this.listener = listener
    this.upstreams = upstreams
    this.#filters = filters
    listener.onUpdate = () => this.#update()
    this.#update()
  }

  /** @param route an index into the listener's routes; negative: the listener's default */
  actionOf(route: number): Action {
    return route < 0 ? this.#default : (this.#actions[route] ??= this.#build(this.listener.plan.routes[route]!))
  }

  /** Discards every action that the new table may have outdated. */
  #update(): void {
    const { plan, pools } = this.listener
    const { version } = this.runtime.channels
    // Filters read the whole listener plan and the state of channels. Forward authentication uses a pool of its own.
    const keepsFilters =
      plan === this.#plan &&
      version === this.#channelsVersion &&
      plan.auth?.providers.some(({ type }) => type === 'forward') !== true
    if (plan !== this.#plan && this.#budgets.size > 0) {
      const retrying = new Set(plan.routes.filter(({ retries }) => retries !== undefined).map(({ name }) => name))
      for (const name of this.#budgets.keys()) if (!retrying.has(name)) this.#budgets.delete(name)
    }
    this.#plan = plan
    this.#channelsVersion = version
    this.#actions = keepsFilters
      ? this.#actions.map((action) => (action?.isCurrent(pools) === true ? action : undefined))
      : plan.routes.map(() => undefined)
    if (!keepsFilters || !this.#default.isCurrent(pools)) this.#default = this.#build(undefined)
  }

  #build(route: RoutePlan | undefined): Action {
    const { runtime, listener, upstreams } = this
    const budget = this.#budgets.get(route?.name ?? '')
    const action = unpooled(() => new Action({ runtime, listener, upstreams, route }, this.#filters, budget))
    if (action.budget !== undefined) this.#budgets.set(action.name, action.budget)
    return action
  }
}
