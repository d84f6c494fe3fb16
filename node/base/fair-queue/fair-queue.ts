/** A queue in which clients take turns, and each client's items keep their order. See README.md. Pure. */
import { ClientShares, type Holder } from './client-shares.ts'

/** Each waiting item of a client may be another user behind its address, up to this number. */
export const maxUsers = 64

/** A client's position in the ring of turns. */
class Turn {
  client = ''
  previous: Turn = this
  next: Turn = this
}

export class FairQueue<T extends Holder> {
  readonly #shares = new ClientShares<T>()
  /** For the limits and timeouts of the queue's owner. Each item counts 1. */
  readonly shares: Pick<ClientShares<T>, 'totalOf' | 'newestAbove' | 'holders'> = this.#shares
  readonly #turns = new Map<string, Turn>()
  #current: Turn | undefined
  /** The items that the current turn may still take; 0 before its first. */
  #remaining = 0
  #users = 0

  get size(): number {
    return this.#shares.total
  }

  /** The item that `take` returns. */
  get first(): T | undefined {
    return this.#current && this.#shares.oldestOf(this.#current.client)
  }

  /** The item must not be in the queue. */
  add(item: T): void {
    const count = this.#shares.totalOf(item.client)
    this.#shares.set(item, 1)
    if (count < maxUsers) this.#users++
    if (count > 0) return
    const turn = new Turn()
    this.#turns.set((turn.client = item.client), turn)
    turn.next = this.#current ??= turn
    turn.previous = turn.next.previous
    turn.previous.next = turn.next.previous = turn
  }

  take(): T | undefined {
    const item = this.first
    if (item === undefined) return undefined
    const users = Math.min(this.#shares.totalOf(item.client), maxUsers)
    this.#remaining ||= Math.max(1, Math.floor((users * this.#turns.size) / this.#users))
    if (--this.#remaining === 0) this.#current = this.#current!.next
    this.delete(item)
    return item
  }

  /** Removes an item without using its client's turn. @returns whether it was in the queue */
  delete(item: T): boolean {
    if (this.#shares.amountOf(item) === 0) return false
    this.#shares.delete(item)
    const count = this.#shares.totalOf(item.client)
    if (count < maxUsers) this.#users--
    if (count === 0) this.#unlink(this.#turns.get(item.client)!)
    return true
  }

  #unlink(turn: Turn): void {
    this.#turns.delete(turn.client)
    turn.previous.next = turn.next
    turn.next.previous = turn.previous
    if (turn !== this.#current) return
    this.#current = turn.next === turn ? undefined : turn.next
    this.#remaining = 0
  }
}
