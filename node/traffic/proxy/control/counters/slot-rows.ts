/**
 * A list with one row for each route, pool or member. It finds changes by comparing numbers in typed arrays, because
 * merely visiting tens of thousands of objects takes milliseconds.
 */

interface Counters<Item, Row> {
  /** A number that grows whenever one of the slot's totals does. */
  total(slot: number): number
  /** The value in the row that can also fall. */
  gauge(slot: number): number
  read(item: Item, gauge: number, at: number): Row
}

export class SlotRows<Item extends { readonly slot: number }, Row> {
  readonly #items: readonly Item[]
  readonly #counters: Counters<Item, Row>
  readonly #slots: Int32Array
  readonly #totals: Float64Array
  readonly #gauges: Int32Array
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
    const counters = this.#counters
    let rows: Row[] | undefined
    for (let at = 0; at < this.#slots.length; at++) {
      const slot = this.#slots[at]!
      const total = counters.total(slot)
      const gauge = counters.gauge(slot)
      if (total === this.#totals[at] && gauge === this.#gauges[at]) continue
      this.#totals[at] = total
      this.#gauges[at] = gauge
      const row = counters.read(this.#items[at]!, gauge, at)
      if (row !== this.#rows[at]) (rows ??= this.#rows.slice())[at] = row
    }
    return (this.#rows = rows ?? this.#rows)
  }
}
