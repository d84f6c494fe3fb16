/**
 * From running totals to rates: once a second the newest report of every node comes in, and out come requests, errors
 * and bytes per second for each listener and member of the cluster, and the last five minutes of traffic.
 * Pure: instants come in as arguments.
 */
import type { NodeReport } from './report.ts'
import type { TrafficPoint } from './schemas.ts'
import type { ListenerCounters, MemberCounters, RouteCounters } from './counters.ts'
import { MemberMap } from './members/map.ts'
import { addTally, noTally, serviceKey, serviceSamples, talliesOf, type Tally } from './services.ts'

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
/** The totals of a member are dropped when it has been in no report for this long. Reports come in pages. */
export const absentMemberMs = 60_000

const noListener: ListenerRates = {
  requestsPerSecond: 0,
  bytesInPerSecond: 0,
  bytesOutPerSecond: 0,
  errorsPerSecond: 0,
  serverErrorsPerSecond: 0,
}
const noMember: MemberRates = { requestsPerSecond: 0, errorsPerSecond: 0, serverErrorsPerSecond: 0 }

/** Updated in place: keeping the objects of a report would move thousands of them to the old heap every second. */
interface MemberTotals {
  requests: number
  errors: number
  serverErrors: number
  seenMs: number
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
  readonly serviceTotals: Map<string, Tally>
  listeners: Map<string, ListenerRates>
  /** Of members whose totals have grown since the report before. */
  members: MemberMap<MemberRates>
  /** Of routes that were taken since the report before, by `listener/route`. */
  routes: Map<string, MemberRates>
  /** Requests per second that the concurrency limit shed, by pool. */
  shed: Map<string, number>
  /** Last totals of everything seen since that node's start: what was removed and comes back goes on counting there. */
  readonly listenerTotals: Map<string, ListenerCounters>
  readonly routeTotals: Map<string, RouteCounters>
  /** Likewise, but only for `absentMemberMs`: DNS can produce new member names without end. */
  readonly memberTotals: MemberMap<MemberTotals>
  /** Whether totals were dropped. An unknown member may then be one that returns with its old counts. */
  hasDroppedMembers: boolean
}

export class Rates {
  readonly #nodes = new Map<string, NodeRates>()
  readonly #ring: TrafficPoint[] = []
  /** The last samples of all services, summed over the nodes; oldest first. */
  readonly #services: Map<string, Tally>[] = []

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
    for (const id of this.#nodes.keys()) if (!reports.has(id)) this.#nodes.delete(id)
    for (const [id, report] of reports) this.#take(id, report, nowMs)
    const nodes = [...this.#nodes.values()]
    const services = new Map<string, Tally>()
    for (const node of nodes) {
      node.weight = nowMs - node.seenMs > staleReportMs ? 0 : shareBeforeTakeover(node, nodes, sharedVips)
      for (const [key, tally] of node.services) addTally(services, key, tally, node.weight)
    }
    if (nodes.some((node) => node.intervalMs > 0)) this.#services.push(services)
    if (this.#services.length > serviceSamples) this.#services.shift()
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

  /** Rates of a route, summed over the nodes. */
  route(listener: string, route: string): MemberRates {
    const key = `${listener}/${route}`
    return this.#summed((node) => node.routes.get(key))
  }

  /** Requests per second that a pool's concurrency limit sheds, summed over the nodes. */
  shed(pool: string): number {
    let sum = 0
    for (const node of this.#nodes.values()) sum += (node.shed.get(pool) ?? 0) * node.weight
    return sum
  }

  /** Rates of a listener or pool by `serviceKey`, summed over the nodes and averaged over the last samples. */
  service(key: string): Tally {
    if (!this.#services.some((sample) => sample.has(key))) return noTally
    const found = this.#services.map((sample) => sample.get(key) ?? noTally)
    return noTally.map((_, at) => found.reduce((sum, tally) => sum + tally[at]!, 0) / this.#services.length)
  }

  #summed(ratesOf: (node: NodeRates) => MemberRates | undefined): MemberRates {
    let { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond } = noMember
    for (const node of this.#nodes.values()) {
      const rates = ratesOf(node)
      if (rates === undefined) continue
      requestsPerSecond += rates.requestsPerSecond * node.weight
      errorsPerSecond += rates.errorsPerSecond * node.weight
      serverErrorsPerSecond += rates.serverErrorsPerSecond * node.weight
    }
    return { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond }
  }

  /** Traffic of the whole cluster, oldest first; without `history` only the newest point. */
  traffic(history: boolean): readonly TrafficPoint[] {
    return history ? this.#ring.slice() : this.#ring.slice(-1)
  }

  #take(id: string, report: NodeReport, nowMs: number): void {
    const known = this.#nodes.get(id)
    if (known === undefined) {
      const first: NodeRates = {
        report,
        seenMs: nowMs,
        intervalMs: 0,
        vips: heldBy(report),
        weight: 1,
        services: new Map(),
        serviceTotals: new Map(),
        listeners: new Map(),
        members: new MemberMap(),
        routes: new Map(),
        shed: new Map(),
        listenerTotals: new Map(),
        memberTotals: new MemberMap(),
        routeTotals: new Map(),
        hasDroppedMembers: false,
      }
      remember(first, report, talliesOf(report))
      advanceMembers(first, report, nowMs, 1)
      this.#nodes.set(id, first)
      return
    }
    if (known.report.atEpochMs === report.atEpochMs && known.report.startedEpochMs === report.startedEpochMs) return
    const restarted = known.report.startedEpochMs !== report.startedEpochMs
    const seconds = elapsedMs(known, report, nowMs, restarted) / 1000
    const listeners = new Map<string, ListenerRates>()
    if (restarted) {
      known.listenerTotals.clear()
      known.memberTotals.clear()
      known.hasDroppedMembers = false
      known.routeTotals.clear()
      known.serviceTotals.clear()
    }
    const tallies = talliesOf(report)
    const services = serviceRates(known.serviceTotals, tallies, seconds)
    const routes = new Map<string, MemberRates>()
    for (const listener of report.listeners) {
      const old = known.listenerTotals.get(listener.name)
      listeners.set(listener.name, {
        requestsPerSecond: increase(old?.requestsTotal, listener.requestsTotal) / seconds,
        bytesInPerSecond: increase(old?.bytesInTotal, listener.bytesInTotal) / seconds,
        bytesOutPerSecond: increase(old?.bytesOutTotal, listener.bytesOutTotal) / seconds,
        errorsPerSecond: increase(old && errors(old.errorsTotal), errors(listener.errorsTotal)) / seconds,
        serverErrorsPerSecond: services.get(serviceKey('listener', listener.name))?.[1] ?? 0,
      })
      for (const route of listener.routes ?? []) {
        const key = `${listener.name}/${route.name}`
        const before = known.routeTotals.get(key)
        const requests = increase(before?.requestsTotal, route.requestsTotal)
        if (requests > 0)
          routes.set(key, {
            requestsPerSecond: requests / seconds,
            errorsPerSecond: increase(before?.errorsTotal, route.errorsTotal) / seconds,
            serverErrorsPerSecond:
              increase(before && serverErrorsOf(before, report), serverErrorsOf(route, report)) / seconds,
          })
      }
    }
    const members = advanceMembers(known, report, nowMs, seconds)
    if (report.services === undefined) estimatePools(services, report, members)
    const vips = [...new Set([...heldBy(known.report), ...heldBy(report)])]
    remember(known, report, tallies)
    this.#nodes.set(id, {
      ...known,
      report,
      seenMs: nowMs,
      intervalMs: seconds * 1000,
      vips,
      services,
      listeners,
      members,
      routes,
      shed: shedRates(restarted ? undefined : known.report, report, seconds),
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
  for (const name of node.vips) {
    if (sharedVips.includes(name)) return 1
    const claimOf = ({ report }: NodeRates) => report.vips.find((vip) => vip.name === name && vip.state === 'held')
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

/** Of the listeners and pools that had requests in the interval. */
function serviceRates(
  totals: ReadonlyMap<string, Tally>,
  tallies: ReadonlyMap<string, Tally>,
  seconds: number,
): Map<string, Tally> {
  const services = new Map<string, Tally>()
  for (const [key, now] of tallies) {
    const before = totals.get(key)
    const rates = now.map((total, at) => increase(before?.[at], total) / seconds)
    if (rates.some((rate) => rate > 0)) services.set(key, rates)
  }
  return services
}

function shedRates(before: NodeReport | undefined, report: NodeReport, seconds: number): Map<string, number> {
  const totalsOf = (limits: NodeReport['concurrencyLimits'] = []) =>
    limits.map(({ pool, shedTotal: { high, normal, low } }) => [pool, high + normal + low] as const)
  const old = new Map(totalsOf(before?.concurrencyLimits))
  return new Map(
    totalsOf(report.concurrencyLimits).map(([pool, total]) => [pool, increase(old.get(pool), total) / seconds]),
  )
}

/** Older versions report nothing per pool, so the attempts at its members stand in for its requests. */
function estimatePools(services: Map<string, Tally>, report: NodeReport, members: MemberMap<MemberRates>): void {
  for (const { pool, member } of report.members) {
    const { requestsPerSecond, errorsPerSecond } = members.get(pool, member) ?? noMember
    if (requestsPerSecond > 0)
      addTally(services, serviceKey('pool', pool), [requestsPerSecond, errorsPerSecond, 0, 0, 0, 0, 0])
  }
}

function remember(node: NodeRates, report: NodeReport, tallies: ReadonlyMap<string, Tally>): void {
  for (const [key, tally] of tallies) node.serviceTotals.set(key, tally)
  for (const listener of report.listeners) {
    node.listenerTotals.set(listener.name, listener)
    for (const route of listener.routes ?? []) node.routeTotals.set(`${listener.name}/${route.name}`, route)
  }
}

/** Stores the members' totals, and returns the rates of those that have grown. */
function advanceMembers(node: NodeRates, report: NodeReport, nowMs: number, seconds: number): MemberMap<MemberRates> {
  const rates = new MemberMap<MemberRates>()
  for (const counters of report.members) {
    const { pool, member, requestsTotal } = counters
    const errorsTotal = counters.errorsTotal + counters.connectFailuresTotal
    const serverErrorsTotal = serverErrorsOf(counters, report)
    let totals = node.memberTotals.get(pool, member)
    const mayHaveReturned = totals === undefined && node.hasDroppedMembers
    if (totals === undefined) {
      totals = { requests: 0, errors: 0, serverErrors: 0, seenMs: nowMs }
      node.memberTotals.set(pool, member, totals)
    }
    const requestsPerSecond = increase(totals.requests, requestsTotal) / seconds
    const errorsPerSecond = increase(totals.errors, errorsTotal) / seconds
    const serverErrorsPerSecond = increase(totals.serverErrors, serverErrorsTotal) / seconds
    if (!mayHaveReturned && (requestsPerSecond > 0 || errorsPerSecond > 0 || serverErrorsPerSecond > 0))
      rates.set(pool, member, { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond })
    totals.requests = requestsTotal
    totals.errors = errorsTotal
    totals.serverErrors = serverErrorsTotal
    totals.seenMs = nowMs
  }
  if (node.memberTotals.deleteIf(({ seenMs }) => nowMs - seenMs > absentMemberMs)) node.hasDroppedMembers = true
  return rates
}

/** Older versions do not count server errors; their own error counts come closest. */
function serverErrorsOf(counters: RouteCounters | MemberCounters, report: NodeReport): number {
  return report.services === undefined ? counters.errorsTotal : (counters.serverErrorsTotal ?? 0)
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

/** A total that went down was reset in between: all that it shows now came since. */
function increase(before: number | undefined, now: number): number {
  return before === undefined || now < before ? now : now - before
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
