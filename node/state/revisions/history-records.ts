/**
 * The revisions in a snapshot. Their texts are written as they are stored, mostly compressed, and a restore does not
 * read them. Releases up to 0.4.0 wrote the records `group`, `splice` and `revision` instead.
 */
import { deltaOfSplice } from '../codec/delta.ts'
import { FormatError } from '../codec/msgpack.ts'
import { StoredText } from '../codec/stored-text.ts'
import { separateLimitsLevel } from './controller-changes.ts'
import { DocumentHistory, type RevisionGroup } from './history.ts'
import { writers, type Writer } from './retention.ts'
import type { HistoryEntry } from '../types.ts'

/** A revision without its document. */
export type RevisionMeta = Omit<HistoryEntry, 'document'>

/** Both keep a record far below its size limit. */
const revisionsPerRecord = 200
const deltaBytesPerRecord = 64 * 1024

export function* historyRecords(
  groups: readonly RevisionGroup[],
  revisions: readonly RevisionMeta[],
): Generator<unknown[]> {
  for (const group of groups) yield* packedRecords(group)
  // JSON is parsed many times faster than MessagePack.
  for (let at = 0; at < revisions.length; at += revisionsPerRecord)
    yield ['revisions', JSON.stringify(revisions.slice(at, at + revisionsPerRecord))]
}

function* packedRecords({ writer, revisions, base, deltas }: RevisionGroup): Generator<unknown[]> {
  yield ['packed-group', revisions[0], base.packed, writer]
  let batch: unknown[] = []
  let batchBytes = 0
  for (const [at, { bytes, operations, inserted }] of deltas.entries()) {
    batch.push([revisions[at + 1], bytes, operations.packed, inserted.packed])
    batchBytes += bytes
    if (batchBytes < deltaBytesPerRecord && at < deltas.length - 1) continue
    yield ['deltas', ...batch]
    batch = []
    batchBytes = 0
  }
}

/** The inverse of `historyRecords`. Its methods throw `FormatError` if the records are inconsistent. */
export class HistoryReader {
  readonly #groups: RevisionGroup[] = []
  readonly #revisions: RevisionMeta[] = []
  /** The length of the text that the next splice applies to. */
  #length = 0

  /** @returns false if the record is none of the history's */
  add([tag, ...values]: readonly unknown[]): boolean {
    switch (tag) {
      case 'group':
      case 'packed-group': {
        const [first, text, by] = values as [number, unknown, unknown]
        const writer = (tag === 'packed-group' ? by : by === true ? 'controller' : 'people') as Writer
        if (!writers.includes(writer)) throw new FormatError(`the class of writers ${writer} is not known`)
        const base = StoredText.unpack(text)
        this.#groups.push({ writer, revisions: [first], base, deltas: [] })
        this.#length = base.length
        return true
      }
      case 'splice': {
        const [keepStart, keepEnd, insert] = values as [number, number, string]
        if (keepStart + keepEnd > this.#length) throw new FormatError('a splice does not fit')
        const { revisions, deltas } = this.#groups.at(-1)!
        revisions.push(revisions.at(-1)! + 1)
        deltas.push(deltaOfSplice({ keepStart, keepEnd, insert }, this.#length))
        this.#length = keepStart + insert.length + keepEnd
        return true
      }
      case 'deltas': {
        const { revisions, deltas } = this.#groups.at(-1)!
        for (const [revision, bytes, operations, inserted] of values as [number, number, unknown, unknown][]) {
          revisions.push(revision)
          deltas.push({ bytes, operations: StoredText.unpack(operations), inserted: StoredText.unpack(inserted) })
        }
        return true
      }
      case 'revision':
        this.#revisions.push(values[0] as RevisionMeta)
        return true
      case 'revisions':
        this.#revisions.push(...(JSON.parse(values[0] as string) as RevisionMeta[]))
        return true
      default:
        return false
    }
  }

  finish(level: number): { readonly history: DocumentHistory; readonly revisions: RevisionMeta[] } {
    const revisions = this.#revisions
    const stored = this.#groups.flatMap((group) => group.revisions).sort((a, b) => a - b)
    const maxStep = level < separateLimitsLevel ? 1 : Infinity
    for (let at = 1; at < stored.length; at++) {
      const step = stored[at]! - stored[at - 1]!
      if (step < 1 || step > maxStep) throw new FormatError(`revision ${stored[at]} follows ${stored[at - 1]}`)
    }
    if (revisions.length !== stored.length || revisions.some(({ revision }, at) => revision !== stored[at]))
      throw new FormatError('the revisions of the snapshot do not match its documents')
    return { history: DocumentHistory.from(this.#groups), revisions }
  }
}
