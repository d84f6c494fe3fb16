/** Builds the draft that reverts one revision, for a person and for an automatic rollback alike. */
import { apiMessages } from '../../messages/en/api.ts'
import { watchMessages } from '../../messages/en/watch.ts'
import type { Message } from '../../messages/message.ts'
import { revertSteps } from '../config/change/revert.ts'
import type { Overlap } from '../config/change/three-way.ts'
import type { ConfigurationDocument, Problem } from '../config/schema/document.ts'
import { inSlices, inTurn } from '../base/slices/slices.ts'
import { emptyDocument } from './validation.ts'
import { endedDrainsComment } from './ended-drains.ts'
import { atOnce } from '../base/slices/steps.ts'
import { documentAt, madeFrom, type Draft } from './rebase.ts'
import { hasSameUserObjects } from '../config/change/rebase.ts'
import { controllerActorName } from '../state/revisions/controller-changes.ts'
import type { ClusterState } from '../state/machine/state.ts'
import type { HistoryEntry } from '../state/types.ts'
import type { ClusterContext } from './context.ts'
import { fieldProblem } from '../config/problem-text.ts'

/** Why there is no draft. `overlaps`: the settings that later revisions have changed too. */
export type RevertObstacle =
  | { readonly missing: Message }
  | { readonly overlaps: readonly Problem[] }
  | { readonly problems: readonly Problem[] }

const maxConflicts = 100

/** The documents before and after a revision, if both are still kept. */
export async function documentsAround(
  revision: number,
  context: ClusterContext,
): Promise<{ before: ConfigurationDocument; after: ConfigurationDocument } | { missing: Message }> {
  const read = (number: number): Promise<ConfigurationDocument | undefined> =>
    inTurn(() => documentAt(context.state(), number))
  const after = await read(revision)
  if (after === undefined) return { missing: apiMessages.noRevision({ revision }) }
  const before = revision === 1 ? emptyDocument : await read(revision - 1)
  return before === undefined ? { missing: apiMessages.noRevision({ revision: revision - 1 }) } : { before, after }
}

/** The active document without the changes of `revision`. */
export async function revertDraft(revision: number, context: ClusterContext): Promise<Draft | RevertObstacle> {
  const documents = await documentsAround(revision, context)
  if ('missing' in documents) return documents
  const earlier = context.state().active
  const prepared = await inSlices(revertSteps(documents.before, documents.after, earlier))
  return inTurn((): Draft | RevertObstacle => {
    const { active } = context.state()
    const reverted = hasSameUserObjects(earlier.stored, active.stored)
      ? prepared
      : atOnce(revertSteps(documents.before, documents.after, active))
    if ('conflicts' in reverted) return { overlaps: reverted.conflicts.slice(0, maxConflicts).map(conflictOf) }
    return reverted.ok ? { source: 'stored', document: reverted.document, ...madeFrom(context.state()) } : reverted
  })
}

/** The newest revision of `manager`, or else the newest by a person or by the caller's own API token. */
export function undoTarget(state: ClusterState, caller: string, manager: string | undefined): HistoryEntry | undefined {
  const isTarget = ({ revision, author, comment, manager: recorded }: HistoryEntry): boolean => {
    // Removing drained servers only completes an earlier change.
    if (author === 'system' && comment === endedDrainsComment) return false
    // The search must not pass an automatic rollback, and revert an older change instead.
    if (author === 'system') return manager === undefined || revision > 1
    // Revisions from before 0.4.0 record no manager.
    const madeBy = recorded ?? (comment.startsWith('Terraform: ') ? 'terraform' : undefined)
    if (manager !== undefined) return madeBy === manager
    if (author.includes('/')) return author === caller && madeBy !== 'terraform'
    return madeBy === undefined && author !== controllerActorName
  }
  for (
    let page = state.revisions(undefined, 100);
    page.length > 0;
    page = state.revisions(page.at(-1)!.revision, 100)
  ) {
    const found = page.find(isTarget)
    if (found !== undefined) return found
  }
  return undefined
}

/** The problem quotes only numeric values, because its text goes into alarms and a string may be a secret. */
function conflictOf({ path, base, theirs }: Overlap): Problem {
  if (path.endsWith('/*')) return fieldProblem(path.slice(0, -2), watchMessages.reorderedLater())
  if (typeof base === 'number' && typeof theirs === 'number')
    return fieldProblem(path, watchMessages.changedLaterTo({ from: String(base), to: String(theirs) }))
  return fieldProblem(path, theirs === undefined ? watchMessages.removedLater() : watchMessages.changedLater())
}
