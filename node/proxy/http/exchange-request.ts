/**
 * The first half of an exchange: a request on its way to a member. Chooses one, waits in the queue of the pool if it must, takes a kept
 * connection or makes one, passes head and body on, and gives everything back. The answer is in `exchange.ts`.
 */
import { statusClass } from '../../observe/traffic.ts'
import { ListenerField, MemberField, type ErrorCode } from '../shared/memory.ts'
import { markBytes } from '../filters/request-id.ts'
import { choose, Stick } from '../pool/persistence.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { Waiter } from '../pool/queue.ts'
import type { Ticket } from '../pool/wait-queue.ts'
import { sameMember, type ListenerRuntime, type Runtime } from '../runtime/runtime.ts'
import type { MemberPlan } from '../route/table.ts'
import { proxyHeader } from '../transport/proxy-protocol.ts'
import type { Action } from './action.ts'
import { ResponseReader } from '../http1/response-reader.ts'
import { ascii } from './message/bytes.ts'
import { Phase, type ExchangeClient } from './exchange-client.ts'
import { ExchangeRecord } from './exchange-record.ts'
import { isIdempotent, type Head } from './message/head.ts'
import { ReplayBuffer } from './replay-buffer.ts'
import type { MemberConnection, MemberPool, MemberUser } from '../http1/member.ts'
import { MemberHead } from './member-head.ts'
import { asksForMember } from './member-question.ts'
import { PrivateConnections } from '../http1/private-connections.ts'
import { RequestVariables } from './variables.ts'

const nothing = Buffer.alloc(0)

export abstract class ExchangeRequest extends ExchangeRecord implements MemberUser, Waiter {
  protected readonly runtime: Runtime
  protected readonly members: MemberPool

  phase: number = Phase.none
  /** Part of an answer is out. */
  started = false
  /** The member waits until the client has taken what there is. */
  memberPaused = false
  /** Its place in the queue of the pool, while it waits there. */
  protected ticket: Ticket<Waiter> | undefined
  protected method = 0
  protected minor = 1
  protected upgrade = false
  protected hasBody = false
  /** The client waits for `100 Continue` before it sends the body. */
  protected expectsContinue = false
  /** The request has NTLM or Negotiate credentials. */
  protected signsIn = false
  /** Requests of the client's connection so far, this one included. */
  protected requests = 0
  /** Undefined until a route needs them. */
  protected variables: RequestVariables | undefined
  /** Undefined until the client signs in a member connection. */
  signedIn: PrivateConnections | undefined
  protected readonly head = new MemberHead()
  /** What its route does with it; of the table that it began with. */
  action: Action
  /** When the route's time for the whole exchange is over; Infinity: it has none. */
  deadlineMs = Infinity
  /** Of the request's body, where the route wants it; undefined: never yet. */
  protected keptBody: ReplayBuffer | undefined
  protected mirrored = false
  protected index = -1
  /** What the choice of a member depends on. */
  protected key = 0
  protected readonly tried: number[] = []
  /** What the client brought of its persistence; only where the pool has one. */
  protected stick: Stick | undefined
  protected connected: MemberConnection | undefined = undefined
  /** The connection that names this client in its PROXY header, between two requests: it is for nobody else. */
  protected own: MemberConnection | undefined
  /** When the last of the request was written to the member; only where the pool measures. */
  protected sentMs = 0

  /** The client is told which member answers. */
  protected namesMember = false

  protected interims = 0
  protected readonly reader = new ResponseReader()

  constructor(runtime: Runtime, listener: ListenerRuntime, members: MemberPool, client: ExchangeClient) {
    super(listener, client)
    this.runtime = runtime
    this.members = members
    this.action = listener.actions.at(-1)!
  }

  /** How many further members were tried. */
  get retries(): number {
    return Math.max(0, this.tried.length - 1)
  }

  /** Sets `action`, too. */
  override arrive(route: number): void {
    super.arrive(route)
    const { actions } = this.listener
    this.action = actions[route < 0 ? actions.length - 1 : route]!
    this.requests++
  }

  override observe(head: Head, buffer: Buffer): void {
    super.observe(head, buffer)
    if (this.action.usesVariables)
      (this.variables ??= new RequestVariables(this.client)).capture(head, buffer, this.observer.marks)
  }

  override observeUnread(): void {
    super.observeUnread()
    if (this.action.usesVariables) (this.variables ??= new RequestVariables(this.client)).clear()
  }

  /**
   * Writes an answer of Haechi's own, with what route and listener add to it and the id of the request.
   * @param headLength bytes of its head, the empty line included. @param failed it is an error
   */
  answerItself(status: number, answer: Buffer, headLength: number, failed: boolean): void {
    const { runtime, listener, client, action, note } = this
    const edits = failed ? action.errorEdits : action.answerEdits
    const { marks } = this.observer
    let { length } = answer
    let ok: boolean
    if (edits === undefined && !marks.responds) ok = client.connection.write(answer)
    else {
      const scratch = runtime.scratchFor(length + (edits?.size ?? 0) + markBytes)
      let end = answer.copy(scratch, 0, 0, headLength)
      if (edits !== undefined) end = edits.append(scratch, end, this.variables)
      if (marks.responds && note !== undefined) end = marks.appendToAnswer(scratch, end, note)
      length = end + answer.copy(scratch, end, headLength)
      ok = runtime.writeScratch(client.connection, length)
    }
    if (!ok) client.congested = true
    runtime.shared.addListener(listener.plan.slot, ListenerField.status1 + statusClass(status), 1)
    runtime.shared.addListener(listener.plan.slot, ListenerField.bytesOut, length)
    this.status = status
    this.bytesOut += length
  }

  // — to the member —

  /** Sends a request on to a member of the pool. `buffer` holds its head. */
  begin(pool: PoolRuntime, head: Head, buffer: Buffer): void {
    const { action } = this
    this.pool = pool
    this.method = head.method
    this.minor = head.minor
    this.upgrade = head.upgrade
    this.hasBody = head.chunked || head.contentLength > 0
    this.expectsContinue = head.expectContinue
    this.signsIn = head.signsIn
    this.started = false
    this.namesMember = head.question >= 0 && asksForMember(head, buffer, this.runtime.memberQuestion)
    this.interims = 0
    this.tried.length = 0
    if (pool.health.gated) {
      const refusal = pool.health.refuses()
      if (refusal !== '') return this.client.exchangeFailed(refusal)
    }
    // Chosen before the head is written: a request without Host gets the member's address.
    this.key = pool.keyOf(head, buffer, this.client.address)
    pool.persistence?.read((this.stick ??= new Stick()), head, buffer, this.client.address)
    const { queue } = pool
    // Nobody overtakes those who wait already.
    this.index = queue !== undefined && queue.waits ? -1 : this.choose(pool)
    if (this.index < 0 && (queue === undefined || !pool.full)) return this.client.exchangeFailed('no-member-available')
    this.member = this.index
    const memberHost = head.hostField < 0 ? this.memberHost() : nothing
    if (
      !this.head.write(
        this.runtime,
        this.listener,
        this.client,
        action,
        this.observer,
        head,
        buffer,
        memberHost,
        this.variables,
      )
    )
      return this.refuseTarget()
    this.deadlineMs = action.requestMs === 0 ? Infinity : this.runtime.nowMs + action.requestMs
    action.budget?.request(this.runtime.nowMs)
    if (action.keptBodyBytes > 0 && this.hasBody) (this.keptBody ??= new ReplayBuffer()).begin(action.keptBodyBytes)
    this.mirrored = action.mirror === undefined
    if (this.index >= 0) return this.reach(true)
    this.phase = Phase.connecting
    this.client.memberAwaited()
    this.ticket = queue!.join(this, this.listener.plan.routes[this.route]?.priority, head, buffer, this.runtime)
    if (this.ticket === undefined) this.waitedInVain('queue-full')
  }

  // — in the queue of the pool, while all members are at their limits —

  takePlace(): boolean {
    this.index = this.choose(this.pool!)
    if (this.index < 0) return false
    this.ticket = undefined
    this.member = this.index
    this.chosenMs = performance.now()
    this.reach(true)
    return true
  }

  waitedInVain(code: ErrorCode): void {
    this.abandon()
    this.client.exchangeFailed(code)
  }

  get hopeless(): boolean {
    return !this.pool!.full
  }

  /** The route would make a target of it that is too long for one. */
  protected refuseTarget(): void {
    this.release()
    this.client.exchangeFailed('target-too-long')
  }

  /** Sends a copy of the request to the route's shadow pool, when its turn is. */
  protected mirror(body: Buffer): void {
    this.mirrored = true
    const { mirrorPool } = this.action
    if (this.upgrade || mirrorPool === undefined || !this.action.copies()) return
    // A copy would sign in a connection that others share.
    const sent =
      !this.signsIn &&
      this.members.mirrors.send(
        mirrorPool,
        this.method,
        Buffer.concat([this.head.bytes.subarray(0, this.head.length), body]),
        this.client.port,
      )
    this.runtime.shared.addListener(
      this.listener.plan.slot,
      sent ? ListenerField.copies : ListenerField.copiesSkipped,
      1,
    )
  }

  protected choose(pool: PoolRuntime): number {
    if (this.signedIn !== undefined && this.tried.length === 0) {
      const index = this.signedIn.memberIn(pool)
      if (index >= 0 && pool.take(index)) return index
    }
    const { persistence } = pool
    return persistence === undefined
      ? pool.pick(this.tried, this.key)
      : choose(persistence, this.stick!, pool, this.tried, this.key)
  }

  /** Adds to the head of an answer, `[0, length)` of the scratch buffer, what keeps the client on its member. @returns the new length */
  protected stickTo(head: Head, buffer: Buffer, length: number): number {
    const { persistence } = this.pool!
    if (persistence === undefined) return length
    return persistence.answered(
      this.stick!,
      this.index,
      head,
      buffer,
      this.runtime.scratch,
      length,
      this.client.connection.tls !== undefined,
    )
  }

  /** For a response. A node that tests a listener learns from it which node responded. */
  protected via(head: Head): Uint8Array | undefined {
    return this.listener.plan.via || this.namesMember ? this.runtime.viaFor(head) : undefined
  }

  protected memberHost(): Uint8Array {
    // One that waits has none yet.
    const { address, port: own } = this.pool!.plan.members[Math.max(0, this.index)]!
    const port = own === 0 ? this.client.port : own
    return ascii(address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`)
  }

  /** Takes a kept connection to the chosen member, or makes one. */
  protected reach(mayReuse: boolean): void {
    const member = this.pool!.plan.members[this.index]!
    // Only now: a request that no member has a place for is not copied either.
    if (!this.mirrored && !this.hasBody) this.mirror(nothing)
    this.tried.push(this.index)
    const kept = mayReuse ? this.takeKept(member) : undefined
    if (kept !== undefined) {
      this.connected = kept
      this.memberConnected()
      return
    }
    this.phase = Phase.connecting
    this.client.activeMs = this.runtime.nowMs
    this.client.memberAwaited()
    const { proxyVersion } = this.pool!.plan
    const first = proxyVersion === 0 ? undefined : proxyHeader(proxyVersion, this.client.connection.endpoints)
    this.connected = this.members.connect(member, this.client.port, this, first)
  }

  /** The request can be sent again if a pooled connection turns out to be closed (RFC 9112 §9.3.1). */
  protected get retryable(): boolean {
    return !this.hasBody && isIdempotent(this.method)
  }

  /**
   * A member may close an idle connection while a request is on its way. A request that cannot be retried here is safe only
   * on a client connection that was idle itself: its client must be ready for the same race, and retries.
   */
  #mayReuse(): boolean {
    const policy = this.pool!.plan.connectionReuse
    if (policy === 'safe') return this.requests > 1 || this.retryable
    return policy === 'always' || (policy === 'retryable' && this.retryable)
  }

  protected takeKept(member: MemberPlan): MemberConnection | undefined {
    let own = this.signedIn?.take(member.slot)
    if (own === undefined) {
      if (!this.#mayReuse()) return undefined
      if (this.pool!.plan.proxyVersion === 0) return this.members.take(member, this.client.port, this)
      own = this.own
      this.own = undefined
      if (own === undefined) return undefined
    }
    if (!own.usable || !sameMember(own.plan, member) || own.tls !== this.runtime.memberTls(member)) {
      own.discard()
      return undefined
    }
    own.user = this
    own.uses++
    return own
  }

  /** Keeps a member connection for a later request: this client's, or any. @param idleSeconds as `Head.idleSeconds` */
  protected keep(member: MemberConnection, idleSeconds: number): void {
    const { plan } = this.pool!
    if (!member.signedIn && (plan.proxyVersion === 0 || plan.connectionReuse === 'never'))
      return this.members.give(member, plan, idleSeconds)
    member.user = undefined
    if (member.signedIn) return (this.signedIn ??= new PrivateConnections()).keep(member, this.pool!)
    this.own?.discard()
    this.own = member
  }

  memberConnected(): void {
    if (this.signsIn) this.connected!.signedIn = true
    this.runtime.shared.addMember(this.slot(), MemberField.requests, 1)
    this.connectedMs = this.phase === Phase.connecting ? performance.now() : this.chosenMs
    this.phase = Phase.awaited
    this.client.activeMs = this.runtime.nowMs
    if (this.pool!.measures) this.sentMs = performance.now()
    this.connected!.connection.write(this.head.bytes.subarray(0, this.head.length))
    // What another member has had of the body already.
    if (this.hasBody && this.tried.length > 1 && this.keptBody !== undefined && this.action.keptBodyBytes > 0) {
      const { bytes } = this.keptBody
      if (bytes.length > 0) this.connected!.connection.write(Buffer.from(bytes))
    }
    // After another member had refused, the body waits.
    this.client.memberReady()
  }

  /** Passes bytes of the body on. @returns false: stop until `memberDrained` */
  sendBody(buffer: Buffer, start: number, end: number): boolean {
    if (this.pool!.measures) this.sentMs = performance.now()
    this.bytesIn += end - start
    if (this.action.keptBodyBytes > 0) this.keepBody(buffer, start, end)
    return this.connected === undefined || this.runtime.forward(this.connected.connection, buffer, start, end)
  }

  protected keepBody(buffer: Buffer, start: number, end: number): void {
    const kept = this.keptBody!
    kept.add(buffer, start, end)
    if (this.mirrored || !this.client.requestComplete) return
    const { maxBodyBytes } = this.action.mirror!
    if (kept.isWithin(maxBodyBytes)) this.mirror(kept.bytes)
  }

  memberDrained(): void {
    this.client.activeMs = this.runtime.nowMs
    this.client.memberDrained()
  }

  abstract memberReceived(buffer: Buffer, start: number, end: number): void
  abstract memberEnded(): void
  abstract memberClosed(error: string): void

  // — ends —

  /** Tells the balancing how long the member took, or that it failed. */
  protected measured(success: boolean): void {
    const { shared } = this.runtime
    if (success) shared.recordLatency(this.slot(), Math.round((performance.now() - this.sentMs) * 1000))
    else shared.recordFailure(this.slot())
  }

  /** Ends the exchange without an answer; the member sees it break off. */
  abandon(): void {
    if (this.ticket !== undefined) {
      this.pool!.queue!.leave(this.ticket, this.runtime)
      this.ticket = undefined
    }
    this.connected?.discard()
    this.release()
    this.phase = Phase.none
  }

  protected slot(): number {
    return this.pool!.plan.members[this.index]!.slot
  }

  /** Gives the member's place back. */
  protected release(): void {
    if (this.index >= 0) this.pool!.release(this.index)
    this.index = -1
    this.connected = undefined
    this.memberPaused = false
    this.reader.reset()
  }

  /** Ends the exchange if its member has been draining for too long, or is down with `closeOnDown`. @returns whether it has */
  endIfDrained(): boolean {
    if (this.index < 0 || !this.runtime.shared.isCut(this.slot())) return false
    const reason = this.runtime.shared.cutReason(this.slot())
    this.abandon()
    this.client.lastExchange = true
    this.client.exchangeFailed(reason)
    return true
  }

  /** The route's time for the whole exchange is over. */
  expire(): void {
    this.abandon()
    this.client.exchangeFailed('route-timeout')
  }

  /** Longest silence of a tunnel, milliseconds. */
  get tunnelMs(): number {
    return this.action.tunnelMs === 0 ? this.listener.plan.tunnelMs : this.action.tunnelMs
  }

  /** There will be no other exchange. */
  clientGone(): void {
    this.own?.discard()
    this.own = undefined
    this.signedIn?.closeAll()
  }
}
