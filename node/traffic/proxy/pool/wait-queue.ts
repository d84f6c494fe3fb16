/** The requests that wait for a connection slot: a fair queue for each priority class. Pure: time is an argument. */
import type { Holder } from '../../../base/fair-queue/client-shares.ts'
import { FairQueue } from '../../../base/fair-queue/fair-queue.ts'

export interface Ticket<T> extends Holder {
  readonly item: T
  readonly priority: number
  readonly deadlineMs: number
  /** Still in the queue. */
  waits: boolean
}

export class WaitQueue<T> {
  /** Each is made at its first use. */
  readonly #classes: (FairQueue<Ticket<T>> | undefined)[]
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
    const queue = (this.#classes[priority] ??= new FairQueue())
    queue.add(ticket)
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
    for (const one of this.#classes) if (one !== undefined && one.size > 0) return one.first
    return undefined
  }

  /** Leaves the queue; does nothing for one that has left it already. @param isServed it uses its client's turn */
  remove(ticket: Ticket<T>, isServed = false): void {
    if (!ticket.waits) return
    ticket.waits = false
    this.#length--
    const queue = this.#classes[ticket.priority]!
    if (isServed && queue.first === ticket) queue.take()
    else queue.delete(ticket)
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
