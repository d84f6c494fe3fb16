/**
 * The connections of one worker that wait at a listener's `maxConnections`. They are accepted first, because the
 * kernel's backlog has no timeout, gives clients no turns, and hides those that have left.
 */
import { FairQueue } from '../../../base/fair-queue/fair-queue.ts'
import { PendingBytes } from '../http1/pending.ts'
import type { Closable } from '../runtime/closing.ts'
import type { ListenerRuntime, Runtime, Timed } from '../runtime/runtime.ts'
import { clientNameOf } from '../shared/client-name.ts'
import { sharedClockMs } from '../shared/clock.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { noEntry } from '../shared/linked-list.ts'
import { noOwner } from '../transport/accepted.ts'
import { lossDelayMs } from '../transport/delivery.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'

export const maxQueuedConnections = 4096
/** A queued connection is read, so that its end is noticed. Further bytes wait in the kernel. */
const maxReadBytes = 16 * 1024
/** A half-close follows its request at once. An HTTP client that ends later has given up. */
const giveUpMs = 1000
/** While clients wait, connections that have been idle for this long are drained, and this often. */
const idleMs = 1000
const idleDrainMs = 4000
/** A raised limit must not start thousands of connections in one turn of the event loop. */
const maxStartsPerTurn = 128

/** Called once. If the connection has got a slot, it needs a new owner; otherwise it is closed. */
type Outcome = (hasSlot: boolean) => void

type Queue = Pick<ConnectionQueue, 'runtime' | 'listener' | 'delete'>

export class QueuedConnection implements ConnectionOwner, Closable {
  readonly client: string
  readonly sinceMs: number
  readonly #queue: Queue
  readonly #connection: Connection
  readonly #outcome: Outcome
  readonly #pending = new PendingBytes()
  #activeMs: number
  #hasEnded = false

  constructor(queue: Queue, connection: Connection, outcome: Outcome) {
    this.client = clientNameOf(connection.remoteAddress)
    this.#activeMs = this.sinceMs = queue.runtime.nowMs
    this.#queue = queue
    this.#connection = connection
    this.#outcome = outcome
    connection.owner = this
  }

  /** Gives the next owner what has happened so far. */
  start(): void {
    const connection = this.#connection
    const { length } = this.#pending
    connection.owner = noOwner
    if (length >= maxReadBytes) connection.resume()
    this.#outcome(true)
    if (length > 0) connection.owner.received(connection, this.#pending.take(), 0, length)
    if (this.#hasEnded) connection.owner.ended(connection)
  }

  received(connection: Connection, buffer: Buffer, start: number, end: number): void {
    this.#activeMs = this.#queue.runtime.nowMs
    this.#pending.add(buffer, start, end)
    if (this.#pending.length >= maxReadBytes) connection.pause()
  }

  ended(connection: Connection): void {
    this.#hasEnded = true
    const { runtime, listener } = this.#queue
    const { protocol, tls } = listener.plan
    // Only the member knows what a half-close means in its protocol.
    if (protocol !== 'http' && tls === undefined) return
    const isLate = runtime.nowMs - this.#activeMs >= giveUpMs + lossDelayMs(connection)
    if (isLate || tls !== undefined || this.#pending.length === 0) this.closed()
  }

  closed(): void {
    this.close(this.#pending.length === 0 ? '' : 'client-closed')
  }

  drain(limitMs: number): void {
    if (limitMs === 0) this.close('connection-limit')
  }

  close(code: ErrorCode | ''): void {
    if (!this.#queue.delete(this)) return
    if (code !== '') this.#queue.runtime.error(this.#queue.listener, code)
    this.#connection.owner = noOwner
    // After an orderly close, a client that only sends would take its data for delivered.
    this.#connection.abort()
    this.#outcome(false)
  }

  connected(): void {
    // Only outgoing connections report this.
  }

  drained(): void {
    // Nothing is written here.
  }
}

export class ConnectionQueue implements Timed {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly #clients: Iterable<Closable> & { readonly size: number }
  readonly #queue = new FairQueue<QueuedConnection>()
  #timed = noEntry
  #isWatching = false
  #drainAtMs = 0

  /** @param clients all clients of the listener on this worker */
  constructor(runtime: Runtime, listener: ListenerRuntime, clients: Iterable<Closable> & { readonly size: number }) {
    this.runtime = runtime
    this.listener = listener
    this.#clients = clients
  }

  /** Takes a slot for a new connection, unless it would pass one that waits. */
  claim(): boolean {
    // A worker with an empty queue sweeps too: it may hold the idle connections that the others wait for.
    if (this.#timed === noEntry) this.#timed = this.runtime.timed.add(this)
    return this.#queue.size === 0 && this.#takeSlot()
  }

  /** A full queue closes the newest connection of its largest user, which may be this one. */
  add(queued: QueuedConnection): void {
    const { shared } = this.runtime
    const { slot } = this.listener.plan
    const queue = this.#queue
    if (queue.size === 0) shared.connectionTurns.goLast(slot, sharedClockMs(performance.now()))
    queue.add(queued)
    shared.connectionTurns.add(slot, 1)
    // Waiting clients must leave descriptors for those that other listeners can serve.
    if (queue.size > maxQueuedConnections || shared.excessDescriptors() > 0)
      (queue.shares.newestAbove(queue.shares.totalOf(queued.client)) ?? queued).close('connection-limit')
    this.#startWaiting()
  }

  /** @returns whether it was in the queue */
  delete(queued: QueuedConnection): boolean {
    if (!this.#queue.delete(queued)) return false
    this.runtime.shared.connectionTurns.add(this.listener.plan.slot, -1)
    return true
  }

  #takeSlot(): boolean {
    const { shared } = this.runtime
    const { slot, maxConnections } = this.listener.plan
    return shared.openConnection(slot, maxConnections - shared.connectionTurns.ahead(slot))
  }

  #startWaiting(): void {
    if (this.#queue.size === 0) return
    const turns = this.runtime.shared.connectionTurns
    const { slot } = this.listener.plan
    // Watch first, or a slot that is freed after the last attempt would wait for the sweep.
    if (!this.#isWatching) {
      this.#isWatching = true
      void turns.watch(slot).then(() => {
        this.#isWatching = false
        return this.#startWaiting()
      })
    }
    for (let starts = 0; this.#queue.size > 0 && this.#takeSlot();) {
      turns.goLast(slot, sharedClockMs(performance.now()))
      turns.add(slot, -1)
      this.#queue.take()!.start()
      if (++starts === maxStartsPerTurn) return void setImmediate(() => this.#startWaiting())
    }
  }

  sweep(nowMs: number): void {
    const { slot, connectionQueueMs } = this.listener.plan
    this.#startWaiting()
    for (const queued of this.#queue.shares.holders) {
      if (nowMs - queued.sinceMs < connectionQueueMs) break
      queued.close('connection-limit')
    }
    const waiting = this.runtime.shared.connectionTurns.waiting(slot)
    if (waiting > 0 && nowMs >= this.#drainAtMs) this.#drainIdle(waiting, nowMs)
    if (this.#clients.size > 0) return
    this.#timed.remove()
    this.#timed = noEntry
  }

  #drainIdle(count: number, nowMs: number): void {
    this.#drainAtMs = nowMs + idleMs
    let drained = 0
    for (const client of this.#clients) {
      if (nowMs - (client.idleSinceMs ?? Infinity) < idleMs) continue
      client.drain?.(idleDrainMs)
      if (++drained === count) return
    }
  }
}
