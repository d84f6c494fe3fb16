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
/** What an address that has had `fewHandshakes` of late gets of that: the rest is kept for those that come for the first time. */
const ofBusyAddresses: Rate = { ...ofAllAddresses, burst: ofAllAddresses.burst / 2 }
/** A join takes two. */
const fewHandshakes = 4
/** An address that has had none for so long is new again, milliseconds. */
const forgetMs = 10_000

export class HandshakeBudget {
  /** `restedMs`: when it has its whole burst again. Only admitted ones are noted, and for `forgetMs`, which bounds it. */
  readonly #addresses = new Map<string, { readonly restedMs: number; readonly handshakes: number }>()
  #allRestedMs = -Infinity

  /** Whether `address` may begin a handshake at `nowMs` (monotonic). Only one that may is counted. */
  admit(address: string, nowMs: number): boolean {
    const { restedMs = nowMs, handshakes = 0 } = this.#addresses.get(address) ?? {}
    const own = spend(restedMs, ofOneAddress, nowMs)
    const all = spend(this.#allRestedMs, handshakes < fewHandshakes ? ofAllAddresses : ofBusyAddresses, nowMs)
    if (own === undefined || all === undefined) return false
    for (const [other, known] of this.#addresses) if (known.restedMs + forgetMs <= nowMs) this.#addresses.delete(other)
    this.#addresses.set(address, { restedMs: own, handshakes: handshakes + 1 })
    this.#allRestedMs = all
    return true
  }
}

/** When the burst is whole again after one more; undefined: it is used up. */
function spend(restedMs: number, { everyMs, burst }: Rate, nowMs: number): number | undefined {
  const next = Math.max(restedMs, nowMs) + everyMs
  return next - nowMs > burst * everyMs ? undefined : next
}
