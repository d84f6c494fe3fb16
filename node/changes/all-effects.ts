/** All effects of a draft: its hazards, and those on open connections and on the sample of recent requests. */
import { reviewMessages } from '../../messages/en/review.ts'
import { coded } from '../../messages/message.ts'
import type { EffectiveDocument } from '../config/schema/document.ts'
import { same } from '../config/values/same.ts'
import type { RequestedRefusals } from './review/harmless-refusals.ts'
import { gap, reviewDraft, type Review } from './review/review.ts'
import { RequestSamples } from './review/sample/service.ts'
import { withServerOverrides } from './effects/server-overrides.ts'
import { effectsOf, maxEffects } from './review/connections.ts'
import { hasRole, type UserPrincipal } from './authorization/principal.ts'
import { inSlices, inTurn } from '../base/slices/slices.ts'
import { effectOf, withAcceptance, type Accepted } from './effects/acceptance.ts'
import { exposureHazards } from './exposure/effects.ts'
import { closedMembers } from './effects/closed-members.ts'
import { riskyFilters } from './effects/risky-filters.ts'
import { hazardsOf, unreadyKinds } from './effects/hazards.ts'
import { outagesIn } from './effects/pool-availability.ts'
import { removedSites } from './effects/served-sites.ts'
import { takenObjects } from './effects/taken-objects.ts'
import { unusedPolicies } from './effects/unused-policies.ts'
import type { ClusterOverview } from '../observe/schemas.ts'
import { narrowedMaintenance } from './effects/narrowed-maintenance.ts'
import { enabledServers } from './effects/enabled-servers.ts'
import { meshSwitches } from './effects/mesh-switch.ts'
import { lostHosts, lostUsers, regainedRoles, regainedUsers, restrictedServices } from '../features/assessments.ts'
import { validNamesIn } from './effects/uncovered-hosts.ts'
import { riskySettings } from './effects/risky-settings.ts'
import { replacedVips } from './effects/replaced-vips.ts'
import { interfaceOf, VipPlacement } from './effects/vip-placement.ts'
import { hiddenWildcards, unreachableListeners } from './effects/listener-places.ts'
import { ListenerChecks } from '../services/listener-checks/service.ts'
import { splitBrainRisks } from './effects/split-brain.ts'
import { withdrawnVips } from './effects/withdrawn-vips.ts'
import { managerEffects } from './effects/managed-objects.ts'
import { withListCopies } from '../state/list-copies.ts'
import { documentAt } from './rebase.ts'
import type { ChangeContext } from './context.ts'
import type { Effect } from './effects/schemas.ts'
import type { Hazard } from './review/model/hazard.ts'
import type { Stores } from './validation.ts'
import { storeHazards } from './uploads/hazards.ts'
import { unfitClientCertificates } from './effects/client-certificates.ts'
import { inStored } from '../config/expansion/origins.ts'
import { joinedStates } from './effects/joined-states.ts'
import { withoutEndedDrains } from '../config/operational/ended-drains.ts'
import { assuredStandIns } from '../traffic/certificates/acme-origin.ts'
import { sealerOf } from '../traffic/certificates/seal.ts'
import { movedSites } from './effects/moved-sites.ts'
import type { Revision } from '../config/revision/revision.ts'

export interface EffectOptions extends Accepted {
  /** The plan is only shown. */
  readonly dryRun?: boolean
  /** Whether recent requests are replayed. Default: true. */
  readonly wantsReplay?: boolean
  /** The tool that makes the change. */
  readonly manager?: string | undefined
  /** What the writer's file is: the whole document, a part, or a part that only adds. Undefined: there is no file. */
  readonly form?: 'whole' | 'part' | 'addition' | undefined
  /** The stores of a change that brings its own certificates or files. Default: the cluster's. */
  readonly stores?: Stores
  /** Pools in which a new member has just passed a probe, and which are therefore not left without a checked member. */
  readonly triedPools?: readonly string[]
  readonly requestedRefusals?: RequestedRefusals | undefined
  /** What the writer has found in the parts of its change that are outside the document. */
  readonly hazards?: readonly Hazard[]
  /** A restore, a rollback or a revert: its writer has not typed the users and roles that it brings back. */
  readonly returnsEarlier?: boolean
  /** A backup fills an empty cluster. The original ran like this, so only harm to another program needs consent. */
  readonly isRecovery?: boolean
}

interface Caller extends EffectOptions {
  readonly principal: UserPrincipal
  /** The principal may not make this change. */
  readonly isForbidden?: boolean
}

interface DraftReview {
  readonly effects?: readonly Effect[]
  readonly replay?: NonNullable<Review['replay']> & { readonly refusals?: boolean; readonly text: string }
}

const warningKinds = unreadyKinds.union(new Set(['pool-empty', 'managed-removed', 'limit-unreachable'] as const))

/** Each review has a compiled copy of the routes. */
const maxConcurrentReviews = 4
const running = new Set<Promise<Review>>()

/** @param draft with its secrets sealed */
export async function reviewOf(
  active: Revision,
  draft: Revision,
  caller: Caller,
  context: ChangeContext,
): Promise<DraftReview> {
  if (same(active.stored, draft.stored)) return {}
  const overview = await context.overviewInSlices(false)
  const review = await assess(active, draft, caller, context, overview)
  const mayProbe = caller.wantsReplay !== false && hasRole(caller.principal, 'operator') && caller.isForbidden !== true
  const effects = await allEffects(active, draft, review, context, overview, { ...caller, dryRun: true }, mayProbe)
  const { replay } = review
  if (replay === undefined) return effects.length === 0 ? {} : { effects }
  const text = reviewMessages.replayed({ samples: replay.samples, requests: replay.requests, count: replay.minutes })
  const refusals = effects.some(({ kind }) => kind === 'requests-refused')
  return {
    ...(effects.length > 0 && { effects }),
    replay: { ...replay, ...(refusals && { refusals }), ...coded('text', text) },
  }
}

/**
 * The hard effects of a change, the refusals that it requests, and the warnings that a writer without a review must not
 * miss. Its replay waits for its turn, and is never skipped.
 */
export async function hardEffectsOf(
  active: Revision,
  draft: Revision,
  options: EffectOptions,
  context: ChangeContext,
): Promise<{ readonly effects: Effect[]; readonly outlook: Review['outlook'] }> {
  const overview = await context.overviewInSlices(false)
  const review: Review =
    options.wantsReplay === false
      ? { hazards: [] }
      : await replayInTurn(active, draft, context, overview, options.requestedRefusals)
  const effects = await allEffects(active, draft, review, context, overview, options, options.wantsReplay !== false)
  const isReported = ({ kind, isHard, isAccepted }: Effect): boolean =>
    isHard || warningKinds.has(kind) || (kind === 'requests-refused' && isAccepted === true)
  return { effects: effects.filter(isReported), outlook: review.outlook }
}

/** With the downloaded lists, and without the servers whose drain has ended but which the leader has not removed yet. */
const asRunning = (revision: Revision, context: ChangeContext): Revision =>
  withListCopies(revision.next(withoutEndedDrains(revision.stored, Date.now())), context.state())

async function allEffects(
  active: Revision,
  draft: Revision,
  { hazards: replayed, outlook }: Review,
  context: ChangeContext,
  overview: ClusterOverview,
  {
    manager,
    stores,
    accept,
    bypass,
    triedPools = [],
    hazards: given = [],
    returnsEarlier,
    isRecovery,
    form,
    dryRun = false,
  }: EffectOptions,
  mayProbe: boolean,
): Promise<Effect[]> {
  const { discovery } = context.state()
  const [was, now] = [asRunning(active, context), asRunning(draft, context)]
  const before = await inTurn(() => withServerOverrides(was, discovery, overview.pools))
  const after = await inTurn(() => withServerOverrides(now, discovery, overview.pools))
  const facts = {
    pools: overview.pools,
    validNames: validNamesIn(stores ?? context.state(), Date.now()),
    standIns: assuredStandIns(context.state(), sealerOf(context.directory)),
    shifts: outlook?.shifts ?? [],
  }
  const readSample = () => context.services.get(RequestSamples).read()
  const known = await inSlices(hazardsOf(before, after, facts))
  const hazards = [
    ...(await context.services.get(VipPlacement).hazards(active.stored.vips, draft.stored.vips)),
    ...(await unreachableListeners(active.expanded, draft.expanded, context.services.get(ListenerChecks))),
    ...(await inSlices(hiddenWildcards(active.expanded, draft.expanded))),
    ...replacedVips(active.stored.vips, draft.stored.vips, overview.vips, interfaceOf),
    ...splitBrainRisks(active.expanded, draft.expanded, overview),
    ...withdrawnVips(active.expanded, after.effective, overview),
    ...known,
    ...(mayProbe ? await closedMembers(before, after, facts.shifts, overview.pools, context, dryRun) : []).filter(
      ({ object }) => !known.some((one) => one.kind === 'pool-down' && one.object === object),
    ),
    ...(await inSlices(riskyFilters(active.expanded, draft.expanded))),
    ...(await inSlices(enabledServers(active.expanded, draft.expanded, overview.pools))),
    ...narrowedMaintenance(active.expanded, draft.expanded),
    ...meshSwitches(active.expanded, draft.expanded, overview.pools),
    ...(await inSlices(lostHosts(active.expanded, draft.expanded))),
    ...restrictedServices(active.expanded, draft.expanded),
    ...lostUsers(active.expanded, draft.expanded, context.state().users),
    ...(await inSlices(exposureHazards(was, now, known, (text) => context.log?.('warn', text)))),
    ...(await inSlices(unfitClientCertificates(active.expanded, draft.expanded, stores ?? context.state()))),
    ...(stores === undefined ? [] : await storeHazards(draft, (name) => stores.certificate(name), context)),
    ...(await inSlices(riskySettings(active, draft))),
    ...(await unusedPolicies(active.expanded, draft.expanded, facts.validNames, mayProbe ? readSample : undefined)),
  ]
  const live = await inTurn(() => effectsOf(before.effective, after.effective, overview))
  const { managers } = context.state()
  const part = {
    isAddition: form === 'addition',
    writer: manager,
    managers,
    isDown: outagesIn(before.effective, overview.pools),
  }
  const foreign = [
    ...(await inTurn(() => managerEffects(active.stored, draft.stored, managers, manager, form === 'whole'))),
    ...(form === undefined
      ? []
      : await inSlices(
          form === 'whole' ? removedSites(active.expanded, draft.expanded) : takenObjects(active, draft, part),
        )),
  ]
  const previous = () => documentAt(context.state(), context.state().revision - 1)
  const regained = returnsEarlier
    ? [...regainedRoles(active.stored, draft.stored), ...regainedUsers(active.stored, draft.stored, previous)]
    : []
  // Numbers of connections change with the traffic, so they are no part of an id.
  const all = [
    ...given,
    ...regained,
    ...foreign,
    ...movedSites(active, draft),
    ...joinedStates(active.stored, draft.stored),
    ...inStored(draft.expansion, [
      ...replayed.toSorted((a, b) => (b.requests ?? Number.MAX_VALUE) - (a.requests ?? Number.MAX_VALUE)),
      ...hazards,
    ]),
    ...live
      .filter(({ kind, object }) => kind !== 'pool-empty' || !triedPools.includes(object))
      .map((one) => ({ identity: '', ...one })),
  ].map(effectOf)
  // However many effects there are, what was not assessed stays in the list.
  const isGap = ({ kind, isHard }: Effect): boolean => kind === 'not-assessed' && !isHard
  const gaps = all
    .filter(isGap)
    .toSorted((a, b) => Number(a.isMinor === true) - Number(b.isMinor === true))
    .slice(0, maxEffects / 4)
  return all
    .filter((effect) => !isGap(effect))
    .map((effect) => (isRecovery && effect.kind !== 'port-shared' ? { ...effect, isAccepted: true } : effect))
    .map((effect) => withAcceptance(effect, { accept, bypass }))
    .toSorted((a, b) => Number(b.isHard) - Number(a.isHard) || Number(!b.isAccepted) - Number(!a.isAccepted))
    .slice(0, maxEffects - gaps.length)
    .concat(gaps)
}

async function assess(
  active: Revision,
  draft: Revision,
  { principal, wantsReplay = true }: Caller,
  context: ChangeContext,
  overview: ClusterOverview,
): Promise<Review> {
  if (!wantsReplay) return { hazards: [gap(reviewMessages.notRequested())] }
  // Viewers may not see requests, and even a share would tell them whether a path or a client is in the sample.
  if (!hasRole(principal, 'operator')) return { hazards: [gap(reviewMessages.needsOperator())] }
  if (running.size >= maxConcurrentReviews) return { hazards: [gap(reviewMessages.busy(), false)] }
  return replayInTurn(active, draft, context, overview)
}

async function replayInTurn(
  active: Revision,
  draft: Revision,
  context: ChangeContext,
  { pools }: ClusterOverview,
  requested?: RequestedRefusals,
): Promise<Review> {
  while (running.size >= maxConcurrentReviews) await Promise.race(running).catch(() => undefined)
  const enforced = (revision: Revision): EffectiveDocument => asRunning(revision, context).effective
  const before = enforced(active)
  const circumstances = { requested, isDown: outagesIn(before, pools) }
  const review: Promise<Review> = reviewDraft(before, enforced(draft), context.services, circumstances).finally(() =>
    running.delete(review),
  )
  running.add(review)
  return review
}
