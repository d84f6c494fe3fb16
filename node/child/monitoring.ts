/** What this node derives from the status reports: the cluster overview, traffic rates, history and alarms. */
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Alarms } from '../operations/alarms/alarms.ts'
import { DiskWatch } from '../operations/alarms/disk.ts'
import type { ClusterOverview, NodeReport } from '../api/contract/types.ts'
import { AuthorityService } from '../cluster/certificate-authority/service.ts'
import { failedShare } from '../cluster/failover/advantage.ts'
import { sealerOf } from '../traffic/certificates/seal.ts'
import type { History, HistoryRange } from '../observe/history/history.ts'
import { samplesOf } from '../observe/history/series.ts'
import { buildOverview, type OverviewInput, Rates, updateViews } from '../observe/overview.ts'
import { ServiceReporter } from '../observe/services.ts'
import { PoolViews } from '../observe/pool-views.ts'
import { inSlices } from '../base/slices/slices.ts'
import type { ServiceList } from '../base/ipc/services.ts'
import { EventFile } from '../observe/chart-events/event-file.ts'
import { ChartEvents } from '../observe/chart-events/events.ts'
import { withState } from '../observe/findings/state.ts'
import type { ClusterPlane } from './cluster-plane.ts'
import type { Parts } from './parts.ts'
import { servicesOf } from './placement/services.ts'
import { ProbeResults } from './probe-results.ts'
import type { Reconciler } from './reconciler.ts'
import { reportValidMs, startupGraceMs } from './reports.ts'

interface Options extends Pick<Parts, 'directory' | 'identity' | 'log' | 'heart' | 'replica' | 'reports'> {
  readonly history: History
  readonly reconciler: Pick<Reconciler, 'expansion'>
  readonly plane: Pick<ClusterPlane, 'certificates' | 'services'>
}

export class Monitoring {
  /** The cluster's state in the latest overview, for the metrics. */
  state: ClusterOverview['state']
  readonly disk: DiskWatch
  readonly alarms: Alarms
  readonly probeResults = new ProbeResults()
  readonly services = new ServiceReporter()
  readonly #options: Options
  readonly #history: History
  readonly #events = new ChartEvents()
  readonly #eventFile: EventFile
  readonly #rates = new Rates()
  readonly #views = new PoolViews(this.#rates)
  /** The services of a document, numbered when the status first needs them. */
  #services: { readonly document: OverviewInput['document']; readonly list: ServiceList } | undefined
  /** CPU time of the process at the last sample. */
  #cpu = { microseconds: 0, atMs: 0 }
  /** When this node last knew a leader, or was deliberately alone; monotonic. */
  #connectedMs = 0
  /** Set during `record`, so that history and alarms share one overview. */
  #recorded: ClusterOverview | undefined
  /** The overview that is being built in slices, and the one that starts after it. */
  #building: Promise<unknown> = Promise.resolve()
  #next: Promise<ClusterOverview> | undefined

  constructor(options: Options) {
    const { directory, identity, log, replica, reports } = options
    this.#options = options
    this.#history = options.history
    this.#eventFile = new EventFile(join(directory, 'history', 'events.json'), this.#events)
    this.disk = new DiskWatch(directory)
    this.alarms = new Alarms({
      nodeId: identity.id,
      directory,
      log,
      sealer: sealerOf(directory),
      state: () => replica.state,
      overview: () => this.#recorded ?? this.overview(false),
      clocks: () => options.plane.services.get(AuthorityService).comparableClocks(reports.clockOffsets()),
      told: () => void reports.publish(),
    })
  }

  /** The recorded series, with the events of each range. */
  readonly history = {
    open: async (nowEpochMs: number): Promise<void> => {
      await Promise.all([this.#history.open(nowEpochMs), this.#eventFile.load()])
    },
    close: async (): Promise<void> => {
      await this.#history.close()
      await this.#eventFile.close()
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
    return this.#build(this.#overviewInput(history))
  }

  /** Like `overview`, in short turns. The result is no older than the call; callers that wait together share it. */
  async overviewInSlices(history: boolean): Promise<ClusterOverview> {
    this.#next ??= this.#building.then(() => this.#buildInSlices())
    this.#building = this.#next.catch(() => undefined)
    const overview = await this.#next
    return history ? { ...overview, traffic: this.#rates.traffic(true) } : overview
  }

  async #buildInSlices(): Promise<ClusterOverview> {
    await nextTurn()
    this.#next = undefined
    const input = this.#overviewInput(false)
    const ranked = updateViews(input, this.#views)
    await nextTurn()
    await inSlices(this.#views.rebuild())
    // A call of `overview` may have given the views a newer document.
    const isCurrent = input.document === this.#options.reconciler.expansion.document
    return nextTurn(isCurrent ? this.#build(input, ranked) : this.overview(false))
  }

  #build(input: OverviewInput, ranked?: readonly NodeReport[]): ClusterOverview {
    const services = { list: () => this.#servicesOf(input.document), failedShare }
    const overview = withState(buildOverview(input, this.#views, ranked), input.document, input.heart, services)
    this.state = overview.state
    return { ...overview, events: this.#events.live(overview.atEpochMs) }
  }

  #servicesOf(document: OverviewInput['document']): ServiceList {
    if (this.#services?.document !== document) this.#services = { document, list: servicesOf(document).list }
    return this.#services.list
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
      if (!this.#options.replica.caughtUp) return
      const overview = await this.overviewInSlices(false)
      this.#sample(own, overview)
      useOverview(overview)
      await nextTurn()
      this.#recorded = overview
      this.alarms.tick()
      this.#options.plane.services.call('useOverview', overview, () => this.alarms.view().present)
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
    if (overview.leader !== '' || overview.pair?.state === 'alone' || overview.serveAlone?.state === 'serving')
      this.#connectedMs = atMs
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
