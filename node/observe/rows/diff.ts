/**
 * Compares two versions of a list in a status report. Producers keep an unchanged row as the same object and an
 * unchanged list as the same array, which makes the comparison cheap. Pure.
 *
 * `Object.is` is used on purpose: unlike `===`, it finds two references equal without loading the object from memory.
 */
import { changedPositions } from './next-list.ts'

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

export const hasSameKey = (a: Row, b: Row): boolean =>
  Object.is(a, b) ||
  (a.member === b.member && a.pool === b.pool && a.name === b.name && a.kind === b.kind && a.listener === b.listener)

/** Calls `onChanged` for each row that is a new object, and then `onRemoved` for each row that is gone. */
export function diffRows<Item extends Row>(
  before: readonly Item[],
  after: readonly Item[],
  onChanged: (row: Item, old: Item | undefined) => void,
  onRemoved: (old: Item) => void,
): void {
  const positions = changedPositions(before, after)
  if (positions?.every((at) => at >= before.length || hasSameKey(after[at]!, before[at]!)) === true)
    for (const at of positions) onChanged(after[at]!, before[at])
  else compareAllRows(before, after, onChanged, onRemoved)
}

function compareAllRows<Item extends Row>(
  before: readonly Item[],
  after: readonly Item[],
  onChanged: (row: Item, old: Item | undefined) => void,
  onRemoved: (old: Item) => void,
): void {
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
  const { unmatched, rows } = withoutCommonRows(before.slice(start, beforeEnd), after.slice(start, afterEnd))
  const byKey = new Map<string, Item>()
  for (const old of unmatched) byKey.set(rowKey(old), old)
  for (const row of rows) {
    const key = byKey.size === 0 ? '' : rowKey(row)
    compare(row, byKey.get(key))
    byKey.delete(key)
  }
  for (const old of byKey.values()) onRemoved(old)
}

/** How many adjacent new rows `withoutCommonRows` can skip. */
const lookAhead = 32

/** Drops the rows that have only moved. Most keep their order, and are matched without a set. */
function withoutCommonRows<Item>(
  before: readonly Item[],
  after: readonly Item[],
): { unmatched: Set<Item>; rows: Item[] } {
  const unmatched = new Set<Item>()
  const skipped: Item[] = []
  let next = 0
  for (const old of before) {
    const end = Math.min(after.length, next + lookAhead)
    let at = next
    while (at < end && after[at] !== old) at++
    if (at === end) unmatched.add(old)
    else {
      while (next < at) skipped.push(after[next++]!)
      next++
    }
  }
  return { unmatched, rows: skipped.concat(after.slice(next)).filter((row) => !unmatched.delete(row)) }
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
