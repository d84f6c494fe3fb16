/**
 * Keeps the names of the listeners that only sites need. The first of them is `http` or `https`, so a site that is
 * written above the others, on another address, would take that name. The order of `sites` means nothing else. Pure.
 */
import type { Revision } from '../revision/revision.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { referencesIn } from '../sites/references.ts'
import { checkDocument } from '../validate.ts'
import { renamedListeners } from './renamed-listeners.ts'

/** The draft, with its sites in an order that needs the listeners as `active` does, if its own order does not. */
export function withListenerNamesKept(document: ConfigurationDocument, active: Revision): ConfigurationDocument {
  const known = new Map(active.expansion.implicit.map(({ name }, at) => [name, at]))
  if (known.size === 0) return document
  const draft = active.next(document)
  const renamesIn = ({ expanded }: Revision): [string, string][] =>
    [...renamedListeners(active.expanded, expanded)].filter(([name]) => known.has(name))
  const renames = renamesIn(draft)
  if (renames.length === 0) return document
  // A writer who begins to use one of these names means the listener that has it in the draft.
  const newlyUsed = referencesIn(document, 'listener').difference(referencesIn(active.stored, 'listener'))
  if (renames.flat().some((name) => newlyUsed.has(name))) return document

  const formerNames = new Map(renames.map(([former, name]) => [name, former]))
  const givenUp = new Set(formerNames.values())
  const positionOf = (name: string): number =>
    known.get(formerNames.get(name) ?? (givenUp.has(name) ? '' : name)) ?? known.size
  const implicit = new Set(draft.expansion.implicit.map(({ name }) => name))
  const movable = [...draft.expansion.sites.values()].flatMap(({ index, homes }) => {
    const positions = homes.flatMap(({ listener: { name } }) => (implicit.has(name) ? positionOf(name) : []))
    return positions.length === 0 ? [] : { index, rank: Math.max(...positions) }
  })
  const sites = [...document.sites!]
  for (const [at, { index }] of movable.toSorted((a, b) => a.rank - b.rank).entries())
    sites[movable[at]!.index] = document.sites![index]!
  const result = checkDocument({ ...document, sites }, draft)
  return result.ok && renamesIn(active.next(result.document)).length < renames.length ? result.document : document
}
