/** Removes the servers that a document has only so that they can drain, once they have. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import { listAt } from './paths.ts'
import { byPosition, isLeaving, isOutOfService, statesOf, withMarks, withoutOwner } from './states.ts'

/** The same document if it has none. The last server of a list stays, because a site needs one. */
export function withoutEndedDrains(document: ConfigurationDocument, nowEpochMs: number): ConfigurationDocument {
  if (document.operationalState?.some(({ declared }) => declared === undefined) !== true) return document
  const ended = statesOf(document).filter((state) => isLeaving(state) && isOutOfService(state, nowEpochMs))
  // From the end, so that a removal moves no server that is still to come.
  return ended.toSorted(byPosition).reduceRight((result, { owner, mark }) => {
    if (listAt(result, owner.slice(0, -1)).length === 1) return result
    const marks = result.operationalState!.filter(({ name }) => name !== mark.name)
    return withMarks(withoutOwner(result, owner), marks)
  }, document)
}
