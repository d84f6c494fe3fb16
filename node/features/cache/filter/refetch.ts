/**
 * Completes the response of a client that followed an entry whose storing failed, by repeating the request. The client
 * gets the rest of the new body only if that begins with the bytes it already has; otherwise it is reset.
 */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { Head } from '../../../traffic/proxy/http/message/head.ts'
import { unpackHead } from '../../../traffic/proxy/http/message/packed-head.ts'
import type { BodyPiece } from '../../../traffic/proxy/http/serving.ts'
import { Subrequest, type SubrequestHandler } from '../../../traffic/proxy/http/subrequest.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import type { Origin } from './fill.ts'
import { memberKeyOf } from './member-key.ts'
import { removeValidators } from './policy/conditions.ts'
import { fieldsOf, valueOf } from './policy/fields.ts'
import type { CacheRules } from './rules.ts'
import { Cursor } from './store/blocks.ts'
import { Field } from './store/entries.ts'

/** The client has these from the first response, so they must be true of the second. */
const describingFields = ['etag', 'last-modified', 'content-type', 'content-encoding', 'content-digest']

const storedHead = new Head()
const nothing = Buffer.alloc(0)

export class Refetch implements SubrequestHandler {
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #origin: Origin
  readonly #subrequest: Subrequest
  readonly #cursor = new Cursor()
  /** At most one read, or one HTTP/2 window. */
  readonly #pieces: Buffer[] = []
  /** Pinned until the new body has passed it; then 0. */
  #entry: number
  /** Bytes that the client has, and the new body has not repeated yet. */
  #uncomparedBytes: number
  #hasEnded = false

  /** Takes over the caller's pin. */
  constructor(exchange: FilterExchange, origin: Origin, entry: number, sentBytes: number) {
    const { entries } = origin.cache.store
    this.#exchange = exchange
    this.#id = exchange.id
    this.#origin = origin
    this.#subrequest = new Subrequest(origin.rules.context, exchange.client, this)
    this.#entry = entry
    this.#uncomparedBytes = sentBytes
    entries.seek(this.#cursor, entry, entries.bodyOffset(entry))
  }

  send(request: Head): void {
    sendAgain(this.#exchange, this.#origin.rules, this.#subrequest, request)
  }

  onHead(head: Head): void {
    const entry = this.#entry
    const { store } = this.#origin.cache
    const { entries } = store
    unpackHead(storedHead, store.copyOf(entry, entries.headOffset(entry), entries.get(entry, Field.headBytes)), 0)
    const expectedBytes = entries.get(entry, Field.expectedBytes)
    const isSame =
      head.status === storedHead.status &&
      (expectedBytes < 0 || head.contentLength === expectedBytes) &&
      describeSameBody(storedHead, head)
    if (!isSame) this.#exchange.fail('member-closed')
  }

  onData(bytes: Buffer, start: number, end: number): void {
    const exchange = this.#exchange
    const repeated = Math.min(this.#uncomparedBytes, end - start)
    exchange.onProgress()
    if (!this.#origin.cache.store.blocks.equals(this.#cursor, bytes.subarray(start), repeated))
      return exchange.fail('member-closed')
    this.#uncomparedBytes -= repeated
    if (start + repeated === end) return
    this.#releaseEntry()
    this.#pieces.push(Buffer.from(bytes.subarray(start + repeated, end)))
    exchange.continueServing(this.#id)
    if (this.#pieces.length > 0) this.#subrequest.pause()
  }

  onEnd(code: ErrorCode | ''): void {
    if (code !== '' || this.#uncomparedBytes > 0) return this.#exchange.fail(code || 'member-closed')
    this.#hasEnded = true
    this.#exchange.continueServing(this.#id)
  }

  /** As `ServedResponse.read`. */
  read(piece: BodyPiece): boolean {
    if (this.#pieces.length === 0) this.#subrequest.resume()
    if (this.#pieces.length === 0 && !this.#hasEnded) return false
    piece.bytes = this.#pieces.shift() ?? nothing
    piece.start = 0
    piece.end = piece.bytes.length
    piece.last = this.#hasEnded && this.#pieces.length === 0
    return true
  }

  #releaseEntry(): void {
    this.#origin.cache.store.release(this.#entry)
    this.#entry = 0
  }

  close(): void {
    this.#subrequest.cancel()
    this.#releaseEntry()
    this.#pieces.length = 0
  }
}

/** Sends the request of a served response to a member, without its validators. A refusal fails the exchange. */
export function sendAgain(exchange: FilterExchange, rules: CacheRules, subrequest: Subrequest, request: Head): void {
  const { listener, runtime } = rules.context
  const pool = exchange.choosePool(request)
  removeValidators(request)
  if (listener.plan.via) request.via = runtime.viaFor(request)
  const options = { idleMs: exchange.action.serverIdleMs, key: pool && memberKeyOf(exchange, pool, request) }
  const refusal = pool === undefined ? 'no-route' : subrequest.send(pool, request, options)
  if (refusal !== '') exchange.fail(refusal)
}

export function describeSameBody(stored: Head, head: Head): boolean {
  const [before, now] = [fieldsOf(stored), fieldsOf(head)]
  return describingFields.every((name) => valueOf(before, name) === valueOf(now, name))
}
