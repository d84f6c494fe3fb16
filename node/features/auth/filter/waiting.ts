/** Requests that are paused until their credentials can be checked. */
import { FairQueue } from '../../../base/fair-queue/fair-queue.ts'
import { Verdict, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { Gate } from './core/gate.ts'

/** In one queue of one worker. */
export const maxWaiting = 1024
const maxWaitMs = 10_000

export class Waiting {
  readonly client: string
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #gate: Gate
  readonly #sinceMs = performance.now()
  readonly #check: (exchange: FilterExchange, head: Head) => number

  /** @param check runs when it is the request's turn, and returns one of `Verdict` */
  constructor(exchange: FilterExchange, gate: Gate, check: (exchange: FilterExchange, head: Head) => number) {
    this.client = `${gate.provider} ${clientNameOf(exchange.client.addressText)}`
    this.#exchange = exchange
    this.#id = exchange.id
    this.#gate = gate
    this.#check = check
  }

  /** Does nothing if the request has ended meanwhile. */
  proceed(check = this.#check): void {
    const head = this.#exchange.pausedHead(this.#id)
    if (head !== undefined && check(this.#exchange, head) === Verdict.continue) this.#exchange.resume(this.#id)
  }

  get isOverdue(): boolean {
    return performance.now() - this.#sinceMs > maxWaitMs
  }

  refuse(): void {
    this.proceed((exchange) => this.#gate.deny(exchange, 'unavailable'))
  }
}

export class CheckQueue<Item extends Pick<Waiting, 'client' | 'isOverdue' | 'refuse'>> {
  readonly #queue = new FairQueue<Item>()

  get size(): number {
    return this.#queue.size
  }

  /** A full queue refuses the newest item of its largest user. @returns false: that is this item, and it is not told */
  add(item: Item): boolean {
    if (this.size >= maxWaiting) {
      const displaced = this.#queue.shares.newestAbove(this.#queue.shares.totalOf(item.client) + 1)
      if (displaced === undefined) return false
      this.#queue.delete(displaced)
      // Deferred: a reply may begin its connection's next request, which would overwrite the head being filtered.
      queueMicrotask(() => displaced.refuse())
    }
    this.#queue.add(item)
    return true
  }

  /** Refuses the overdue items that it passes. */
  next(): Item | undefined {
    while (this.#queue.first?.isOverdue) this.#queue.take()!.refuse()
    return this.#queue.take()
  }
}
