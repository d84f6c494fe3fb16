/** The pools that maps name for routes with `poolMap`. */
import type { Reference } from '../../../../webui/src/features/feature.ts'
import type { AnyDocument, ConfigurationDocument } from '../../../api/contract/types.ts'
import { partsOf } from '../../../../webui/src/draft/model/sites.ts'

export type NamedMap = NonNullable<ConfigurationDocument['maps']>[number]

/** The list of pools asks for every row. */
const known = new WeakMap<AnyDocument, Reference[]>()

/** One for each map and pool, however many entries name that pool. */
export function poolReferences(document: AnyDocument): Reference[] {
  if (document.maps === undefined) return []
  if (!known.has(document)) {
    const { listeners, sites = [] } = document
    const users = [
      ...listeners.flatMap(({ routes }) => routes),
      ...sites.flatMap((site) => [...partsOf(site), ...(site.routes ?? [])]),
    ]
    const used = new Set(users.map(({ poolMap }) => poolMap))
    known.set(
      document,
      document.maps.flatMap((map, at) => (used.has(map.name) ? referencesOf(map, at) : [])),
    )
  }
  return known.get(document)!
}

function referencesOf(map: NamedMap, at: number): Reference[] {
  const indexes = new Map([[map.default ?? '', -1]])
  map.entries.forEach(({ value }, index) => indexes.set(value, index))
  indexes.delete('')
  return Array.from(indexes, ([name, index]): Reference => ({
    name,
    pointer: `/maps/${at}/${index < 0 ? 'default' : `entries/${index}/value`}`,
    user: { name: map.name, label: 'pool.map', administratorOnly: false },
    rename: (document, next) => ({
      ...document,
      maps: document.maps!.with(at, {
        ...map,
        ...(map.default === name && { default: next }),
        entries: map.entries.map((entry) => (entry.value === name ? { ...entry, value: next } : entry)),
      }),
    }),
  }))
}
