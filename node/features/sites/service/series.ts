/** The recent counts of one site, in one buffer of fixed size with a ring of cells for each range. Pure. */
import { byFigure, figures, type Figure } from '../../../observe/traffic/route-totals.ts'

/** One number for each of `figures`. */
export type Counts = readonly number[]

export const rings = {
  '5m': { stepMs: 10_000, first: 0, length: 30 },
  '1h': { stepMs: 60_000, first: 30, length: 60 },
  '24h': { stepMs: 1_800_000, first: 90, length: 48 },
} as const
export type Range = keyof typeof rings
type Ring = (typeof rings)[Range]

const allRings = Object.values(rings)
const cells = allRings.reduce((sum, { length }) => sum + length, 0)
/** The figures that are stored in the cells. The others follow the last cell. Nodes exchange this layout. */
const baseFigures = 11
/** A cell is the number of its step since the epoch, and then its counts. An idle site thus needs no clearing. */
const cellWords = 1 + baseFigures
export const seriesBytes = 4 * (1 + figures.length) * cells

const cellOf = ({ first, length }: Ring, step: number): number => (first + (step % length)) * cellWords

/** The position of a cell's count of the figure with this index. */
const countAt = (cell: number, index: number): number =>
  index < baseFigures ? cell + 1 + index : cells * cellWords + (index - baseFigures) * cells + cell / cellWords

export class Series {
  readonly #steps: Uint32Array
  /** Exact up to 2^24 per step, and to about six digits beyond. */
  readonly #counts: Float32Array

  /** @param bytes the `bytes` of a series to copy */
  constructor(bytes?: Uint8Array) {
    this.#steps = new Uint32Array(seriesBytes / 4)
    this.#counts = new Float32Array(this.#steps.buffer)
    if (bytes !== undefined) this.bytes.set(bytes)
  }

  get bytes(): Uint8Array {
    return new Uint8Array(this.#steps.buffer)
  }

  add(atEpochMs: number, counts: Counts): void {
    for (const ring of allRings) {
      const step = Math.floor(atEpochMs / ring.stepMs)
      const cell = cellOf(ring, step)
      if (this.#steps[cell] !== step) this.#restart(cell, step)
      for (let i = 0; i < figures.length; i++) this.#counts[countAt(cell, i)]! += counts[i]!
    }
  }

  /** Completes this series from another node's copy. A copy can only lack counts, so the larger one is kept. */
  merge(other: Series): void {
    for (let cell = 0; cell < cells * cellWords; cell += cellWords) {
      const step = other.#steps[cell]!
      if (step < this.#steps[cell]!) continue
      if (step > this.#steps[cell]!) this.#restart(cell, step)
      for (let i = 0; i < figures.length; i++) {
        const at = countAt(cell, i)
        if (other.#counts[at]! > this.#counts[at]!) this.#counts[at] = other.#counts[at]!
      }
    }
  }

  #restart(cell: number, step: number): void {
    for (let i = 0; i < figures.length; i++) this.#counts[countAt(cell, i)] = 0
    this.#steps[cell] = step
  }

  /** Whether even the longest range has no counts. */
  isExpired(nowEpochMs: number): boolean {
    const ring = rings['24h']
    const now = Math.floor(nowEpochMs / ring.stepMs)
    for (let step = now; step > now - ring.length; step--) if (this.#steps[cellOf(ring, step)] === step) return false
    return true
  }

  /** The counts of each step. The last step ends at `untilEpochMs`, and may be shorter than the others. */
  read(range: Range, untilEpochMs: number): { fromEpochMs: number; stepMs: number; values: Record<Figure, number[]> } {
    const ring = rings[range]
    const { stepMs, length } = ring
    const first = Math.ceil(untilEpochMs / stepMs) - length
    const values = byFigure((_figure, index) =>
      Array.from({ length }, (_, i) => {
        const cell = cellOf(ring, first + i)
        return this.#steps[cell] === first + i ? this.#counts[countAt(cell, index)]! : 0
      }),
    )
    return { fromEpochMs: first * stepMs, stepMs, values }
  }
}
