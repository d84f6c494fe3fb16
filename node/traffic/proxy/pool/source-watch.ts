/**
 * Owns a connection from a SNAT address until it is established, and fails it if a hand-over of that VIP is in its way.
 * Nothing has been sent by then, so `Attempts.switchSource` can connect again.
 */
import { isHandedOver, type SourceAddress } from '../route/source-plan.ts'
import type { Entry } from '../shared/linked-list.ts'
import type { Connection, ConnectionOwner } from '../transport/transport.ts'
import type { GateHost } from './gated-connection.ts'

type WatchHost = GateHost & { readonly nowMs: number }

export class SourceWatch implements ConnectionOwner {
  readonly #connection: Connection
  readonly #owner: ConnectionOwner
  readonly #source: SourceAddress
  readonly #host: WatchHost
  readonly #deadlineMs: number
  readonly #timed: Entry
  #hasFailed = false

  /** @param limitMs after this time, another node is taken to be using the source port */
  constructor(connection: Connection, source: SourceAddress, host: WatchHost, limitMs: number) {
    this.#connection = connection
    this.#owner = connection.owner
    this.#source = source
    this.#host = host
    this.#deadlineMs = host.nowMs + limitMs
    this.#timed = host.timed.add(this)
    connection.owner = this
  }

  connected(connection: Connection): void {
    // The drain has listed its connections, perhaps without this one. The fence would then drop its packets.
    if (this.#hasFailed || isHandedOver(this.#source)) return this.#fail()
    this.#timed.remove()
    connection.owner = this.#owner
    this.#owner.connected(connection)
  }

  sweep(): void {
    if (this.#connection.owner !== this) this.#timed.remove()
    else if (isHandedOver(this.#source) || this.#host.nowMs >= this.#deadlineMs) this.#fail()
  }

  #fail(): void {
    this.#hasFailed = true
    this.#connection.close()
  }

  closed(connection: Connection, error: string): void {
    this.#timed.remove()
    this.#owner.closed(connection, this.#hasFailed ? 'EADDRNOTAVAIL' : error)
  }

  // Only an established connection has these events.
  received(): void {}
  ended(): void {}
  drained(): void {}
}
