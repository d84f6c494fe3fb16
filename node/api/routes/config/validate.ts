/** Validates a draft, and describes its changes and their effects. */
import type { FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { grantMessages } from '../../../../messages/en/grants.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { authorize } from '../../../changes/authorization/authorize.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { diffDocuments } from '../../../config/change/diff.ts'
import { keepManaged } from '../../../config/change/managed.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { frozen } from '../../../config/values/frozen.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import type { ValidateQuery } from '../../contract/schemas/config.ts'
import type { ValidateResult } from '../../contract/types.ts'
import { baseOf } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { prepareChecks, readDocument, withLines } from '../../core/document.ts'
import { renderPlan } from '../../core/rendering.ts'
import { formOf, managerOf } from '../../core/writer.ts'
import { reviewOf } from '../../../changes/all-effects.ts'
import { submissionProblems } from '../../../changes/validation.ts'
import { withUnchangedSecrets } from './secret-comparison.ts'
import { draftWarnings } from './warnings.ts'
import { inTurn } from '../../../base/slices/slices.ts'
import { rebase } from '../../../changes/rebase.ts'
import { sealSecrets } from '../../../changes/plan.ts'
import { newUnreadableSecrets, resealed } from '../../../changes/sealed-values.ts'
import { visibleRevision, visibleTo } from '../../core/masking.ts'
import { intentOf } from '../../core/intent.ts'
import type { Revision } from '../../../config/revision/revision.ts'

const maxConflicts = 100

export async function validateDraft(
  request: FastifyRequest,
  query: Static<typeof ValidateQuery>,
  context: NodeContext,
): Promise<ValidateResult> {
  const written = await readDocument(request.body, context.state().active)
  if (!written.ok) return { valid: false, problems: written.problems, changes: [] }
  await prepareChecks(context.state().active.next(written.document))
  const { revision, active } = context.state()
  const [principal, stored] = [identityOfRequest(request), baseOf(request)]
  // Any comparison with the real credentials would confirm a viewer's guess: a conflict, a warning or a change.
  const before = visibleRevision(request, active)
  const base = stored && { ...stored, document: visibleTo(request, stored.document) }
  const history = { revision, active: before, document: before.stored, findRevision: () => undefined }
  const document = resealed(withUnchangedSecrets(request, context, written.document), context)
  const isRollback = request.headers['haechi-intent'] === 'rollback'
  const intent = isRollback ? ({ kind: 'rollback' } as const) : intentOf(request, context, written)
  const draft = { source: 'written', document, revision: base?.revision ?? revision, base, intent } as const
  const { result: read, conflicts = [], locate } = rebase(draft, history)
  const common = { changes: [], ...(conflicts.length > 0 && { conflicts: conflicts.slice(0, maxConflicts) }) }
  if (!read.ok) return { valid: false, problems: locate(read.problems), ...common }
  const unsealed = before.next(read.document)
  const unfit = locate([
    ...submissionProblems(unsealed, context, principal),
    ...newUnreadableSecrets(read.document, context),
  ])
  if (unfit.length > 0) return { valid: false, problems: withLines(request.body, unfit), ...common }
  const sealed = unsealed.next(sealSecrets(read.document, { ...draft, principal, dryRun: true }, context))
  const after = visibleRevision(request, sealed)
  const plan =
    query.plan === true ? { plan: await renderPlan(before.stored, after.stored, `revision ${revision}`, 'new') } : {}
  const caller = {
    principal,
    manager: managerOf(request),
    form: formOf(request, stored),
    returnsEarlier: isRollback || request.headers['haechi-intent'] === 'revert',
    wantsReplay: query.replay !== false,
  }
  const forbidden = denialOf(
    request,
    before,
    visibleRevision(request, hasRole(principal, 'administrator') ? sealed : unsealed),
  )
  const review = await reviewOf(before, after, { ...caller, isForbidden: forbidden !== undefined }, context)
  return inTurn(() => {
    const warnings = withLines(request.body, locate(draftWarnings(unsealed, context)))
    return {
      valid: true,
      problems: [],
      ...common,
      changes: diffDocuments(before.stored, after.stored),
      ...(forbidden && coded('forbidden', forbidden)),
      ...review,
      ...(review.effects && { effects: locate(review.effects) }),
      ...(warnings.length > 0 && { warnings }),
      ...plan,
      ...(query.document === true && { document: unmerged(request, document, active) ?? read.document }),
    }
  })
}

/** Why applying the draft would get 403. */
function denialOf(request: FastifyRequest, before: Revision, after: Revision): Message | undefined {
  const principal = identityOfRequest(request)
  if (managerOf(request) !== undefined && !hasRole(principal, 'operator')) return grantMessages.noManager()
  return authorize(principal, before, after)?.forbidden
}

/** The complete document as a successor of the request's base revision, if it has one. */
function unmerged(
  request: FastifyRequest,
  written: ConfigurationDocument,
  active: Revision,
): ConfigurationDocument | undefined {
  const base = baseOf(request)
  const kept = base && keepManaged(written, active.next(frozen(base.document)))
  return kept && (kept.ok ? kept.document : written)
}
