/**
 * The requests that wait for an engine. Clients take turns, and requests that have waited long get at most half of
 * them: in arrival order, overloaded engines would only get requests that time out during their inspection. Pure.
 */
import { ClientShares, type Holder } from '../../../base/fair-queue/client-shares.ts'
import { FairQueue, maxUsers } from '../../../base/fair-queue/fair-queue.ts'

/** After these parts of its time limit, a request is late, and gets only engines that would otherwise be idle. */
const waitedPart = { late: 0.2, expiring: 0.8 } as const
/** While late requests expire anyway, more turns for them would only make others late. */
const freshPerLate = { usual: 1, overloaded: 15 } as const
/** For this long after a client has given up, a late request needs a longer wait than that client's to get a turn. */
const giveUpHoldMs = 2000
const patientFactor = 1.25

export interface QueueLimits {
  readonly maxQueuedRequests: number
  readonly maxQueuedBytes: number
}

export interface Queued extends Holder {
  readonly bytes: number
  /** From `weightOf`. */
  readonly weight: number
  readonly timeoutMs: number
  readonly deadlineMs: number
}

/** What a request adds to its client's share: 1, or more if it takes more than one request's part of the bytes. */
export function weightOf(bytes: number, { maxQueuedRequests, maxQueuedBytes }: QueueLimits): number {
  return Math.ceil((bytes * maxQueuedRequests) / maxQueuedBytes)
}

export class Backlog<T extends Queued> {
  readonly #entries = new Set<T>()
  readonly #shares = new ClientShares<T>()
  readonly #fresh = new FairQueue<T>()
  readonly #late = new FairQueue<T>()
  #freshTaken = 0
  #freshWanted: number = freshPerLate.usual
  #giveUp = { atMs: -Infinity, waitedMs: 0 }
  #bytes = 0

  /** Oldest first. */
  get entries(): ReadonlySet<T> {
    return this.#entries
  }

  /** Removes requests of larger users until the entry fits. @returns false: it does not */
  makeRoom(entry: T, { maxQueuedRequests, maxQueuedBytes }: QueueLimits, onDisplaced: (entry: T) => void): boolean {
    const entries = this.#entries
    while (entries.size >= maxQueuedRequests || (entries.size > 0 && this.#bytes + entry.bytes > maxQueuedBytes)) {
      const displaced = this.#shares.newestAbove(this.#shares.totalOf(entry.client) + entry.weight)
      if (displaced === undefined) return false
      this.delete(displaced)
      onDisplaced(displaced)
    }
    return true
  }

  add(entry: T): void {
    this.#entries.add(entry)
    this.#shares.set(entry, entry.weight)
    this.#fresh.add(entry)
    this.#bytes += entry.bytes
  }

  delete(entry: T): void {
    if (!this.#entries.delete(entry)) return
    this.#shares.delete(entry)
    if (!this.#fresh.delete(entry)) this.#late.delete(entry)
    this.#bytes -= entry.bytes
  }

  /** Call it before `delete` if the client has left. */
  recordGiveUp(entry: T, nowMs: number): void {
    if (
      this.#isFlood(entry) ||
      !hasWaited(entry, nowMs, waitedPart.late) ||
      hasWaited(entry, nowMs, waitedPart.expiring)
    )
      return
    this.#giveUp = { atMs: nowMs, waitedMs: waitedMsOf(entry, nowMs) }
  }

  /** The request to inspect next. It is never one whose time is up. */
  next(nowMs: number): T | undefined {
    let fresh: T | undefined
    let late: T | undefined
    while ((fresh = this.#fresh.first) && hasWaited(fresh, nowMs, waitedPart.late)) {
      this.#fresh.delete(fresh)
      if (!this.#isFlood(fresh)) this.#late.add(fresh)
    }
    while ((late = this.#late.first) && hasWaited(late, nowMs, waitedPart.expiring)) {
      this.#late.delete(late)
      this.#freshWanted = freshPerLate.overloaded
    }
    const patientMs = nowMs - this.#giveUp.atMs < giveUpHoldMs ? patientFactor * this.#giveUp.waitedMs : 0
    if (late && this.#freshTaken >= this.#freshWanted && waitedMsOf(late, nowMs) > patientMs) return late
    if (fresh ?? late) return fresh ?? late
    for (const entry of this.#entries) if (entry.deadlineMs > nowMs) return entry
    return undefined
  }

  /** Removes the result of `next`, which uses its client's turn. */
  take(entry: T): void {
    if (entry === this.#fresh.first) {
      this.#fresh.take()
      this.#freshTaken++
    } else {
      this.#late.take()
      this.#freshTaken = 0
      this.#freshWanted = freshPerLate.usual
    }
    this.delete(entry)
  }

  /** Its late requests get no turns, so that they neither take those of others nor count as an overload. */
  #isFlood({ client, weight }: T): boolean {
    return this.#shares.totalOf(client) > 2 * maxUsers * weight
  }
}

const waitedMsOf = ({ deadlineMs, timeoutMs }: Queued, nowMs: number): number => nowMs - (deadlineMs - timeoutMs)
const hasWaited = (entry: Queued, nowMs: number, part: number): boolean =>
  waitedMsOf(entry, nowMs) > part * entry.timeoutMs
