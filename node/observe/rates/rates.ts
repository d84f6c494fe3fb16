/**
 * From running totals to rates: once a second the newest report of every node comes in, and out come requests, errors
 * and bytes per second for each listener and member of the cluster, and the last five minutes of traffic.
 * Pure: instants come in as arguments.
 */
import type { NodeReport } from '../report.ts'
import type { TrafficPoint } from '../schemas.ts'
import type { ListenerCounters, MemberCounters, RouteCounters, ServiceCounters } from '../counters.ts'
import { FailingMembers } from './failing-members.ts'
import { MemberLatencies } from './member-latency.ts'
import { RecentRequests } from './recent-requests.ts'
import { MemberMap } from '../rows/member-map.ts'
import { increase, Totals } from '../rows/totals.ts'
import { addTally, noTally, serviceKey, serviceSamples, tallyOf, type Tally } from './services.ts'

export interface ListenerRates {
  readonly requestsPerSecond: number
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
  readonly errorsPerSecond: number
  readonly serverErrorsPerSecond: number
}
export interface MemberRates {
  readonly requestsPerSecond: number
  readonly errorsPerSecond: number
  readonly serverErrorsPerSecond: number
}

/** Traffic points kept: five minutes of seconds. */
export const trafficPoints = 300
/** A node whose last report is older than this contributes nothing: its rates bridge one late or lost report. */
const staleReportMs = 1500
/** The totals of an object are dropped when it has been in no report for this long. Reports come in pages. */
export const absentMs = 60_000

const noListener: ListenerRates = {
  requestsPerSecond: 0,
  bytesInPerSecond: 0,
  bytesOutPerSecond: 0,
  errorsPerSecond: 0,
  serverErrorsPerSecond: 0,
}
const noMember: MemberRates = { requestsPerSecond: 0, errorsPerSecond: 0, serverErrorsPerSecond: 0 }

interface ListenerTotals {
  readonly row: ListenerCounters
  readonly routes: Totals<RouteCounters>
  readonly seenMs: number
}

/** The last totals of a node's objects. One that is removed and added again continues its count. */
class NodeTotals {
  readonly listeners = new Map<string, ListenerTotals>()
  /** From then on, an unknown listener may be one that returns with its old counts. */
  hasDroppedListener = false
  readonly services = new Totals<ServiceCounters>(absentMs)
  readonly members = new Totals<MemberCounters>(absentMs)
}

interface NodeRates {
  report: NodeReport
  /** When the report was first seen here, milliseconds of the caller's clock. */
  seenMs: number
  /** Length of the interval that the rates cover; it ends at `report.atEpochMs`. */
  intervalMs: number
  /** Names of the VIPs that the node held during that interval. */
  vips: readonly string[]
  /** Share of the rates that counts in the current sample, 0 to 1. */
  weight: number
  /** By `serviceKey`. */
  services: Map<string, Tally>
  listeners: Map<string, ListenerRates>
  /** Rates of the members whose totals have grown since the previous report. */
  members: MemberMap<MemberRates>
  /** Rates of the routes that have matched since the previous report, by listener and route. */
  routes: MemberMap<MemberRates>
  /** Requests per second that the concurrency limit shed, by pool. */
  shed: Map<string, number>
  readonly totals: NodeTotals
}

export class Rates {
  readonly failing = new FailingMembers()
  readonly latencies = new MemberLatencies()
  readonly recent = new RecentRequests()
  readonly #nodes = new Map<string, NodeRates>()
  readonly #ring: TrafficPoint[] = []
  /** The last samples of all services, summed over the nodes; oldest first. */
  readonly #services: Map<string, Tally>[] = []
  #samples = 0
  /** The pools whose members or shed rate the last sample may have changed, and those whose averages it may have. */
  #changedPools = new Set<string>()
  #changedAverages: readonly string[] = []

  /** How many samples were taken. */
  get samples(): number {
    return this.#samples
  }

  /** The pools whose rates may have changed since `samples` had this value; undefined: any. */
  poolsChangedSince(samples: number): Record<'members' | 'averages', Iterable<string>> | undefined {
    if (samples === this.#samples) return { members: [], averages: [] }
    return samples === this.#samples - 1 ? { members: this.#changedPools, averages: this.#changedAverages } : undefined
  }

  /**
   * Takes one sample. `atEpochMs`: wall-clock milliseconds, now. `reports`: the newest report of every node by id, this
   * one included. `nowMs`: milliseconds of a clock that is not set; the wall clock will do when there is none.
   * `sharedVips`: names of the active-active VIPs, which several nodes hold at once.
   */
  add(
    atEpochMs: number,
    reports: ReadonlyMap<string, NodeReport>,
    nowMs: number = atEpochMs,
    sharedVips: readonly string[] = [],
  ): void {
    const before = [...this.#nodes.values()]
    for (const id of this.#nodes.keys()) if (!reports.has(id)) this.#nodes.delete(id)
    for (const [id, report] of reports) this.#take(id, report, nowMs)
    const nodes = [...this.#nodes.values()]
    const services = new Map<string, Tally>()
    for (const node of nodes) {
      node.weight = nowMs - node.seenMs > staleReportMs ? 0 : shareBeforeTakeover(node, nodes, sharedVips)
      for (const [key, tally] of node.services) addTally(services, key, tally, node.weight)
    }
    if (nodes.some((node) => node.intervalMs > 0)) this.#services.push(services)
    // While the number of samples grows, every average changes.
    const changed = this.#services.length > serviceSamples ? [this.#services.shift()!, services] : this.#services
    this.#changedPools = poolsIn([...before, ...nodes])
    this.#changedAverages = changed.flatMap(poolsInSample)
    for (const pool of this.failing.expire(nowMs)) this.#changedPools.add(pool)
    for (const pool of this.latencies.finishSample(nowMs)) this.#changedPools.add(pool)
    for (const pool of this.recent.finishSample(nowMs, atEpochMs)) this.#changedPools.add(pool)
    this.#samples++
    this.#ring.push(this.#point(nowMs, atEpochMs))
    if (this.#ring.length > trafficPoints) this.#ring.shift()
  }

  /** Rates of a listener, summed over the nodes. */
  listener(name: string): ListenerRates {
    let sum = noListener
    for (const node of this.#nodes.values()) {
      const rates = node.listeners.get(name)
      if (rates !== undefined) sum = addListener(sum, rates, node.weight)
    }
    return sum
  }

  /** Rates of a member, summed over the nodes. */
  member(pool: string, member: string): MemberRates {
    return this.#summed((node) => node.members.get(pool, member))
  }

  /** The names of a listener's routes that have a rate on some node. */
  routesTaken(listener: string): Set<string> {
    return new Set([...this.#nodes.values()].flatMap((node) => [...node.routes.namesIn(listener)]))
  }

  /** Rates of a route, summed over the nodes. */
  route(listener: string, route: string): MemberRates {
    return this.#summed((node) => node.routes.get(listener, route))
  }

  /** Requests per second that a pool's concurrency limit sheds, summed over the nodes. */
  shed(pool: string): number {
    let sum = 0
    for (const node of this.#nodes.values()) sum += (node.shed.get(pool) ?? 0) * node.weight
    return sum
  }

  /** Rates of a listener or pool by `serviceKey`, summed over the nodes and averaged over the last samples. */
  service(key: string): Tally {
    let sum = noTally
    for (const sample of this.#services) sum = sample.get(key)?.map((rate, at) => rate + sum[at]!) ?? sum
    return sum === noTally ? sum : sum.map((rate) => rate / this.#services.length)
  }

  #summed(ratesOf: (node: NodeRates) => MemberRates | undefined): MemberRates {
    let sum = noMember
    for (const node of this.#nodes.values()) {
      const rates = ratesOf(node)
      if (rates === undefined) continue
      sum = {
        requestsPerSecond: sum.requestsPerSecond + rates.requestsPerSecond * node.weight,
        errorsPerSecond: sum.errorsPerSecond + rates.errorsPerSecond * node.weight,
        serverErrorsPerSecond: sum.serverErrorsPerSecond + rates.serverErrorsPerSecond * node.weight,
      }
    }
    return sum
  }

  /** Traffic of the whole cluster, oldest first; without `history` only the newest point. */
  traffic(history: boolean): readonly TrafficPoint[] {
    return history ? this.#ring.slice() : this.#ring.slice(-1)
  }

  #take(id: string, report: NodeReport, nowMs: number): void {
    const known = this.#nodes.get(id)
    const before = known?.report.startedEpochMs === report.startedEpochMs ? known : undefined
    if (before?.report.atEpochMs === report.atEpochMs) return
    const intervalMs = known === undefined ? 0 : elapsedMs(known, report, nowMs, before === undefined)
    const totals = before?.totals ?? new NodeTotals()
    const wasComplete = known !== undefined && before?.report.incomplete !== true
    const interval: Interval = { report, totals, nowMs, seconds: intervalMs / 1000, wasComplete }
    const services = serviceRates(interval)
    const members = memberRates(interval, this.failing, this.latencies, this.recent)
    this.#nodes.set(id, {
      report,
      seenMs: nowMs,
      intervalMs,
      vips: [...new Set([...heldBy(known?.report ?? report), ...heldBy(report)])],
      weight: 1,
      services,
      ...listenerAndRouteRates(interval, services),
      members,
      shed: known === undefined ? new Map() : shedRates(before?.report, report, interval.seconds),
      totals,
    })
  }

  #point(nowMs: number, atEpochMs: number): TrafficPoint {
    let sum = noListener
    let connections = 0
    for (const node of this.#nodes.values()) {
      if (nowMs - node.seenMs > staleReportMs) continue
      for (const rates of node.listeners.values()) sum = addListener(sum, rates, node.weight)
      for (const listener of node.report.listeners) connections += listener.connections
    }
    const { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond, bytesInPerSecond, bytesOutPerSecond } = sum
    return {
      atEpochMs,
      requestsPerSecond,
      errorsPerSecond,
      serverErrorsPerSecond,
      bytesInPerSecond,
      bytesOutPerSecond,
      connections,
    }
  }
}

function heldBy(report: NodeReport): string[] {
  return report.vips.filter(({ state }) => state === 'held').map(({ name }) => name)
}

/**
 * After a failover, the last interval of the former holder and the first of the new one describe the same clients at
 * different times, so their sum would be up to twice the traffic. The former holder therefore counts only for the part
 * of the new holder's interval that came before the takeover. A node that keeps one of its VIPs counts in full.
 */
function shareBeforeTakeover(node: NodeRates, nodes: readonly NodeRates[], sharedVips: readonly string[]): number {
  let share = node.vips.length === 0 ? 1 : 0
  const heldOn = ({ report }: NodeRates) => report.vips.filter(({ state }) => state === 'held')
  const claims = new Map(nodes.map((one) => [one, new Map(heldOn(one).map((vip) => [vip.name, vip]))]))
  for (const name of node.vips) {
    if (sharedVips.includes(name)) return 1
    const claimOf = (one: NodeRates) => claims.get(one)?.get(name)
    const sinceEpochMs = claimOf(node)?.sinceEpochMs ?? -Infinity
    const successor = nodes.find(
      (other) => other.intervalMs > 0 && (claimOf(other)?.sinceEpochMs ?? -Infinity) > sinceEpochMs,
    )
    if (successor === undefined) return 1
    const heldMs = successor.report.atEpochMs - claimOf(successor)!.sinceEpochMs
    share = Math.max(share, Math.min(1, 1 - heldMs / successor.intervalMs))
  }
  return share
}

/** The pools that have a rate on one of the nodes. */
function poolsIn(nodes: readonly NodeRates[]): Set<string> {
  const pools = new Set<string>()
  for (const { members, shed } of nodes) {
    for (const pool of members.pools()) pools.add(pool)
    for (const [pool, rate] of shed) if (rate > 0) pools.add(pool)
  }
  return pools
}

function poolsInSample(sample: ReadonlyMap<string, Tally>): string[] {
  const prefix = serviceKey('pool', '')
  return [...sample.keys()].filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length))
}

/** From one report of a node to its next. The functions that take it store the new totals and return the rates. */
interface Interval {
  readonly report: NodeReport
  readonly totals: NodeTotals
  readonly nowMs: number
  /** 0 for the first report. */
  readonly seconds: number
  readonly wasComplete: boolean
}

function serviceRates({ report, totals, nowMs, seconds, wasComplete }: Interval): Map<string, Tally> {
  const services = new Map<string, Tally>()
  totals.services.advance(report.services ?? [], nowMs, wasComplete, (row, old) => {
    const before = old && tallyOf(old)
    const rates = tallyOf(row).map((total, at) => increase(before?.[at], total) / seconds)
    if (rates.some((rate) => rate > 0)) services.set(serviceKey(row.kind, row.name), rates)
  })
  return services
}

function listenerAndRouteRates(
  { report, totals, nowMs, seconds, wasComplete }: Interval,
  services: ReadonlyMap<string, Tally>,
): Pick<NodeRates, 'listeners' | 'routes'> {
  const listeners = new Map<string, ListenerRates>()
  const routes = new MemberMap<MemberRates>()
  for (const listener of report.listeners) {
    const { name } = listener
    const known = totals.listeners.get(name)
    const mayHaveReturned = known === undefined && totals.hasDroppedListener
    const routeTotals = known?.routes ?? new Totals<RouteCounters>(absentMs)
    totals.listeners.set(name, { row: listener, routes: routeTotals, seenMs: nowMs })
    if (listener.routes !== undefined)
      routeTotals.advance(listener.routes, nowMs, wasComplete && !mayHaveReturned, (row, old) =>
        routes.set(name, row.name, {
          requestsPerSecond: increase(old?.requestsTotal, row.requestsTotal) / seconds,
          errorsPerSecond: increase(old?.errorsTotal, row.errorsTotal) / seconds,
          serverErrorsPerSecond: increase(old?.serverErrorsTotal, row.serverErrorsTotal ?? 0) / seconds,
        }),
      )
    if (seconds === 0) continue
    const old = mayHaveReturned ? listener : known?.row
    listeners.set(name, {
      requestsPerSecond: increase(old?.requestsTotal, listener.requestsTotal) / seconds,
      bytesInPerSecond: increase(old?.bytesInTotal, listener.bytesInTotal) / seconds,
      bytesOutPerSecond: increase(old?.bytesOutTotal, listener.bytesOutTotal) / seconds,
      errorsPerSecond: increase(old && errors(old.errorsTotal), errors(listener.errorsTotal)) / seconds,
      serverErrorsPerSecond: services.get(serviceKey('listener', name))?.[1] ?? 0,
    })
  }
  for (const [name, { seenMs }] of totals.listeners) {
    if (nowMs - seenMs <= absentMs) continue
    totals.listeners.delete(name)
    totals.hasDroppedListener = true
  }
  return { listeners, routes }
}

function memberRates(
  { report, totals, nowMs, seconds, wasComplete }: Interval,
  failing: FailingMembers,
  latencies: MemberLatencies,
  recent: RecentRequests,
): MemberMap<MemberRates> {
  const rates = new MemberMap<MemberRates>()
  const failuresOf = (row: MemberCounters): number => row.errorsTotal + row.connectFailuresTotal
  // Without earlier totals, a request may be of any age.
  if (!wasComplete) for (const row of report.members) recent.add(row, row.requestsTotal > 0, nowMs)
  totals.members.advance(report.members, nowMs, wasComplete, (row, old) => {
    // A long connection, and a flow that the kernel forwards, show only as active.
    const wasUsed = increase(old?.requestsTotal, row.requestsTotal) + row.active + (old?.active ?? 0) > 0
    if (wasUsed || row.health !== old?.health) recent.add(row, wasUsed, nowMs)
    if (old !== undefined && hasSameTotals(row, old)) return
    failing.add(row, old, nowMs)
    latencies.add(row, old, nowMs)
    const requestsPerSecond = increase(old?.requestsTotal, row.requestsTotal) / seconds
    const errorsPerSecond = increase(old && failuresOf(old), failuresOf(row)) / seconds
    const serverErrorsPerSecond = increase(old?.serverErrorsTotal, row.serverErrorsTotal ?? 0) / seconds
    if (requestsPerSecond > 0 || errorsPerSecond > 0 || serverErrorsPerSecond > 0)
      rates.set(row.pool, row.member, { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond })
  })
  return rates
}

/** Most rows that change have only a new probe result. */
function hasSameTotals(row: MemberCounters, old: MemberCounters): boolean {
  return (
    row.requestsTotal === old.requestsTotal &&
    row.timedResponsesTotal === old.timedResponsesTotal &&
    row.errorsTotal === old.errorsTotal &&
    row.connectFailuresTotal === old.connectFailuresTotal &&
    row.serverErrorsTotal === old.serverErrorsTotal &&
    row.health === old.health
  )
}

function shedRates(before: NodeReport | undefined, report: NodeReport, seconds: number): Map<string, number> {
  const totalsOf = (limits: NodeReport['concurrencyLimits'] = []) =>
    limits.map(({ pool, shedTotal: { high, normal, low } }) => [pool, high + normal + low] as const)
  const old = new Map(totalsOf(before?.concurrencyLimits))
  return new Map(
    totalsOf(report.concurrencyLimits).map(([pool, total]) => [pool, increase(old.get(pool), total) / seconds]),
  )
}

/**
 * Time that the counters of `report` ran since the report before, milliseconds. By the reporting node's own clock,
 * because reports are delayed and lost on the way; by ours when its clock was set in between.
 */
function elapsedMs(known: NodeRates, report: NodeReport, nowMs: number, restarted: boolean): number {
  const here = Math.max(100, nowMs - known.seenMs)
  const there = report.atEpochMs - (restarted ? report.startedEpochMs : known.report.atEpochMs)
  return there >= 100 && there < here * 2 + 2000 ? there : here
}

function errors(totals: Readonly<Record<string, number>>): number {
  let sum = 0
  for (const count of Object.values(totals)) sum += count
  return sum
}

function addListener(a: ListenerRates, b: ListenerRates, weight: number): ListenerRates {
  return {
    requestsPerSecond: a.requestsPerSecond + b.requestsPerSecond * weight,
    bytesInPerSecond: a.bytesInPerSecond + b.bytesInPerSecond * weight,
    bytesOutPerSecond: a.bytesOutPerSecond + b.bytesOutPerSecond * weight,
    errorsPerSecond: a.errorsPerSecond + b.errorsPerSecond * weight,
    serverErrorsPerSecond: a.serverErrorsPerSecond + b.serverErrorsPerSecond * weight,
  }
}
