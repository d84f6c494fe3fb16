/**
 * Verifies one uploaded release bundle on the data partition, and installs it into the other slot. The caller is not
 * trusted with root: only signed releases are installed, and a downgrade must be requested explicitly.
 */
import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { mkdir, open, readFile, rename, rm, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { causeOf, coded, MessageError } from '../../messages/message.ts'
import { applianceMessages } from '../../messages/en/appliance.ts'
import { replaceFile } from '../../consensus/storage/durable-file.ts'
import type { AgentStatus, BundleView, UpdateRecord } from '../../node/operations/updates/agent.ts'
import { oldestPeer } from '../../node/state/level.ts'
import type { Run } from './program.ts'
import { install, leave, type Slots, slots, stay } from './rauc.ts'
import {
  dropRecord,
  prepareRecord,
  readRecord,
  takeRecord,
  undecidedRecord,
  withReason,
  writeRecord,
  type Release,
} from './record.ts'
import { Refusal } from './refusal.ts'
import { isDowngrade } from './version.ts'

/** Largest bundle, bytes. */
export const maxBundleBytes = 2 * 1024 ** 3
/** An upload that stalls for this long is aborted. */
const idleMs = 120_000
/** An installation takes minutes. After this time it counts as hung, and no longer blocks a reboot. */
const installationMs = 3_600_000
/** Space on the data partition that stays free for the Raft log. */
export const reserveBytes = 128 * 1024 ** 2
/**
 * An upload is synced in steps of this size. The cluster's log shares the disk, and all machines get a release at once:
 * one large sync would delay log writes for seconds, and a leader whose disk stalls gives up its VIPs.
 */
export const syncEveryBytes = 1024 ** 2

export interface UpdatesOptions {
  /** `/data/appliance`. */
  readonly directory: string
  /** Why a release was refused, kept after the agent exits. Not on the data partition, which may be full. */
  readonly refusalFile: string
  readonly release: Release
  readonly bootId: string
  readonly run: Run
  /** Checks a whole bundle against the trusted key, and resolves with its version. Rejects with a `Refusal`. */
  readonly verify: (path: string) => Promise<string>
  readonly now: () => number
  /** The node's current condition, as the baseline for the trial. */
  readonly condition: () => Promise<UpdateRecord['before']>
}

export class Updates {
  readonly #options: UpdatesOptions
  readonly #folder: string
  #installation: AgentStatus['installation'] = { state: 'none', version: '', percent: 0, text: '' }
  #isReceiving = false
  #installingSinceMs = 0
  #slotsQuery: { readonly after: AgentStatus['installation']; readonly result: Promise<Slots> } | undefined

  constructor(options: UpdatesOptions) {
    this.#options = options
    this.#folder = join(options.directory, 'updates')
  }

  /** Removes the files of an upload that a power cut interrupted. */
  async tidy(): Promise<void> {
    await rm(this.#part, { force: true })
  }

  /** Whether work is in progress, so that the agent must not exit. */
  get isBusy(): boolean {
    return this.#isReceiving || this.#installation.state === 'running'
  }

  /** Whether a reboot would leave a partial release in the other slot. */
  get isInstalling(): boolean {
    return this.#installation.state === 'running' && performance.now() - this.#installingSinceMs < installationMs
  }

  get installation(): AgentStatus['installation'] {
    return this.#installation
  }

  /**
   * RAUC's status, cached until the next installation, which alone changes it. Concurrent callers share one query.
   * Each query costs a CPU second, so a queue of them would delay the health gate's call that marks a release good.
   */
  async slotsAfter(installation: AgentStatus['installation']): Promise<Slots> {
    if (this.#slotsQuery === undefined || (installation !== this.#slotsQuery.after && installation.state !== 'running'))
      this.#slotsQuery = { after: installation, result: slots(this.#options.run) }
    const query = this.#slotsQuery
    const found = await query.result
    if (found.booted === '' && this.#slotsQuery === query) this.#slotsQuery = undefined
    return found
  }

  /** Why the last uploaded release was refused; empty if it was accepted. */
  refusal(): Promise<string> {
    return readFile(this.#options.refusalFile, 'utf8').catch(() => '')
  }

  /** The note is only informational, so write errors are ignored. */
  async #noteRefusal(text: string): Promise<void> {
    await writeFile(this.#options.refusalFile, text).catch(() => undefined)
  }

  get #path(): string {
    return join(this.#folder, 'release.raucb')
  }

  get #part(): string {
    return join(this.#folder, 'release.part')
  }

  async bundle(): Promise<BundleView | null> {
    try {
      const { version, sha256, bytes } = JSON.parse(
        await readFile(join(this.#folder, 'release.json'), 'utf8'),
      ) as BundleView
      return { version, sha256, bytes }
    } catch {
      return null
    }
  }

  /** Replaces the stored bundle. Rejects with a `Refusal`, which keeps the stored one. */
  async receive(body: Readable, bytes: number): Promise<BundleView> {
    if (this.isBusy)
      throw new Refusal(
        'busy',
        this.#isReceiving ? applianceMessages.receivingAnother() : applianceMessages.installingAnother(),
      )
    if (bytes > maxBundleBytes)
      throw new Refusal(
        'too-large',
        applianceMessages.tooLarge({ limit: megabytes(maxBundleBytes), size: megabytes(bytes) }),
      )
    this.#isReceiving = true
    const part = this.#part
    try {
      await mkdir(this.#folder, { recursive: true, mode: 0o700 })
      await rm(part, { force: true })
      await this.#makeRoom(bytes)
      const sha256 = await this.#store(body, part, bytes)
      const version = await this.#options.verify(part)
      const view = { version, sha256, bytes }
      // A bundle counts only with its metadata file, so a power cut here leaves no bundle rather than a wrong one.
      await rm(join(this.#folder, 'release.json'), { force: true })
      await rename(part, this.#path)
      await replaceFile(this.#folder, 'release.json', `${JSON.stringify(view)}\n`, 0o600)
      await this.#noteRefusal('')
      return view
    } catch (error) {
      const fault = (error as NodeJS.ErrnoException).code === 'ENOSPC' ? full(bytes, 0) : error
      if (fault instanceof Refusal) await this.#noteRefusal(fault.message)
      throw fault
    } finally {
      await rm(part, { force: true }).catch(() => undefined)
      this.#isReceiving = false
    }
  }

  async #makeRoom(bytes: number): Promise<void> {
    const free = async (): Promise<number> => {
      const { bavail, bsize } = await statfs(this.#folder)
      return bavail * bsize
    }
    if ((await free()) >= bytes + reserveBytes) return
    // Delete the old bundle early only if there is no room for both.
    await this.discard()
    const left = await free()
    if (left < bytes + reserveBytes) throw full(bytes, left)
  }

  async #store(body: Readable, path: string, bytes: number): Promise<string> {
    const hash = createHash('sha256')
    const file = await open(path, 'wx', 0o600)
    let [length, seen, synced] = [0, -1, 0]
    const watch = setInterval(() => {
      if (length === seen) body.destroy(new MessageError(applianceMessages.uploadStalled({ seconds: idleMs / 1000 })))
      seen = length
    }, idleMs)
    try {
      for await (const piece of body as AsyncIterable<Buffer>) {
        length += piece.length
        if (length > bytes) throw new Refusal('invalid-request', applianceMessages.uploadTooLong())
        hash.update(piece)
        await file.writeFile(piece)
        if (length - synced < syncEveryBytes) continue
        await file.datasync()
        synced = length
      }
      if (length < bytes)
        throw new Refusal(
          'invalid-request',
          applianceMessages.uploadIncomplete({ received: megabytes(length), size: megabytes(bytes) }),
        )
      await file.sync()
    } finally {
      clearInterval(watch)
      await file.close()
    }
    return hash.digest('hex')
  }

  /** The bundle itself, for the other machines of the cluster. */
  async read(): Promise<{ readonly view: BundleView; readonly stream: Readable }> {
    const view = await this.bundle()
    if (view === null) throw new Refusal('no-bundle', applianceMessages.noRelease())
    return { view, stream: createReadStream(this.#path) }
  }

  async discard(): Promise<void> {
    if (this.#installation.state === 'running') throw new Refusal('busy', applianceMessages.installingThis())
    await rm(join(this.#folder, 'release.json'), { force: true })
    await rm(this.#path, { force: true })
  }

  /** Whether the bundle may be installed. Rejects with a `Refusal`. */
  async check(sha256: string, allowDowngrade: boolean): Promise<BundleView> {
    const bundle = await this.bundle()
    if (bundle === null) throw new Refusal('no-bundle', applianceMessages.uploadFirst())
    if (bundle.sha256 !== sha256)
      throw new Refusal(
        'no-bundle',
        applianceMessages.otherRelease({ version: bundle.version, sha256: bundle.sha256.slice(0, 12) }),
      )
    const { version } = this.#options.release
    const isTooOld = isDowngrade(bundle.version, oldestPeer.product)
    if (isDowngrade(bundle.version, version) && (isTooOld || !allowDowngrade)) {
      const reason = isTooOld
        ? applianceMessages.releaseTooOld({ version: bundle.version, oldest: oldestPeer.product })
        : applianceMessages.downgrade({ version: bundle.version, current: version })
      await this.#noteRefusal(reason.text)
      throw new Refusal('downgrade', reason)
    }
    await this.#noteRefusal('')
    return bundle
  }

  /** Starts the installation, whose progress is in `installation`. Rejects with a `Refusal` if it cannot start. */
  async begin(sha256: string, allowDowngrade: boolean): Promise<void> {
    if (this.isBusy) throw new Refusal('busy', applianceMessages.busy())
    const bundle = await this.check(sha256, allowDowngrade)
    const undecided = await undecidedRecord(this.#options.directory, this.#options)
    // Installing now would overwrite the release that a rollback needs.
    if (undecided !== undefined) throw new Refusal('busy', applianceMessages.onTrial({ version: undecided.version }))
    const { version } = bundle
    const progress = (percent: number, text: string): void =>
      void (this.#installation = { state: 'running', version, percent, text })
    // The status reports a failure.
    this.#track(version, async () => {
      // The file may have been damaged since its upload, or stored by a release that checked less.
      await this.#options.verify(this.#path)
      await this.#activate({ version }, () => install(this.#options.run, this.#path, progress))
    }).catch(() => undefined)
  }

  /** Selects the release in the other slot for the next boot, if `prepare` succeeds. No installation can come between. */
  async selectOtherSlot(version: string, prepare: () => Promise<void>): Promise<void> {
    await this.#track(version, async () => {
      await prepare()
      await this.#activate({ version, isRollback: true }, async () => {
        const fault = await leave(this.#options.run)
        if (fault !== '') throw new Refusal('failed', applianceMessages.slotNotSelected({ cause: fault }))
      })
    })
  }

  /** Runs `work` as the only installation. Throws a `Refusal` at once if the machine is busy. */
  #track(version: string, work: () => Promise<void>): Promise<void> {
    if (this.isBusy) throw new Refusal('busy', applianceMessages.busy())
    this.#installingSinceMs = performance.now()
    this.#installation = { state: 'running', version, percent: 0, ...coded('text', applianceMessages.installing()) }
    return work().then(
      () => {
        this.#installation = { state: 'done', version, percent: 100, ...coded('text', applianceMessages.installed()) }
      },
      (error: Error) => {
        const { percent } = this.#installation
        this.#installation = { state: 'failed', version, percent, ...coded('text', causeOf(error)) }
        throw error
      },
    )
  }

  /** Records a trial of the other slot, which `select` makes the next one to boot. */
  async #activate(target: Pick<UpdateRecord, 'version' | 'isRollback'>, select: () => Promise<void>): Promise<void> {
    const { directory, release, bootId, run, now, condition } = this.#options
    const [{ other }, before] = await Promise.all([slots(run), condition()])
    try {
      await prepareRecord(directory, {
        ...target,
        from: release.version,
        slot: other,
        state: 'installed',
        reason: '',
        bootId,
        atEpochMs: now(),
        before,
      })
    } catch (error) {
      throw new Refusal('disk-full', applianceMessages.notInstalledWithoutRecord({ cause: causeOf(error) }))
    }
    try {
      await select()
    } catch (error) {
      // If RAUC is still installing for an earlier agent process, keep the staged record: that release needs a trial
      // too.
      if (!(error instanceof Refusal && error.code === 'busy')) await dropRecord(directory).catch(() => undefined)
      await this.#noteRefusal((error as Error).message)
      throw error
    }
    try {
      await takeRecord(directory)
    } catch (error) {
      await stay(run, target.isRollback)
      throw new Refusal('failed', applianceMessages.notActivatedWithoutRecord({ cause: causeOf(error) }))
    }
  }

  /** Cancels an installed update before its first boot. */
  async withdraw(): Promise<void> {
    if (this.#installation.state === 'running') throw new Refusal('busy', applianceMessages.installingThis())
    const { directory, bootId, run, now } = this.#options
    const record = await readRecord(directory)
    if (record?.state !== 'installed' || record.bootId !== bootId)
      throw new Refusal('no-bundle', applianceMessages.nothingToWithdraw())
    const fault = await stay(run, record.isRollback)
    if (fault !== '') throw new Refusal('failed', applianceMessages.withdrawalFailed({ cause: fault }))
    await writeRecord(
      directory,
      withReason(
        { ...record, state: 'rolled-back', wasWithdrawn: true, atEpochMs: now() },
        applianceMessages.withdrawn(),
      ),
    )
    this.#installation = { state: 'none', version: '', percent: 0, text: '' }
  }
}

const megabytes = (bytes: number): string => `${Math.ceil(bytes / 1024 ** 2)} MiB`

function full(bytes: number, free: number): Refusal {
  return new Refusal(
    'disk-full',
    applianceMessages.diskFull({ size: megabytes(bytes), reserve: megabytes(reserveBytes), free: megabytes(free) }),
  )
}
