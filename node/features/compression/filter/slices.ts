/**
 * Gives long responses their next slice of input in rotation, a few in each turn of the event loop. Turns must stay
 * short, because a new client needs several. Smaller slices for all at once would take over twice the CPU time.
 */
import { LinkedList, type Entry } from '../../../traffic/proxy/shared/linked-list.ts'

/** A turn gives out slices for half of the time that other work took before it, and at least for this long. */
const minTurnMs = 1

export interface SliceUser {
  /** The time that its last slice took. The next may be encoded only later, when its input arrives. */
  readonly sliceMs: number
  /** It must remove its entry. */
  beginSlice(): void
}

export class Slices {
  /** Time spent in encoders since the next turn was scheduled. */
  spentMs = 0
  /** An exact clock, in milliseconds. */
  now = (): number => performance.now()
  readonly #waiting = new LinkedList<SliceUser>()
  #isScheduled = false
  #scheduledMs = 0

  wait(user: SliceUser): Entry {
    this.#schedule()
    return this.#waiting.add(user)
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    this.#scheduledMs = this.now()
    this.spentMs = 0
    setImmediate(this.#onTurn)
  }

  readonly #onTurn = (): void => {
    const waiting = this.#waiting
    let leftMs = Math.max((this.now() - this.#scheduledMs - this.spentMs) / 2, minTurnMs)
    this.#isScheduled = false
    for (let count = waiting.size; count > 0 && leftMs > 0 && waiting.first !== undefined; count--) {
      leftMs -= waiting.first.sliceMs
      waiting.first.beginSlice()
    }
    if (waiting.size > 0) this.#schedule()
  }
}
