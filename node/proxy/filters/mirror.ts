/**
 * Copies of requests to a shadow pool: sent and forgotten. Nothing of the client waits for them: their answers are read to their
 * end and thrown away, and when too many are under way a copy is not made. To the shadow pool they are traffic like any other: its
 * maintenance and circuit breaker hold for them, and what becomes of them counts for the health of its members.
 */
import { MemberField } from '../shared/memory.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import { noEntry, Roster } from '../shared/linked-list.ts'
import type { Runtime, Timed } from '../runtime/runtime.ts'
import { proxyHeader } from '../transport/proxy-protocol.ts'
import { ResponseReader } from '../http1/response-reader.ts'
import { Body, Framing, responseFraming, isKept } from '../http1/body.ts'
import { Head } from '../http/message/head.ts'
import type { MemberConnection, MemberPool, MemberUser } from '../http1/member.ts'

/** Copies under way at once on one worker. */
export const maxCopies = 64

/** Limits for answers that nobody reads. */
const maxHeadBytes = 65_536
const maxHeaders = 1000

export class Mirrors implements Timed {
  readonly runtime: Runtime
  readonly members: MemberPool
  readonly #copies = new Roster<Copy>()
  readonly head = new Head()

  constructor(runtime: Runtime, members: MemberPool) {
    this.runtime = runtime
    this.members = members
    runtime.timed.add(this)
  }

  /**
   * Sends a copy, if there is room for one and a member for it.
   * @param method of `Method`. @param request head and body, whole; it belongs to the copy from here on
   * @param clientPort the port that the client connected to
   * @returns false: it was left out
   */
  send(pool: PoolRuntime, method: number, request: Buffer, clientPort: number): boolean {
    if (this.#copies.size >= maxCopies) return false
    if (pool.health.gated && pool.health.refuses() !== '') return false
    // The key of the request is gone: a hash would send all copies to one member.
    const index = pool.pick([], (Math.random() * 2 ** 32) >>> 0)
    if (index < 0) return false
    const copy = new Copy(this, pool, index, method, request)
    copy.entry = this.#copies.add(copy)
    copy.begin(clientPort)
    return true
  }

  sweep(nowMs: number): void {
    for (const copy of this.#copies) copy.sweep(nowMs)
  }
}

class Copy implements MemberUser {
  entry = noEntry
  readonly #mirrors: Mirrors
  readonly #pool: PoolRuntime
  readonly #index: number
  readonly #method: number
  #request: Buffer
  #member: MemberConnection | undefined
  readonly #reader = new ResponseReader()
  readonly #body = new Body(true)
  #connected = false
  #answered = false
  #keeps = false
  #idleSeconds = -1
  #over = false
  #activeMs: number
  /** Only where the pool measures. */
  #sentMs = 0

  constructor(mirrors: Mirrors, pool: PoolRuntime, index: number, method: number, request: Buffer) {
    this.#mirrors = mirrors
    this.#pool = pool
    this.#index = index
    this.#method = method
    this.#request = request
    this.#activeMs = mirrors.runtime.nowMs
  }

  begin(clientPort: number): void {
    const { members } = this.#mirrors
    const plan = this.#pool.plan.members[this.#index]!
    const { proxyVersion } = this.#pool.plan
    if (proxyVersion !== 0) {
      // It is Haechi's own: nobody is behind it.
      this.#member = members.connect(plan, clientPort, this, proxyHeader(proxyVersion, undefined))
      return
    }
    this.#member = members.take(plan, clientPort, this)
    if (this.#member === undefined) this.#member = members.connect(plan, clientPort, this)
    else this.memberConnected()
  }

  memberConnected(): void {
    this.#connected = true
    this.#activeMs = this.#mirrors.runtime.nowMs
    this.#count(MemberField.requests)
    if (this.#pool.measures) this.#sentMs = performance.now()
    this.#member!.connection.write(this.#request)
    this.#request = Buffer.alloc(0)
  }

  memberDrained(): void {
    this.#activeMs = this.#mirrors.runtime.nowMs
  }

  memberReceived(buffer: Buffer, start: number, end: number): void {
    this.#activeMs = this.#mirrors.runtime.nowMs
    if (this.#answered) return this.#skip(buffer, start, end)
    const reader = this.#reader
    const { head } = this.#mirrors
    reader.take(buffer, start, end)
    for (;;) {
      const found = reader.next(head, maxHeadBytes, maxHeaders)
      if (found < 0) return this.#fail(MemberField.errors)
      if (found === 0) return
      if (head.status < 200 && head.status !== 101) continue
      // A copy asks for no upgrade.
      if (head.status === 101) return this.#fail(MemberField.errors)
      break
    }
    this.#answered = true
    if (head.status >= 500) this.#count(MemberField.errors)
    const { health, measures } = this.#pool
    if (health.counts) health.answered(this.#slot, head.status)
    if (measures) this.#measured(head.status < 500)
    const framing = responseFraming(head, this.#method)
    this.#body.begin(framing, head.contentLength)
    this.#keeps = isKept(head, framing) && !reader.normalized
    this.#idleSeconds = head.idleSeconds
    const rest = reader.start
    const last = reader.end
    const from = reader.buffer
    reader.reset()
    if (this.#body.done) this.#done(last > rest)
    else if (last > rest) this.#skip(from, rest, last)
  }

  #skip(buffer: Buffer, start: number, end: number): void {
    const to = this.#body.read(buffer, start, end)
    if (to < 0) return this.#fail(MemberField.errors)
    if (this.#body.repaired(buffer, start, to) !== undefined) this.#keeps = false
    if (this.#body.done) this.#done(end > to)
  }

  memberEnded(): void {
    if (this.#answered && this.#body.framing === Framing.close) this.#done(true)
    else this.#fail(MemberField.errors)
  }

  memberClosed(error: string): void {
    if (this.#over) return
    if (this.#answered && this.#body.framing === Framing.close) this.#release()
    // Not the member's fault.
    else if (error === 'EMFILE' || error === 'ENFILE') this.#release()
    else this.#fail(this.#connected ? MemberField.errors : MemberField.connectFailures)
  }

  sweep(nowMs: number): void {
    const { connectMs, serverIdleMs } = this.#pool.plan
    if (nowMs - this.#activeMs >= (this.#connected ? serverIdleMs : connectMs))
      this.#fail(this.#connected ? MemberField.errors : MemberField.connectFailures)
  }

  #done(excess: boolean): void {
    const member = this.#member!
    if (this.#keeps && !excess && this.#pool.plan.proxyVersion === 0 && member.usable && member.connection.flushed)
      this.#mirrors.members.give(member, this.#pool.plan, this.#idleSeconds)
    else member.discard()
    this.#release()
  }

  #fail(field: number): void {
    this.#count(field)
    const { health, measures } = this.#pool
    if (health.counts) health.failed(this.#slot)
    if (measures) this.#measured(false)
    this.#member?.discard()
    this.#release()
  }

  #count(field: number): void {
    this.#mirrors.runtime.shared.addMember(this.#slot, field, 1)
  }

  get #slot(): number {
    return this.#pool.plan.members[this.#index]!.slot
  }

  /** Tells the balancing how long the member took, or that it failed. */
  #measured(success: boolean): void {
    const { shared } = this.#mirrors.runtime
    if (success) shared.recordLatency(this.#slot, Math.round((performance.now() - this.#sentMs) * 1000))
    else shared.recordFailure(this.#slot)
  }

  #release(): void {
    if (this.#over) return
    this.#over = true
    this.#pool.release(this.#index)
    this.#member = undefined
    this.entry.remove()
  }
}
