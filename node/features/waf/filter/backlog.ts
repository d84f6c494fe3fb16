/**
 * The requests that wait for an engine. Clients take turns, and requests that have waited long yield to newer ones: in
 * arrival order, overloaded engines would only get requests that time out during their inspection. Pure.
 */
import { ClientShares, type Holder } from '../../../base/fair-queue/client-shares.ts'

/** A request is late once less than this part of its time limit is left. */
const lateBelow = 0.8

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
  /** The requests not yet found late, by client, in the order of the clients' turns. */
  readonly #turns = new Map<string, Set<T>>()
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
    this.#turns.set(entry.client, (this.#turns.get(entry.client) ?? new Set<T>()).add(entry))
    this.#bytes += entry.bytes
  }

  delete(entry: T): void {
    if (!this.#entries.delete(entry)) return
    this.#shares.delete(entry)
    this.#leaveTurns(entry)
    this.#bytes -= entry.bytes
  }

  /** The request to inspect next. It is never one whose time is up. */
  next(nowMs: number): T | undefined {
    for (const ofClient of this.#turns.values()) {
      for (const entry of ofClient) {
        if (entry.deadlineMs - nowMs >= lateBelow * entry.timeoutMs) return entry
        this.#leaveTurns(entry)
      }
    }
    for (const entry of this.#entries) if (entry.deadlineMs > nowMs) return entry
    return undefined
  }

  /** Removes the result of `next`, and ends its client's turn. */
  take(entry: T): void {
    this.delete(entry)
    const ofClient = this.#turns.get(entry.client)
    if (this.#turns.delete(entry.client)) this.#turns.set(entry.client, ofClient!)
  }

  #leaveTurns(entry: T): void {
    const ofClient = this.#turns.get(entry.client)
    if (ofClient?.delete(entry) === true && ofClient.size === 0) this.#turns.delete(entry.client)
  }
}
