/**
 * The durable log: entries, term, vote and the current snapshot, on an ordered key-value store plus files. Writes are
 * serialized and atomic, and are synced before their promise resolves. The caller batches them (group commit).
 *
 * Any inconsistency in the stored data makes `open` fail with a `StorageError`, because a voter with a wrong term, vote
 * or log can break Raft's safety, while an absent voter cannot.
 */
import { crc32 } from 'node:zlib'
import { decodeMembership, emptyMembership } from '../core/membership.ts'
import type { Entry, HardState, Membership, SnapshotMeta } from '../core/types.ts'
import {
  decodeDraft,
  decodeOwner,
  decodeRun,
  decodeSnapshot,
  decodeState,
  draftKey,
  type DraftRecord,
  encodeDraft,
  encodeOwner,
  encodeRun,
  encodeSnapshot,
  encodeState,
  entryKey,
  indexOfKey,
  ownerKey,
  type OwnerRecord,
  type SnapshotIdentity,
  snapshotKey,
  type SnapshotRecord,
  stateKey,
  type StateRecord,
  StorageError,
} from './records.ts'
import { Draft, readChunks, type SnapshotDraft } from './snapshot-file.ts'
import type { OpenStore, Operation, Store, StoreCheck } from './store.ts'
import type { StoredEntry } from '../core/options.ts'

export { StorageError, type SnapshotIdentity } from './records.ts'
export type { SnapshotDraft } from './snapshot-file.ts'

export interface LogWrite {
  /** The new term and vote; absent if they are unchanged. */
  readonly hardState?: HardState | undefined
  /** Consecutive entries. The same write truncates the stored log from the first one's index. */
  readonly append: readonly Entry[]
  /** The commit index, stored so that a restarted node can apply its entries without waiting for a leader. */
  readonly commitIndex: number
}

/** A handle on a snapshot. It stays readable until `close`, even if a newer snapshot replaces it. */
export interface SnapshotReading {
  readonly file: number
  readonly meta: SnapshotMeta
  /** SHA-256 of the whole payload, in hex. */
  readonly sha256: string
  /** Reads the chunks from `fromChunk` (counted from 0). Rejects with `StorageError` if one is damaged. */
  open(fromChunk: number): AsyncIterable<Uint8Array>
  close(): void
}

/** Limits on the consecutive entries that share one database row, key and checksum. */
const maxRunEntries = 256
const maxRunBytes = 256 * 1024

export class LogStorage {
  /** Set while entries or the snapshot are lost (`../recovery/keeper.ts`). A new snapshot then replaces both. */
  needsSnapshot = false
  readonly #open: OpenStore
  readonly #owner: OwnerRecord
  #generation = 0
  #store: Store
  #state: StateRecord
  #snapshot: SnapshotRecord | undefined
  /** The first log index in each database row, ascending. The first row may start with compacted entries. */
  #runs: number[] = []
  /** Membership entries that the log holds, ascending. */
  #memberships: { readonly index: number; readonly membership: Membership }[] = []
  #loaded: StoredEntry[] = []
  /** Payload bytes found at startup plus those appended since. Only differences of this counter matter. */
  #logBytes = 0
  #logBytesAtSnapshot = 0
  #draft: DraftRecord | undefined
  #nextFile = 1
  /** Number of open readers of each snapshot file. */
  readonly #readers = new Map<number, number>()
  /** The last write failed. LevelDB refuses further writes until it is reopened. */
  #broken = false
  /** A failed write has reached the disk, and the index of the entries lacks it. */
  #needsLoad = false
  #closed = false
  #queue: Promise<unknown> = Promise.resolve()

  private constructor(open: OpenStore, owner: OwnerRecord, store: Store, state: StateRecord) {
    this.#open = open
    this.#owner = owner
    this.#store = store
    this.#state = state
  }

  /** Fills an empty store with a new log that starts with `entries` (index 1, 2, …). */
  static async create(
    store: Pick<Store, 'write'>,
    owner: OwnerRecord,
    hardState: HardState,
    entries: readonly Entry[],
  ): Promise<void> {
    const operations: Operation[] = [{ type: 'put', key: ownerKey, value: encodeOwner(owner) }]
    for (const entry of entries) operations.push(putRun([entry]))
    const state = { sequence: 1, hardState, baseIndex: 0, baseTerm: 0, lastIndex: entries.length, commitIndex: 0 }
    operations.push({ type: 'put', key: stateKey, value: encodeState(state) })
    await store.write(operations)
  }

  /** Opens and verifies the whole log and snapshot. Rejects with `StorageError` if either is damaged or unusable. */
  static async open(open: OpenStore, owner: OwnerRecord): Promise<LogStorage> {
    const store = await open()
    try {
      const storage = new LogStorage(open, owner, store, await readState(store))
      await storage.#load()
      await storage.#removeUnusedFiles()
      return storage
    } catch (error) {
      await store.close()
      throw error
    }
  }

  /** Number of recoveries (`haechi recover`) recorded in this log. */
  get generation(): number {
    return this.#generation
  }
  get hardState(): HardState {
    return this.#state.hardState
  }
  get firstIndex(): number {
    return this.#state.baseIndex + 1
  }
  get lastIndex(): number {
    return this.#state.lastIndex
  }
  /** The commit index recorded by the last write. */
  get commitIndex(): number {
    return this.#state.commitIndex
  }
  get snapshot(): SnapshotMeta | undefined {
    return this.#snapshot?.meta
  }
  /** Payload bytes appended since the current snapshot was begun. */
  get bytesSinceSnapshot(): number {
    return this.#logBytes - this.#logBytesAtSnapshot
  }

  /** Returns the entries that `open` loaded, and releases them. Later calls return an empty list. */
  takeLoaded(): readonly StoredEntry[] {
    const loaded = this.#loaded
    this.#loaded = []
    return loaded
  }

  /** The membership as of `index`, which must be in the log or be the snapshot's index. */
  membershipAt(index: number): Membership {
    let found =
      this.#snapshot !== undefined && this.#snapshot.meta.index <= index
        ? this.#snapshot.meta.membership
        : emptyMembership
    const from = this.#snapshot !== undefined && this.#snapshot.meta.index <= index ? this.#snapshot.meta.index : 0
    for (const stage of this.#memberships) if (stage.index <= index && stage.index > from) found = stage.membership
    return found
  }

  /** Stores entries, term and vote atomically and durably. After a disk error, the same write may be retried. */
  write(write: LogWrite): Promise<void> {
    return this.#exclusive(async () => {
      const { append } = write
      const operations: Operation[] = []
      let { lastIndex } = this.#state
      let kept = 0
      const begun: number[] = []
      const first = append[0]
      if (first !== undefined) {
        if (first.index > lastIndex + 1 || first.index <= this.#state.baseIndex) {
          throw new StorageError(`entry ${first.index} does not follow on a log of ${this.firstIndex} to ${lastIndex}`)
        }
        kept = this.#runAt(first.index)
        const begin = this.#runs[kept]
        if (begin !== undefined && begin < first.index && first.index <= lastIndex) {
          // The truncation point is inside this row, so rewrite the row with only the entries that stay.
          operations.push(putRun((await this.#readRun(begin)).slice(0, first.index - begin)))
        }
        if (begin !== undefined && begin < first.index) kept += 1
        for (const gone of this.#runs.slice(kept)) operations.push({ type: 'del', key: entryKey(gone) })
        let index = first.index
        for (const entry of append) {
          if (entry.index !== index) throw new StorageError(`entry ${entry.index} where ${index} was due`)
          index += 1
        }
        for (const run of runsOf(append)) {
          operations.push(putRun(run))
          begun.push(run[0]!.index)
        }
        lastIndex = index - 1
      }
      const state: StateRecord = {
        ...this.#state,
        sequence: this.#state.sequence + 1,
        hardState: write.hardState ?? this.#state.hardState,
        lastIndex,
        commitIndex: Math.min(Math.max(write.commitIndex, this.#state.commitIndex), lastIndex),
      }
      operations.push({ type: 'put', key: stateKey, value: encodeState(state) })
      await this.#commit(operations)
      this.#state = state
      if (first === undefined) return
      this.#runs.length = kept
      this.#runs.push(...begun)
      this.#forgetMemberships(first.index)
      for (const entry of append) {
        this.#logBytes += entry.data.length
        if (entry.type === 'membership') this.#rememberMembership(entry)
      }
    })
  }

  /** Appends `entries` and sets the cluster's recovery count in one atomic, durable write, for `haechi recover`. */
  recover(entries: readonly Entry[], hardState: HardState, generation: number): Promise<void> {
    return this.#exclusive(async () => {
      const { lastIndex } = this.#state
      const operations: Operation[] = [
        { type: 'put', key: ownerKey, value: encodeOwner({ ...this.#owner, generation }) },
      ]
      entries.forEach((entry, at) => {
        if (entry.index !== lastIndex + 1 + at)
          throw new Error(`storage: entry ${entry.index} does not follow on ${lastIndex + at}`)
        operations.push(putRun([entry]))
      })
      const state: StateRecord = {
        ...this.#state,
        sequence: this.#state.sequence + 1,
        hardState,
        lastIndex: lastIndex + entries.length,
      }
      operations.push({ type: 'put', key: stateKey, value: encodeState(state) })
      await this.#commit(operations)
      this.#state = state
      this.#generation = generation
      for (const { index } of entries) this.#runs.push(index)
      for (const entry of entries) if (entry.type === 'membership') this.#rememberMembership(entry)
    })
  }

  /**
   * Entries `from` to `to` (inclusive): as many as fit in `maxBytes` of payload, but at least one. Empty if the first
   * one is not stored. Rejects with `StorageError` when one is damaged.
   */
  async read(from: number, to: number, maxBytes: number): Promise<Entry[]> {
    const entries: Entry[] = []
    if (from > to || from < this.firstIndex) return entries
    if (this.#broken) {
      await this.#exclusive(() => Promise.resolve()).catch((error: unknown) => {
        // A store that could not rewrite its files still has the old ones open.
        if (error instanceof StorageError || this.#store.reopen === undefined) throw error
      })
    }
    let bytes = 0
    const begin = this.#runs[this.#runAt(from)]
    if (begin === undefined) return entries
    const rows = this.#store.rows({ from: entryKey(begin), to: entryKey(to) })
    try {
      for (;;) {
        const some = await rows.next(256)
        if (some.length === 0) return entries
        for (const [key, value] of some) {
          for (const entry of decodeRun(key, value)) {
            if (entry.index < from) continue
            if (entry.index > to) return entries
            if (entry.index !== from + entries.length) {
              if (entries.length === 0) return entries // Compacted meanwhile.
              throw new StorageError(`log entry ${from + entries.length} is missing`)
            }
            bytes += entry.data.length
            if (entries.length > 0 && bytes > maxBytes) return entries
            entries.push(entry)
          }
        }
      }
    } finally {
      await rows.close()
    }
  }

  /** Position in `#runs` of the last row that starts at or before `index`; 0 if there is none. */
  #runAt(index: number): number {
    let low = 0
    let high = this.#runs.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#runs[middle]! <= index) low = middle + 1
      else high = middle
    }
    return Math.max(low - 1, 0)
  }

  async #readRun(begin: number): Promise<Entry[]> {
    const key = entryKey(begin)
    const value = await this.#store.get(key)
    if (value === undefined) throw new StorageError(`log entry ${begin} is missing`)
    return decodeRun(key, value)
  }

  // — snapshots —

  /** Whether a snapshot at `index` is newer than the current one, or replaces one that is lost. */
  acceptsSnapshot(index: number): boolean {
    const covered = this.#snapshot?.meta.index ?? 0
    return index > covered || (this.needsSnapshot && index === covered && index > 0)
  }

  /** Starts writing a snapshot of the local state machine to a new file. */
  beginSnapshot(): SnapshotDraft {
    return this.#newDraft(this.#nextFile++)
  }

  /** Starts storing a peer's snapshot. Resumes a partial copy of the same snapshot, and deletes that of another. */
  async receiveSnapshot(identity: SnapshotIdentity): Promise<SnapshotDraft> {
    const before = this.#draft
    if (before !== undefined && isSame(before.identity, identity)) {
      const draft = this.#newDraft(before.file)
      await draft.resume(identity)
      return draft
    }
    const record: DraftRecord = { file: this.#nextFile++, identity }
    await this.#exclusive(() => this.#commit([{ type: 'put', key: draftKey, value: encodeDraft(record) }]))
    this.#draft = record
    if (before !== undefined) await this.#remove(before.file)
    return this.#newDraft(record.file)
  }

  /** The partly received snapshot, which may date from before a restart. */
  get draft(): SnapshotIdentity | undefined {
    return this.#draft?.identity
  }

  async dropDraft(): Promise<void> {
    const draft = this.#draft
    if (draft === undefined) return
    this.#draft = undefined
    await this.#exclusive(() => this.#commit([{ type: 'del', key: draftKey }]))
    await this.#remove(draft.file)
  }

  #newDraft(file: number): Draft {
    return new Draft({
      file,
      files: () => this.#store.files,
      logBytesAtStart: this.#logBytes,
      forget: () => (this.#draft?.file === file ? this.dropDraft() : this.#remove(file)),
    })
  }

  /**
   * Makes a completely written snapshot the current one in one atomic write. With `replaceLog`, the same write empties
   * the log, as installing a leader's snapshot requires.
   */
  async adoptSnapshot(
    draft: SnapshotDraft,
    meta: SnapshotMeta,
    how: { readonly replaceLog: boolean; readonly hardState?: HardState | undefined },
  ): Promise<void> {
    if (!(draft instanceof Draft) || draft.sha256 === '') throw new Error('storage: the snapshot draft is not finished')
    if (draft.bytes !== meta.bytes)
      throw new StorageError(`the snapshot has ${draft.bytes} bytes where ${meta.bytes} were announced`)
    const {
      chunks,
      sha256,
      options: { file, logBytesAtStart },
    } = draft
    const record: SnapshotRecord = { file, chunks, sha256, meta }
    const before = this.#snapshot?.file
    const received = this.#draft?.file === file
    await this.#exclusive(async () => {
      const operations: Operation[] = [{ type: 'put', key: snapshotKey, value: encodeSnapshot(record) }]
      let state: StateRecord = { ...this.#state, sequence: this.#state.sequence + 1 }
      if (how.replaceLog) {
        // Rows with entries after the snapshot must be deleted in this write. Earlier rows can be cleared later.
        for (const gone of this.#runs.slice(this.#runAt(meta.index + 1)))
          operations.push({ type: 'del', key: entryKey(gone) })
        state = {
          ...state,
          hardState: how.hardState ?? state.hardState,
          baseIndex: meta.index,
          baseTerm: meta.term,
          lastIndex: meta.index,
          commitIndex: Math.max(meta.index, 0),
        }
      } else {
        if (!this.acceptsSnapshot(meta.index))
          throw new StorageError(`there is a newer snapshot than ${meta.index} already`)
        if (meta.index > state.lastIndex)
          throw new StorageError(`a snapshot at ${meta.index} beyond the log's end ${state.lastIndex}`)
        state = { ...state, commitIndex: Math.max(state.commitIndex, meta.index) }
      }
      operations.push({ type: 'put', key: stateKey, value: encodeState(state) })
      if (received) operations.push({ type: 'del', key: draftKey })
      await this.#commit(operations)
      if (received) this.#draft = undefined
      this.#state = state
      this.#snapshot = record
      if (how.replaceLog) {
        this.#memberships = []
        this.#logBytesAtSnapshot = this.#logBytes
        const first = this.#runs[0]
        this.#runs = []
        if (first !== undefined && first <= meta.index) await this.#clear(entryKey(first), entryKey(meta.index))
      } else {
        this.#logBytesAtSnapshot = logBytesAtStart
      }
    })
    if (before !== undefined && !this.#readers.has(before)) await this.#remove(before)
  }

  /** Removes the entries up to and including `through`, which the current snapshot must cover. */
  compact(through: number): Promise<void> {
    return this.#exclusive(async () => {
      const { baseIndex, lastIndex } = this.#state
      if (through <= baseIndex) return
      const covered = this.#snapshot?.meta.index ?? 0
      if (through > covered || through > lastIndex)
        throw new StorageError(`compaction to ${through} with a snapshot at ${covered}`)
      const at = this.#runAt(through)
      const begin = this.#runs[at]
      let base: { readonly term: number } | undefined
      if (through === covered) base = this.#snapshot?.meta
      else if (begin !== undefined && begin <= through) base = (await this.#readRun(begin))[through - begin]
      if (base === undefined) throw new StorageError(`log entry ${through} is missing`)
      const baseTerm = base.term
      const state: StateRecord = { ...this.#state, sequence: this.#state.sequence + 1, baseIndex: through, baseTerm }
      await this.#commit([{ type: 'put', key: stateKey, value: encodeState(state) }])
      this.#state = state
      this.#memberships = this.#memberships.filter(({ index }) => index > through)
      // Keep a row that also holds entries after `through`.
      const next = this.#runs[at + 1] ?? lastIndex + 1
      const gone = this.#runs.splice(0, next === through + 1 ? at + 1 : at)
      if (gone.length > 0) await this.#clear(entryKey(gone[0]!), entryKey(gone.at(-1)!))
    })
  }

  /** Opens the current snapshot for reading. The caller must close it. */
  readSnapshot(): SnapshotReading | undefined {
    const record = this.#snapshot
    if (record === undefined) return undefined
    const { file, meta, sha256 } = record
    this.#readers.set(file, (this.#readers.get(file) ?? 0) + 1)
    let open = true
    return {
      file,
      meta,
      sha256,
      open: (from) => readChunks(() => this.#store.files, record, from),
      close: () => {
        if (!open) return
        open = false
        this.#release(file)
      },
    }
  }

  #release(file: number): void {
    const left = this.#readers.get(file)! - 1
    if (left > 0) this.#readers.set(file, left)
    else {
      this.#readers.delete(file)
      if (this.#snapshot?.file !== file && !this.#closed) void this.#remove(file)
    }
  }

  /** Undefined if the log is closed, or its store has no files. */
  async checkFiles(): Promise<StoreCheck | undefined> {
    return this.#closed ? undefined : this.#store.check?.()
  }

  /** Reopens the store between two writes. */
  async reopen(): Promise<void> {
    if (this.#closed) return
    this.#broken = true
    await this.#exclusive(() => Promise.resolve())
  }

  /** Waits for pending writes, then closes the store. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#closed = true
    await this.#queue.catch(() => undefined)
    await this.#store.close()
  }

  // — internals —

  #exclusive<T>(work: () => Promise<T>): Promise<T> {
    const run = async (): Promise<T> => {
      if (this.#broken) await this.#reopen()
      return work()
    }
    const result = this.#queue.then(run, run)
    this.#queue = result.catch(() => undefined)
    return result
  }

  async #commit(operations: Operation[]): Promise<void> {
    try {
      await this.#store.write(operations)
    } catch (error) {
      this.#broken = true
      throw error
    }
  }

  /** Reopens the store and reloads its state, because a failed write may or may not have reached the disk. */
  async #reopen(): Promise<void> {
    try {
      if (this.#store.reopen !== undefined) await this.#store.reopen()
      else {
        await this.#store.close()
        this.#store = await this.#open()
      }
    } catch (error) {
      if (error instanceof StorageError && error.kind === 'damaged') throw error
      // Throw a plain `Error`, so that the caller retries: a full or missing disk can come back with the log intact.
      throw new Error((error as Error).message, { cause: error })
    }
    const state = await readState(this.#store)
    if (state.sequence !== this.#state.sequence) this.#needsLoad = true
    this.#state = state
    await (this.#needsLoad ? this.#load() : this.#loadSnapshot())
    this.#needsLoad = false
    this.#loaded = []
    this.#broken = false
  }

  async #load(): Promise<void> {
    const ownerValue = await this.#store.get(ownerKey)
    if (ownerValue === undefined) throw new StorageError('the log has no owner record')
    const owner = decodeOwner(ownerValue)
    if (owner.clusterId !== this.#owner.clusterId || owner.nodeId !== this.#owner.nodeId) {
      throw new StorageError(
        `the log belongs to ${owner.nodeId} of cluster ${owner.clusterId}, not to ${this.#owner.nodeId} of ${this.#owner.clusterId}`,
        'unusable',
      )
    }
    this.#generation = owner.generation ?? 0
    const { baseIndex, baseTerm, lastIndex, hardState } = this.#state
    await this.#loadSnapshot()
    const covered = this.#snapshot?.meta.index ?? 0
    if (baseIndex > covered)
      throw new StorageError(`the log starts after ${baseIndex}, but the snapshot covers only ${covered}`)
    if (lastIndex < covered) throw new StorageError(`the log ends at ${lastIndex}, before its snapshot at ${covered}`)
    this.#loaded = []
    this.#memberships = []
    let due = baseIndex + 1
    let term = baseTerm
    let bytes = 0
    let bytesAfterSnapshot = 0
    this.#runs = []
    const take = (key: Uint8Array, value: Uint8Array) => {
      this.#runs.push(indexOfKey(key))
      for (const entry of decodeRun(key, value)) {
        if (entry.index <= baseIndex) continue
        if (entry.index !== due) throw new StorageError(`log entry ${due} is missing`)
        if (entry.index > lastIndex)
          throw new StorageError(`log entry ${entry.index} lies beyond the recorded end ${lastIndex}`)
        if (entry.term < term)
          throw new StorageError(`log entry ${entry.index} has term ${entry.term} after term ${term}`)
        term = entry.term
        due += 1
        bytes += entry.data.length
        if (entry.index > covered) bytesAfterSnapshot += entry.data.length
        const isMembership = entry.type === 'membership'
        if (isMembership) this.#rememberMembership(entry)
        const info = {
          index: entry.index,
          term: entry.term,
          type: entry.type,
          bytes: entry.data.length,
          checksum: crc32(entry.data),
        }
        this.#loaded.push(isMembership ? { ...info, data: entry.data } : info)
      }
    }
    // A row that starts with a compacted entry either also holds live entries or is left over from an interrupted
    // compaction. The first index of the next row shows which.
    let before: readonly [key: Uint8Array, value: Uint8Array] | undefined
    const leftover: number[] = []
    for await (const row of eachRow(this.#store, entryKey(0), entryKey(Number.MAX_SAFE_INTEGER))) {
      const begin = indexOfKey(row[0])
      if (before !== undefined) {
        if (begin <= baseIndex + 1) leftover.push(indexOfKey(before[0]))
        else take(...before)
        before = undefined
      }
      if (begin <= baseIndex) before = row
      else take(...row)
    }
    if (before !== undefined) {
      if (lastIndex === baseIndex) leftover.push(indexOfKey(before[0]))
      else take(...before)
    }
    if (due !== lastIndex + 1)
      throw new StorageError(`the log ends at ${due - 1}, but ${lastIndex} was recorded as its end`)
    if (term > hardState.term)
      throw new StorageError(`the log has term ${term}, but the recorded term is ${hardState.term}`)
    this.#logBytes = bytes
    this.#logBytesAtSnapshot = bytes - bytesAfterSnapshot
    if (leftover.length > 0) await this.#clear(entryKey(leftover[0]!), entryKey(leftover.at(-1)!))
  }

  async #loadSnapshot(): Promise<void> {
    const before = this.#snapshot
    const value = await this.#store.get(snapshotKey)
    this.#snapshot = value === undefined ? undefined : decodeSnapshot(value)
    const draftValue = await this.#store.get(draftKey)
    this.#draft = draftValue === undefined ? undefined : decodeDraft(draftValue)
    // Verify each snapshot file only once per process, because the store may be reopened many times.
    if (this.#snapshot !== undefined && this.#snapshot.file !== before?.file) {
      for await (const _ of readChunks(() => this.#store.files, this.#snapshot, 0)) continue
    }
  }

  /** Runs only after the whole log is verified, because a recovery may need any snapshot of a damaged log. */
  async #removeUnusedFiles(): Promise<void> {
    for (const file of await this.#store.files.list()) {
      this.#nextFile = Math.max(this.#nextFile, file + 1)
      // Delete the files of unfinished snapshots that cannot resume, and of replaced snapshots.
      if (file !== this.#snapshot?.file && file !== this.#draft?.file) await this.#unlink(file)
    }
    this.#nextFile = Math.max(this.#nextFile, (this.#snapshot?.file ?? 0) + 1, (this.#draft?.file ?? 0) + 1)
  }

  #rememberMembership(entry: Entry): void {
    const membership = decodeMembership(entry.data)
    if (membership === undefined)
      throw new StorageError(`membership entry ${entry.index} is not understood`, 'unusable')
    this.#memberships.push({ index: entry.index, membership })
  }

  #forgetMemberships(from: number): void {
    this.#memberships = this.#memberships.filter(({ index }) => index < from)
  }

  /**
   * Deletes a snapshot file unless it is still referenced. A failed write may have reached the disk and made this file
   * the current snapshot, so the check runs in the write queue, after the store has been reopened.
   */
  async #remove(file: number): Promise<void> {
    await this.#exclusive(async () => {
      if (file !== this.#snapshot?.file && file !== this.#draft?.file && !this.#readers.has(file))
        await this.#unlink(file)
    }).catch(() => undefined)
  }

  async #unlink(file: number): Promise<void> {
    try {
      await this.#store.files.remove(file)
    } catch {
      // Ignore the failure: the next start deletes the unreferenced file.
    }
  }

  /** Deletes database rows that are no longer referenced, so the deletion need not be atomic or durable. */
  async #clear(from: Uint8Array, to: Uint8Array): Promise<void> {
    try {
      await this.#store.clear({ from, to })
    } catch {
      // The next start deletes the rows. LevelDB would lose later writes behind the record that it has half written.
      this.#broken = true
    }
  }
}

function putRun(entries: readonly Entry[]): Operation {
  const key = entryKey(entries[0]!.index)
  return { type: 'put', key, value: encodeRun(entries, key) }
}

/** Splits entries into groups that each fit in one database row. */
function runsOf(entries: readonly Entry[]): Entry[][] {
  const runs: Entry[][] = []
  let run: Entry[] = []
  let bytes = 0
  for (const entry of entries) {
    if (run.length === maxRunEntries || (run.length > 0 && bytes + entry.data.length > maxRunBytes)) {
      runs.push(run)
      run = []
      bytes = 0
    }
    run.push(entry)
    bytes += entry.data.length
  }
  if (run.length > 0) runs.push(run)
  return runs
}

async function* eachRow(
  store: Store,
  from: Uint8Array,
  to: Uint8Array,
): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
  const rows = store.rows({ from, to })
  try {
    for (let some = await rows.next(256); some.length > 0; some = await rows.next(256)) yield* some
  } finally {
    await rows.close()
  }
}

async function readState(store: Store): Promise<StateRecord> {
  const value = await store.get(stateKey)
  if (value === undefined) throw new StorageError('the record of term and vote is missing')
  return decodeState(value)
}

function isSame(a: SnapshotIdentity, b: SnapshotIdentity): boolean {
  return a.sha256 === b.sha256 && a.bytes === b.bytes && a.index === b.index && a.term === b.term
}
