/**
 * The requests of one worker that wait for another request's response, which may be on any worker. A timer looks at the
 * claims while there are any: polling needs no message that a dying worker could fail to send.
 */
import { State } from './store/entries.ts'
import type { Store } from './store/store.ts'

const pollMs = 2

interface Group {
  readonly untilMs: number
  readonly waiters: Set<() => void>
}

export class WaitingRoom {
  readonly #store: Store
  /** By claim, on which each group has one pin. */
  readonly #groups = new Map<number, Group>()
  #timer: NodeJS.Timeout | undefined

  constructor(store: Store) {
    this.#store = store
  }

  /**
   * Calls `wake` once, when the claim has ended or at `untilMs` of `performance.now()`. It takes over the caller's pin.
   * @returns what cancels the call
   */
  add(claim: number, untilMs: number, wake: () => void): () => void {
    const known = this.#groups.get(claim)
    if (known !== undefined) this.#store.release(claim)
    const group = known ?? { untilMs, waiters: new Set() }
    this.#groups.set(claim, group)
    group.waiters.add(wake)
    this.#timer ??= setInterval(() => this.#poll(), pollMs)
    return () => void group.waiters.delete(wake)
  }

  #poll(): void {
    const store = this.#store
    const nowMs = performance.now()
    const ended = [...this.#groups].filter(
      ([claim, { untilMs, waiters }]) =>
        store.entries.state(claim) !== State.fetching ||
        nowMs >= untilMs ||
        waiters.size === 0 ||
        store.blocks.isRetired,
    )
    for (const [claim, { waiters }] of ended) {
      this.#groups.delete(claim)
      store.release(claim)
      for (const wake of waiters) wake()
    }
    if (this.#groups.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }
}
