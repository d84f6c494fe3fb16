/** Applies `syslog`, and reports the collectors' state to the API, the metrics and the alarms. */
import { coded, messageAt } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { ContactRecords } from '../../../observe/dependencies/contact-records.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { noMaterial, type TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import type { CollectorStatus, Counts, SyslogView } from '../api-schemas.ts'
import { syslogMessages } from '../messages/en.ts'
import { endpointOf, logKinds, withDefaults, type CollectorSettings } from '../values.ts'
import { AuditFeed } from './audit-feed.ts'
import { Supervisor } from './supervisor.ts'
import type { Target } from './thread-messages.ts'

const maxEarlyLines = 500
const none: Counts = { sent: 0, waiting: 0, dropped: 0 }

export class SyslogService implements Service {
  readonly #context: ServiceContext
  readonly #supervisor: Supervisor
  readonly #audit: AuditFeed | undefined
  #collectors: readonly CollectorSettings[] = []
  #material: TlsMaterial = noMaterial
  /** The lines from before the first configuration, which tell why the node has started. */
  #early: string[] | undefined = []
  #failing: readonly string[] = []
  readonly #contacts = new ContactRecords()

  constructor(context: ServiceContext) {
    this.#context = context
    this.#supervisor = new Supervisor(context)
    this.#audit = context.cluster && new AuditFeed(context.cluster, this.#supervisor)
    context.peers.listen('syslog-status', () => this.#statuses())
  }

  configure({ syslog }: EffectiveDocument): void {
    this.#collectors = syslog?.collectors.map(withDefaults) ?? []
    this.#update()
    for (const line of this.#early ?? []) this.#supervisor.addSystemLine(line)
    this.#early = undefined
  }

  useCertificates(material: TlsMaterial): void {
    this.#material = material
    this.#update()
  }

  #update(): void {
    void this.#supervisor.configure(this.#collectors.map((collector) => targetOf(collector, this.#material)))
  }

  useLogLine(line: string): void {
    if (this.#early === undefined) this.#supervisor.addSystemLine(line)
    else if (this.#early.length < maxEarlyLines) this.#early.push(line)
  }

  everySecond(): void {
    const { log } = this.#context
    this.#audit?.tick(performance.now())
    const statuses = this.#statuses()
    for (const { name: collector, error } of statuses) {
      const wasFailing = this.#failing.includes(collector)
      if (error !== '' && !wasFailing) log('warn', 'syslog forwarding fails', { collector, cause: error })
      if (error === '' && wasFailing) log('info', 'syslog forwarding works again', { collector })
    }
    this.#failing = statuses.filter(({ error }) => error !== '').map(({ name }) => name)
    this.#contacts.retain(statuses.map(({ name }) => name))
    for (const status of statuses) {
      const contact = this.#contacts.of(status.name)
      if (status.error !== '') contact.failed(Date.now(), messageAt(status, 'error'))
      else if (status.state === 'sending') contact.succeeded(Date.now())
    }
  }

  dependencies(): Dependency[] {
    return this.#collectors.map(({ name }) => ({
      kind: 'syslog',
      name,
      contact: this.#contacts.of(name),
      ownFinding: 'syslog-failing',
    }))
  }

  #statuses(): CollectorStatus[] {
    return this.#collectors.map((collector) => {
      const { name } = collector
      const { access = none, system = none, error, isConnected, isDropping } = this.#supervisor.status(name) ?? {}
      const audit = this.#audit?.status(name)
      const failure = error || this.#supervisor.failure || audit?.error
      return {
        name,
        node: this.#context.nodeId,
        endpoint: endpointOf(collector),
        state: failure ? 'failing' : isDropping ? 'dropping' : isConnected ? 'sending' : 'connecting',
        ...coded('error', failure || (isDropping ? syslogMessages.dropping() : '')),
        access,
        audit: audit?.counts ?? none,
        system,
      }
    })
  }

  async view(): Promise<SyslogView> {
    if (this.#collectors.length === 0) return { collectors: [], missing: [] }
    const { byNode, missing } = await this.#context.peers.query('syslog-status', null)
    const others = [...byNode.values()].flatMap((list) => (Array.isArray(list) ? (list as CollectorStatus[]) : []))
    const collectors = [...this.#statuses(), ...others]
    return { collectors: collectors.sort((a, b) => (`${a.name} ${a.node}` < `${b.name} ${b.node}` ? -1 : 1)), missing }
  }

  troubles(): NodeTrouble[] {
    return this.#statuses()
      .filter(({ error }) => error !== '')
      .map((status) => ({
        condition: 'syslog-failing',
        object: `${status.node}/${status.name}`,
        severity: 'warning',
        ...coded('detail', messageAt(status, 'error')),
      }))
  }

  metrics(page: Page): void {
    const statuses = this.#statuses()
    const byLog = (count: keyof Counts) =>
      statuses.flatMap((status) =>
        logKinds.map((log) => [{ collector: status.name, log }, status[log][count]] as const),
      )
    page.gauge(
      'haechi_syslog_up',
      '1 while the collector accepts messages.',
      statuses.map(({ name, state }) => [{ collector: name }, Number(state === 'sending' || state === 'dropping')]),
    )
    page.counter('haechi_syslog_sent_total', 'Lines and audit entries sent to the collector.', byLog('sent'))
    page.gauge('haechi_syslog_waiting', 'Lines and audit entries that wait for the collector.', byLog('waiting'))
    page.counter('haechi_syslog_dropped_total', 'Lines and audit entries that did not fit the queue.', byLog('dropped'))
  }

  stop(): Promise<void> {
    this.#collectors = []
    return this.#supervisor.configure([])
  }
}

function targetOf(collector: CollectorSettings, { authorities, keyPairs }: TlsMaterial): Target {
  const ca = authorities.find(({ name }) => name === collector.authority)
  const pair = keyPairs.find(({ name }) => name === collector.certificate)
  return {
    ...collector,
    tls: { ...(ca && { ca: ca.certificates }), ...(pair && { cert: pair.chain, key: pair.key }) },
    missing: (ca ? undefined : collector.authority) ?? (pair ? undefined : collector.certificate),
  }
}
