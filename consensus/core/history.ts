/**
 * Identifies the content of a log, so that members can compare their histories (safety rule 12). Pure.
 *
 * After a disk has gone back in time, an index and a term no longer identify an entry. Each entry therefore has a
 * digest of itself and of the earlier entries of its term. Digests restart with each term, so a member whose snapshot
 * has none can compare from the next term on. Of compacted entries, a bounded sample of checkpoints remains.
 */
import { BoundedMap } from '../../libc/bounded-map.ts'
import type { Log } from './log.ts'
import type { StoredEntry } from './options.ts'
import type { Checkpoint, EntryType, NodeId, SnapshotMeta } from './types.ts'

/** The digest of an entry whose content is not known. It matches every digest. */
const unknown = 0
/** Distance of the regular checkpoints. It doubles after every `regularPerDistance` of them, going back in time. */
const regularDistance = 1024
const regularPerDistance = 8
/** Limits on the checkpoints at changes of term, and on those shortly after a possible fork. The newest are kept. */
const maxAtTermChanges = 256
const maxAfterBranchPoints = 256
const maxBranchPoints = 128
/** Consecutive checkpoints that are kept from the last known entry of a lost peer, and for how many peers. */
const perLostPeer = 16
const maxLostPeers = 8

const typeSeeds: Readonly<Record<EntryType, number>> = { noop: 1, command: 2, membership: 3 }

/** The digest of an entry whose payload has `checksum`, after a predecessor with the digest `before`. */
function chain(before: number, type: EntryType, checksum: number | undefined): number {
  if (before === unknown || checksum === undefined) return unknown
  const mixed = Math.imul(Math.imul(before, 0x9e37_79b1) ^ (checksum + typeSeeds[type]), 0x2545_f491)
  return (mixed ^ (mixed >>> 15)) >>> 0 || 1
}

const differ = (a: number, b: number): boolean => a !== b && a !== unknown && b !== unknown

/** The checkpoints of the entries that a snapshot covers. The last one is at its index. */
export function checkpointsOf({ index, term, history = [] }: SnapshotMeta): readonly Checkpoint[] {
  const last = history.at(-1)
  return last?.[0] === index && last[1] === term ? history : [[index, term, unknown]]
}

export class History {
  readonly #log: Log
  /** The digests from the log's base to its end. */
  #digests: number[] = [unknown]
  /** Checkpoints up to the log's base, in order. */
  #compacted: readonly Checkpoint[] = []
  /** The entries before the log's base that were still stored at the start, by index. */
  readonly #trailing: Map<number, Checkpoint> = new Map()
  /** Indexes at which another history may have branched off: a term or a process began, or a peer was lost. */
  #branchPoints: number[] = []
  /** The last entry that each lost peer was known to have, in the order of the losses. */
  readonly #lostPeers = new BoundedMap<NodeId, number>(maxLostPeers)
  /** For each forked peer, the index that proves the fork. Its checkpoint is never dropped. */
  readonly evidence = new Map<NodeId, number>()

  /** `log` must be empty. The caller reports each of its changes. */
  constructor(log: Log, snapshot: SnapshotMeta | undefined) {
    this.#log = log
    if (snapshot !== undefined) this.reset(snapshot)
  }

  /** Call after an entry was appended to the log, also if it replaced others. */
  appended(type: EntryType, checksum: number | undefined): void {
    const { lastIndex, baseIndex } = this.#log
    this.#digests.length = lastIndex - baseIndex
    this.#digests.push(this.digestFor(lastIndex, type, checksum))
    if (this.#beginsTerm(lastIndex)) this.mayBranchAt(lastIndex)
  }

  /** Call at the start, in order, for each stored entry that the snapshot covers, so that it can still be compared. */
  recall({ index, term, type, checksum }: StoredEntry): void {
    const known = (at: number): Checkpoint | undefined => this.#compacted.find((checkpoint) => checkpoint[0] === at)
    const [, termBefore, digestBefore] = this.#trailing.get(index - 1) ?? known(index - 1) ?? [0, term, unknown]
    const digest = chain(termBefore === term ? digestBefore : 1, type, checksum)
    this.#trailing.set(index, known(index) ?? [index, term, digest])
  }

  /** Call before the log is compacted up to `through`. */
  compact(through: number): void {
    if (through <= this.#log.baseIndex) return
    this.#compacted = this.checkpoints(through)
    this.#trailing.clear()
    this.#digests.splice(0, through - this.#log.baseIndex)
  }

  /** Call when `snapshot` replaces the log. */
  reset(snapshot: SnapshotMeta): void {
    this.#compacted = checkpointsOf(snapshot)
    this.#trailing.clear()
    this.#digests = [this.#compacted.at(-1)![2]]
    this.#branchPoints = []
  }

  /** Keeps checkpoints at doubling distances after `index`, so that even a short branch from there meets one. */
  mayBranchAt(index: number): void {
    if (this.#branchPoints.includes(index)) return
    if (this.#branchPoints.push(index) > maxBranchPoints) this.#branchPoints.shift()
  }

  /** Keeps the checkpoints at which the log of `id` probably ends, however long that peer stays away. */
  peerLost(id: NodeId, index: number): void {
    this.mayBranchAt(index)
    this.#lostPeers.setNewest(id, index)
  }

  #beginsTerm(index: number): boolean {
    return this.#log.termAt(index - 1) !== this.#log.termAt(index)
  }

  digestAt(index: number): number {
    return this.#digests[index - this.#log.baseIndex] ?? unknown
  }

  /** The digest that the log's entry at `index` would have with this content. */
  digestFor(index: number, type: EntryType, checksum: number | undefined): number {
    if (index <= this.#log.baseIndex) return unknown
    return chain(this.#beginsTerm(index) ? 1 : this.digestAt(index - 1), type, checksum)
  }

  /** Whether the log has this entry, as far as is known. */
  has(index: number, term: number, digest = unknown): boolean {
    return this.#log.termAt(index) === term && !differ(this.digestAt(index), digest)
  }

  /** A sample of the entries up to `last`, in order. It includes `last`, and `wanted` if that is still known. */
  checkpoints(last: number, wanted = last): Checkpoint[] {
    const log = this.#log
    const required = new Set([last, wanted, ...this.evidence.values()])
    for (const index of this.#lostPeers.values())
      for (let distance = 0; distance < perLostPeer; distance += 1) required.add(index + distance)
    const indexes = new Set(required)
    for (let index = last - (last % regularDistance); index > log.baseIndex; index -= regularDistance)
      indexes.add(index)
    for (const point of this.#branchPoints) {
      indexes.add(point - 1).add(point)
      for (let distance = 1; distance < regularDistance; distance *= 2) indexes.add(point + distance)
    }
    const inLog = [...indexes]
      .filter((index) => index > log.baseIndex && index <= last)
      .map((index): Checkpoint => [index, log.termAt(index)!, this.digestAt(index)])
    const trailing = [...this.#trailing.values()].filter(
      (checkpoint) => required.has(checkpoint[0]) && !this.#compacted.includes(checkpoint),
    )
    const all = [...this.#compacted, ...trailing, ...inLog].sort((a, b) => a[0] - b[0])
    return thinned(all, required)
  }

  /**
   * Compares the entries up to `last` with another log's checkpoints. Returns the index of an own entry that cannot be
   * in that log, or undefined if one history may be the beginning of the other.
   */
  conflict(theirs: readonly Checkpoint[], last: number): number | undefined {
    for (const [index, term, digest] of theirs) {
      for (const [ownIndex, ownTerm, ownDigest] of this.#nearest(Math.min(index, last))) {
        // Terms never decrease along a log, so entries at different indexes can contradict each other too.
        if ((ownIndex <= index && ownTerm > term) || (ownIndex >= index && ownTerm < term)) return ownIndex
        if (ownIndex === index && differ(ownDigest, digest)) return ownIndex
      }
    }
    return undefined
  }

  /** Whether `snapshot` would replace the entries up to `last` without proof that it contains them, or that it does not. */
  cannotCompare(snapshot: SnapshotMeta, last: number): boolean {
    const log = this.#log
    const theirs = checkpointsOf(snapshot)
    if (snapshot.index <= last || this.has(...theirs.at(-1)!) || this.conflict(theirs, last) !== undefined) return false
    const shared = theirs.filter(
      ([index, term, digest]) => digest !== unknown && digest === this.digestAt(index) && term === log.termAt(index),
    )
    // A digest covers one term only, so each term in the log needs its own proof.
    for (let end = last; end > 0;) {
      const term = log.termAt(end)!
      if (!shared.some((checkpoint) => checkpoint[0] >= end && checkpoint[1] === term)) return true
      if (log.termAt(log.baseIndex) === term) break
      end = log.lastAtMost(end, term - 1)
    }
    return false
  }

  /** The entry at `index`, or the checkpoints around it if it is compacted. */
  #nearest(index: number): readonly Checkpoint[] {
    if (index >= this.#log.baseIndex) return [[index, this.#log.termAt(index)!, this.digestAt(index)]]
    const trailing = this.#trailing.get(index)
    if (trailing !== undefined) return [trailing]
    const next = this.#compacted.findIndex((checkpoint) => checkpoint[0] >= index)
    return this.#compacted.slice(Math.max(next - 1, 0), next + 1)
  }
}

/** Drops the checkpoints beyond the limits. */
function thinned(all: readonly Checkpoint[], required: ReadonlySet<number>): Checkpoint[] {
  const newestFirst = all.toReversed()
  let atTermChanges = 0
  let afterBranchPoints = 0
  const isKept = ([index, term]: Checkpoint, at: number): boolean => {
    if (required.has(index)) return true
    const changesTerm = newestFirst[at - 1]?.[1] !== term || newestFirst[at + 1]?.[1] !== term
    if (changesTerm && ++atTermChanges <= maxAtTermChanges) return true
    if (index % regularDistance !== 0) return ++afterBranchPoints <= maxAfterBranchPoints
    let distance = regularDistance
    while (distance * 2 * regularPerDistance < newestFirst[0]![0] - index) distance *= 2
    return index % distance === 0
  }
  return newestFirst.filter(isKept).reverse()
}
