/** Reads a request's body for its scripts. The member still gets all of it. */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { Reservation } from './reservation.ts'
import { buffersFull, type WorkerScripts } from './worker-scripts.ts'

type Done = (result: string | Error) => void

export class RequestText {
  readonly #exchange: FilterExchange
  readonly #reservation: Reservation
  #done: Done | undefined

  constructor(exchange: FilterExchange, worker: WorkerScripts) {
    this.#exchange = exchange
    this.#reservation = worker.reservation(exchange)
  }

  /** @param done gets a RangeError if the body exceeds `maxBytes` */
  read(maxBytes: number, done: Done): void {
    if (this.#done !== undefined) throw new Error('the body is already being read')
    this.#done = done
    const onGrowth = (bytes: number): void => {
      const growth = bytes - this.#reservation.bytes
      if (this.#done === done && growth > 0 && !this.#reservation.grow(growth)) this.#settle(new Error(buffersFull))
    }
    const onBody = (body: Buffer, complete: boolean): void => {
      onGrowth(body.length)
      if (this.#done === done)
        this.#settle(complete ? body.toString() : new RangeError(`the request body exceeds ${maxBytes} bytes`))
    }
    // By then the exchange is paused, or `release` has been called.
    queueMicrotask(() => {
      if (this.#done === done) this.#exchange.collectBody(maxBytes, onBody, onGrowth)
    })
  }

  /** The scripts are done with the request. */
  release(): void {
    if (this.#done !== undefined) this.#settle(new Error('the request is no longer being handled'))
    this.#reservation.release()
  }

  #settle(result: string | Error): void {
    setImmediate(this.#done!, result)
    this.#done = undefined
  }
}
