/**
 * A node's alarm service. Every node watches the whole cluster, but only the leader notifies the destinations. All
 * nodes store what each recipient has been told, so that the next leader continues from there.
 */
import { Budgets } from '../../observe/budget/budget.ts'
import { BudgetGate } from '../../observe/budget/gate.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { clauses } from '../../../messages/en/common.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import type { AlarmHistoryItem, AlarmsView, AlarmView, CriticalPeriod } from './schemas.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import type { AlarmHistoryEntry, AlarmHistoryPage, NodeAlarms, NodeTrouble } from '../../observe/report.ts'
import { openPassword, openUrl } from '../../traffic/certificates/passwords.ts'
import { type ResponderRule, responderRule } from '../../base/http-client/responder-address.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Assessment } from '../../observe/findings/assess.ts'
import { atLeast, catalogue, type Condition } from '../../observe/conditions.ts'
import { describe, remedyOf } from '../../observe/findings/texts.ts'
import { alarmObject } from '../../observe/findings/member-state.ts'
import { type Answer, answerOf, type DeliveryResult, failed } from './connection.ts'
import { Deliveries } from './deliveries.ts'
import { DeliveryExchange, type Peers } from './delivery-exchange.ts'
import { Destination } from './destination.ts'
import { type DestinationPlan, destinationPlans } from './plans.ts'
import { candidatesOf } from './candidates.ts'
import { isCovered, isMuted } from './grouping.ts'
import { AlarmHistory, seenEndOf } from './history.ts'
import { EntryFile } from './entry-file.ts'
import type { Notice } from './notices.ts'
import { machineHosts } from './refused-addresses.ts'
import { AlarmRecord } from './record.ts'
import { type Alarm, AlarmTracker, keyOf } from './tracker.ts'
import { runningRevision } from '../../state/passive.ts'

export interface AlarmsOptions {
  readonly nodeId: string
  /** Where the history and the delivery record are stored. Left out: they are kept only in memory. */
  readonly directory?: string
  /** Left out: no other node gets the delivery record. */
  readonly peers?: Peers
  readonly log: Log
  readonly sealer: Sealer | undefined
  readonly state: () => Pick<
    ClusterState,
    'active' | 'isPassive' | 'certificates' | 'membership' | 'clusterId' | 'level' | 'auditTotal' | 'auditSince'
  >
  readonly assessment: () => Assessment
  /** Left out: budgets that no other node shares. */
  readonly budgets?: Budgets
  /** Called after each delivery attempt, so that the other nodes learn of it soon. */
  readonly told: () => void
  /** Monotonic and wall-clock milliseconds; for tests. */
  readonly nowMs?: () => number
  readonly nowEpochMs?: () => number
  readonly timeoutMs?: number
  /** For tests: replaces the check of which addresses alarms may be sent to, so that loopback receivers work. */
  readonly rule?: (own: readonly string[]) => Promise<ResponderRule>
}

/** How often alarms are evaluated. Most of their delays are longer. */
const checkEveryMs = 2000
const deliverWithinMs = 10_000
/** A new leader waits this long before it sends, to learn what its predecessor has sent. */
const settleMs = 5000
/** Uptime before a node may resolve an alarm that it never saw. By then it would have raised any that still applies. */
const warmUpMs = 90_000
/** The findings that a pause causes have ended within this time, when the nodes have exchanged new reports. */
const afterPauseMs = 5000
/** How long this node keeps sending its alarm history after another node has reported a different one. */
const shareHistoryMs = 5000

/** The other destinations are programs, which route by condition and object and so get every alarm. */
const isReadByPeople = ({ kind, format = 'haechi' }: DestinationPlan): boolean =>
  kind === 'mail' || (format !== 'haechi' && format !== 'alertmanager')

const titleOf = (alarm: Alarm | AlarmHistoryEntry): string =>
  describe(alarm.condition, alarmObject(alarm), alarm.detail).text

export class Alarms {
  readonly #options: AlarmsOptions
  readonly #nowMs: () => number
  readonly #nowEpochMs: () => number
  readonly #gate: BudgetGate
  readonly #tracker = new AlarmTracker()
  readonly #record = new AlarmRecord()
  readonly #destinations = new Map<string, Destination>()
  readonly #history = new AlarmHistory()
  readonly #deliveries: Deliveries
  readonly #exchange: DeliveryExchange | undefined
  readonly #files: readonly EntryFile[]
  /** The nodes that this one has heard from since its start. Undefined once that no longer matters. */
  #heardNodes: Set<string> | undefined = new Set()
  #historyDifferedMs = -Infinity
  #checks = 0
  #settings: unknown
  #settingsText: string | undefined
  #startedMs: number | undefined
  #checkedMs = -Infinity
  #leadsSinceMs: number | undefined
  #leader = ''

  constructor(options: AlarmsOptions) {
    this.#options = options
    this.#gate = new BudgetGate(options.budgets ?? new Budgets())
    this.#nowMs = options.nowMs ?? (() => performance.now())
    this.#nowEpochMs = options.nowEpochMs ?? (() => Date.now())
    const { directory, peers, log } = options
    this.#deliveries = new Deliveries(this.#nowEpochMs)
    this.#exchange = peers && new DeliveryExchange(this.#deliveries, peers)
    this.#files =
      directory === undefined
        ? []
        : [
            new EntryFile(directory, 'alarm-history.json', this.#history, log),
            new EntryFile(directory, 'alarm-deliveries.json', this.#deliveries, log),
          ]
  }

  /** Evaluates the alarms and starts due notifications, without waiting for them. Call it often; it limits its rate. */
  tick(): void {
    const nowMs = this.#nowMs()
    if (nowMs - this.#checkedMs < checkEveryMs) return
    this.#checkedMs = nowMs
    this.#startedMs ??= nowMs
    const assessment = this.#options.assessment()
    const { overview } = assessment
    const { level } = this.#options.state()
    this.#tracker.update(candidatesOf(assessment, level), nowMs, this.#nowEpochMs())
    if (overview.nodes.some(({ lastPause }) => (lastPause?.agoMs ?? Infinity) < afterPauseMs))
      this.#tracker.forgetInterruptions()
    this.#leader = overview.leader
    // A node that serves alone sends notifications like a leader, because no other node can.
    this.#leadsSinceMs =
      overview.leader === this.#options.nodeId ||
      overview.pair?.state === 'alone' ||
      overview.dynamicQuorum?.state === 'alone' ||
      overview.serveAlone?.state === 'serving'
        ? (this.#leadsSinceMs ?? nowMs)
        : undefined
    this.#configure()
    this.#exchange?.compare()
    this.#resumeOpenAlarms()
    this.#doubtStoredDeliveries(overview)
    this.#markEnded(overview)
    for (const destination of this.#destinations.values()) this.#notify(destination, overview)
    this.#recordHistory(overview)
    void this.save()
  }

  /** Writes what has changed to the data directory. Never rejects. */
  async save(): Promise<void> {
    const { clusterId } = this.#options.state()
    // Before the first check, the state may not be the cluster's yet.
    if (this.#startedMs !== undefined) await Promise.all(this.#files.map((file) => file.sync(clusterId)))
  }

  /** An alarm that was active when this node started keeps its start, and with that its acknowledgement. */
  #resumeOpenAlarms(): void {
    const open = this.#history.entries.filter(
      (entry) =>
        entry.clearedEpochMs === null &&
        this.#isMine(keyOf(entry), false) &&
        seenEndOf(entry, this.#tracker.recent) === undefined,
    )
    this.#tracker.adopt(open.map((entry) => ({ key: keyOf(entry), sinceEpochMs: entry.sinceEpochMs })))
  }

  /**
   * While this node was down, others may have sent the end of an alarm that is now active again. If they stay away and
   * could have had a quorum of their own, nobody knows, so the alarms are repeated rather than lost.
   */
  #doubtStoredDeliveries({ nodes }: ClusterOverview): void {
    const heard = this.#heardNodes
    if (heard === undefined) return
    for (const { id, role, report } of nodes)
      if (id === this.#options.nodeId || (role === 'node' && report)) heard.add(id)
    if (!this.#isSender || this.#uptimeMs < warmUpMs) return
    this.#heardNodes = undefined
    const unheard = nodes.filter(({ id }) => !heard.has(id))
    if (!unheard.some(({ role }) => role === 'node') || 2 * unheard.length < nodes.length) return
    const startedEpochMs = this.#nowEpochMs() - this.#uptimeMs
    const stored = this.#deliveries.entries.filter((one) => one.state === 'sent' && one.atEpochMs < startedEpochMs)
    this.#deliveries.write(stored.map((entry) => ({ ...entry, state: 'unconfirmed' })))
  }

  /** Also for recipients that fail or are no longer configured, so that a later occurrence is news to them. */
  #markEnded(overview: ClusterOverview): void {
    const active = new Set(this.#tracker.present.map(keyOf))
    const ended = this.#deliveries.entries.filter(
      ({ key, state, atEpochMs }) =>
        (state === 'sent' || state === 'unconfirmed') &&
        (!active.has(key) || this.#tracker.hasReturnedSince(key, atEpochMs)) &&
        (this.#isMine(key, true) || this.#isOrphan(key, overview)),
    )
    this.#deliveries.write(ended.map((entry) => ({ ...entry, state: 'ended' })))
  }

  /** A node that was removed from the cluster cannot end its own alarm. */
  #isOrphan(key: string, { nodes }: ClusterOverview): boolean {
    return this.#isSender && key.startsWith('no-quorum/') && !nodes.some(({ id }) => key === `no-quorum/${id}`)
  }

  get #uptimeMs(): number {
    return this.#startedMs === undefined ? 0 : this.#nowMs() - this.#startedMs
  }

  get #isSender(): boolean {
    return this.#leadsSinceMs !== undefined && this.#nowMs() - this.#leadsSinceMs >= settleMs
  }

  isRaised(condition: Condition, object: string): boolean {
    return this.#tracker.isRaised(condition, object)
  }

  #recordHistory(overview: ClusterOverview): void {
    this.#checks++
    const { present, recent } = this.#tracker
    const mine = (key: string, over: boolean): boolean =>
      this.#isMine(key, over) || (over && this.#isOrphan(key, overview))
    // A fault that this node has not seen during its warm-up had ended when it started.
    const unseenMs = this.#uptimeMs < warmUpMs + settleMs ? this.#uptimeMs : 0
    this.#history.record({ present, recent, mine }, Math.round(this.#nowEpochMs() - unseenMs))
  }

  #configure(): void {
    const document = runningRevision(this.#options.state()).effective
    if (document.alarms === this.#settings) return
    this.#settings = document.alarms
    // Every revision creates new objects. Unchanged settings must not reset the retry backoff.
    const text = JSON.stringify(document.alarms)
    if (text === this.#settingsText) return
    this.#settingsText = text
    const { sealer } = this.#options
    const plans = destinationPlans(
      document.alarms,
      (secret, kind) => (kind === 'url' ? openUrl(secret, sealer) : openPassword(secret, sealer, 'alarm-secret')),
      sealer && ((address) => sealer.digest(address)),
    )
    for (const name of this.#destinations.keys())
      if (!plans.some((plan) => plan.name === name)) this.#destinations.delete(name)
    for (const plan of plans) {
      const known = this.#destinations.get(plan.name)
      if (known === undefined) this.#destinations.set(plan.name, new Destination(plan, this.#deliveries))
      else known.use(plan)
    }
  }

  /** Whether this is the node's own `no-quorum` alarm, which it must report itself because there is no leader. */
  #isOwn(key: string): boolean {
    return key === keyOf({ condition: 'no-quorum', object: this.#options.nodeId })
  }

  /** Whether this node reports the alarm, or its end (`over`): only if it saw the alarm or is past `warmUpMs`. */
  #isMine(key: string, over: boolean): boolean {
    const isWarm = this.#uptimeMs >= warmUpMs
    return (
      this.#isOwn(key) ||
      (this.#isSender &&
        !key.startsWith('no-quorum/') &&
        (!over || isWarm || this.#tracker.recent.some((alarm) => keyOf(alarm) === key)))
    )
  }

  #notify(destination: Destination, overview: ClusterOverview): void {
    const { plan } = destination
    const { recent, present } = this.#tracker
    this.#record.follow(this.#options.state())
    const nowEpochMs = this.#nowEpochMs()
    const silences = this.#record.silences(nowEpochMs)
    const isWanted = (alarm: Alarm): boolean =>
      atLeast(alarm.severity, plan.minimumSeverity) && !isMuted(alarm, present, silences)
    const byKey = new Map(present.map((alarm) => [keyOf(alarm), alarm]))
    const covered = (alarm: Alarm, has: (key: string) => boolean): boolean => {
      const cause = byKey.get(alarm.causedBy ?? '')
      if (cause === undefined) return false
      const isNotified = has(keyOf(cause)) || (isWanted(cause) && this.#isMine(keyOf(cause), false))
      const acknowledgedEpochMs = this.#record.acknowledgementOf(cause)?.atEpochMs
      return isCovered(alarm, cause, { isNotified, acknowledgedEpochMs, silences })
    }
    destination.notify(
      {
        present,
        recent,
        wanted: isWanted,
        isReadByPeople: isReadByPeople(plan),
        covered,
        isAcknowledged: (alarm) => this.#record.acknowledgementOf(alarm) !== null,
        mine: (key, over) => this.#isMine(key, over) || this.#isOrphan(key, overview),
      },
      this.#nowMs,
      (to, notices, mailboxes) => this.#deliver(to, notices, mailboxes),
      (answer) => this.#onDelivery(destination, answer),
    )
  }

  #onDelivery({ plan, problem }: Destination, { ok, text }: Answer): void {
    void this.save()
    if (!ok)
      this.#options.log('warn', `alarms: ${plan.name} was not notified: ${text}`, {
        destination: plan.name,
        failing: problem !== '',
      })
    this.#options.told()
  }

  /** Sends notifications to one destination. A failure is returned as the result; the promise never rejects. */
  async #deliver(
    plan: DestinationPlan,
    notices: readonly Notice[],
    mailboxes?: readonly string[],
    isOnDemand = false,
  ): Promise<DeliveryResult> {
    const { deliver, authority, call } = plan
    const { state, nodeId, rule = responderRule, timeoutMs = deliverWithinMs } = this.#options
    try {
      const { active, membership, certificates, clusterId } = state()
      const document = active.stored
      const own = [...document.vips.map(({ address }) => address), ...machineHosts(membership)]
      const stored = certificates.find(({ name }) => name === authority)
      if (authority !== undefined && stored?.kind !== 'authority')
        return answerOf(false, alarmsMessages.unknownAuthority({ name: authority }))
      const authorities = stored?.kind === 'authority' ? stored.certificates : undefined
      const rules = { allowed: await rule(own), authorities, timeoutMs }
      const gated = await this.#gate.run({ ...call, isOnDemand }, async () => {
        const result = await deliver(notices, { clusterId, nodeId, nowEpochMs: this.#nowEpochMs() }, rules, mailboxes)
        // A server that has accepted one address has accepted the password.
        return { ...result, ok: result.ok || result.accepted !== undefined, result }
      })
      return 'isHeld' in gated
        ? { ok: false, ...coded('text', clauses([gated.reason, alarmsMessages.retryNow({ name: plan.name })])) }
        : gated.result
    } catch (error) {
      return failed(error)
    }
  }

  // Exchange with the other nodes

  /** The active alarms and the state of each destination, for the status report. Undefined on a follower. */
  get shared(): NodeAlarms | undefined {
    if (this.#leadsSinceMs === undefined) return undefined
    const raised = this.#tracker.present.map((alarm) => ({ key: keyOf(alarm), sinceEpochMs: alarm.sinceEpochMs }))
    const told = [...this.#destinations].map(([destination, { last }]) => ({ destination, last: last ?? null }))
    return { raised, told, isSummary: true }
  }

  /** Learns from the leader's status report which alarms are active, and the state of each destination. */
  heard(from: string, shared: NodeAlarms): void {
    if (from !== this.#leader || this.#leadsSinceMs !== undefined) return
    try {
      this.#adopt(shared)
    } catch {
      // Another version may use a different format, which must not crash this node.
    }
  }

  #adopt({ raised, told }: NodeAlarms): void {
    this.#tracker.adopt(raised)
    for (const { destination, last } of told) {
      const known = this.#destinations.get(destination)
      if (known === undefined) continue
      known.standBy()
      if (last !== null) known.last = last
    }
  }

  /** The part of the history that goes into this node's status report. */
  get sharedHistory(): AlarmHistoryPage {
    return this.#history.page(this.#nowMs() - this.#historyDifferedMs < shareHistoryMs ? this.#checks : undefined)
  }

  /** Merges the history from another node's status report. */
  heardHistory(page: AlarmHistoryPage | null): void {
    if (page?.digest === this.#history.digest) return
    this.#history.merge(page?.entries)
    if (page?.digest !== this.#history.digest) this.#historyDifferedMs = this.#nowMs()
  }

  /** The failing destinations, for this node's status report. */
  get troubles(): readonly NodeTrouble[] {
    if (this.#leadsSinceMs === undefined) return []
    return [...this.#destinations].flatMap(([object, { problem }]) =>
      problem === ''
        ? []
        : [{ condition: 'destination-failing', object, severity: 'warning', ...coded('detail', problem) } as const],
    )
  }

  /** The destinations, for the register. Like `troubles`, they come from the node that sends. */
  dependencies(): Dependency[] {
    return this.#leadsSinceMs === undefined ? [] : [...this.#destinations.values()].map(({ dependency }) => dependency)
  }

  // For the API

  /** The alarm history with titles, newest first. */
  history(): readonly AlarmHistoryItem[] {
    const ends = new Map(this.#tracker.present.map((alarm) => [keyOf(alarm), alarm.endedEpochMs]))
    return this.#history.entries.map((entry) => {
      const endedEpochMs = entry.clearedEpochMs === null ? ends.get(keyOf(entry)) : undefined
      return { ...entry, ...(endedEpochMs !== undefined && { endedEpochMs }), title: titleOf(entry) }
    })
  }

  /** For the monthly report. */
  criticalPeriods(): readonly CriticalPeriod[] {
    return this.#tracker.criticalPeriods.map(({ alarm, ...period }) => {
      const { condition, object } = alarm
      return { ...period, condition, object, title: titleOf(alarm) }
    })
  }

  view(): AlarmsView {
    const nowEpochMs = this.#nowEpochMs()
    this.#configure()
    this.#record.follow(this.#options.state())
    const silences = this.#record.silences(nowEpochMs)
    const { nodeId } = this.#options
    const { present } = this.#tracker
    const viewOf = (alarm: Alarm): AlarmView => {
      const { condition, object, severity, sinceEpochMs, endedEpochMs, clearedEpochMs, affects, causedBy } = alarm
      const { kind } = catalogue[condition]
      return {
        condition,
        object,
        severity,
        ...coded('detail', messageAt(alarm, 'detail')),
        title: titleOf(alarm),
        next: remedyOf(condition).text,
        kind,
        ...(affects && { affects }),
        ...(causedBy !== undefined && { causedBy }),
        sinceEpochMs,
        ...(endedEpochMs !== undefined && { endedEpochMs }),
        clearedEpochMs,
        acknowledged: this.#record.acknowledgementOf(alarm),
        silenced: clearedEpochMs === null && isMuted(alarm, present, silences),
      }
    }
    return {
      present: present.map(viewOf),
      recent: this.#tracker.recent.map(viewOf),
      silences,
      destinations: [...this.#destinations.values()].map(({ plan, last }) => ({
        name: plan.name,
        kind: plan.kind,
        ...(plan.format === undefined ? {} : { format: plan.format }),
        to: plan.to,
        ...(plan.heartbeatInterval === undefined ? {} : { heartbeatInterval: plan.heartbeatInterval }),
        minimumSeverity: plan.minimumSeverity,
        last: last ?? null,
      })),
      node: nodeId,
      teller: this.#leadsSinceMs === undefined ? this.#leader : nodeId,
    }
  }

  /** Sends a test notification and returns the result. Undefined if there is no such destination. */
  async test(name: string, by: string): Promise<Answer | undefined> {
    this.#configure()
    const destination = this.#destinations.get(name)
    if (destination === undefined) return undefined
    const { plan } = destination
    const answer = await this.#deliver(
      plan,
      [
        {
          status: 'raised',
          key: `test/${name}`,
          condition: 'test',
          object: name,
          severity: 'info',
          title: `This is a test, sent by ${by}: alarms reach ${name}`,
          next: 'Nothing has to be done',
          sinceEpochMs: this.#nowEpochMs(),
          clearedEpochMs: null,
          stage: '',
        },
      ],
      undefined,
      true,
    )
    destination.record({ ...answer, atEpochMs: this.#nowEpochMs() })
    if (answer.ok && destination.plan === plan) destination.use(plan)
    return answer
  }
}
