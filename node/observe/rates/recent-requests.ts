/** The members that have had a request or a connection within the last minute, on any node. Pure. */
import type { MemberCounters } from '../counters.ts'
import { MemberMap } from '../rows/member-map.ts'

/** A member with sticky clients is drained after this long without a request. */
export const quietMs = 60_000

interface Entry {
  readonly pool: string
  readonly member: string
  lastMs: number
  /** The most that one node has counted. Nodes may see the same clients, so a sum could be too high. */
  clients: number
}

export class RecentRequests {
  readonly #entries = new MemberMap<Entry>()
  readonly #all = new Set<Entry>()
  #changedPools: string[] = []
  #firstMs: number | undefined
  /** The wall clock minus the monotonic one. */
  #offsetMs = 0

  /**
   * @param hasRequests whether the member has or may have had a request or a connection since the node's previous report
   * @param nowMs monotonic
   */
  add({ pool, member, health, stickyClients = 0 }: MemberCounters, hasRequests: boolean, nowMs: number): void {
    // Requests from before this node's start are unknown.
    const lastMs = hasRequests ? nowMs : (this.#firstMs ?? nowMs)
    if (!hasRequests && (health !== 'draining' || nowMs - lastMs >= quietMs)) return
    let entry = this.#entries.get(pool, member)
    if (entry === undefined) {
      this.#entries.set(pool, member, (entry = { pool, member, lastMs, clients: 0 }))
      this.#all.add(entry)
    }
    if (hasRequests) entry.clients = entry.lastMs === nowMs ? Math.max(entry.clients, stickyClients) : stickyClients
    entry.lastMs = Math.max(entry.lastMs, lastMs)
    if (health === 'draining') this.#changedPools.push(pool)
  }

  /** Forgets the members that have become quiet. @returns the pools that have changed since the last call */
  finishSample(nowMs: number, atEpochMs: number): string[] {
    this.#firstMs ??= nowMs
    // It changes only if the clock is set, so that the views stay the same.
    if (Math.abs(atEpochMs - nowMs - this.#offsetMs) > 1000) this.#offsetMs = atEpochMs - nowMs
    const pools = this.#changedPools
    this.#changedPools = []
    for (const entry of this.#all) {
      if (nowMs - entry.lastMs < quietMs) continue
      this.#all.delete(entry)
      this.#entries.delete(entry.pool, entry.member)
      pools.push(entry.pool)
    }
    return pools
  }

  /** Undefined: the member is quiet. */
  of(pool: string, member: string): { readonly clients: number; readonly quietAtEpochMs: number } | undefined {
    const entry = this.#entries.get(pool, member)
    return entry && { clients: entry.clients, quietAtEpochMs: Math.round(entry.lastMs + quietMs + this.#offsetMs) }
  }
}
