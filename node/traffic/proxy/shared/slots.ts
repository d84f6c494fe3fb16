/** Shared-memory slots by name. A name keeps its slot, so that counts survive a configuration change. */

/** Callbacks for reassigning a shared-memory slot to another name. */
export interface SlotUse {
  /** Whether the slot is no longer in use. */
  idle(slot: number): boolean
  /** The slot now belongs to another name, and its counters must restart at zero. */
  renew(slot: number): void
}

/** This many removed names keep their slots and counts, in case they return. Each costs about 1 KB per worker. */
export const keptNames = 1024
/** A removed name keeps its slot for at least this long, so that its late counts do not go to a new one. */
export const keptMs = 60_000
/** How many removed names are tried before a fresh slot is taken. */
const maxTries = 4

/** Members are named `pool/member`. */
export interface SlotMove {
  readonly from: string
  /** Undefined: the slot only loses its name. */
  readonly to: string | undefined
}

interface Gone {
  readonly slot: number
  readonly sinceMs: number
}

class Places {
  readonly #limit: number
  readonly #use: SlotUse
  readonly #now: () => number
  readonly #byName = new Map<string, number>()
  /** Names of earlier documents, in order of removal. */
  readonly #gone = new Map<string, Gone>()
  #next = 0

  constructor(limit: number, use: SlotUse, now: () => number) {
    this.#limit = limit
    this.#use = use
    this.#now = now
  }

  /** An unused slot is preferred to a fresh one, whose memory the process would keep for good. */
  of(name: string): number {
    const known = this.#byName.get(name)
    if (known !== undefined) {
      this.#gone.delete(name)
      return known
    }
    const former = this.#unusedName() ?? (this.#next < this.#limit ? undefined : this.#longestGoneName())
    const slot = former === undefined ? this.#next++ : this.#takeFrom(former)
    this.#byName.set(name, slot)
    return slot
  }

  #unusedName(): string | undefined {
    if (this.#gone.size <= keptNames) return undefined
    let tries = 0
    for (const [name, gone] of this.#gone) {
      const ageMs = this.#now() - gone.sinceMs
      if (ageMs < keptMs || tries++ === maxTries) break
      if (this.#use.idle(gone.slot)) return name
      // It goes to the back, so that it does not block the others.
      this.#gone.delete(name)
      this.#gone.set(name, gone)
    }
    return undefined
  }

  /** For when no fresh slot is left. Prefers an idle one. */
  #longestGoneName(): string {
    for (const [name, { slot }] of this.#gone) if (this.#use.idle(slot)) return name
    const [first] = this.#gone.keys()
    // There are twice as many slots as a document can name.
    if (first === undefined) throw new Error(`more than ${this.#limit} names at once`)
    return first
  }

  #takeFrom(name: string): number {
    const { slot } = this.#gone.get(name)!
    this.#gone.delete(name)
    this.#byName.delete(name)
    this.#use.renew(slot)
    return slot
  }

  /** @param expected the slot that the name had; after `move`, it may belong to something else with another slot */
  release(name: string, expected?: number): void {
    const slot = this.#byName.get(name)
    if (slot !== undefined && slot === (expected ?? slot)) this.#gone.set(name, { slot, sinceMs: this.#now() })
  }

  /** Gives slots to other names, all at once. A slot that is left without a name is released. */
  move(moves: readonly SlotMove[]): void {
    const slots = moves.map(({ from }) => this.#detach(from))
    for (const [at, { to }] of moves.entries()) {
      const slot = slots[at]
      if (slot === undefined) continue
      this.#releaseUnnamed(to === undefined ? slot : this.#detach(to))
      if (to !== undefined) this.#byName.set(to, slot)
    }
  }

  #detach(name: string): number | undefined {
    const slot = this.#byName.get(name)
    this.#byName.delete(name)
    this.#gone.delete(name)
    return slot
  }

  #releaseUnnamed(slot: number | undefined): void {
    if (slot === undefined) return
    this.#byName.set(`#${slot}`, slot)
    this.release(`#${slot}`)
  }

  isGone(name: string): boolean {
    return this.#gone.has(name)
  }

  /** Like `of`, but a name that no document has stays free to be recycled. */
  borrow(name: string): number {
    const known = this.#byName.get(name)
    if (known !== undefined) return known
    const slot = this.of(name)
    this.release(name)
    return slot
  }
}

export interface SlotLimits {
  readonly listeners: number
  readonly routes: number
  readonly pools: number
  readonly members: number
}

export class NamedSlots {
  readonly #listeners: Places
  readonly #routes: Places
  readonly #pools: Places
  readonly #members: Places

  constructor(
    limits: SlotLimits,
    use: { readonly listeners: SlotUse; readonly routes: SlotUse; readonly pools: SlotUse; readonly members: SlotUse },
    now: () => number = () => performance.now(),
  ) {
    this.#listeners = new Places(limits.listeners, use.listeners, now)
    this.#routes = new Places(limits.routes, use.routes, now)
    this.#pools = new Places(limits.pools, use.pools, now)
    this.#members = new Places(limits.members, use.members, now)
  }

  listener(name: string): number {
    return this.#listeners.of(name)
  }
  route(listener: string, name: string): number {
    return this.#routes.of(`${listener}/${name}`)
  }
  pool(name: string): number {
    return this.#pools.of(name)
  }
  member(pool: string, name: string): number {
    return this.#members.of(`${pool}/${name}`)
  }
  /** The slot for a member's health, which may be reported before the member is in a table or after it has left. */
  borrowMember(pool: string, name: string): number {
    return this.#members.borrow(`${pool}/${name}`)
  }
  releaseListener(name: string, slot?: number): void {
    this.#listeners.release(name, slot)
  }
  moveListeners(moves: readonly SlotMove[]): void {
    this.#listeners.move(moves)
  }
  releaseRoute(listener: string, name: string): void {
    this.#routes.release(`${listener}/${name}`)
  }
  move(pools: readonly SlotMove[], members: readonly SlotMove[]): void {
    this.#pools.move(pools)
    this.#members.move(members)
  }
  releasePool(name: string, slot?: number): void {
    this.#pools.release(name, slot)
  }
  releaseMember(pool: string, name: string, slot?: number): void {
    this.#members.release(`${pool}/${name}`, slot)
  }
  isMemberGone(pool: string, name: string): boolean {
    return this.#members.isGone(`${pool}/${name}`)
  }
}
