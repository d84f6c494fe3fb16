/** What this node derives from the status reports: the cluster overview, traffic rates, history and alarms. */
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { BudgetService } from '../services/budget/service.ts'
import { Alarms } from '../operations/alarms/alarms.ts'
import { DiskWatch } from '../operations/alarms/disk.ts'
import type { ClusterOverview, NodeReport } from '../api/contract/types.ts'
import { AuthorityService } from '../cluster/certificate-authority/service.ts'
import { failedShare } from '../cluster/failover/advantage.ts'
import { completesWithin } from '../base/disk/deadline.ts'
import { sealerOf } from '../traffic/certificates/seal.ts'
import type { History, HistoryRange } from '../observe/history/history.ts'
import { samplesOf } from '../observe/history/series.ts'
import { buildOverview, type OverviewInput, Rates, updateViews } from '../observe/overview/overview.ts'
import { ServiceReporter } from '../observe/rates/services.ts'
import { PoolViews } from '../observe/overview/pool-views.ts'
import { inSlices } from '../base/slices/slices.ts'
import { atOnce, type Steps } from '../base/slices/steps.ts'
import { EventFile } from '../observe/chart-events/event-file.ts'
import { ChartEvents } from '../observe/chart-events/events.ts'
import { type Assessment, assessSteps } from '../observe/findings/assess.ts'
import type { Evidence } from '../observe/findings/finding.ts'
import { ThresholdWatch } from '../observe/findings/thresholds.ts'
import { ExpiryService } from '../services/expiry/service.ts'
import type { ClusterPlane } from './cluster-plane.ts'
import { oldestPeer } from '../state/level.ts'
import type { Parts } from './parts.ts'
import { runsPreviousRelease } from './old-level.ts'
import { servicesOf } from './placement/services.ts'
import { ProbeResults } from './probe-results.ts'
import type { Reconciler } from './reconciler.ts'
import { reportValidMs, startupGraceMs } from './reports.ts'
import { unreadableSecretFinder } from '../traffic/certificates/unreadable-secrets.ts'

interface Options extends Pick<Parts, 'directory' | 'identity' | 'log' | 'heart' | 'replica' | 'reports'> {
  readonly history: History
  readonly reconciler: Pick<Reconciler, 'expansion'>
  readonly plane: Pick<ClusterPlane, 'certificates' | 'services' | 'peers'>
}

/** A disk that stalls must not delay a stop for longer. */
const saveWithinMs = 2000

export class Monitoring {
  /** The cluster's state and findings in the latest overview, for the metrics. */
  state: ClusterOverview['state']
  findings: Pick<ClusterOverview, 'findings' | 'findingCounts'> = {}
  readonly disk: DiskWatch
  readonly alarms: Alarms
  readonly probeResults = new ProbeResults()
  readonly services = new ServiceReporter()
  readonly #options: Options
  readonly #history: History
  readonly #events = new ChartEvents()
  readonly #eventFile: EventFile
  readonly #thresholds = new ThresholdWatch((condition, object): boolean => this.alarms.isRaised(condition, object))
  readonly #findUnreadableSecrets: ReturnType<typeof unreadableSecretFinder>
  readonly #rates = new Rates()
  readonly #views = new PoolViews(this.#rates)
  /** The services of a document, numbered when the status first needs them. */
  #clocks: ReadonlyMap<string, number> = new Map()
  /** CPU time of the process at the last sample. */
  #cpu = { microseconds: 0, atMs: 0 }
  /** When this node last knew a leader, or was deliberately alone; monotonic. */
  #connectedMs = 0
  /** Set during `record`, so that history and alarms share one overview. */
  #recorded: Assessment | undefined
  /** The overview that is being built in slices, and the one that starts after it. */
  #building: Promise<unknown> = Promise.resolve()
  #next: Promise<Assessment> | undefined

  constructor(options: Options) {
    const { directory, identity, log, replica, reports } = options
    this.#options = options
    this.#history = options.history
    this.#eventFile = new EventFile(join(directory, 'history', 'events.json'), this.#events)
    const sealer = sealerOf(directory)
    this.#findUnreadableSecrets = unreadableSecretFinder(sealer)
    this.disk = new DiskWatch(directory)
    this.alarms = new Alarms({
      nodeId: identity.id,
      directory,
      peers: options.plane.peers,
      log,
      sealer,
      budgets: options.plane.services.get(BudgetService).budgets,
      state: () => replica.state,
      assessment: () => this.#recorded ?? atOnce(this.#build(this.#overviewInput(false))),
      told: () => void reports.publish(),
    })
    options.plane.services.get(ExpiryService).addSource(() => this.alarms.dependencies())
  }

  /** The recorded series, with the events of each range. */
  readonly history = {
    open: async (nowEpochMs: number): Promise<void> => {
      await Promise.all([this.#history.open(nowEpochMs), this.#eventFile.load()])
    },
    close: async (): Promise<void> => {
      await this.#history.close()
      await this.#eventFile.close()
      await completesWithin(this.alarms.save(), saveWithinMs)
    },
    has: (series: string): boolean => this.#history.has(series),
    read: async (...query: Parameters<History['read']>): Promise<HistoryRange> => {
      const [series, , untilEpochMs, nowEpochMs] = query
      const range = await this.#history.read(...query)
      return { ...range, events: this.#events.between(series, range.fromEpochMs, untilEpochMs ?? nowEpochMs) }
    },
  }

  /** `history`: with the last five minutes of traffic. */
  overview(history: boolean): ClusterOverview {
    return atOnce(this.#build(this.#overviewInput(history))).overview
  }

  /** Like `overview`, in short turns. The result is no older than the call; callers that wait together share it. */
  async overviewInSlices(history: boolean): Promise<ClusterOverview> {
    const { overview } = await this.assessment()
    return history ? { ...overview, traffic: this.#rates.traffic(true) } : overview
  }

  /** That overview with all its findings. */
  assessment(): Promise<Assessment> {
    this.#next ??= this.#building.then(() => this.#buildInSlices())
    this.#building = this.#next.catch(() => undefined)
    return this.#next
  }

  async #buildInSlices(): Promise<Assessment> {
    await nextTurn()
    this.#next = undefined
    const input = this.#overviewInput(false)
    const ranked = updateViews(input, this.#views)
    await nextTurn()
    await inSlices(this.#views.rebuild())
    // A call of `overview` may have given the views a newer document.
    const isCurrent = input.document === this.#options.reconciler.expansion.document
    return nextTurn(await inSlices(isCurrent ? this.#build(input, ranked) : this.#build(this.#overviewInput(false))))
  }

  /** The overview is built at once, so that the steps read nothing that changes. */
  #build(input: OverviewInput, ranked?: readonly NodeReport[]): Steps<Assessment> {
    const { plane, replica } = this.#options
    const below = (level: number): string[] | undefined =>
      input.heart?.consensus.peers.flatMap(({ peer, versions }) =>
        versions && versions.commandLevel < level ? peer.id : [],
      )
    return this.#assess({
      overview: { ...buildOverview(input, this.#views, ranked), events: this.#events.live(input.atEpochMs) },
      document: input.document,
      measured: input.heart,
      isPassive: this.#options.replica.state.isPassive,
      services: { all: () => servicesOf(input.document).all, failedShare },
      outdated: below(replica.state.level),
      refused: below(oldestPeer.commandLevel),
      isUpgradeUnfinished:
        replica.isCurrent &&
        replica.state.level < oldestPeer.commandLevel &&
        input.heart?.consensus.peers.some(runsPreviousRelease),
      clocks: this.#clocks,
      certificates: plane.certificates.served,
      uncoveredHosts: plane.certificates.uncovered.byListener,
      dependencies: plane.services.get(ExpiryService).entries(),
      exceeded: this.#thresholds.exceeded,
      advisories: plane.services.call('advisories').flat(),
    })
  }

  *#assess(evidence: Evidence): Steps<Assessment> {
    const unreadableSecrets = yield* this.#findUnreadableSecrets(this.#options.replica.state.document)
    const assessment = yield* assessSteps({ ...evidence, unreadableSecrets })
    this.state = assessment.overview.state
    this.findings = assessment.overview
    return assessment
  }

  #overviewInput(history: boolean): OverviewInput {
    const { identity, heart, replica, reports, reconciler, plane } = this.#options
    return {
      self: identity.id,
      clusterId: identity.clusterId,
      atEpochMs: Date.now(),
      revision: replica.state.revision,
      ...reconciler.expansion,
      heart: heart.status,
      reports: reports.fresh(),
      rates: this.#rates,
      expiring: plane.certificates.expiring,
      history,
    }
  }

  /** Updates the traffic rates and the disk usage. Call every second. */
  measure(): void {
    const { replica, reports } = this.#options
    const sharedVips = replica.state.document.vips
      .filter(({ mode }) => mode === 'active-active')
      .map(({ name }) => name)
    this.#rates.add(Date.now(), reports.fresh(), performance.now(), sharedVips)
    this.disk.look()
  }

  /** Adds to the history and evaluates alarms. Call every second. Never rejects, so that clients are still served. */
  async record(own: NodeReport, useOverview: (overview: ClusterOverview) => void): Promise<void> {
    try {
      const { replica, plane, reports } = this.#options
      if (!replica.caughtUp) return
      this.#clocks = plane.services.get(AuthorityService).comparableClocks(reports.clockOffsets())
      const assessment = await this.assessment()
      const { overview } = assessment
      this.#sample(own, overview)
      useOverview(overview)
      await nextTurn()
      this.#recorded = assessment
      this.#thresholds.sample(assessment, performance.now())
      this.alarms.tick()
      plane.services.call(
        'useOverview',
        overview,
        () => this.alarms.view().present,
        () => this.alarms.criticalPeriods(),
      )
    } catch (error) {
      this.#options.log('error', `history or alarms: ${(error as Error).message}`, { stack: (error as Error).stack })
    }
    this.#recorded = undefined
  }

  #sample(own: NodeReport, overview: ClusterOverview): void {
    const [{ user, system }, atMs] = [process.cpuUsage(), performance.now()]
    const before = this.#cpu
    this.#cpu = { microseconds: user + system, atMs }
    // Traffic would appear to be zero until every node has reported twice.
    if (atMs < startupGraceMs) return
    const processors = (user + system - before.microseconds) / 1000 / (atMs - before.atMs)
    const isAlone = overview.pair?.state === 'alone' || overview.dynamicQuorum?.state === 'alone'
    if (overview.leader !== '' || isAlone || overview.serveAlone?.state === 'serving') this.#connectedMs = atMs
    const isCutOff = atMs - this.#connectedMs > reportValidMs
    const leaseMs = this.#options.heart.status?.consensus.leaseRemainingMs ?? 0
    if (!isCutOff) this.#events.observe(overview)
    this.#eventFile.saveSoon(atMs)
    const recorded = this.#history.pools()
    // An idle pool gets no new series.
    const pools = overview.pools.filter(
      ({ name, requestsPerSecond, active, shedPerSecond = 0 }) =>
        requestsPerSecond + active + shedPerSecond > 0 || recorded.has(name),
    )
    this.#history.add(Date.now(), samplesOf({ ...overview, pools }, own, leaseMs, processors, isCutOff))
  }
}
