/** Parts that add to the sections of a document instead of replacing them, as the result of an import does. Pure. */
import { isFields } from '../values/fields.ts'
import { same } from '../values/same.ts'

/** A part with this key and the value `add` adds. It is an extension key, so every release accepts the file. */
export const additionKey = 'x-haechi-part'

export function nameOf(value: unknown): string | undefined {
  const name = isFields(value) ? value['name'] : undefined
  return typeof name === 'string' || typeof name === 'number' ? String(name) : undefined
}

/**
 * `present` with the settings of `added`. An entry of a list replaces the entry of the same name, or is appended.
 * Such entries are not copied, which `pathInAdded` relies on.
 */
export function withAdded(present: unknown, added: unknown): unknown {
  if (Array.isArray(present) && Array.isArray(added)) {
    const replacements = present.map((entry) => added.find((other) => isSameEntry(entry, other)))
    return [
      ...present.map((entry, at) => (nameOf(entry) === undefined ? entry : (replacements[at] ?? entry))),
      ...added.filter((entry) => !replacements.includes(entry)),
    ]
  }
  if (!isFields(present) || !isFields(added)) return added
  const merged = Object.entries(added).map(([key, value]) => [key, withAdded(present[key], value)])
  return { ...present, ...Object.fromEntries(merged) }
}

/** A stored entry has its defaults filled in, so one without a name is compared by the fields that `added` states. */
function isSameEntry(present: unknown, added: unknown): boolean {
  if (!isFields(present) || !isFields(added)) return same(present, added)
  if (nameOf(present) !== undefined) return nameOf(present) === nameOf(added)
  return Object.entries(added).every(([key, value]) => same(present[key], value))
}

/** Where a field of the result of `withAdded` is in `added`. Undefined: it is in an entry that was present. */
export function pathInAdded(merged: unknown, added: unknown, path: readonly string[]): readonly string[] | undefined {
  const [key, ...rest] = path
  if (key === undefined || merged === added) return path
  if (Array.isArray(merged) && Array.isArray(added)) {
    const at = added.indexOf(merged[Number(key)])
    return at < 0 ? undefined : [String(at), ...rest]
  }
  if (!isFields(merged) || !isFields(added)) return undefined
  const inner = pathInAdded(merged[key], added[key], rest)
  return inner && [key, ...inner]
}
