/**
 * Stores the documents of all revisions compactly. A change touches a few bytes of a document that may have megabytes,
 * so revisions are stored in groups: a full text, then a delta for each further one. Each class of writers
 * (`retention.ts`) has its own groups and limits, and loses its oldest group first, so the kept numbers can have gaps.
 *
 * Below `packedHistoryLevel`, a group has consecutive revisions and each delta is one splice. A replay needs that.
 */
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { applyDeltas, deltaBetween, deltaOfSplice, type Delta } from '../codec/delta.ts'
import { spliceBetween } from '../codec/splice.ts'
import { StoredText } from '../codec/stored-text.ts'
import { commandLevel } from '../level.ts'
import { packedHistoryLevel, writers, type Writer } from './retention.ts'

/** `base` is the text of `revisions[0]`, and `deltas[i]` produces `revisions[i + 1]` from the one before it. */
export interface RevisionGroup {
  readonly writer: Writer
  readonly revisions: number[]
  readonly base: StoredText
  readonly deltas: Delta[]
}

export interface HistoryLimits {
  /** The most revisions of people, and of automation. Only whole groups are dropped, and never the newest. */
  readonly revisions: number
  /** Uncompressed, so that all nodes and versions drop the same groups. */
  readonly bytes: number
  readonly groupSize: number
}
export const historyLimits: HistoryLimits = { revisions: 10_000, bytes: 256 * 1024 * 1024, groupSize: 256 }
const controllerLimits = { revisions: 1000, bytes: 64 * 1024 * 1024 }
const spliceGroupSize = 64
const maxDeltaBytes = 1024 * 1024

/** The groups of one class of writers, oldest first, and their totals. */
interface Queue {
  readonly groups: RevisionGroup[]
  revisions: number
  bytes: number
}

/** The deltas for a new revision. Where one is undefined, a new group starts. */
interface Plan {
  readonly text: string
  readonly writer: Writer
  /** For the revision before it, if that moves to the writer's class. */
  readonly kept: Delta | undefined
  readonly added: Delta | undefined
}

const emptyQueue = (): Queue => ({ groups: [], revisions: 0, bytes: 0 })
const bytesOf = ({ base, deltas }: RevisionGroup): number => deltas.reduce((sum, { bytes }) => sum + bytes, base.length)
const copyOf = (group: RevisionGroup): RevisionGroup => ({
  ...group,
  revisions: [...group.revisions],
  deltas: [...group.deltas],
})

export class DocumentHistory {
  readonly #limits: HistoryLimits
  readonly #queues: Readonly<Record<Writer, Queue>> = {
    controller: emptyQueue(),
    automation: emptyQueue(),
    people: emptyQueue(),
  }
  #newest = 0
  #newestText = ''
  #prepared: Plan | undefined

  constructor(limits: HistoryLimits = historyLimits) {
    this.#limits = limits
  }

  /** The number of the newest configuration revision; 0 if there is none. */
  get newest(): number {
    return this.#newest
  }

  /** Oldest revision kept; 0 when there is none. */
  get oldest(): number {
    const firsts = writers.flatMap((writer) => this.#queues[writer].groups[0]?.revisions[0] ?? [])
    return firsts.length === 0 ? 0 : Math.min(...firsts)
  }

  get newestText(): string {
    return this.#newestText
  }

  /** What counts against the limits. */
  get bytes(): number {
    return writers.reduce((sum, writer) => sum + this.#queues[writer].bytes, 0)
  }

  get uncompressedTexts(): StoredText[] {
    const texts: StoredText[] = []
    for (const { base, deltas } of this.#groups) {
      if (base.needsCompression) texts.push(base)
      for (const { operations, inserted } of deltas) {
        if (operations.needsCompression) texts.push(operations)
        if (inserted.needsCompression) texts.push(inserted)
      }
    }
    return texts
  }

  get #groups(): RevisionGroup[] {
    return writers.flatMap((writer) => this.#queues[writer].groups)
  }

  /** Does the slow part of the next `add` in advance. Has no visible effect. */
  *prepare(text: string, writer: Writer, level: number): Steps {
    this.#prepared = yield* this.#plan(text, writer, level)
  }

  /**
   * Adds the text of revision `newest + 1`.
   * @param level the cluster's command level
   * @returns the revisions that were dropped for it
   */
  add(text: string, writer: Writer = 'people', level: number = commandLevel): number[] {
    const isPrepared = this.#prepared?.text === text && this.#prepared.writer === writer
    const { kept, added } = isPrepared ? this.#prepared! : atOnce(this.#plan(text, writer, level))
    // The diff and the revert of a revision need the one before it.
    this.#moveNewest(writer, kept, level)
    this.#newest++
    this.#newestText = text
    this.#appendNewest(writer, added, level)
    return writers.flatMap((one) => trim(this.#queues[one], one === 'controller' ? controllerLimits : this.#limits))
  }

  /** Counts the newest revision as a person's, so that later revisions of other writers do not displace it. */
  keepNewest(level: number): void {
    this.#moveNewest('people', atOnce(this.#keptDelta('people', level)), level)
  }

  /** The class that has the newest revision, if `writer` must take it over. */
  #donorOf(writer: Writer): Writer | undefined {
    return writers.slice(0, writers.indexOf(writer)).find((one) => this.#lastRevisionOf(one) === this.#newest)
  }

  #lastRevisionOf(writer: Writer): number | undefined {
    return this.#queues[writer].groups.at(-1)?.revisions.at(-1)
  }

  *#keptDelta(writer: Writer, level: number): Steps<Delta | undefined> {
    if (this.#donorOf(writer) === undefined) return undefined
    return yield* this.#delta(this.#lastRevisionOf(writer), this.#newestText, level)
  }

  *#plan(text: string, writer: Writer, level: number): Steps<Plan> {
    const kept = yield* this.#keptDelta(writer, level)
    const previous = this.#donorOf(writer) === undefined ? this.#lastRevisionOf(writer) : this.#newest
    const added =
      level < packedHistoryLevel && previous === this.#newest
        ? deltaOfSplice(spliceBetween(this.#newestText, text), this.#newestText.length)
        : yield* this.#delta(previous, text, level)
    return { text, writer, kept, added }
  }

  *#delta(revision: number | undefined, text: string, level: number): Steps<Delta | undefined> {
    if (revision === undefined || level < packedHistoryLevel) return undefined
    const before = this.text(revision)!
    yield
    return yield* deltaBetween(before, text)
  }

  #moveNewest(writer: Writer, delta: Delta | undefined, level: number): void {
    this.#prepared = undefined
    const donor = this.#donorOf(writer)
    if (donor === undefined) return
    const queue = this.#queues[donor]
    const group = queue.groups.at(-1)!
    group.revisions.pop()
    queue.bytes -= group.deltas.pop()?.bytes ?? queue.groups.pop()!.base.length
    queue.revisions--
    this.#appendNewest(writer, delta, level)
  }

  #appendNewest(writer: Writer, delta: Delta | undefined, level: number): void {
    const queue = this.#queues[writer]
    const group = queue.groups.at(-1)
    const text = this.#newestText
    queue.revisions++
    // Start a new group if most of the text has changed: it is cheaper to read, and lets older groups be dropped.
    if (group && delta && delta.inserted.length <= text.length / 2 && this.#hasRoom(group, level)) {
      group.revisions.push(this.#newest)
      group.deltas.push(delta)
      queue.bytes += delta.bytes
    } else {
      queue.groups.push({ writer, revisions: [this.#newest], base: new StoredText(text), deltas: [] })
      queue.bytes += text.length
    }
  }

  #hasRoom(group: RevisionGroup, level: number): boolean {
    const bytes = bytesOf(group)
    const isController = group.writer === 'controller'
    if (isController && bytes >= controllerLimits.bytes / 4) return false
    const { groupSize } = this.#limits
    // A controller keeps few revisions, and must not lose a quarter of them at once.
    const hasRoom = group.revisions.length < (isController ? Math.min(groupSize, spliceGroupSize) : groupSize)
    if (level < packedHistoryLevel) return hasRoom && group.revisions.length < spliceGroupSize
    // The size of a group's deltas bounds the time that it takes to read one of its revisions.
    return hasRoom && bytes - group.base.length < maxDeltaBytes
  }

  /** Text of a revision; undefined when it does not exist or is not kept any more. */
  text(revision: number): string | undefined {
    return revision === this.#newest && revision > 0 ? this.#newestText : this.#storedText(revision)
  }

  #storedText(revision: number): string | undefined {
    for (const writer of writers) {
      const group = this.#queues[writer].groups.findLast(({ revisions }) => revisions[0]! <= revision)
      const at = group?.revisions.indexOf(revision) ?? -1
      if (at >= 0) return applyDeltas(group!.base, group!.deltas.slice(0, at))
    }
    return undefined
  }

  /** A copy of the stored groups for a snapshot, oldest first. Later revisions do not change it. */
  groups(): RevisionGroup[] {
    return this.#groups.map(copyOf).sort((a, b) => a.revisions[0]! - b.revisions[0]!)
  }

  /** The inverse of `groups`. It reads only the group of the newest revision. */
  static from(groups: readonly RevisionGroup[], limits: HistoryLimits = historyLimits): DocumentHistory {
    const history = new DocumentHistory(limits)
    for (const group of groups) {
      const queue = history.#queues[group.writer]
      queue.groups.push(copyOf(group))
      queue.revisions += group.revisions.length
      queue.bytes += bytesOf(group)
      history.#newest = Math.max(history.#newest, group.revisions.at(-1)!)
    }
    history.#newestText = history.#storedText(history.#newest) ?? ''
    return history
  }
}

/** Drops the oldest groups that exceed the limits, and returns their revisions. */
function trim(queue: Queue, { bytes, revisions }: Omit<HistoryLimits, 'groupSize'>): number[] {
  const dropped: number[] = []
  while (queue.groups.length > 1 && (queue.bytes > bytes || queue.revisions > revisions)) {
    const group = queue.groups.shift()!
    queue.bytes -= bytesOf(group)
    queue.revisions -= group.revisions.length
    dropped.push(...group.revisions)
  }
  return dropped
}
