/** Reverts one revision and keeps the later ones: a three-way merge of its inverse into the active document. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import { mergedStates, withStates } from '../operational/carry.ts'
import { declaredDocument, statesOf } from '../operational/states.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { checkSteps, type ValidationResult } from '../validate.ts'
import { withoutManaged } from './managed.ts'
import { rebase, type Overlap } from './three-way.ts'
import type { Revision } from '../revision/revision.ts'

export type Reverted = ValidationResult | { readonly ok: false; readonly conflicts: readonly Overlap[] }

/**
 * The result has no managed objects. In a conflict, `mine` is the value before the revision, `base` the value that it
 * set, and `theirs` the active one.
 */
export function* revertSteps(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
  active: Revision,
): Steps<Reverted> {
  const current = active.stored
  // An omitted list counts as empty, so that reverting its first entry keeps later entries.
  const lists = [before, after, current].flatMap(Object.entries).filter(([, value]) => Array.isArray(value))
  const empty = Object.fromEntries(lists.map(([key]) => [key, []]))
  // Later operational states stay, and are no conflict unless the revision itself has set or ended one.
  const { states, added } = mergedStates(after, before, current)
  const keepsStates = added.length === 0 && states.length === statesOf(current).length
  const filled = (document: ConfigurationDocument): object => ({
    ...empty,
    ...withoutManaged(keepsStates ? declaredDocument(document) : document),
  })
  const { document, overlaps } = rebase(filled(after), filled(before), filled(current), new Map(), false)
  if (overlaps.length > 0) return { ok: false, conflicts: overlaps }
  yield
  const fields = Object.entries(document).filter(
    ([key, value]) => !Array.isArray(value) || value.length > 0 || (key in before && key in current),
  )
  const reverted = Object.fromEntries(fields) as ConfigurationDocument
  return yield* checkSteps(keepsStates ? withStates(reverted, states) : reverted, active)
}
