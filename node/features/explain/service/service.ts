/** Keeps the records of refused and failed requests of all nodes, and finds them by reference id or by filter. */
import { coded } from '../../../../messages/message.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { nodeTagOf, readReference } from '../../../traffic/proxy/telemetry/reference.ts'
import {
  fixedResponse,
  type RefusalChannel,
  type RefusalRecord,
} from '../../../traffic/proxy/telemetry/refusal-record.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { SharedEvents } from '../../../services/shared-events.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { defaultRetentionDays, maxRetentionDays } from '../values.ts'
import { RecordFile } from './record-file.ts'
import type { Explanation, RefusalFilter, RefusalsView } from './views.ts'
import { disk } from '../../../base/disk/disk.ts'
import { completesWithin } from '../../../base/disk/deadline.ts'

const limits = { events: 10_000, characters: 8 * 1024 * 1024 }
const dayMs = 86_400_000
const stopLimitMs = 2000

type Check = (value: unknown) => value is RefusalRecord

/** Records may come from a node of another version. The schema library is loaded only when somebody reads them. */
const loadCheck = disk.lazy((): Promise<Check> => import('./views.ts').then(({ isRecord }) => isRecord))

export const withoutClient = (record: RefusalRecord): RefusalRecord => ({ ...record, client: '***' })

export class ExplainService implements Service {
  readonly #context: ServiceContext
  readonly #key: Uint8Array
  readonly #records: SharedEvents
  readonly #counts = { recorded: 0, skipped: 0 }
  /** `haechi run` has no data directory. */
  #file: RecordFile | undefined
  #document: EffectiveDocument | undefined

  constructor(context: ServiceContext) {
    this.#context = context
    this.#key = context.key('reference')
    this.#records = new SharedEvents('refusals', context.peers, limits)
    this.#records.maxAgeMs = maxRetentionDays * dayMs
    const channel = context.channels.get<RefusalChannel>('refusals')
    channel.publish({ key: this.#key })
    channel.onMessage = (_worker, message) => {
      if (typeof message === 'number') this.#counts.skipped += message
      else this.add(message)
    }
    context.peers.listen('refusal', (_from, id) => this.#local(String(id)))
  }

  add(record: RefusalRecord): void {
    this.#counts.recorded++
    const fault = this.#context.services.call('poolFault', record.pool, record.cause).find(Boolean)
    const { detailCoded: _replaced, ...rest } = record
    const explained = fault && { ...rest, setting: fault.setting, values: '', ...coded('detail', fault.detail) }
    this.#records.add(record.id, `${record.cause} ${record.status}`, explained ?? record)
  }

  start(): void {
    const { cluster, log } = this.#context
    this.#file = cluster && new RecordFile(cluster.directory, this.#records, log)
    void this.#file?.sync()
    // Records must be readable on a stalled disk. A cluster's API loads this module anyway.
    if (cluster !== undefined) loadCheck().catch(() => undefined)
  }

  configure(document: EffectiveDocument): void {
    this.#document = document
  }

  everySecond(): void {
    const { cluster } = this.#context
    // A node that still reads its log may see an earlier, shorter setting.
    if (cluster?.isCurrent() !== false) {
      const document = cluster?.state().document ?? this.#document
      this.#records.maxAgeMs = (document?.failedRequests?.retentionDays ?? defaultRetentionDays) * dayMs
    }
    this.#records.everySecond()
    void this.#file?.sync()
  }

  async stop(): Promise<void> {
    if (this.#file !== undefined) await completesWithin(this.#file.flush(), stopLimitMs)
  }

  /** Leaves the client's address out unless `withClient`. @returns undefined: this cluster has not issued the id */
  async explain(reference: string, withClient = false): Promise<Explanation | undefined> {
    const { peers, nodeId } = this.#context
    const id = reference.toLowerCase()
    const facts = readReference(this.#key, id)
    const local = this.#local(id)
    const found = local !== null || facts === undefined ? [local] : (await peers.query('refusal', id)).byNode.values()
    const record = [...found].find(await loadCheck())
    if (record !== undefined) {
      const { time, node, status, cause } = record
      return { id, time, node, status, cause, record: withClient ? record : withoutClient(record) }
    }
    if (facts === undefined) return undefined
    const node = [nodeId, ...peers.otherNodes].find((name) => nodeTagOf(name) === facts.nodeTag) ?? ''
    return { id, time: facts.time, node, status: facts.status, cause: facts.code || fixedResponse, record: null }
  }

  async list(filter: RefusalFilter): Promise<RefusalsView> {
    return { ...(await inSlices(this.#search(filter, await loadCheck()))), catchingUp: this.#records.isBehind }
  }

  metrics(page: Page): void {
    page.counter(
      'haechi_refusals_total',
      'Refused and failed requests, by whether their details were recorded or skipped in a flood.',
      Object.entries(this.#counts).map(([result, count]) => [{ result }, count]),
    )
    page.gauge(
      'haechi_refusal_records',
      'Records of refusals on this node, including copies from other nodes.',
      this.#records.events.size,
    )
  }

  #local(id: string): unknown {
    return JSON.parse(this.#records.events.get(id)?.json ?? 'null')
  }

  *#search(filter: RefusalFilter, isRecord: Check): Steps<Omit<RefusalsView, 'catchingUp'>> {
    const { since = 0, until = Infinity, limit = 100 } = filter
    const refusals: RefusalRecord[] = []
    for (const event of this.#records.newestFirst()) {
      if (event.time < since || event.time > until) continue
      yield
      const record: unknown = JSON.parse(event.json)
      if (!matches(record as Partial<RefusalRecord>, filter) || !isRecord(record)) continue
      if (refusals.length === limit) return { refusals, more: true }
      refusals.push(record)
    }
    return { refusals, more: false }
  }
}

function matches(record: Partial<RefusalRecord>, { status, host, ...filter }: RefusalFilter): boolean {
  return (
    (['client', 'cause', 'listener', 'route'] as const).every(
      (name) => (filter[name] ?? record[name]) === record[name],
    ) &&
    (status === undefined || String(record.status).startsWith(status.replace('xx', ''))) &&
    (host === undefined || hostMatches(String(record.host), host.toLowerCase()))
  )
}

function hostMatches(host: string, wanted: string): boolean {
  const name = host.replace(/\.?(:\d*)?$/, '')
  return routeHostCovers(wanted, name) || wanted === host
}
