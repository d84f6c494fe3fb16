/** The values of a request's variables (`../../../config/values/variables.ts`), and templates that write them as bytes. */
import { parseTemplate, type VariableName } from '../../../config/values/variables.ts'
import { nameEnd, type Matcher } from '../route/matcher.ts'
import { valueKey } from '../pool/hash-key.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { ascii, copy, put } from './message/bytes.ts'
import type { Head } from './message/head.ts'
import type { Peer } from './stream.ts'
import type { RequestScope } from '../route/request-scope.ts'

/** No value is longer: a DNS name with a trailing dot and a port. A longer Host counts as empty. */
const maxValueBytes = 260

const http = ascii('http')
const https = ascii('https')

interface Ends {
  readonly client_port: Uint8Array
  readonly server_ip: Uint8Array
  readonly port: Uint8Array
}

interface Request {
  readonly action: { readonly matcher: Matcher }
  readonly client: Peer
  readonly route: number
  readonly variables: RequestVariables | undefined
}

/** All variables of a request, for a `TextTemplate`. `$request_id` needs a filter with `usesVariables`. */
export function scopeOf({ action, client, route, variables }: Request, head: Head | undefined): RequestScope {
  return action.matcher.scopeOf(head, client, route, variables)
}

/** The key of a pool with `hash.value`; undefined: it has no such setting, or the value is empty. */
export function hashValueOf(request: Request, { current }: PoolRuntime, head: Head): number | undefined {
  return valueKey(current.hashValue?.text(scopeOf(request, head)))
}

/** One for each client connection that needs it. It outlives the request's head, because responses use it too. */
export class RequestVariables {
  readonly #client: Peer
  /** The Host, then the request id. */
  readonly #bytes = Buffer.allocUnsafe(2 * maxValueBytes)
  /** The client's Host, if a rule has replaced it. */
  originalHost: string | undefined = undefined
  #nameEnd = 0
  #hostEnd = 0
  #idEnd = 0
  /** Read on first use: it costs system calls. */
  #ends: Ends | undefined

  constructor(client: Peer) {
    this.#client = client
  }

  /** Takes the values of a new request. @param head undefined: it could not be parsed */
  capture(head: Head | undefined): void {
    this.originalHost = head?.originalHost
    const isKept = head !== undefined && head.hostEnd - head.hostStart <= maxValueBytes
    this.#idEnd = this.#hostEnd = isKept ? copy(this.#bytes, 0, head.buffer, head.hostStart, head.hostEnd) : 0
    this.#nameEnd = nameEnd(this.#bytes, 0, this.#hostEnd)
  }

  /** Takes the Host that a rule has set. */
  updateHost(head: Head): void {
    const id = ascii(this.requestId)
    this.capture(head)
    this.setRequestId(id, id.length)
  }

  get requestId(): string {
    return this.#bytes.toString('latin1', this.#hostEnd, this.#idEnd)
  }

  setRequestId(id: Buffer, length: number): void {
    this.#idEnd = copy(this.#bytes, this.#hostEnd, id, 0, length)
  }

  /** @returns the position after the value */
  write(name: VariableName, target: Buffer, at: number): number {
    switch (name) {
      case 'client_ip':
        return put(target, at, this.#client.address)
      case 'scheme':
        return put(target, at, this.#client.secure ? https : http)
      case 'host':
        return copy(target, at, this.#bytes, 0, this.#nameEnd)
      case 'http_host':
        return copy(target, at, this.#bytes, 0, this.#hostEnd)
      case 'request_id':
        return copy(target, at, this.#bytes, this.#hostEnd, this.#idEnd)
      default:
        return put(target, at, (this.#ends ??= this.#readEnds())[name])
    }
  }

  #readEnds(): Ends {
    const { sourcePort, destination, destinationPort } = this.#client.connection.endpoints
    return {
      client_port: ascii(String(sourcePort)),
      server_ip: ascii(destination),
      port: ascii(String(destinationPort)),
    }
  }
}

/** A validated value with variables, prepared once. */
export class ByteTemplate {
  /** The most that `write` writes. */
  readonly maxBytes: number
  readonly #parts: readonly (Uint8Array | VariableName)[]

  constructor(text: string) {
    const template = parseTemplate(text)
    if (!template.ok) throw new Error(`a validated value ${template.error}`)
    this.#parts = template.parts.map((part) => ('text' in part ? ascii(part.text) : part.variable))
    this.maxBytes = this.#parts.reduce((sum, part) => sum + (typeof part === 'string' ? maxValueBytes : part.length), 0)
  }

  /** @returns the position after what was written */
  write(target: Buffer, from: number, variables: RequestVariables): number {
    let at = from
    for (const part of this.#parts)
      at = typeof part === 'string' ? variables.write(part, target, at) : put(target, at, part)
    return at
  }
}
