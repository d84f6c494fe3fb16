/**
 * Fetches the rest of a body from a member when the disk fails during a response. The client gets it only if a strong
 * validator (RFC 9110 §8.8) shows that the body is the same; otherwise it is reset.
 */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { BodyPiece } from '../../../traffic/proxy/http/serving.ts'
import { Subrequest, type SubrequestHandler } from '../../../traffic/proxy/http/subrequest.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { conditionNames } from './policy/conditions.ts'
import { fieldsOf, valueOf, type FieldLine } from './policy/fields.ts'
import { describeSameBody, sendAgain } from './refetch.ts'
import type { CacheRules } from './rules.ts'
import { additionsOf } from './identity.ts'

export class ResumedBody implements SubrequestHandler {
  readonly #exchange: FilterExchange
  readonly #id: number
  readonly #rules: CacheRules
  readonly #stored: Head
  readonly #subrequest: Subrequest
  readonly #start: number
  readonly #end: number
  /** At most one read, or one HTTP/2 window. */
  readonly #pieces: Buffer[] = []
  /** In the whole body, of the member's next byte. */
  #position = 0

  /** @param stored with the length of the whole body, of which the client lacks `[start, end)` */
  constructor(exchange: FilterExchange, rules: CacheRules, stored: Head, start: number, end: number) {
    this.#exchange = exchange
    this.#id = exchange.id
    this.#rules = rules
    this.#stored = stored
    this.#start = start
    this.#end = end
    this.#subrequest = new Subrequest(rules.context, exchange.client, this)
  }

  send(request: Head): void {
    if (this.#stored.status !== 200 || !hasStrongValidator(fieldsOf(this.#stored)))
      return this.#exchange.fail('member-closed')
    if (additionsOf(this.#exchange, this.#rules)?.wholeQuery !== true) this.#rules.query?.removeUnlisted(request)
    request.removeAll(conditionNames.range)
    request.removeAll(conditionNames.ifRange)
    request.addLines(ascii(`Range: bytes=${this.#start}-${this.#end - 1}\r\n`))
    sendAgain(this.#exchange, this.#rules, this.#subrequest, request)
  }

  onHead(head: Head): void {
    const { contentLength } = this.#stored
    const range = `bytes ${this.#start}-${this.#end - 1}/${contentLength}`
    const isPart = head.status === 206 && valueOf(fieldsOf(head), 'content-range') === range
    const isWhole = head.status === 200 && (head.contentLength < 0 || head.contentLength === contentLength)
    if (isPart) this.#position = this.#start
    if (!(isPart || isWhole) || !describeSameBody(this.#stored, head)) this.#exchange.fail('member-closed')
  }

  onData(bytes: Buffer, start: number, end: number): void {
    const from = start + Math.max(0, this.#start - this.#position)
    const to = Math.min(end, start + this.#end - this.#position)
    this.#position += end - start
    this.#exchange.onProgress()
    if (from >= to) return
    this.#pieces.push(Buffer.from(bytes.subarray(from, to)))
    this.#exchange.continueServing(this.#id)
    if (this.#pieces.length > 0) this.#subrequest.pause()
  }

  onEnd(code: ErrorCode | ''): void {
    if (this.#position < this.#end) this.#exchange.fail(code || 'member-closed')
  }

  /** As `ServedResponse.read`. */
  read(piece: BodyPiece): boolean {
    if (this.#pieces.length === 0) this.#subrequest.resume()
    if (this.#pieces.length === 0) return false
    piece.bytes = this.#pieces.shift()!
    piece.start = 0
    piece.end = piece.bytes.length
    piece.last = this.#position >= this.#end && this.#pieces.length === 0
    return true
  }

  close(): void {
    this.#subrequest.cancel()
    this.#pieces.length = 0
  }
}

function hasStrongValidator(fields: readonly FieldLine[]): boolean {
  const timeOf = (name: string): number => Date.parse(valueOf(fields, name) ?? '')
  return valueOf(fields, 'etag')?.startsWith('"') ?? timeOf('last-modified') < timeOf('date')
}
