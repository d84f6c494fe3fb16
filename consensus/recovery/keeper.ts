/**
 * Checks that a running member could restart from its data directory, and restores what is deleted or damaged. Without
 * it, the member would work on with its open files, and the loss would show only after the next power cut.
 *
 * Term, vote and the term of every entry are in memory, so the member keeps its vote and its lease meanwhile.
 */
import { join } from 'node:path'
import type { ConsensusOptions, ConsensusStatus, FilesStatus } from '../contract/consensus.ts'
import type { Timer, World } from '../contract/environment.ts'
import { find } from '../core/membership.ts'
import { fileVersion } from '../storage/durable-file.ts'
import { linkLastWrite } from '../storage/last-write.ts'
import { type LogStorage, StorageError } from '../storage/storage.ts'
import type { MemberFiles } from './member-files.ts'

/** The pause after a check is longer if it has read much, which limits the CPU time of a busy member's checks. */
const minPauseMs: number = 2000
const maxPauseMs: number = 30_000
const bytesPerMs: number = 2000
/** The same accident may have hit the nodes, so a witness lets them heal before it asks for their log. */
const checksBeforeRefetch: number = 3

interface KeeperOptions extends Pick<ConsensusOptions, 'directory' | 'log' | 'onFiles'> {
  readonly storage: LogStorage
  readonly files: Pick<MemberFiles, 'check' | 'restore'>
  readonly world: Pick<World, 'clock' | 'crash'>
  readonly status: () => Pick<ConsensusStatus, 'id' | 'nodeRole' | 'leader' | 'membership' | 'peers' | 'identityError'>
}

export class StorageKeeper {
  readonly #options: KeeperOptions
  #status: FilesStatus = { isDamaged: false, isFull: false, rewrites: 0 }
  /** The store's count of rewrites when all entries were last found, and the version of the verified snapshot file. */
  #verifiedRewrites = 0
  #verifiedSnapshot: string | undefined
  #checksWithLoss = 0
  #bytesRead = 0
  #lastFailure = ''
  #timer: Timer | undefined
  #running: Promise<void> | undefined
  #isStopped = false

  constructor(options: KeeperOptions) {
    this.#options = options
  }

  start(): void {
    if (this.#isStopped) return
    const pauseMs = Math.min(Math.max(this.#bytesRead / bytesPerMs, minPauseMs), maxPauseMs)
    const run = (): void => void (this.#running = this.check().then(() => this.start()))
    this.#timer = this.#options.world.clock.after(pauseMs, run, true)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#options.world.clock.cancel(this.#timer)
    await this.#running
  }

  /** One round. It never rejects. */
  async check(): Promise<void> {
    const { status, log } = this.#options
    const { id, membership, identityError } = status()
    // Operators are told to delete the directory of a former member.
    if (identityError !== undefined || find(membership, id) === undefined) return
    this.#bytesRead = 0
    try {
      if (!(await this.#heal()) || !this.#status.isDamaged) return
      log('warn', 'the damaged files were rewritten, and nothing is lost')
      this.#lastFailure = ''
      this.#report({ isDamaged: false, rewrites: this.#status.rewrites + 1 })
    } catch (error) {
      // An error such as a lack of descriptors is no damage. The next round tries again.
      const { message } = error as Error
      if (this.#isStopped || message === this.#lastFailure) return
      this.#lastFailure = message
      log('warn', `the data directory cannot be ${this.#status.isDamaged ? 'rewritten' : 'checked'}: ${message}`)
    }
  }

  /** Returns whether everything is on the disk now. */
  async #heal(): Promise<boolean> {
    const { files, storage } = this.#options
    const names = await files.check()
    if (names.length > 0) {
      this.#found(`missing or changed: ${names.join(', ')}`)
      await files.restore(names)
    }
    let check = await storage.checkFiles()
    if (check?.damage !== undefined) this.#found(check.damage)
    if (check?.wantsReopen === true) {
      await storage.reopen()
      check = await storage.checkFiles()
    }
    if (check === undefined || check.damage !== undefined) return false
    this.#bytesRead += check.bytesRead
    if (check.isFull !== this.#status.isFull) this.#report({ isFull: check.isFull })
    if (check.lacksReserve !== (this.#status.lacksReserve ?? false)) this.#report({ lacksReserve: check.lacksReserve })
    try {
      if (check.rewrites !== this.#verifiedRewrites) {
        this.#found("the log's files were missing or changed")
        await this.#verifyEntries()
        this.#verifiedRewrites = check.rewrites
      }
      await this.#verifySnapshot()
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      this.#replaceLoss(error)
      return false
    }
    storage.needsSnapshot = false
    this.#checksWithLoss = 0
    // A start does not need the link, and not every file system has hard links.
    await linkLastWrite(this.#options.directory).catch(() => undefined)
    return true
  }

  async #verifyEntries(): Promise<void> {
    const { storage } = this.#options
    const end = storage.lastIndex
    for (let next = storage.firstIndex; next <= Math.min(end, storage.lastIndex);) {
      const { length } = await storage.read(next, end, 1024 * 1024)
      if (length === 0 && next >= storage.firstIndex) throw new StorageError(`log entry ${next} is missing`)
      next = Math.max(next + length, storage.firstIndex)
    }
  }

  async #verifySnapshot(): Promise<void> {
    const { storage, directory } = this.#options
    const reading = storage.readSnapshot()
    if (reading === undefined) return
    try {
      const version = await fileVersion(join(directory, 'log', 'snapshots', String(reading.file)))
      if (version !== undefined && version === this.#verifiedSnapshot) return
      for await (const chunk of reading.open(0)) {
        if (this.#isStopped) throw new Error('consensus is stopped')
        this.#bytesRead += chunk.length
      }
      this.#verifiedSnapshot = version
    } finally {
      reading.close()
    }
  }

  /** A node takes a new snapshot. A witness has no state, so it restarts into a repair once the others can spare it. */
  #replaceLoss(error: StorageError): void {
    const { storage, status, world, log } = this.#options
    this.#found(error.message)
    storage.needsSnapshot = true
    const { id, nodeRole, leader, peers } = status()
    if (nodeRole !== 'witness' || ++this.#checksWithLoss <= checksBeforeRefetch || this.#isStopped) return
    const voters = peers.filter(({ voter }) => voter)
    if (leader === '' || leader === id || voters.length < 2 || voters.some(({ connected }) => !connected)) return
    log('error', `this witness restarts to fetch its log from the leader: ${error.message}`)
    world.crash(error)
  }

  #found(damage: string): void {
    if (this.#status.isDamaged) return
    this.#options.log('error', `files in ${this.#options.directory} are damaged (${damage}); rewriting them`)
    this.#report({ isDamaged: true })
  }

  #report(change: Partial<FilesStatus>): void {
    this.#status = { ...this.#status, ...change }
    this.#options.onFiles?.(this.#status)
  }
}
