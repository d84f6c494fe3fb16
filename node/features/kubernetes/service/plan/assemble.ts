/** Builds the whole document from the forms of the objects, and validates it. */
import { apiMessages } from '../../../../../messages/en/api.ts'
import { coded, type Message } from '../../../../../messages/message.ts'
import { connectionOfOwner, managedObjects, withManaged } from '../../../../config/change/managed.ts'
import { newerFields } from '../../../../config/levels.ts'
import { checkSteps, type ValidationResult } from '../../../../config/validate.ts'
import { asDeclared } from '../../../../config/expansion/expand.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import type { GatewayPlan } from '../gateway/plan.ts'
import { gatewaysWithoutForgedIdentity } from '../guards/identity.ts'
import { assembleIngresses, type AssemblyInput } from '../ingress/listeners.ts'
import { formOf, type Candidate } from '../model/candidate.ts'
import type { Ingress } from '../model/objects.ts'
import { withPolicy } from '../policy/listeners.ts'
import { withPolicyLists } from '../policy/services.ts'
import { withSharedVips } from '../services/sharing.ts'

export interface Assembly {
  readonly result: ValidationResult
  readonly conflictsOf: (ingress: Ingress) => Message[]
}

/**
 * The whole document with these candidates, validated.
 * @param candidates oldest first
 */
export function* assemble(
  input: AssemblyInput,
  candidates: readonly Candidate[],
  gateways: GatewayPlan,
): Steps<Assembly> {
  const { active, connection } = input
  const document = active.stored
  const ingresses = candidates.filter(({ kind }) => kind === 'Ingress')
  const { shared, identities, conflictsOf } = yield* assembleIngresses(input, ingresses)
  const parts = [
    managedObjects(document, (owner) => connectionOfOwner(owner) !== connection),
    ...withSharedVips(
      candidates
        .filter(({ kind }) => kind === 'Service')
        .map((candidate) => withPolicyLists(formOf(candidate)!, candidate.owner, input.settings.policy, input.level)),
    ),
    ...(ingresses.length === 0 ? [] : [withPolicy(shared, input.settings.policy)]),
    withPolicy(gatewaysWithoutForgedIdentity(yield* gateways.assemble(candidates), identities), input.settings.policy),
  ]
  yield
  let result = yield* checkSteps(withManaged(document, parts), active)
  // Of two listeners with one port, the later is at fault. That must be the new one, not the implicit one of a site.
  if (!result.ok && result.problems.some(({ field }) => field.startsWith('/sites/'))) {
    const flat = active.next(asDeclared(active.expanded))
    const declared = yield* checkSteps(withManaged(flat.stored, parts), flat)
    if (!declared.ok) result = declared
  }
  // A plan above the cluster's level would be refused as a whole, and no object would be applied during an upgrade.
  const newer = result.ok ? newerFields(result.document, input.level) : []
  const problems = newer.map(({ field }) => ({ field, ...coded('message', apiMessages.needsFinish()) }))
  return { result: problems.length === 0 ? result : { ok: false, problems }, conflictsOf }
}
