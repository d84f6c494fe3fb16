/** Parts that only add to a document, as the result of an import does: their lists without names add up too. Pure. */
import { isFields } from '../values/fields.ts'

/** A part with this key and the value `add` adds. It is an extension key, so every release accepts the file. */
export const additionKey = 'x-haechi-part'

export function nameOf(value: unknown): string | undefined {
  const name = isFields(value) ? value['name'] : undefined
  return typeof name === 'string' || typeof name === 'number' ? String(name) : undefined
}
