/** The difference between two lists of objects, by identity, so that unchanged items cost one comparison. Pure. */

export interface ListEdit<Item> {
  /** Indexes into the old list, ascending. */
  readonly removed: readonly number[]
  /** With their indexes in the new list, ascending. A moved item is removed and inserted. */
  readonly inserted: readonly (readonly [index: number, item: Item])[]
}

/** How many items at the start, and how many further ones at the end, are identical in both lists. */
export function commonEnds<Item>(before: readonly Item[], after: readonly Item[]): { head: number; tail: number } {
  const limit = Math.min(before.length, after.length)
  let [head, tail] = [0, 0]
  while (head < limit && before[head] === after[head]) head++
  while (head + tail < limit && before[before.length - 1 - tail] === after[after.length - 1 - tail]) tail++
  return { head, tail }
}

/** No item may be twice in a list. */
export function listEdit<Item extends object>(before: readonly Item[], after: readonly Item[]): ListEdit<Item> {
  const removed: number[] = []
  const inserted: [number, Item][] = []
  let ahead: Set<Item> | undefined
  const { head, tail } = commonEnds(before, after)
  const [fromEnd, toEnd] = [before.length - tail, after.length - tail]
  for (let from = head, to = head; from < fromEnd || to < toEnd;) {
    if (before[from] === after[to]) {
      from++
      to++
    } else if (from < fromEnd && !(ahead ??= new Set(after.slice(to, toEnd))).has(before[from]!)) {
      removed.push(from++)
    } else {
      ahead?.delete(after[to]!)
      inserted.push([to, after[to++]!])
    }
  }
  return { removed, inserted }
}

export function withListEdit<Item>(before: readonly Item[], { removed, inserted }: ListEdit<Item>): Item[] {
  const after: Item[] = []
  for (let from = 0, removal = 0, insertion = 0; from < before.length || insertion < inserted.length;) {
    if (inserted[insertion]?.[0] === after.length) after.push(inserted[insertion++]![1])
    else if (removed[removal] !== from++) after.push(before[from - 1]!)
    else removal++
  }
  return after
}
