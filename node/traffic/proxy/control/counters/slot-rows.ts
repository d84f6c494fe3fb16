/**
 * A list with one row for each route, pool or member. It finds changes by comparing numbers in typed arrays, because
 * merely visiting tens of thousands of objects takes milliseconds.
 */
import { NextList } from '../../../../observe/rows/next-list.ts'

interface Counters<Item, Row> {
  /**
   * Adds to `totals`, for each slot, a number that grows whenever one of its totals does. Writes to `gauges` the value
   * that can also fall.
   */
  measure(slots: Int32Array, totals: Float64Array, gauges: Int32Array): void
  read(item: Item, gauge: number, at: number): Row
}

export class SlotRows<Item extends { readonly slot: number }, Row> {
  readonly #items: readonly Item[]
  readonly #counters: Counters<Item, Row>
  readonly #slots: Int32Array
  readonly #totals: Float64Array
  readonly #gauges: Int32Array
  readonly #newTotals: Float64Array
  readonly #newGauges: Int32Array
  #rows: readonly Row[]

  /** @param origins by item: its position in `earlier`, whose row is then not read again, or -1 */
  constructor(
    items: readonly Item[],
    counters: Counters<Item, Row>,
    earlier?: SlotRows<Item, Row>,
    origins: readonly number[] = [],
  ) {
    this.#items = items
    this.#counters = counters
    this.#slots = new Int32Array(items.length)
    this.#totals = new Float64Array(items.length).fill(NaN)
    this.#gauges = new Int32Array(items.length)
    this.#newTotals = new Float64Array(items.length)
    this.#newGauges = new Int32Array(items.length)
    const rows: (Row | undefined)[] = []
    for (let at = 0; at < items.length; at++) {
      const from = origins[at] ?? -1
      if (earlier === undefined || from < 0) {
        this.#slots[at] = items[at]!.slot
        rows.push(undefined)
      } else {
        this.#slots[at] = earlier.#slots[from]!
        this.#totals[at] = earlier.#totals[from]!
        this.#gauges[at] = earlier.#gauges[from]!
        rows.push(earlier.#rows[from])
      }
    }
    // A missing row is read before it is returned, because its total is NaN.
    this.#rows = rows as Row[]
  }

  /** The next call of `rows` reads these rows again. Default: all. */
  invalidate(start?: number, end?: number): void {
    this.#totals.fill(NaN, start, end)
  }

  /** The same array while no row changes. */
  rows(): readonly Row[] {
    const totals = this.#newTotals.fill(0)
    const gauges = this.#newGauges
    this.#counters.measure(this.#slots, totals, gauges)
    const next = new NextList(this.#rows)
    for (let at = this.#nextChange(0); at >= 0; at = this.#nextChange(at + 1)) {
      this.#totals[at] = totals[at]!
      this.#gauges[at] = gauges[at]!
      next.set(at, this.#counters.read(this.#items[at]!, gauges[at]!, at))
    }
    return (this.#rows = next.finish())
  }

  #nextChange(from: number): number {
    for (let at = from; at < this.#totals.length; at++)
      if (this.#newTotals[at] !== this.#totals[at] || this.#newGauges[at] !== this.#gauges[at]) return at
    return -1
  }
}
