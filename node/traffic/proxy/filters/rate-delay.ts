/** Holds the requests that a rate limit with `delayAfter` has admitted for a later time. */
import { ClientShares } from '../../../base/fair-queue/client-shares.ts'
import { ExchangeSlot } from '../http/exchange-slot.ts'
import type { FilterExchange } from '../http/filter.ts'
import type { Runtime, Timed } from '../runtime/runtime.ts'
import { clientNameOf } from '../shared/client-name.ts'
import type { Entry } from '../shared/linked-list.ts'

/** For all limits of a worker. A client that chooses its keys is not bounded by `burst`. */
export const maxDelayedRequests = 4096

const sharesByWorker = new WeakMap<Runtime, ClientShares<DelayedRequest>>()
const delayed = new ExchangeSlot<DelayedRequest>()

class DelayedRequest implements Timed {
  readonly client: string
  readonly #refuse: () => void
  readonly #exchange: FilterExchange
  readonly #runtime: Runtime
  readonly #timer: NodeJS.Timeout
  readonly #timed: Entry

  constructor(runtime: Runtime, exchange: FilterExchange, client: string, delayMs: number, refuse: () => void) {
    this.client = client
    this.#refuse = refuse
    this.#exchange = exchange
    this.#runtime = runtime
    this.#timed = runtime.timed.add(this)
    const { id } = exchange
    this.#timer = setTimeout(() => {
      this.end()
      // Later limits must not count the request in the past.
      exchange.chosenMs = performance.now()
      exchange.onProgress()
      exchange.resume(id)
    }, Math.ceil(delayMs))
  }

  /** The delay is not the client's idle time. */
  sweep(): void {
    this.#exchange.onProgress()
  }

  evict(): void {
    this.end()
    const { id } = this.#exchange
    // The reply may start a pipelined request, which would overwrite the head that is being filtered now.
    queueMicrotask(() => {
      if (this.#exchange.pausedHead(id) !== undefined) this.#refuse()
    })
  }

  end(): void {
    clearTimeout(this.#timer)
    this.#timed.remove()
    sharesByWorker.get(this.#runtime)!.delete(this)
    delayed.set(this.#exchange, undefined)
  }
}

/**
 * Resumes the exchange after the delay. The filter calls `cancelDelay` in `onFinish`.
 * @param refuse ends the exchange, now or later, if the worker is full and its client has the most delayed requests
 * @returns false if it was refused now
 */
export function delayRequest(runtime: Runtime, exchange: FilterExchange, delayMs: number, refuse: () => void): boolean {
  let shares = sharesByWorker.get(runtime)
  if (shares === undefined) sharesByWorker.set(runtime, (shares = new ClientShares()))
  const client = clientNameOf(exchange.client.addressText)
  if (shares.total >= maxDelayedRequests) {
    const evicted = shares.newestAbove(shares.totalOf(client) + 1)
    if (evicted === undefined) {
      refuse()
      return false
    }
    evicted.evict()
  }
  const request = new DelayedRequest(runtime, exchange, client, delayMs, refuse)
  shares.set(request, 1)
  delayed.set(exchange, request)
  return true
}

export function cancelDelay(exchange: FilterExchange): void {
  delayed.get(exchange)?.end()
}
