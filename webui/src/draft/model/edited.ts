/** Whether the draft has changed a field. Pure. */
import { isFields, sameValue } from './difference.ts'

const nameOf = (value: unknown): unknown => (isFields(value) ? value['name'] : undefined)
const childOf = (value: unknown, key: string): unknown =>
  (value as Readonly<Record<string, unknown>> | null | undefined)?.[key]

/**
 * `pointer` is a JSON pointer into `draft`. List entries are matched by name, because their indexes shift.
 * False within a new pool or listener, which has nothing to be compared with.
 */
export function isEditedAt(base: object, draft: object, pointer: string): boolean {
  let before: unknown = base
  let after: unknown = draft
  for (const [depth, key] of pointer.split('/').slice(1).entries()) {
    if (before === after) return false
    after = childOf(after, key)
    const name = nameOf(after)
    const atSameKey = childOf(before, key)
    if (!Array.isArray(before) || nameOf(atSameKey) === name) before = atSameKey
    else {
      before = before.find((entry) => nameOf(entry) === name)
      if (before === undefined && depth === 1) return false
    }
  }
  return !sameValue(before, after)
}
