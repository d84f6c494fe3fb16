/** A request of any HTTP version that waits, before its filters run, for a worker that is behind. */
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { giveUpMs, WorkQueue, type QueuedWork, type WorkTicket } from '../runtime/work-queue.ts'
import type { Exchange } from './exchange.ts'

/** Per listener and worker. Further requests start at once, which slows down the reading from clients. */
export const maxQueuedRequests = 20_000
/** A request that others have overtaken for this long is started in any case. */
const maxQueuedMs = 30_000

export class QueuedRequest implements QueuedWork {
  readonly #exchange: Exchange
  readonly #queue: WorkQueue
  readonly #ticket: WorkTicket

  /** @returns undefined: the queue is full */
  static enter(exchange: Exchange, listener: ListenerRuntime, runtime: Runtime): QueuedRequest | undefined {
    const queue = (listener.requests ??= new WorkQueue(runtime.requests))
    return queue.size < maxQueuedRequests ? new QueuedRequest(exchange, queue) : undefined
  }

  private constructor(exchange: Exchange, queue: WorkQueue) {
    this.#exchange = exchange
    this.#queue = queue
    this.#ticket = queue.enter(this, exchange.client.addressText)
    queue.wait(this.#ticket)
  }

  /** A client that leaves now has given up because of the wait. */
  get hasWaitedLong(): boolean {
    return this.#exchange.nowMs - this.#ticket.sinceMs >= giveUpMs
  }

  start(): void {
    const exchange = this.#exchange
    this.leave()
    exchange.client.activeMs = exchange.nowMs
    exchange.client.pauseRequest()
    exchange.resume(exchange.id)
  }

  evict(): void {
    this.#exchange.resetClient('client-closed')
  }

  /** The wait counts as queue time, and not as the member's. */
  leave(): void {
    this.#queue.leave(this.#ticket)
    this.#exchange.queued = undefined
    this.#exchange.chosenMs = performance.now()
  }

  sweep(nowMs: number): void {
    if (nowMs - this.#ticket.sinceMs >= maxQueuedMs) this.#queue.start(this.#ticket)
  }
}
