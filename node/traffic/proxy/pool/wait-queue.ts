/**
 * The bounded queue of requests that wait for a connection slot. Within a class, clients take turns, and each client's
 * requests keep their order. Removal costs the same at any position. Pure: time is an argument.
 */
import { ClientShares, type Holder } from '../../../base/fair-queue/client-shares.ts'
import { LinkedList, type Entry } from '../shared/linked-list.ts'

export interface Ticket<T> extends Holder {
  readonly item: T
  readonly priority: number
  readonly deadlineMs: number
  /** Still in the queue. */
  waits: boolean
}

class PriorityClass<T> {
  readonly shares = new ClientShares<Ticket<T>>()
  /** The clients that have tickets, in the order of their turns. */
  readonly turns = new LinkedList<Holder>()
  readonly entries = new Map<string, Entry>()
}

export class WaitQueue<T> {
  /** Each is made at its first use. */
  readonly #classes: (PriorityClass<T> | undefined)[]
  #length = 0

  /** @param classes priorities are 0 (goes first) to `classes` − 1 */
  constructor(classes: number) {
    this.#classes = Array.from({ length: classes }, () => undefined)
  }

  get length(): number {
    return this.#length
  }

  /** Joins the queue. @returns undefined when it is full */
  add(item: T, client: string, priority: number, deadlineMs: number, maxLength: number): Ticket<T> | undefined {
    if (this.#length >= maxLength) return undefined
    const ticket: Ticket<T> = { item, client, priority, deadlineMs, waits: true }
    const { shares, turns, entries } = (this.#classes[priority] ??= new PriorityClass())
    if (!entries.has(client)) entries.set(client, turns.add({ client }))
    shares.set(ticket, 1)
    this.#length++
    return ticket
  }

  /** How many tickets a client has. */
  countOf(client: string): number {
    return this.#classes.reduce((sum, one) => sum + (one?.shares.totalOf(client) ?? 0), 0)
  }

  /** The newest ticket of the client with the most in a class, if it has more than `count` there. */
  newestAbove(count: number, priority: number): Ticket<T> | undefined {
    return this.#classes[priority]?.shares.newestAbove(count)
  }

  /** The next ticket to serve. */
  first(): Ticket<T> | undefined {
    for (const one of this.#classes)
      if (one?.turns.first !== undefined) return one.shares.oldestOf(one.turns.first.client)
    return undefined
  }

  /** Leaves the queue; does nothing for one that has left it already. @param isServed its client's turn ends */
  remove(ticket: Ticket<T>, isServed = false): void {
    if (!ticket.waits) return
    ticket.waits = false
    const { client, priority } = ticket
    const { shares, turns, entries } = this.#classes[priority]!
    shares.delete(ticket)
    this.#length--
    const hasMore = shares.totalOf(client) > 0
    if (hasMore && !isServed) return
    entries.get(client)!.remove()
    if (hasMore) entries.set(client, turns.add({ client }))
    else entries.delete(client)
  }

  /** Removes the items whose deadline has passed. @returns them, by class and arrival */
  expire(nowMs: number): T[] {
    const over: T[] = []
    for (const one of this.#classes) {
      for (const ticket of one?.shares.holders ?? []) {
        if (ticket.deadlineMs > nowMs) continue
        this.remove(ticket)
        over.push(ticket.item)
      }
    }
    return over
  }
}
