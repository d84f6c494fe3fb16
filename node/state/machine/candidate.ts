/**
 * The two ends of an entry that carries a document. `entryOf` validates on the node that proposes it. `candidateOf`
 * runs on every node, and checks only the hash.
 */
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { about } from '../../../messages/en/common.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { migrate, storedForm } from '../../config/format/migrate.ts'
import { loadSteps } from '../../config/load.ts'
import { newerFields } from '../../config/levels.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { checkSteps, isValidated, type ValidationResult } from '../../config/validate.ts'
import { sha256Steps } from '../../config/values/sha256.ts'
import { verdict } from '../audit-content.ts'
import { applySplice } from '../codec/splice.ts'
import { wellFormed } from '../encoding/command.ts'
import { commandLevel } from '../level.ts'
import { isUnvalidated, oldResultOf, type OldContent, type Stored } from '../old-entries/entries.ts'
import { proposedOf } from '../revisions/proposed.ts'
import type { DocumentChange, Proposed, Submission, Verdict } from '../types.ts'
import type { Revision } from '../../config/revision/revision.ts'

export interface NextRevision {
  readonly text: string
  readonly hash: string
  /** The lines of its audit entry. Empty: it equals the active revision. */
  readonly changes: readonly Message[]
  readonly loaded: ValidationResult
}

export type Candidate = ({ readonly ok: true } & NextRevision) | { readonly ok: false; readonly rejection: Verdict }

/** The document that a node has proposed last. It need not be loaded again when its entry is applied there. */
export interface OwnProposal {
  last?: { readonly text: string; readonly document: ConfigurationDocument } | undefined
}

interface Current {
  readonly level: number
  readonly revision: number
  readonly text: string
  readonly active: Revision
  /** Set if the text cannot be loaded, so that `active` is an earlier revision. */
  readonly failure?: Message | undefined
}

/** Validates a change, and gives its entry in the format of the cluster's level, or the reason why there is none. */
export function* entryOf(change: DocumentChange, current: Current, own: OwnProposal): Steps<Submission | Verdict> {
  const { active, failure } = current
  // Any other change was made from the earlier document, and would discard the active revision unnoticed.
  if (failure !== undefined && change.kind !== 'config-rollback' && change.kind !== 'restore')
    return verdict('invalid', failure)
  let { document } = change
  // JSON writes a lone surrogate as an escape.
  if (!isValidated(document) || canonicalText(document).includes('\\ud')) {
    const result = yield* checkSteps(wellFormed(document), active)
    if (!result.ok) return verdict('invalid', firstProblem(result))
    document = result.document
  }
  const [newer] = newerFields(document, current.level)
  if (newer !== undefined)
    return verdict(
      'invalid',
      about(newer.field, clusterMessages.needsLevel({ level: newer.level, current: current.level })),
    )
  const isUpgrading = current.level < commandLevel
  const stored = storedForm(document, isUpgrading)
  // Until the upgrade is finished, a text means what it means to the last release. This node must hold what the others load.
  const loaded = isUpgrading ? migrate(stored) : document
  if (loaded !== document) {
    const result = yield* checkSteps(loaded, active)
    if (!result.ok) {
      const cause = clusterMessages.needsLevel({ level: commandLevel, current: current.level })
      return verdict('invalid', about(result.problems[0]!.field, cause))
    }
    document = result.document
  }
  own.last = { text: canonicalText(stored), document }
  // An outdated change is still proposed, because only the log can tell a conflict from a repeated request.
  const base = change.expectRevision === current.revision ? { text: current.text, document: active.stored } : undefined
  const { document: _document, ...rest } = change
  const proposed = yield* proposedOf(document, base, stored)
  // A rollback to the earlier document differs from the active revision, but this node cannot say how.
  const changes = failure !== undefined && change.kind === 'config-rollback' ? JSON.stringify([failure]) : undefined
  return { ...rest, proposed: { ...proposed, changes: changes ?? proposed.changes } }
}

export function* candidateOf(
  content: { readonly kind: string } & ({ readonly proposed: Proposed } | OldContent),
  stored: Stored,
  own: OwnProposal,
): Steps<Candidate> {
  const proposed = 'proposed' in content ? content.proposed : undefined
  const result =
    proposed === undefined
      ? yield* oldResultOf(content as OldContent, stored)
      : { text: applySplice(stored.text(), proposed.splice), changes: JSON.parse(proposed.changes) as Message[] }
  if ('rejection' in result) return rejected(result.rejection)
  const { text, changes } = result
  const hash = yield* sha256Steps(text)
  if (proposed !== undefined && proposed.hash !== hash) return rejected(clusterMessages.editMismatch())
  const document = own.last?.text === text ? own.last.document : undefined
  own.last = undefined
  let loaded: ValidationResult = document ? { ok: true, document } : yield* loadSteps(text, stored.known)
  if (loaded.ok && isUnvalidated(content.kind, stored.level)) loaded = yield* checkSteps(loaded.document, stored.known)
  // Releases up to 0.7.0 rejected a malformed document when they applied it.
  if (proposed === undefined && !loaded.ok) return rejected(firstProblem(loaded))
  return { ok: true, text, hash, changes, loaded }
}

const rejected = (detail: Message): Candidate => ({ ok: false, rejection: verdict('invalid', detail) })

/** The first problem of a document, and the number of further ones. */
export function firstProblem({ problems }: { readonly problems: readonly Problem[] }): Message {
  const first = problems[0]!
  const problem = about(first.field || clusterMessages.document(), messageAt(first, 'message'))
  const count = problems.length - 1
  return count === 0 ? problem : clusterMessages.moreProblems({ problem, count })
}
