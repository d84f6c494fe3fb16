/**
 * The bounded queue of requests that wait for a connection slot: ordered by class, then by arrival. Removal costs the
 * same at any position. Pure: time is an argument.
 */
import { ClientShares, type Holder } from '../shared/client-shares.ts'

/** A queue entry. Its neighbours are `undefined` at the ends of its class. */
export interface Ticket<T> extends Holder {
  readonly item: T
  readonly priority: number
  readonly deadlineMs: number
  before: Ticket<T> | undefined
  after: Ticket<T> | undefined
  /** Still in the queue. */
  waits: boolean
}

export class WaitQueue<T> {
  readonly #first: (Ticket<T> | undefined)[]
  readonly #last: (Ticket<T> | undefined)[]
  /** By class; made at its first use. */
  readonly #shares: (ClientShares<Ticket<T>> | undefined)[] = []
  #length = 0

  /** @param classes priorities are 0 (goes first) to `classes` − 1 */
  constructor(classes: number) {
    this.#first = Array.from({ length: classes }, () => undefined)
    this.#last = Array.from({ length: classes }, () => undefined)
  }

  get length(): number {
    return this.#length
  }

  /** Joins the queue at the end of its class. @returns undefined when it is full */
  add(item: T, client: string, priority: number, deadlineMs: number, maxLength: number): Ticket<T> | undefined {
    if (this.#length >= maxLength) return undefined
    const last = this.#last[priority]
    const ticket: Ticket<T> = { item, client, priority, deadlineMs, before: last, after: undefined, waits: true }
    if (last === undefined) this.#first[priority] = ticket
    else last.after = ticket
    this.#last[priority] = ticket
    const shares = (this.#shares[priority] ??= new ClientShares())
    shares.set(ticket, 1)
    this.#length++
    return ticket
  }

  /** How many tickets a client has. */
  countOf(client: string): number {
    return this.#shares.reduce((sum, shares) => sum + (shares?.totalOf(client) ?? 0), 0)
  }

  /** The newest ticket of the client with the most in a class, if it has more than `count` there. */
  newestAbove(count: number, priority: number): Ticket<T> | undefined {
    return this.#shares[priority]?.newestAbove(count)
  }

  /** The next ticket to serve. */
  first(): Ticket<T> | undefined {
    for (const ticket of this.#first) if (ticket !== undefined) return ticket
    return undefined
  }

  /** Leaves the queue; does nothing for one that has left it already. */
  remove(ticket: Ticket<T>): void {
    if (!ticket.waits) return
    ticket.waits = false
    const { before, after, priority } = ticket
    if (before === undefined) this.#first[priority] = after
    else before.after = after
    if (after === undefined) this.#last[priority] = before
    else after.before = before
    ticket.before = undefined
    ticket.after = undefined
    this.#shares[priority]!.delete(ticket)
    this.#length--
  }

  /** Removes the items whose deadline has passed. @returns them, in queue order */
  expire(nowMs: number): T[] {
    const over: T[] = []
    for (const first of this.#first) {
      let ticket = first
      while (ticket !== undefined) {
        const { after } = ticket
        if (ticket.deadlineMs <= nowMs) {
          this.remove(ticket)
          over.push(ticket.item)
        }
        ticket = after
      }
    }
    return over
  }
}
