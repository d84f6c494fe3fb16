/** The waiting work of one share of a worker, and the order within that share. Pure. */
import { LinkedList, noEntry } from '../shared/linked-list.ts'

/**
 * For this long after a waiting client has given up, the newest go first. Otherwise all would be served just as they
 * give up.
 */
const newestFirstMs = 2000
/** A client that has waited this many times as long as those who gave up is patient. */
const patientFactor = 2

export class WaitingLine<T extends { readonly sinceMs: number }> {
  readonly tickets = new LinkedList<T>()
  /** Its position among the lines that take turns. */
  entry = noEntry
  /** The number of turns that it has had. */
  turns = 0
  #newestFirstUntilMs = -Infinity
  /** A moving average of how long clients waited before they gave up. */
  #patienceMs = 0

  hasWaitedSince(sinceMs: number): boolean {
    return (this.tickets.first?.sinceMs ?? Infinity) <= sinceMs
  }

  recordGiveUp(nowMs: number, waitedMs: number): void {
    this.#patienceMs = nowMs < this.#newestFirstUntilMs ? (this.#patienceMs + waitedMs) / 2 : waitedMs
    this.#newestFirstUntilMs = nowMs + newestFirstMs
  }

  /** The oldest ticket. While clients give up, it is the newest, but patient clients keep every second turn. */
  next(nowMs: number): T | undefined {
    const isOldestNext =
      nowMs >= this.#newestFirstUntilMs ||
      (this.turns % 2 === 0 && this.hasWaitedSince(nowMs - patientFactor * this.#patienceMs))
    return isOldestNext ? this.tickets.first : this.tickets.last
  }
}
