/** A worker's connections to members, in every HTTP version, and the choice between the versions. */
import type { Head } from '../http/message/head.ts'
import type { Peer, RequestLine, Upstream, UpstreamOwner, Upstreams } from '../http/stream.ts'
import { MemberStream } from '../http1/member-stream.ts'
import { Http1Pool } from '../http1/member.ts'
import { Http2MemberStream } from '../http2/member-stream.ts'
import { Http2Pool } from '../http2/member.ts'
import type { Attempts } from '../pool/attempts.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { MemberProtocol } from '../route/member-protocol.ts'
import type { MemberPlan } from '../route/table.ts'
import type { Runtime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/error-codes.ts'

export class MemberPool implements Upstreams {
  readonly #runtime: Runtime
  readonly #http1: Http1Pool
  readonly #http2: Http2Pool

  constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.#http1 = new Http1Pool(runtime)
    this.#http2 = new Http2Pool(runtime)
  }

  create(protocol: number, owner: UpstreamOwner, attempts: Attempts, client: Peer, anonymous: boolean): Upstream {
    const runtime = this.#runtime
    const http2 = (useHttp1?: () => void): Http2MemberStream =>
      new Http2MemberStream(runtime, this.#http2, owner, attempts, client, anonymous, useHttp1)
    if (protocol === MemberProtocol.http2) return http2()
    const http1 = new MemberStream(runtime, this.#http1, owner, attempts, client, anonymous)
    return protocol === MemberProtocol.http1 ? http1 : new NegotiatedStream(http1, http2, this.#http2, attempts)
  }

  /** Closes idle connections to members that are not wanted any more. */
  keepOnly(wanted: (member: MemberPlan) => boolean): void {
    this.#http1.keepOnly(wanted)
    this.#http2.keepOnly(wanted)
  }

  closeAll(): void {
    this.#http1.closeAll()
    this.#http2.closeAll()
  }
}

/** Sends a request over HTTP/2 where the member takes it that way, and otherwise over HTTP/1.1. */
class NegotiatedStream implements Upstream {
  readonly relaysChunks = false
  readonly #http1: Upstream
  readonly #http2: Http2MemberStream
  readonly #pool: Http2Pool
  readonly #attempts: Attempts
  #current: Upstream
  #requiresHttp1 = false

  constructor(
    http1: Upstream,
    http2: (useHttp1: () => void) => Http2MemberStream,
    pool: Http2Pool,
    attempts: Attempts,
  ) {
    this.#current = this.#http1 = http1
    this.#http2 = http2(() => (this.#current = http1).reopen())
    this.#pool = pool
    this.#attempts = attempts
  }

  get cause(): string {
    return this.#current.cause
  }
  get stale(): boolean {
    return this.#current.stale
  }
  get unread(): boolean {
    return this.#current.unread
  }
  get wasReset(): boolean {
    return this.#current.wasReset
  }
  get refused(): boolean {
    return this.#current.refused
  }
  get rejected(): boolean {
    return this.#current.rejected
  }
  get reusable(): boolean {
    return this.#current.reusable
  }
  get isPrivate(): boolean {
    return this.#current.isPrivate
  }

  head(head: Head, last: boolean): void {
    // NTLM and Negotiate authenticate a connection, so it must not be shared. An extended CONNECT cannot have a body.
    this.#requiresHttp1 = head.signsIn || (head.upgrade && !last)
    // Encode for HTTP/1.1 first, because the HTTP/2 codec removes the fields of an upgrade.
    this.#http1.head(head, last)
    this.#http2.head(head, last)
  }

  requestLine(): RequestLine {
    return this.#http1.requestLine()
  }

  replaceValue(before: Buffer, after: Buffer): void {
    this.#http1.replaceValue(before, after)
    this.#http2.replaceValue(before, after)
  }

  open(reuse: boolean): boolean {
    const { member, pool } = this.#attempts
    const needsHttp1 = this.#requiresHttp1 || this.pinnedMember(pool) >= 0 || this.#pool.prefersHttp1(member)
    this.#http2.needsHttp1 = false
    this.#current = needsHttp1 ? this.#http1 : this.#http2
    return this.#current.open(reuse)
  }

  reopen(): void {
    if (this.#http2.needsHttp1) this.#current = this.#http1
    this.#current.reopen()
  }

  start(): void {
    this.#current.start()
  }
  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    return this.#current.data(bytes, start, end, last)
  }
  trailers(fields: Buffer): void {
    this.#current.trailers(fields)
  }
  reset(code: ErrorCode): void {
    this.#current.reset(code)
  }
  pinnedMember(pool: PoolRuntime | undefined): number {
    return this.#http1.pinnedMember(pool)
  }
  transfer(owner: UpstreamOwner, attempts: Attempts): boolean {
    return this.#http1.transfer(owner, attempts) && this.#http2.transfer(owner, attempts)
  }
  pause(): void {
    this.#current.pause()
  }
  resume(): void {
    this.#current.resume()
  }
  isIdle(sinceMs: number, nowMs: number, idleMs: number): boolean {
    return this.#current.isIdle(sinceMs, nowMs, idleMs)
  }
  release(): void {
    this.#current.release()
  }
  rest(): void {
    this.#http1.rest()
    this.#http2.rest()
  }
  close(): void {
    this.#http1.close()
    this.#http2.close()
  }
}
