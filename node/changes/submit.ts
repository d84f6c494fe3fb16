/** Commits a planned change. No other code proposes a command that changes the configuration. */
import { inSlices } from '../base/slices/slices.ts'
import { same } from '../config/values/same.ts'
import type { DocumentChange, SubmitResult } from '../state/types.ts'
import { authorize, type Denial } from './authorization/authorize.ts'
import { rightsOf } from './authorization/principal.ts'
import type { ClusterContext } from './context.ts'
import type { CheckedChange, Harmful } from './plan.ts'

type WithoutPlan<Each> = Each extends unknown ? Omit<Each, 'expectRevision' | 'document'> : never

/** A command that replaces or schedules the document. Its revision and its document come from the plan. */
export type ChangeCommand = WithoutPlan<DocumentChange>

export type ChangeResult = SubmitResult | { readonly denial: Denial } | Harmful

/** A change that other writers keep overtaking is reported as a conflict this long after its turn has come. */
const maxRebaseMs = 10_000
/** The last rebased change of each node. They take turns, because only one of them can get the next revision. */
const lastRebased = new WeakMap<ClusterContext, Promise<unknown>>()

/**
 * Proposes a plan. If it has a base and another writer comes first, it is checked again on the new revision.
 * A command `id` is applied only once.
 */
export async function submitChange(
  context: ClusterContext,
  plan: CheckedChange,
  command: ChangeCommand,
  id?: string,
): Promise<ChangeResult> {
  if (plan.request.base === undefined) return propose(context, plan, command, id)
  const attempt = (next: CheckedChange): Promise<ChangeResult> =>
    propose(context, next, command, id && attemptId(context, id, next.revision))
  const retry = async (): Promise<ChangeResult> => {
    const deadlineMs = performance.now() + maxRebaseMs
    while (performance.now() < deadlineMs) {
      const next = await plan.recheck()
      if ('denial' in next) return next
      if ('hardEffects' in next) {
        const result = await attempt(plan)
        return isConflict(result) ? next : result
      }
      if (!('next' in next)) break
      const result = await attempt(next)
      if (!isConflict(result) || context.state().revision === next.revision) return result
    }
    // An outdated plan cannot take effect. The state machine reports it as a conflict, or as a duplicate of `id`.
    return attempt(plan)
  }
  if (plan.revision === context.state().revision) {
    const result = await attempt(plan)
    if (!isConflict(result)) return result
  }
  const result = (lastRebased.get(context) ?? Promise.resolve()).then(retry, retry)
  lastRebased.set(context, result)
  return result
}

const isConflict = (result: ChangeResult): boolean => 'outcome' in result && result.outcome.code === 'revision-conflict'

/** A conflict uses up its id, so each attempt has its own. Another node may have applied one of them. */
function attemptId(context: ClusterContext, id: string, revision: number): string {
  const results = context.state().commandResults(id)
  return results.find(([, { code }]) => code === 'ok')?.[0] ?? `${id}.${revision.toString(36)}`
}

async function propose(
  context: ClusterContext,
  { request: { principal }, rights, active, next, revision: expectRevision }: CheckedChange,
  command: ChangeCommand,
  id?: string,
): Promise<ChangeResult> {
  const entry = await inSlices(context.state().entryOf({ ...command, expectRevision, document: next.stored }))
  if ('code' in entry) {
    const { appliedIndex: index, revision } = context.state()
    return { ok: true, outcome: { ...entry, id: id ?? '', index, revision } }
  }
  // A right may have been revoked while the effects were found.
  const denial = same(rights, rightsOf(principal)) ? undefined : authorize(principal, active, next)
  return denial === undefined ? context.submit(entry, id) : { denial }
}
