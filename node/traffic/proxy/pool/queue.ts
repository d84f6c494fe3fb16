/**
 * A worker's queues for pools whose members are all at their limits. A connection slot that is freed on any worker
 * wakes every worker with waiters. Those with the highest priority race for it, and the losers keep waiting. Within
 * a worker the order is that of `wait-queue.ts`.
 */
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Shared } from '../shared/memory.ts'
import { Priority, type QueuePlan } from '../route/filter-plan.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { WaitQueue, type Ticket } from './wait-queue.ts'

const classes = 3

const rankOf = (ticket: Ticket<Waiter> | undefined): number => (ticket === undefined ? 0 : classes - ticket.priority)

/** A request or connection in a queue. */
export interface Waiter {
  /** Tries to get a connection slot, and continues with it. @returns false: there is none yet */
  takeSlot(): boolean
  /** It has left the queue without a slot. */
  onQueueFailure(code: ErrorCode): void
  /** It has lost this ticket to another client, whose request is still being processed. */
  onDisplaced(ticket: Ticket<Waiter>): void
  /** Why waiting cannot help any more, or empty. */
  refusal(): ErrorCode | ''
}

/** A pool's queue in one table: its plan, and the waiters that began with that table. */
export class PoolQueue {
  readonly plan: QueuePlan
  readonly slot: number
  /** This worker's waiters. */
  readonly line = new WaitQueue<Waiter>(classes)
  /** Set during dispatch, once the next waiter of this queue has found no slot. */
  passed = false
  readonly #shared: Shared
  readonly #header: Uint8Array

  constructor(plan: QueuePlan, slot: number, shared: Shared) {
    this.plan = plan
    this.slot = slot
    this.#shared = shared
    this.#header = ascii(plan.priorityHeader)
  }

  /** Whether a request is queued for the pool on any worker. */
  get waits(): boolean {
    return this.#shared.waiting(this.slot) > 0
  }

  /** The class of a waiter: from the request's priority header if it has a valid one, else its route's. */
  priorityOf(ofRoute: number | undefined, head: Head | undefined): number {
    const field = this.#header.length === 0 || head === undefined ? -1 : head.find(this.#header)
    const value =
      field < 0 ? '' : head!.buffer.toString('latin1', head!.valueStart(field), head!.valueEnd(field)).toLowerCase()
    return value === 'high' || value === 'normal' || value === 'low' ? Priority[value] : (ofRoute ?? Priority.normal)
  }
}

export class Queues {
  readonly #shared: Shared
  /**
   * By pool slot: its queue in each table that still has waiters, oldest table first.
   * Waiters pick from the pool's current members, except after its removal or a change of its protocol (`pool-set.ts`).
   */
  readonly #queues = new Map<number, PoolQueue[]>()
  #length = 0
  #listening = false
  #serving = false
  #soon = false

  constructor(shared: Shared) {
    this.#shared = shared
  }

  /**
   * Joins the queue of a pool. If it is full, a client with more waiters loses one.
   * @returns the ticket, for `leave`; undefined: the queue is full
   */
  join(pool: PoolQueue, waiter: Waiter, client: string, priority: number, nowMs: number): Ticket<Waiter> | undefined {
    const { slot, plan, line } = pool
    let pools = this.#queues.get(slot)
    if (pools === undefined) this.#queues.set(slot, (pools = []))
    if (!pools.includes(pool)) pools.push(pool)
    // `maxLength` limits all queues of the pool together.
    let others = 0
    for (const other of pools) if (other !== pool) others += other.line.length
    const room = plan.maxLength - others
    const hasDisplaced = line.length >= room && this.#displace(pools, client, priority)
    const ticket = line.add(waiter, client, priority, nowMs + plan.timeoutMs, hasDisplaced ? Infinity : room)
    if (ticket === undefined) return undefined
    this.#length++
    this.#shared.addWaiting(slot, 1)
    this.#publishRank(slot)
    this.#listen()
    // A slot may be free that none of the other waiters could use.
    this.#serveSoon()
    return ticket
  }

  /** Removes a waiter of a larger user, from the lowest class up to `priority`. @returns false: there is none */
  #displace(pools: readonly PoolQueue[], client: string, priority: number): boolean {
    const wanted = pools.reduce((sum, { line }) => sum + line.countOf(client), 1)
    for (let lowest = classes - 1; lowest >= priority; lowest--) {
      for (const pool of pools) {
        const ticket = pool.line.newestAbove(wanted, lowest)
        if (ticket === undefined) continue
        this.leave(pool, ticket)
        ticket.item.onDisplaced(ticket)
        return true
      }
    }
    return false
  }

  /** Removes a waiter that has gone or was served. */
  leave(pool: PoolQueue, ticket: Ticket<Waiter>, isServed = false): void {
    if (!ticket.waits) return
    pool.line.remove(ticket, isServed)
    this.#left(pool.slot)
  }

  #left(slot: number): void {
    this.#length--
    this.#shared.addWaiting(slot, -1)
    this.#publishRank(slot)
  }

  #publishRank(slot: number): void {
    let rank = 0
    for (const { line } of this.#queues.get(slot) ?? []) rank = Math.max(rank, rankOf(line.first()))
    this.#shared.setQueueRank(slot, rank)
  }

  /** One promise for each wake-up, not for each request; none while the queues are empty. */
  #listen(): void {
    if (this.#listening || this.#length === 0) return
    const woken = this.#shared.placeFreed()
    this.#listening = true
    const wake = (): void => {
      this.#listening = false
      // Before dispatching, so that a slot that is freed meanwhile causes another wake-up.
      this.#listen()
      this.serve()
    }
    if (woken === undefined) setImmediate(wake)
    else void woken.then(wake)
  }

  #serveSoon(): void {
    if (this.#soon) return
    this.#soon = true
    setImmediate(() => {
      this.#soon = false
      this.serve()
    })
  }

  /** Gives free connection slots to waiters. */
  serve(): void {
    if (this.#length === 0 || this.#serving) return
    // Prevents re-entry: a waiter that is served may fail at once and free its slot.
    this.#serving = true
    for (const pools of this.#queues.values()) {
      for (let pool = nextOf(pools); pool !== undefined; pool = nextOf(pools)) {
        const ticket = pool.line.first()!
        if (!this.#shared.isOutranked(pool.slot, rankOf(ticket)) && ticket.item.takeSlot())
          this.leave(pool, ticket, true)
        else pool.passed = true
      }
      for (const pool of pools) pool.passed = false
    }
    this.#serving = false
    this.#forgetEmpty()
  }

  #forgetEmpty(): void {
    for (const [slot, pools] of this.#queues) {
      const left = pools.filter(({ line }) => line.length > 0)
      if (left.length === 0) this.#queues.delete(slot)
      else if (left.length < pools.length) this.#queues.set(slot, left)
    }
  }

  /** Times out waiters, and recovers from a missed wake-up. */
  sweep(nowMs: number): void {
    if (this.#length === 0) {
      if (this.#queues.size > 0) this.#forgetEmpty()
      return
    }
    this.serve()
    for (const pools of this.#queues.values()) {
      for (const pool of pools) {
        for (const waiter of pool.line.expire(nowMs)) {
          this.#left(pool.slot)
          waiter.onQueueFailure('queue-timeout')
        }
        for (let ticket = pool.line.first(); ticket !== undefined; ticket = pool.line.first()) {
          const code = ticket.item.refusal()
          if (code === '') break
          this.leave(pool, ticket)
          ticket.item.onQueueFailure(code)
        }
      }
    }
  }
}

/** The queue of the next waiter, by priority class; undefined: all queues are empty or were skipped. */
function nextOf(pools: readonly PoolQueue[]): PoolQueue | undefined {
  let next: PoolQueue | undefined
  let class_ = classes
  for (const pool of pools) {
    if (pool.passed) continue
    const ticket = pool.line.first()
    if (ticket === undefined || ticket.priority >= class_) continue
    next = pool
    class_ = ticket.priority
  }
  return next
}
