/** The first step of a change: finds the objects that it changes, and lays them over the active document. */
import { atOnce, type Steps } from '../base/slices/steps.ts'
import { keepManaged, managedProblems, protectManaged } from '../config/change/managed.ts'
import { pointerIn } from '../config/change/objects.ts'
import { withListenerNamesKept } from '../config/change/site-order.ts'
import { withIntent, type Intent } from '../config/operational/intents.ts'
import {
  conflictsOf,
  declaredChanges,
  hasSameUserObjects,
  mergeDocuments,
  userChanges,
} from '../config/change/rebase.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { checkDocument, checkSteps, isValidated, type ValidationResult } from '../config/validate.ts'
import { controllerActorName } from '../state/revisions/controller-changes.ts'
import type { ClusterState } from '../state/machine/state.ts'
import { withoutMasks } from './masks.ts'

/** The revision that a writer has read. */
export interface Base {
  readonly revision: number
  /** The change replaces all objects of users, so only a controller's revisions may come between. */
  readonly isWhole: boolean
  readonly document: ConfigurationDocument
  /** False: the managed objects of `document` are older than those that the writer has read. */
  readonly isExact: boolean
}

/** A valid document that a writer wants to apply. */
export interface Draft {
  readonly document: ConfigurationDocument
  /** `written`: a user's input. `stored`: made of what the cluster has accepted before. See README.md. */
  readonly source: 'written' | 'stored' | 'backup' | 'controller'
  /** The revision that `document` was made from. */
  readonly revision: number
  /** With a base, later revisions conflict only if they touch the same objects. Otherwise each one does. */
  readonly base?: Base | undefined
  /** Decides about operational states. Without it, the marks in `document` count, so a client's document needs one. */
  readonly intent?: Intent | undefined
}

type History = Pick<ClusterState, 'active' | 'document' | 'revision' | 'findRevision'>

interface Rebased {
  /** The successor of the active document. */
  readonly result: ValidationResult
  /** Undefined if there is no conflict. Otherwise the objects in conflict, as far as they can be named. */
  readonly conflicts?: readonly string[]
  /** Makes the fields of problems and effects refer to the draft. */
  readonly locate: <Item extends { readonly field?: string }>(items: readonly Item[]) => readonly Item[]
}

/** Undefined if the revision is not kept. */
export function documentAt(state: History, revision: number): ConfigurationDocument | undefined {
  return revision === state.revision ? state.document : state.findRevision(revision)?.document
}

/** Undefined if the users' objects of that revision are not known. */
export function baseAt(state: ClusterState, revision: number, isWhole: boolean): Base | undefined {
  const document = documentAt(state, revision)
  if (document !== undefined) return { revision, isWhole, document, isExact: true }
  // A controller's revisions are dropped early. A gap that follows a user's revision holds no other kind.
  const [earlier] = revision < state.revision ? state.revisions(revision, 1) : []
  if (earlier === undefined || earlier.author === controllerActorName) return undefined
  return { revision, isWhole, document: earlier.document, isExact: false }
}

/** The fields of a draft that is made from this revision, and may be rebased. */
export function madeFrom(
  { revision, document }: Pick<Base, 'revision' | 'document'>,
  isWhole: boolean = false,
): Pick<Draft, 'revision' | 'base'> {
  return { revision, base: { revision, document, isWhole, isExact: true } }
}

/** Combines a draft with the later changes of other users, and with the objects of controllers. */
export function rebase(draft: Draft, state: History): Rebased {
  const { source, base } = draft
  const active = state.document
  const unmasked =
    source === 'written' ? withoutMasks(draft.document, () => [active, originOf(draft, state)]) : undefined
  if (unmasked?.ok === false) return { result: unmasked, locate: (items) => items }
  const stated = atOnce(operationalStateSteps({ ...draft, document: (unmasked ?? draft).document }, state))
  if (!stated.ok) return { result: stated, locate: (items) => items }
  let merged = mergeUserObjects({ ...draft, document: stated.document }, state)
  if (stated.document !== (unmasked ?? draft).document && merged.result.ok)
    merged = { ...merged, locate: locator(draft.document, merged.result.document) }
  // A repeated rollback or restore overwrites nothing.
  const isRepeated = (): boolean => source !== 'written' && declaredChanges(draft.document, active).length === 0
  const overtaking = base?.isWhole === true ? declaredChanges(base.document, active) : []
  if (overtaking.length > 0 && !isRepeated()) merged = { ...merged, conflicts: overtaking.map(({ path }) => path) }
  if (!merged.result.ok || source === 'controller') return merged
  const { document } = merged.result
  const result =
    source === 'written'
      ? protectManaged(document, state.active)
      : keepManaged(document, state.active, source === 'backup')
  if (!result.ok) return { ...merged, result }
  const ordered = withListenerNamesKept(result.document, state.active)
  if (ordered === result.document) return { ...merged, result }
  return { ...merged, result: { ok: true, document: ordered }, locate: locator(draft.document, ordered) }
}

/** The document that a draft was made from. */
function originOf({ revision, base }: Pick<Draft, 'revision' | 'base'>, state: History): ConfigurationDocument {
  if (base === undefined) return state.document
  return (revision === base.revision ? undefined : documentAt(state, revision)) ?? base.document
}

/** The draft with the operational states that its writer keeps, sets or ends. `rebase` reuses the validation of a call in slices. */
export function* operationalStateSteps(draft: Draft, state: History): Steps<ValidationResult> {
  const intent = draft.source === 'backup' ? ({ kind: 'rollback' } as const) : draft.intent
  const document = intent === undefined ? draft.document : withIntent(draft.document, originOf(draft, state), intent)
  if (document === draft.document) return { ok: true, document }
  const result = yield* checkSteps(
    document,
    isValidated(draft.document) ? state.active.next(draft.document) : state.active,
  )
  return result.ok ? result : { ok: false, problems: [...locator(draft.document, document)(result.problems)] }
}

const locator =
  (draft: ConfigurationDocument, next: ConfigurationDocument): Rebased['locate'] =>
  (items) =>
    items.map((item) => (item.field === undefined ? item : { ...item, field: pointerIn(draft, next, item.field) }))

function mergeUserObjects({ document: draft, source, revision, base }: Draft, state: History): Rebased {
  const unmerged: Rebased = { result: { ok: true, document: draft }, locate: (items) => items }
  if (base === undefined || revision === state.revision) return unmerged
  const origin = originOf({ revision, base }, state)
  if (source !== 'written' && hasSameUserObjects(origin, state.document)) return unmerged
  // The merge drops managed objects, so a user's edits to them are found first.
  const isComparable = source === 'written' && (base.isExact || revision !== base.revision)
  const problems = isComparable ? managedProblems(state.active.next(draft), origin) : []
  if (problems.length > 0) return { ...unmerged, result: { ok: false, problems } }
  const { document, conflicts } = mergeDocuments(origin, draft, state.document)
  return {
    result: checkDocument(document, state.active),
    ...(conflicts.length > 0 && { conflicts }),
    locate: locator(draft, document),
  }
}

/** The objects that have changed since the writer read them, and that `next` would change again. */
export function overwrittenObjects(
  { base, revision }: Draft,
  active: ConfigurationDocument,
  next: ConfigurationDocument,
): string[] {
  // A draft that is newer than its base has not been merged, so it may hold outdated states.
  const changesOf = revision === base?.revision ? declaredChanges : userChanges
  const theirs = base === undefined ? [] : changesOf(base.document, active)
  return theirs.length === 0 ? [] : conflictsOf(changesOf(active, next), theirs)
}
