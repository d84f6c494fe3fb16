/**
 * Member health apart from probes: ejects members that fail live traffic, runs slow start, ends drains, and advances
 * the circuit breakers. The main thread reads the shared counters a few times a second, and writes its decisions to
 * shared memory for the workers' next pick.
 */
import { isDiscoveredName } from '../../../config/values/host-name.ts'
import { same } from '../../../config/values/same.ts'
import { circuitCells, resetCircuit, watchCircuit, type CircuitState, type CircuitWatch } from '../../health/circuit.ts'
import { ejectMembers, neverEjected, type Ejection } from '../../health/ejection.ts'
import { slowStartFactors } from '../../health/slow-start.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { changedPlans } from '../route/changes.ts'
import type { MemberPlan, PoolPlan, RouteTable } from '../route/table.ts'
import { sixteenths } from '../pool/balance/weights.ts'
import { sameMember } from '../runtime/runtime.ts'
import { Factor, type Shared } from '../shared/memory.ts'
import { GateCell } from '../shared/gate.ts'
import { PassiveResults } from './passive-results.ts'
import { StrayMembers } from './stray-members.ts'

/** The interval between updates, in milliseconds. */
export const lookEveryMs = 250

/** Time for the workers to close their pooled connections, which no shared counter shows. */
const convertMs = 1000

const noDrain = { drainMs: 0 }

type Log = (level: 'info' | 'warn', message: string, fields?: Record<string, unknown>) => void

interface Watched {
  /** The health according to probes and the configuration. */
  base: MemberHealth
  /** When the member came up; undefined if it is not up. */
  upMs: number | undefined
  /** When the member became draining or disabled; undefined if it is neither. */
  drainingMs: number | undefined
  ejection: Ejection
  ejectedSinceEpochMs: number
  ejections: number
  /** Whether the latest probe failed. */
  failsCheck: boolean
  /** It has been found not to be the primary since it went down. */
  isDemoted?: boolean
  /** From when a passed probe ends the ejection; Infinity if refused connections did not cause it. */
  recheckedMs: number
}

function mustClose(one: Watched | undefined, { closeOnDown, health }: PoolPlan): boolean {
  return one?.base === 'down' && (closeOnDown || (health.closeOnDemotion && one.isDemoted === true))
}

export class MemberWatch {
  readonly #shared: Shared
  readonly #log: Log
  readonly #members = new Map<number, Watched>()
  #pools: readonly PoolPlan[] = []
  readonly #poolsBySlot = new Map<number, PoolPlan>()
  /** The slot of each member's pool, by the member's slot. */
  readonly #poolSlots = new Map<number, number>()
  /** Slots of the pools that the next update visits. A healthy pool is not among them. */
  readonly #unsettled = new Set<number>()
  /**
   * Only these are scanned, so that thousands of healthy members cost almost nothing: draining or disabled members, and
   * pools (by slot) with members in slow start or recently ejected.
   */
  readonly #draining = new Set<number>()
  readonly #growing = new Set<number>()
  readonly #ejecting = new Set<number>()
  /** By pool slot: when its longest-running member came up, as of the last scan. Monotonic milliseconds. */
  readonly #oldestUp = new Map<number, number>()
  /**
   * By slot: when members that came with their pool and have no verdict yet were added, in monotonic milliseconds. If
   * the first verdict is up, they were up before: a node that has just started needs no slow start.
   */
  readonly #firstVerdicts = new Map<number, number>()
  readonly #circuits = new Map<number, CircuitWatch>()
  readonly #results: PassiveResults
  /** Drain deadlines of members removed from the table, by slot, in monotonic milliseconds. */
  readonly #leaving = new Map<number, number>()
  /** Removed members whose connections end with those of the member that has taken their place. */
  readonly #passed = new Map<number, { readonly to: number; readonly drainMs: number }>()
  /** By slot: pools that have just become `single-active`, and since when they have been without connections. */
  readonly #converting = new Map<number, number>()
  readonly #strays: StrayMembers

  constructor(shared: Shared, log: Log) {
    this.#shared = shared
    this.#log = log
    this.#results = new PassiveResults(shared)
    this.#strays = new StrayMembers(shared)
  }

  /** Call before a new table becomes active. */
  *configure({ pools }: RouteTable, nowMs: number): Steps {
    for (const [before, pool] of changedPlans(this.#pools, pools)) {
      if (pool === undefined) this.#removePool(before!, nowMs)
      else this.#updatePool(before, pool, nowMs)
      yield
    }
    const gated = pools.filter(({ gate }) => gate !== undefined)
    const names = new Set(gated.length === 0 ? [] : pools.map(({ name }) => name))
    for (const pool of gated) {
      // An open gate keeps its own connections.
      if (this.#strays.cutFor(pool, names) && Atomics.load(pool.gate!.cells, GateCell.grant) === 0)
        this.#beginConversion(pool, nowMs)
      yield
    }
    this.#pools = pools
  }

  #beginConversion({ gate, slot }: PoolPlan, nowMs: number): void {
    Atomics.store(gate!.cells, GateCell.isConverting, 1)
    this.#converting.set(slot, nowMs)
  }

  #removePool(pool: PoolPlan, nowMs: number): void {
    for (const member of pool.members) this.#leave(member, pool, false, nowMs)
    for (const bySlot of [
      this.#poolsBySlot,
      this.#growing,
      this.#ejecting,
      this.#oldestUp,
      this.#circuits,
      this.#converting,
    ])
      bySlot.delete(pool.slot)
    this.#results.removePool(pool.slot)
  }

  #updatePool(before: PoolPlan | undefined, pool: PoolPlan, nowMs: number): void {
    const { slot, health } = pool
    const hasSameSettings = same(before?.health, health) && before?.closeOnDown === pool.closeOnDown
    this.#poolsBySlot.set(slot, pool)
    if (before !== undefined && before.gate === undefined && pool.gate !== undefined) this.#beginConversion(pool, nowMs)
    for (const [old, member] of changedPlans(before?.members, pool.members)) {
      if (member === undefined) {
        this.#leave(old!, before!, pool.closeOnDown, nowMs)
        continue
      }
      this.#poolSlots.set(member.slot, slot)
      if (before === undefined) this.#firstVerdicts.set(member.slot, nowMs)
      if (old !== undefined && !sameMember(old, member)) this.#endEjection(member.slot)
      if (hasSameSettings) this.#stay(member, pool)
    }
    if (!hasSameSettings) for (const member of pool.members) this.#stay(member, pool)
    // Reset the circuit's counts if its limits have changed or the slot was reassigned.
    if (!same(before?.health.circuit, health.circuit)) {
      resetCircuit(this.#shared.circuits, slot * circuitCells)
      this.#circuits.delete(slot)
    }
    if (before !== undefined && health.ejection === undefined) this.#results.removePool(slot)
    this.#oldestUp.delete(slot)
    if (health.slowStartMs > 0) this.#growing.add(slot)
    else this.#growing.delete(slot)
    if (health.ejection !== undefined || health.circuit !== undefined) this.#unsettled.add(slot)
  }

  /** Called when the slot is reassigned, or the pool no longer has passive health checks. */
  #endEjection(slot: number): void {
    const one = this.#members.get(slot)
    if (one === undefined || one.ejection === neverEjected) return
    one.ejection = neverEjected
    Atomics.store(this.#shared.failures, slot, 0)
    this.#show(slot, one)
  }

  #leave({ slot, name }: MemberPlan, pool: PoolPlan, closeOnDown: boolean, nowMs: number): void {
    const { health } = pool
    if (pool.gate === undefined || this.#converting.has(pool.slot)) this.#strays.add(slot, pool, nowMs)
    this.#poolSlots.delete(slot)
    this.#members.delete(slot)
    this.#firstVerdicts.delete(slot)
    this.#draining.delete(slot)
    // A removed member is no longer probed, so it would never go down and have its connections closed.
    if (health.drainMs > 0 || (closeOnDown && isDiscoveredName(name))) this.#leaving.set(slot, nowMs + health.drainMs)
  }

  /** Removed members whose servers stay in service do not drain. @param successors by the slot of each, that of the new member */
  passConnections(successors: ReadonlyMap<number, number>): void {
    for (const [slot, { to, drainMs }] of this.#passed)
      this.#passed.set(slot, { to: successors.get(to) ?? to, drainMs })
    for (const [slot, to] of successors)
      if (this.#leaving.delete(slot)) this.#passed.set(slot, { to, drainMs: this.#poolOf(to)!.health.drainMs })
  }

  #stay({ slot }: MemberPlan, pool: PoolPlan): void {
    const { health } = pool
    this.#leaving.delete(slot)
    this.#passed.delete(slot)
    this.#strays.delete(slot)
    // This includes a member that was disconnected on removal and has been idle since.
    if (!this.#draining.has(slot)) this.#shared.cut(slot, mustClose(this.#members.get(slot), pool))
    if (health.ejection === undefined) this.#endEjection(slot)
    if (health.slowStartMs === 0) this.#shared.setFactor(slot, Factor.slowStart, sixteenths)
  }

  #poolOf(slot: number): PoolPlan | undefined {
    return this.#poolsBySlot.get(this.#poolSlots.get(slot) ?? -1)
  }

  /** Clears the state of a slot that is being reassigned. */
  forget(slot: number): void {
    this.#strays.delete(slot)
    this.#members.delete(slot)
    this.#firstVerdicts.delete(slot)
    this.#draining.delete(slot)
    this.#leaving.delete(slot)
    this.#passed.delete(slot)
    Atomics.store(this.#shared.failures, slot, 0)
    this.#shared.cut(slot, false)
  }

  /** Sets the health that probes or the configuration report. */
  setHealth(slot: number, health: MemberHealth, nowMs: number): void {
    const one = this.#watched(slot)
    if (one.base !== health) {
      const out = health === 'draining' || health === 'disabled'
      one.drainingMs = out ? (one.drainingMs ?? nowMs) : undefined
      one.upMs = health === 'up' ? (this.#firstVerdicts.get(slot) ?? nowMs) : undefined
      this.#firstVerdicts.delete(slot)
      if (one.base === 'down') this.#shared.cut(slot, false)
      one.base = health
      one.isDemoted = false
      // Failures from before a member went down say nothing about it once it is back.
      this.#results.clear(slot, this.#poolSlots.get(slot))
      if (out) this.#draining.add(slot)
      else if (this.#draining.delete(slot)) this.#shared.cut(slot, false)
      // Begin slow start now, so that it already applies to the first requests.
      const pool = this.#poolOf(slot)
      if (health === 'up' && pool !== undefined) this.#comesUp(pool, slot, one, nowMs)
    }
    this.#show(slot, one)
    // After the health is published: workers read the reason for the cut from it.
    if (health === 'down' && this.#poolOf(slot)?.closeOnDown === true) this.#shared.cut(slot, true)
  }

  /** Call after `setHealth`, for a member that is down because it is no longer the primary. */
  setDemoted(slot: number): void {
    const one = this.#members.get(slot)
    const pool = this.#poolOf(slot)
    if (one === undefined || pool === undefined) return
    one.isDemoted = true
    if (mustClose(one, pool)) this.#shared.cut(slot, true)
  }

  /** Call when a probe's result differs from the one before. */
  setCheckResult(slot: number, hasPassed: boolean): void {
    const one = this.#members.get(slot)
    if (one === undefined) return
    if (hasPassed && one.failsCheck && one.recheckedMs < Infinity) one.recheckedMs = 0
    one.failsCheck = !hasPassed
  }

  /** Visits the pools and members that have failed or that wait for a deadline. */
  look(nowMs: number): void {
    this.#strays.prune(nowMs)
    for (const slot of this.#shared.takeFailedPools()) this.#unsettled.add(slot)
    for (const slot of this.#unsettled) {
      const pool = this.#poolsBySlot.get(slot)
      const isEjecting = pool?.health.ejection !== undefined && this.#eject(pool, nowMs)
      if (pool?.health.circuit !== undefined) this.#circuit(pool, nowMs)
      if (!isEjecting && (this.#circuits.get(slot)?.state ?? 'closed') === 'closed') this.#unsettled.delete(slot)
    }
    for (const slot of this.#growing) this.#slowStart(this.#poolsBySlot.get(slot)!, nowMs)
    for (const slot of this.#draining) {
      if (this.#converting.has(this.#poolSlots.get(slot) ?? -1)) continue
      const { drainMs } = this.#poolOf(slot)?.health ?? noDrain
      const since = this.#members.get(slot)?.drainingMs ?? Infinity
      this.#shared.cut(slot, drainMs > 0 && nowMs - since >= drainMs)
    }
    for (const [slot, idleMs] of this.#converting) this.#convert(this.#poolsBySlot.get(slot)!, idleMs, nowMs)
    for (const [slot, { to, drainMs }] of this.#passed) {
      const isRemoved = !this.#poolSlots.has(to)
      if (this.#shared.isCut(to)) this.#leaving.set(slot, nowMs)
      else if (isRemoved && drainMs > 0) this.#leaving.set(slot, nowMs + drainMs)
      if (isRemoved || this.#leaving.has(slot) || this.#shared.active(slot) === 0) this.#passed.delete(slot)
    }
    for (const [slot, atMs] of this.#leaving) {
      // Mark it even if it is idle: a worker that still has the old table may connect to it.
      if (nowMs >= atMs) this.#shared.cut(slot, true)
      if (this.#shared.active(slot) === 0) this.#leaving.delete(slot)
    }
  }

  /** Closes the connections from before the pool had a gate, because they would outlast a switch. */
  #convert(pool: PoolPlan, idleSinceMs: number, nowMs: number): void {
    const { gate, members } = pool
    const isPending =
      this.#strays.isClosing || members.some(({ slot }) => !this.#shared.isCut(slot) || this.#shared.active(slot) > 0)
    if (isPending) this.#converting.set(pool.slot, nowMs)
    for (const { slot } of members) this.#shared.cut(slot, true)
    if (gate !== undefined && (isPending || nowMs - idleSinceMs < convertMs)) return
    this.#converting.delete(pool.slot)
    for (const member of members) this.#stay(member, pool)
    if (gate !== undefined) Atomics.store(gate.cells, GateCell.isConverting, 0)
  }

  /** When the member was ejected (epoch milliseconds; 0 if it is not), and its total number of ejections. */
  ejection(slot: number): { readonly sinceEpochMs: number; readonly total: number } {
    const one = this.#members.get(slot)
    return {
      sinceEpochMs: one !== undefined && this.#shared.health(slot) === 'ejected' ? one.ejectedSinceEpochMs : 0,
      total: one?.ejections ?? 0,
    }
  }

  /** Undefined: the pool has no circuit breaker. */
  circuit(pool: PoolPlan): CircuitState | undefined {
    return pool.health.circuit === undefined ? undefined : (this.#circuits.get(pool.slot)?.state ?? 'closed')
  }

  #watched(slot: number): Watched {
    let one = this.#members.get(slot)
    if (one === undefined) {
      one = {
        base: 'checking',
        upMs: undefined,
        drainingMs: undefined,
        ejection: neverEjected,
        ejectedSinceEpochMs: 0,
        ejections: 0,
        failsCheck: false,
        recheckedMs: Infinity,
      }
      this.#members.set(slot, one)
    }
    return one
  }

  #show(slot: number, { base, ejection }: Watched): void {
    // Ejected members are the last resort, which a member of unknown role must not be.
    const mayServe = base === 'up' || (base === 'checking' && this.#poolOf(slot)?.health.checksRole !== true)
    const health = ejection.untilMs > 0 && mayServe ? 'ejected' : base
    if (this.#shared.health(slot) !== health) this.#shared.setHealth(slot, health)
  }

  /** @returns whether the pool needs another update even if nothing more fails */
  #eject(pool: PoolPlan, nowMs: number): boolean {
    const policy = pool.health.ejection!
    const watched = pool.members.map(({ slot }) => this.#watched(slot))
    const isCandidate = ({ slot, weight }: MemberPlan): boolean =>
      weight > 0 && ['up', 'checking'].includes(this.#watched(slot).base)
    const getsTraffic = (member: MemberPlan): boolean =>
      isCandidate(member) && this.#watched(member.slot).ejection.untilMs === 0
    const results = this.#results.read(pool, getsTraffic, nowMs)
    // Fast path: usually no member has failed often enough.
    if (
      !this.#ejecting.has(pool.slot) &&
      !results.some((one) => one.failing === true || one.failures >= policy.failures)
    )
      return this.#results.isUnsettled(pool)
    const after = ejectMembers(
      watched.map((one) => one.ejection),
      pool.members.map((member, at) => ({
        ...results[at]!,
        candidate: isCandidate(member),
        hasRecovered: !watched[at]!.failsCheck && nowMs >= watched[at]!.recheckedMs,
      })),
      policy,
      nowMs,
    )
    pool.members.forEach((member, at) => this.#ejected(pool, member, watched[at]!, after[at]!, nowMs))
    if (after.some(({ times }) => times > 0)) this.#ejecting.add(pool.slot)
    else this.#ejecting.delete(pool.slot)
    return true
  }

  #ejected(pool: PoolPlan, { name, slot }: MemberPlan, one: Watched, after: Ejection, nowMs: number): void {
    const before = one.ejection
    if (before === after) return
    one.ejection = after
    if (before.untilMs > 0 === after.untilMs > 0) return
    const count = this.#results.clear(slot, pool.slot)
    const wasRefused = count > 0 && Atomics.load(this.#shared.refusals, slot) === 1
    one.recheckedMs = after.untilMs > 0 && wasRefused ? nowMs + pool.health.recheckMs : Infinity
    if (after.untilMs > 0) {
      one.ejections++
      one.ejectedSinceEpochMs = Date.now()
      this.#log('warn', `member ${pool.name}/${name} is ejected`, {
        failures: count,
        forMs: after.untilMs - nowMs,
        times: after.times,
      })
    } else {
      if (one.base === 'up') one.upMs = nowMs
      this.#comesUp(pool, slot, one, nowMs)
      this.#log('info', `member ${pool.name}/${name} is not ejected any more`)
    }
    this.#show(slot, one)
  }

  /** Starts this member's slow start. Others wait for the next scan, or thousands at once would be quadratic. */
  #comesUp(pool: PoolPlan, slot: number, { upMs }: Watched, nowMs: number): void {
    const { slowStartMs } = pool.health
    if (slowStartMs === 0 || upMs === undefined) return
    const oldestMs = this.#oldestUp.get(pool.slot)
    if (oldestMs === undefined) return this.#slowStart(pool, nowMs)
    this.#shared.setFactor(slot, Factor.slowStart, slowStartFactors([nowMs - upMs, nowMs - oldestMs], slowStartMs)[0]!)
    this.#growing.add(pool.slot)
  }

  #slowStart(pool: PoolPlan, nowMs: number): void {
    const since = pool.members.map(({ slot }) => {
      const one = this.#members.get(slot)
      return one?.upMs === undefined || one.ejection.untilMs > 0 ? undefined : nowMs - one.upMs
    })
    let longest = -1
    for (const ms of since) longest = Math.max(longest, ms ?? -1)
    if (longest < 0) this.#oldestUp.delete(pool.slot)
    else this.#oldestUp.set(pool.slot, nowMs - longest)
    const factors = slowStartFactors(since, pool.health.slowStartMs)
    pool.members.forEach(({ slot }, at) => this.#shared.setFactor(slot, Factor.slowStart, factors[at]!))
    // Members that came up together have full weights now, but must still ramp up relative to one that comes up later.
    if (since.some((ms) => ms !== undefined && ms < pool.health.slowStartMs)) this.#growing.add(pool.slot)
    else this.#growing.delete(pool.slot)
  }

  #circuit(pool: PoolPlan, nowMs: number): void {
    const before = this.#circuits.get(pool.slot)
    const now = watchCircuit(this.#shared.circuits, pool.slot * circuitCells, pool.health.circuit!, before, nowMs)
    this.#circuits.set(pool.slot, now)
    if (now.state === (before?.state ?? 'closed')) return
    this.#log(now.state === 'open' ? 'warn' : 'info', `the circuit of pool ${pool.name} is ${now.state}`)
  }
}
