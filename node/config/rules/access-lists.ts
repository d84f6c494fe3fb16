/** Finds access lists by name. With a list per listener, searching the document for each would be quadratic. */
import type { AnyDocument } from '../schema/document.ts'

const indexes = new WeakMap<object, ReadonlyMap<string, readonly string[]>>()

/** The prefixes of a list of a valid document. */
export function prefixesOfList({ accessLists }: AnyDocument, name: string): readonly string[] {
  if (accessLists === undefined) return []
  return (
    indexes
      .getOrInsertComputed(accessLists, () => new Map(accessLists.map((list) => [list.name, list.prefixes])))
      .get(name) ?? []
  )
}
