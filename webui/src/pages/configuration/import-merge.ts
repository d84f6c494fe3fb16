/** Adds the objects of an imported virtual server to the draft: all of them or none. Pure. */
import { sameValue } from '../../draft/model/difference.ts'
import { reuseVips } from './import-vips.ts'
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'

const lists = ['vips', 'pools', 'listeners', 'accessLists', 'maps', 'scripts', 'sites'] as const

/**
 * Equal objects and VIPs of the same address are shared, and the draft keeps its cluster-wide settings.
 * `conflicts`: the objects, as `list/name`, that the draft has with other settings. The draft is then unchanged.
 */
export function mergeImported(
  draft: ConfigurationDocument,
  imported: ConfigurationDocument,
): { readonly document: ConfigurationDocument; readonly conflicts: readonly string[] } {
  const conflicts: string[] = []
  const incoming = { ...imported, ...reuseVips(draft, imported) }
  let document = { ...imported, ...draft }
  for (const list of lists) {
    const present: readonly { readonly name: string }[] = draft[list] ?? []
    const byName = new Map(present.map((object) => [object.name, object]))
    const added = []
    for (const object of incoming[list] ?? []) {
      if (!byName.has(object.name)) added.push(object)
      else if (!sameValue(byName.get(object.name), object)) conflicts.push(`${list}/${object.name}`)
    }
    if (added.length > 0) document = { ...document, [list]: [...present, ...added] }
  }
  return { document: conflicts.length > 0 ? draft : document, conflicts }
}
