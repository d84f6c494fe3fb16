/**
 * How many TLS handshakes strangers may begin. Each costs a millisecond or two of the thread that sends the heartbeats, before anybody has
 * shown a certificate. By the generic cell rate algorithm (ITU-T I.371), for each address and for all together. Pure.
 */

interface Rate {
  /** In the long run there is one handshake in so many milliseconds. */
  readonly everyMs: number
  /** So many at once after a quiet time. */
  readonly burst: number
}

/** One address cannot use up what all have: a machine can join while another one floods. */
export const ofOneAddress: Rate = { everyMs: 100, burst: 32 }
export const ofAllAddresses: Rate = { everyMs: 25, burst: 128 }

export class HandshakeBudget {
  /** When an address has its whole burst again. Only admitted ones are noted, which bounds it. */
  readonly #restedMs = new Map<string, number>()
  #allRestedMs = -Infinity

  /** Whether `address` may begin a handshake at `nowMs` (monotonic). Only one that may is counted. */
  admit(address: string, nowMs: number): boolean {
    const own = spend(this.#restedMs.get(address) ?? nowMs, ofOneAddress, nowMs)
    const all = spend(this.#allRestedMs, ofAllAddresses, nowMs)
    if (own === undefined || all === undefined) return false
    for (const [other, restedMs] of this.#restedMs) if (restedMs <= nowMs) this.#restedMs.delete(other)
    this.#restedMs.set(address, own)
    this.#allRestedMs = all
    return true
  }
}

/** When the burst is whole again after one more; undefined: it is used up. */
function spend(restedMs: number, { everyMs, burst }: Rate, nowMs: number): number | undefined {
  const next = Math.max(restedMs, nowMs) + everyMs
  return next - nowMs > burst * everyMs ? undefined : next
}
