/**
 * Drains of QUIC connections. These have no kernel socket each, and a client may change its address, so they are not
 * listed or relayed by address. The data plane counts them, and the holder's data plane forwards their packets to the
 * draining nodes by connection id.
 */

/** The HTTP/3 connections of this node's data plane. Neither promise rejects. */
export interface QuicConnections {
  /** The UDP ports on which a VIP serves HTTP/3. */
  portsOf(address: string): readonly number[]
  /** Counts the open QUIC connections to a VIP. Undefined if the data plane did not respond. */
  count(address: string): Promise<number | undefined>
  close(address: string): Promise<void>
}

const maxDrains = 8192

/** The other nodes' drains that include QUIC connections. */
export class QuicDrainers {
  readonly #drains = new Map<string, { readonly node: string; readonly address: string; readonly heardMs: number }>()

  /** Records or renews another node's QUIC drain. Returns false if the table is full. */
  heard(id: string, node: string, address: string, nowMs: number): boolean {
    if (this.#drains.size >= maxDrains && !this.#drains.has(id)) return false
    this.#drains.set(id, { node, address, heardMs: nowMs })
    return true
  }

  end(id: string): void {
    this.#drains.delete(id)
  }

  /** Forgets the drains of nodes that have gone silent. Their own kernels have blocked those connections by now. */
  expire(isDead: (node: string, heardMs: number) => boolean): void {
    for (const [id, { node, heardMs }] of this.#drains) if (isDead(node, heardMs)) this.#drains.delete(id)
  }

  list(): { readonly node: string; readonly address: string }[] {
    return [...this.#drains.values()]
  }
}
