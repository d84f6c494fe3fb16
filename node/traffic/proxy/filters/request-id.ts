/**
 * The request id and the W3C trace context (Trace Context Level 1, §3.2). A client's values are kept if they are
 * trusted and valid; missing ones are generated.
 */
import type { RequestNote } from '../../../observe/access-log/access-line.ts'
import { TraceCounters, type TraceOrigin } from '../../../observe/rings/span-queue.ts'
import { errorPagesOf } from '../http/error-pages.ts'
import type { FilterExchange, FilterFactory, ObservedExchange } from '../http/filter.ts'
import { ascii, copy } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { RequestTrace } from '../http/request-trace.ts'
import type { FiltersPlan } from '../route/filter-plan.ts'
import type { RandomWords } from '../telemetry/random-words.ts'
import { noteRequest } from '../telemetry/request-note.ts'
import { removeTrailers } from './core/trailers.ts'

const maxTrustedIdBytes = 128

const traceparentName = ascii('traceparent')
const tracestateName = ascii('tracestate')
/** Lookup tables for the two hexadecimal digits of a byte. */
const highDigit = ascii(Array.from({ length: 256 }, (_, byte) => (byte >> 4).toString(16)).join(''))
const lowDigit = ascii(Array.from({ length: 256 }, (_, byte) => (byte & 15).toString(16)).join(''))

export const requestId: FilterFactory = (context) => {
  const { runtime, listener } = context
  const { filters: plan } = listener.plan
  if (plan.requestId === undefined && plan.traceShare === undefined) return undefined
  const { notes } = listener.observer.ofRoute(context.route)
  const ids = new RequestIds(plan, runtime.observers.random)
  const onArrival = (exchange: ObservedExchange, head: Head | undefined): void => {
    if (exchange.reroutes > 0) return exchange.variables?.setRequestId(ids.id, ids.recall(head!))
    ids.assign(exchange, head)
    exchange.variables?.setRequestId(ids.id, ids.idLength)
    if (head === undefined && notes) exchange.note = noteRequest(undefined, false)
    if (exchange.note !== undefined) ids.note(exchange.note)
  }
  const requestBody = removeTrailers([
    ...(plan.requestId === undefined ? [] : [ids.lowerName]),
    ...(plan.traceShare === undefined ? [] : [traceparentName, tracestateName]),
  ])
  const usesVariables = errorPagesOf(context).hasRequestId
  if (plan.requestId?.respond !== true) return { usesVariables, onArrival, requestBody }
  // The id is read back from the access-log record, which lives until the response.
  const addId = ({ note }: FilterExchange, head: Head): void => {
    head.removeAll(ids.lowerName)
    if (note !== undefined) head.add(ids.name, note.bytes, note.userAgentEnd, note.requestIdEnd)
  }
  return { usesVariables, onArrival, requestBody, onResponseHead: addId, onLocalReply: addId }
}

/** The request id and trace id of the latest request. */
class RequestIds {
  readonly name: Uint8Array
  readonly lowerName: Uint8Array
  readonly id = Buffer.alloc(maxTrustedIdBytes)
  idLength = 0
  readonly #random: RandomWords
  readonly #trust: boolean
  readonly #traceShare: number | undefined
  /** Whether a sampled request is within its limit per second; undefined: spans are not exported. */
  readonly #admit: ((origin: TraceOrigin) => boolean) | undefined
  /** The trace id is at `[3, 35)`. */
  readonly #traceparent = ascii(`00-${'0'.repeat(32)}-${'0'.repeat(16)}-00`)

  constructor({ requestId: plan, traceShare, spans }: FiltersPlan, random: RandomWords) {
    this.name = ascii(plan?.header ?? '')
    this.lowerName = ascii((plan?.header ?? '').toLowerCase())
    this.#random = random
    this.#trust = plan?.trust ?? false
    this.#traceShare = traceShare
    if (spans === undefined) return
    const counters = new TraceCounters(spans.queue.counters)
    this.#admit = (origin) => counters.admit(origin, spans.perSecond[origin], Date.now())
  }

  /** Reads the ids from a request, or generates and adds them. @param head undefined: it could not be parsed */
  assign(exchange: ObservedExchange, head: Head | undefined): void {
    const isNew = this.name.length > 0 && (head === undefined || !this.#readId(head))
    if (isNew) {
      this.#hex(this.id, 0, 4)
      this.idLength = 32
      head?.add(this.name, this.id, 0, 32)
    }
    if (this.#traceShare === undefined) return
    const value = this.#traceparent
    if (head !== undefined && this.#readTrace(head)) {
      // A request that is not recorded keeps its context, so that the member's parent is the client's span.
      if (this.#admit !== undefined && isOddDigit(value[54]!) && this.#admit('client'))
        exchange.trace = new RequestTrace(exchange, head, value, true, this.#random)
      return
    }
    if (isNew) for (let i = 0; i < 32; i++) value[3 + i] = this.id[i]!
    else this.#hex(value, 3, 4)
    if (head === undefined) return
    const sampled = this.#random.next() < this.#traceShare * 0x1_0000_0000 && (this.#admit?.('new') ?? true)
    value[53] = 0x30
    value[54] = sampled ? 0x31 : 0x30
    this.#hex(value, 36, 1)
    // A parent id of zeros is not valid.
    putHex(value, 44, this.#random.next() | 1)
    if (sampled && this.#admit !== undefined)
      exchange.trace = new RequestTrace(exchange, head, value, false, this.#random)
    else head.add(traceparentName, value)
  }

  /** Reads the id that `assign` has given to a request into `id`. @returns its length */
  recall(head: Head): number {
    const line = head.findAdded(this.lowerName)
    if (line >= 0) return head.added.copy(this.id, 0, line + this.name.length + 2, head.addedLineEnd(line) - 2)
    const field = head.find(this.lowerName)
    return field < 0 ? 0 : head.buffer.copy(this.id, 0, head.valueStart(field), head.valueEnd(field))
  }

  /** @returns false: the request has no id that can be kept */
  #readId(head: Head): boolean {
    const first = head.findAnySpelling(this.lowerName)
    if (first < 0) return false
    const field = head.find(this.lowerName, first)
    for (let other = first; other >= 0; other = head.findAnySpelling(this.lowerName, other + 1))
      if (other !== field) head.remove(other)
    if (field < 0) return false
    const start = head.valueStart(field)
    const end = head.valueEnd(field)
    const isValid = end > start && end - start <= maxTrustedIdBytes && isPrintable(head.buffer, start, end)
    if (this.#trust && isValid && head.find(this.lowerName, field + 1) < 0) {
      this.idLength = copy(this.id, 0, head.buffer, start, end)
      return true
    }
    head.removeAll(this.lowerName)
    return false
  }

  /** @returns false: the request has no valid trace context */
  #readTrace(head: Head): boolean {
    const field = head.find(traceparentName)
    if (field >= 0 && head.find(traceparentName, field + 1) < 0) {
      const start = head.valueStart(field)
      if (isTraceparent(head.buffer, start, head.valueEnd(field))) {
        copy(this.#traceparent, 3, head.buffer, start + 3, start + 55)
        return true
      }
    }
    // An invalid context is discarded together with its state (§3.3).
    if (field >= 0) head.removeAll(traceparentName)
    head.removeAll(tracestateName)
    return false
  }

  #hex(target: Uint8Array, at: number, words: number): void {
    for (let word = 0; word < words; word++) putHex(target, at + word * 8, this.#random.next())
  }

  /** Appends both ids to the access-log record. */
  note(note: RequestNote): void {
    note.requestIdEnd = note.append(note.userAgentEnd, this.id, 0, this.idLength, maxTrustedIdBytes)
    note.traceIdEnd = note.append(note.requestIdEnd, this.#traceparent, 3, this.#traceShare === undefined ? 3 : 35, 32)
  }
}

/** Writes a 32-bit word as eight hexadecimal digits. */
function putHex(target: Uint8Array, from: number, word: number): void {
  for (let byte = 0; byte < 4; byte++) {
    const value = (word >>> (24 - 8 * byte)) & 255
    target[from + 2 * byte] = highDigit[value]!
    target[from + 2 * byte + 1] = lowDigit[value]!
  }
}

/** @param digit a lower-case hexadecimal digit */
function isOddDigit(digit: number): boolean {
  return ((digit <= 0x39 ? digit : digit - 0x57) & 1) === 1
}

function isPrintable(buffer: Buffer, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (buffer[i]! <= 0x20 || buffer[i]! > 0x7e) return false
  return true
}

/** `00-<32 hex>-<16 hex>-<2 hex>`, ids not all zero; a higher version may continue after another hyphen (§4). */
function isTraceparent(buffer: Buffer, start: number, end: number): boolean {
  const length = end - start
  if (length < 55) return false
  let idBits = 0
  let parentBits = 0
  for (let i = 0; i < 55; i++) {
    const byte = buffer[start + i]!
    if (i === 2 || i === 35 || i === 52) {
      if (byte !== 0x2d) return false
      continue
    }
    if (!((byte >= 0x30 && byte <= 0x39) || (byte >= 0x61 && byte <= 0x66))) return false
    if (i > 2 && i < 35) idBits |= byte ^ 0x30
    else if (i > 35 && i < 52) parentBits |= byte ^ 0x30
  }
  if (idBits === 0 || parentBits === 0) return false
  const version0 = buffer[start] === 0x30 && buffer[start + 1] === 0x30
  if (buffer[start] === 0x66 && buffer[start + 1] === 0x66) return false
  return length === 55 || (!version0 && buffer[start + 55] === 0x2d)
}
