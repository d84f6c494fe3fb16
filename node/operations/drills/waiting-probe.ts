/** A client that connects and then sends nothing, so that it learns of a failover only if it is told. */
import { connect, type Socket } from 'node:net'

export class WaitingProbe {
  readonly #socket: Socket
  #isConnected = false
  #endedMs: number | undefined

  constructor(host: string, port: number, now: () => number) {
    const ended = (): void => void (this.#endedMs ??= now())
    this.#socket = connect({ host, port }, () => (this.#isConnected = true))
    this.#socket.on('error', ended).on('end', ended).resume()
  }

  /** How long after the fault the connection ended. Null: it is still open. Undefined: it was not open at the fault. */
  endedAfter(faultMs: number): number | null | undefined {
    if (!this.#isConnected || (this.#endedMs ?? Infinity) < faultMs) return undefined
    return this.#endedMs === undefined ? null : this.#endedMs - faultMs
  }

  stop(): void {
    this.#socket.destroy()
  }
}
