/** Applies the replicated configuration to the heart and the data plane, one revision at a time. */
import { setImmediate as turn } from 'node:timers/promises'
import { nodeMessages } from '../../messages/en/node.ts'
import { causeOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { poolsToCheck } from '../traffic/health/probe/udp-pools.ts'
import type { EffectiveDocument } from '../config/schema/document.ts'
import type { Expansion } from '../traffic/discovery/expand.ts'
import { forProxy } from '../traffic/forward/shared/listeners.ts'
import type { ApplyReport } from '../traffic/proxy/control/proxy.ts'
import { isLoopback } from '../config/values/address.ts'
import type { ClusterPlane } from './cluster-plane.ts'
import type { FailoverSettings } from './failover-settings.ts'
import type { Parts } from './parts.ts'
import type { Readiness } from './readiness.ts'
import type { PersistenceNames } from '../config/change/persistence-names.ts'
import { persistenceNamesOf } from '../state/persistence-names.ts'
import { runningRevision } from '../state/passive.ts'

interface Options extends Pick<Parts, 'log' | 'heart' | 'replica'> {
  readonly plane: Omit<ClusterPlane, 'sessions' | 'dns' | 'memberQuestion' | 'keyPair'>
  readonly settings: FailoverSettings
  readonly readiness: Pick<Readiness, 'announce' | 'confirm' | 'fitness'>
  isStopping(): boolean
  /** Resolves when the ports of the document may be opened. */
  beforeListening?(document: EffectiveDocument): Promise<void>
  /** A queued step has ended, successfully or not. */
  onSettled(): void
}

/** A status report lists all members. With more than these, a change by discovery waits for the next regular report. */
const promptReportMembers = 256

export class Reconciler {
  /** The revision that the proxy serves; 0 before the first. */
  appliedRevision = 0
  #failure: Reason = ''
  readonly #options: Options
  #queue: Promise<void> = Promise.resolve()
  #isMemberRefreshQueued = false
  /** The last revision whose application has ended, successfully or not. */
  #settledRevision = -1
  #served: EffectiveDocument | undefined
  /** The running document that was queued last. */
  #queued: EffectiveDocument | undefined
  /** What was queued with it. */
  #names: PersistenceNames | undefined
  #loggedFailures = new Set<string>()
  /** VIP addresses that the heart holds in bind mode. */
  #boundVips: readonly string[] = []

  constructor(options: Options) {
    this.#options = options
  }

  /** Why the newest revision could not be loaded or applied, or empty. */
  get failure(): Reason {
    return this.#failure || (this.#options.replica.state.loadFailure ?? '')
  }

  /** The document with its discovered members. */
  get expansion(): Expansion {
    const { state } = this.#options.replica
    return this.#options.plane.members.view(runningRevision(state).effective, state.discovery)
  }

  /** Queues the current revision. */
  reconcile(): void {
    const { replica, settings, log } = this.#options
    const { loadedRevision: revision } = replica.state
    const document = (this.#queued = runningRevision(replica.state).effective)
    const names = (this.#names = persistenceNamesOf(replica.state))
    if (replica.state.loadFailure !== undefined) log('error', replica.state.loadFailure.text)
    this.watchNames()
    settings.sendDynamicQuorum(replica.state)
    this.#enqueue(
      () => this.#apply(revision, document, names),
      (error) => {
        // A committed revision stays committed: the previous one keeps serving, and the node reports the failure.
        this.#failure = nodeMessages.revisionNotApplied({ revision, reason: causeOf(error) })
        log('error', this.#failure.text, { stack: error.stack })
        this.#settledRevision = revision
      },
    )
    this.reportServed()
  }

  /** Applies the revision again if one of its downloaded access lists has changed, or its persistence names. */
  stateChanged(): void {
    const { state } = this.#options.replica
    const hasLists = state.document.listSources !== undefined && this.#queued !== undefined
    // A restore can bring names without a revision.
    const hasNewNames = this.#names !== undefined && this.#names !== persistenceNamesOf(state)
    if ((hasLists && this.#queued !== runningRevision(state).effective) || hasNewNames) this.reconcile()
    else this.reportServed()
  }

  /** Tells the heart when the data plane serves the state as it is now. */
  reportServed(): void {
    const { loadedRevision: revision, appliedIndex: index } = this.#options.replica.state
    void this.#queue.then(
      () => this.#settledRevision >= revision && this.#options.heart.send({ type: 'served', index }),
    )
  }

  /** Queues changed discovery results for the revision that is applied already. */
  refreshMembers(): void {
    if (this.#isMemberRefreshQueued) return
    this.#isMemberRefreshQueued = true
    this.#enqueue(
      () => this.#applyMembers(),
      ({ message, stack }) => this.#options.log('error', `discovered members were not applied: ${message}`, { stack }),
      () => {
        const members = this.expansion.document.pools.reduce((sum, pool) => sum + pool.members.length, 0)
        if (members <= promptReportMembers) this.#options.onSettled()
      },
    )
  }

  /** The leader resolves the members' DNS names and runs the discovery sources for all nodes. */
  watchNames(): void {
    const { heart, replica, plane, isStopping } = this.#options
    plane.discover(
      heart.isLeader && replica.isCurrent && !isStopping() ? runningRevision(replica.state).effective : undefined,
    )
  }

  /** Listens on exactly these bind-mode VIPs, and replies to the heart's request `id`. */
  async hold(id: number, addresses: readonly string[]): Promise<void> {
    const { heart, replica, plane } = this.#options
    this.#boundVips = addresses
    try {
      const report = await plane.proxy.setHeld(this.#heldAddresses(runningRevision(replica.state).effective))
      await plane.services.wait('setHeld', this.#heldAddresses(runningRevision(replica.state).effective))
      this.#logFailures(report.failures, report.revision)
      // One unavailable port degrades this node; it does not take the VIP from the other listeners.
      heart.send({ type: 'listening', id, error: '' })
    } catch (error) {
      heart.send({ type: 'listening', id, error: (error as Error).message })
    }
  }

  /** Each step waits for a turn of the event loop, so that the author of the change gets the response first. */
  #enqueue(step: () => Promise<void>, onError: (error: Error) => void, onSettled = this.#options.onSettled): void {
    this.#queue = this.#queue
      .then(() => turn())
      .then(step)
      .catch(onError)
      .then(onSettled)
  }

  async #apply(revision: number, document: EffectiveDocument, names: PersistenceNames): Promise<void> {
    const { heart, replica, plane, settings, readiness } = this.#options
    await this.#options.beforeListening?.(document)
    if (revision !== replica.state.loadedRevision) return // A newer one is queued behind.
    const { discovery, appliedIndex } = replica.state
    await plane.activeActive.release(document)
    settings.send(document)
    // Certificates first, so that no listener starts without those that it names.
    await plane.certificates.feed(replica.state)
    const expanded = plane.members.update(document, discovery)
    const hasBoundVips = document.vips.some((vip) => isLoopback(vip.address))
    // Until it is told otherwise the proxy listens on every VIP, and no fence guards those in bind mode.
    if (hasBoundVips) await plane.proxy.setHeld(this.#heldAddresses(this.#served ?? document))
    const report = await plane.proxy.apply(revision, forProxy(expanded), names)
    this.#served = document
    plane.carriedHealth.follow(expanded)
    await plane.forwarding.apply(document)
    await plane.services.wait('listen', document, this.#heldAddresses(document))
    if (hasBoundVips) await plane.proxy.setHeld(this.#heldAddresses(document))
    await this.#applyHealthChecks(revision, document, expanded)
    this.appliedRevision = report.revision
    this.#logFailures(report.failures, revision)
    this.#failure = ''
    this.#settledRevision = revision
    heart.send({ type: 'served', index: appliedIndex })
    readiness.announce()
    // The heart replies after it has processed the VIPs above, so it has released those that are now active-active.
    if (document.vips.some(({ mode }) => mode === 'active-active')) await readiness.confirm()
    await plane.activeActive.configure(document, readiness.fitness())
  }

  async #applyMembers(): Promise<void> {
    const { replica, plane, isStopping } = this.#options
    this.#isMemberRefreshQueued = false
    const { loadedRevision: revision, discovery } = replica.state
    const document = runningRevision(replica.state).effective
    // A newer revision is queued behind, and expands the names itself.
    if (revision !== this.appliedRevision || isStopping()) return
    // So is a refreshed list.
    if (document.listSources && this.#served?.accessLists !== document.accessLists) return
    const expanded = plane.members.update(document, discovery)
    await plane.proxy.applyMembers(forProxy(expanded))
    plane.carriedHealth.follow(expanded)
    await this.#applyHealthChecks(revision, document, expanded)
  }

  /** Configures the health checks, and then what follows their results. */
  async #applyHealthChecks(revision: number, document: EffectiveDocument, expanded: EffectiveDocument): Promise<void> {
    const { plane } = this.#options
    plane.vipChecks.configure(expanded)
    plane.health.configure(poolsToCheck(expanded), plane.vipChecks.pools)
    await plane.health.configured()
    const healthOf = plane.health.healthOf.bind(plane.health)
    plane.services.call('usePools', { revision, document, pools: expanded.pools, healthOf, health: plane.health })
    await plane.direct.apply(expanded)
  }

  #logFailures(failures: ApplyReport['failures'], revision: number): void {
    const before = this.#loggedFailures
    this.#loggedFailures = new Set(
      failures.map(({ listener, error }) => `listener ${listener} does not listen: ${error}`),
    )
    for (const text of this.#loggedFailures) if (!before.has(text)) this.#options.log('error', text, { revision })
  }

  /** Kernel-mode VIPs are always listened on (the fence guards them); bind-mode ones only while held. */
  #heldAddresses(document: EffectiveDocument): string[] {
    const kernel = document.vips.filter((vip) => !isLoopback(vip.address)).map((vip) => vip.address)
    return [...kernel, ...this.#boundVips]
  }
}
