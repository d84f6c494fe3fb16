/** On the leader: downloads the lists of `listSources`, and stores the good ones for all nodes. */
import { causeOf, MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { fieldsUsingList } from '../../../config/schema/list-uses.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import type { Outcome } from '../../../observe/budget/outcome.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Deadline, Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { scopeOfFields } from '../../../services/expiry/stored.ts'
import { copyKeyOf, copyOf, originOf, readCopy, type ListCopy } from '../../../state/list-copies.ts'
import { recordLimits } from '../../../state/records.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import { actionOfList } from '../../../config/access-list-file.ts'
import { checkCoverage, readAddresses } from './addresses.ts'
import { download, type Download, DownloadFailure } from './download.ts'
import { firstRetryMs, intervalOf, maxRetryMs, Publishers } from './publishers.ts'
import { NotStored, submit, type Refresh } from './refresh.ts'
import { RevocationSources } from './revocation-sources.ts'

const maxAddressBytes = 8 * 1024 * 1024
const maxRunning = 4
const keepRemovedMs = 7 * 86_400_000

interface Job {
  readonly source: ListSource
  /** The log index of the last upload of its authority. */
  readonly uploadIndex: number | undefined
  readonly contact: ContactRecord
  /** When the source wants a refresh. `Publishers` decides when its URLs may be asked. */
  budget: Budget
  /** The responses that it has read. Reading one again would count the same failure twice. */
  seen: WeakSet<Promise<Download>>
  /** The position of the URL that it read last. */
  lastRead: number
  /** It has not run yet, and no copy comes from its URLs. */
  lacksCopy: boolean
  hasFailed: boolean
  isRunning: boolean
}

/** Names the URL by its origin and position, because its path or query may hold a token. */
const failureAt = ({ urls }: ListSource, at: number, cause: Reason): MessageError =>
  new MessageError(listsMessages.failed({ url: `${new URL(urls[at]!).origin} (urls[${at}])`, cause }))

export class ListService implements Service {
  readonly #context: ClusterServiceContext
  readonly #budgets: Budgets
  readonly #publishers: Publishers
  readonly #revocations: RevocationSources
  readonly #stopping = new AbortController()
  /** By the key of the copy. Empty unless this node leads. */
  #jobs = new Map<string, Job>()
  #sources: readonly ListSource[] | undefined
  #isTidying = false

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#budgets = context.services.get(BudgetService).budgets
    this.#publishers = new Publishers(this.#budgets)
    this.#revocations = new RevocationSources(context.cluster)
  }

  stateChanged(): void {
    const { cluster } = this.#context
    const sources = cluster.isLeader() ? cluster.state().document.listSources : undefined
    const isUploaded = ({ source, uploadIndex }: Job): boolean => this.#revocations.uploadIndex(source) !== uploadIndex
    if (sources !== this.#sources || this.#jobs.values().some(isUploaded)) this.#plan(sources)
    if (this.#budgets.isLoading) return
    const jobs = [...this.#jobs.values()]
    let running = jobs.filter(({ isRunning }) => isRunning).length
    for (const job of jobs) {
      if (running >= maxRunning) break
      if (job.isRunning || (!job.lacksCopy && job.budget.waitMs > 0) || !this.#canRun(job)) continue
      if (job.budget.runIfDue(() => this.#run(job), job.lacksCopy ? 'early' : undefined) !== undefined) running++
    }
  }

  everySecond(): void {
    this.stateChanged()
    this.#publishers.removeOld()
    if (this.#isTidying || !this.#context.cluster.isLeader()) return
    this.#isTidying = true
    this.#tidy()
      .catch((error: Error) => this.#context.log('warn', `unused list copies were not removed: ${error.message}`))
      .finally(() => (this.#isTidying = false))
  }

  dependencies(): Dependency[] {
    const { active } = this.#context.cluster.state()
    const document = active.expanded
    return (document.listSources ?? []).map((source) => ({
      kind: 'list-url',
      name: copyKeyOf(source),
      affects: () => scopeOfFields(active, document, fieldsUsingList(document, source)),
      contact: this.#jobs.get(copyKeyOf(source))?.contact,
    }))
  }

  revocationDeadline(name: string): Deadline | undefined {
    return this.#context.cluster.state().isPassive ? undefined : this.#revocations.deadline(name)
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
    this.#updatePublishers()
    const jobs = (sources ?? []).map((source): [string, Job] => [copyKeyOf(source), this.#jobOf(source)])
    this.#jobs = new Map(jobs)
  }

  #updatePublishers(): void {
    this.#publishers.use(this.#sources ?? [], (source) => this.#revocations.shortestGraceMs(source))
  }

  /** A changed source, or one whose authority was uploaded, starts over. */
  #jobOf(source: ListSource): Job {
    const known = this.#jobs.get(copyKeyOf(source))
    const isSame = JSON.stringify(known?.source) === JSON.stringify(source)
    const uploadIndex = this.#revocations.uploadIndex(source)
    if (isSame && known!.uploadIndex === uploadIndex) return known!
    if (uploadIndex !== undefined) this.#revocations.uploaded(source)
    const copy = copyOf(source, this.#context.cluster.state())
    return {
      source,
      uploadIndex,
      contact: isSame ? known!.contact : new ContactRecord(copy === undefined ? 0 : 2),
      budget: this.#budgetOf(source, uploadIndex),
      seen: new WeakSet(),
      lastRead: source.urls.length - 1,
      lacksCopy: copy?.origin !== originOf(source),
      hasFailed: false,
      isRunning: false,
    }
  }

  #budgetOf(source: ListSource, uploadIndex: number | undefined): Budget {
    const intervalMs = intervalOf(source)
    // The back-off must not delay a revocation list that is due.
    const patienceMs = this.#revocations.nextDownloadInMs(source, Date.now())
    return this.#budgets.of({
      service: 'list source',
      task: JSON.stringify([source, uploadIndex]),
      scope: 'cluster',
      intervalMs,
      minIntervalMs: Math.min(intervalMs, firstRetryMs),
      maxBackoffMs: Math.min(intervalMs, Math.max(firstRetryMs, Math.min(patienceMs, maxRetryMs))),
    })
  }

  /** Whether a URL has something new. Addresses change only with all their URLs, so none is asked before the others. */
  #canRun(job: Job): boolean {
    const { source, contact } = job
    const responses = source.urls.map((_url, at) => this.#publishers.peek(source, at))
    // An address list stops at its first failed URL, and only news up to there can change the result.
    const hasNews = responses
      .slice(0, source.accessList === undefined ? undefined : job.lastRead + 1)
      .some((one) => one === 'due' || (one !== undefined && !job.seen.has(one)))
    const waiting = responses.indexOf(undefined)
    if (hasNews && (waiting < 0 || source.accessList === undefined)) return true
    // The response went to an earlier leader.
    if (waiting >= 0 && job.lacksCopy && contact.lastFailure === undefined)
      contact.failed(Date.now(), failureAt(source, waiting, this.#publishers.notAllowed(source, waiting).coded).coded)
    return false
  }

  async #run(job: Job): Promise<Outcome> {
    const { source, contact } = job
    const refresh: Refresh = {
      source,
      read: (at, maxBytes, parse) => this.#read(job, at, maxBytes, parse),
      isCurrent: () => this.#isCurrent(job),
      store: (copy) => this.#store(job, copy),
    }
    job.isRunning = true
    job.lacksCopy = false
    try {
      await (source.accessList === undefined ? this.#revocations.refresh(refresh) : this.#refreshAddresses(job))
      // The result was not stored, so the next leader must not take it for a refresh.
      if (!this.#isCurrent(job)) return { result: 'failed' }
      contact.succeeded(Date.now())
      job.hasFailed = false
      const nextInMs = Math.min(intervalOf(source), this.#revocations.nextDownloadInMs(source, Date.now()))
      return { result: 'ok', nextInMs }
    } catch (error) {
      if (!job.hasFailed && !this.#stopping.signal.aborted)
        this.#context.log('warn', `${copyKeyOf(source)} was not refreshed: ${(error as Error).message}`)
      job.hasFailed = true
      contact.failed(Date.now(), causeOf(error))
      if (error instanceof NotStored) job.seen = new WeakSet()
      job.budget = this.#budgetOf(source, job.uploadIndex)
      return { result: 'failed' }
    } finally {
      job.isRunning = false
      if (source.authority !== undefined) this.#updatePublishers()
    }
  }

  #serverCas({ serverAuthority: name }: ListSource): string | undefined {
    if (name === undefined) return undefined
    const stored = this.#context.cluster.state().certificate(name)
    if (stored?.kind !== 'authority') throw new MessageError(listsMessages.unknownAuthority({ name }))
    return stored.certificates
  }

  async #read<Result>(
    job: Job,
    at: number,
    maxBytes: number,
    read: (got: Download) => Promise<Result>,
  ): Promise<Result> {
    const { source, seen } = job
    job.lastRead = at
    try {
      const options = { maxBytes, ca: this.#serverCas(source), signal: this.#stopping.signal }
      const response = this.#publishers.get(source, at, () => download(new URL(source.urls[at]!), options))
      seen.add(response)
      return await read(await response)
    } catch (error) {
      throw failureAt(source, at, error instanceof DownloadFailure ? error.reason : causeOf(error))
    }
  }

  async #refreshAddresses(job: Job): Promise<void> {
    const { source } = job
    const origin = originOf(source)
    const known = copyOf(source, this.#context.cluster.state())
    const usedTo = actionOfList(this.#context.cluster.state().active.expanded, source.accessList!)
    const networks = new Set<string>()
    const versions: number[] = []
    const older: number[] = []
    for (const at of source.urls.keys())
      await this.#read(job, at, maxAddressBytes, async ({ body, modifiedEpochMs }) => {
        const published = await inSlices(readAddresses(body.toString(), source.select, usedTo))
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
    await submit(cluster, { kind: 'records', actor: cluster.systemActor, table: 'lists', writes })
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
