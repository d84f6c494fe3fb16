/**
 * The clients that have lately used draining members, in a table that all workers share. A client that finds no free
 * cell, or whose cell two workers write at once, is left out, so a count is a lower bound.
 */

/** Members share these by slot. */
const regions = 16
const cellsPerRegion = 1024
const probes = 8
/** The member's slot plus one, the client's hash, and when it was seen. */
const stride = 3
const keepMs = 60_000

export const allocateStickyClients = (): SharedArrayBuffer =>
  new SharedArrayBuffer(4 * stride * regions * cellsPerRegion)

/** FNV-1a. */
export function clientHash(address: Uint8Array): number {
  let hash = 0x811c9dc5 | 0
  for (let at = 0; at < address.length; at++) hash = Math.imul(hash ^ address[at]!, 0x01000193)
  return hash
}

/** Times are those of `sharedNowMs`. */
export class StickyClients {
  readonly #cells: Int32Array

  constructor(buffer: SharedArrayBuffer) {
    this.#cells = new Int32Array(buffer)
  }

  note(slot: number, hash: number, nowMs: number): void {
    const cells = this.#cells
    const start = Math.imul(hash ^ slot, 0x9e3779b1) >>> 16
    let free = -1
    for (let probe = 0; probe < probes; probe++) {
      const at = offsetOf(slot, start + probe)
      if (cells[at] === slot + 1 && cells[at + 1] === (hash | 0)) {
        free = at
        break
      }
      if (free < 0 && !this.#isRecent(at, nowMs)) free = at
    }
    if (free < 0) return
    cells[free] = slot + 1
    cells[free + 1] = hash
    cells[free + 2] = nowMs
  }

  count(slot: number, nowMs: number): number {
    let count = 0
    for (let cell = 0; cell < cellsPerRegion; cell++) {
      const at = offsetOf(slot, cell)
      if (this.#cells[at] === slot + 1 && this.#isRecent(at, nowMs)) count++
    }
    return count
  }

  /** Another thread's reading of the clock may be slightly ahead. */
  #isRecent(at: number, nowMs: number): boolean {
    return this.#cells[at] !== 0 && Math.abs((nowMs - this.#cells[at + 2]!) | 0) < keepMs
  }
}

const offsetOf = (slot: number, cell: number): number =>
  stride * ((slot % regions) * cellsPerRegion + (cell % cellsPerRegion))
