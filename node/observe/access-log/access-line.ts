/**
 * Access log lines as bytes: JSON, Apache's common and combined formats, and HAProxy's default lines. A line is written
 * into one buffer, without strings or objects. Control characters, quotes and non-ASCII bytes are escaped, so that a
 * client cannot forge a line or a field. The time is an argument.
 */
import { haproxyCaptures, jsonFields, maxFurtherBytes, type FurtherField } from './further-fields.ts'

export type AccessFormat = 'json' | 'common' | 'combined' | 'haproxy'

/**
 * The logged parts of a request, copied from its head: they follow each other in `bytes`, each with its end offset.
 * Lives as long as the client's connection, and is reused for each request.
 */
export class RequestNote {
  bytes: Buffer = Buffer.alloc(0)
  methodEnd = 0
  targetEnd = 0
  hostEnd = 0
  refererEnd = 0
  userAgentEnd = 0
  requestIdEnd = 0
  traceIdEnd = 0
  /** The client's HTTP version. `minor` counts only for HTTP/1. */
  major = 1
  minor = 1
  /** The request is logged even if it succeeds. */
  sampled = false
  /** The request has tried a password or a token, so a 401 is a failed login and not only a challenge. */
  hasCredentials = false

  clear(): void {
    this.methodEnd = 0
    this.targetEnd = 0
    this.hostEnd = 0
    this.refererEnd = 0
    this.userAgentEnd = 0
    this.requestIdEnd = 0
    this.traceIdEnd = 0
  }

  /** Appends a part, at most `limit` bytes of it. @returns where it ends */
  append(at: number, source: Buffer, start: number, end: number, limit: number): number {
    const length = Math.min(limit, end - start)
    if (this.bytes.length < at + length) {
      const grown = Buffer.allocUnsafe(Math.max(512, (at + length) * 2))
      this.bytes.copy(grown, 0, 0, at)
      this.bytes = grown
    }
    const { bytes } = this
    if (length > 16) source.copy(bytes, at, start, start + length)
    else for (let i = 0; i < length; i++) bytes[at + i] = source[start + i]!
    return at + length
  }
}

/** A finished request, or tcp or udp session. Texts are bytes, empty if absent. Times are in milliseconds. */
export interface AccessRecord {
  /** Wall clock at the end, milliseconds since the epoch. */
  readonly atEpochMs: number
  /** `http`, or that of a session: `tcp`, `udp` … */
  readonly protocol: string
  readonly listener: Uint8Array
  readonly client: Uint8Array
  readonly route: Uint8Array
  readonly pool: Uint8Array
  readonly member: Uint8Array
  /** Undefined for sessions; without a method for requests that could not be read. */
  readonly note: RequestNote | undefined
  /** 0: the client got no response. */
  readonly status: number
  /** -1: it is not a gRPC call. */
  readonly grpcStatus: number
  readonly bytesIn: number
  readonly bytesOut: number
  readonly queueMs: number
  readonly connectMs: number
  /** Negative: there was no response. */
  readonly firstByteMs: number
  readonly totalMs: number
  /** '' when all went well. */
  readonly error: string
  /** The reference id of a refusal. */
  readonly reference?: Uint8Array | undefined
  readonly retries: number
  readonly tlsVersion: string
  readonly sni: string
  /** Needed by the `haproxy` format only. */
  readonly haproxy?: HaproxyFields | undefined
  readonly fields?: readonly FurtherField[] | undefined
}

/** A refused TLS handshake or, without a client, the number of those that were not logged. */
export interface RefusedHandshake {
  readonly protocol: 'tls' | 'quic'
  readonly client: string
  readonly clientPort: number
  readonly sni: string
  readonly error: string
  readonly cause: string
  readonly omitted?: number
}

/** The fields that only HAProxy's lines have. A timer is -1 if its stage was not reached. */
export interface HaproxyFields {
  readonly clientPort: number
  /** HAProxy's TR, Tw, Tc and Tr. */
  readonly requestMs: number
  readonly queueMs: number
  readonly connectMs: number
  readonly responseMs: number
  /** The two letters of the termination state. */
  readonly cause: string
  readonly stage: string
  /** HAProxy's actconn, feconn, beconn, srv_conn and backend_queue. */
  readonly nodeConnections: number
  readonly listenerConnections: number
  readonly poolConnections: number
  readonly memberConnections: number
  readonly queuePosition: number
}

/** Longest part that is logged of what a client sends: target; Referer, User-Agent and Host. */
export const maxTargetBytes = 2048
export const maxFieldBytes = 512
/** No line is longer: every byte of a client may take six (`\u00xx`), and the rest is names and numbers. */
export const maxLineBytes = 6 * (maxTargetBytes + 5 * maxFieldBytes) + maxFurtherBytes + 4096

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
const upperHex = Buffer.from('0123456789ABCDEF', 'latin1')
const hex = Buffer.from('0123456789abcdef', 'latin1')
/** Bytes that need no escaping in any format. */
const plain = new Uint8Array(256)
for (let byte = 0x20; byte < 0x7f; byte++) plain[byte] = byte === 0x22 || byte === 0x5c ? 0 : 1

/** The fixed parts of a line, as bytes, which are much faster to copy than strings. */
const Part = {
  listener: part('Z","listener":"'),
  client: part('","client":"'),
  method: part('","method":"'),
  host: part('","host":"'),
  target: part('","target":"'),
  version10: part('","httpVersion":"1.0'),
  version11: part('","httpVersion":"1.1'),
  version30: part('","httpVersion":"3.0'),
  version20: part('","httpVersion":"2.0'),
  grpcStatus: part(',"grpcStatus":'),
  status: part('","status":'),
  protocol: part('","protocol":"'),
  route: part(',"route":"'),
  pool: part(',"pool":"'),
  member: part(',"member":"'),
  bytesIn: part(',"bytesIn":'),
  bytesOut: part(',"bytesOut":'),
  queueMs: part(',"queueMs":'),
  connectMs: part(',"connectMs":'),
  firstByteMs: part(',"firstByteMs":'),
  totalMs: part(',"totalMs":'),
  retries: part(',"retries":'),
  error: part(',"error":"'),
  reference: part(',"reference":"'),
  requestId: part(',"requestId":"'),
  traceId: part(',"traceId":"'),
  tls: part(',"tls":"'),
  sni: part(',"sni":"'),
  referer: part(',"referer":"'),
  userAgent: part(',"userAgent":"'),
  dashes: part(' - - '),
  http10: part(' HTTP/1.0'),
  http11: part(' HTTP/1.1'),
  http30: part(' HTTP/3.0'),
  http20: part(' HTTP/2.0'),
  end: part('" '),
  open: part(' "'),
  between: part('" "'),
} as const

function part(text: string): Uint8Array {
  return Buffer.from(text, 'latin1')
}

export class AccessLines {
  readonly buffer: Buffer
  length = 0
  lines = 0
  /** The time of the current second in both spellings, made once a second. */
  #second = -1
  #iso: Uint8Array = Buffer.alloc(0)
  #clf: Uint8Array = Buffer.alloc(0)
  /** The same for HAProxy's lines, which have the local time at which a request began. */
  #startSecond = -1
  #start: Uint8Array = Buffer.alloc(0)

  constructor(buffer: Buffer) {
    this.buffer = buffer
  }

  /** Whether another line is sure to fit. */
  get room(): boolean {
    return this.buffer.length - this.length >= maxLineBytes
  }

  clear(): void {
    this.length = 0
    this.lines = 0
  }

  /** Adds a line; there must be room. */
  add(format: AccessFormat, record: AccessRecord): void {
    this.#setTime(record.atEpochMs)
    if (format === 'json') this.#json(record)
    else if (format === 'haproxy') this.#haproxy(record, record.haproxy!)
    else this.#common(record, format === 'combined')
    this.buffer[this.length++] = 0x0a
    this.lines++
  }

  /** The same for a handshake. Such lines are rare, so this makes strings. */
  addHandshake(format: AccessFormat, atEpochMs: number, listener: Uint8Array, line: RefusedHandshake): void {
    const { protocol, client, clientPort, sni, error, omitted } = line
    const cause = line.cause.slice(0, 100).replaceAll(/[^\w ./-]/g, '_')
    const text = `${error}: ${cause}${omitted === undefined ? '' : `, ${omitted} omitted`}`
    this.#setTime(atEpochMs)
    if (format === 'json') {
      this.#jsonStart(atEpochMs, listener, part(client))
      this.#text(`","protocol":"${protocol}","error":"${error}","cause":"${cause}"`)
      this.#field(Part.sni, part(sni), 0, Math.min(sni.length, maxFieldBytes))
      this.#text(omitted === undefined ? '}' : `,"omitted":${omitted}}`)
    } else if (format === 'haproxy') {
      this.#text(`${client || '-'}:${clientPort} `)
      this.#startTime(Math.floor(atEpochMs))
      this.#put(listener)
      this.#text(`/1: SSL handshake failure (${text})`)
    } else {
      this.#text(`${client || '-'} - - `)
      this.#put(this.#clf)
      this.#text(`${text}" - 0${format === 'combined' ? ' "-" "-"' : ''}`)
    }
    this.buffer[this.length++] = 0x0a
    this.lines++
  }

  #setTime(atEpochMs: number): void {
    const second = Math.floor(atEpochMs / 1000)
    if (second !== this.#second) {
      this.#second = second
      const iso = new Date(second * 1000).toISOString()
      this.#iso = Buffer.from(`{"time":"${iso.slice(0, 20)}`, 'latin1')
      this.#clf = Buffer.from(
        `[${iso.slice(8, 10)}/${months[Number(iso.slice(5, 7)) - 1]}/${iso.slice(0, 4)}:${iso.slice(11, 19)} +0000] "`,
        'latin1',
      )
    }
  }

  #jsonStart(atEpochMs: number, listener: Uint8Array, client: Uint8Array): void {
    this.#put(this.#iso)
    this.#threeDigits(Math.floor(atEpochMs) % 1000)
    this.#put(Part.listener)
    this.#put(listener)
    this.#put(Part.client)
    this.#put(client)
  }

  #json(record: AccessRecord): void {
    this.#jsonStart(record.atEpochMs, record.listener, record.client)
    const { note } = record
    if (note !== undefined && note.methodEnd > 0) {
      const { bytes } = note
      this.#put(Part.method)
      this.#escape(bytes, 0, note.methodEnd, true)
      this.#put(Part.host)
      this.#escape(bytes, note.targetEnd, note.hostEnd, true)
      this.#put(Part.target)
      this.#escape(bytes, note.methodEnd, note.targetEnd, true)
      if (note.major === 1) this.#put(note.minor === 0 ? Part.version10 : Part.version11)
      else this.#put(note.major === 2 ? Part.version20 : Part.version30)
    }
    if (record.protocol === 'http') {
      this.#put(Part.status)
      this.#number(record.status)
    } else {
      this.#put(Part.protocol)
      this.#text(record.protocol)
      this.#text('"')
    }
    if (record.grpcStatus >= 0) {
      this.#put(Part.grpcStatus)
      this.#number(record.grpcStatus)
    }
    this.#name(Part.route, record.route)
    this.#name(Part.pool, record.pool)
    this.#name(Part.member, record.member)
    this.#put(Part.bytesIn)
    this.#number(record.bytesIn)
    this.#put(Part.bytesOut)
    this.#number(record.bytesOut)
    if (record.queueMs > 0) {
      this.#put(Part.queueMs)
      this.#ms(record.queueMs)
    }
    if (record.connectMs > 0) {
      this.#put(Part.connectMs)
      this.#ms(record.connectMs)
    }
    if (record.firstByteMs >= 0) {
      this.#put(Part.firstByteMs)
      this.#ms(record.firstByteMs)
    }
    this.#put(Part.totalMs)
    this.#ms(record.totalMs)
    if (record.retries > 0) {
      this.#put(Part.retries)
      this.#number(record.retries)
    }
    if (record.error !== '') {
      this.#put(Part.error)
      this.#text(record.error)
      this.#text('"')
    }
    if (record.reference !== undefined) this.#name(Part.reference, record.reference)
    if (note !== undefined) {
      this.#field(Part.requestId, note.bytes, note.userAgentEnd, note.requestIdEnd)
      this.#field(Part.traceId, note.bytes, note.requestIdEnd, note.traceIdEnd)
    }
    if (record.tlsVersion !== '') {
      this.#put(Part.tls)
      this.#text(record.tlsVersion)
      this.#text('"')
    }
    if (record.sni !== '') {
      this.#put(Part.sni)
      this.#escapeText(record.sni)
      this.#text('"')
    }
    if (note !== undefined) {
      this.#field(Part.referer, note.bytes, note.hostEnd, note.refererEnd)
      this.#field(Part.userAgent, note.bytes, note.refererEnd, note.userAgentEnd)
    }
    if (record.fields !== undefined) this.#text(jsonFields(record.fields))
    this.buffer[this.length++] = 0x7d
  }

  #name(key: Uint8Array, name: Uint8Array): void {
    if (name.length === 0) return
    this.#put(key)
    this.#put(name)
    this.buffer[this.length++] = 0x22
  }

  #field(key: Uint8Array, bytes: Uint8Array, start: number, end: number): void {
    if (start === end) return
    this.#put(key)
    this.#escape(bytes, start, end, true)
    this.buffer[this.length++] = 0x22
  }

  #common(record: AccessRecord, combined: boolean): void {
    this.#put(record.client)
    this.#put(Part.dashes)
    this.#put(this.#clf)
    const { note } = record
    if (note === undefined || note.methodEnd === 0) this.#text(record.protocol === 'http' ? '-' : record.protocol)
    else {
      this.#escape(note.bytes, 0, note.methodEnd, false)
      this.buffer[this.length++] = 0x20
      this.#escape(note.bytes, note.methodEnd, note.targetEnd, false)
      this.#version(note)
    }
    this.#put(Part.end)
    if (record.status === 0) this.buffer[this.length++] = 0x2d
    else this.#number(record.status)
    this.buffer[this.length++] = 0x20
    this.#number(record.bytesOut)
    if (!combined) return
    this.#put(Part.open)
    this.#orDash(note, note?.hostEnd ?? 0, note?.refererEnd ?? 0)
    this.#put(Part.between)
    this.#orDash(note, note?.refererEnd ?? 0, note?.userAgentEnd ?? 0)
    this.buffer[this.length++] = 0x22
  }

  #version({ major, minor }: RequestNote): void {
    if (major === 1) this.#put(minor === 0 ? Part.http10 : Part.http11)
    else this.#put(major === 2 ? Part.http20 : Part.http30)
  }

  /** The line of `option httplog`, or for a session that of `option tcplog`. */
  #haproxy(record: AccessRecord, fields: HaproxyFields): void {
    const isHttp = record.protocol === 'http'
    this.#put(record.client)
    this.#text(':')
    this.#integer(fields.clientPort, ' ')
    this.#startTime(Math.floor(record.atEpochMs - record.totalMs))
    this.#put(record.listener)
    this.#text(record.tlsVersion === '' ? ' ' : '~ ')
    this.#put(record.pool.length === 0 ? record.listener : record.pool)
    this.#text(record.member.length === 0 ? '/<NOSRV>' : '/')
    this.#put(record.member)
    this.#text(' ')
    if (isHttp) this.#integer(fields.requestMs, '/')
    this.#integer(fields.queueMs, '/')
    this.#integer(fields.connectMs, '/')
    if (isHttp) this.#integer(fields.responseMs, '/')
    this.#integer(record.totalMs, ' ')
    if (isHttp) this.#integer(record.status || -1, ' ')
    this.#integer(record.bytesOut, isHttp ? ' - - ' : ' ')
    this.#text(fields.cause)
    this.#text(fields.stage)
    this.#text(isHttp ? '-- ' : ' ')
    this.#integer(fields.nodeConnections, '/')
    this.#integer(fields.listenerConnections, '/')
    this.#integer(fields.poolConnections, '/')
    this.#integer(fields.memberConnections, '/')
    // A member has no queue of its own.
    this.#integer(record.retries, ' 0/')
    this.#number(fields.queuePosition)
    if (!isHttp) return
    if (record.fields !== undefined) this.#text(haproxyCaptures(record.fields))
    this.#haproxyRequest(record)
  }

  #startTime(epochMs: number): void {
    const second = Math.floor(epochMs / 1000)
    if (second !== this.#startSecond) {
      this.#startSecond = second
      const [, month, day, year, clock] = new Date(epochMs).toString().split(' ')
      this.#start = part(`[${day}/${month}/${year}:${clock}.`)
    }
    this.#put(this.#start)
    this.#threeDigits(epochMs % 1000)
    this.#text('] ')
  }

  #haproxyRequest({ note, tlsVersion }: AccessRecord): void {
    if (note === undefined || note.methodEnd === 0) return this.#text(' "<BADREQ>"')
    const { bytes, methodEnd, targetEnd, hostEnd } = note
    this.#put(Part.open)
    this.#haproxyEscape(bytes, 0, methodEnd)
    this.#text(' ')
    if (note.major > 1 && hostEnd > targetEnd && bytes[methodEnd] === 0x2f) {
      this.#text(tlsVersion === '' ? 'http://' : 'https://')
      this.#haproxyEscape(bytes, targetEnd, hostEnd)
    }
    this.#haproxyEscape(bytes, methodEnd, targetEnd)
    this.#version(note)
    this.#text('"')
  }

  /** As `#XX`. Spaces too, because readers such as fail2ban search the whole line for fields. */
  #haproxyEscape(bytes: Uint8Array, start: number, end: number): void {
    const { buffer } = this
    let at = this.length
    for (let i = start; i < end; i++) {
      const byte = bytes[i]!
      if (byte > 0x20 && byte < 0x7f && byte !== 0x22 && byte !== 0x23) buffer[at++] = byte
      else {
        buffer[at++] = 0x23
        buffer[at++] = upperHex[byte >> 4]!
        buffer[at++] = upperHex[byte & 15]!
      }
    }
    this.length = at
  }

  /** Rounded down; -1 for any negative value. */
  #integer(value: number, separator: string): void {
    if (value < 0) this.#text('-1')
    else this.#number(value)
    this.#text(separator)
  }

  #orDash(note: RequestNote | undefined, start: number, end: number): void {
    if (note === undefined || start === end) this.buffer[this.length++] = 0x2d
    else this.#escape(note.bytes, start, end, false)
  }

  #put(bytes: Uint8Array): void {
    const { buffer, length: at } = this
    const { length } = bytes
    // Short: a loop costs less than a call into native code.
    if (length > 16) buffer.set(bytes, at)
    else for (let i = 0; i < length; i++) buffer[at + i] = bytes[i]!
    this.length = at + length
  }

  #text(text: string): void {
    const { buffer } = this
    let at = this.length
    for (let i = 0; i < text.length; i++) buffer[at++] = text.charCodeAt(i)
    this.length = at
  }

  #escape(bytes: Uint8Array, start: number, end: number, json: boolean): void {
    const { buffer } = this
    let at = this.length
    for (let i = start; i < end; i++) {
      const byte = bytes[i]!
      if (plain[byte] === 1) buffer[at++] = byte
      else at = escapeByte(buffer, at, byte, json)
    }
    this.length = at
  }

  /** `#escape` for JSON, without the buffer that a string would need. @param text one byte for each character */
  #escapeText(text: string): void {
    const { buffer } = this
    const end = Math.min(text.length, maxFieldBytes)
    let at = this.length
    for (let i = 0; i < end; i++) {
      const byte = text.charCodeAt(i) & 0xff
      if (plain[byte] === 1) buffer[at++] = byte
      else at = escapeByte(buffer, at, byte, true)
    }
    this.length = at
  }

  /** A whole number ≥ 0. */
  #number(value: number): void {
    const { buffer } = this
    const from = this.length
    if (value < 0x4000_0000) {
      // Fast path for numbers that fit 32-bit integer arithmetic.
      let rest = value | 0
      let at = from + (rest < 10 ? 1 : rest < 100 ? 2 : rest < 1000 ? 3 : digitsOf(rest))
      this.length = at
      do {
        const next = (rest / 10) | 0
        buffer[--at] = 0x30 + rest - next * 10
        rest = next
      } while (at > from)
      return
    }
    let rest = Math.floor(value)
    const digits = digitsOf(rest)
    for (let at = from + digits - 1; at >= from; at--) {
      const next = Math.floor(rest / 10)
      buffer[at] = 0x30 + (rest - next * 10)
      rest = next
    }
    this.length = from + digits
  }

  /** Milliseconds with three decimals. */
  #ms(value: number): void {
    const micros = Math.round(value * 1000)
    const whole = Math.floor(micros / 1000)
    const rest = micros - whole * 1000
    this.#number(whole)
    this.buffer[this.length++] = 0x2e
    this.#threeDigits(rest)
  }

  #threeDigits(value: number): void {
    this.buffer[this.length++] = 0x30 + ((value / 100) | 0)
    this.buffer[this.length++] = 0x30 + (((value / 10) | 0) % 10)
    this.buffer[this.length++] = 0x30 + (value % 10)
  }
}

function digitsOf(value: number): number {
  let digits = 1
  for (let power = 10; power <= value; power *= 10) digits++
  return digits
}

/** @returns the position after it */
function escapeByte(buffer: Buffer, from: number, byte: number, json: boolean): number {
  let at = from
  buffer[at++] = 0x5c
  if (json && (byte === 0x22 || byte === 0x5c)) {
    buffer[at++] = byte
    return at
  }
  if (json) {
    buffer[at++] = 0x75
    buffer[at++] = 0x30
    buffer[at++] = 0x30
  } else buffer[at++] = 0x78
  buffer[at++] = hex[byte >> 4]!
  buffer[at++] = hex[byte & 15]!
  return at
}
