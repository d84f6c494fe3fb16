/** Validates a draft, and describes its changes and their effects. */
import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { diffDocuments } from '../../../config/change/diff.ts'
import { keepManaged, protectManaged } from '../../../config/change/managed.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { frozen } from '../../../config/values/frozen.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import type { ValidateQuery } from '../../contract/schemas/config.ts'
import type { ValidateResult } from '../../contract/types.ts'
import { baseOf } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { inTurn, prepareChecks, readDocument, withLines } from '../../core/document.ts'
import { renderPlan } from '../../core/rendering.ts'
import { managerOf } from '../../core/writer.ts'
import { mergeWithActive } from './concurrent-changes.ts'
import { reviewOf } from '../../../changes/all-effects.ts'
import { sealedForPreview, submissionProblems } from '../../../changes/validation.ts'
import { draftWarnings } from './warnings.ts'

const maxConflicts = 100

export async function validateDraft(
  request: FastifyRequest,
  query: Static<typeof ValidateQuery>,
  context: NodeContext,
): Promise<ValidateResult> {
  const written = await readDocument(request.body, context.state().document)
  if (!written.ok) return { valid: false, problems: written.problems, changes: [] }
  await prepareChecks(written.document)
  const { document, revision } = context.state()
  const { result, conflicts, locate } = mergeWithActive(request, context, written.document)
  const common = { changes: [], ...(conflicts.length > 0 && { conflicts: conflicts.slice(0, maxConflicts) }) }
  const read = result.ok ? protectManaged(result.document, document) : result
  if (!read.ok) return { valid: false, problems: locate(read.problems), ...common }
  const unfit = locate(submissionProblems(read.document, context))
  if (unfit.length > 0) return { valid: false, problems: withLines(request.body, unfit), ...common }
  const principal = identityOfRequest(request)
  const sealed = sealedForPreview(read.document, principal, context)
  const plan = query.plan === true ? { plan: await renderPlan(document, sealed, `revision ${revision}`, 'new') } : {}
  const caller = { principal, manager: managerOf(request), wantsReplay: query.replay !== false }
  const review = await reviewOf(document, sealed, caller, context)
  return inTurn(() => {
    const warnings = withLines(request.body, locate(draftWarnings(read.document, context)))
    return {
      valid: true,
      problems: [],
      ...common,
      changes: diffDocuments(document, sealed),
      ...review,
      ...(review.effects && { effects: locate(review.effects) }),
      ...(warnings.length > 0 && { warnings }),
      ...plan,
      ...(query.document === true && { document: unmerged(request, written.document) ?? read.document }),
    }
  })
}

/** The complete document as a successor of the request's base revision, if it has one. */
function unmerged(request: FastifyRequest, written: ConfigurationDocument): ConfigurationDocument | undefined {
  const base = baseOf(request)
  const kept = base && keepManaged(written, frozen(base.document))
  return kept && (kept.ok ? kept.document : written)
}
