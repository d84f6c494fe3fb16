/**
 * Relays bytes between two connections, with half-close and backpressure, for TCP listeners and upgraded HTTP
 * connections. It times out when both directions are idle.
 */
import { isLocalError } from '../../health/probe/local-errors.ts'
import { ListenerField } from '../shared/memory.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { destroyedError } from '../runtime/closing.ts'
import { noEntry } from '../shared/linked-list.ts'
import type { ListenerRuntime, Runtime, Timed } from '../runtime/runtime.ts'
import { SlowPeer } from '../transport/slow-peer.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'

/** Why the tunnel was aborted; empty after a normal close. */
type TunnelError = ErrorCode | ''

export class Tunnel implements ConnectionOwner, Timed {
  #timed = noEntry
  readonly #runtime: Runtime
  readonly #listener: ListenerRuntime
  readonly #client: Connection
  readonly #member: Connection
  readonly #memberSlot: number
  readonly #done: (error: TunnelError) => void
  readonly #idleMs: number
  /** Bytes that this object has relayed from the client to the member, and back. */
  #bytesIn = 0
  #bytesOut = 0
  /** Bytes relayed by the transport itself that are already in the listener's counters. */
  #countedIn = 0
  #countedOut = 0
  #activeMs: number
  #slow: SlowPeer | undefined
  /** The side that closed first; `client` if the proxy closed the tunnel. */
  first: 'client' | 'member' | undefined
  #clientEnded = false
  #memberEnded = false
  #clientClosed = false
  #memberClosed = false
  #reason: TunnelError = ''
  #finished = false

  /** `done` is called once, when both connections have closed. Until then it counts, and its deadline applies. */
  constructor(
    runtime: Runtime,
    listener: ListenerRuntime,
    client: Connection,
    member: Connection,
    memberSlot: number,
    done: (error: TunnelError) => void,
    idleMs: number = listener.plan.tunnelMs,
  ) {
    this.#runtime = runtime
    this.#listener = listener
    this.#client = client
    this.#member = member
    this.#memberSlot = memberSlot
    this.#done = done
    this.#idleMs = idleMs
    this.#activeMs = runtime.nowMs
    client.owner = this
    member.owner = this
    this.#timed = runtime.timed.add(this)
    client.relayTo?.(member)
    member.relayTo?.(client)
    client.resume()
    member.resume()
  }

  /** Bytes from the client to the member. */
  get bytesIn(): number {
    return this.#bytesIn + (this.#client.relayed ?? 0)
  }
  /** Bytes from the member to the client. */
  get bytesOut(): number {
    return this.#bytesOut + (this.#member.relayed ?? 0)
  }

  /** Counts the bytes that the transport has relayed by itself. */
  #count(): void {
    const { relayed: relayedIn = 0 } = this.#client
    const { relayed: relayedOut = 0 } = this.#member
    if (relayedIn === this.#countedIn && relayedOut === this.#countedOut) return
    const { shared, nowMs } = this.#runtime
    const { slot } = this.#listener.plan
    this.#activeMs = nowMs
    shared.addListener(slot, ListenerField.bytesIn, relayedIn - this.#countedIn)
    shared.addListener(slot, ListenerField.bytesOut, relayedOut - this.#countedOut)
    this.#countedIn = relayedIn
    this.#countedOut = relayedOut
  }

  connected(): void {
    // Both connections are already established.
  }

  received(connection: Connection, buffer: Buffer, start: number, end: number): void {
    this.#activeMs = this.#runtime.nowMs
    const fromClient = connection === this.#client
    if (fromClient) this.#bytesIn += end - start
    else this.#bytesOut += end - start
    this.#runtime.shared.addListener(
      this.#listener.plan.slot,
      fromClient ? ListenerField.bytesIn : ListenerField.bytesOut,
      end - start,
    )
    if (!this.#runtime.forward(fromClient ? this.#member : this.#client, buffer, start, end)) connection.pause()
  }

  /** Sends what the client had sent before there was a tunnel; the listener has counted it already. */
  sendEarly(buffer: Buffer, length: number): void {
    this.#bytesIn += length
    if (!this.#runtime.forward(this.#member, buffer, 0, length)) this.#client.pause()
  }

  ended(connection: Connection): void {
    this.#activeMs = this.#runtime.nowMs
    this.first ??= connection === this.#client ? 'client' : 'member'
    if (connection === this.#client) {
      this.#clientEnded = true
      this.#member.end()
    } else {
      this.#memberEnded = true
      this.#client.end()
    }
    // Once both sides have ended, the connections send their pending output and close themselves.
  }

  drained(connection: Connection): void {
    this.#activeMs = this.#runtime.nowMs
    if (connection === this.#client) this.#member.resume()
    else this.#client.resume()
  }

  closed(connection: Connection, error: string): void {
    let other = this.#client
    this.first ??= connection === this.#client ? 'client' : 'member'
    const clientCode = error === destroyedError ? 'drain-timeout' : 'client-reset'
    // Record only the first failure, not its effect on the other side.
    if (error !== '' && this.#reason === '' && !this.#clientClosed && !this.#memberClosed)
      this.#reason = connection === this.#client ? clientCode : isLocalError(error) ? 'resource-limit' : 'member-reset'
    if (connection === this.#client) {
      this.#clientClosed = true
      other = this.#member
    } else this.#memberClosed = true
    if (this.#clientClosed && this.#memberClosed) return this.#finish(this.#reason)
    // After an orderly end the other one has time to send the rest; a failure of one side must be seen on the other.
    if (this.#clientEnded && this.#memberEnded) return
    if (error === '') other.close()
    else other.abort()
  }

  sweep(nowMs: number): void {
    this.#count()
    if (this.#runtime.shared.isCut(this.#memberSlot)) this.#finish(this.#runtime.shared.cutReason(this.#memberSlot))
    else if (this.#isSilent(nowMs)) this.#finish('tunnel-timeout')
    else return
    this.#client.close()
    this.#member.close()
  }

  /** Whether both directions have been silent for the idle timeout. */
  #isSilent(nowMs: number): boolean {
    if (this.#slow === undefined && this.#client.flushed && this.#member.flushed)
      return nowMs - this.#activeMs >= this.#idleMs
    return (this.#slow ??= new SlowPeer()).isIdle(this.#client, this.#activeMs, nowMs, this.#idleMs, this.#member)
  }

  /** Closes at once. A client that loses bytes is reset, so that its stream does not look complete. */
  close(code: ErrorCode): void {
    this.first ??= 'client'
    this.#finish(code)
    if (this.#client.flushed) this.#client.close()
    else this.#client.abort()
    this.#member.close()
  }

  /** Ends it for a failure that its owner has seen: the client is reset. */
  fail(error: TunnelError): void {
    this.#finish(error)
    this.#client.abort()
    this.#member.close()
  }

  #finish(error: TunnelError): void {
    if (this.#finished) return
    this.#finished = true
    this.#count()
    this.#timed.remove()
    this.#done(error)
  }
}
