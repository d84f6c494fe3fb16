/** Pairs each changed row of counters with its previous totals, also if the row was absent in between. Pure. */
import { diffRows, type Row, rowKey } from './diff.ts'

export class Totals<Item extends Row> {
  readonly #keepMs: number
  #rows: readonly Item[] = []
  #seenMs = 0
  /** Oldest first. */
  readonly #absent = new Map<string, { readonly row: Item; readonly seenMs: number }>()
  /** Once totals were dropped, an unknown row may be one that returns with its old counts. */
  #hasDropped = false

  /** @param keepMs how long the totals of an absent row are kept */
  constructor(keepMs: number) {
    this.#keepMs = keepMs
  }

  /**
   * @param wasComplete whether the previous list had all rows. If not, the totals of a new row may be of any age.
   * @param onChanged `old` is undefined for a row that has counted from zero since the previous list
   */
  advance(
    rows: readonly Item[],
    nowMs: number,
    wasComplete: boolean,
    onChanged: (row: Item, old: Item | undefined) => void,
  ): void {
    diffRows(
      this.#rows,
      rows,
      (row, old = this.#takeAbsent(row)) => {
        if (old !== undefined || (wasComplete && !this.#hasDropped)) onChanged(row, old)
      },
      (row) => this.#absent.set(rowKey(row), { row, seenMs: this.#seenMs }),
    )
    this.#rows = rows
    this.#seenMs = nowMs
    for (const [key, { seenMs }] of this.#absent) {
      if (nowMs - seenMs <= this.#keepMs) break
      this.#absent.delete(key)
      this.#hasDropped = true
    }
  }

  #takeAbsent(row: Item): Item | undefined {
    if (this.#absent.size === 0) return undefined
    const key = rowKey(row)
    const absent = this.#absent.get(key)
    this.#absent.delete(key)
    return absent?.row
  }
}

/** The increase of a counter. One that went down was reset, so its whole value counts. */
export function increase(before: number | undefined, now: number): number {
  return before === undefined || now < before ? now : now - before
}
