/** One client of a TCP listener: choose a member, connect (others if it fails), then tunnel. */
import { MemberField, ListenerField, type ErrorCode } from '../shared/memory.ts'
import { ascii } from '../http/message/bytes.ts'
import { chooseFor, type Stick } from '../pool/persistence.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { noEntry } from '../shared/linked-list.ts'
import type { ListenerRuntime, Runtime, Timed } from '../runtime/runtime.ts'
import { SessionFacts } from '../telemetry/observer.ts'
import type { PoolQueue, Waiter } from '../pool/queue.ts'
import type { Ticket } from '../pool/wait-queue.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'
import { proxyHeader } from '../transport/proxy-protocol.ts'
import { Tunnel } from './tunnel.ts'

const nothing = Buffer.alloc(0)

/** A member that keeps a connection for so long without a word is taken to listen: many protocols have no answers. Milliseconds. */
const provenMs = 1000

/** Where a TLS connection that passes unopened goes, by its ClientHello. */
export interface NamedRoute {
  /** Index into the listener plan's `routes`, or `noRoute`. */
  readonly route: number
  readonly pool: PoolRuntime
  readonly serverName: string
}

export class TcpSession implements ConnectionOwner, Timed, Waiter {
  #timed = noEntry
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #client: Connection
  readonly #pool: PoolRuntime | undefined
  readonly #port: number
  /** Of the route, where there is one. */
  readonly #priority: number | undefined
  readonly #tunnelMs: number
  /** A TLS client has spoken, and the member owes it an answer within this time, milliseconds; 0: nobody knows whether there will be one. */
  readonly #answerMs: number
  readonly #gone: () => void
  readonly #tried: number[] = []
  #stick: Stick | undefined
  #index = -1
  readonly #key: number
  readonly #address: Uint8Array
  readonly #facts: SessionFacts
  /** Its place in the queue of the pool, while it waits there. */
  #ticket: Ticket<Waiter> | undefined
  #member: Connection | undefined
  #deadlineMs = Infinity
  /** Of the member tried last. */
  #failure: ErrorCode = 'member-connect-failed'
  /** When connecting began; only where the pool measures. */
  #connectMs = 0
  #clientEnded = false
  #early: Buffer = nothing
  #tunnel: Tunnel | undefined
  /** The member has answered, or what stands for that. */
  #proven = false
  #finished = false

  /** `port`: where the client has connected to. `named`: of a tls-passthrough listener; else all goes to the listener's pool. */
  constructor(
    runtime: Runtime,
    listener: ListenerRuntime,
    client: Connection,
    port: number,
    gone: () => void,
    named?: NamedRoute,
  ) {
    this.#runtime = runtime
    this.#listener = listener
    this.#client = client
    this.#port = port
    this.#gone = gone
    this.#pool = named === undefined ? listener.pools[listener.plan.pool] : named.pool
    const route = named === undefined ? undefined : listener.plan.routes[named.route]
    this.#priority = route?.priority
    this.#tunnelMs = route === undefined || route.tunnelMs === 0 ? listener.plan.tunnelMs : route.tunnelMs
    this.#answerMs =
      named === undefined
        ? 0
        : route === undefined || route.serverIdleMs === 0
          ? named.pool.plan.serverIdleMs
          : route.serverIdleMs
    this.#address = ascii(client.remoteAddress)
    this.#facts = new SessionFacts(this.#pool, listener.observer, named?.route, named?.serverName)
    this.#key = this.#pool?.keyOfAddress(this.#address) ?? 0
    client.owner = this
    client.pause()
    this.#timed = runtime.timed.add(this)
    runtime.shared.addListener(listener.plan.slot, ListenerField.requests, 1)
    const refusal = this.#pool?.health.gated === true ? this.#pool.health.refuses() : ''
    if (refusal === '') this.#connect()
    else this.#fail(refusal)
  }

  /** A shutdown that has waited long enough. */
  close(): void {
    this.#tunnel?.close()
    if (this.#tunnel === undefined) this.#fail('client-closed')
  }

  #connect(): void {
    const pool = this.#pool
    this.#index = -1
    // Nobody overtakes those who wait already.
    if (pool?.queue?.waits === true && this.#tried.length === 0) return this.#wait(pool.queue)
    if (pool !== undefined)
      [this.#index, this.#stick] = chooseFor(this.#client.remoteAddress, this.#stick, pool, this.#tried, this.#key)
    if (this.#index < 0 && pool?.queue !== undefined && pool.full && this.#tried.length === 0)
      return this.#wait(pool.queue)
    if (pool === undefined || this.#index < 0)
      return this.#fail(this.#tried.length === 0 ? 'no-member-available' : this.#failure)
    this.#reach(pool)
  }

  #reach(pool: PoolRuntime): void {
    const member = pool.plan.members[this.#index]!
    this.#facts.chosen(this.#index)
    this.#tried.push(this.#index)
    this.#deadlineMs = this.#runtime.nowMs + pool.plan.connectMs
    if (pool.measures) this.#connectMs = performance.now()
    const { proxyVersion } = pool.plan
    const header = proxyVersion === 0 ? undefined : proxyHeader(proxyVersion, this.#client.endpoints)
    this.#member = this.#runtime.transport.connect(
      member.address,
      this.#listener.plan.layer4.samePort || member.port === 0 ? this.#port : member.port,
      this,
      this.#runtime.memberTls(member),
      header,
    )
  }

  // — in the queue of the pool, while all members are at their limits —

  #wait(queue: PoolQueue): void {
    this.#ticket = queue.join(this, this.#priority, undefined, undefined, this.#runtime)
    if (this.#ticket === undefined) this.#fail('queue-full')
  }

  takePlace(): boolean {
    const pool = this.#pool!
    ;[this.#index, this.#stick] = chooseFor(this.#client.remoteAddress, this.#stick, pool, this.#tried, this.#key)
    if (this.#index < 0) return false
    this.#ticket = undefined
    this.#reach(pool)
    return true
  }

  waitedInVain(code: ErrorCode): void {
    this.#fail(code)
  }

  get hopeless(): boolean {
    return !this.#pool!.full
  }

  connected(connection: Connection): void {
    if (connection !== this.#member || this.#pool === undefined) return
    const { slot } = this.#pool.plan.members[this.#index]!
    this.#facts.connectedMs = performance.now()
    this.#runtime.shared.addMember(slot, MemberField.requests, 1)
    if (this.#pool.measures)
      this.#runtime.shared.recordLatency(slot, Math.round((performance.now() - this.#connectMs) * 1000))
    this.#deadlineMs = this.#runtime.nowMs + (this.#answerMs > 0 ? this.#answerMs : provenMs)
    // Whether it does what it should is asked at the end, too; only health wants to know it sooner.
    if (this.#answerMs === 0 && !this.#pool.health.counts) this.#timed.remove()
    const ended = this.#clientEnded
    this.#tunnel = new Tunnel(
      this.#runtime,
      this.#listener,
      this.#client,
      connection,
      slot,
      (error) => {
        const code = this.#proven ? error : this.#judge(error)
        if (code !== '') this.#runtime.error(this.#listener, code)
        this.#facts.code = code
        this.#finish()
      },
      this.#tunnelMs,
    )
    const early = this.#early
    this.#early = nothing
    if (early.length > 0) this.#tunnel.received(this.#client, early, 0, early.length)
    if (ended) this.#tunnel.ended(this.#client)
  }

  /** The client is paused until there is a member; what had come before that (behind a PROXY header) waits. */
  received(connection: Connection, buffer: Buffer, start: number, end: number): void {
    if (connection === this.#client) this.#early = Buffer.concat([this.#early, buffer.subarray(start, end)])
  }
  ended(connection: Connection): void {
    if (connection === this.#client) this.#clientEnded = true
  }
  drained(): void {
    // Nothing has been written.
  }

  closed(connection: Connection, error: string): void {
    if (this.#finished) return
    if (connection === this.#client) {
      this.#runtime.error(this.#listener, 'client-closed')
      this.#facts.code = 'client-closed'
      this.#member?.close()
      return this.#finish()
    }
    if (connection !== this.#member) return
    // Not the member's fault, and another one would not help.
    if (error === 'EMFILE' || error === 'ENFILE') this.#fail('descriptor-limit')
    else this.#failed(error.startsWith('tls ') ? 'member-tls-failed' : 'member-connect-failed')
  }

  sweep(nowMs: number): void {
    if (this.#tunnel !== undefined) return this.#awaitAnswer(this.#tunnel, nowMs)
    if (nowMs < this.#deadlineMs) return
    const member = this.#member
    this.#member = undefined
    member?.close()
    this.#failed('member-connect-timeout')
  }

  /** The member is connected, and had not answered when it was looked at last. */
  #awaitAnswer(tunnel: Tunnel, nowMs: number): void {
    if (tunnel.bytesOut > 0 || (nowMs >= this.#deadlineMs && this.#answerMs === 0)) this.#prove()
    else if (nowMs >= this.#deadlineMs) tunnel.fail('member-timeout')
  }

  #prove(): void {
    this.#proven = true
    this.#timed.remove()
    const { health, plan } = this.#pool!
    if (health.counts) health.succeeded(plan.members[this.#index]!.slot)
  }

  /**
   * The connection has ended before the member was proven. It is at fault when it ended it without a byte: at once, or where an answer was owed.
   * @returns why it ended
   */
  #judge(error: ErrorCode | ''): ErrorCode | '' {
    const { bytesOut, first } = this.#tunnel!
    const owes = this.#answerMs > 0
    const failed =
      bytesOut === 0 &&
      (error === 'member-timeout' || (first === 'member' && (owes || this.#runtime.nowMs < this.#deadlineMs)))
    if (!failed) {
      // Of a TLS client that left before the answer nothing is known.
      if (!owes || bytesOut > 0) this.#prove()
      return error
    }
    const { health, plan, measures } = this.#pool!
    const { slot } = plan.members[this.#index]!
    this.#runtime.shared.addMember(slot, MemberField.errors, 1)
    if (health.counts) health.failed(slot)
    if (measures) this.#runtime.shared.recordFailure(slot)
    return error === '' ? 'member-closed' : error
  }

  #failed(code: ErrorCode): void {
    const pool = this.#pool!
    const { slot } = pool.plan.members[this.#index]!
    pool.release(this.#index)
    this.#runtime.shared.addMember(slot, MemberField.connectFailures, 1)
    if (pool.health.counts) pool.health.failed(slot)
    if (pool.measures) this.#runtime.shared.recordFailure(slot)
    this.#member = undefined
    this.#index = -1
    this.#failure = code
    if (this.#tried.length > pool.plan.retries) return this.#fail(code)
    this.#connect()
  }

  #fail(code: ErrorCode): void {
    if (this.#finished) return
    this.#runtime.error(this.#listener, code)
    this.#facts.code = code
    this.#member?.close()
    // A reset, so that the client sees a refusal and no empty answer.
    this.#client.abort()
    this.#finish()
  }

  #finish(): void {
    if (this.#finished) return
    this.#finished = true
    this.#timed.remove()
    if (this.#ticket !== undefined) this.#pool!.queue!.leave(this.#ticket, this.#runtime)
    if (this.#tunnel !== undefined) {
      this.#facts.bytesIn = this.#tunnel.bytesIn
      this.#facts.bytesOut = this.#tunnel.bytesOut
    }
    this.#facts.finish(this.#client, this.#address)
    if (this.#index >= 0) this.#pool!.release(this.#index)
    this.#runtime.shared.closeConnection(this.#listener.plan.slot)
    this.#gone()
  }
}
