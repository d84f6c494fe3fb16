/** Shortens two documents for a text diff: writing thousands of pools as YAML blocks the page for seconds. Pure. */
import { isFields, isNamedList, sameValue, type Named } from './difference.ts'

const maxWholeList = 200

interface Abridged {
  readonly before: unknown
  readonly after: unknown
  /** Items that were left out of both. */
  readonly omitted: number
}

/** Leaves out the items of long named lists that have the same value and the same neighbours in both documents. */
export function abridge(base: unknown, edited: unknown): Abridged {
  let omitted = 0
  function visit(before: unknown, after: unknown): readonly [unknown, unknown] {
    if (isNamedList(before) && isNamedList(after)) return visitLists(before, after)
    if (!isFields(before) || !isFields(after)) return [before, after]
    const [left, right] = [{ ...before }, { ...after }]
    for (const key of Object.keys(before)) if (key in after) [left[key], right[key]] = visit(before[key], after[key])
    return [left, right]
  }
  function visitLists(before: readonly Named[], after: readonly Named[]): readonly [unknown, unknown] {
    const positions = new Map(after.map(({ name }, at) => [name, at]))
    const left = new Map<string, unknown>(before.map((item) => [item.name, item]))
    const right = new Map<string, unknown>(after.map((item) => [item.name, item]))
    for (const [from, item] of before.entries()) {
      const to = positions.get(item.name)
      if (to === undefined) continue
      const isInPlace = [-1, 1].every((by) => before[from + by]?.name === after[to + by]?.name)
      if (before.length > maxWholeList && isInPlace && sameValue(item, after[to])) {
        left.delete(item.name)
        right.delete(item.name)
        omitted++
      } else {
        const [old, next] = visit(item, after[to])
        left.set(item.name, old)
        right.set(item.name, next)
      }
    }
    return [[...left.values()], [...right.values()]]
  }
  const [before, after] = visit(base, edited)
  return { before, after, omitted }
}
