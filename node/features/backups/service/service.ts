/** Runs the due backups on the leader, one at a time. Every node reports their state from the replicated records. */
import { hash } from 'node:crypto'
import { coded, textOf } from '../../../../messages/message.ts'
import { BudgetGate, type GatedCall } from '../../../observe/budget/gate.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import { type RecordWrite } from '../../../state/records.ts'
import type { BackupScheduleView } from '../api-schemas.ts'
import { backupsMessages } from '../messages/en.ts'
import type { Schedule } from '../schema.ts'
import { nextAttempt, noRun, type Run, timeAfter } from './runs.ts'
import { transfer, workDirectoryOf } from './transfer.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

/** From this attempt on, an interruption counts as a failure: the backup itself may be what ends each leader. */
const maxQuietAttempts: number = 3

interface Entry {
  readonly schedule: Schedule
  readonly digest: string
  readonly run: Run
  /** Of the record; 0: there is none. */
  readonly version: number
}

export class BackupService implements Service {
  readonly #context: ClusterServiceContext
  readonly #gate: BudgetGate
  #job: Promise<void> | undefined
  #attempt: { readonly digest: string; readonly cancel: AbortController } | undefined

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#gate = new BudgetGate(context.services.get(BudgetService).budgets)
  }

  #entries(): Entry[] {
    const state = this.#context.cluster.state()
    return (state.document.backups ?? []).map((schedule) => {
      const record = state.records('backups').entries.get(schedule.name)
      const run = record === undefined ? noRun : (JSON.parse(record.value) as Run)
      return {
        schedule,
        digest: hash('sha256', JSON.stringify(schedule), 'base64'),
        run,
        version: record?.version ?? 0,
      }
    })
  }

  everySecond(): void {
    const { cluster } = this.#context
    if (!cluster.isLeader() || cluster.isStopping()) return this.stop()
    const entries = this.#entries()
    if (!entries.some(({ digest }) => digest === this.#attempt?.digest)) this.stop()
    if (this.#job === undefined) this.#track(this.#work(entries))
  }

  /** A crash during a transfer leaves its private key behind. */
  start(): void {
    this.#track(waitingDisk.rm(workDirectoryOf(this.#context), { recursive: true, force: true }))
  }

  #track(job: Promise<void>): void {
    const { log } = this.#context
    this.#job = job
      .catch((error: Error) => log('error', `scheduled backups: ${error.message}`))
      .finally(() => (this.#job = this.#attempt = undefined))
  }

  async #work(entries: readonly Entry[]): Promise<void> {
    const keys = [...this.#context.cluster.state().records('backups').entries.keys()]
    const removed = keys.find((key) => !entries.some(({ schedule }) => schedule.name === key))
    if (removed !== undefined) return void (await this.#write({ key: removed, value: null }))
    const nowEpochMs = Date.now()
    // The oldest record first, so that a slow destination cannot starve the others.
    for (const entry of entries.toSorted((a, b) => a.version - b.version)) {
      const { schedule, digest, run } = entry
      if (run.state === 'running' && run.attempts >= maxQuietAttempts)
        return this.#finish(entry, { last: run.last, error: backupsMessages.interrupted() })
      const { dueEpochMs, isNew } = nextAttempt(schedule, digest, run, nowEpochMs)
      if (dueEpochMs > nowEpochMs) continue
      const attempt = isNew ? { startEpochMs: nowEpochMs, attempts: 1 } : { attempts: run.attempts + 1 }
      return this.#execute(entry, { ...run, ...attempt, digest, state: 'running' })
    }
  }

  async #execute(entry: Entry, run: Run): Promise<void> {
    const cancel = new AbortController()
    this.#attempt = { digest: entry.digest, cancel }
    if (!(await this.#replace(entry, run))) return
    const claimed = this.#entries().find((other) => JSON.stringify(other.run) === JSON.stringify(run))
    if (claimed === undefined) return
    const isOnDemand = entry.run.state === 'pending' && entry.version > 0
    const result = await this.#gate.run({ ...callOf(entry.schedule), isOnDemand }, async () => {
      const transferred = await transfer(this.#context, entry.schedule, run, cancel.signal)
      // A stored file proves the credential, whatever failed afterwards.
      return { ...transferred, ok: transferred.last !== run.last }
    })
    if (cancel.signal.aborted) return
    await this.#finish(claimed, 'isHeld' in result ? { last: run.last, error: result.reason } : result)
  }

  /** If the write is lost, the record stays `running`, and the leader resumes the run. */
  async #finish(entry: Entry, { last, error }: Pick<Run, 'last' | 'error'>): Promise<void> {
    const { log } = this.#context
    if (error === '') log('info', `backup ${entry.schedule.name}: stored ${last?.file}`)
    else log('warn', `backup ${entry.schedule.name}: ${textOf(error)}`)
    await this.#replace(entry, {
      ...entry.run,
      last,
      error,
      state: error === '' ? 'succeeded' : 'failed',
      endEpochMs: Date.now(),
    })
  }

  #replace({ schedule, version }: Entry, run: Run): Promise<boolean> {
    return this.#write({ key: schedule.name, value: JSON.stringify(run), expect: version })
  }

  async #write(write: RecordWrite): Promise<boolean> {
    const { cluster } = this.#context
    const result = await cluster.submit({
      kind: 'records',
      actor: cluster.systemActor,
      table: 'backups',
      writes: [write],
    })
    return result.ok && result.outcome.code === 'ok'
  }

  /** Asks the leader for a run, unless one is pending or running. False: the request was not stored. */
  async request(name: string): Promise<boolean> {
    const find = (): Entry | undefined => this.#entries().find(({ schedule }) => schedule.name === name)
    const isActive = (entry: Entry | undefined): boolean =>
      entry?.run.state === 'pending' || entry?.run.state === 'running'
    const entry = find()
    if (entry === undefined) return false
    return isActive(entry) || (await this.#replace(entry, { ...entry.run, state: 'pending' })) || isActive(find())
  }

  views(): BackupScheduleView[] {
    const nowEpochMs = Date.now()
    return this.#entries().map(({ schedule, digest, run }) => ({
      name: schedule.name,
      destination: destinationOf(schedule),
      state: run.digest === digest ? run.state : 'pending',
      nextEpochMs:
        run.state === 'running'
          ? timeAfter(schedule, nowEpochMs)
          : nextAttempt(schedule, digest, run, nowEpochMs).dueEpochMs,
      ...coded('error', run.error),
      last: run.last,
    }))
  }

  troubles(): NodeTrouble[] {
    return this.#entries()
      .filter(({ run }) => run.error !== '')
      .map(({ schedule, run }) => ({
        condition: 'backup-failing',
        object: schedule.name,
        severity: 'warning',
        ...coded('detail', run.error),
      }))
  }

  dependencies(): Dependency[] {
    return this.#entries().map(({ schedule, run: { last, error, endEpochMs } }) => ({
      kind: 'backup',
      name: schedule.name,
      ownFinding: 'backup-failing',
      contact: {
        lastSuccessEpochMs: last?.atEpochMs,
        lastFailure: error === '' ? undefined : { atEpochMs: endEpochMs, cause: error },
        isFailing: error !== '',
      },
    }))
  }

  metrics(page: Page): void {
    const rows = page.rows(this.#entries(), ({ schedule }) => ({ schedule: schedule.name }))
    rows.gauge('haechi_backup_failing', '1 if the last attempt failed, else 0.', ({ run }) => Number(run.error !== ''))
    rows.gauge(
      'haechi_backup_last_success_timestamp_seconds',
      'When the newest stored backup was made; 0: never.',
      ({ run }) => (run.last?.atEpochMs ?? 0) / 1000,
    )
  }

  /** Cancels the attempt in progress. */
  stop(): void {
    this.#attempt?.cancel.abort()
  }
}

/** Schedules with the same account share its attempts. */
function callOf({ sftp, s3 }: Schedule): GatedCall {
  if (s3 !== undefined)
    return { service: s3.endpoint, credential: JSON.stringify([s3.accessKeyId, s3.secretAccessKey, s3.region]) }
  const { host, port = 22, user, password, privateKey } = sftp!
  return { service: `sftp ${host}:${port}`, credential: JSON.stringify([user, password, privateKey]) }
}

function destinationOf({ sftp, s3 }: Schedule): string {
  if (s3 !== undefined) return `s3://${s3.bucket}/${s3.folder ?? ''}`
  const { host, port = 22, directory = '' } = sftp!
  return `sftp://${host.includes(':') ? `[${host}]` : host}:${port}${directory.startsWith('/') ? '' : '/~/'}${directory}`
}
