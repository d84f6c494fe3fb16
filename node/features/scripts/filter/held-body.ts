/** A body that is collected for a script, within its own limit and the worker's. */
import type { Reservation } from './reservation.ts'
import { buffersFull } from './worker-scripts.ts'

const nothing = Buffer.alloc(0)

export class HeldBody {
  readonly #reservation: Reservation
  readonly #maxBytes: number
  #buffer: Buffer = nothing
  #length = 0

  constructor(reservation: Reservation, maxBytes: number) {
    this.#reservation = reservation
    this.#maxBytes = maxBytes
  }

  /** @returns why it does not fit; empty if it does */
  add(bytes: Buffer, start: number, end: number): string {
    const length = this.#length + end - start
    if (length > this.#maxBytes) return `the response body exceeds ${this.#maxBytes} bytes`
    if (length > this.#buffer.length) {
      const size = Math.min(this.#maxBytes, 2 * length)
      if (!this.#reservation.grow(size - this.#buffer.length)) return buffersFull
      this.#buffer = Buffer.concat([this.#buffer], size)
    }
    this.#length += bytes.copy(this.#buffer, this.#length, start, end)
    return ''
  }

  /** Returns the body, and releases its share of the worker's limit. */
  take(): Buffer {
    const body = this.#buffer.subarray(0, this.#length)
    this.#reservation.release()
    this.#buffer = nothing
    this.#length = 0
    return body
  }
}
