/** Turns the applied pools and their health into messages for the xDS thread. Only changed pools are sent. */
import { isIP } from 'node:net'
import type { EffectiveDocument, ExpandedMember, Pool } from '../../../config/schema/document.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { same } from '../../../config/values/same.ts'
import { selectMembers } from '../../../traffic/forward/shared/listeners.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import type { AppliedPools } from '../../../services/context.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { targetsOf, type TargetRoute } from '../targets.ts'
import type { Endpoint, ToThread } from './thread-messages.ts'

/** How long the first endpoints wait for all health results. After 15 s, a new gRPC client would give up. */
const firstResultsMs = 10_000

export class Feed {
  /** Pools whose health has changed since they were sent. */
  readonly #changed = new Set<string>()
  /** Pools whose endpoints have never been sent, and since when. */
  readonly undecided = new Map<string, number>()
  readonly #post: (message: ToThread) => void
  readonly #sent = new Map<string, { readonly pool: Pool; readonly routes: readonly TargetRoute[] }>()
  /** The pools at the start, for which clients may have better endpoints from another node. */
  #initial: ReadonlySet<string> | undefined
  #document: EffectiveDocument | undefined
  #routes: ReadonlyMap<string, readonly TargetRoute[]> = new Map()

  constructor(post: (message: ToThread) => void) {
    this.#post = post
  }

  /** Returns whether the pool is served. */
  healthChanged(pool: string): boolean {
    if (this.#sent.has(pool)) this.#changed.add(pool)
    return this.#sent.has(pool)
  }

  *send({ document, pools, healthOf }: AppliedPools, nowMs: number): Steps {
    if (document !== this.#document) this.#routes = (yield* targetsOf(document)).routes
    this.#document = document
    this.#initial ??= new Set(this.#routes.keys())
    for (const name of this.#sent.keys()) {
      if (this.#routes.has(name)) continue
      for (const known of [this.#sent, this.#changed, this.undecided]) known.delete(name)
      this.#post({ kind: 'pool', name, pool: undefined })
      yield
    }
    for (const pool of pools) {
      const { name } = pool
      const routes = this.#routes.get(name)
      if (routes === undefined) continue
      yield
      const before = this.#sent.get(name)
      if (before === undefined) this.undecided.set(name, nowMs)
      const isOverdue = nowMs - (this.undecided.get(name) ?? nowMs) >= firstResultsMs
      this.#sent.set(name, { pool, routes })
      if (!this.#changed.delete(name) && !isOverdue && before?.pool === pool && same(before.routes, routes)) continue
      const endpoints = this.#knownEndpoints(
        pool,
        pool.members.map((member) => healthOf(name, member.name)),
        isOverdue,
      )
      if (endpoints !== undefined) this.undecided.delete(name)
      const served = {
        routes,
        endpoints,
        connectTimeoutMs: durationMs(pool.connectTimeout),
        isHttp2: pool.protocol === 'http2',
      }
      this.#post({ kind: 'pool', name, pool: served })
    }
    this.#post({ kind: 'commit' })
  }

  #knownEndpoints(
    pool: Pool,
    health: readonly (MemberHealth | undefined)[],
    isOverdue: boolean,
  ): Endpoint[] | undefined {
    // The health checks already have the next revision, which follows here.
    if (!health.every((one) => one !== undefined)) return undefined
    const isNewAndUp = !this.#initial!.has(pool.name) && health.includes('up')
    if (!this.undecided.has(pool.name) || isNewAndUp) return endpointsOf(pool, health)
    const isChecking = health.includes('checking')
    if (!isOverdue && (isChecking || health.length === 0)) return undefined
    const endpoints = endpointsOf(pool, health)
    return isChecking && !endpoints.some((one) => one.health === 'healthy') ? undefined : endpoints
  }
}

/** Healthy are the members that the proxy would use. gRPC rejects duplicate addresses, so those are merged. */
function endpointsOf(pool: Pool, health: readonly MemberHealth[]): Endpoint[] {
  const selected = selectMembers(pool, health)
  const endpoints = new Map<string, Endpoint>()
  for (const [at, { address, port, weight, identity }] of (pool.members as ExpandedMember[]).entries()) {
    // A mesh sidecar accepts only the mesh's certificates.
    if (identity !== undefined) continue
    if (health[at] === 'disabled' || port === 0 || isIP(address) === 0) continue
    const key = `${address} ${port}`
    const twin = endpoints.get(key)
    if (selected[at] === 1 && pool.maintenance?.enabled !== true)
      endpoints.set(key, {
        address,
        port,
        weight: weight + (twin?.health === 'healthy' ? twin.weight : 0),
        health: 'healthy',
      })
    else if (twin === undefined)
      endpoints.set(key, { address, port, weight, health: health[at] === 'draining' ? 'draining' : 'unhealthy' })
  }
  return [...endpoints.values()]
}
