/**
 * A client's HTTP/1.1 connection: reads one request after the other, strictly, and gives each to its exchange (`../http/exchange.ts`);
 * answers itself what cannot go on; ends so that nothing is lost. The object lives as long as the connection; nothing is
 * allocated per request but what the kernel did not take.
 */
import { ListenerField, type ErrorCode } from '../shared/memory.ts'
import { noEntry } from '../shared/linked-list.ts'
import type { ListenerRuntime, Runtime, Timed } from '../runtime/runtime.ts'
import { SlowPeer } from '../transport/slow-peer.ts'
import { Tunnel } from '../tcp/tunnel.ts'
import { certificateFields } from '../tls/client-certificate.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'
import { Body, Framing } from './body.ts'
import { ascii, find } from '../http/message/bytes.ts'
import type { Action } from '../http/action.ts'
import type { SourceKey } from '../runtime/admission.ts'
import { type Answer, codeOfFault } from '../http/message/errors.ts'
import { Exchange } from '../http/exchange.ts'
import { Phase, type ExchangeClient } from '../http/exchange-client.ts'
import { refusedPath } from '../route/matcher.ts'
import { HeadScanner, Method, type Head } from '../http/message/head.ts'
import type { MemberPool } from './member.ts'
import { PendingBytes } from './pending.ts'

/** Where the request is. */
const Request = { idle: 0, head: 1, body: 2, complete: 3 } as const

/** Pipelined bytes kept while an exchange goes on; more waits in the kernel. */
const maxPendingBytes = 64 * 1024
/** After an early answer: how long the rest of a request is read and thrown away, so that the answer is not lost to a reset. */
const lingerMs = 2000

/** What a client has sent is here by then. */
const betweenRequestsMs = 10
/** What has taken so long already is not over in a moment. */
const longRequestMs = 1000

const crlfcrlf = ascii('\r\n\r\n')

export class HttpClient implements ConnectionOwner, ExchangeClient, Timed {
  #timed = noEntry
  readonly connection: Connection
  readonly address: Uint8Array
  readonly port: number
  readonly secure: boolean
  readonly certificateFields: Uint8Array | undefined
  lastExchange = false
  congested = false
  activeMs: number

  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #gone: () => void
  readonly #exchange: Exchange

  #request: number = Request.idle
  readonly #body = new Body()
  /** Bytes of data that a chunked body may still have; -1: it has no limit. */
  #bodyAllowance = -1
  /** Of the request, for answers of Haechi's own. */
  #method = 0
  #minor = 1

  /** Bytes received and not yet used: part of a head, a body before its member is connected, the next request. */
  readonly #pending = new PendingBytes()
  readonly #scanner = new HeadScanner()
  #paused = false
  /** The client has sent its last byte. */
  #clientEnded = false
  /** It has said that its last request is the last one, which has no body, and nothing came behind it: nothing more will. */
  #silent = false
  /** The one empty line that is ignored before a request has been. */
  #emptyLine = false

  #headSinceMs: number
  #slow: SlowPeer | undefined
  #lingering = false
  /** Ended between two requests, by `finish`. */
  #dismissed = false
  #tunnel: Tunnel | undefined
  #finished = false
  /** Bytes are being used that are in no other place: more requests may be among them. */
  #isUsing = false
  /** Whom it counts for in rate limits, once one has asked. */
  #source: SourceKey | undefined

  constructor(
    runtime: Runtime,
    listener: ListenerRuntime,
    members: MemberPool,
    connection: Connection,
    port: number,
    gone: () => void,
  ) {
    this.#runtime = runtime
    this.#listener = listener
    this.connection = connection
    this.port = port
    this.#gone = gone
    this.address = ascii(connection.remoteAddress)
    const { tls } = connection
    this.secure = tls !== undefined
    this.certificateFields =
      tls !== undefined && listener.plan.tls?.forwardHeaders === true ? certificateFields(tls) : undefined
    this.activeMs = runtime.nowMs
    this.#headSinceMs = runtime.nowMs
    this.#exchange = new Exchange(runtime, listener, members, this)
    connection.owner = this
    this.#timed = runtime.timed.add(this)
  }

  /** The listener goes away: end now if nothing is going on, else after the current exchange. */
  drain(): void {
    if (this.#exchange.phase === Phase.none && this.#request === Request.idle) this.#end()
    else this.lastExchange = true
  }

  /**
   * The VIP goes to another node in a moment; this was first said `sinceMs` ago. The next request of a client that has just connected, or had its
   * last answer, may be on its way. @returns whether it is worth waiting for this client
   */
  finish(sinceMs: number): boolean {
    if (this.#tunnel !== undefined || this.#finished || this.#dismissed) return false
    this.lastExchange = true
    const isIdle = this.#exchange.phase === Phase.none && this.#request === Request.idle && !this.#lingering
    if (isIdle && sinceMs > betweenRequestsMs) {
      this.#dismissed = true
      this.#end()
      return false
    }
    // One that lingers may still be taking its answer.
    return isIdle || this.#runtime.nowMs - this.activeMs < longRequestMs
  }

  /** A shutdown that has waited long enough. */
  close(): void {
    this.#tunnel?.close()
    this.connection.close()
  }

  // — bytes of the client —

  connected(): void {
    // Accepted connections are.
  }

  received(_connection: Connection, buffer: Buffer, start: number, end: number): void {
    // What comes behind a whole request says nothing of its member.
    if (this.#request !== Request.complete) this.activeMs = this.#runtime.nowMs
    this.#runtime.shared.addListener(this.#listener.plan.slot, ListenerField.bytesIn, end - start)
    if (this.#lingering) return
    const { phase } = this.#exchange
    if (
      this.#pending.length > 0 ||
      phase === Phase.connecting ||
      this.#request === Request.complete ||
      (this.congested && phase === Phase.none)
    ) {
      this.#stash(buffer, start, end)
      if (phase === Phase.none && !this.congested) this.#usePending()
    } else {
      this.#use(buffer, start, end)
    }
  }

  /** Uses bytes as far as they can be used now, and keeps the rest. */
  #use(buffer: Buffer, start: number, end: number): void {
    this.#isUsing = true
    this.#useUp(buffer, start, end)
    this.#isUsing = false
    if (this.#clientEnded) this.#endIfDone()
  }

  #useUp(buffer: Buffer, start: number, end: number): void {
    const exchange = this.#exchange
    let at = start
    while (at < end) {
      if (this.#request === Request.body && exchange.phase >= Phase.awaited) {
        at = this.#sendBody(buffer, at, end)
        if (at < 0) return
      } else if (
        this.#request <= Request.head &&
        exchange.phase === Phase.none &&
        !this.congested &&
        !this.#lingering &&
        !this.#finished
      ) {
        const next = this.#readHead(buffer, at, end)
        if (next < 0) return
        at = next
      } else break
    }
    if (at < end && !this.#lingering && !this.#finished) this.#stash(buffer, at, end)
    if (this.#clientEnded) this.#bodyCutShort()
  }

  #stash(buffer: Buffer, start: number, end: number): void {
    this.#pending.add(buffer, start, end)
    if (this.#request !== Request.head && this.#pending.length >= maxPendingBytes) this.#pause()
  }

  #usePending(): void {
    if (this.#pending.length === 0) return
    // A head that comes in many pieces stays where it is until its end is there: each byte is looked at and copied once.
    if (
      this.#request === Request.head &&
      this.#pending.length < this.#listener.plan.maxHeadBytes &&
      this.#scanner.scan(this.#pending.bytes, 0, this.#pending.length) === 0
    )
      return
    const { length } = this.#pending
    this.#use(this.#pending.take(), 0, length)
  }

  #pause(): void {
    if (this.#paused) return
    this.#paused = true
    this.connection.pause()
  }
  /** Whoever sends requests without end waits for their answers. */
  #resumeIfRoom(): void {
    if (this.#request !== Request.complete || this.#pending.length < maxPendingBytes) this.#resume()
  }
  #resume(): void {
    if (!this.#paused) return
    this.#paused = false
    this.connection.resume()
  }

  // — a request —

  /**
   * Reads a request head and starts its exchange.
   * @returns the position after the head, or -1 when everything was kept or refused
   */
  #readHead(buffer: Buffer, start: number, end: number): number {
    const { plan } = this.#listener
    let from = start
    if (this.#request === Request.idle) {
      // One empty line before a request is ignored (RFC 9112 §2.2).
      if (buffer[from] === 0x0d) {
        if (from + 1 === end) return this.#keepHead(buffer, from, end)
        if (buffer[from + 1] === 0x0a && !this.#emptyLine) {
          this.#emptyLine = true
          from += 2
        }
      }
      if (from === end) return end
    }
    let length: number
    if (this.#scanner.scanned === 0) {
      // The usual case: the whole head is there. A bare LF inside it is found by the parser.
      const found = find(buffer, crlfcrlf, from, end)
      length = found >= 0 ? found + 4 - from : this.#scanner.scan(buffer, from, end)
    } else length = this.#scanner.scan(buffer, from, end)
    if (length < 0) return this.#refuse('bad-request')
    if (length === 0) {
      if (end - from >= plan.maxHeadBytes) return this.#refuse('head-too-large')
      if (this.#request === Request.idle) this.#headSinceMs = this.#runtime.nowMs
      this.#request = Request.head
      return this.#keepHead(buffer, from, end)
    }
    if (length > plan.maxHeadBytes) return this.#refuse('head-too-large')
    this.#scanner.reset()
    const head = this.#runtime.requestHead
    const fault = head.parseRequest(buffer, from, from + length, plan.maxHeaders)
    this.#runtime.shared.addListener(plan.slot, ListenerField.requests, 1)
    if (fault !== 0) return this.#refuse(codeOfFault(fault))
    this.#begin(head, buffer, from + length === end)
    if (this.#lingering || this.#finished) return -1
    return from + length
  }

  /** Keeps part of a head. The scanner remembers how much of it has been looked at. */
  #keepHead(buffer: Buffer, start: number, end: number): number {
    if (buffer === this.#pending.bytes) return -1
    this.#pending.clear()
    this.#stash(buffer, start, end)
    return -1
  }

  #refuse(code: ErrorCode): number {
    // There is no method: an earlier HEAD must not take this answer's body away.
    this.#method = Method.other
    this.lastExchange = true
    this.#exchange.arrive(-1)
    this.#exchange.observeUnread()
    this.#answer(code)
    return -1
  }

  /** @param alone nothing has come behind its head */
  #begin(head: Head, buffer: Buffer, alone: boolean): void {
    const { matcher, admission, closing } = this.#listener
    this.#method = head.method
    this.#minor = head.minor
    const last = head.close || (head.minor === 0 && !head.keepAlive)
    this.lastExchange = this.lastExchange || closing || last
    this.#emptyLine = false
    this.#body.begin(
      head.chunked ? Framing.chunked : head.contentLength > 0 ? Framing.length : Framing.none,
      head.contentLength,
    )
    this.#request = this.#body.done ? Request.complete : Request.body
    // Other methods may have a body that their client has not announced.
    this.#silent = last && alone && this.#body.done && (head.method === Method.get || head.method === Method.head)
    const route = matcher.match(head, buffer, this.address)
    this.#exchange.arrive(route < 0 ? -1 : route)
    this.#exchange.observe(head, buffer)
    if (route === refusedPath) return this.#answer('bad-request')
    if (admission.atRequest) {
      const waitMs = admission.refuse(
        route,
        head,
        buffer,
        (this.#source ??= admission.sourceOf(this.connection.remoteAddress)),
        this.#exchange.arrivedMs,
      )
      if (waitMs > 0) return this.#answer('rate-limited', this.#listener.errorPages.rateLimited(waitMs))
    }
    const { action } = this.#exchange
    if (action.answers) return this.#answerByRoute(action, head, buffer)
    const limit = action.maxRequestBodyBytes
    if (limit > 0 && head.contentLength > limit) return this.#answer('body-too-large')
    this.#bodyAllowance = limit > 0 && head.chunked ? limit : -1
    const pool = action.choose(this.address, this.#exchange.signedIn)
    if (pool === undefined) this.#answer('no-route')
    else this.#exchange.begin(pool, head, buffer)
  }

  /**
   * Passes body bytes on.
   * @returns the position after what belongs to this request, or -1 when it was malformed
   */
  #sendBody(buffer: Buffer, start: number, end: number): number {
    const to = this.#body.read(buffer, start, end)
    const isTooLarge = this.#bodyAllowance >= 0 && (this.#bodyAllowance -= this.#body.dataBytes) < 0
    if (to < 0 || isTooLarge) {
      // What went on so far has no end: the member must see it break off.
      this.#exchange.abandon()
      this.lastExchange = true
      this.exchangeFailed(to < 0 ? 'body-malformed' : 'body-too-large')
      return -1
    }
    if (this.#body.done) this.#request = Request.complete
    if (!this.#exchange.sendBody(buffer, start, to)) this.#pause()
    return to
  }

  // — what the exchange says —

  get requestComplete(): boolean {
    return this.#request === Request.complete
  }

  memberAwaited(): void {
    if (this.#request === Request.body) this.#pause()
  }

  memberReady(): void {
    this.#resumeIfRoom()
    if (this.#request === Request.body) this.#usePending()
  }

  memberDrained(): void {
    this.#resumeIfRoom()
  }

  exchangeDone(): void {
    this.#next()
  }

  exchangeFailed(code: ErrorCode): void {
    if (!this.#exchange.started) return this.#answer(code)
    // The whole response is out, and must not be lost to a reset.
    if (this.#exchange.awaitsRequest) return this.exchangeDropped(code)
    // Part of an answer is out: only a failure of the connection tells the client that it is not whole.
    this.#runtime.error(this.#listener, code)
    this.#exchange.finish(code)
    this.#breakOff()
    this.connection.abort()
  }

  exchangeDropped(code: ErrorCode): void {
    this.#runtime.error(this.#listener, code)
    this.#exchange.finish(code)
    this.lastExchange = true
    this.#next()
  }

  exchangeSwitched(member: Connection, slot: number, over: () => void): void {
    this.#timed.remove()
    const { length } = this.#pending
    const pending = this.#pending.take()
    this.#tunnel = new Tunnel(
      this.#runtime,
      this.#listener,
      this.connection,
      member,
      slot,
      (error) => {
        if (error !== '') this.#runtime.error(this.#listener, error)
        this.#exchange.bytesIn += this.#tunnel!.bytesIn
        this.#exchange.bytesOut += this.#tunnel!.bytesOut
        this.#exchange.finish(error)
        over()
        this.#finish()
      },
      this.#exchange.tunnelMs,
    )
    // That has been counted when it came.
    if (length > 0) this.#tunnel.sendEarly(pending, length)
    if (this.#clientEnded) this.#tunnel.ended(this.connection)
  }

  /** Everything that was written to the client has been taken by the kernel. */
  drained(): void {
    this.activeMs = this.#runtime.nowMs
    this.congested = false
    if (this.#lingering) this.#headSinceMs = this.#runtime.nowMs
    else if (this.#exchange.memberPaused) this.#exchange.resumeMember()
    else if (this.#exchange.phase === Phase.none && !this.#finished) this.#proceed()
  }

  // — answers of Haechi's own —

  #answer(
    code: ErrorCode,
    answer = this.#exchange.pool?.health.answerFor(code) ?? this.#listener.errorPages.responseFor(code),
  ): void {
    this.#runtime.error(this.#listener, code)
    if (answer === undefined) {
      this.#exchange.finish(code)
      return this.connection.close()
    }
    if (this.#request !== Request.complete || this.#minor === 0) this.lastExchange = true
    this.#send(answer, code)
  }

  /** A route answers itself: a redirect or a fixed response. */
  #answerByRoute(action: Action, head: Head, buffer: Buffer): void {
    if (this.#request !== Request.complete || this.#minor === 0) this.lastExchange = true
    const { redirection } = action
    if (redirection === undefined) return this.#send(action.answer!, '')
    const bytes = redirection.answer(head, buffer, this.#listener.matcher, this.lastExchange)
    this.#sendBytes(redirection.status, bytes, bytes.length, '')
  }

  #send(answer: Answer, code: ErrorCode | ''): void {
    const withoutBody = this.#method === Method.head
    const bytes = this.lastExchange
      ? withoutBody
        ? answer.closeHead
        : answer.close
      : withoutBody
        ? answer.keepHead
        : answer.keep
    this.#sendBytes(answer.status, bytes, (this.lastExchange ? answer.closeHead : answer.keepHead).length, code)
  }

  #sendBytes(status: number, bytes: Buffer, headLength: number, code: ErrorCode | ''): void {
    this.#exchange.answerItself(status, bytes, headLength, code !== '')
    this.#exchange.finish(code)
    this.#method = Method.other
    this.#next()
  }

  // — from one exchange to the next, and ends —

  /** Begins the next exchange, or ends the connection. */
  #next(): void {
    const complete = this.#request === Request.complete
    this.#exchange.rest()
    if (this.lastExchange || !complete) {
      if (complete && this.#pending.length === 0) this.#end()
      else this.#linger()
      return
    }
    this.#request = Request.idle
    this.#headSinceMs = this.#runtime.nowMs
    if (!this.congested) this.#proceed()
  }

  /** Goes on to what the client has sent meanwhile. */
  #proceed(): void {
    this.#resume()
    if (this.#pending.length > 0) this.#usePending()
    if (this.#clientEnded && !this.#isUsing) this.#endIfDone()
  }

  /** The client has ended, and everything it asked for has been answered. */
  #endIfDone(): void {
    if (this.#exchange.phase === Phase.none && !this.#lingering && !this.#finished && !this.congested) this.#end()
  }

  /** Sends everything, then closes. */
  #end(): void {
    this.#request = Request.complete
    if (this.#clientEnded) {
      this.connection.end()
      if (this.connection.flushed) this.connection.close()
      else this.#linger()
      return
    }
    // With nothing to come there is no reset that could overtake the answer (RFC 9112 §9.6), so the kernel can do the rest alone.
    if (this.#silent && this.connection.flushed && !this.secure) this.connection.close()
    else this.#linger()
  }

  /** Half-closes and throws away what still arrives, for a bounded time. */
  #linger(): void {
    if (this.#lingering) return
    this.#lingering = true
    this.#pending.clear()
    this.#headSinceMs = this.#runtime.nowMs
    this.connection.end()
    this.#paused = true
    this.#resume()
  }

  /** No exchange any more: what the connection's end brings is not counted as another error. */
  #breakOff(): void {
    this.#exchange.abandon()
    this.#lingering = true
  }

  ended(): void {
    this.#clientEnded = true
    if (this.#lingering) {
      // What is still to be sent is sent first; both directions ended, it closes by itself.
      if (this.connection.flushed) this.connection.close()
      return
    }
    if (this.#exchange.phase === Phase.none && this.#request <= Request.head) {
      // Between requests that is how a client says goodbye; within a head it is a truncated request.
      if (this.#request === Request.head) this.#runtime.error(this.#listener, 'client-closed')
      // Requests that wait until an answer has been taken are still served.
      if (!this.congested) this.#end()
      return
    }
    this.#bodyCutShort()
  }

  /** The client has ended. A half-close after the whole request is allowed; the rest of a body that is not here will never come. */
  #bodyCutShort(): void {
    if (this.#request !== Request.body || this.#pending.length > 0 || this.#lingering || this.#finished) return
    if (this.#exchange.awaitsRequest) {
      // A client may stop its upload when it has the response (RFC 9112 §9.5).
      this.#exchange.abandon()
      this.#exchange.finish('')
      return this.#next()
    }
    this.#runtime.error(this.#listener, 'client-closed')
    this.#exchange.finish('client-closed')
    this.#breakOff()
    this.connection.close()
  }

  closed(): void {
    if (this.#exchange.phase !== Phase.none) {
      this.#runtime.error(this.#listener, 'client-closed')
      this.#exchange.finish('client-closed')
      this.#exchange.abandon()
    }
    this.#finish()
  }

  #finish(): void {
    if (this.#finished) return
    this.#finished = true
    this.#timed.remove()
    this.#runtime.shared.closeConnection(this.#listener.plan.slot)
    this.#exchange.clientGone()
    this.#pending.clear()
    this.#gone()
  }

  // — deadlines —

  sweep(nowMs: number): void {
    const { plan } = this.#listener
    const exchange = this.#exchange
    if (this.#lingering) {
      if (
        nowMs - this.#headSinceMs >= lingerMs &&
        (this.connection.flushed || this.#isSilent(this.#headSinceMs, nowMs))
      )
        this.connection.close()
      return
    }
    const silentMs = nowMs - this.activeMs
    if (exchange.phase === Phase.none) {
      if (this.congested || !this.connection.flushed) {
        if (!this.#isSilent(this.activeMs, nowMs)) return
        this.#runtime.error(this.#listener, 'client-timeout')
        this.#breakOff()
        this.connection.abort()
      } else if (this.#request === Request.idle) {
        if (nowMs - this.#headSinceMs >= plan.keepAliveMs) this.connection.close()
      } else if (this.#request === Request.head && nowMs - this.#headSinceMs >= plan.requestHeadMs)
        this.#refuse('request-timeout')
      return
    }
    if (exchange.endIfDrained()) return
    if (nowMs >= exchange.deadlineMs) return exchange.expire()
    // The client does not send the rest of its request, or does not read its answer.
    const waitsForClient =
      exchange.phase !== Phase.connecting &&
      ((this.#request === Request.body && !this.#paused) || exchange.memberPaused)
    if (!waitsForClient) return exchange.sweep(silentMs, nowMs)
    if (!this.#isSilent(this.activeMs, nowMs)) return
    exchange.abandon()
    this.lastExchange = true
    this.exchangeFailed('client-timeout')
  }

  /** Whether the client was silent since then for its idle timeout. A slow one is not cut off as long as it takes what was written. */
  #isSilent(sinceMs: number, nowMs: number): boolean {
    const { clientIdleMs } = this.#listener.plan
    if (this.#slow === undefined && this.connection.flushed) return nowMs - sinceMs >= clientIdleMs
    return (this.#slow ??= new SlowPeer()).isIdle(this.connection, sinceMs, nowMs, clientIdleMs)
  }
}
