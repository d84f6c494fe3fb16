/** Finds pools and listeners with a high error rate or high latency, from the cluster's traffic statistics. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { clauses } from '../../../messages/en/common.ts'
import { coded } from '../../../messages/message.ts'
import { type AlarmThresholds, thresholdDefaults } from '../../config/schema/alarm-thresholds.ts'
import type { ConfigurationDocument, Pool } from '../../config/schema/document.ts'
import type { ClusterOverview, PoolView, ServiceView } from '../schemas.ts'
import { allPoolsOfListener } from '../serving-pools.ts'
import type { Condition } from './catalogue.ts'
import { type Finding, isPoolEmpty } from '../../operations/alarms/findings.ts'

const windowMs = 60_000
/** The request and error rates in the cluster overview are averages over this period. */
const averagedMs = 5000
/** An error-rate alarm needs at least this many errors in the last minute, or `minRequests` if that is lower. */
const minErrors = 5
/** An active alarm lasts until the value falls below this share of its threshold. */
const holdShare = { errors: 0.5, latency: 0.8 } as const

/** The requests and errors of one service in the last minute. */
class Window {
  ignoreUntilMs = -Infinity
  /** Flat triples of time, requests and errors, oldest first. Objects would take four times the memory. */
  readonly #samples: number[] = []

  get isEmpty(): boolean {
    return this.#samples.length === 0
  }

  add(atMs: number, requests: number, errors: number): void {
    this.#samples.push(atMs, requests, errors)
  }

  dropUntil(untilMs: number): void {
    while (!this.isEmpty && this.#samples[0]! <= untilMs) this.#samples.splice(0, 3)
  }

  sum(of: 'requests' | 'errors'): number {
    let sum = 0
    for (let at = of === 'requests' ? 1 : 2; at < this.#samples.length; at += 3) sum += this.#samples[at]!
    return sum
  }
}

interface Service {
  readonly kind: 'pool' | 'listener'
  readonly name: string
  readonly thresholds: AlarmThresholds | undefined
  readonly view: ServiceView
  /** Whether the errors have a known cause: a pool that has no healthy members or is in maintenance. */
  readonly isOutage: boolean
}

/** The problems of one pool or listener whose error rate or latency exceeds its threshold. */
interface Excess {
  readonly errors?: Finding | undefined
  readonly latency?: Finding | undefined
}

type IsActive = (condition: Condition, object: string) => boolean

export class TrafficWatch {
  /** The last minute's samples, by pool or listener name. Idle pools and listeners have no entry. */
  readonly #windows = { pool: new Map<string, Window>(), listener: new Map<string, Window>() }
  #pools: readonly Pool[] = []
  #poolSettings = new Map<string, Pool>()
  #checkedMs: number | undefined

  /** Samples the traffic and returns the exceeded thresholds. Call it at least every 5 s, with a monotonic `nowMs`. */
  look(
    overview: ClusterOverview,
    document: Pick<ConfigurationDocument, 'pools' | 'listeners' | 'maps'>,
    nowMs: number,
    isActive: IsActive,
  ): Finding[] {
    const seconds = Math.min(averagedMs, nowMs - (this.#checkedMs ?? nowMs)) / 1000
    this.#checkedMs = nowMs
    for (const windows of Object.values(this.#windows)) {
      windows.forEach((window, name) => {
        window.dropUntil(nowMs - windowMs)
        if (window.isEmpty && nowMs > window.ignoreUntilMs) windows.delete(name)
      })
    }
    const found: (Finding | undefined)[] = []
    const pools = new Map<string, Excess & Service>()
    if (document.pools !== this.#pools) this.#poolSettings = new Map(document.pools.map((pool) => [pool.name, pool]))
    this.#pools = document.pools
    for (const pool of overview.pools) {
      const { name, service: view = idle } = pool
      if (view === idle && !this.#windows.pool.has(name)) continue
      const settings = this.#poolSettings.get(name)
      const isOutage =
        view.serverErrorsPerSecond > 0 &&
        (isPoolEmpty(pool) || pool.maintenance === 'routes' || settings?.maintenance?.enabled === true)
      const service: Service = { kind: 'pool', name, thresholds: settings?.alarms, view, isOutage }
      const excess = this.#measure(service, seconds, nowMs, isActive)
      // Skip healthy pools: only one with errors or high latency can be the cause of a listener's problem.
      if (view.serverErrorsPerSecond === 0 && (excess.errors ?? excess.latency) === undefined) continue
      pools.set(name, Object.assign(service, excess))
      found.push(excess.errors && withFailingMembers(excess.errors, pool), excess.latency)
    }
    const views = new Map(overview.listeners.map(({ name, service }) => [name, service]))
    for (const listener of document.listeners) {
      const { name, alarms: thresholds } = listener
      const behind =
        pools.size === 0 ? [] : allPoolsOfListener(listener, document.maps).flatMap((used) => pools.get(used) ?? [])
      const isOutage = behind.some((one) => one.isOutage)
      const service: Service = { kind: 'listener', name, thresholds, view: views.get(name) ?? idle, isOutage }
      const { errors, latency } = this.#measure(service, seconds, nowMs, isActive)
      // Suppress a listener's error alarm if a pool behind it has one, or has its own threshold and the listener none.
      const explainsErrors = (one: Excess & Service): boolean =>
        one.errors !== undefined ||
        (one.view.serverErrorsPerSecond > 0 &&
          (one.thresholds?.errorRatePercent ?? one.thresholds?.minRequests) !== undefined &&
          thresholds?.errorRatePercent === undefined)
      if (isActive('listener-errors', name) || !behind.some(explainsErrors)) found.push(errors)
      if (isActive('listener-latency', name) || behind.every((one) => one.latency === undefined)) found.push(latency)
    }
    return found.filter((finding) => finding !== undefined)
  }

  #measure(service: Service, seconds: number, nowMs: number, isActive: IsActive): Excess {
    const { kind, name, thresholds, view, isOutage } = service
    let window = this.#windows[kind].get(name)
    if (view === idle && window === undefined) return {}
    if (window === undefined) this.#windows[kind].set(name, (window = new Window()))
    // Ignore the errors of a known outage, and keep doing so until they have left the averaged rates.
    if (isOutage && !isActive(`${kind}-errors`, name)) {
      window.dropUntil(nowMs)
      window.ignoreUntilMs = nowMs + averagedMs
    }
    if (nowMs > window.ignoreUntilMs && view.requestsPerSecond > 0)
      window.add(nowMs, view.requestsPerSecond * seconds, view.serverErrorsPerSecond * seconds)
    const errors = window.sum('errors')
    if (errors === 0 && thresholds?.latencyMs === undefined) return {}
    const requests = window.sum('requests')
    const { errorRatePercent, minRequests, severity, latencyMs } = { ...thresholdDefaults, ...thresholds }
    const finding = (what: 'errors' | 'latency', detail: string): Finding => ({
      condition: `${kind}-${what}`,
      object: name,
      severity,
      detail,
      stage: severity,
    })
    const percent = requests === 0 ? 0 : (100 * errors) / requests
    // To raise an alarm, the errors must also continue now: a short burst stays in the window for a minute.
    const hasErrors = isActive(`${kind}-errors`, name)
      ? percent >= errorRatePercent * holdShare.errors
      : requests >= minRequests &&
        errors >= Math.min(minErrors, minRequests) &&
        Math.min(percent, 100 * view.errorRatio) >= errorRatePercent
    const p95Ms = view.latency?.p95Ms ?? 0
    const isSlow =
      latencyMs !== undefined &&
      (isActive(`${kind}-latency`, name)
        ? p95Ms >= latencyMs * holdShare.latency
        : requests >= minRequests && p95Ms >= latencyMs)
    return {
      errors: errorRatePercent > 0 && hasErrors ? finding('errors', `${Number(percent.toFixed(1))}%`) : undefined,
      latency: isSlow ? finding('latency', `p95 ${Math.round(p95Ms)} ms`) : undefined,
    }
  }
}

const maxNamedMembers = 2

/** Adds the members with the highest share of failures to the detail of a pool's error-rate alarm. */
function withFailingMembers(finding: Finding, { members }: PoolView): Finding {
  const failures = members.flatMap(({ failure }) => failure ?? []).sort((a, b) => b.percent - a.percent)
  if (failures.length === 0) return finding
  const named = failures.slice(0, maxNamedMembers).map(({ text, textCoded }) => textCoded ?? text)
  const more = failures.length > maxNamedMembers ? alarmsMessages.moreMembersFail({ count: failures.length }) : ''
  return { ...finding, ...coded('detail', clauses([finding.detail, ...named, more])) }
}

const idle: ServiceView = {
  requestsPerSecond: 0,
  serverErrorsPerSecond: 0,
  errorRatio: 0,
  responsesPerSecond: { '1xx': 0, '2xx': 0, '3xx': 0, '4xx': 0, '5xx': 0 },
  latency: null,
}
