/**
 * Stores the documents of all revisions compactly. A change touches a few bytes of a document that may have megabytes,
 * so a revision is stored as a splice of the previous text, and each group of revisions starts with a full text. The
 * oldest groups are dropped at the limits. Texts are ASCII (config/schema/canonical.ts), so a character is a byte.
 * A controller's revisions are in groups of their own with separate limits, so the kept numbers can have gaps.
 * Writers that take turns start a group at each turn, and a splice spans all the places that a change touches,
 * so the caller compresses the long texts of both kinds.
 */
import { StoredText } from './stored-text.ts'

/** Builds a text from the previous one: its first `keepStart` characters, `insert`, its last `keepEnd` characters. */
export interface Splice {
  readonly keepStart: number
  readonly keepEnd: number
  readonly insert: string
}

/** `base` is the text of revision `first`; `splices[i]` produces revision `first + i + 1`. */
export interface RevisionGroup {
  readonly first: number
  readonly base: string
  readonly splices: readonly Splice[]
  /** Whether the group counts against the controller's limits. */
  readonly byController?: boolean
}

export interface HistoryLimits {
  /** The most revisions to keep. Only whole groups are dropped, and never the newest. */
  readonly revisions: number
  readonly bytes: number
  readonly groupSize: number
}
export const historyLimits: HistoryLimits = { revisions: 10_000, bytes: 256 * 1024 * 1024, groupSize: 64 }
const controllerLimits = { revisions: 1000, bytes: 64 * 1024 * 1024 }

interface StoredSplice extends Omit<Splice, 'insert'> {
  readonly insert: StoredText
}

interface Group {
  readonly first: number
  readonly base: StoredText
  readonly splices: StoredSplice[]
  /** Its texts that `takeUncompressed` has yet to return. */
  readonly uncompressed: StoredText[]
  /** Uncompressed, so that all nodes and versions drop the same groups. */
  bytes: number
}

/** The groups that share limits, oldest first, and their totals. */
interface Queue {
  readonly groups: Group[]
  revisions: number
  bytes: number
}

/** The bookkeeping cost of a splice, so that empty ones count against the limit too. */
const spliceOverheadBytes = 32
/** Compressing shorter texts would save too little. */
const minCompressedLength = 2 * 1024

export class DocumentHistory {
  readonly #limits: HistoryLimits
  readonly #users: Queue = { groups: [], revisions: 0, bytes: 0 }
  readonly #controller: Queue = { groups: [], revisions: 0, bytes: 0 }
  #newest = 0
  #newestText = ''

  constructor(limits: HistoryLimits = historyLimits) {
    this.#limits = limits
  }

  /** The number of the newest configuration revision; 0 if there is none. */
  get newest(): number {
    return this.#newest
  }

  /** Oldest revision kept; 0 when there is none. */
  get oldest(): number {
    const firsts = [this.#users, this.#controller].flatMap(({ groups }) => groups[0]?.first ?? [])
    return firsts.length === 0 ? 0 : Math.min(...firsts)
  }

  get newestText(): string {
    return this.#newestText
  }

  /** Stored bytes, roughly. */
  get bytes(): number {
    return this.#users.bytes + this.#controller.bytes
  }

  /** Adds the text of revision `newest + 1`. @returns the groups that were dropped for it */
  add(text: string, byController = false): RevisionGroup[] {
    // The diff and the revert of a user's revision need the one before it.
    if (!byController) this.keepNewest()
    const queue = byController ? this.#controller : this.#users
    const group = groupWith(queue, this.#newest)
    const room =
      group !== undefined &&
      group.splices.length + 1 < this.#limits.groupSize &&
      (!byController || group.bytes < controllerLimits.bytes / 4)
    const splice = room ? spliceBetween(this.#newestText, text) : undefined
    this.#newest++
    this.#newestText = text
    // Start a new group if most of the text has changed: it is cheaper to read, and lets older groups be dropped.
    if (splice === undefined || splice.insert.length > text.length / 2) startGroup(queue, this.#newest, text)
    else appendSplice(queue, splice)
    return [...trim(this.#users, this.#limits), ...trim(this.#controller, controllerLimits)].map(copyOf)
  }

  /** Counts the newest revision as a user's, so that later revisions of a controller do not displace it. */
  keepNewest(): void {
    const queue = this.#controller
    const group = groupWith(queue, this.#newest)
    if (group === undefined) return
    const splice = group.splices.pop()
    if (splice === undefined) queue.groups.pop()
    const bytes = splice === undefined ? group.bytes : bytesOf(splice)
    group.bytes -= bytes
    queue.bytes -= bytes
    queue.revisions--
    startGroup(this.#users, this.#newest, this.#newestText)
  }

  /** A text that is worth compressing, and that no earlier call has returned. */
  takeUncompressed(): StoredText | undefined {
    const hasAny = (group: Group): boolean => group.uncompressed.length > 0
    return (this.#users.groups.findLast(hasAny) ?? this.#controller.groups.findLast(hasAny))?.uncompressed.pop()
  }

  /** Text of a revision; undefined when it does not exist or is not kept any more. */
  text(revision: number): string | undefined {
    if (revision === this.#newest && revision > 0) return this.#newestText
    const group = groupWith(this.#users, revision) ?? groupWith(this.#controller, revision)
    if (group === undefined || !Number.isInteger(revision)) return undefined
    return applySplices(group.base, group.splices.slice(0, revision - group.first))
  }

  /** A copy of the stored groups for a snapshot, oldest first. Later revisions do not change it. */
  groups(): RevisionGroup[] {
    return [
      ...this.#users.groups.map(copyOf),
      ...this.#controller.groups.map((group) => Object.assign(copyOf(group), { byController: true })),
    ].sort((a, b) => a.first - b.first)
  }

  /** The inverse of `groups`. Throws a `RangeError` if the groups are inconsistent. */
  static from(
    groups: readonly RevisionGroup[],
    limits: HistoryLimits = historyLimits,
    mayHaveGaps = false,
  ): DocumentHistory {
    const history = new DocumentHistory(limits)
    for (const { first, base, splices, byController } of groups) {
      const isGap = history.#newest > 0 && first > history.#newest + 1
      if (first <= history.#newest || (isGap && !mayHaveGaps))
        throw new RangeError(`revision ${first} follows ${history.#newest}`)
      const queue = byController === true ? history.#controller : history.#users
      startGroup(queue, first, base)
      history.#newest = first
      let { length } = base
      for (const splice of splices) {
        if (splice.keepStart + splice.keepEnd > length) throw new RangeError('a splice does not fit')
        length = splice.keepStart + splice.insert.length + splice.keepEnd
        appendSplice(queue, splice)
        history.#newest++
      }
    }
    const last = groupWith(history.#users, history.#newest) ?? groupWith(history.#controller, history.#newest)
    if (last !== undefined) history.#newestText = applySplices(last.base, last.splices)
    return history
  }
}

const bytesOf = ({ insert }: Splice | StoredSplice): number => insert.length + spliceOverheadBytes

function groupWith({ groups }: Queue, revision: number): Group | undefined {
  const group = groups.findLast(({ first }) => first <= revision)
  return group !== undefined && revision <= group.first + group.splices.length ? group : undefined
}

/** Texts are decompressed when they are read, so that a snapshot holds one at a time. */
function copyOf({ first, base, splices }: Group): RevisionGroup {
  return {
    first,
    get base() {
      return base.read()
    },
    splices: splices.map(({ keepStart, keepEnd, insert }) => ({
      keepStart,
      keepEnd,
      get insert() {
        return insert.read()
      },
    })),
  }
}

function store(text: string, uncompressed: StoredText[]): StoredText {
  const stored = new StoredText(text)
  if (text.length >= minCompressedLength) uncompressed.push(stored)
  return stored
}

function startGroup(queue: Queue, first: number, text: string): void {
  const uncompressed: StoredText[] = []
  queue.groups.push({ first, base: store(text, uncompressed), splices: [], uncompressed, bytes: text.length })
  queue.bytes += text.length
  queue.revisions++
}

function appendSplice(queue: Queue, splice: Splice): void {
  const group = queue.groups.at(-1)!
  group.splices.push({ ...splice, insert: store(splice.insert, group.uncompressed) })
  group.bytes += bytesOf(splice)
  queue.bytes += bytesOf(splice)
  queue.revisions++
}

/** Drops the oldest groups that exceed the limits, and returns them. */
function trim(queue: Queue, { bytes, revisions }: Omit<HistoryLimits, 'groupSize'>): Group[] {
  const dropped: Group[] = []
  while (queue.groups.length > 1 && (queue.bytes > bytes || queue.revisions > revisions)) {
    const group = queue.groups.shift()!
    queue.bytes -= group.bytes
    queue.revisions -= group.splices.length + 1
    dropped.push(group)
  }
  return dropped
}

/** Texts are compared in blocks of this length, which is many times faster than character by character. */
const blockLength = 4096

/** The splice from `before` to `after`. It never splits a surrogate pair, whose halves could not be encoded. */
export function spliceBetween(before: string, after: string): Splice {
  const limit = Math.min(before.length, after.length)
  let keepStart = 0
  const firstBlock = (text: string): string => text.slice(keepStart, keepStart + blockLength)
  while (keepStart + blockLength <= limit && firstBlock(before) === firstBlock(after)) keepStart += blockLength
  while (keepStart < limit && before.charCodeAt(keepStart) === after.charCodeAt(keepStart)) keepStart++
  if (keepStart > 0 && isHighSurrogate(before.charCodeAt(keepStart - 1))) keepStart--
  let keepEnd = 0
  const lastBlock = (text: string): string => text.slice(-keepEnd - blockLength, text.length - keepEnd)
  while (keepEnd + blockLength <= limit - keepStart && lastBlock(before) === lastBlock(after)) keepEnd += blockLength
  const fromEnd = (text: string): number => text.charCodeAt(text.length - 1 - keepEnd)
  while (keepEnd < limit - keepStart && fromEnd(before) === fromEnd(after)) keepEnd++
  if (keepEnd > 0 && isLowSurrogate(before.charCodeAt(before.length - keepEnd))) keepEnd--
  // Copy the inserted text: in V8, a string slice would keep the whole document in memory.
  return { keepStart, keepEnd, insert: copied(after.slice(keepStart, after.length - keepEnd)) }
}

const isHighSurrogate = (unit: number): boolean => unit >= 0xd800 && unit <= 0xdbff
const isLowSurrogate = (unit: number): boolean => unit >= 0xdc00 && unit <= 0xdfff

export function applySplice(text: string, { keepStart, keepEnd, insert }: Splice): string {
  return text.slice(0, keepStart) + insert + text.slice(text.length - keepEnd)
}

/** The characters from `start` to `end` of a stored text. */
interface Piece {
  readonly source: StoredText
  readonly start: number
  readonly end: number
}

/** Applies valid splices in order. It copies the text only once, and reads no text that later splices replace. */
function applySplices(base: StoredText, splices: readonly StoredSplice[]): string {
  const whole = (source: StoredText): Piece => ({ source, start: 0, end: source.length })
  let pieces = [whole(base)]
  let { length } = base
  const range = (from: number, to: number): Piece[] => {
    let next = 0
    return pieces.flatMap(({ source, start, end }) => {
      const shift = start - next
      next += end - start
      const piece = { source, start: Math.max(start, from + shift), end: Math.min(end, to + shift) }
      return piece.start < piece.end ? piece : []
    })
  }
  for (const { keepStart, keepEnd, insert } of splices) {
    pieces = [...range(0, keepStart), whole(insert), ...range(length - keepEnd, length)]
    length = keepStart + insert.length + keepEnd
  }
  const texts = new Map([...new Set(pieces.map(({ source }) => source))].map((source) => [source, source.read()]))
  return pieces.map(({ source, start, end }) => texts.get(source)!.slice(start, end)).join('')
}

function copied(text: string): string {
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(new TextEncoder().encode(text))
}
