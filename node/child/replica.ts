/** This node's copy of the replicated state: applies the heart's snapshots and log entries, and takes snapshots. */
import { nodeMessages } from '../../messages/en/node.ts'
import { causeOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import type { Entry } from '../../consensus/core/types.ts'
import type { ToChild, ToHeart } from '../base/ipc/link.ts'
import { SnapshotFeed } from '../base/ipc/snapshot-transfer.ts'
import type { Log } from '../observe/node-log/log.ts'
import { inSlices } from '../base/slices/slices.ts'
import type { Steps } from '../base/slices/steps.ts'
import { LevelError } from '../state/level.ts'
import { ClusterState, type Restoration } from '../state/machine/state.ts'
import type { Outcome } from '../state/types.ts'
import { version } from '../operations/support/version.ts'
import { HistoryCompressor } from './history-compressor.ts'
import { SnapshotSchedule } from './snapshot-schedule.ts'

type ReplicaMessage = Extract<
  ToChild,
  { type: `restore-${string}` | 'entries' | 'caught-up' | `${string}snapshot${string}` }
>

interface Options {
  readonly log: Log
  send(message: ToHeart): void
  /** A snapshot has replaced the state object. */
  onRestored(): void
  onOutcome(outcome: Outcome): void
  /** The outcomes of pending proposals may never be seen on this node. */
  onOutcomesLost(reason: Reason): void
  onMembership(): void
  /** This and the next are not called before the replica has caught up. */
  onRevision(): void
  onDiscovery(): void
  /** After a batch of entries or a snapshot. `live`: new entries, as opposed to a replay. */
  onApplied(live: boolean): void
  onOutdated(): void
}

export class Replica {
  /** Only this class writes its public fields. */
  state = ClusterState.empty()
  /** Why the log needs a newer version of this program, or empty. Once it is set, nothing more is applied. */
  outdated = ''
  /** `outdated` with its code. */
  outdatedReason: Reason = ''
  /** Everything that was committed before this process started has been received. */
  caughtUp = false
  readonly #options: Options
  readonly #snapshots = new SnapshotFeed()
  readonly #compressor = new HistoryCompressor(() => this.state.uncompressedTexts)
  readonly #waitingReads = new Set<{ readonly index: number; readonly resolve: (applied: boolean) => void }>()
  readonly #pending: ReplicaMessage[] = []
  readonly #schedule = new SnapshotSchedule(() => void this.#onQuiet())
  #restoring: Restoration | undefined

  constructor(options: Options) {
    this.#options = options
  }

  get isCurrent(): boolean {
    return this.caughtUp && this.outdated === ''
  }

  /** Messages are processed in order. A large document or a long replay takes several turns of the event loop. */
  receive(message: ReplicaMessage): void {
    if (this.#pending.push(message) === 1) void inSlices(this.#processPending())
  }

  *#processPending(): Steps {
    for (;;) {
      yield* this.#process(this.#pending[0]!)
      this.#pending.shift()
      if (this.#pending.length === 0) return
      yield
    }
  }

  *#process(message: ReplicaMessage): Steps {
    switch (message.type) {
      case 'restore-begin':
        this.#restoring = ClusterState.restoration()
        this.#schedule.begin()
        return
      case 'restore-chunk':
        return yield* this.#unlessOutdated(this.#restore(message.data))
      case 'restore-end':
        if (this.outdated === '' && this.#restoring !== undefined) this.#install(yield* this.#restoring.finish())
        this.#restoring = undefined
        return
      case 'entries': {
        for (const entry of message.entries) yield* this.#unlessOutdated(this.#apply(entry))
        this.#reportApplied()
        this.#releaseReads()
        return this.#options.onApplied(this.caughtUp)
      }
      case 'caught-up':
        this.caughtUp = true
        return this.#options.onRevision()
      case 'take-snapshot':
        return this.#takeSnapshot(message.id)
      case 'snapshot-credit':
        return this.#snapshots.credit(message.id, message.ok)
    }
  }

  #reportApplied(): void {
    const snapshot = this.caughtUp && this.#schedule.isDue ? { wantsSnapshot: true } : {}
    this.#options.send({ type: 'applied', index: this.state.appliedIndex, ...snapshot })
  }

  async #onQuiet(): Promise<void> {
    await this.#compressor.run()
    // Otherwise the pending entries report it.
    if (this.#schedule.isDue && this.#pending.length === 0) this.#reportApplied()
  }

  /** Resolves with true once `index` is applied, with false after `timeoutMs`. */
  appliedUpTo(index: number, timeoutMs: number): Promise<boolean> {
    if (this.state.appliedIndex >= index) return Promise.resolve(true)
    return new Promise((resolve) => {
      const reader = {
        index,
        resolve: (applied: boolean): void => {
          clearTimeout(timer)
          this.#waitingReads.delete(reader)
          resolve(applied)
        },
      }
      const timer = setTimeout(() => reader.resolve(false), Math.max(0, timeoutMs))
      this.#waitingReads.add(reader)
    })
  }

  #releaseReads(): void {
    for (const reader of this.#waitingReads) if (reader.index <= this.state.appliedIndex) reader.resolve(true)
  }

  /** At a log or snapshot of a newer version the node stops applying, gives up its VIPs and reports why. */
  *#unlessOutdated(steps: Steps): Steps {
    if (this.outdated !== '') return
    try {
      yield* steps
    } catch (error) {
      if (!(error instanceof LevelError)) throw error
      this.outdated = error.message
      this.outdatedReason = causeOf(error)
      this.#options.log('error', this.outdated, { level: error.level, supported: error.supported, version })
      this.#options.send({ type: 'fit', fit: false, reason: this.outdated })
      this.#options.onOutcomesLost(this.outdatedReason)
      this.#options.onOutdated()
    }
  }

  *#restore(chunk: Uint8Array): Steps {
    yield
    this.#restoring?.add(chunk)
    this.#schedule.countChunk(chunk)
  }

  #install(state: ClusterState): void {
    this.state = state
    this.#compressor.runSoon()
    this.#options.onRestored()
    this.#options.send({ type: 'applied', index: state.appliedIndex })
    this.#options.onOutcomesLost(nodeMessages.snapshotInstalled())
    this.#releaseReads()
    this.#options.onApplied(false)
    if (this.caughtUp) this.#options.onRevision()
  }

  *#apply(entry: Entry): Steps {
    yield
    const { revision, discovery, level, auditTotal } = this.state
    const outcome = yield* this.state.applySteps(entry)
    if (this.state.auditTotal !== auditTotal) this.#compressor.runSoon()
    if (this.state.revision !== revision) this.#schedule.countRevision(this.state.documentLength)
    if (this.state.level !== level && revision > 1) this.#schedule.countFormatChange()
    if (outcome !== undefined) this.#options.onOutcome(outcome)
    if (entry.type === 'membership') this.#options.onMembership()
    if (this.state.revision !== revision && this.caughtUp) this.#options.onRevision()
    else if (this.state.discovery !== discovery && this.caughtUp) this.#options.onDiscovery()
  }

  /** The content is fixed now and encoded in chunks, while further entries are applied. */
  #takeSnapshot(id: number): void {
    this.#schedule.begin()
    this.#options.send({ type: 'snapshot-begin', id, index: this.state.appliedIndex })
    this.#snapshots.start(id, this.state.snapshot(), (data) => {
      if (data === undefined) return this.#options.send({ type: 'snapshot-end', id })
      this.#schedule.countChunk(data)
      this.#options.send({ type: 'snapshot-chunk', id, data })
    })
  }
}
