/**
 * Checks each move of a VIP group to this node. If services that had steady traffic get none here, or fail, the node has
 * a `move` fault: the comparison of the nodes returns the group, and keeps it away while the fault lasts.
 * A takeover from a node that has fallen silent goes to `arrivals.ts` instead. Pure.
 */
import { backoff } from '../../../libc/backoff.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Message } from '../../../messages/message.ts'
import type { Comparison, Fault } from '../../base/ipc/measurements.ts'
import { hasService, serviceSetOf } from '../../base/ipc/services.ts'
import type { NodeReport } from '../../observe/report.ts'
import { ArrivalCheck } from './arrivals.ts'
import { Layout, type Subject } from './layout.ts'
import type { Services } from './services.ts'
import { isServed, sum, symptomOf, type Symptom } from './symptoms.ts'
import { NodeTraffic, type TrafficReport } from './traffic.ts'

/** A check gives no result before `min`, so that clients can retry, and ends at `max`. */
const checkMs = { min: 4000, max: 8000 }
/** A saturated worker postpones the check for at most this long. */
const maxPostponedMs = 30_000
/** The two nodes' reports of one move arrive within this time of each other. */
const skewMs = 3000
/** An operator's hand-over often follows a load test at once, so its alarm needs longer traffic. */
const forcedRunMs = 10_000
/** A fault is dropped if its clients do not return to the next holder within this time. */
const returnMs = 10_000
/** A fault lasts for `min`, and twice as long after each repetition. */
const holdDownMs = { min: 300_000, max: 3_600_000 }
/** A node whose reports are this far apart was silent in between. */
const silentMs = 2000
const recentSamples = 4
const maxNames = 3

type Report = TrafficReport & Pick<NodeReport, 'vips' | 'members' | 'earlySigns'>

export interface MoveInput {
  readonly nowMs: number
  readonly services: Services
  /** The newest report of each node, including this one. */
  readonly reports: readonly Report[]
  readonly comparison: Comparison | undefined
  /** Whether a move of this scope at this time may only raise the alarm. */
  isForced(scope: string, atMs: number): boolean
  /** The TCP segments that this node has sent again since it started. */
  readonly retransmitsTotal: number
  /** Clients saturate a worker here, as when all reconnect at once. Another move would repeat that. */
  readonly isSaturated: boolean
  /** Announces these VIPs again. */
  announce(addresses: readonly string[]): void
}

type Failure = Subject & { readonly symptom: Symptom }

/** Another node has given up a scope. */
interface Release {
  readonly from: string
  readonly atMs: number
  /** Its last sample as the holder. */
  readonly sample: number
  readonly subjects: readonly Subject[]
  /** The check starts again after this sample, in which a worker of this node was saturated. */
  restart?: Pick<Hold, 'sinceMs' | 'sample'>
}

/** This node holds a scope. */
interface Hold {
  readonly sinceMs: number
  /** Its last sample before that. */
  readonly sample: number
  isForced: boolean
  isByOperator?: boolean
}

interface BadMove {
  readonly from: string
  readonly untilMs: number
  failures: readonly Failure[]
  /** Until the clients have returned elsewhere: since when this node has waited, and each node's sample then. */
  trial: { readonly sinceMs: number; readonly samples: ReadonlyMap<string, number> } | 'due' | 'passed'
}

interface WatchedNode {
  readonly traffic: NodeTraffic
  report: Report
  scopes: ReadonlySet<string>
}

export class MoveCheck {
  readonly #self: string
  readonly #nodes = new Map<string, WatchedNode>()
  /** These four are by scope. */
  readonly #releases = new Map<string, Release>()
  readonly #holds = new Map<string, Hold>()
  readonly #badMoves = new Map<string, BadMove>()
  readonly #undone = new Map<string, { readonly count: number; readonly atMs: number }>()
  readonly #arrivals = new ArrivalCheck()
  #layout: Layout | undefined

  constructor(self: string) {
    this.#self = self
  }

  /** Call it once a second. Returns whether `faults` may have changed. */
  update(input: MoveInput): boolean {
    const hadFaults = this.#badMoves.size > 0
    this.#follow(input.services)
    for (const [id, node] of this.#nodes) {
      if (id === this.#self) continue
      const report = input.reports.find((one) => one.id === id)
      if (report?.startedEpochMs !== node.report.startedEpochMs) {
        this.#expectClients(node, node.scopes, input.nowMs)
        this.#nodes.delete(id)
      } else if (report.atEpochMs === node.report.atEpochMs)
        this.#expectClients(node, node.scopes.intersection(this.#holds), input.nowMs)
    }
    for (const report of input.reports) this.#take(report, input)
    const own = this.#nodes.get(this.#self)?.traffic
    if (own === undefined) return false
    for (const [scope, hold] of this.#holds) {
      if (own.number - hold.sample > recentSamples) continue
      hold.isForced ||= this.#isForced(scope, hold, input)
      hold.isByOperator ||= input.isForced(scope, hold.sinceMs)
    }
    for (const [scope, release] of this.#releases) this.#check(scope, release, input)
    for (const [scope, badMove] of this.#badMoves) this.#review(scope, badMove, input.nowMs)
    this.#checkArrivals(input)
    return hadFaults || this.#badMoves.size > 0
  }

  /** The scopes that this node holds because an operator has forced them on it. */
  get forced(): string[] {
    return [...this.#holds].flatMap(([scope, { isByOperator }]) => (isByOperator ? scope : []))
  }

  faults(services: Services): Fault[] {
    if (this.#badMoves.size === 0) return []
    const layout = this.#follow(services)
    const rows = [...this.#badMoves].flatMap(([scope, { from, failures }]) => {
      const advisory = this.#holds.get(scope)?.isForced === true
      return failures.map((failure) => ({ ...failure, scope, from, advisory }))
    })
    const alike = Map.groupBy(rows, ({ kind, symptom, from, advisory }) => `${kind} ${symptom} ${from} ${advisory}`)
    return [...alike.values()].map((list): Fault => {
      const { kind, symptom, from, advisory } = list[0]!
      const params = namesOf(list)
      const what = kind === 'pool' ? faultsMessages.movedPools(params) : faultsMessages.movedListeners(params)
      const byScope = [...Map.groupBy(list, ({ scope }) => scope)]
      return {
        kind: 'move',
        reason: reasons[symptom]({ name: what, from }),
        scopes: Object.fromEntries(byScope.map(([scope, { length }]) => [scope, length])),
        services: serviceSetOf(list.flatMap(({ scope, key }) => layout.numbersOf(scope, key))),
        advisory,
      }
    })
  }

  /** Names the listeners whose clients have not arrived since their holder failed, if there are any. */
  missingClients(): Message | undefined {
    const missing = this.#arrivals.missing()
    if (missing.length === 0) return undefined
    return faultsMessages.takeoverSilent({
      name: faultsMessages.movedListeners(namesOf(missing)),
      from: missing[0]!.from,
    })
  }

  #expectClients({ report, traffic }: WatchedNode, scopes: Iterable<string>, nowMs: number): void {
    if (report.vips.every(isLoopback)) return
    for (const scope of scopes)
      this.#arrivals.expect(scope, report.id, nowMs, () => this.#layout!.subjectsOf(scope, traffic, report.atEpochMs))
  }

  #checkArrivals({ nowMs, announce }: MoveInput): void {
    const { traffic: own, report } = this.#nodes.get(this.#self)!
    const layout = this.#layout!
    const isConfigured = (scope: string, key: string): boolean => layout.numbersOf(scope, key).length > 0
    const due = new Set(this.#arrivals.update({ nowMs, own, holds: this.#holds, isConfigured }))
    if (due.size > 0)
      announce(report.vips.flatMap(({ name, address }) => (due.has(layout.scopeOfVip.get(name) ?? '') ? address : [])))
  }

  #follow(services: Services): Layout {
    if (this.#layout?.services === services) return this.#layout
    const layout = (this.#layout = new Layout(services))
    for (const [scope, badMove] of this.#badMoves)
      badMove.failures = badMove.failures.filter(({ key }) => layout.numbersOf(scope, key).length > 0)
    return layout
  }

  #take(report: Report, input: MoveInput): void {
    const { id } = report
    const node = this.#nodes.get(id) ?? { traffic: new NodeTraffic(), report, scopes: new Set<string>() }
    this.#nodes.set(id, node)
    if (!node.traffic.add(report, id === this.#self ? input.retransmitsTotal : 0)) return
    const before = { ...node }
    const layout = this.#layout!
    const held = report.vips.filter(({ state }) => state === 'held')
    node.scopes = new Set(held.flatMap(({ name }) => layout.scopeOfVip.get(name) ?? []))
    node.report = report
    // The first change of the scope's VIPs since the previous report, by the node's own clock.
    const changedEpochMs = (scope: string): number =>
      report.vips
        .filter((vip) => vip.sinceEpochMs >= before.report.atEpochMs && layout.scopeOfVip.get(vip.name) === scope)
        .reduce((first, { sinceEpochMs }) => Math.min(first, sinceEpochMs), report.atEpochMs)
    for (const scope of before.scopes) {
      if (node.scopes.has(scope)) continue
      node.traffic.released()
      if (id === this.#self) {
        this.#holds.delete(scope)
        this.#releases.delete(scope)
      } else if (!this.#holds.has(scope) || input.nowMs - this.#holds.get(scope)!.sinceMs <= skewMs) {
        const subjects = layout.subjectsOf(scope, node.traffic, changedEpochMs(scope))
        this.#releases.set(scope, { from: id, atMs: input.nowMs, sample: node.traffic.number, subjects })
        if (subjects.length > 0 || report.atEpochMs - before.report.atEpochMs < silentMs) this.#arrivals.cancel(scope)
      }
    }
    if (id !== this.#self) {
      for (const scope of node.scopes.difference(this.#holds)) this.#arrivals.cancel(scope)
      return
    }
    for (const scope of node.scopes) {
      if (before.scopes.has(scope)) continue
      const sinceMs = input.nowMs - (report.atEpochMs - changedEpochMs(scope))
      this.#holds.set(scope, { sinceMs, sample: node.traffic.number - 1, isForced: false })
    }
  }

  /** An operator has moved the scope, or its previous holder is stopping or restarting. */
  #isForced(scope: string, hold: Hold, input: MoveInput): boolean {
    if (input.isForced(scope, hold.sinceMs)) return true
    const from = this.#releases.get(scope)?.from
    if (from === undefined) return false
    const old = input.comparison?.nodes.find(({ id }) => id === from)
    return old?.ready !== true || old.faults.some(({ kind }) => kind === 'leaving')
  }

  #check(scope: string, release: Release, input: MoveInput): void {
    const { nowMs, comparison } = input
    if (input.isSaturated && nowMs - release.atMs < maxPostponedMs)
      release.restart = { sinceMs: nowMs, sample: this.#nodes.get(this.#self)!.traffic.number }
    const held = this.#holds.get(scope)
    const hold = held && { ...held, ...release.restart }
    const faultsOf = (id: string): readonly Fault[] => comparison?.nodes.find((node) => node.id === id)?.faults ?? []
    // An undo is not checked in turn, or two nodes could blame each other for traffic that has ended.
    const isUndo = faultsOf(release.from).some(({ kind, scopes }) => kind === 'move' && scopes?.[scope] !== undefined)
    const elapsedMs = nowMs - (hold?.sinceMs ?? release.atMs)
    if (isUndo || elapsedMs > (hold === undefined ? skewMs : checkMs.max)) return void this.#releases.delete(scope)
    if (hold === undefined || elapsedMs < checkMs.min || input.isSaturated) return
    // The comparison has weighed what this node is known to lack.
    const known = faultsOf(this.#self).filter(({ kind }) => kind === 'pool' || kind === 'listener' || kind === 'vip')
    const isKnown = (number: number): boolean => known.some(({ services = '' }) => hasService(services, number))
    const failures = this.#failures(scope, release, hold, elapsedMs / 1000).filter(({ key, baseline, symptom }) => {
      if (hold.isForced && baseline.runMs < forcedRunMs) return false
      const numbers = this.#layout!.numbersOf(scope, key)
      return numbers.length > 0 && !(symptom === 'failing' ? numbers.some(isKnown) : numbers.every(isKnown))
    })
    if (!failures.some(({ baseline }) => baseline.wasServed)) return
    const undone = this.#undone.get(scope)
    const count = undone !== undefined && nowMs - undone.atMs < 2 * holdDownMs.max ? undone.count : 0
    this.#badMoves.set(scope, {
      from: release.from,
      untilMs: nowMs + backoff(holdDownMs.min, count, holdDownMs.max),
      failures,
      trial: 'due',
    })
  }

  #failures(scope: string, release: Release, hold: Hold, seconds: number): Failure[] {
    const own = this.#nodes.get(this.#self)!.traffic
    const old = this.#nodes.get(release.from)
    const layout = this.#layout!
    const found = release.subjects.flatMap((subject): Failure[] => {
      const symptom = symptomOf(subject.baseline, own.samples(subject.key, hold.sample), seconds)
      // Pools only tell which of a listener's services fail.
      if (symptom === undefined || (subject.kind === 'pool' && symptom !== 'failing')) return []
      const there = old?.traffic.samples(subject.key, release.sample) ?? []
      // Its clients are still on connections that drain, or it fails on the old holder too.
      const isExplained =
        symptom === 'failing' ? sum(there, 'failures') > sum(there, 'requests') / 2 : sum(there, 'requests') > 0
      return isExplained ? [] : [{ ...subject, symptom }]
    })
    if (!found.some(({ symptom }) => symptom === 'failing')) return found
    const isDownThere = downPools(old?.report)
    const pools = new Set(found.filter(({ kind }) => kind === 'pool').map(({ name }) => name))
    return found.filter(({ kind, name, key, symptom }) => {
      if (symptom !== 'failing') return true
      if (kind === 'pool') return !isDownThere(name)
      return !layout.poolsOf(scope, key).some((pool) => pools.has(pool) || isDownThere(pool))
    })
  }

  /** Ends a fault that has expired, that was repaired, or whose clients have not returned to another node either. */
  #review(scope: string, badMove: BadMove, nowMs: number): void {
    const hold = this.#holds.get(scope)
    if (hold !== undefined) {
      const own = this.#nodes.get(this.#self)!.traffic
      const after = Math.max(hold.sample, own.number - recentSamples)
      badMove.failures = badMove.failures.filter(({ key, baseline, symptom }) => {
        const samples = own.samples(key, after)
        // Stalled requests look successful at first.
        if (symptom !== 'stalled') return !isServed(baseline, samples, 1)
        return samples.length < recentSamples || !isServed(baseline, samples, recentSamples)
      })
      if (badMove.trial !== 'passed') badMove.trial = 'due'
    } else if (badMove.trial === 'due') {
      const samples = new Map([...this.#nodes].map(([id, { traffic }]) => [id, traffic.number]))
      badMove.trial = { sinceMs: nowMs, samples }
    } else if (badMove.trial !== 'passed') {
      const { sinceMs, samples } = badMove.trial
      const hasReturned = ([id, { traffic, scopes }]: [string, WatchedNode]): boolean =>
        scopes.has(scope) &&
        badMove.failures.some(({ key, baseline }) => isServed(baseline, traffic.samples(key, samples.get(id)), 3))
      if ([...this.#nodes].some(hasReturned)) {
        badMove.trial = 'passed'
        this.#undone.set(scope, { count: (this.#undone.get(scope)?.count ?? 0) + 1, atMs: nowMs })
      } else if (nowMs - sinceMs >= returnMs) badMove.failures = []
    }
    if (badMove.failures.length === 0 || nowMs >= badMove.untilMs) this.#badMoves.delete(scope)
  }
}

/** No router lies between such a VIP and its clients. */
const isLoopback = ({ address }: Report['vips'][number]): boolean => address.startsWith('127.') || address === '::1'

function namesOf(list: readonly { readonly name: string }[]): { name: string[]; count: number } {
  const names = [...new Set(list.map(({ name }) => name))]
  const name = names.length > maxNames ? [...names.slice(0, maxNames), `+${names.length - maxNames}`] : names
  return { name, count: names.length }
}

const reasons = {
  silent: faultsMessages.moveSilent,
  failing: faultsMessages.moveFailing,
  stalled: faultsMessages.moveStalled,
} as const

/** Whether a node's health checks find no working member in a pool. */
function downPools(report: Report | undefined): (pool: string) => boolean {
  const { members = [], earlySigns } = report ?? {}
  const down = new Set(members.filter(({ health }) => health === 'down').map(({ pool }) => pool))
  for (const { pool, health } of members) if (health === 'up') down.delete(pool)
  return (pool) => down.has(pool) || earlySigns?.failingPools.includes(pool) === true
}
