/** Decides whether this node can serve and what its data plane lacks, for the heart and for BGP. */
import { isNetworkLocked } from '../../libc/network-lock.ts'
import { allOf } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { coded, messageAt, textOf, type Parameter } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { RouteLinks } from '../../vip/kernel/route-links.ts'
import type { ClusterOverview, NodeReport } from '../api/contract/types.ts'
import type { Fault } from '../base/ipc/measurements.ts'
import type { EffectiveDocument, Pool } from '../config/schema/document.ts'
import type { Fitness } from '../cluster/failover/active-active.ts'
import { same } from '../config/values/same.ts'
import type { NodeTrouble } from '../observe/report.ts'
import { Reach, type Verdict } from '../traffic/health/reach.ts'
import { Refusals } from '../traffic/health/refusals.ts'
import { UnsteadyPools } from '../traffic/health/unsteady.ts'
import type { ClusterPlane } from './cluster-plane.ts'
import type { Parts } from './parts.ts'
import { AcceptingListeners } from './placement/accepting.ts'
import { ActiveListeners } from './placement/activity.ts'
import {
  defaultRouteFaults,
  failedPoolFaults,
  listenerFaults,
  poolFaults,
  refusalFaults,
  unlinkedPoolFaults,
} from './placement/faults.ts'
import { HandOvers } from './placement/hand-overs.ts'
import { MoveCheck } from './placement/moves.ts'
import { ServerLinks } from './placement/server-links.ts'
import { servicesOf, type Services } from './placement/services.ts'
import { unlinkedPools } from './placement/unlinked-pools.ts'
import { ServiceUse } from './placement/use.ts'
import { refreshedPerReport } from './probe-results.ts'
import { startupGraceMs } from './reports.ts'
import { retransmitsTotal } from './retransmits.ts'
import { runningRevision } from '../state/passive.ts'

/** When another program has had a listener's port for this long, another node should serve. */
const portTakenMs = 3000
/** Whether a listener's error, or a part of it, says that another program or the API has the port. */
const isPortTaken = (error: Parameter): boolean =>
  typeof error === 'object' &&
  ('code' in error
    ? ['proxy.portInUse', 'address.portOfNode'].includes(error.code) || Object.values(error.params).some(isPortTaken)
    : error.some(isPortTaken))

interface Options extends Pick<Parts, 'identity' | 'log' | 'heart' | 'replica' | 'proposals' | 'reports'> {
  readonly plane: Pick<ClusterPlane, 'proxy' | 'direct' | 'activeActive' | 'listeners' | 'services'>
  appliedRevision(): number
  hasFailedToApply(): boolean
}

export class Readiness {
  /** Why the proxy has failed for good, or empty. */
  proxyFailure: Reason = ''
  /** By name: VIPs whose members only this node cannot reach, each with its message. */
  unreachable: ReadonlyMap<string, Reason> = new Map()
  /** Has an entry while the clients of a failed holder do not arrive. */
  troubles: readonly NodeTrouble[] = []
  readonly #options: Options
  readonly #reach = new Reach()
  readonly #refusals = new Refusals()
  readonly #unsteady = new UnsteadyPools()
  readonly #links = new ServerLinks(new RouteLinks(), isNetworkLocked)
  /** The pools with resolved addresses, and this node's last verdicts on their members. */
  #pools: readonly Pool[] = []
  #verdicts: readonly Verdict[] = []
  /** A majority has confirmed since the start that this node's state is recent. Until then it announces no routes. */
  #confirmed = false
  #confirming = false
  /** What the cluster had committed when this node returned. It announces no routes with an older revision. */
  #neededRevision = 0
  /** The faults that were last sent to the heart, serialized. */
  #faults = '[]'
  /** The services that those faults are numbered by, and the document that they come from. */
  #services: (Services & { readonly document: EffectiveDocument }) | undefined
  readonly #accepting = new AcceptingListeners()
  readonly #active = new ActiveListeners()
  /** The state of the services that was last sent to the heart, serialized. */
  #serviceState = ''
  readonly #use = new ServiceUse()
  /** The weights that were last sent to the heart. */
  #weights: readonly number[] = []
  readonly #moves: MoveCheck
  readonly #handOvers = new HandOvers()
  /** By listener. */
  #portTakenSinceMs: ReadonlyMap<string, number> = new Map()

  constructor(options: Options) {
    this.#options = options
    this.#moves = new MoveCheck(options.identity.id)
  }

  /** Tells the heart that this node is ready, unless it has failed for good. */
  announce(): void {
    const { heart, replica } = this.#options
    // Otherwise a node that has just started would look faultless until its next report.
    this.reportFaults()
    if (this.proxyFailure === '' && replica.outdated === '') heart.send({ type: 'fit', fit: true, reason: '' })
  }

  /** Gives up all VIPs after a failure of the proxy. */
  fail(failure: Reason): void {
    const reason = textOf(failure)
    this.proxyFailure = failure
    this.#options.heart.send({ type: 'fit', fit: false, reason })
    this.#options.plane.activeActive.abandon()
    this.#options.log('error', `the proxy failed: ${reason}`)
  }

  /** Compares this node's health checks with those of the other nodes, and tells the heart. Call it once a second. */
  checkReports(document: EffectiveDocument, own: NodeReport, others: readonly NodeReport[]): void {
    const elsewhere = others.map((report) => report.members)
    this.#pools = document.pools
    this.#verdicts = own.members
    this.#unsteady.update([own, ...others], performance.now())
    this.unreachable = this.#reach.look(document, own.members, elsewhere, performance.now(), this.#unsteady)
    const staleMs = (1000 * own.members.length) / refreshedPerReport
    this.#refusals.update(document.pools, own.members, elsewhere, performance.now(), staleMs)
    this.reportFaults()
    this.#reportAccepted(own)
    this.#reportServiceState(own)
  }

  /** Tells the heart at once when a link to members fails or returns. Call it every `linksEveryMs`. */
  checkLinks(): void {
    if (this.#links.update(this.#pools, performance.now())) this.reportFaults()
  }

  /** Tells the heart what the data plane lacks, for the comparison with the other nodes. */
  reportFaults(): void {
    const { heart, replica, plane, reports } = this.#options
    const document = runningRevision(replica.state).effective
    const before = this.#services
    const services = (this.#services = before?.document === document ? before : { ...servicesOf(document), document })
    const isNewList = services !== before && !same(services.list, before?.list)
    const routedElsewhere = reports.others().map(({ bgp }) => bgp?.defaultRoutes)
    const faults = [
      ...listenerFaults(document, services, ...this.#failedListeners()),
      ...this.#unreachablePoolFaults(document, services),
      ...refusalFaults(document, services, this.#refusals.confirmed),
      ...plane.services
        .call('failedPools')
        .flat()
        .flatMap((failed) => failedPoolFaults(document, services, failed)),
      ...this.#moves.faults(services),
      ...defaultRouteFaults(document, services, plane.activeActive.defaultRoutes, routedElsewhere),
    ]
    const absence = plane.proxy.absence()
    if (absence !== undefined) faults.push({ kind: 'workers', reason: absence })
    const serialized = JSON.stringify(faults)
    if (serialized === this.#faults && !isNewList) return
    this.#faults = serialized
    heart.send({ type: 'faults', faults, ...(isNewList && { services: services.list }) })
    if (isNewList) this.#sendWeights(this.#use.weightsOf(services))
  }

  /** A pool that a link's failure explains is reported with that cause alone. */
  #unreachablePoolFaults(document: EffectiveDocument, services: Services): Fault[] {
    const elsewhere = this.#options.reports.others().map(({ members }) => members)
    const unlinked = unlinkedPools(this.#pools, this.#links.down, this.#verdicts, elsewhere)
    const explained = new Set(unlinked.map(({ name }) => name))
    const lost = new Map(
      [...this.#reach.lost].map(([vip, pools]) => [vip, pools.filter((pool) => !explained.has(pool))]),
    )
    return [...unlinkedPoolFaults(document, services, unlinked), ...poolFaults(document, services, lost)]
  }

  /** Tells the heart which listeners have accepted clients here. */
  #reportAccepted(own: NodeReport): void {
    const list = this.#services?.list
    if (list === undefined) return
    const listeners = this.#accepting.update(list, own)
    if (listeners.length > 0) this.#options.heart.send({ type: 'accepted', digest: list.digest, listeners })
  }

  /** Lets the heart tell whether this node serves anybody, in case it loses contact with the other nodes. */
  #reportServiceState(own: NodeReport): void {
    const services = this.#services
    if (services === undefined) return
    const { list, document } = services
    const downPools = poolFaults(document, services, new Map([['', [...this.#reach.deadEverywhere]]]))
    const state = { digest: list.digest, downPools, active: this.#active.update(list, own.listeners) }
    const serialized = JSON.stringify(state)
    if (serialized !== this.#serviceState) this.#options.heart.send({ type: 'service-state', ...state })
    this.#serviceState = serialized
  }

  /** Tells the heart which services are in use, and checks recent moves. Call it once a second. */
  reportUse(overview: ClusterOverview): void {
    if (this.#services === undefined) return
    const weights = this.#use.update(
      this.#services,
      overview,
      this.#options.heart.status?.comparison,
      this.#reach.deadEverywhere,
    )
    if (!same(weights, this.#weights)) this.#sendWeights(weights)
    this.#checkMoves(this.#services, overview)
  }

  #checkMoves(services: Services, { nodes }: ClusterOverview): void {
    const { identity, log, heart, replica, plane } = this.#options
    const nowMs = performance.now()
    this.#handOvers.update(replica.state, nowMs)
    const forcedBefore = this.#moves.forced
    const hasChanged = this.#moves.update({
      nowMs,
      services,
      reports: nodes.flatMap(({ report }) => report ?? []),
      comparison: heart.status?.comparison,
      isForced: (scope, atMs) => this.#handOvers.isForced(scope, atMs),
      retransmitsTotal: retransmitsTotal(),
      isSaturated: plane.proxy.workerLoads().some(({ saturatedSeconds }) => saturatedSeconds > 1),
      announce: (addresses) => {
        log('warn', 'clients have not arrived since the failover: announcing the VIPs again')
        heart.send({ type: 'announce-again', addresses })
      },
    })
    if (hasChanged) this.reportFaults()
    const detail = this.#moves.missingClients()
    this.troubles =
      detail === undefined
        ? []
        : [{ condition: 'clients-missing', object: identity.id, severity: 'critical', ...coded('detail', detail) }]
    if (!same(this.#moves.forced, forcedBefore)) heart.send({ type: 'forced', scopes: this.#moves.forced })
  }

  #sendWeights(weights: readonly number[]): void {
    this.#weights = weights
    this.#options.heart.send({ type: 'service-weights', digest: this.#services!.list.digest, weights })
  }

  /** Announces or withdraws the active-active VIPs. */
  checkActiveActive(): void {
    const { plane, log } = this.#options
    const { activeActive } = plane
    if (!this.#confirmed && !this.#confirming && activeActive.wanted) void this.confirm()
    activeActive.judge(this.fitness()).catch((error: Error) => log('error', `active-active VIPs: ${error.message}`))
  }

  async confirm(): Promise<void> {
    this.#confirming = true
    const { ok } = await this.#options.proposals.readBarrier()
    this.#confirming = false
    if (!ok || this.#confirmed) return
    this.#confirmed = true
    this.#neededRevision = this.#options.replica.state.revision
  }

  /** Whether an operator has told this node to serve its last configuration without a quorum. */
  #isOverridden(): boolean {
    return this.#options.heart.status?.serveAlone?.state === 'serving'
  }

  fitness(): Fitness {
    const { identity, replica, reports, plane, appliedRevision } = this.#options
    if (this.#options.heart.status?.behindIndex !== undefined) this.#neededRevision = replica.state.revision
    const isStale = appliedRevision() < this.#neededRevision && !this.#options.hasFailedToApply()
    const unfit =
      replica.outdatedReason ||
      this.proxyFailure ||
      (appliedRevision() === 0 ? nodeMessages.noConfiguration() : '') ||
      (this.#confirmed || this.#isOverridden() ? '' : nodeMessages.noQuorumSinceStart()) ||
      (isStale ? nodeMessages.catchingUp() : '')
    const others = reports.others()
    // Routers move other nodes' connections here at once, and their packets must be forwarded back from the start.
    const { voters, learners } = replica.state.membership
    const unheard = [...voters, ...learners].filter(
      ({ id, role }) => role === 'node' && id !== identity.id && !others.some((report) => report.id === id),
    )
    if (unfit === '' && unheard.length > 0 && performance.now() < startupGraceMs) {
      const reason = nodeMessages.awaitingReports({ names: allOf(unheard.map(({ id }) => id)) })
      return { unfit: reason, listeners: [], others, withdrawals: {} }
    }
    const withdrawals = this.#options.heart.status?.comparison?.withdrawals ?? {}
    const refused = plane.direct.errors().length === 0 ? [] : plane.direct.listeners()
    return { unfit, listeners: [...plane.listeners(), ...refused], others, withdrawals }
  }

  /** The listeners that cannot work here: their port stays taken, forwarding fails, or a feature such as the WAF is not ready. */
  #failedListeners(): [errors: Map<string, Reason>, failedAddresses: Map<string, readonly string[]>] {
    const { plane } = this.#options
    const nowMs = performance.now()
    const taken = plane.listeners().filter(({ errorCoded = '' }) => isPortTaken(errorCoded))
    this.#portTakenSinceMs = new Map(taken.map(({ name }) => [name, this.#portTakenSinceMs.get(name) ?? nowMs]))
    const errors = new Map<string, Reason>(plane.direct.errors().map(({ name, error }) => [name, error]))
    for (const failed of plane.services.call('failedListeners')) for (const [name, why] of failed) errors.set(name, why)
    const failedAddresses = new Map<string, readonly string[]>()
    for (const one of taken) {
      if (nowMs - this.#portTakenSinceMs.get(one.name)! <= portTakenMs) continue
      if (one.failedAddresses !== undefined && errors.has(one.name)) continue
      if (one.failedAddresses !== undefined) failedAddresses.set(one.name, one.failedAddresses)
      errors.set(one.name, messageAt(one, 'error'))
    }
    return [errors, failedAddresses]
  }
}
