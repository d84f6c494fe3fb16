/**
 * A worker's queues for pools whose members are all at their limits. A connection slot that is freed on any worker
 * wakes every worker with waiters. Those with the highest priority race for it, and the losers keep waiting. Within
 * a worker the order is that of `wait-queue.ts`.
 *
 * The persistent clients of a member with a limit wait in a queue of that member, so that a slow member holds up only
 * its own clients. Between the queues of a pool, the higher priority goes first, and then the longer wait.
 */
import type { ErrorCode } from '../shared/error-codes.ts'
import { memberQueue, type Shared } from '../shared/memory.ts'
import { Priority, type QueuePlan } from '../route/filter-plan.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { WaitQueue, type Ticket } from './wait-queue.ts'

const classes = 3

const rankOf = (ticket: Ticket<Waiter> | undefined): number => (ticket === undefined ? 0 : classes - ticket.priority)

/** A request or connection in a queue. */
export interface Waiter {
  /** Tries to get a connection slot, and continues with it. @returns false: there is none yet; it may have moved */
  takeSlot(): boolean
  /** It has left the queue without a slot. */
  onQueueFailure(code: ErrorCode): void
  /** It has lost this ticket to another client, whose request is still being processed. */
  onDisplaced(ticket: Ticket<Waiter>): void
  /** Why waiting cannot help any more, or empty. */
  refusal(): ErrorCode | ''
}

/** The queue of a pool, or of one of its members, in one table: its plan, and the waiters that began with that table. */
export class PoolQueue {
  readonly plan: QueuePlan
  /** Of the pool. */
  readonly slot: number
  /** The pool's slot, or `memberQueue` of the member's. */
  readonly id: number
  /** This worker's waiters. */
  readonly line = new WaitQueue<Waiter>(classes)
  /** Set during dispatch, once the next waiter of this queue has found no slot. */
  passed = false
  readonly #shared: Shared
  readonly #header: Uint8Array
  #ofMembers: Map<number, PoolQueue> | undefined = undefined

  constructor(plan: QueuePlan, slot: number, shared: Shared, id = slot) {
    this.id = id
    this.plan = plan
    this.slot = slot
    this.#shared = shared
    this.#header = ascii(plan.priorityHeader)
  }

  /** Whether a request is queued for the pool on any worker. */
  get waits(): boolean {
    return this.#shared.waiting(this.slot) > 0
  }

  /** Whether one of them waits in this queue. */
  get hasWaiters(): boolean {
    return this.#shared.hasWaiters(this.id)
  }

  /** The queue of the pool's member with this slot. */
  ofMember(slot: number): PoolQueue {
    let queue = (this.#ofMembers ??= new Map()).get(slot)
    if (queue === undefined)
      this.#ofMembers.set(slot, (queue = new PoolQueue(this.plan, this.slot, this.#shared, memberQueue(slot))))
    return queue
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
   * By pool slot: its queues in each table that still have waiters, oldest table first.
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
    const { slot, id, plan, line } = pool
    // `maxLength` limits the queue's versions in all tables together.
    const versions = this.#enlist(pool).filter((other) => other.id === id)
    let others = 0
    for (const other of versions) if (other !== pool) others += other.line.length
    const room = plan.maxLength - others
    const hasDisplaced = line.length >= room && this.#displace(versions, client, priority)
    const ticket = line.add(waiter, client, priority, nowMs + plan.timeoutMs, hasDisplaced ? Infinity : room)
    if (ticket === undefined) return undefined
    this.#length++
    this.#shared.addWaiting(slot, 1)
    this.#publishRank(pool)
    this.#listen()
    // A slot may be free that none of the other waiters could use.
    this.#serveSoon()
    return ticket
  }

  /** Moves a waiter to another queue of its pool, even a full one. It keeps its deadline. @returns its new ticket */
  move(from: PoolQueue, ticket: Ticket<Waiter>, to: PoolQueue): Ticket<Waiter> {
    this.#enlist(to)
    from.line.remove(ticket)
    const moved = to.line.add(ticket.item, ticket.client, ticket.priority, ticket.deadlineMs, Infinity)!
    this.#publishRank(to)
    this.#publishRank(from)
    return moved
  }

  /** @returns all queues of its pool */
  #enlist(pool: PoolQueue): readonly PoolQueue[] {
    let pools = this.#queues.get(pool.slot)
    if (pools === undefined) this.#queues.set(pool.slot, (pools = []))
    if (!pools.includes(pool)) pools.push(pool)
    return pools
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
    this.#left(pool)
  }

  #left(pool: PoolQueue): void {
    this.#length--
    this.#shared.addWaiting(pool.slot, -1)
    this.#publishRank(pool)
  }

  #publishRank({ slot, id }: PoolQueue): void {
    let rank = 0
    for (const other of this.#queues.get(slot) ?? [])
      if (other.id === id) rank = Math.max(rank, rankOf(other.line.first()))
    this.#shared.setQueueRank(id, rank)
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
        if (!this.#isOutranked(pool, rankOf(ticket)) && ticket.item.takeSlot()) this.leave(pool, ticket, true)
        else pool.passed = ticket.waits
      }
      for (const pool of pools) pool.passed = false
    }
    this.#serving = false
    this.#forgetEmpty()
  }

  #isOutranked({ slot, id }: PoolQueue, rank: number): boolean {
    return this.#shared.isOutranked(slot, rank) || (id !== slot && this.#shared.isOutranked(id, rank))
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
          this.#left(pool)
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

/** The queue of the next waiter; undefined: all queues are empty or were skipped. */
function nextOf(pools: readonly PoolQueue[]): PoolQueue | undefined {
  let next: PoolQueue | undefined
  let best: Ticket<Waiter> | undefined
  for (const pool of pools) {
    const ticket = pool.passed ? undefined : pool.line.first()
    if (ticket === undefined || (best !== undefined && ticket.priority > best.priority)) continue
    // Deadlines show who came first only under one timeout. Otherwise the older table does.
    if (ticket.priority === best?.priority && (pool.plan !== next!.plan || ticket.deadlineMs >= best.deadlineMs))
      continue
    next = pool
    best = ticket
  }
  return next
}
