/**
 * Compares two versions of a list in a status report. Producers keep an unchanged row as the same object and an
 * unchanged list as the same array, which makes the comparison cheap. Pure.
 *
 * `Object.is` is used on purpose: unlike `===`, it finds two references equal without loading the object from memory.
 */

/** The fields that identify a row. Each list uses one or two of them. */
export interface Row {
  readonly kind?: string
  readonly listener?: string
  readonly pool?: string
  readonly name?: string
  readonly member?: string
}

export const rowKey = (row: Row): string =>
  `${row.pool ?? row.kind ?? row.listener ?? ''}/${row.member ?? row.name ?? ''}`

const hasSameKey = (a: Row, b: Row): boolean =>
  Object.is(a, b) ||
  (a.member === b.member && a.pool === b.pool && a.name === b.name && a.kind === b.kind && a.listener === b.listener)

/** Calls `onChanged` for each row that is a new object, and then `onRemoved` for each row that is gone. */
export function diffRows<Item extends Row>(
  before: readonly Item[],
  after: readonly Item[],
  onChanged: (row: Item, old: Item | undefined) => void,
  onRemoved: (old: Item) => void,
): void {
  if (before === after) return
  let start = 0
  let beforeEnd = before.length
  let afterEnd = after.length
  const compare = (row: Item, old: Item | undefined): void => {
    if (!Object.is(row, old)) onChanged(row, old)
  }
  for (; start < beforeEnd && start < afterEnd && hasSameKey(after[start]!, before[start]!); start++)
    compare(after[start]!, before[start])
  while (start < beforeEnd && start < afterEnd && hasSameKey(after[afterEnd - 1]!, before[beforeEnd - 1]!))
    compare(after[--afterEnd]!, before[--beforeEnd])
  // Rows that have only moved are matched by identity, which needs no key.
  const unmatched = new Set(before.slice(start, beforeEnd))
  const rows = after.slice(start, afterEnd).filter((row) => !unmatched.delete(row))
  const byKey = new Map<string, Item>()
  for (const old of unmatched) byKey.set(rowKey(old), old)
  for (const row of rows) {
    const key = byKey.size === 0 ? '' : rowKey(row)
    compare(row, byKey.get(key))
    byKey.delete(key)
  }
  for (const old of byKey.values()) onRemoved(old)
}

/** Deep equality of JSON-like data. An absent property equals an undefined one. */
export function isSameData(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, at) => isSameData(item, b[at]))
  const one = a as Record<string, unknown>
  const other = b as Record<string, unknown>
  let fields = 0
  for (const key in one) {
    if (!isSameData(one[key], other[key])) return false
    if (one[key] !== undefined) fields++
  }
  for (const key in other) if (other[key] !== undefined) fields--
  return fields === 0
}

/** Builds the next version of a list row by row. It allocates nothing while the rows are those of the last version. */
export class NextList<Item> {
  readonly #before: readonly Item[]
  #copy: Item[] | undefined
  #length = 0

  constructor(before: readonly Item[]) {
    this.#before = before
  }

  push(row: Item): void {
    if (!Object.is(row, this.#before[this.#length])) (this.#copy ??= this.#before.slice())[this.#length] = row
    this.#length++
  }

  finish(): readonly Item[] {
    const rows = this.#copy ?? this.#before
    return rows.length === this.#length ? rows : rows.slice(0, this.#length)
  }
}
