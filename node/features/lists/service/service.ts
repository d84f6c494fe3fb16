/** On the leader: downloads the lists of `listSources`, and stores the good ones for all nodes. */
import { causeOf, MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { fieldsUsingList } from '../../../config/schema/list-uses.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { scopeOfFields } from '../../../services/expiry/stored.ts'
import { copyKeyOf, copyOf, originOf, readCopy, type ListCopy } from '../../../state/list-copies.ts'
import { listRecordsLevel as level, recordLimits } from '../../../state/records.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import { checkCoverage, readAddresses } from './addresses.ts'
import { download, type Download } from './download.ts'
import { submit, type Refresh } from './refresh.ts'
import { RevocationSources } from './revocation-sources.ts'

const maxAddressBytes = 8 * 1024 * 1024
const maxRunning = 4
const firstRetryMs = 5000
const maxRetryMs = 300_000
const keepRemovedMs = 7 * 86_400_000

interface Job {
  readonly source: ListSource
  readonly contact: ContactRecord
  dueMs: number
  retryMs: number
  isRunning: boolean
  /** The log index of the last upload of its authority. */
  uploadIndex?: number | undefined
}

/** Names the URL by its origin and position, because its path or query may hold a token. */
const failureAt = ({ urls }: ListSource, at: number, cause: Reason): MessageError =>
  new MessageError(listsMessages.failed({ url: `${new URL(urls[at]!).origin} (urls[${at}])`, cause }))

export class ListService implements Service {
  readonly #context: ClusterServiceContext
  readonly #revocations: RevocationSources
  readonly #stopping = new AbortController()
  /** By the key of the copy. Empty unless this node leads. */
  #jobs = new Map<string, Job>()
  #sources: readonly ListSource[] | undefined
  #isTidying = false

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#revocations = new RevocationSources(context.cluster)
  }

  stateChanged(): void {
    const { cluster } = this.#context
    const sources = cluster.isLeader() ? cluster.state().document.listSources : undefined
    if (sources !== this.#sources) this.#plan(sources)
    const jobs = [...this.#jobs.values()]
    let running = jobs.filter(({ isRunning }) => isRunning).length
    for (const job of jobs) {
      const uploadIndex = this.#revocations.uploadIndex(job.source)
      if (uploadIndex !== job.uploadIndex) {
        job.uploadIndex = uploadIndex
        job.dueMs = 0
        this.#revocations.uploaded(job.source)
      }
      if (job.isRunning || job.dueMs > performance.now() || running >= maxRunning) continue
      running++
      void this.#run(job)
    }
  }

  everySecond(): void {
    this.stateChanged()
    if (this.#isTidying || !this.#context.cluster.isLeader()) return
    this.#isTidying = true
    this.#tidy()
      .catch((error: Error) => this.#context.log('warn', `unused list copies were not removed: ${error.message}`))
      .finally(() => (this.#isTidying = false))
  }

  dependencies(): Dependency[] {
    const { document } = this.#context.cluster.state()
    return (document.listSources ?? []).map((source) => ({
      kind: 'list-url',
      name: copyKeyOf(source),
      affects: () => scopeOfFields(document, fieldsUsingList(document, source)),
      contact: this.#jobs.get(copyKeyOf(source))?.contact,
    }))
  }

  renewalDue(kind: 'certificate' | 'revocation-list', name: string): number | undefined {
    if (kind !== 'revocation-list' || this.#context.cluster.state().isPassive) return undefined
    return this.#revocations.renewalDue(name)
  }

  metrics(page: Page): void {
    const rows = page.rows([...this.#jobs.values()], ({ source }) => ({ list: copyKeyOf(source) }))
    rows.gauge('haechi_list_refresh_failing', '1 if the downloads of a list fail, else 0. Only on the leader.', (job) =>
      Number(job.contact.isFailing),
    )
  }

  stop(): void {
    this.#stopping.abort()
  }

  #plan(sources: readonly ListSource[] | undefined): void {
    this.#sources = sources
    const jobs = (sources ?? []).map((source): [string, Job] => {
      const known = this.#jobs.get(copyKeyOf(source))
      if (JSON.stringify(known?.source) === JSON.stringify(source)) return [copyKeyOf(source), known!]
      const contact = new ContactRecord(copyOf(source, this.#context.cluster.state()) === undefined ? 0 : 2)
      return [copyKeyOf(source), { source, contact, dueMs: 0, retryMs: firstRetryMs, isRunning: false }]
    })
    this.#jobs = new Map(jobs)
  }

  async #run(job: Job): Promise<void> {
    const { source, contact } = job
    let waitMs = durationMs(source.refreshInterval ?? '1h')
    const refresh: Refresh = {
      source,
      read: (at, maxBytes, parse) => this.#read(source, at, maxBytes, parse),
      isCurrent: () => this.#isCurrent(job),
      store: (copy) => this.#store(job, copy),
    }
    job.isRunning = true
    job.dueMs = Infinity
    try {
      await (source.accessList === undefined ? this.#revocations.refresh(refresh) : this.#refreshAddresses(job))
      contact.succeeded(Date.now())
      job.retryMs = firstRetryMs
      waitMs = Math.min(waitMs, Math.max(2 * firstRetryMs, this.#revocations.nextDownloadInMs(source, Date.now())))
    } catch (error) {
      if (job.retryMs === firstRetryMs && !this.#stopping.signal.aborted)
        this.#context.log('warn', `${copyKeyOf(source)} was not refreshed: ${(error as Error).message}`)
      contact.failed(Date.now(), causeOf(error))
      waitMs = Math.min(waitMs, job.retryMs)
      job.retryMs = Math.min(maxRetryMs, job.retryMs * 2)
    }
    job.isRunning = false
    job.dueMs = Math.min(job.dueMs, performance.now() + waitMs)
  }

  #serverCas({ serverAuthority: name }: ListSource): string | undefined {
    if (name === undefined) return undefined
    const stored = this.#context.cluster.state().certificate(name)
    if (stored?.kind !== 'authority') throw new MessageError(listsMessages.unknownAuthority({ name }))
    return stored.certificates
  }

  async #read<Result>(
    source: ListSource,
    at: number,
    maxBytes: number,
    read: (got: Download) => Promise<Result>,
  ): Promise<Result> {
    const url = new URL(source.urls[at]!)
    try {
      return await read(await download(url, { maxBytes, ca: this.#serverCas(source), signal: this.#stopping.signal }))
    } catch (error) {
      const cause =
        (error instanceof MessageError ? undefined : explainConnectionError(error)) ?? causeOf(error as Error)
      throw failureAt(source, at, cause)
    }
  }

  async #refreshAddresses(job: Job): Promise<void> {
    const { source } = job
    const origin = originOf(source)
    const known = copyOf(source, this.#context.cluster.state())
    const networks = new Set<string>()
    const versions: number[] = []
    const older: number[] = []
    for (const at of source.urls.keys())
      await this.#read(source, at, maxAddressBytes, async ({ body, modifiedEpochMs }) => {
        const published = await inSlices(readAddresses(body.toString(), source.select))
        const version = published.version || modifiedEpochMs
        const previous = (known?.origin === origin && known.versions?.[at]) || 0
        if (version > 0 && version < previous) older.push(at)
        versions.push(version || previous)
        for (const network of published.networks) networks.add(network)
        if (networks.size > recordLimits.value / 8)
          throw new MessageError(listsMessages.tooLarge({ max: recordLimits.value }))
      })
    const items = [...networks].sort()
    await inSlices(checkCoverage(items))
    // A server that gives each response a new date must not cause a write each time.
    const isSame = known?.origin === origin && known.items.join() === items.join()
    // Mirrors give the same list different dates.
    if (!isSame && older.length > 0) throw failureAt(source, older[0]!, listsMessages.older())
    await this.#store(job, { origin, items, versions: isSame ? (known.versions ?? versions) : versions })
  }

  #isCurrent(job: Job): boolean {
    return this.#jobs.get(copyKeyOf(job.source)) === job
  }

  async #store(job: Job, copy: ListCopy): Promise<void> {
    if (this.#isCurrent(job)) await this.#write(copyKeyOf(job.source), copy)
  }

  async #write(key: string, copy: ListCopy | null): Promise<void> {
    const { cluster } = this.#context
    const value = copy && JSON.stringify(copy)
    const stored = cluster.state().records('lists').entries.get(key)
    if (value === stored?.value) return
    // The margin is for the mark of a removed source.
    if (value !== null && copy?.removedEpochMs === undefined && value.length > recordLimits.value - 64)
      throw new MessageError(listsMessages.tooLarge({ max: recordLimits.value }))
    const writes = [{ key, value, expect: stored?.version ?? 0 }]
    await submit(cluster, { kind: 'records', level, actor: cluster.systemActor, table: 'lists', writes })
  }

  /** Marks one copy whose source is gone, or removes it after a while. */
  async #tidy(): Promise<void> {
    const state = this.#context.cluster.state()
    for (const [key, record] of state.records('lists').entries) {
      if (this.#jobs.has(key)) continue
      const copy = readCopy(record)
      if (copy.removedEpochMs === undefined) return this.#write(key, { ...copy, removedEpochMs: Date.now() })
      if (Date.now() - copy.removedEpochMs < keepRemovedMs) continue
      if (!this.#sources?.some((source) => copyOf(source, state) === copy)) return this.#write(key, null)
    }
  }
}
