/** Who gains access by a change, as effects. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { effectiveListener, isDisabled } from '../../config/schema/effective.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { unknownHost } from '../../config/sites/derived-guards.ts'
import { isEnabled, refusesByRule } from '../../config/values/guards.ts'
import { same } from '../../config/values/same.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { keepsExposure, visitChangedViews, type ViewChange } from './changed-views.ts'
import { isOfRule } from './guards.ts'
import { isLeftBehind } from './left-servers.ts'
import { isOtherLimit, isWidened, lossesOf, sharesServers, type GuardLoss } from './losses.ts'
import { Model } from './model.ts'
import { remedyFor } from './mount-remedy.ts'
import type { MountLoss } from './mounts.ts'
import { addLoss, guardKeyOf, type Opening } from './openings.ts'
import { describeGuard, exampleOf, ownerOf, shortList } from './texts.ts'
import { checksAddress, hidesRequests, nameOf, ownersOfOpaqueRules, unlimitedTrustIn } from './unchecked.ts'
import { untriedRefusal, waysOfRoutes, type Way } from './untried-rules.ts'
import { clientConditionsOf, hasGuards, isServed, type Trace, type View } from './view.ts'
import { leadsToOtherPaths, lossesByRewrites } from './rewritten-paths.ts'
import { namesOfSite, samplesFor } from './samples.ts'
import { WaysAround } from './ways-around.ts'
import type { Revision } from '../../config/revision/revision.ts'

type Kind = 'guard-removed' | 'guard-bypassed' | 'access-widened'

/** An edit of an access list is often urgent, and must not wait for thousands of names that repeat one result. */
const maxNamesPerList = 100

/** Requests through the draft. This covers a change of every site at the large site. */
const maxTraces = 300_000
/** The limit once a hard effect is known. A route for all hosts in front of three imported sites takes 14,000. */
const maxTracesOfHardChange = 20_000

/** Runs steps, and continues after their failure. */
type Attempt = (steps: Steps) => Steps

/**
 * Never throws: a fault here must not block the change that ends an outage. The other names are still checked.
 * The fields are those of the expanded draft.
 * @param reported the hazards of the other checks, which are not repeated
 */
export function* exposureHazards(
  active: Revision,
  draft: Revision,
  reported: readonly Hazard[],
  warn?: (text: string) => void,
): Steps<Hazard[]> {
  const gaps: Hazard[] = []
  function* attempt<Result>(steps: Steps<Result>): Steps<Result | undefined> {
    try {
      return yield* steps
    } catch (error) {
      if (gaps.length === 0) warn?.(`the check of a change's guards failed: ${String(error)}`)
      gaps[0] = {
        kind: 'not-assessed',
        object: '',
        field: '',
        // A change must not pass unchecked. It can accept this effect.
        isHard: true,
        message: exposureMessages.uncheckedError(),
      }
      return undefined
    }
  }
  const hazards = yield* attempt(assessAllListeners(active, draft, reported, attempt))
  return [...(hazards ?? []), ...gaps]
}

function* assessAllListeners(
  before: Revision,
  after: Revision,
  reported: readonly Hazard[],
  attempt: Attempt,
): Steps<Hazard[]> {
  const [active, draft] = [before.expanded, after.expanded]
  if (keepsExposure(active, draft) || !(hasGuards(active) || hasGuards(draft) || draft.sites !== undefined)) return []
  const hazards = yield* assess(before, after, reported, attempt)
  // The change that enables a listener cannot show what it lost while it was disabled.
  const disabled = new Set([...active.listeners, ...draft.listeners].filter(isDisabled).map(({ name }) => name))
  const disabledOf = ({ listeners }: ExpandedDocument): unknown =>
    listeners.filter(({ name }) => disabled.has(name)).map(effectiveListener)
  if (same(disabledOf(active), disabledOf(draft))) return hazards
  const inverted = (revision: Revision): Revision =>
    revision.withExpanded({
      ...revision.expanded,
      listeners: revision.expanded.listeners.map((one) => ({
        ...one,
        enabled: disabled.has(one.name),
        routes: one.routes.map((route) => ({ ...route, enabled: true })),
      })),
    })
  const dormant = yield* assess(inverted(before), inverted(after), reported, attempt)
  return [
    ...hazards,
    ...dormant.filter(({ kind, isHard }) => kind === 'guard-removed' || (kind === 'not-assessed' && isHard)),
  ]
}

function* assess(active: Revision, draft: Revision, reported: readonly Hazard[], attempt: Attempt): Steps<Hazard[]> {
  const [before, after] = [yield* Model.of(active), yield* Model.of(draft)]
  const assessment = new Assessment(before, after, reported)
  yield* visitChangedViews(before, after, (change) => attempt(assessment.visit(change)))
  return assessment.hazards()
}

const objectOf = ({ view, route }: Trace): string => view.listener.name + (route === undefined ? '' : `/${route.name}`)

/** Whether a request is still for the same thing. A name that comes or goes may be for other servers than before. */
function keepsContent({ guard, guarded, open }: GuardLoss): boolean {
  if (sharesServers(guarded, open)) return true
  if (guard.isDerived) return false
  if (guarded.route?.name === open.route?.name) return true
  const isSameName = open.view.host === unknownHost || (guarded.view.isListed && open.view.isListed)
  return isSameName && open.action === 'forward' && guarded.action !== 'respond'
}

/** Whether the route that had the request is still in maintenance. */
const skipsMaintenance = ({ guarded, open }: GuardLoss): boolean =>
  open.route?.maintenance === undefined &&
  clientConditionsOf(open.route).length === 0 &&
  open.view.routes.some(({ name, maintenance }) => name === guarded.route?.name && isEnabled(maintenance))

class Assessment {
  readonly #before: Model
  readonly #after: Model
  readonly #ways: WaysAround
  readonly #remainingWays: WaysAround
  readonly #reported: readonly Hazard[]
  readonly #openings: Record<Kind, Map<string, Opening>> = {
    'guard-removed': new Map(),
    'guard-bypassed': new Map(),
    'access-widened': new Map(),
  }
  /** The kinds of guards that names lose. Unknown hosts then lose them too, which is no further effect. */
  readonly #lostKinds = new Set<string>()
  readonly #namesByLists = new Map<string, number>()
  readonly #notes = new Map<string, Hazard>()
  /** The behavior keys of names that have no hard loss, so that their aliases need no comparison. */
  readonly #harmless = new Set<string>()
  /** The notes about refusals that did not apply under some name. They are void once it applies under another. */
  readonly #untried = new Map<string, Rule>()
  readonly #tried = new Set<Rule>()
  #isStopped = false

  constructor(before: Model, after: Model, reported: readonly Hazard[]) {
    this.#before = before
    this.#after = after
    this.#ways = new WaysAround(before)
    this.#remainingWays = new WaysAround(after)
    this.#reported = reported.filter(
      ({ kind, isHard }) => isHard && (kind === 'guard-disabled' || kind === 'route-shadowed'),
    )
  }

  *visit(change: ViewChange): Steps {
    if (this.#isStopped) return
    const { 'guard-removed': removed, 'guard-bypassed': bypassed } = this.#openings
    const steps = this.#check(change)
    while (steps.next().done !== true) {
      const limit = removed.size + bypassed.size > 0 ? maxTracesOfHardChange : maxTraces
      this.#isStopped = change.view.model.traces > limit
      // It is hard, so that accepting the effects found so far does not accept the unknown rest.
      if (this.#isStopped) return this.#note('not-assessed', change.view, exposureMessages.uncheckedChange(), true)
      yield
    }
  }

  *#check({ view, former, isRerouted, focus, onlyLists }: ViewChange): Steps {
    if (onlyLists !== undefined) {
      const key = [view.listener.name, ...onlyLists].join()
      const count = this.#namesByLists.get(key) ?? 0
      if (count === maxNamesPerList) return this.#noteLimit(view)
      this.#namesByLists.set(key, count + 1)
    }
    yield* this.#noteTrust(former, view)
    if (former?.hasGuards) yield* this.#compare(former, view, focus)
    if (isRerouted)
      for (const loss of yield* this.#ways.added(view, former, focus)) yield this.#add('guard-bypassed', loss)
    if (view.hasGuards && onlyLists === undefined)
      for (const loss of yield* this.#waysLeftOpen(former, view)) yield this.#add('guard-bypassed', loss)
    if (onlyLists === undefined && leadsToOtherPaths(view)) yield* this.#checkRewrites(former, view, focus)
    if (view.isListed && former?.isListed !== true) yield* this.#noteOtherListeners(view)
    if (this.#ways.incomplete.delete(view) || this.#remainingWays.incomplete.delete(view)) this.#noteLimit(view)
    if (view.host === unknownHost) yield* this.#noteDerived(former, view)
  }

  /** The other ways to its servers that lack a guard which the change gives to `view`, or makes stricter. */
  *#waysLeftOpen(former: View | undefined, view: View): Steps<GuardLoss[]> {
    const losses: GuardLoss[] = []
    const twins = former === undefined ? [] : yield* this.#remainingWays.throughWeakerTwinsOf(view)
    for (const loss of [...(yield* this.#remainingWays.throughMountsOf(view)), ...twins]) {
      const { guard, guarded, open } = loss
      const old = former?.trace(guarded.probe, guarded.client)
      const wasWayAround = (one: View): boolean => {
        const trace = one.trace(open.probe, open.client)
        return sharesServers(old!, trace) && lossesOf(old!, trace).some((lost) => lost.guard.kind === guard.kind)
      }
      const views = twins.includes(loss)
        ? [this.#before.view(former!.listener, unknownHost)]
        : yield* this.#before.viewsOf(open.view.host)
      if (old === undefined || !views.some(wasWayAround)) losses.push(loss)
      yield
    }
    return losses
  }

  *#checkRewrites(former: View | undefined, view: View, focus: ViewChange['focus']): Steps {
    const earlier = former === undefined ? [] : [former]
    for (const host of namesOfSite(view)) earlier.push(...(yield* this.#before.viewsOf(host)))
    for (const loss of yield* lossesByRewrites(view, earlier, focus)) yield this.#add('guard-bypassed', loss)
  }

  *#noteTrust(former: View | undefined, view: View): Steps {
    for (const field of unlimitedTrustIn(view)) {
      if (former && former.isListed === view.isListed && unlimitedTrustIn(former).includes(field)) continue
      // A new guard opens nothing, even if it is weak.
      const isProtected = (one: View): boolean => checksAddress(one) && !unlimitedTrustIn(one).includes(field)
      const earlier = view.host === unknownHost ? [] : yield* this.#before.viewsOf(view.host)
      const isHard = (former ? isProtected(former) : view.sites.length > 0) || earlier.some(isProtected)
      const message = exposureMessages.anyClientAddress({ listener: view.listener.name, field })
      this.#note('guard-bypassed', view, message, isHard || this.#notes.get(message.text)?.isHard)
    }
  }

  *#compare(former: View, view: View, focus: ViewChange['focus']): Steps {
    const behavior = former.behaviorKey + view.behaviorKey
    if (this.#harmless.has(behavior)) return
    const { requests, isComplete } = yield* samplesFor([former, view], focus)
    let isHarmless = true
    if (!isComplete) this.#noteLimit(view)
    let losesDerived = false
    const hasRefusals = [former.listener, ...former.routes].some(refusesByRule)
    const ways = new Map<string, readonly [Trace, Trace]>()
    for (const [probe, client] of requests) {
      const traces = [former.trace(probe, client), view.trace(probe, client)] as const
      if (
        hasRefusals &&
        traces.every(isServed) &&
        (sharesServers(...traces) || objectOf(traces[0]) === objectOf(traces[1]))
      )
        ways.set(traces.map(({ passed }) => passed.map(({ name }) => name).join()).join(' '), traces)
      for (const loss of lossesOf(...traces)) {
        const { kind, key = '', isDerived } = loss.guard
        if (!keepsContent(loss) || isOtherLimit(loss) || (kind === 'maintenance' && !skipsMaintenance(loss))) continue
        if (isDerived || !isWidened(loss)) isHarmless = false
        if (kind === 'scripts') this.#note('not-assessed', view, exposureMessages.uncheckedScript({ name: key }))
        else if (!isDerived && !isWidened(loss)) this.#add('guard-removed', loss)
        else if (isLeftBehind(loss)) this.#add('guard-bypassed', loss)
        // Another header value is no news, and saying so would let a viewer test guesses of a masked one.
        else if (
          probe.match === undefined ||
          (loss.open.route?.name === loss.guarded.route?.name && kind !== 'condition' && !isOfRule(loss.guard))
        )
          this.#add('access-widened', loss)
        losesDerived ||= isDerived
      }
      yield
    }
    if (isHarmless) this.#harmless.add(behavior)
    yield* this.#noteRules(former, view, ways.values())
    if (losesDerived) yield* this.#checkOwners(former, view)
    for (const [one, other] of [
      [former, view],
      [view, former],
    ] as const)
      for (const route of one.routes.filter(hidesRequests)) {
        if (other.routes.includes(route) || other.routes.some((kept) => same({ ...kept, name: route.name }, route)))
          continue
        yield this.#note(
          'not-assessed',
          view,
          exposureMessages.uncheckedPattern({ name: `${view.listener.name}/${route.name}` }),
        )
      }
  }

  /** A name on a further listener also needs the refusing rules that no sample triggers. */
  *#noteOtherListeners(view: View): Steps {
    for (const listener of this.#before.homesOf(view.host)) {
      const home = this.#before.view(listener, view.host)
      if (home.servers.isDisjointFrom(view.servers) || ![listener, ...home.routes].some(refusesByRule)) continue
      for (const [probe, client] of (yield* samplesFor([home, view])).requests)
        for (const one of [home, view]) yield void one.trace(probe, client)
      yield* this.#noteRules(home, view, [
        [
          { view: home, passed: [] },
          { view, passed: [] },
        ],
      ])
    }
  }

  /** @param ways one served request for each pair of old and new routes */
  *#noteRules(former: View, view: View, ways: Iterable<readonly [Way, Way]>): Steps {
    for (const rule of former.appliedRules) this.#tried.add(rule)
    for (const [old, next] of [...ways, ...waysOfRoutes(former, view)]) {
      const rule = yield* untriedRefusal(old, next)
      yield
      if (rule === undefined) continue
      for (const owner of [former.listener, ...old.passed])
        for (const list of ['rules', 'responseRules'] as const) {
          const number = (owner[list] ?? []).findIndex((one) => one === rule) + 1
          const message = exposureMessages.uncheckedRefusal({ number, list, name: nameOf(former, owner) })
          if (number === 0) continue
          if (former.appliedRules.has(rule)) this.#untried.delete(message.text)
          else if (!this.#notes.has(message.text)) this.#untried.set(message.text, rule)
          this.#note('not-assessed', view, message, true)
        }
    }
    for (const owner of ownersOfOpaqueRules(view)) {
      const old = owner === view.listener ? former.listener : former.routes.find(({ name }) => name === owner.name)
      if (!same(old && former.rulesOf(old), view.rulesOf(owner)))
        this.#note('not-assessed', view, exposureMessages.uncheckedRules({ name: nameOf(view, owner) }))
      yield
    }
  }

  /** The loss of a derived guard is hard while a site still has that guard for the same servers. */
  *#checkOwners(former: View, view: View): Steps {
    for (const loss of yield* this.#remainingWays.existing(view)) {
      const lost = lossesOf(former.trace(loss.open.probe, loss.open.client), loss.open)
      if (lost.some(({ guard }) => guard.isDerived && [loss.guard.kind, 'deny'].includes(guard.kind)))
        this.#add('guard-bypassed', loss)
      yield
    }
  }

  *#noteDerived(former: View | undefined, view: View): Steps {
    const listener = view.listener.name
    const refusesAll = (one: View): boolean =>
      [...(one.model.derived.byListener.get(one.listener.name)?.values() ?? [])].some((guard) => guard.refusesAll)
    if (refusesAll(view) && !(former && refusesAll(former)))
      return this.#note('unknown-hosts-guarded', view, exposureMessages.unknownRefused({ listener }), true)
    if (former === undefined || view.sites.length === 0) return
    const gains = new Map<string, GuardLoss>()
    for (const [probe, client] of (yield* samplesFor([former, view])).requests) {
      const old = former.trace(probe, client)
      for (const gain of lossesOf(view.trace(probe, client), old)) {
        const { isSite, name } = ownerOf(gain.guard)
        const isKnown = old.guards.some(
          ({ setting, kind }) => setting === gain.guard.setting && kind === gain.guard.kind,
        )
        if (isSite && !isKnown && !gains.has(name)) gains.set(name, gain)
      }
      yield
    }
    const [first] = gains.values()
    if (first === undefined) return
    const params = { listener, sites: shortList([...gains.keys()]), url: exampleOf(first.guarded) }
    this.#note('unknown-hosts-guarded', view, exposureMessages.unknownGuarded(params))
  }

  #add(kind: Kind, loss: GuardLoss): void {
    if (!loss.guard.isDerived) this.#lostKinds.add(loss.guard.kind)
    const isRepeated = kind === 'guard-removed' && this.#reported.some((hazard) => explains(hazard, loss))
    if (!isRepeated && this.#openings[kind].size < 2 * maxHazards)
      addLoss(this.#openings[kind], `${guardKeyOf(loss)} ${loss.guard.isDerived}`, loss)
  }

  #noteLimit(view: View): void {
    this.#note('not-assessed', view, exposureMessages.uncheckedSize({ listener: view.listener.name }))
  }

  #note(kind: Hazard['kind'], { listener }: View, message: Message, isHard = false): void {
    const field = `/listeners/${this.#after.document.listeners.indexOf(listener)}`
    this.#notes.set(message.text, { kind, object: listener.name, field, isHard, message })
  }

  hazards(): Hazard[] {
    for (const [text, rule] of this.#untried) if (this.#tried.has(rule)) this.#notes.delete(text)
    const hazards = (Object.keys(this.#openings) as Kind[]).flatMap((kind) =>
      [...this.#openings[kind].values()]
        .filter(
          ({ first: { guard } }) => kind !== 'access-widened' || !(guard.isDerived && this.#lostKinds.has(guard.kind)),
        )
        .map((opening) => this.#hazardOf(kind, opening)),
    )
    // Each has its own limit, so that many effects cannot hide what was not checked.
    return [hazards, [...this.#notes.values()]].flatMap((list) =>
      list.sort((a, b) => Number(b.isHard) - Number(a.isHard)).slice(0, maxHazards),
    )
  }

  #hazardOf(kind: Kind, { first, params, requests }: Opening): Hazard {
    const { guard, guarded, open } = first
    const { listeners, sites = [] } = this.#after.document
    const { isSite, name, part } = ownerOf(guard)
    const { listener } = open.view
    const site = isSite && kind !== 'guard-bypassed' ? sites.findIndex((one) => one.name === name) : -1
    const route = open.route === undefined ? '' : `/routes/${listener.routes.indexOf(open.route)}`
    const all = { ...params, guard: describeGuard(guard) }
    const isWider = kind === 'access-widened' && !guard.isDerived
    return {
      kind,
      identity: [guard.setting, guard.kind, guard.key, requests].join(),
      object: isSite || part === '' ? name + part : `${name}/${part}`,
      field: site < 0 ? `/listeners/${listeners.indexOf(listener)}${route}` : `/sites/${site}`,
      isHard: kind !== 'access-widened',
      message:
        kind === 'guard-bypassed' && exampleOf(guarded) !== exampleOf(open)
          ? bypassMessage({ ...all, guarded: exampleOf(guarded) }, first)
          : isWider
            ? exposureMessages.widened(all)
            : exposureMessages.removed(all),
    }
  }
}

/** Guards are never copied to a mount, so its author gets the lines to add. */
function bypassMessage(params: Parameters<typeof exposureMessages.bypassed>[0], loss: GuardLoss | MountLoss): Message {
  const paths = 'mappings' in loss ? remedyFor(loss) : []
  return paths.length === 0
    ? exposureMessages.bypassed(params)
    : exposureMessages.bypassedByMount({ ...params, host: loss.open.view.host, paths })
}

/** The fields of the guards whose kind has another name. */
const fieldsByKind: Readonly<Record<string, string>> = {
  blocked: 'access',
  certificate: 'access',
  subject: 'access',
  concurrency: 'access',
  claim: 'auth',
  blockedGeo: 'geo',
}

/** Whether a disabled or shadowed route, or a disabled filter, is the cause of a loss. */
function explains({ object, field = '' }: Hazard, { guard, guarded, open }: GuardLoss): boolean {
  if (ownerOf(guard).isSite) return false
  const filter = /\/([a-z]+)\/enabled$/i.exec(field)?.[1]
  if (filter === undefined) return object === objectOf(guarded) && object !== objectOf(open)
  const isOwner = object === objectOf(open) || (object === open.view.listener.name && ownerOf(guard).part === '')
  return isOwner && filter === (fieldsByKind[guard.kind] ?? guard.kind)
}
