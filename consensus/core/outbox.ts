/**
 * Collects the core's output into one `Ready`. If the term or vote has changed, all but independent messages are held
 * back until that change is durable (safety rule 7). Pure.
 */
import type { Entry, HardState, Message, ReadResult, Ready, Role, SnapshotMeta } from './types.ts'

type Change = NonNullable<Ready['change']>

const noReads: readonly ReadResult[] = []

export class Outbox {
  #hardState: HardState | undefined
  #append: Entry[] = []
  #install: SnapshotMeta | undefined
  #independent: Message[] = []
  #immediate: Message[] = []
  #afterPersist: Message[] = []
  #reads: ReadResult[] | undefined
  transferWanted: Ready['transferWanted']
  #lostEntries = false
  #silent = false
  #reported: Change

  constructor(role: Role, term: number) {
    this.#reported = { role, term, leader: '' }
  }

  hardState(hardState: HardState): void {
    this.#hardState = hardState
  }

  /** Queues a message that stays true if a crash loses every pending write, including that of the term and vote. */
  sendIndependent(message: Message): void {
    if (!this.#silent) this.#independent.push(message)
  }

  /** Queues a message that need not wait for pending log entries to become durable. */
  send(message: Message): void {
    if (!this.#silent) this.#immediate.push(message)
  }

  /** Queues a message that may be sent only after the pending write is durable. */
  sendDurable(message: Message): void {
    if (!this.#silent) this.#afterPersist.push(message)
  }

  /** Drops all queued and future messages. Called when this node has lost log entries that it acknowledged. */
  lostEntries(): void {
    this.#independent = []
    this.#immediate = []
    this.#afterPersist = []
    this.#lostEntries = true
    this.#silent = true
  }

  append(entry: Entry): void {
    const pending = this.#append
    while (pending.length > 0 && pending[pending.length - 1]!.index >= entry.index) pending.pop()
    pending.push(entry)
  }

  read(id: number, index: number, ok: boolean): void {
    this.#reads ??= []
    this.#reads.push({ id, index, ok })
  }

  install(meta: SnapshotMeta): void {
    this.#install = meta
    this.#append = []
  }

  /** The last entry of the batch that `take` will return. */
  get lastAppended(): Entry | undefined {
    return this.#append[this.#append.length - 1]
  }

  take(committed: Ready['committed'], role: Role, term: number, leader: string): Ready | undefined {
    const before = this.#reported
    const unchanged = before.role === role && before.term === term && before.leader === leader
    if (
      unchanged &&
      committed === undefined &&
      this.#hardState === undefined &&
      this.#append.length === 0 &&
      this.#install === undefined &&
      this.#independent.length === 0 &&
      this.#immediate.length === 0 &&
      this.#afterPersist.length === 0 &&
      this.#reads === undefined &&
      this.transferWanted === undefined &&
      !this.#lostEntries
    ) {
      return undefined
    }
    const held = this.#hardState !== undefined && this.#immediate.length > 0
    const change = unchanged ? undefined : { role, term, leader }
    if (change !== undefined) this.#reported = change
    const ready: Ready = {
      hardState: this.#hardState,
      append: this.#append,
      install: this.#install,
      independent: this.#independent,
      immediate: held ? [] : this.#immediate,
      afterPersist: held ? [...this.#immediate, ...this.#afterPersist] : this.#afterPersist,
      committed,
      reads: this.#reads ?? noReads,
      transferWanted: this.transferWanted,
      lostEntries: this.#lostEntries,
      change,
    }
    this.#reads = undefined
    this.transferWanted = undefined
    this.#lostEntries = false
    this.#hardState = undefined
    this.#append = []
    this.#install = undefined
    this.#independent = []
    this.#immediate = []
    this.#afterPersist = []
    return ready
  }
}
