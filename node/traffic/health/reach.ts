/**
 * Finds members that only this node cannot reach, because of its own uplink, routes or address. Compares its probe
 * results with those of the other nodes. Pure: times are arguments, in milliseconds.
 */
import { healthMessages } from '../../../messages/en/health.ts'
import type { Message } from '../../../messages/message.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { EffectiveDocument, HealthCheck, Listener, Pool } from '../../config/schema/document.ts'
import type { MemberHealth } from '../../observe/counters.ts'
import { diffRows } from '../../observe/rows/diff.ts'
import { MemberMap } from '../../observe/rows/member-map.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { silentResults } from '../../observe/findings/servers.ts'

/** One node's verdict on a member. */
export interface Verdict {
  readonly pool: string
  readonly member: string
  readonly health: MemberHealth
  /** It is up although it responds too late. */
  readonly slow?: boolean
  readonly lastProbeCoded?: { readonly code: string } | undefined
}

/** Responses that are late on one node only are that node's fault, as in an MTU black hole. */
const failsChecks = (verdict: Verdict | undefined): boolean => verdict?.health === 'down' || verdict?.slow === true

/** How long other nodes need to learn of a health change. Nodes exchange reports once a second. */
export const tellingMs = 1500
/** A pool whose checks fail now and then must stay down for this much longer, which chance does not explain. */
const unsteadyWaitMs = 90_000

export class Reach {
  /**
   * By VIP: its pools whose members are all down here, while another node has kept reaching some. Those of a wildcard
   * listener are listed only for its first VIP.
   */
  lost: ReadonlyMap<string, readonly string[]> = new Map()
  /** The pools that are down here, with the time from which each counts as lost; Infinity while no node reaches it. */
  #dueMs: ReadonlyMap<string, number> = new Map()
  #own: readonly Verdict[] = []
  /** How many of `#own` fail their checks. */
  #down = 0
  /** The pools that this node serves with slow members. */
  readonly #slow = new Set<string>()

  /** The pools whose members are all down on every node. */
  get deadEverywhere(): ReadonlySet<string> {
    return new Set(
      [...this.#dueMs].flatMap(([pool, dueMs]) => (dueMs === Infinity && !this.#slow.has(pool) ? pool : [])),
    )
  }

  /**
   * Updates `lost`, and returns the VIPs that have lost their last working pool, by name, with the reason. Waits until
   * the other nodes have also had time to mark a dead member down.
   */
  look(
    document: EffectiveDocument,
    own: readonly Verdict[],
    others: readonly (readonly Verdict[])[],
    nowMs: number,
    unsteady: { has(pool: string): boolean } = new Set(),
  ): ReadonlyMap<string, Message> {
    this.#countDown(own)
    this.#dueMs = this.#down === 0 ? new Map() : this.#nextDueMs(document, own, others, nowMs)
    const lost = new Map<string, string[]>()
    const reasons = new Map<string, Message>()
    this.lost = lost
    const isLost = (pool: string): boolean =>
      (this.#dueMs.get(pool) ?? Infinity) + (unsteady.has(pool) ? unsteadyWaitMs : 0) <= nowMs
    if (![...this.#dueMs.keys()].some(isLost)) return reasons
    const isServed = (pool: string): boolean => !this.#dueMs.has(pool) || (this.#slow.has(pool) && !isLost(pool))
    const used = new Set(document.pools.filter((pool) => enabled(pool).length > 0).map(({ name }) => name))
    const index = vipListeners(document)
    const known = new Map<Listener, { readonly hasLost: boolean; readonly serves: boolean }>()
    for (const { name: vip } of document.vips) {
      const names = new Set<string>()
      const states = index.of(vip).map((listener) => {
        if (known.has(listener)) return known.get(listener)!
        const pools = allPoolsOfListener(listener, document.maps)
        for (const pool of pools) if (isLost(pool)) names.add(pool)
        const state = { hasLost: pools.some(isLost), serves: pools.some((pool) => isServed(pool) && used.has(pool)) }
        known.set(listener, state)
        return state
      })
      if (names.size > 0) lost.set(vip, [...names])
      if (states.some(({ hasLost }) => hasLost) && !states.some(({ serves }) => serves))
        reasons.set(vip, healthMessages.unreachableFromNode({ vip }))
    }
    return reasons
  }

  #nextDueMs(
    { pools }: EffectiveDocument,
    own: readonly Verdict[],
    others: readonly (readonly Verdict[])[],
    nowMs: number,
  ): Map<string, number> {
    const down = new MemberMap<true>()
    const suspects = new Set<string>()
    const mayHaveConnected = new Set<string>()
    this.#slow.clear()
    for (const { pool, member, slow, lastProbeCoded } of own.filter(failsChecks)) {
      if (!silentResults.includes(lastProbeCoded?.code ?? '')) mayHaveConnected.add(pool)
      if (slow === true) this.#slow.add(pool)
      down.set(pool, member, true)
      suspects.add(pool)
    }
    const dead = pools.filter(
      (pool) =>
        suspects.has(pool.name) &&
        enabled(pool).length > 0 &&
        enabled(pool).every((member) => down.get(pool.name, member)),
    )
    const reached = new Set<string>()
    for (const verdicts of dead.length === 0 ? [] : others)
      for (const { pool, member, health, slow } of verdicts)
        if (health === 'up' && down.get(pool, member) && !(slow === true && this.#slow.has(pool))) reached.add(pool)
    const slowest = (pool: Pool, spreadMs: (check: HealthCheck) => number): number => {
      const tracked = pool.trackPool === undefined ? [] : pools.filter(({ name }) => name === pool.trackPool)
      const checks = [pool, ...tracked].flatMap((one) => [one.healthCheck, ...(one.additionalChecks ?? [])])
      return Math.max(...checks.map(spreadMs), 2 * durationMs(pool.agentCheck?.interval ?? '0s'))
    }
    const dueMs = (pool: Pool): number => {
      if (!reached.has(pool.name)) return Infinity
      const fallMs = (check: HealthCheck): number => fallSpreadMs(check, mayHaveConnected.has(pool.name))
      const known = this.#dueMs.get(pool.name) ?? nowMs + slowest(pool, fallMs) + tellingMs
      return known === Infinity ? nowMs + slowest(pool, riseSpreadMs) + tellingMs : known
    }
    return new Map(dead.map((pool) => [pool.name, dueMs(pool)]))
  }

  #countDown(own: readonly Verdict[]): void {
    const count = (verdict: Verdict | undefined): number => Number(failsChecks(verdict))
    diffRows(
      this.#own,
      own,
      (row, old) => (this.#down += count(row) - count(old)),
      (old) => (this.#down -= count(old)),
    )
    this.#own = own
  }
}

function enabled({ members }: Pool): string[] {
  return members.filter(({ state }) => state === 'enabled').map(({ name }) => name)
}

/**
 * Longest time between the moments at which two nodes take the same dead member down.
 * @param mayHaveConnected false: the probes get no connection, so none of them waits for a response
 */
function fallSpreadMs(check: HealthCheck, mayHaveConnected: boolean): number {
  const { interval, timeout, connectTimeout = timeout, fall } = check
  // Intervals vary by ±10%, and one node may have probed just before the member died, the other just after.
  // Both wait for their timeouts alike, unless these are longer than the interval.
  const intervalMs = durationMs(interval)
  const waitMs = durationMs(mayHaveConnected ? timeout : connectTimeout)
  return intervalMs * (0.2 * fall + 1) + (waitMs > intervalMs ? waitMs : 0)
}

/** The same for a member that returns. */
function riseSpreadMs({
  interval,
  downInterval = interval,
  fastInterval = downInterval,
  timeout,
  rise,
}: HealthCheck): number {
  return Math.max(durationMs(downInterval), durationMs(fastInterval)) * (0.2 * rise + 1) + durationMs(timeout)
}
