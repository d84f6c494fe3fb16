/** Builds versions of a long list, and records where they differ, so that no reader has to compare all rows. Pure. */

interface Version {
  /** Stands for the list. A reference to the list itself would keep all earlier versions alive. */
  readonly id: symbol
  readonly previous?: symbol
  readonly positions?: readonly number[]
}

const versions = new WeakMap<readonly unknown[], Version>()

/** Where `after` has replaced or appended rows, ascending. Undefined unless it was built directly from `before`. */
export function changedPositions(before: readonly unknown[], after: readonly unknown[]): readonly number[] | undefined {
  if (before === after) return []
  const version = versions.get(after)
  return version?.previous === versions.get(before)?.id ? version?.positions : undefined
}

/** The next version of a list. It is the same array as long as no row changes. */
export class NextList<Item> {
  readonly #before: readonly Item[]
  readonly #positions: number[] = []
  #copy: Item[] | undefined

  constructor(before: readonly Item[]) {
    this.#before = before
  }

  /** Call it in ascending order, and for every position beyond the previous version. */
  set(at: number, row: Item): void {
    if (at < this.#before.length && Object.is(row, this.#before[at])) return
    this.#copy ??= this.#before.slice()
    this.#copy[at] = row
    this.#positions.push(at)
  }

  /** @param length further rows are dropped */
  finish(length = Infinity): readonly Item[] {
    const before = this.#before
    const rows = this.#copy ?? before
    if (rows.length > length) return rows.slice(0, length)
    if (rows === before) return rows
    if (!versions.has(before)) versions.set(before, { id: Symbol() })
    versions.set(rows, { id: Symbol(), previous: versions.get(before)!.id, positions: this.#positions })
    return rows
  }
}

/** The next version of `before`, with the rows at `positions` read again. These may be in any order, and repeat. */
export function withRows<Item>(
  before: readonly Item[],
  positions: readonly number[],
  rowAt: (at: number) => Item,
): readonly Item[] {
  const next = new NextList(before)
  let previous = -1
  for (const at of new Int32Array(positions).sort()) {
    if (at !== previous) next.set(at, rowAt(at))
    previous = at
  }
  return next.finish()
}
