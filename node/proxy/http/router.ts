/** The routes of one HTTP listener on one worker, compiled again whenever the listener gets a new table. */
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { Action } from './action.ts'
import type { FilterFactory } from './filter.ts'
import type { Upstreams } from './stream.ts'

export class Router {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly upstreams: Upstreams
  #actions: readonly Action[] = []

  /** @param filters in the order in which requests pass them */
  constructor(runtime: Runtime, listener: ListenerRuntime, upstreams: Upstreams, filters: readonly FilterFactory[]) {
    this.runtime = runtime
    this.listener = listener
    this.upstreams = upstreams
    listener.onUpdate = () => {
      const before = new Map(this.#actions.map((action) => [action.name, action]))
      this.#actions = [...listener.plan.routes, undefined].map(
        (route) => new Action({ runtime, listener, upstreams, route }, filters, before.get(route?.name ?? '')),
      )
    }
    listener.onUpdate()
  }

  /** @param route an index into the listener's routes; negative: the listener's default */
  actionOf(route: number): Action {
    return this.#actions[route < 0 ? this.#actions.length - 1 : route]!
  }
}
