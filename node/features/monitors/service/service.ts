/** Schedules the monitors that this node runs, shares their results with the other nodes, and stores the totals. */
import { hash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { Check } from 'typebox/schema'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { coded, messageAt } from '../../../../messages/message.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import { effectiveMonitors } from './disabled-targets.ts'
import type { ClusterServiceContext, MonitorState, Service } from '../../../services/context.ts'
import { MonitorResult, type MonitorView } from '../api-schemas.ts'
import type { Monitor } from '../schema.ts'
import { destinationOf } from './destination.ts'
import { Ledger } from './ledger.ts'
import { monitorMetrics } from './metrics.ts'
import { privateAnchors } from './private-trust.ts'
import { runMonitor } from './run.ts'
import { holds, runnerOf, wildcardRunnerOf } from './runner.ts'
import { targetsMaintenance } from './maintenance.ts'
import { monitoredVip } from '../../../config/schema/monitored-vip.ts'
import { runningRevision } from '../../../state/passive.ts'
import { wildcardOf } from '../../../config/values/listener-address.ts'

const maxConcurrentRuns = 32
const maxStartsPerSecond = 20
const storeEveryMs = 60_000
/** A node that had no leader for longer was cut off. After a mere failover, it must store before the restarted node. */
const maxElectionMs = 3000
/** Lets new listeners open, and a node that has just started learn of the others. */
const settleMs = 3000

interface Entry {
  monitor: Monitor
  /** Identifies the settings, so that a result of other settings is not counted. */
  digest: string
  /** On the monotonic clock. */
  dueMs: number
  last: MonitorResult | null
  failures: number
}

/** How long a result stands for the service's state. Beyond that, the time counts as not measured. */
const validityMs = ({ interval, timeout }: Monitor): number => durationMs(interval) + durationMs(timeout) + 2000
/** A monitor that replaces one with the same requests is taken for a rename. */
const subjectOf = ({ url, listener, steps }: Monitor): string =>
  hash('sha256', JSON.stringify([url, listener, steps.map(({ method, path }) => [method, path])])).slice(0, 12)
const isResult = (value: unknown): value is MonitorResult => Check(MonitorResult, value)

export class MonitorService implements Service {
  readonly #context: ClusterServiceContext
  readonly #now: () => number
  readonly #ledger: Ledger
  readonly #stopped = new AbortController()
  /** By digest. */
  readonly #running = new Map<string, Promise<MonitorResult>>()
  #document: EffectiveDocument | undefined
  #entries = new Map<string, Entry>()
  #storeAtMs = 0
  #hasLeader = true
  #leaderLostMs = 0

  /** @param now a monotonic clock, in milliseconds */
  constructor(context: ClusterServiceContext, now: () => number = () => performance.now()) {
    this.#context = context
    this.#now = now
    this.#ledger = new Ledger(() => context.cluster.state().records('monitors'))
    context.peers.listen('monitor-result', (_from, body) => {
      const { digest, result } = body as Record<string, unknown>
      if (isResult(result)) this.#record(digest, result)
    })
    context.peers.listen('monitor-run', async (_from, body) => {
      const { digest, runner } = body as Record<string, unknown>
      if (runner !== context.nodeId) return undefined
      // This node may be about to apply the change that the caller has just made.
      if (this.#withDigest(digest) === undefined) await delay(1000)
      const entry = this.#withDigest(digest)
      return entry && this.#run(entry)
    })
  }

  everySecond(): void {
    const { cluster, nodeId } = this.#context
    const nowMs = this.#now()
    if (cluster.isStopping()) return
    if (nowMs >= this.#storeAtMs) void this.#store()
    const due = [...this.#current().values()].filter(
      ({ monitor, digest, dueMs }) =>
        monitor.enabled && dueMs <= nowMs && !this.#running.has(digest) && this.#runnerOf(monitor) === nodeId,
    )
    for (const entry of due.sort((a, b) => a.dueMs - b.dueMs).slice(0, maxStartsPerSecond)) void this.#run(entry)
  }

  /** A node that was cut off saw failures that clients did not. It tests again, and lets the others store first. */
  useVips(_vips: unknown, hasLeader: boolean): void {
    if (hasLeader && !this.#hasLeader) {
      if (this.#now() - this.#leaderLostMs > maxElectionMs) this.#storeAtMs = this.#now() + storeEveryMs * 1.5
      for (const entry of this.#entries.values()) if (entry.failures > 0) entry.dueMs = this.#now()
    }
    if (!hasLeader && this.#hasLeader) this.#leaderLostMs = this.#now()
    this.#hasLeader = hasLeader
  }

  /** Takes a monitor of the current document. Undefined: its node is busy or did not respond. */
  async runNow(monitor: Monitor): Promise<MonitorResult | undefined> {
    const entry = this.#current().get(monitor.name)!
    const runner = this.#runnerOf(monitor)
    if (runner === this.#context.nodeId) return this.#run(entry)
    const limitMs = durationMs(monitor.timeout) + 3000
    const { byNode } = await this.#context.peers.query('monitor-run', { digest: entry.digest, runner }, limitMs, [
      runner,
    ])
    const result = byNode.get(runner)
    return isResult(result) ? result : undefined
  }

  view(monitor: Monitor): MonitorView {
    const { name, url, enabled, target } = this.#current().get(monitor.name)?.monitor ?? monitor
    const last = this.#current().get(name)?.last ?? null
    const recent = last !== null && Date.now() - last.atEpochMs <= 2 * validityMs(monitor) ? last.state : 'unknown'
    return {
      name,
      url,
      state: enabled ? recent : 'paused',
      last,
      availability: this.#ledger.availability(name, Number.parseFloat(target), Date.now()),
    }
  }

  monitors(): MonitorState[] {
    return [...this.#current().values()]
      .filter(({ monitor }) => monitor.enabled)
      .map((entry) => {
        const { monitor, digest, last, failures } = entry
        return {
          id: digest,
          name: monitor.name,
          listener: monitor.listener,
          host: URL.parse(monitor.url)?.hostname ?? '',
          isPassing: last !== null && failures === 0,
          failures,
          fall: monitor.fall,
          cause: last === null ? '' : messageAt(last, 'detail'),
          runWithin: (ms) => void (entry.dueMs = Math.min(entry.dueMs, this.#now() + ms)),
        }
      })
  }

  troubles(): NodeTrouble[] {
    return [...this.#current().values()].flatMap(({ monitor, last, failures }): NodeTrouble[] => {
      if (last === null || (failures < monitor.fall && last.state !== 'warning')) return []
      const severity = last.state === 'warning' ? 'warning' : 'critical'
      const host = URL.parse(monitor.url)?.hostname
      const sites = host ? [host] : []
      return [
        {
          condition: 'monitor-failing',
          object: monitor.name,
          severity,
          sites,
          ...coded('detail', messageAt(last, 'detail')),
        },
      ]
    })
  }

  metrics(page: Page): void {
    const views = [...this.#current().values()].map(({ monitor }) => this.view(monitor))
    if (views.length > 0) monitorMetrics(page, views)
  }

  stop(): void {
    this.#stopped.abort()
  }

  /** The entries of the current document. A changed monitor runs again soon, and keeps its alarm until then. */
  #current(): ReadonlyMap<string, Entry> {
    const state = this.#context.cluster.state()
    if (runningRevision(state).effective === this.#document) return this.#entries
    this.#document = runningRevision(state).effective
    const entries = effectiveMonitors(state.active.expanded).map((configured): [string, Entry] => {
      // A paused monitor keeps its availability records.
      const monitor = state.isPassive ? { ...configured, enabled: false } : configured
      const digest = hash('sha256', JSON.stringify(monitor), 'base64')
      const old = monitor.enabled ? this.#entries.get(monitor.name) : undefined
      const dueMs = old?.digest === digest ? old.dueMs : this.#now() + settleMs
      return [monitor.name, { last: null, failures: 0, ...old, monitor, digest, dueMs }]
    })
    this.#entries = new Map(entries)
    return this.#entries
  }

  #withDigest(digest: unknown): Entry | undefined {
    return [...this.#current().values()].find((entry) => entry.digest === digest)
  }

  #vipOf({ listener, url }: Monitor): string | undefined {
    const document = this.#context.cluster.state().active.expanded
    const own = document.listeners.find(({ name }) => name === listener)
    const parsed = URL.parse(url)
    return own && parsed ? monitoredVip(document, own, parsed)?.name : undefined
  }

  #runnerOf(monitor: Monitor): string {
    const { listeners } = this.#context.cluster.state().active.expanded
    const own = listeners.find(({ name }) => name === monitor.listener)
    const choose = wildcardOf(own ?? {}) === undefined ? runnerOf : wildcardRunnerOf
    return choose(this.#context.reports(), this.#vipOf(monitor)) ?? this.#context.nodeId
  }

  /** Joins a run in progress. Undefined: too many others are running. */
  #run({ monitor, digest }: Entry): Promise<MonitorResult> | undefined {
    if (!this.#running.has(digest) && this.#running.size < maxConcurrentRuns)
      this.#running.set(
        digest,
        this.#execute(monitor, digest).finally(() => this.#running.delete(digest)),
      )
    return this.#running.get(digest)
  }

  async #execute(monitor: Monitor, digest: string): Promise<MonitorResult> {
    const { cluster, nodeId: node, sealer, peers } = this.#context
    const { active, membership } = cluster.state()
    const document = active.expanded
    const hosts = [...membership.voters, ...membership.learners].flatMap(
      ({ address }) => parseHostPort(address)?.host ?? [],
    )
    const vip = this.#vipOf(monitor)
    const holders = this.#context.reports().filter((report) => holds(report, vip))
    const onHolder = holders.some(({ id }) => id === node)
    const atEpochMs = Date.now()
    const outcome = await runMonitor(monitor, {
      destination: (url) => destinationOf(url, monitor, document, hosts, holders.length === 0),
      anchors: (url) => privateAnchors(url, monitor, cluster.state()),
      authority(name) {
        const stored = cluster.state().certificate(name)
        return stored?.kind === 'authority' ? stored.certificates : undefined
      },
      openSecret: (sealed) => openPassword(sealed, sealer, 'monitor-secret'),
      signal: this.#stopped.signal,
      probeMark: cluster.probeMark,
      isInMaintenance: targetsMaintenance(document, monitor),
    })
    const result = { ...outcome, node, onHolder, atEpochMs }
    if (!this.#stopped.signal.aborted) {
      this.#record(digest, result)
      peers.broadcast('monitor-result', { digest, result })
    }
    return result
  }

  #record(digest: unknown, result: MonitorResult): void {
    const entry = this.#withDigest(digest)
    if (entry?.monitor.enabled !== true) return
    const { monitor, last } = entry
    if (last !== null && last.state !== 'maintenance') {
      const untilMs = Math.min(result.atEpochMs, last.atEpochMs + validityMs(monitor))
      this.#ledger.add(monitor.name, last.atEpochMs, untilMs, last.state !== 'failed')
    }
    entry.last = result
    entry.failures = result.state === 'failed' ? entry.failures + 1 : 0
    entry.dueMs = this.#now() + durationMs(monitor.interval) - result.durationMs
  }

  /** Every node stores what it has, because the leader may have missed results. A refused write is repeated later. */
  async #store(): Promise<void> {
    const { cluster, log } = this.#context
    if (!this.#hasLeader || !cluster.isCurrent()) return
    this.#storeAtMs = this.#now() + storeEveryMs
    const writes = this.#ledger.writes(
      new Map([...this.#current()].map(([name, { monitor }]) => [name, subjectOf(monitor)])),
    )
    if (writes.length === 0) return
    await cluster
      .submit({ kind: 'records', actor: cluster.systemActor, table: 'monitors', writes })
      .catch((error: Error) => log('error', `the results of monitors were not stored: ${error.message}`))
  }
}
