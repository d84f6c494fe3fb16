/** HTTP/2 connections to members, each shared by many exchanges, and a worker's pool of them. */
import { connectErrorCode, connectionKey, type Attempts } from '../pool/attempts.ts'
import { MemberProtocol } from '../route/member-protocol.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import { sameMember, type Runtime, type Timed } from '../runtime/runtime.ts'
import { LinkedList, noEntry } from '../shared/linked-list.ts'
import type { ErrorCode } from '../shared/memory.ts'
import type { ClientTls, Connection, ConnectionFacts, ConnectionOwner } from '../transport/transport.ts'
import { codeName } from './frames.ts'
import { cancelBudget } from './limits.ts'
import { Session, type SessionOwner } from './session.ts'
import { noHandler, type StreamHandler } from './stream.ts'

/** Streams on one connection, whatever more its member allows: they all wait when one packet is lost. */
const maxStreams = 256
/** What a member is assumed to allow before its first connection has told. */
const assumedStreams = 100
/** A connection is replaced before its stream ids leave the range of small integers. */
const lastStreamId = 2 ** 30 - 3
/** After a member has chosen HTTP/1.1, it is not offered HTTP/2 for this time. */
const rememberHttp1Ms = 60_000

const onlyHttp2 = ['h2']
const either = ['h2', 'http/1.1']

/** A request that waits for a new connection. Exactly one of these is called. */
export interface SessionWaiter {
  /** The connection is ready; it may have no room for this request. */
  onSession(): void
  onHttp1(): void
  onConnectFailure(code: ErrorCode, cause: string): void
}

/** The connections to one member that the same requests may use. */
class Group {
  readonly sessions: MemberSession[] = []
  readonly maxStreams: number
  /** What the member's last connection allowed. */
  streamLimit: number

  /** @param exclusive a connection carries one request at a time */
  constructor(exclusive: boolean) {
    this.maxStreams = exclusive ? 1 : maxStreams
    this.streamLimit = exclusive ? 1 : assumedStreams
  }
}

export class MemberSession implements ConnectionOwner, SessionOwner {
  readonly maxHeadBytes = 65_536
  readonly plan: MemberPlan
  /** The TLS settings that it was made with; it gets no streams after they have changed. */
  readonly tls: ClientTls | undefined
  /** As `Attempts.source`. */
  readonly source: string
  /** Defined once the member's settings are known. */
  session: Session | undefined
  readonly waiters: SessionWaiter[] = []
  /** Reads so far. */
  reads = 0
  /** Why the connection ended, for the log. */
  cause = ''
  readonly #runtime: Runtime
  readonly #pool: Http2Pool
  readonly #group: Group
  readonly #connection: Connection
  #poolPlan: PoolPlan
  readonly #cancels = cancelBudget()
  #wire: Session | undefined
  #listed = noEntry
  /** It gets no new streams, and closes after its last one. */
  #retired = false
  #over = false
  #activeMs: number
  /** Since when the member has sent nothing although it got a request; Infinity: it has. */
  #silentSinceMs = Infinity

  constructor(
    runtime: Runtime,
    pool: Http2Pool,
    group: Group,
    attempts: Attempts,
    port: number,
    client?: ConnectionFacts,
  ) {
    this.#runtime = runtime
    this.#pool = pool
    this.#group = group
    this.#poolPlan = attempts.pool!.plan
    this.plan = attempts.member
    this.source = attempts.source
    this.tls = runtime.memberTls(this.plan)
    this.#activeMs = runtime.nowMs
    const alpn = this.#poolPlan.protocol === MemberProtocol.auto ? either : onlyHttp2
    this.#connection = attempts.connect(this, port, client, this.tls && { ...this.tls, alpn })
    this.#listed = pool.sessions.add(this)
    group.sessions.push(this)
  }

  /** Takes the settings of the pool that a request comes with: a busy connection outlives many revisions. */
  follow(poolPlan: PoolPlan): void {
    this.#poolPlan = poolPlan
  }

  /** A connection that may have died silently gets no requests until it shows life. */
  get hasRoom(): boolean {
    const { session } = this
    if (this.#retired || this.#runtime.nowMs - this.#silentSinceMs >= this.#poolPlan.connectMs) return false
    if (session === undefined) return this.waiters.length < this.#group.streamLimit
    return session.streams.size < this.#streamLimit(session)
  }

  #streamLimit(session: Session): number {
    return Math.min(session.peer.maxStreams, this.#poolPlan.connectionReuse === 'never' ? 1 : this.#group.maxStreams)
  }

  /** A request has been sent on it. */
  used(): void {
    this.#silentSinceMs = Math.min(this.#silentSinceMs, this.#runtime.nowMs)
    if (this.session!.lastId >= lastStreamId || this.#poolPlan.connectionReuse === 'never') this.retire()
  }

  /** An open stream is about to be reset. */
  countCancel(): void {
    if (!this.#cancels.spend(this.#runtime.nowMs)) this.retire()
  }

  retire(): void {
    this.#retired = true
    this.closeIfIdle()
  }

  closeIfIdle(): void {
    if (this.waiters.length === 0 && (this.session?.streams.size ?? 0) === 0) this.close()
  }

  close(): void {
    this.#wire?.goaway(0)
    this.#wire?.stop()
    this.#end('member-connect-failed', 'closed')
  }

  // — the connection —

  connected(): void {
    if (this.#over) return
    if (this.#poolPlan.protocol !== MemberProtocol.auto || this.#connection.tls?.alpn === 'h2') {
      this.#wire = new Session(this.#connection, this, this.#runtime, 0)
      return
    }
    this.#pool.choseHttp1(this.plan)
    const waiters = this.waiters.splice(0)
    this.close()
    for (const waiter of waiters) waiter.onHttp1()
  }

  received(_connection: Connection, buffer: Buffer, start: number, end: number): void {
    this.reads++
    this.#silentSinceMs = Infinity
    this.#wire?.received(buffer, start, end)
  }

  drained(): void {
    this.#wire?.drained()
  }

  ended(): void {
    this.closed(this.#connection, '')
  }

  closed(_connection: Connection, error: string): void {
    const isEarly = this.#wire !== undefined && this.session === undefined
    this.#end(connectErrorCode(error), `${error || 'closed'}${isEarly ? ' before any HTTP/2 settings' : ''}`)
  }

  /** @param code for the requests that still wait for it */
  #end(code: ErrorCode, cause: string): void {
    if (this.#over) return
    this.#over = this.#retired = true
    this.cause = cause
    this.#listed.remove()
    this.#group.sessions.splice(this.#group.sessions.indexOf(this), 1)
    this.#connection.close()
    this.#wire?.closed()
    for (let waiter = this.waiters.shift(); waiter !== undefined; waiter = this.waiters.shift())
      waiter.onConnectFailure(code, cause)
  }

  // — the session —

  accept(): StreamHandler {
    return noHandler
  }

  onSettings(): void {
    if (this.session !== undefined || this.#over) return
    const limit = this.#streamLimit(this.#wire!)
    if (limit === 0) return this.#end('member-connect-failed', 'the member allows no HTTP/2 streams')
    this.session = this.#wire
    this.#group.streamLimit = limit
    for (let waiter = this.waiters.shift(); waiter !== undefined; waiter = this.waiters.shift()) waiter.onSession()
  }

  onPingAck(): void {}

  onGoaway(): void {
    this.retire()
  }

  onStreamClosed(): void {
    this.#activeMs = this.#runtime.nowMs
    if (this.#retired || this.#poolPlan.maxIdle === 0) this.closeIfIdle()
  }

  onFailure(code: number): void {
    const cause = this.session === undefined ? 'the member does not speak HTTP/2' : `HTTP/2 ${codeName(code)}`
    this.#end('member-connect-failed', cause)
  }

  sweep(nowMs: number): void {
    const { connectMs, keepAliveMs } = this.#poolPlan
    const idleMs = nowMs - this.#activeMs
    if (this.session === undefined) {
      if (idleMs >= connectMs) this.#end('member-connect-timeout', `no connection within ${connectMs} ms`)
    } else if (idleMs >= keepAliveMs || !this.hasRoom || this.#runtime.shared.isCut(this.plan.slot)) this.closeIfIdle()
  }
}

export class Http2Pool implements Timed {
  readonly sessions = new LinkedList<MemberSession>()
  readonly #runtime: Runtime
  readonly #shared = new Map<number, Group>()
  /** A connection whose PROXY header or source address names a client carries only that client's requests. */
  readonly #byClient = new WeakMap<ConnectionFacts, Map<number, Group>>()
  /** By member slot. */
  readonly #http1UntilMs = new Map<number, number>()
  #timed = noEntry

  constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.#timed = runtime.timed.add(this)
  }

  /**
   * A connection with room for a request to the member that the attempts have picked. It may still be connecting.
   * @param client whom a PROXY header or the source address names, if anybody
   * @param exclusive no other request may use the connection at the same time
   */
  acquire(
    attempts: Attempts,
    clientPort: number,
    client: ConnectionFacts | undefined,
    exclusive: boolean,
  ): MemberSession {
    const { member } = attempts
    const group = this.#groupOf(connectionKey(member, clientPort), client, exclusive)
    const tls = this.#runtime.memberTls(member)
    for (let i = 0; i < group.sessions.length; i++) {
      const session = group.sessions[i]!
      session.follow(attempts.pool!.plan)
      if (session.source !== attempts.source) continue
      if (session.hasRoom && session.tls === tls && (session.plan === member || sameMember(session.plan, member)))
        return session
    }
    return new MemberSession(this.#runtime, this, group, attempts, member.port || clientPort, client)
  }

  #groupOf(memberKey: number, client: ConnectionFacts | undefined, exclusive: boolean): Group {
    const key = exclusive ? -1 - memberKey : memberKey
    let groups = client === undefined ? this.#shared : this.#byClient.get(client)
    if (groups === undefined) this.#byClient.set(client!, (groups = new Map()))
    let group = groups.get(key)
    if (group === undefined) groups.set(key, (group = new Group(exclusive)))
    return group
  }

  /** Closes the idle connections whose PROXY header names this client. */
  closeIdleOf(client: ConnectionFacts): void {
    for (const { sessions } of this.#byClient.get(client)?.values() ?? [])
      for (let i = sessions.length - 1; i >= 0; i--) sessions[i]!.closeIfIdle()
  }

  choseHttp1(member: MemberPlan): void {
    this.#http1UntilMs.set(member.slot, this.#runtime.nowMs + rememberHttp1Ms)
  }

  prefersHttp1(member: MemberPlan): boolean {
    return (this.#http1UntilMs.get(member.slot) ?? 0) > this.#runtime.nowMs
  }

  /** Retires the connections to members that are not wanted any more. */
  keepOnly(wanted: (member: MemberPlan) => boolean): void {
    for (const session of this.sessions) if (!wanted(session.plan)) session.retire()
  }

  sweep(nowMs: number): void {
    if (this.sessions.size > 0) for (const session of this.sessions) session.sweep(nowMs)
  }

  closeAll(): void {
    for (const session of this.sessions) session.close()
    this.#timed.remove()
  }
}
