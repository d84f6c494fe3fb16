/** Requests that are paused until their credentials can be checked. */
import { Verdict, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { Gate } from './core/gate.ts'

/** In one queue of one worker. */
export const maxWaiting = 1024
const maxWaitMs = 10_000

export class Waiting {
  /** Requests of one lane take turns with those of other lanes. */
  readonly lane: string
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #gate: Gate
  readonly #sinceMs = performance.now()
  readonly #check: (exchange: FilterExchange, head: Head) => number

  /** @param check runs when it is the request's turn, and returns one of `Verdict` */
  constructor(exchange: FilterExchange, gate: Gate, check: (exchange: FilterExchange, head: Head) => number) {
    this.lane = `${gate.provider} ${clientNameOf(exchange.client.addressText)}`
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

/** A bounded queue that serves its lanes in turn, so that a client with many requests delays only itself. */
export class FairQueue<Item extends Pick<Waiting, 'lane' | 'isOverdue' | 'refuse'>> {
  readonly #lanes = new Map<string, Item[]>()
  size = 0

  /** A full queue refuses the newest item of its longest lane. @returns false: that is this item, and it is not told */
  add(item: Item): boolean {
    const own = this.#lanes.get(item.lane) ?? []
    let displaced: Item | undefined
    if (this.size >= maxWaiting) {
      let longest = own
      for (const lane of this.#lanes.values()) if (lane.length > longest.length) longest = lane
      if (longest.length <= own.length + 1) return false
      displaced = longest.pop()!
    } else this.size++
    own.push(item)
    this.#lanes.set(item.lane, own)
    // Deferred: a reply may begin its connection's next request, which would overwrite the head being filtered.
    if (displaced !== undefined) queueMicrotask(() => displaced.refuse())
    return true
  }

  /** Refuses the overdue items that it passes. */
  next(): Item | undefined {
    for (const [name, lane] of this.#lanes) {
      const item = lane.shift()!
      this.size--
      this.#lanes.delete(name)
      if (lane.length > 0) this.#lanes.set(name, lane)
      if (!item.isOverdue) return item
      item.refuse()
    }
    return undefined
  }
}
