/** Finds the cache settings and the pool for an object. On a standby, no request has built the routes' filters yet. */
import { settingsOf } from '../../../../traffic/proxy/filters/core/settings.ts'
import type { FilterContext } from '../../../../traffic/proxy/http/filter.ts'
import type { PoolRuntime } from '../../../../traffic/proxy/pool/pool.ts'
import type { RoutePlan } from '../../../../traffic/proxy/route/plan.ts'
import type { ListenerPlan } from '../../../../traffic/proxy/route/table.ts'
import type { ListenerRuntime } from '../../../../traffic/proxy/runtime/runtime.ts'
import { rulesOf, type CacheRules } from '../rules.ts'
import { scopeOf, type PublicObject } from './public-object.ts'
import { Head, maxFields } from '../../../../traffic/proxy/http/message/head.ts'
import { hostNameIn } from '../../../../traffic/proxy/route/matcher.ts'
import type { PolicyResult, SiteMatcher } from '../../../../traffic/proxy/route/site-matcher.ts'
import { appliedFiltersOf } from '../../../../traffic/proxy/route/applied-filters.ts'

export class CachedRoutes {
  readonly #worker: Pick<FilterContext, 'runtime' | 'upstreams'>
  /** By name. Weak, because nothing tells a filter that its listener was removed. */
  readonly #listeners = new Map<string, WeakRef<ListenerRuntime>>()
  readonly #collected = new FinalizationRegistry<string>((name) => {
    if (this.#listeners.get(name)?.deref() === undefined) this.#listeners.delete(name)
  })
  readonly #routes = new WeakMap<ListenerPlan, Map<string, RoutePlan>>()
  readonly #head = new Head()

  constructor({ runtime, upstreams }: FilterContext) {
    this.#worker = { runtime, upstreams }
  }

  add(listener: ListenerRuntime): void {
    const { name } = listener.plan
    if (listener.closing || this.#listeners.get(name)?.deref() === listener) return
    this.#listeners.set(name, new WeakRef(listener))
    this.#collected.register(listener, name)
  }

  /** @returns undefined: this worker does not serve the object's route with the same settings */
  find(object: PublicObject): { rules: CacheRules; pool: PoolRuntime } | undefined {
    const listener = this.#listeners.get(object.listener)?.deref()
    if (listener === undefined || listener.closing) return undefined
    const route = this.#routesOf(listener.plan).get(object.route)
    const { pool: slot } = route ?? listener.plan
    const split = route?.pools ?? []
    const pools = [slot, ...split.map(({ pool }) => pool)].flatMap((one) => listener.pools.get(one) ?? [])
    const policy = listener.sites && this.#policyOf(object, listener.sites, route)
    if (policy === 'bad-request') return undefined
    const context = {
      ...this.#worker,
      listener,
      route,
      pools,
      policy,
      applied: appliedFiltersOf(listener.plan, route, policy),
    }
    const settings = settingsOf(context, 'cache')
    if (settings === undefined) return undefined
    const rules = rulesOf(context, settings)
    if (rules.authenticates || scopeOf(rules) !== object.scope) return undefined
    const pool = object.pool === undefined ? listener.pools.get(slot) : listener.pools.named(object.pool)
    return pool && { rules, pool }
  }

  #policyOf(object: PublicObject, sites: SiteMatcher, route: RoutePlan | undefined): PolicyResult {
    const head = this.#head
    const bytes = Buffer.from(object.head, 'latin1')
    if (head.parseRequest(bytes, 0, bytes.length, maxFields) !== 0) return 'bad-request'
    return sites.policyAt(hostNameIn(head), route, bytes, head.targetStart, head.targetEnd)
  }

  #routesOf(plan: ListenerPlan): Map<string, RoutePlan> {
    if (!this.#routes.has(plan)) this.#routes.set(plan, new Map(plan.routes.map((route) => [route.name, route])))
    return this.#routes.get(plan)!
  }
}
