/** The different clients that got a member's consecutive failures, across all workers. */
import { parseAddress } from './address.ts'

/** The maximum of `passiveHealth.minimumClients`. */
const cellsPerMember = 8
const words = new Uint32Array(4)

export const allocateFailedClients = (members: number): SharedArrayBuffer =>
  new SharedArrayBuffer(4 * cellsPerMember * members)

/** Never 0, which marks a free cell. One client can have a whole IPv6 /64. */
function keyOf(address: Uint8Array): number {
  const family = parseAddress(String.fromCharCode(...address), words)
  return (family === 6 ? Math.imul(words[0]!, 0x01000193) ^ words[1]! : words[0]! | 0) || 1
}

export class FailedClients {
  readonly #cells: Int32Array

  constructor(buffer: SharedArrayBuffer) {
    this.#cells = new Int32Array(buffer)
  }

  /** @param address as ASCII text @param isFirst whether this failure begins a new series */
  note(slot: number, address: Uint8Array | undefined, isFirst: boolean): void {
    const start = slot * cellsPerMember
    if (isFirst) this.#cells.fill(0, start, start + cellsPerMember)
    if (address === undefined) return
    const key = keyOf(address)
    for (let at = start; at < start + cellsPerMember; at++) {
      const known = Atomics.compareExchange(this.#cells, at, 0, key)
      if (known === 0 || known === key) return
    }
  }

  count(slot: number): number {
    return new Set(this.#cells.subarray(slot * cellsPerMember, (slot + 1) * cellsPerMember)).add(0).size - 1
  }
}
