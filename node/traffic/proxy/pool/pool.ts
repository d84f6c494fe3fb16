/** A pool at run time: its eligible members, their current weights, and the choice among them. */
import { AdaptivePicker } from './balance/adaptive.ts'
import { hasCapacity } from './balance/bounded-load.ts'
import { firstAvailable } from './balance/first-available.ts'
import { firstRank, rankOf, usableMembers, withUncheckedPrimaries } from './balance/groups.ts'
import { mix32, xxHash32 } from './balance/hash.ts'
import { cookieKey, headerKey, noKey, pathKey, uriKey } from './hash-key.ts'
import { leastConnections } from './balance/least-connections.ts'
import { leastResponseTime } from './balance/least-response-time.ts'
import { maglev, maglevTable, resolve, tableSize } from './balance/maglev.ts'
import { memberKeys } from './balance/member-keys.ts'
import { randomTwoChoices } from './balance/random-two-choices.ts'
import { rendezvous } from './balance/rendezvous.ts'
import { roundRobin } from './balance/round-robin.ts'
import { schedule } from './balance/schedule.ts'
import { effectiveWeight, sixteenths } from './balance/weights.ts'
import { isDiscoveredName } from '../../../config/values/host-name.ts'
import { eligibleMembers } from '../../health/eligible.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import type { PoolPersistence } from './stick.ts'
import { PoolHealth } from './health.ts'
import { Limiter } from './limit/limiter.ts'
import { PoolQueue } from './queue.ts'
import { SourceAddresses } from './source-addresses.ts'
import type { PoolPlan } from '../route/table.ts'
import { Factor, memberQueue, type Shared } from '../shared/memory.ts'
import { TextTemplate } from '../variables/template.ts'
import { activeMember } from '../shared/gate.ts'

/** The longest schedule while weight factors apply, because each change rebuilds it. */
const factoredScheduleLength = 4096
/** Large pools need more entries, so that a member at an eighth of its weight still gets fewer than others. */
const factoredEntriesPerMember = 8

/** Pools of at most this many members follow every change at once. */
const fewMembers = 64
/**
 * Larger pools pause for this multiple of a refresh's duration, so picks continue while thousands of members change.
 */
const restPerRefresh = 9
/** Discovery changes some member's health all the time. Its largest pools pause longer, so few requests wait. */
const manyMembers = 1024
const restPerDiscoveredMemberMs = 0.05

const nothing = new Uint16Array(0)
const firstBackup = { backup: true, priority: 0 }
const noOrder = new Uint32Array(0)
const noName = ascii('')

/** A pool at run time, with what depends on the members' health and factors cached until those change. */
export class PoolRuntime {
  readonly plan: PoolPlan
  /** The balancing method needs member latencies: see `shared.recordLatency` and `recordFailure`. */
  readonly measures: boolean
  /** The balancing reads `shared.estimates`, and members' load reports are removed from responses. */
  readonly isAdaptive: boolean
  readonly health: PoolHealth
  /** The pool's session persistence; set when the table becomes active. */
  persistence: PoolPersistence | undefined = undefined
  /** Where requests wait while all members are at their limits; undefined: there are no limits. */
  readonly queue: PoolQueue | undefined
  /** Set during the pick of a request that has not queued: a member counts as full while clients wait for it. */
  yieldsToWaiters = false
  /** The adaptive concurrency limit, for HTTP requests. */
  readonly limiter: Limiter | undefined
  readonly sources: SourceAddresses | undefined
  readonly #shared: Shared
  /** Set once a newer table has replaced this pool. */
  #newest: (() => PoolRuntime) | undefined = undefined
  #version = -1
  /** Large pools defer changes until this time, in monotonic milliseconds. */
  #nextRefreshMs = 0
  /** Weights of the active members, in sixteenths of a configured weight; 0: gets nothing. */
  #weights: number[] = []
  #totalWeight = 0
  /** Eligible, but on standby (later priorities, backups): for requests that failed on all active members. */
  #spares: number[] = []
  /** The lowest `rankOf` an active member. */
  #firstRank = Infinity
  #backupSeeds: readonly number[] | undefined
  #order: Uint32Array = noOrder
  /** The cursor for retries. With a shared cursor and two members, every request would begin at the failing one. */
  #retryCursor = 0
  /** For `hash`: the Maglev table, and a version of it that skips ineligible members. Built on first use. */
  #table: Uint16Array = nothing
  #resolved: Uint16Array = nothing
  readonly #tableKey: string
  readonly #hashName: Uint8Array
  /** With `hash.on: value`. The exchange evaluates it. */
  readonly hashValue: TextTemplate | undefined
  /** Active exchanges per member as they were when the last choice was made. */
  readonly #seen: number[]
  /** Current load of all active members, for bounded loads. */
  #total = 0
  readonly #look: (member: number) => number
  readonly #latency: (member: number) => number
  readonly #take: (member: number) => boolean
  readonly #takeBounded: (member: number) => boolean
  readonly #adaptive: AdaptivePicker | undefined

  /** `before`: the runtime of this pool in the table before; what has not changed is taken over. */
  constructor(plan: PoolPlan, shared: Shared, before?: PoolRuntime) {
    const { members, loadFactor } = plan
    this.plan = plan
    this.#shared = shared
    this.limiter = plan.limiter === undefined ? undefined : new Limiter(plan.limiter, shared.worker)
    this.queue = plan.queue === undefined ? undefined : new PoolQueue(plan.queue, plan.slot, shared)
    this.sources = plan.sources === undefined ? undefined : new SourceAddresses(plan.sources, members, plan.keepsSource)
    this.health = new PoolHealth(plan, shared)
    this.isAdaptive = plan.balance === 'adaptive'
    this.measures = this.isAdaptive || plan.balance === 'least-response-time' || plan.dynamicWeights
    this.hashValue = plan.hashOn === 'value' ? new TextTemplate(plan.hashName) : undefined
    this.#hashName = plan.hashName === '' ? noName : ascii(plan.hashName)
    this.#seen = members.map(() => 0)
    this.#look = (member) => {
      const { slot, maxConnections } = members[member]!
      const active = (this.#seen[member] = shared.active(slot))
      if (maxConnections === 0) return active
      return active + shared.otherNodes.ofMember(slot) >= maxConnections || this.#isAwaited(slot) ? Infinity : active
    }
    this.#latency = (member) => shared.latencyUs(members[member]!.slot)
    this.#take = (member) => {
      const { slot, maxConnections } = members[member]!
      if (maxConnections > 0) return !this.#isAwaited(slot) && shared.claimBelow(slot, maxConnections)
      shared.addActive(slot, 1)
      return true
    }
    this.#adaptive = this.isAdaptive
      ? new AdaptivePicker({
          estimates: shared.estimates,
          slots: members.map(({ slot }) => slot),
          active: this.#look,
          take: this.#take,
        })
      : undefined
    this.#takeBounded = (member) => {
      const active = shared.active(members[member]!.slot)
      return (
        hasCapacity(active, this.#weights[member]!, this.#totalWeight, this.#total, loadFactor) && this.#take(member)
      )
    }
    this.#tableKey =
      plan.balance === 'hash' ? members.map(({ address, port, weight }) => `${address} ${port} ${weight}`).join() : ''
    if (
      before !== undefined &&
      before.plan.hashesAddressOnly === plan.hashesAddressOnly &&
      before.#tableKey === this.#tableKey
    )
      this.#table = before.#table
  }

  /**
   * Picks a member and counts it active. Draining, disabled and down members get nothing new. Until a verdict has made
   * any member `up`, those still being checked are tried, so that a start does not refuse what would work.
   * @param excluded members already tried for this request
   * @param key from `keyOf` or `keyOfAddress`, if the choice depends on the request
   * @param seeds of the members, to choose by rendezvous hashing of `key` instead of the pool's method
   * @param usesSpares members on standby may be picked once `excluded` leaves no active one
   * @returns an index into `plan.members`, or -1: see `full`
   */
  pick(excluded: readonly number[], key: number, seeds?: readonly number[], usesSpares = true): number {
    this.#follow()
    const { slot, maxConnections } = this.plan
    if (!this.#shared.claimPool(slot, maxConnections)) return -1
    let index =
      seeds === undefined ? this.#choose(excluded, key) : rendezvous(seeds, this.#weights, key, excluded, this.#take)
    if (index < 0 && usesSpares && excluded.length > 0 && this.#spares.length > 0)
      index = firstAvailable(this.#spares, 0, excluded, this.#take)
    if (index < 0) this.#shared.releasePool(slot)
    return index
  }

  /**
   * Takes a connection slot at a persistent client's member, if that is usable and not full.
   * @returns false: choose another member
   */
  take(member: number): boolean {
    const { slot, maxConnections } = this.plan
    if (!this.keeps(member) || !this.#shared.claimPool(slot, maxConnections)) return false
    if (this.#take(member)) return true
    this.#shared.releasePool(slot)
    return false
  }

  #isAwaited(slot: number): boolean {
    return this.yieldsToWaiters && this.#shared.hasWaiters(memberQueue(slot))
  }

  /** The version of this pool to pick members from: this one, unless it has been replaced. */
  get current(): PoolRuntime {
    return this.#newest === undefined ? this : this.#newest()
  }

  /**
   * Frees the caches of a replaced pool, which long-lived connections keep alive. A late pick builds them again.
   * @param newest returns the pool's newest version; undefined: it has no successor
   */
  retire(newest: (() => PoolRuntime) | undefined): void {
    this.#newest = newest
    this.#version = -1
    this.#nextRefreshMs = 0
    this.#weights = []
    this.#adaptive?.setWeights(this.#weights)
    this.#totalWeight = 0
    this.#spares = []
    this.#order = noOrder
    this.#table = this.#resolved = nothing
  }

  /** Releases the connection slot that `pick` or `take` has taken. */
  release(member: number): void {
    // Release the pool's slot first, because releasing the member's wakes the requests that wait for either.
    this.#shared.releasePool(this.plan.slot)
    this.#shared.addActive(this.plan.members[member]!.slot, -1)
  }

  /** Whether persistence sends clients to the member. A backup loses its clients once it is no longer needed. */
  holdsSessions(member: number): boolean {
    if (!this.keeps(member)) return false
    const plan = this.plan.members[member]!
    if (!plan.backup) return true
    this.#follow()
    return rankOf(plan) <= this.#firstRank
  }

  /** While only backups are active: seeds for `pick`, with which every node chooses the same one for a key. */
  get backupSeeds(): readonly number[] | undefined {
    this.#follow()
    if (this.#firstRank < rankOf(firstBackup)) return undefined
    return (this.#backupSeeds ??= this.plan.members.map((_, at) => mix32(at + 1)))
  }

  /** Whether the member serves the clients that are bound to it, as it does with weight 0, on standby, or until a drain ends. */
  keeps(member: number): boolean {
    if (this.plan.balance === 'single-active') return member === this.#activeMember()
    const { slot } = this.plan.members[member]!
    if (this.plan.health.checksRole && this.#shared.health(slot) === 'checking') return false
    return this.#shared.keepsClients(slot)
  }

  /** Whether a retry may go to this member, if it is not full. @param usesSpares as in `pick` */
  isEligible(member: number, usesSpares: boolean): boolean {
    if (this.plan.balance === 'single-active') return member === this.#activeMember()
    this.#follow()
    return this.#weights[member]! > 0 || (usesSpares && this.#spares[member] === 1)
  }

  /** Whether the member is at its `maxConnections`. */
  isAtLimit(member: number): boolean {
    const { slot, maxConnections } = this.plan.members[member]!
    return maxConnections > 0 && this.#shared.active(slot) + this.#shared.otherNodes.ofMember(slot) >= maxConnections
  }

  /** Whether a backup or a member of a later priority group is on standby. */
  get hasSpares(): boolean {
    this.#follow()
    return this.#spares.includes(1)
  }

  /** Whether any members are active. If `pick` has found none, all are at their limits, so waiting may help. */
  get full(): boolean {
    if (this.plan.balance === 'single-active') return this.#activeMember() >= 0
    this.#follow()
    return this.#totalWeight > 0
  }

  /** A request's 32-bit balancing hash, or 0 if unused. Computed once, because the head is gone before a retry. */
  keyOf(head: Head, buffer: Buffer, address: Uint8Array): number {
    if (this.plan.balance !== 'hash') return 0
    let key: number
    switch (this.plan.hashOn) {
      case 'source':
        return this.keyOfAddress(address)
      case 'uri':
        return uriKey(head, buffer)
      case 'path':
        return pathKey(head, buffer)
      case 'header':
        key = headerKey(head, buffer, this.#hashName)
        break
      case 'value':
        key = noKey
        break
      case 'cookie':
        key = cookieKey(head, buffer, this.#hashName)
        break
      default:
        throw new Error(`unknown input of a hash: ${String(this.plan.hashOn satisfies never)}`)
    }
    // Nothing to hash: such requests are spread.
    return key === noKey ? mix32(this.#shared.nextCursor(this.plan.slot)) : key
  }

  /** The same for a connection of which only the client's address is known (as ASCII text). */
  keyOfAddress(address: Uint8Array): number {
    return this.plan.balance === 'hash' ? xxHash32(address, 0, address.length, 0) : 0
  }

  #choose(excluded: readonly number[], key: number): number {
    const { balance, slot, members } = this.plan
    switch (balance) {
      case 'round-robin':
        if (excluded.length > 0) return this.#roundRobinAgain(excluded)
        return roundRobin(this.#order, this.#weights, this.#shared.nextCursor(slot), excluded, this.#take)
      case 'least-connections':
      case 'least-response-time': {
        const turn = excluded.length > 0 ? this.#retryCursor++ : this.#shared.nextCursor(slot)
        // Ties rotate over eligible members only. Otherwise the turns of the others all go to the next one.
        const cursor = this.#order[turn % Math.max(1, this.#order.length)] ?? 0
        for (;;) {
          const index =
            balance === 'least-connections'
              ? leastConnections(this.#weights, this.#look, cursor, excluded)
              : leastResponseTime(this.#weights, this.#look, this.#latency, cursor, excluded)
          if (index < 0) return -1
          // If another worker has changed the count meanwhile, pick again.
          if (this.#shared.claim(members[index]!.slot, this.#seen[index]!)) return index
        }
      }
      case 'random-two-choices':
        return randomTwoChoices(
          this.#order,
          this.#weights,
          this.#shared.nextCursor(slot),
          this.#look,
          excluded,
          this.#take,
        )
      case 'adaptive': {
        const draw = excluded.length > 0 ? this.#retryCursor++ : this.#shared.nextCursor(slot)
        return this.#adaptive!.pick(draw, excluded, this.#shared.nowMs)
      }
      case 'hash':
        return this.#byHash(excluded, key)
      case 'single-active': {
        const index = this.#activeMember()
        return index >= 0 && !excluded.includes(index) && this.#take(index) ? index : -1
      }
      case 'first-available':
        return firstAvailable(this.#weights, 0, excluded, this.#take)
      default:
        throw new Error(`unknown balancing ${String(balance satisfies never)}`)
    }
  }

  /** The active member of a `single-active` pool, if this node may give it new traffic; otherwise -1. */
  #activeMember(): number {
    const { gate, members, health } = this.plan
    const index = gate === undefined ? -1 : activeMember(gate)
    if (index < 0 || members[index]!.weight === 0) return -1
    const state = this.#shared.health(members[index]!.slot)
    return state === 'up' || (state === 'checking' && !health.checksRole) ? index : -1
  }

  #roundRobinAgain(excluded: readonly number[]): number {
    const order = this.#order
    const index = roundRobin(order, this.#weights, this.#retryCursor, excluded, this.#take)
    if (index < 0) return index
    // Continue after the chosen entry. Otherwise the member after a failing one would get all of its retries.
    const found = order.indexOf(index, this.#retryCursor % order.length)
    this.#retryCursor = (found < 0 ? order.indexOf(index) : found) + 1
    return index
  }

  #byHash(excluded: readonly number[], key: number): number {
    if (this.#resolved.length === 0) this.#makeTable()
    if (this.plan.loadFactor === 0) return maglev(this.#table, this.#resolved, this.#weights, key, excluded, this.#take)
    this.#total = 0
    for (let member = 0; member < this.#weights.length; member++) {
      if (this.#weights[member]! > 0) this.#total += this.#shared.active(this.plan.members[member]!.slot)
    }
    const index = maglev(this.#table, this.#resolved, this.#weights, key, excluded, this.#takeBounded)
    // All members are excluded, full or at their bound. The bound only spreads load, and must not refuse requests.
    return index >= 0 ? index : maglev(this.#table, this.#resolved, this.#weights, key, excluded, this.#take)
  }

  #makeTable(): void {
    const { members } = this.plan
    if (this.#table.length === 0) {
      const weights = members.map((member) => member.weight)
      this.#table = maglevTable(memberKeys(members, this.plan.hashesAddressOnly), weights, tableSize(weights))
    }
    // A member keeps a share of its keys equal to its effective weight divided by its configured weight.
    const factors = members.map(({ weight }, member) => (weight === 0 ? 0 : Math.ceil(this.#weights[member]! / weight)))
    this.#resolved = resolve(this.#table, factors)
  }

  // — state derived from health and weight factors —

  #follow(): void {
    const version = this.#shared.healthVersion()
    if (version === this.#version) return
    if (this.plan.members.length <= fewMembers) {
      this.#version = version
      this.#refresh()
      return
    }
    const nowMs = performance.now()
    if (nowMs < this.#nextRefreshMs) return
    this.#version = version
    this.#refresh()
    const endMs = performance.now()
    const { members } = this.plan
    const isChurning = members.length > manyMembers && isDiscoveredName(members.at(-1)!.name)
    this.#nextRefreshMs =
      endMs + Math.max(restPerRefresh * (endMs - nowMs), isChurning ? members.length * restPerDiscoveredMemberMs : 0)
  }

  /** Which members may get traffic at all, by their health. */
  #eligible(): boolean[] {
    // A member with weight 0 serves no traffic, so it does not count towards the pool's health.
    const health = this.plan.members.map(({ slot, weight }) => (weight === 0 ? 'disabled' : this.#shared.health(slot)))
    const { checksRole } = this.plan.health
    const eligible = eligibleMembers(health, this.plan.panicThreshold, checksRole)
    return checksRole
      ? eligible
      : withUncheckedPrimaries(this.plan.members, eligible, (at) => health[at] === 'checking')
  }

  #refresh(): void {
    const { members, minimumMembers, balance } = this.plan
    // It has no weights, and no spares for retries.
    if (balance === 'single-active') return
    const eligible = this.#eligible()
    const now = usableMembers(members, eligible, minimumMembers)
    this.#firstRank = firstRank(members, eligible)
    this.#spares = eligible.map((may, member) => (may && now[member] === 0 ? 1 : 0))
    const weights = members.map(({ weight, slot }, member) => {
      if (now[member] === 0) return 0
      return effectiveWeight(
        weight,
        this.#shared.factor(slot, Factor.slowStart),
        this.#shared.factor(slot, Factor.dynamic),
      )
    })
    const before = this.#weights
    if (before.length === weights.length && weights.every((weight, member) => weight === before[member])) return
    this.#weights = weights
    this.#adaptive?.setWeights(weights)
    this.#totalWeight = weights.reduce((sum, weight) => sum + weight, 0)
    this.#resolved = nothing
    if (balance === 'least-connections' || balance === 'least-response-time')
      this.#order = Uint32Array.from(weights.keys()).filter((member) => weights[member] !== 0)
    if (balance !== 'round-robin' && balance !== 'random-two-choices') return
    const factored = weights.some((weight, member) => weight !== 0 && weight !== members[member]!.weight * sixteenths)
    this.#order = factored
      ? schedule(weights, Math.max(factoredScheduleLength, factoredEntriesPerMember * members.length))
      : schedule(weights)
  }
}
