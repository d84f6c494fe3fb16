/** A route's filters, pools, timeouts and retries, prepared at its first request. */
import type { RetryPolicy } from '../pool/attempts.ts'
import type { PoolSet } from '../pool/pool-set.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { Matcher } from '../route/matcher.ts'
import type { RetriesPlan, RoutePlan } from '../route/plan.ts'
import { RetryBudget } from '../route/retry-budget.ts'
import { MemberProtocol } from '../route/member-protocol.ts'
import { Split } from '../runtime/split.ts'
import type { Observer } from '../telemetry/observer.ts'
import { compileFilters, type FilterChain } from './filter-chain.ts'
import type { FilterContext, ChainEntry } from './filter.ts'
import type { Policy } from '../route/policy.ts'
import { errorPagesOf } from './error-pages.ts'
import type { ErrorPages } from './message/errors.ts'
import type { Head } from './message/head.ts'
import { bodyLimitOf, type AppliedFilter } from '../../../config/filters/resolve.ts'
import { appliedFiltersOf } from '../route/applied-filters.ts'

/** Statuses from here to 599 can be retried. */
const firstStatus = 500

/** What the choice among a route's pools reads and sets. */
interface SplitExchange {
  readonly persistenceKey: Buffer | undefined
  leftPools: number
  pinnedMember(pool: PoolRuntime | undefined): number
}

export class Action implements RetryPolicy {
  /** The route's name; empty for the listener's default. */
  readonly name: string
  readonly route: RoutePlan | undefined
  readonly policy: Policy | undefined
  /** Undefined: the listener's. */
  readonly errorPages: ErrorPages | undefined
  readonly matcher: Matcher
  readonly filters: FilterChain
  readonly observer: Observer
  readonly listenerSlot: number
  /** The priority of the route's requests in a pool's queue. */
  readonly priority: number | undefined
  /** The setting that gives `maxRequestBodyBytes`. */
  readonly bodyLimit: AppliedFilter | undefined
  /** 0: no limit. */
  readonly maxRequestBodyBytes: number
  readonly retries: RetriesPlan | undefined
  readonly budget: RetryBudget | undefined
  readonly #retried: Uint8Array | undefined
  /** Bytes of a request body that are kept for a retry or a mirror; 0: none. */
  readonly replayBytes: number
  /** A copy of the request body may keep its chunk framing, because no mirror needs it without. */
  readonly relaysChunks: boolean
  /** In milliseconds; 0 if the route sets no timeout. */
  readonly requestMs: number
  readonly serverIdleMs: number
  readonly tunnelMs: number
  /** Undefined: the route has no weighted pools. */
  readonly split: Split | undefined

  readonly #pool: PoolRuntime | undefined
  readonly #shadow: PoolRuntime | undefined

  /** @param budget the retry budget that the route had in an earlier table */
  constructor(
    context: Omit<FilterContext, 'pools' | 'applied'>,
    filters: readonly ChainEntry[],
    budget: RetryBudget | undefined,
  ) {
    const { route, runtime, policy } = context
    const { plan: listener, pools, matcher } = context.listener
    this.name = route?.name ?? ''
    this.route = route
    this.policy = policy
    this.errorPages = policy && errorPagesOf(context)
    this.matcher = matcher
    this.observer = context.listener.observer.ofRoute(route)
    this.listenerSlot = listener.slot
    this.priority = route?.priority
    const applied = appliedFiltersOf(listener, route, policy)
    const bodyLimit = (this.bodyLimit = bodyLimitOf(applied))
    this.maxRequestBodyBytes = bodyLimit?.settings ?? 0
    this.retries = route?.retries
    if (this.retries !== undefined) {
      this.budget = budget ?? new RetryBudget(this.retries.budgetPercent)
      this.budget.percent = this.retries.budgetPercent
      if (this.retries.statuses.length > 0) {
        this.#retried = new Uint8Array(100)
        for (const status of this.retries.statuses) this.#retried[status - firstStatus] = 1
      }
    }
    this.replayBytes = Math.max(this.retries?.maxBodyBytes ?? 0, route?.mirror?.maxBodyBytes ?? 0)
    const shadow = route?.mirror === undefined ? undefined : pools.get(route.mirror.pool)
    this.#shadow = shadow
    this.relaysChunks = shadow === undefined || shadow.plan.protocol === MemberProtocol.http1
    this.requestMs = route?.requestMs ?? 0
    this.serverIdleMs = route?.serverIdleMs ?? 0
    this.tunnelMs = route?.tunnelMs ?? 0
    this.#pool = pools.get(route === undefined ? listener.pool : route.pool)
    this.split = route === undefined || route.pools.length === 0 ? undefined : new Split(route, pools, runtime)
    const targets = [this.#pool, ...(this.split?.pools ?? [])].filter((pool) => pool !== undefined)
    this.filters = compileFilters(filters, { ...context, pools: targets, applied })
  }

  /** Whether all pools that it sends requests to are unchanged in `pools`. */
  isCurrent(pools: PoolSet): boolean {
    return isIn(pools, this.#pool) && isIn(pools, this.#shadow) && this.split?.isCurrent(pools) !== false
  }

  /**
   * The pool for the next request.
   * @param address of the client, as ASCII text
   * @param exchange a client stays in the pool where it has a private connection
   */
  choose(address: Uint8Array, head: Head, exchange: SplitExchange): PoolRuntime | undefined {
    const { split } = this
    if (split === undefined) return this.#pool
    for (const pool of split.pools) if (exchange.pinnedMember(pool) >= 0) return pool
    const pool = split.choose(address, head, exchange.persistenceKey)
    exchange.leftPools = split.leftPools
    return pool
  }

  /** Whether another member is tried after a response with this status. */
  retriesStatus(status: number): boolean {
    return this.#retried !== undefined && status >= firstStatus && this.#retried[status - firstStatus] === 1
  }
}

function isIn(pools: PoolSet, pool: PoolRuntime | undefined): boolean {
  return pool === undefined || pools.planOf(pool.plan.slot) === pool.plan
}
