/** The start of a request body, held for a paused filter. Once a member is connected, it and the rest pass through. */
import { ascii } from './message/bytes.ts'
import { FieldKind, Head } from './message/head.ts'
import type { BodyStream, Downstream } from './stream.ts'

/** @param body within the limit; valid until the filter resumes or ends the exchange. @param complete the body ends */
export type BodyCallback = (body: Buffer, complete: boolean, hasTrailers: boolean) => void

/** Reports more body while the filter waits. It must not end or resume an exchange. @param bytes held now */
export type GrowthCallback = (bytes: number) => void

/** Takes a whole body from the client, and later takes the client's place as its sender. */
export interface BodyStore extends BodyStream {
  /** The exchange waits for the store, which has its own timeout and calls `resumeRequest` when it is ready. */
  readonly isBusy: boolean
  /** The body is streamed after all, and the client must wait until the stored part is sent. */
  readonly isFull?: boolean
  /** Called whenever `next` takes more. */
  sendTo(next: BodyStream): void
}

const nothing = Buffer.alloc(0)
const continueText = ascii('HTTP/1.1 100 Continue\r\n\r\n')
const continueHead = new Head(0)
continueHead.parseResponse(continueText, 0, continueText.length, 0)

/** Sends `100 Continue` if the client waits for it. The member then sees no expectation, and sends no second one. */
export function sendContinue(client: Downstream, request: Head): void {
  if (!request.expectContinue) return
  request.expectContinue = false
  for (let i = 0; i < request.count; i++) if (request.kinds[i] === FieldKind.expect) request.remove(i)
  client.head(continueHead, false)
}

export class CollectedBody implements BodyStream {
  store: BodyStore | undefined
  readonly #onEnough: () => void
  #limit = 0
  #callback: BodyCallback | undefined
  #onGrowth: GrowthCallback | undefined
  /** `[0, #length)`: exceeds the limit by at most one read of the client, or one HTTP/2 stream window. */
  #bytes: Buffer = nothing
  #length = 0
  #ended: boolean
  #trailers: Buffer | undefined
  #next: BodyStream | undefined

  /** @param onEnough stops the client; called just before a callback */
  constructor(hasBody: boolean, onEnough: () => void) {
    this.#ended = !hasBody
    this.#onEnough = onEnough
  }

  /** A filter waits for its callback. */
  get isWanted(): boolean {
    return this.#callback !== undefined
  }

  /** Bytes that have been read. */
  get length(): number {
    return this.#length
  }

  want(limit: number, callback: BodyCallback | undefined, onGrowth?: GrowthCallback): void {
    this.#onGrowth = onGrowth
    this.#limit = limit
    this.#callback = callback
  }

  /** Calls back if the body has ended or exceeds the limit. @returns whether it has */
  check(): boolean {
    const callback = this.#callback
    const exceeds = this.#length > this.#limit
    if (callback === undefined || !(exceeds || this.#ended)) return false
    this.#callback = undefined
    this.#onEnough()
    callback(this.#bytes.subarray(0, Math.min(this.#length, this.#limit)), !exceeds, (this.#trailers?.length ?? 0) > 0)
    return true
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (this.#next !== undefined) return this.#next.data(bytes, start, end, last)
    const length = this.#length + end - start
    if (length > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(last || length > this.#limit ? length : Math.min(this.#limit, 2 * length))
      this.#bytes.copy(grown, 0, 0, this.#length)
      this.#bytes = grown
    }
    bytes.copy(this.#bytes, this.#length, start, end)
    this.#length = length
    this.#ended = last
    if (!this.check() && this.isWanted) this.#onGrowth?.(length)
    return true
  }

  trailers(fields: Buffer): void {
    if (this.#next !== undefined) return this.#next.trailers(fields)
    this.#trailers = Buffer.from(fields)
    this.#ended = true
    this.check()
  }

  /** Passes on the held bytes, only once. @returns false: the rest must wait until `next` has drained */
  passTo(next: BodyStream): boolean {
    if (this.#next !== undefined) return true
    const bytes = this.#bytes
    const trailers = this.#trailers
    const last = this.#ended && trailers === undefined
    this.#next = next
    this.#bytes = nothing
    const flows = (this.#length === 0 && !last) || next.data(bytes, 0, this.#length, last)
    if (trailers !== undefined) next.trailers(trailers)
    return flows || this.#ended
  }
}
