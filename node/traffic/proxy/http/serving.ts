/** A response that a filter serves in place of a member's, and the loop that pulls its body. */
import type { Exchange } from './exchange.ts'
import { Head, Method } from './message/head.ts'
import type { ErrorCode } from '../shared/error-codes.ts'

/** `[start, end)` of `bytes`, which may be shared memory. It is copied or sent before the next `read` or `release`. */
export interface BodyPiece {
  bytes: Buffer
  start: number
  end: number
  last: boolean
}

/** Takes body bytes from a memory file, without a copy. */
export interface FileSink {
  /** False with TLS, framing or a body filter. */
  readonly acceptsFiles: boolean
  /** The file's pages must not be overwritten afterwards. @returns the bytes taken, at least 1 */
  sendFile(file: number, position: number, length: number): number
}

export interface ServedResponse {
  /** The code under which it is counted and logged. Left out: none. */
  readonly code?: ErrorCode | undefined
  /**
   * Fills in the head, with `parseResponse` or `unpackHead` and then the overlay (`setStatus`, `setLength`, `add`).
   * It is called once, at once. Without a Content-Length, the body is sent as a stream of unknown length.
   */
  fillHead(head: Head): void
  /**
   * Sets every field of `piece` to the next part of the body, at most about 64 KiB. It is called only while the client
   * takes data, and never for HEAD, 204, 304 or a length of 0.
   * @param sink may be given the part instead; `piece` is then set to an empty one
   * @returns false: nothing is available yet; the filter calls `continueServing` or `fail` of the exchange later
   */
  read(piece: BodyPiece, sink: FileSink): boolean
  /** Called exactly once, however the exchange ends, before the `onFinish` hooks. */
  release(): void
}

/** After this many bytes in one go, the worker's other connections get a turn. */
const turnBytes = 1024 * 1024
/** So many bytes of a file count as one, because they are not copied. */
const fileDiscount = 4

const nothing = Buffer.alloc(0)
const servedHead = new Head()
const piece: BodyPiece = { bytes: nothing, start: 0, end: 0, last: false }

/** Belongs to one `Exchange`, and is reused with it. */
export class Serving implements FileSink {
  /** The response has body bytes that have not been read. */
  hasMore = false
  readonly #exchange: Exchange
  #response: ServedResponse | undefined
  /** The exchange id for which `pump` is running or scheduled; 0: none. */
  #pumping = 0
  /** Bytes since `pump` was called. */
  #sent = 0

  constructor(exchange: Exchange) {
    this.#exchange = exchange
  }

  /** @returns the head, valid until the worker serves another response */
  begin(response: ServedResponse): Head {
    const head = servedHead
    this.#response = response
    response.fillHead(head)
    const { status, contentLength } = head
    const isBodiless = status === 204 || status === 304
    head.chunked = contentLength < 0 && !isBodiless
    this.hasMore = !isBodiless && contentLength !== 0 && this.#exchange.method !== Method.head
    return head
  }

  /** Passes pieces on until the body ends, the client is full or the filter has nothing more. */
  pump(): void {
    const exchange = this.#exchange
    const { id } = exchange
    if (this.#pumping === id) return
    this.#pumping = id
    for (this.#sent = 0; exchange.id === id && this.hasMore && !exchange.responsePaused;) {
      if (this.#sent >= turnBytes) return void setImmediate(() => this.#nextTurn(id))
      if (!this.#response!.read(piece, this)) {
        if (exchange.id === id && this.hasMore) exchange.flush()
        break
      }
      const { bytes, start, end, last } = piece
      piece.bytes = nothing
      this.#sent += end - start
      this.hasMore = !last
      exchange.client.activeMs = exchange.nowMs
      exchange.data(bytes, start, end, last)
    }
    if (this.#pumping === id) this.#pumping = 0
  }

  get acceptsFiles(): boolean {
    return this.#exchange.client.acceptsFiles === true && !this.#exchange.hasResponseBodyFilter
  }

  sendFile(file: number, position: number, length: number): number {
    const sent = this.#exchange.client.sendFile!(file, position, length)
    this.#sent += Math.ceil(sent / fileDiscount)
    return sent
  }

  #nextTurn(id: number): void {
    if (this.#pumping === id) this.#pumping = 0
    if (this.#exchange.id === id) this.pump()
  }

  /** @returns `code`, or if that is empty the response's own */
  end(code: ErrorCode | ''): ErrorCode | '' {
    const response = this.#response
    this.#response = undefined
    this.hasMore = false
    response?.release()
    return code === '' ? (response?.code ?? '') : code
  }
}
