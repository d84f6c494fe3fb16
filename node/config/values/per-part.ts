/** Results that depend on one part of a document alone, and so hold for every revision that shares the part. */
import { commonEnds } from './list-edit.ts'

/** Remembers the results of `compute` for frozen parts. Callers must not modify a result. */
export function perPart<Part extends object, Result extends NonNullable<unknown>>(
  compute: (part: Part) => Result,
): (part: Part) => Result {
  const results = new WeakMap<Part, Result>()
  return (part) => {
    let result = results.get(part)
    if (result !== undefined) return result
    result = compute(part)
    if (Object.isFrozen(part)) results.set(part, result)
    return result
  }
}

/** Lets `compute` reuse its work for the previous input. The meaning of a result must depend on its input alone. */
export function incremental<Input, Result>(
  compute: (input: Input, previous?: { readonly input: Input; readonly result: Result }) => Result,
): (input: Input) => Result {
  let previous: Parameters<typeof compute>[1]
  return (input) => (previous = { input, result: compute(input, previous) }).result
}

type Entries<Item> = readonly (readonly [index: number, item: Item])[]

/** A shorter list is quick to visit, and must not displace a long one as the base of the next comparison. */
const minComparedItems = 16

const latestEnds = new WeakMap<object, { readonly before: WeakRef<object> } & ReturnType<typeof commonEnds>>()

/** `commonEnds` of frozen lists. All passes over a revision share one comparison. */
function sharedEnds(before: readonly unknown[], after: readonly unknown[]): ReturnType<typeof commonEnds> {
  if (latestEnds.get(after)?.before.deref() !== before)
    latestEnds.set(after, { before: new WeakRef(before), ...commonEnds(before, after) })
  return latestEnds.get(after)!
}

/**
 * Makes a function that lists the entries of a list that pass `test`. It visits a frozen list only once, and skips the
 * items at both ends that the previous one had too.
 */
export function entriesWhere<Item>(test: (item: Item) => boolean): (list: readonly Item[]) => Entries<Item> {
  let previous: WeakRef<readonly Item[]> | undefined
  const visit = (list: readonly Item[], start: number, end: number): Entries<Item> => {
    const entries: [number, Item][] = []
    for (let index = start; index < end; index++) if (test(list[index]!)) entries.push([index, list[index]!])
    return entries
  }
  const entriesOf = perPart((list: readonly Item[]): Entries<Item> => {
    if (list.length < minComparedItems || !Object.isFrozen(list)) return visit(list, 0, list.length)
    const before = previous?.deref() ?? []
    const { head, tail } = sharedEnds(before, list)
    const [known, shift] = [entriesOf(before), list.length - before.length]
    const entries = [
      ...known.filter(([index]) => index < head),
      ...visit(list, head, list.length - tail),
      ...known
        .filter(([index]) => index >= before.length - tail)
        .map(([index, item]) => [index + shift, item] as const),
    ]
    previous = new WeakRef(list)
    return entries
  })
  return entriesOf
}

const findersByField = new Map<PropertyKey, (list: readonly object[]) => Entries<object>>()

/** `entriesWhere` for the parts that have an optional field. */
export function entriesWith<Item extends object>(list: readonly Item[], field: keyof Item): Entries<Item> {
  if (!findersByField.has(field))
    findersByField.set(
      field,
      entriesWhere((item) => (item as Item)[field] !== undefined),
    )
  return findersByField.get(field)!(list) as Entries<Item>
}
