/**
 * Computes the next document from a controller's Kubernetes objects and the current document. It does no I/O.
 * Each Service and Ingress is admitted on its own: in its new form, else as the document has it, else not at all.
 */
import { MessageError } from '../../../../../messages/message.ts'
import { mapSteps, type Steps } from '../../../../base/slices/steps.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import { coveringHostsOf } from '../ingress/blocking.ts'
import { ingressListeners } from '../ingress/listeners.ts'
import { servedScopes } from '../ingress/ownership.ts'
import { emptyForm, formOf, reasonOf, sizeOf, type Candidate } from '../model/candidate.ts'
import type { Ingress } from '../model/objects.ts'
import type { Outcome, Plan, PlanInput } from '../model/plan.ts'
import { policyWarnings } from '../policy/listeners.ts'
import { assemble, type Assembly } from './assemble.ts'
import { translate } from './translate.ts'

/** At a shared limit, what is served keeps its place. Objects that grow come next, and new ones last. */
function admissionRank(candidate: Candidate): number {
  if (candidate.rank !== undefined) return candidate.rank()
  return candidate.servedSize === 0 ? 2 : Number(sizeOf(formOf(candidate)) > candidate.servedSize)
}

function* inAdmissionOrder(candidates: readonly Candidate[]): Steps<Candidate[]> {
  const ranked = yield* mapSteps(candidates, (candidate) => ({ candidate, rank: admissionRank(candidate) }))
  return ranked.sort((a, b) => a.rank - b.rank).map(({ candidate }) => candidate)
}

/** In short steps, so that a large plan does not block the event loop. */
export function* planDocument(input: PlanInput): Steps<Plan> {
  const { candidates, ingressAddress, gateways } = yield* translate(input)
  const all = [...candidates, ...gateways.candidates]
  const routes = ingressListeners(input)[0]?.routes ?? []
  const context = {
    ...input,
    ingressAddress,
    serves: yield* servedScopes(routes, input.active.stored.pools, input.ingresses),
  }
  const admitted = new Set<Candidate>()
  const assembleWith = (group: readonly Candidate[]): Steps<Assembly> => {
    const added = new Set(group)
    const included = all.filter((one) => admitted.has(one) || added.has(one))
    return assemble(context, included, gateways)
  }
  let best = yield* assembleWith([])
  // Shared limits and conflicts between objects show only in the whole document. Bisection finds the faulty object.
  function* admit(group: readonly Candidate[], isOrdered = true): Steps {
    const attempt = yield* assembleWith(group)
    if (attempt.result.ok) {
      for (const candidate of group) admitted.add(candidate)
      best = attempt
    } else if (group.length > 1) {
      // The order matters only when not all of them fit.
      const ordered = isOrdered ? group : yield* inAdmissionOrder(group)
      yield* admit(ordered.slice(0, group.length >> 1))
      yield* admit(ordered.slice(group.length >> 1))
    } else {
      const candidate = group[0]!
      if (candidate.wanted === undefined) candidate.lastGood = undefined
      else if (candidate.isBlocked === true) candidate.wanted = undefined
      else if (candidate.block !== undefined) candidate.block(reasonOf(attempt.result.problems))
      else [candidate.wanted, candidate.reasons] = [undefined, [reasonOf(attempt.result.problems)]]
      if (formOf(candidate) !== undefined) yield* admit(group)
    }
  }
  const usable = all.filter((candidate) => formOf(candidate) !== undefined)
  if (usable.length > 0) yield* admit(usable, false)
  // Other namespaces lose routes only as a last resort.
  for (const scope of ['namespace', 'cluster'] as const) {
    const retried = yield* gateways.makeRoomToBlock(scope)
    if (retried.length === 0) break
    best = yield* assembleWith([])
    yield* admit(retried)
  }
  // A guard without room for its 403 routes removes the routes that its requests would reach. That needs no room.
  const unplaced = candidates.filter((candidate) => candidate.isBlocked === true && !admitted.has(candidate))
  for (const { reasons } of unplaced) reasons.push(kubernetesMessages.noRoomToBlock())
  if (unplaced.length > 0 && [...admitted].some(({ kind }) => kind === 'Ingress')) {
    for (const one of unplaced) one.lastGood = { ...emptyForm, closedHosts: coveringHostsOf(one.object as Ingress) }
    best = yield* assembleWith(unplaced)
  }
  const { result, conflictsOf } = best
  if (!result.ok) throw new MessageError(reasonOf(result.problems))
  yield
  const outcomes = candidates.map((candidate): Outcome => {
    const { kind, object } = candidate
    const form = formOf(candidate)
    if (form === undefined || !admitted.has(candidate))
      return { kind, object, state: 'refused', addresses: [], reasons: candidate.reasons }
    const reasons = [...candidate.reasons, ...(kind === 'Ingress' ? conflictsOf(object as Ingress) : [])]
    reasons.push(...policyWarnings(candidate.wanted?.routes ?? [], input.settings.policy))
    const state = candidate.wanted === undefined ? 'outdated' : reasons.length > 0 ? 'partial' : 'served'
    const addresses = kind === 'Ingress' ? [ingressAddress!] : form.vips.map(({ address }) => address).sort()
    if (form.listeners[0]?.forward === 'direct') return { kind, object, state, addresses, reasons, ipMode: 'VIP' }
    if (candidate.isBlocked === true) return { kind, object, state: 'refused', isBlocked: true, addresses, reasons }
    return { kind, object, state, addresses, reasons }
  })
  return { document: result.document, outcomes: [...outcomes, ...(yield* gateways.outcomes())] }
}
