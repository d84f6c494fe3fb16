/**
 * Reads a probe's response as far as the check needs: the status and, if a body is expected, its first 16 KiB,
 * de-chunked. Text is matched literally, and a pattern once in linear time, so that no response can make the search
 * slow. Pure and incremental.
 */
import { healthMessages } from '../../../messages/en/health.ts'
import type { Message } from '../../../messages/message.ts'
import type { Regex } from '../../config/values/regex.ts'
import { maxBodyBytes } from './probe/expectation.ts'
import { StatusReader } from './status-line.ts'

export type AnswerResult =
  | { readonly kind: 'more' }
  /** `found`: whether the body has what is expected; true when nothing is. */
  | { readonly kind: 'answer'; readonly status: number; readonly found: boolean }
  /** `reason` describes the invalid response. */
  | { readonly kind: 'invalid'; readonly reason: Message }

const maxHeadBytes = 16 * 1024
const maxChunkLineBytes = 256
/** Data goes to the status reader in pieces of this size, because it drops bytes beyond its limit. */
const pieceBytes = 4096

const more: AnswerResult = { kind: 'more' }

/** The part of the response that is being read. */
type Part = 'status' | 'head' | 'body' | 'chunk-size' | 'chunk-data' | 'chunk-end'

export class AnswerReader {
  readonly #expectBody: string
  readonly #pattern: Regex | undefined
  readonly #wholeBodyStatus: number | undefined
  readonly #statusReader = new StatusReader()
  #part: Part = 'status'
  #status = 0
  /** Received but unparsed bytes, as Latin-1. */
  #text = ''
  #headBytes = 0
  /** The header field that was read last; a folded line may still continue it. */
  #lastField = ''
  #chunked = false
  /** Bytes of the body, or of the chunk, that are still to come; Infinity: until the connection ends. */
  #left = Infinity
  #body = ''

  /**
   * The body must contain `expectBody` (ASCII; empty: any) and match `pattern`. With neither, only status counts.
   * @param wholeBodyStatus the body of a response with this status is read in any case, for `wholeBody`
   */
  constructor(expectBody: string, pattern?: Regex, wholeBodyStatus?: number) {
    this.#wholeBodyStatus = wholeBodyStatus
    this.#expectBody = expectBody
    this.#pattern = pattern
  }

  /** The first 16 KiB of the body as Latin-1, if the response has `wholeBodyStatus`. */
  get wholeBody(): string | undefined {
    return this.#status === this.#wholeBodyStatus ? this.#body : undefined
  }

  /** The next bytes from the server. Not to be called again after anything but `more`. */
  push(data: Uint8Array): AnswerResult {
    let at = 0
    while (this.#part === 'status') {
      if (at >= data.length) return more
      const result = this.#statusReader.push(data.subarray(at, at + pieceBytes))
      at += pieceBytes
      if (result.kind === 'invalid') return result
      if (result.kind === 'more') continue
      if (this.#expectBody === '' && this.#pattern === undefined && result.status !== this.#wholeBodyStatus)
        return { kind: 'answer', status: result.status, found: true }
      this.#status = result.status
      this.#part = 'head'
      this.#text = this.#statusReader.rest
    }
    for (; at < data.length; at += pieceBytes) {
      const result = this.#add(data.subarray(at, at + pieceBytes))
      if (result.kind !== 'more') return result
    }
    return this.#read()
  }

  /** The connection has ended. */
  ended(): AnswerResult {
    if (this.#part === 'status') return { kind: 'invalid', reason: this.#statusReader.ended() }
    if (this.#part === 'body' && this.#left === Infinity) return this.#verdict()
    return { kind: 'invalid', reason: healthMessages.closedAfterStatus({ status: this.#status }) }
  }

  #add(piece: Uint8Array): AnswerResult {
    for (const byte of piece) this.#text += String.fromCharCode(byte)
    return this.#read()
  }

  #read(): AnswerResult {
    for (;;) {
      switch (this.#part) {
        case 'head': {
          const line = this.#line()
          if (line === undefined)
            return this.#text.length > maxHeadBytes ? invalid(healthMessages.headersTooLarge()) : more
          if ((this.#headBytes += line.length + 1) > maxHeadBytes) return invalid(healthMessages.headersTooLarge())
          // RFC 9112 §5.2: a line that starts with white space continues the field before it.
          if (line.startsWith(' ') || line.startsWith('\t')) {
            this.#lastField += ` ${line.trim()}`
            break
          }
          this.#field(this.#lastField)
          this.#lastField = line
          if (line === '') this.#part = this.#chunked ? 'chunk-size' : 'body'
          break
        }
        case 'chunk-size': {
          const line = this.#line()
          if (line === undefined)
            return this.#text.length > maxChunkLineBytes ? invalid(healthMessages.invalidChunkSize()) : more
          const match = /^[ \t]*0*([0-9A-Fa-f]{1,8})[ \t]*(?:;.*)?$/.exec(line)
          if (match === null) return invalid(healthMessages.invalidChunkSize())
          this.#left = Number.parseInt(match[1]!, 16)
          if (this.#left === 0) return this.#verdict()
          this.#part = 'chunk-data'
          break
        }
        case 'chunk-end': {
          const line = this.#line()
          if (line === undefined) return this.#text.length > 2 ? invalid(healthMessages.chunkTooLong()) : more
          if (line !== '') return invalid(healthMessages.chunkTooLong())
          this.#part = 'chunk-size'
          break
        }
        default: {
          const taken = this.#text.slice(0, Math.min(this.#left, maxBodyBytes - this.#body.length))
          this.#text = this.#text.slice(taken.length)
          this.#left -= taken.length
          // Search only where a match could include the new bytes.
          const from = Math.max(0, this.#body.length - this.#expectBody.length + 1)
          this.#body += taken
          if (
            (this.#pattern === undefined &&
              this.#status !== this.#wholeBodyStatus &&
              this.#body.includes(this.#expectBody, from)) ||
            this.#body.length >= maxBodyBytes
          )
            return this.#verdict()
          if (this.#left > 0) return more
          if (this.#part === 'body') return this.#verdict()
          this.#part = 'chunk-end'
        }
      }
    }
  }

  /** The next line without its line end; undefined if it is incomplete. */
  #line(): string | undefined {
    const end = this.#text.indexOf('\n')
    if (end < 0) return undefined
    const line = this.#text.slice(0, end)
    this.#text = this.#text.slice(end + 1)
    return line.endsWith('\r') ? line.slice(0, -1) : line
  }

  #field(line: string): void {
    const colon = line.indexOf(':')
    const name = line.slice(0, colon).toLowerCase()
    const value = line
      .slice(colon + 1)
      .trim()
      .toLowerCase()
    if (name === 'transfer-encoding' && value === 'chunked') this.#chunked = true
    else if (name === 'content-length' && /^([0-9]{1,15})(?:[ \t]*,[ \t]*\1)*$/.test(value))
      this.#left = Number.parseInt(value, 10)
  }

  #verdict(): AnswerResult {
    return {
      kind: 'answer',
      status: this.#status,
      found: this.#pattern === undefined ? this.#body.includes(this.#expectBody) : this.#matches(this.#pattern),
    }
  }

  /** Call only once the searched part of the body is complete, because the pattern may be anchored to its end. */
  #matches(pattern: Regex): boolean {
    const bytes = Uint8Array.from(this.#body, (char) => char.charCodeAt(0))
    return pattern.test(bytes, 0, bytes.length)
  }
}

function invalid(reason: Message): AnswerResult {
  return { kind: 'invalid', reason }
}
