/** The path of every configuration change up to its commit: rebase, authorize, validate, find the effects. */
import { inSlices } from '../base/slices/slices.ts'
import { diffDocuments, type Change } from '../config/change/diff.ts'
import type { ConfigurationDocument, Problem } from '../config/schema/document.ts'
import { submissionSteps } from '../config/submission/submission.ts'
import { withSealedPasswords } from '../traffic/certificates/passwords.ts'
import { hardEffectsOf, type EffectOptions } from './all-effects.ts'
import { authorize, type Denial, denialOf } from './authorization/authorize.ts'
import { isUserWithRole, rightsOf, type Principal } from './authorization/principal.ts'
import { takenFromCluster } from './cluster-endpoints.ts'
import type { ChangeContext, ClusterContext } from './context.ts'
import { allEffects } from './effects/accept-query.ts'
import type { Effect } from './effects/schemas.ts'
import { madeFrom, operationalStateSteps, overwrittenObjects, rebase, type Draft } from './rebase.ts'
import { loopSteps } from './redirect-loops/loops.ts'
import type { IntendedRefusals, Outlook } from './review/outlook.ts'
import { emptyDocument, submissionProblems, unfitHere } from './validation.ts'
import { newUnreadableSecrets, resealed } from './sealed-values.ts'
import type { Revision } from '../config/revision/revision.ts'

export interface ChangeRequest extends Draft, EffectOptions {
  readonly principal: Principal
  /** The document is stored to be applied later. */
  readonly isScheduled?: boolean
}

/** `conflicts` names the objects that others have changed too. It is empty if the revision as a whole is outdated. */
export type Refusal =
  | { readonly conflicts: readonly string[] }
  | { readonly denial: Denial }
  | { readonly problems: readonly Problem[] }

/** An authorized and valid successor of `active`, whose number is `revision`. */
export interface CheckedChange {
  readonly request: ChangeRequest
  readonly revision: number
  readonly active: Revision
  /** The next revision, with its secrets sealed. */
  readonly next: Revision
  readonly changes: readonly Change[]
  /** What the principal's rights were when the change was authorized. */
  readonly rights: unknown
  /** Checks the change again, after another writer has overtaken it. */
  recheck(): Promise<CheckedChange | Refusal | Harmful>
}

export interface ChangePlan extends CheckedChange {
  /** The hard effects, all of which are accepted, and some warnings. */
  readonly effects: Effect[]
  readonly outlook: Outlook | undefined
  readonly intendedRefusals?: readonly IntendedRefusals[]
}

/** The refusal of a change whose hard effects are not all accepted. */
export interface Harmful {
  readonly hardEffects: readonly Effect[]
}

/** Decides whether a change may be made, and what it would do to traffic. `submitChange` commits the plan. */
export async function planChange(
  context: ChangeContext,
  request: ChangeRequest,
): Promise<ChangePlan | Refusal | Harmful> {
  const { principal, source } = request
  // This is slow and precedes authorization, so only administrators can cause it.
  if (source === 'written' && isUserWithRole(principal, 'administrator'))
    await inSlices(submissionSteps(context.state().active.next(request.document)))
  if (source === 'written') await inSlices(loopSteps(context.state().active.next(request.document)))
  await inSlices(operationalStateSteps(request, context.state()))
  const checked = checkChange(context, request)
  if (!('next' in checked)) return checked

  const { effects, outlook } = await hardEffectsOf(checked.active, checked.next, request, context)
  // A grant does not include reading requests.
  const shown = isUserWithRole(principal, 'operator')
    ? effects
    : effects.map(({ examples: _examples, ...effect }) => effect)
  const hardEffects = shown.filter(({ isHard, isAccepted }) => isHard && !isAccepted)
  if (hardEffects.length > 0) return { hardEffects }
  return {
    ...checked,
    effects: shown,
    outlook,
    ...(!request.accept?.includes(allEffects) && { recheck: () => planChange(context, repeated(checked)) }),
  }
}

/** The steps of `planChange` before the effects. They are synchronous, so they all see the same revision. */
export function checkChange(context: ClusterContext, request: ChangeRequest): CheckedChange | Refusal {
  const { principal, base, dryRun = false } = request
  const { active, revision } = context.state()
  if (base === undefined && request.revision !== revision && !dryRun) return { conflicts: [] }
  const draft = request.source === 'written' ? { ...request, document: resealed(request.document, context) } : request
  const { result, conflicts, locate } = rebase(draft, context.state())
  if (conflicts !== undefined) return { conflicts }
  if (!result.ok) return { problems: locate(result.problems) }

  // Sealing reuses the stored form of an unchanged secret. Other roles are authorized first, so they cannot test guesses.
  const unsealed = active.next(result.document)
  const seal = (): Revision => unsealed.next(sealSecrets(unsealed.stored, request, context))
  const sealedFirst = isUserWithRole(principal, 'administrator') ? seal() : undefined
  const denial = authorize(principal, active, sealedFirst ?? unsealed)
  if (denial !== undefined) return { denial: request.source === 'written' ? denial : denialOf(denial.skipped) }
  const next = sealedFirst ?? seal()

  const changes = diffDocuments(active.stored, next.stored)
  const problems = changes.length === 0 && request.stores === undefined ? [] : validate(unsealed, request, context)
  if (problems.length > 0) return { problems: locate(problems) }
  // A backup's unreadable secret was unreadable before, and must not prevent the recovery of everything else.
  const unreadable = request.source === 'backup' ? [] : newUnreadableSecrets(result.document, context)
  if (unreadable.length > 0) return { problems: locate(unreadable) }
  const overwritten = overwrittenObjects(request, active.stored, next.stored)
  if (overwritten.length > 0) return { conflicts: overwritten }

  const checked = { request, revision, active, next, changes, rights: rightsOf(principal) }
  return { ...checked, recheck: async () => checkChange(context, repeated(checked)) }
}

/**
 * If the document is not applied now, every clear secret counts as a new one below the administrator role, because
 * “nothing would change” would confirm a guess without leaving a trace. The API has already sealed those that it may
 * recognize, within a limit and with an audit entry (`api/routes/config/secret-comparison.ts`).
 */
export function sealSecrets(
  document: ConfigurationDocument,
  { source, principal, dryRun = false, isScheduled = false }: ChangeRequest,
  context: ClusterContext,
): ConfigurationDocument {
  if (source === 'stored' || source === 'controller') return document
  const mayCompare = !(dryRun || isScheduled) || isUserWithRole(principal, 'administrator')
  return withSealedPasswords(document, mayCompare ? context.state().document : emptyDocument, context.directory)
}

function validate(draft: Revision, { source, principal, stores }: ChangeRequest, context: ClusterContext): Problem[] {
  // A controller validates object by object, so that one fault does not hold back all other objects.
  if (source === 'controller') return []
  if (source === 'written') return submissionProblems(draft, context, principal)
  // A backup cannot be edited, and may come from a cluster with other addresses.
  return [...unfitHere(draft, context, stores), ...(source === 'backup' ? [] : takenFromCluster(draft, context))]
}

/** The request that makes the checked change on a later revision. */
function repeated({ request, revision, active, next }: Omit<CheckedChange, 'recheck'>): ChangeRequest {
  return {
    ...request,
    document: next.stored,
    intent: undefined,
    ...madeFrom({ revision, document: active.stored }, request.base?.isWhole),
  }
}
