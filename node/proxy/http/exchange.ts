/**
 * One request and its answer, as far as the member is concerned: choose one → connect or take a kept connection → pass the head
 * and the body on (`exchange-request.ts`) → read the answer strictly → pass it back with backpressure, or try another member. Belongs
 * to one client's connection, which uses it for one request after the other.
 */
import { statusClass } from '../../observe/traffic.ts'
import { ListenerField, MemberField, type ErrorCode } from '../shared/memory.ts'
import { SlowPeer } from '../transport/slow-peer.ts'
import type { Connection } from '../transport/transport.ts'
import { Body, Framing, responseFraming, isKept } from '../http1/body.ts'
import { ascii } from './message/bytes.ts'
import { Phase } from './exchange-client.ts'
import { ExchangeRequest } from './exchange-request.ts'
import { isIdempotent, type Head } from './message/head.ts'
import { nameMember } from './member-question.ts'
import { writeResponseHead } from '../http1/write-head.ts'

const maxInterimResponses = 16

/** For what the proxy itself adds to the head of an answer: its own fields, a cookie, a request id. */
const answerRoomBytes = 8 * 1024

const continueLine = ascii('HTTP/1.1 100 Continue\r\n\r\n')

export class Exchange extends ExchangeRequest {
  readonly #body = new Body(true)
  #memberKeeps = false
  /** As `Head.idleSeconds`. */
  #memberIdleSeconds = -1
  #chunksToClient = true
  /** The response had to be normalized. */
  #sloppy = false
  /** The response is complete, and the rest of the request still goes to the member. */
  awaitsRequest = false
  /** A member that had not taken all of a request at a sweep. */
  #slow: { readonly connection: Connection; readonly peer: SlowPeer } | undefined

  // — from the member —

  memberReceived(buffer: Buffer, start: number, end: number): void {
    this.client.activeMs = this.runtime.nowMs
    if (this.phase === Phase.awaited) this.#readHead(buffer, start, end)
    else if (this.phase === Phase.body) this.#passBody(buffer, start, end)
    else this.abandon()
  }

  #readHead(piece: Buffer, pieceStart: number, pieceEnd: number): void {
    const { plan } = this.listener
    const reader = this.reader
    const head = this.runtime.responseHead
    reader.take(piece, pieceStart, pieceEnd)
    for (;;) {
      const found = reader.next(head, plan.maxHeadBytes, plan.maxHeaders)
      if (found < 0) return this.#badResponse(reader.fault)
      if (found === 0) return
      const { buffer, start, end } = reader
      if (head.status >= 200 || head.status === 101) {
        this.#sloppy = reader.normalized
        reader.reset()
        const { health } = this.pool!
        if (health.counts) health.answered(this.slot(), head.status)
        if (head.status === 101) this.#switchProtocols(head, buffer, start, end)
        else if (!this.action.retriesStatus(head.status) || !this.#repeat(MemberField.errors))
          this.#beginAnswer(head, buffer, start, end)
        return
      }
      if (++this.interims > maxInterimResponses) return this.#badResponse('too many interim responses')
      if (this.minor === 1) this.#passInterim(head, buffer)
    }
  }

  #passInterim(head: Head, buffer: Buffer): void {
    if (head.status === 100) this.expectsContinue = false
    if (head.status === 100 && head.count === 0) {
      if (!this.client.connection.write(continueLine)) this.client.congested = true
      return
    }
    this.#write(
      writeResponseHead(this.runtime.scratch, 0, head, buffer, {
        via: this.via(head),
        connection: '',
        chunked: false,
        dropLength: true,
      }),
    )
  }

  #beginAnswer(head: Head, buffer: Buffer, bodyStart: number, end: number): void {
    const { status } = head
    const client = this.client
    const framing = responseFraming(head, this.method)
    const body = this.#body
    body.begin(framing, head.contentLength)
    this.#memberKeeps = isKept(head, framing)
    this.#memberIdleSeconds = head.idleSeconds
    this.#chunksToClient = this.minor === 1
    // Without a length that the client can read, the connection's end is the body's end.
    if (framing === Framing.close || (framing === Framing.chunked && this.minor === 0)) client.lastExchange = true
    // An answer before the request's end: what the client still sends would be taken for a next request.
    // An NTLM challenge often comes that early, and the handshake needs both connections: there the body goes on to its end.
    if (!client.requestComplete && !(this.connected!.signedIn && this.#memberKeeps && !this.expectsContinue))
      client.lastExchange = true
    this.started = true
    this.status = status
    this.answeredMs = performance.now()
    this.phase = Phase.body
    const { shared } = this.runtime
    shared.addListener(this.listener.plan.slot, ListenerField.status1 + statusClass(status), 1)
    if (status >= 500) shared.addMember(this.slot(), MemberField.errors, 1)
    if (this.pool!.measures) this.measured(status < 500)
    const connection = client.lastExchange ? 'close' : this.minor === 0 ? 'keep-alive' : ''
    let length = this.#writeHead(
      head,
      buffer,
      connection,
      head.chunked && status !== 204 && this.minor === 1,
      status === 204,
    )
    const { scratch } = this.runtime
    // The head and what is there of the body in one write, if they fit; a read of the transport does.
    let from = bodyStart
    if (framing === Framing.length && end > bodyStart && length + end - bodyStart <= scratch.length) {
      from = body.read(buffer, bodyStart, end)
      buffer.copy(scratch, length, bodyStart, from)
      length += from - bodyStart
    }
    const ok = this.#write(length)
    if (body.done) return this.#done(end > from)
    if (!ok) this.#pauseMember()
    if (end > from) this.#passBody(buffer, from, end)
  }

  /** Makes the head for the client in the scratch buffer, with all that route and listener change in it. @returns its length */
  #writeHead(
    head: Head,
    buffer: Buffer,
    connection: '' | 'close' | 'keep-alive',
    chunked: boolean,
    dropLength: boolean,
  ): number {
    const { marks } = this.observer
    if (marks.responds) marks.dropFromAnswer(head, buffer)
    const { responseEdits, responseRewriting } = this.action
    responseEdits?.drop(head, buffer)
    const rewrittenBytes =
      responseRewriting === undefined ? 0 : responseRewriting.rewrite(head, buffer, this.variables!)
    const scratch = this.runtime.scratchFor(
      head.end - head.start + (responseEdits?.size ?? 0) + rewrittenBytes + answerRoomBytes,
    )
    let length = writeResponseHead(scratch, 0, head, buffer, { via: this.via(head), connection, chunked, dropLength })
    if (rewrittenBytes > 0) length = responseRewriting!.append(scratch, length)
    if (responseEdits !== undefined) length = responseEdits.append(scratch, length, this.variables)
    length = this.stickTo(head, buffer, length)
    if (this.namesMember)
      length = nameMember(scratch, length, this.pool!.plan.name, this.pool!.plan.members[this.index]!.name)
    return marks.responds && this.note !== undefined ? marks.appendToAnswer(scratch, length, this.note) : length
  }

  /** Writes `[0, length)` of the scratch buffer to the client. */
  #write(length: number): boolean {
    this.runtime.shared.addListener(this.listener.plan.slot, ListenerField.bytesOut, length)
    this.bytesOut += length
    const ok = this.runtime.writeScratch(this.client.connection, length)
    if (!ok) this.client.congested = true
    return ok
  }

  #passBody(buffer: Buffer, start: number, end: number): void {
    const body = this.#body
    const { connection } = this.client
    const to = body.read(buffer, start, end)
    if (to < 0) return this.#badResponse('invalid chunked encoding')
    const repaired = body.repaired(buffer, start, to)
    if (repaired !== undefined) this.#sloppy = true
    let ok = true
    if (body.framing === Framing.chunked && !this.#chunksToClient) {
      const { spans } = body
      for (let i = 0; i < spans.length; i += 2) ok = this.runtime.forward(connection, buffer, spans[i]!, spans[i + 1]!)
    } else if (repaired === undefined) ok = this.runtime.forward(connection, buffer, start, to)
    else ok = this.runtime.forward(connection, repaired, 0, repaired.length)
    this.runtime.shared.addListener(this.listener.plan.slot, ListenerField.bytesOut, to - start)
    this.bytesOut += to - start
    if (!ok) this.client.congested = true
    if (body.done) this.#done(end > to)
    else if (!ok) this.#pauseMember()
  }

  #pauseMember(): void {
    if (this.memberPaused || this.connected === undefined) return
    this.memberPaused = true
    this.connected.connection.pause()
  }

  /** The client has taken everything. */
  resumeMember(): void {
    if (!this.memberPaused) return
    this.memberPaused = false
    this.connected?.connection.resume()
  }

  #switchProtocols(head: Head, buffer: Buffer, bodyStart: number, end: number): void {
    if (!this.upgrade || !head.upgrade) return this.#badResponse('status 101 without an agreed upgrade')
    const member = this.connected!
    const slot = this.slot()
    const { index, pool } = this
    const { shared } = this.runtime
    shared.addListener(this.listener.plan.slot, ListenerField.status1, 1)
    if (this.pool!.measures) this.measured(true)
    this.status = 101
    this.answeredMs = performance.now()
    this.#write(this.#writeHead(head, buffer, '', false, true))
    if (end > bodyStart) {
      shared.addListener(this.listener.plan.slot, ListenerField.bytesOut, end - bodyStart)
      this.runtime.forward(this.client.connection, buffer, bodyStart, end)
    }
    member.user = undefined
    // The member's place is taken until the tunnel ends.
    this.index = -1
    this.release()
    this.phase = Phase.none
    this.client.exchangeSwitched(member.connection, slot, () => pool!.release(index))
  }

  override sendBody(buffer: Buffer, start: number, end: number): boolean {
    const ok = super.sendBody(buffer, start, end)
    if (!this.awaitsRequest || !this.client.requestComplete) return ok
    this.#done(false)
    return true
  }

  // — ends —

  memberEnded(): void {
    if (this.phase === Phase.body && (this.#body.framing === Framing.close || this.awaitsRequest)) {
      this.#memberKeeps = false
      return this.#done(false)
    }
    this.#memberFailed('')
  }

  memberClosed(error: string): void {
    if (this.phase === Phase.connecting) {
      if (error !== 'EMFILE' && error !== 'ENFILE')
        return this.#connectFailed(error.startsWith('tls ') ? 'member-tls-failed' : 'member-connect-failed', error)
      // Not the member's fault, and another one would not help.
      this.abandon()
      return this.client.exchangeFailed('descriptor-limit')
    }
    if (this.phase === Phase.body && ((this.#body.framing === Framing.close && error === '') || this.awaitsRequest)) {
      this.#memberKeeps = false
      return this.#done(false)
    }
    this.#memberFailed(error)
  }

  /** The connection to the chosen member could not be made: nothing was sent, so another may be tried. */
  #connectFailed(code: ErrorCode, cause: string): void {
    const pool = this.pool!
    this.runtime.shared.addMember(this.slot(), MemberField.connectFailures, 1)
    if (pool.measures) this.measured(false)
    if (pool.health.counts) pool.health.failed(this.slot())
    this.abandon()
    const { retries } = this.action
    const again =
      retries === undefined
        ? this.tried.length <= pool.plan.retries
        : retries.onConnectFailure && this.tried.length <= retries.attempts && this.#mayRetry()
    if (again) {
      this.index = this.choose(pool)
      if (this.index >= 0) {
        this.member = this.index
        this.chosenMs = performance.now()
        this.#count(ListenerField.retries)
        return this.reach(true)
      }
    }
    this.#logFailure(code, cause)
    this.client.exchangeFailed(code)
  }

  /** The member broke off. @param error of its connection; empty: it was closed in order */
  #memberFailed(error: string): void {
    const member = this.connected
    const kept = member !== undefined && member.uses > 1
    const isStale = kept && this.phase === Phase.awaited && this.interims === 0 && this.reader.empty
    if (isStale && this.retryable) {
      // A kept connection that the member was closing just then: nothing was answered, so the request goes out again.
      member.discard()
      this.connected = undefined
      this.tried.pop()
      return this.reach(false)
    }
    if (this.phase === Phase.awaited && this.action.retries?.onReset === true && this.#repeatFailed()) return
    const when = isStale
      ? 'as a request was sent on an idle connection'
      : this.started
        ? 'during the response'
        : 'before a complete response head'
    const cause = `${error === '' ? 'closed' : error} ${when}`
    if (isStale && this.requests > 1 && this.pool!.plan.connectionReuse !== 'always') {
      this.#giveUp('member-closed', cause, false)
      return this.client.exchangeDropped('member-closed')
    }
    // A connection that it was about to close, or a client that never sent the rest, says nothing of the member's health.
    this.#fail('member-closed', cause, !isStale && this.client.requestComplete)
  }

  /**
   * Sends the request to another member, if its route wants that, the budget allows it, and a repetition is safe (RFC 9110 §9.2.2): an
   * idempotent method, and a body that is here whole as far as it came.
   * @param field what counts at the member that is given up
   * @returns false: all is as before
   */
  #repeat(field: number): boolean {
    const { retries } = this.action
    const pool = this.pool!
    if (retries === undefined || this.tried.length > retries.attempts || this.upgrade || !isIdempotent(this.method))
      return false
    if (this.hasBody && this.keptBody?.isWithin(retries.maxBodyBytes) !== true) return false
    if (!this.#mayRetry()) return false
    const next = this.choose(pool)
    if (next < 0) return false
    this.runtime.shared.addMember(this.slot(), field, 1)
    if (pool.measures) this.measured(false)
    this.abandon()
    this.index = next
    this.member = next
    this.chosenMs = performance.now()
    this.#count(ListenerField.retries)
    this.reach(true)
    return true
  }

  /** Whether the budget of the route allows another retry. */
  #mayRetry(): boolean {
    if (this.action.budget!.take(this.runtime.nowMs)) return true
    this.#count(ListenerField.retriesRefused)
    return false
  }

  #count(field: number): void {
    this.runtime.shared.addListener(this.listener.plan.slot, field, 1)
  }

  #badResponse(cause: string): void {
    this.#fail('bad-member-response', cause)
  }

  #fail(code: ErrorCode, cause: string, isFailure = true): void {
    this.#giveUp(code, cause, isFailure)
    this.client.exchangeFailed(code)
  }

  /** @param isFailure it counts against the member's health */
  #giveUp(code: ErrorCode, cause: string, isFailure: boolean): void {
    this.runtime.shared.addMember(this.slot(), MemberField.errors, 1)
    const pool = this.pool!
    if (pool.measures) this.measured(false)
    if (isFailure && pool.health.counts) pool.health.failed(this.slot())
    this.#logFailure(code, cause)
    this.abandon()
  }

  #logFailure(code: ErrorCode, cause: string): void {
    const { name, members } = this.pool!.plan
    this.runtime.failures.add(
      `${code} on listener ${this.listener.plan.name}, member ${name}/${members[this.member]!.name}: ${cause}`,
    )
  }

  /** The response is complete. `excess`: the member sent more than that, so its connection cannot be trusted. */
  #done(excess: boolean): void {
    const member = this.connected
    const { client } = this
    const keeps =
      member !== undefined && this.#memberKeeps && !excess && member.usable && (!this.#sloppy || member.signedIn)
    this.awaitsRequest = keeps && !client.requestComplete && !client.lastExchange
    if (this.awaitsRequest) return
    // What the kernel has not taken yet may be in this exchange's buffer, which the next request overwrites.
    if (keeps && client.requestComplete && (member.connection.flushed || member.signedIn)) {
      if (member.signedIn && !member.connection.flushed) this.head.disown()
      if (this.memberPaused) member.connection.resume()
      this.keep(member, this.#memberIdleSeconds)
    } else member?.discard()
    this.release()
    this.phase = Phase.none
    this.finish('')
    this.client.exchangeDone()
  }

  /** The member's deadlines. `silentMs`: for so long nothing has moved. */
  sweep(silentMs: number, nowMs: number): void {
    const pool = this.pool!.plan
    if (this.ticket !== undefined) return
    if (this.phase === Phase.connecting) {
      if (silentMs >= pool.connectMs)
        this.#connectFailed('member-connect-timeout', `no connection within ${pool.connectMs} ms`)
    } else if (
      this.#isMemberSilent(
        silentMs,
        nowMs,
        this.action.serverIdleMs === 0 ? pool.serverIdleMs : this.action.serverIdleMs,
      )
    ) {
      if (this.phase === Phase.awaited && this.action.retries?.onTimeout === true && this.#repeatFailed()) return
      this.#fail('member-timeout', this.started ? 'silent during the response' : 'no response')
    }
  }

  /** One that takes a request slowly, but takes it, is not. */
  #isMemberSilent(silentMs: number, nowMs: number, idleMs: number): boolean {
    const connection = this.connected?.connection
    const isKnown = this.#slow !== undefined && this.#slow.connection === connection
    if (connection === undefined || (connection.flushed && !isKnown)) return silentMs >= idleMs
    if (!isKnown) this.#slow = { connection, peer: new SlowPeer() }
    return this.#slow!.peer.isIdle(connection, nowMs - silentMs, nowMs, idleMs)
  }

  /** `repeat` after a failure that no answer has told: it counts against the member all the same. */
  #repeatFailed(): boolean {
    const { health } = this.pool!
    const slot = this.slot()
    if (!this.#repeat(MemberField.errors)) return false
    if (health.counts) health.failed(slot)
    return true
  }

  /** Between exchanges: keeps no table, and no large buffer. */
  rest(): void {
    this.#slow = undefined
    this.awaitsRequest = false
    this.pool = undefined
    this.action = this.listener.actions.at(-1)!
    this.keptBody?.rest()
    this.head.rest()
  }
}
