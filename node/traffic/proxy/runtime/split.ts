/**
 * Splits requests, connections and UDP sessions between the weighted pools of a route. A client that a pool's
 * persistence knows stays in that pool, so the weights apply to new clients. A pool with weight 0 gets nobody,
 * unless the route has `keepsSessions`.
 *
 * A client can be known to several pools, and its cookies and entries do not say which session it used last. Two rules
 * keep it where it is. It loses the cookie or entry of a pool that it has left, unless another route needs it. And the
 * pools are asked in the order of `#rank`.
 */
import type { Head } from '../http/message/head.ts'
import { schedule } from '../pool/balance/schedule.ts'
import type { PoolSet } from '../pool/pool-set.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { Stick } from '../pool/stick.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { PoolUsage } from './pool-usage.ts'

/** What a split needs of its worker. */
export interface SplitHost {
  readonly poolUsage: PoolUsage
  randomOffset(): number
}

/** How strongly a pool claims a client. The highest claim wins. */
const Claim = {
  none: 0,
  /** The client's member is out of service, and the pool has others. */
  formerMember: 1,
  /** The pool has the client's server, but other pools may have it too, or only a cookie's cross-site copy names it. */
  server: 2,
  member: 3,
} as const

export class Split {
  /** A pool has persistence. */
  readonly isSticky: boolean
  /** A pool that recognizes clients by their RDP connection request, which `choose` then needs as its key. */
  readonly rdpPool: PoolRuntime | undefined
  /** After `choose`: a bit for each pool that the client has left, for `expireCookies`. */
  leftPools = 0
  /** After `choose`: the lookup in the chosen pool, if that has persistence and does not know the client. */
  newClient: Stick | undefined = undefined
  /** After `choose`: the `host` of the lookups, for the cookies of the response. */
  host = ''
  readonly #route: RoutePlan
  readonly #host: SplitHost
  readonly #pools: readonly (PoolRuntime | undefined)[]
  readonly #order: Uint32Array
  #cursor: number
  /** The last lookup in each pool. */
  readonly #sticks: readonly Stick[]
  /** Indexes of the pools with persistence, in the order in which they are asked. */
  #ranking: readonly number[] = []
  /** A bit for each pool that other routes use too. */
  #sharedPools = 0
  #rankedFor: PoolUsage | undefined

  constructor(route: RoutePlan, pools: PoolSet, host: SplitHost) {
    this.#route = route
    this.#host = host
    this.#pools = route.pools.map(({ pool }) => pools.get(pool))
    this.#order = schedule(route.pools.map(({ weight }) => weight))
    // Workers begin at different positions, so that they do not all send to the same pool at once.
    this.#cursor = host.randomOffset() % Math.max(1, this.#order.length)
    const sticky = this.#pools.filter((pool): pool is PoolRuntime => pool?.persistence !== undefined)
    this.isSticky = sticky.length > 0
    this.#sticks = this.isSticky ? this.#pools.map(() => new Stick()) : []
    this.rdpPool = this.#pools.find(
      (pool, at) => pool?.plan.persistence?.type === 'rdp-cookie' && route.pools[at]!.weight > 0,
    )
    for (const pool of sticky)
      pool.persistence!.joinSplit?.(sticky.flatMap((other) => (other === pool ? [] : other.plan)))
  }

  /** In the order of the route. */
  get pools(): readonly (PoolRuntime | undefined)[] {
    return this.#pools
  }

  /** Whether its pools are unchanged in `pools`. */
  isCurrent(pools: PoolSet): boolean {
    for (const pool of this.#pools) if (pool !== undefined && pools.planOf(pool.plan.slot) !== pool.plan) return false
    return true
  }

  /**
   * The pool for a client. Only a new client takes a turn.
   * @param address as ASCII text
   * @param head of an HTTP request; it is not changed
   * @param key replaces the key that a pool would take from the request or the address
   */
  choose(address: Uint8Array, head?: Head, key?: Buffer): PoolRuntime | undefined {
    const order = this.#order
    if (order.length === 0) return undefined
    const hashed = this.#route.bySource ? order[sourceHash(address) % order.length]! : -1
    if (!this.isSticky) return this.#pools[hashed < 0 ? this.#takeTurn() : hashed]
    if (this.#rankedFor !== this.#host.poolUsage) this.#rank()
    let chosen = this.#findClient(address, head, key, hashed)
    const isNew = chosen < 0
    if (isNew) chosen = hashed < 0 ? this.#placeNewClient() : hashed
    this.newClient = isNew && this.#pools[chosen]?.persistence !== undefined ? this.#sticks[chosen] : undefined
    this.#leaveOthers(chosen)
    return this.#pools[chosen]
  }

  /** Makes a response remove the inserted cookies of `leftPools`. @param pool whose member has responded */
  expireCookies(leftPools: number, pool: PoolRuntime, head: Head, secure: boolean, host: string): void {
    // After a failure, the client has gained nothing by moving.
    if (head.status >= 500) return
    for (let at = 0; at < this.#pools.length; at++) {
      if ((leftPools & (1 << at)) === 0) continue
      const { plan, persistence } = this.#pools[at]!
      // A cookie of the same name is overwritten.
      if (plan.persistence!.cookieName !== pool.plan.persistence?.cookieName) persistence!.expire?.(head, secure, host)
    }
  }

  #takeTurn(): number {
    const at = this.#cursor
    this.#cursor = at + 1 === this.#order.length ? 0 : at + 1
    return this.#order[at]!
  }

  /** The nodes of an active-active VIP must agree before the client's entry has reached them, so they hash its key. */
  #placeNewClient(): number {
    for (let at = 0; at < this.#pools.length; at++) {
      const { keyed, high } = this.#sticks[at]!
      if (keyed && this.#pools[at]!.persistence!.seeds !== undefined)
        return this.#order[(high >>> 1) % this.#order.length]!
    }
    return this.#takeTurn()
  }

  /** @param preferred wins among equal claims. @returns the pool with the highest claim, or -1 */
  #findClient(address: Uint8Array, head: Head | undefined, key: Buffer | undefined, preferred: number): number {
    this.host = ''
    let found = -1
    let highest: number = Claim.none
    for (let rank = 0; rank < this.#ranking.length; rank++) {
      const at = this.#ranking[rank]!
      const persistence = this.#pools[at]!.persistence!
      const stick = this.#sticks[at]!
      if (head === undefined) persistence.readAddress(stick, address)
      else persistence.peek(stick, head, address)
      if (key !== undefined && (head !== undefined || this.#readsRdp(at))) persistence.readKey?.(stick, key)
      this.host ||= stick.host
      const claim = this.#claimOf(at)
      if (claim === Claim.none || claim < highest) continue
      // Equally vague claims go to the first pool of the route, which had the clients before the split.
      const isEarlier = stick.isAmbiguous && at < found && found !== preferred
      if (claim > highest || at === preferred || isEarlier) found = at
      highest = claim
    }
    return found
  }

  #readsRdp(at: number): boolean {
    return this.#pools[at]!.plan.persistence!.type === 'rdp-cookie'
  }

  #claimOf(at: number): number {
    const { named, isAmbiguous, hasOnlyCopy } = this.#sticks[at]!
    const hasWeight = this.#route.pools[at]!.weight > 0
    if (named < 0 || !(hasWeight || this.#route.keepsSessions === true)) return Claim.none
    const pool = this.#pools[at]!
    if (pool.keeps(named)) return isAmbiguous || hasOnlyCopy ? Claim.server : Claim.member
    return hasWeight && pool.full ? Claim.formerMember : Claim.none
  }

  #leaveOthers(chosen: number): void {
    this.leftPools = 0
    for (let rank = 0; rank < this.#ranking.length; rank++) {
      const at = this.#ranking[rank]!
      const stick = this.#sticks[at]!
      if (at === chosen || stick.named < 0 || stick.isInherited || (this.#sharedPools & (1 << at)) !== 0) continue
      // A node that has lost its link to all members must not move their clients, which another node will serve.
      if (this.#claimOf(chosen) === Claim.none && this.#pools[chosen]?.full !== true) return
      this.leftPools |= 1 << at
      this.#pools[at]!.persistence!.forget?.(stick)
    }
  }

  /**
   * Pools that only this split uses come first: the client may have got another pool's cookie from another route. Then
   * the heaviest comes first, because a client that was in an earlier canary has been in the main pool since.
   */
  #rank(): void {
    const { poolUsage } = this.#host
    const { pools } = this.#route
    const isShared = pools.map(({ pool }) => Number(poolUsage.isUsedElsewhere(pool, this.#route)))
    this.#rankedFor = poolUsage
    this.#sharedPools = isShared.reduce((bits, bit, at) => bits | (bit << at), 0)
    this.#ranking = [...pools.keys()]
      .filter((at) => this.#pools[at]?.persistence !== undefined)
      .toSorted((a, b) => isShared[a]! - isShared[b]! || pools[b]!.weight - pools[a]!.weight)
  }
}

/** FNV-1a, 32 bits, with a last mix, as few bits of an address differ. */
export function sourceHash(bytes: Uint8Array): number {
  let value = 0x811c9dc5
  for (let i = 0; i < bytes.length; i++) value = Math.imul(value ^ bytes[i]!, 0x01000193)
  value = Math.imul(value ^ (value >>> 15), 0x2c1b3c6d)
  return (value ^ (value >>> 12)) >>> 0
}
