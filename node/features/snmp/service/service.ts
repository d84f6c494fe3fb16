/** Runs the SNMP agent while the configuration has `snmp`, and gives it the cluster's state. */
import { hash } from 'node:crypto'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import type { AlarmView } from '../../../operations/alarms/schemas.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { isSameData } from '../../../observe/rows/diff.ts'
import type { ClusterOverview } from '../../../observe/schemas.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { SnmpView } from '../api-schemas.ts'
import { snmpMessages } from '../messages/en.ts'
import type { Snmp } from '../schema.ts'
import { Agent } from './agent.ts'
import { Notifier } from './notifier.ts'
import { buildSnapshot, Snapshot, snapshotLifetimeMs } from './snapshot.ts'
import { defaultPort } from './snmpd-config.ts'

/** Net-SNMP's enterprise number, and the format "octets" (RFC 3411, SnmpEngineID). */
const engineIdPrefix = '80001f8805'

export class SnmpService implements Service {
  readonly #context: ClusterServiceContext
  #settings: Snmp | undefined
  #agent: Agent | undefined
  #notifier: Notifier | undefined
  #reconciling: Promise<void> | undefined
  #isStopped = false
  /** Builds the snapshot of the latest overview when it is first requested. */
  #snapshot: (() => Promise<Snapshot>) | undefined
  #keepsSnapshotUntilMs = 0
  #requestsTotal = 0
  #notificationsTotal = 0

  constructor(context: ClusterServiceContext) {
    this.#context = context
  }

  configure({ snmp }: EffectiveDocument): void {
    // New receivers get the alarms that are already active.
    if (!isSameData(snmp?.receivers, this.#settings?.receivers)) this.#notifier = undefined
    if (!isSameData(snmp, this.#settings)) this.#settings = snmp
    if (snmp === undefined) this.#snapshot = undefined
  }

  everySecond(): void {
    if (this.#isStopped || (this.#settings === undefined && this.#agent === undefined)) return
    this.#reconciling ??= this.#reconcile()
      .catch((error: Error) => this.#context.log('error', `SNMP: ${error.message}`))
      .finally(() => (this.#reconciling = undefined))
  }

  async #reconcile(): Promise<void> {
    const { nodeId } = this.#context
    const settings = this.#settings
    const own = this.#endpoints().find(({ node }) => node === nodeId)
    const plan = settings && own && { settings, nodeId, address: own.address, engineId: own.engineId }
    if (plan?.settings !== this.#agent?.plan.settings || plan?.address !== this.#agent?.plan.address) {
      await this.#agent?.stop()
      this.#agent = plan && new Agent(this.#context, plan, () => this.#onRequest())
    }
    await this.#agent?.tick()
  }

  #onRequest(): Promise<Snapshot> {
    this.#requestsTotal++
    return this.#snapshot?.() ?? Promise.resolve(new Snapshot())
  }

  useOverview(overview: ClusterOverview, activeAlarms: () => readonly AlarmView[]): void {
    const settings = this.#settings
    if (settings === undefined) return
    const alarms = activeAlarms()
    const own = this.#context.reports().find(({ id }) => id === overview.self)
    // Without the report, counters would appear to have been reset.
    if (own !== undefined && performance.now() >= this.#keepsSnapshotUntilMs) {
      let snapshot: Promise<Snapshot> | undefined
      this.#snapshot = () => {
        if (snapshot === undefined) this.#keepsSnapshotUntilMs = performance.now() + snapshotLifetimeMs(overview)
        return (snapshot ??= inSlices(buildSnapshot(overview, alarms, own)))
      }
    }
    const session = this.#currentAgent?.session
    if (session === undefined || !settings.receivers?.length) return
    this.#notifier ??= new Notifier()
    const changes = [
      ...this.#notifier.vipChanges(overview),
      ...this.#notifier.alarmChanges(alarms, settings.minimumSeverity ?? 'warning'),
    ]
    for (const varbinds of changes) session.notify(varbinds)
    this.#notificationsTotal += changes.length
  }

  /** Undefined while the agent still has earlier settings. */
  get #currentAgent(): Agent | undefined {
    return this.#agent?.plan.settings === this.#settings ? this.#agent : undefined
  }

  #endpoints(): SnmpView['agents'] {
    if (this.#settings === undefined) return []
    const { listen = [], port = defaultPort } = this.#settings
    const { membership, clusterId } = this.#context.cluster.state()
    return [...membership.voters, ...membership.learners]
      .filter(({ role }) => role === 'node')
      .map(({ id, address }) => ({
        node: id,
        address: listen.find(({ node }) => node === id)?.address ?? parseHostPort(address)?.host ?? '',
        port,
        engineId: engineIdPrefix + hash('sha256', `${clusterId}/${id}`).slice(0, 24),
      }))
  }

  #state(): SnmpView['state'] {
    if (this.#settings === undefined) return 'off'
    if (this.#currentAgent?.session !== undefined) return 'running'
    return this.#currentAgent?.problem === undefined ? 'starting' : 'failed'
  }

  view(): SnmpView {
    const agents = this.#endpoints()
    const unknown = this.#settings?.listen?.find(({ node }) => !agents.some((agent) => agent.node === node))
    const problem = this.problems()[0] ?? (unknown && snmpMessages.unknownNode({ name: unknown.node }))
    return { node: this.#context.nodeId, state: this.#state(), ...coded('error', problem), agents }
  }

  problems(): readonly Message[] {
    const problem = this.#currentAgent?.problem
    return problem === undefined ? [] : [problem]
  }

  metrics(page: Page): void {
    if (this.#settings === undefined) return
    page.gauge('haechi_snmp_up', 'Whether the SNMP agent serves requests.', Number(this.#state() === 'running'))
    page.counter('haechi_snmp_requests_total', 'AgentX requests from snmpd.', this.#requestsTotal)
    page.counter('haechi_snmp_notifications_total', 'Notifications passed to snmpd.', this.#notificationsTotal)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#reconciling
    await this.#agent?.stop()
  }
}
