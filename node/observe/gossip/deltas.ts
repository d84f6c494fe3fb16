/**
 * The gossip format of a large status report: only the rows that changed since the previous report, in numbered parts
 * of bounded size. The last part has the rest of the report. A reader that misses a part asks for all rows. Pure.
 */
import type { NodeReport } from '../report.ts'
import { diffRows, hasSameKey, isSameData, type Row, rowKey } from '../rows/diff.ts'
import { withRows } from '../rows/next-list.ts'

/** Encoding or applying this many rows takes a few milliseconds. */
const rowsPerPart = 1500
const listFields = ['members', 'services', 'circuits', 'concurrencyLimits'] as const

/** Changes of one list: a field of the report, or `routes/LISTENER`. */
interface Edit {
  readonly list: string
  readonly isRemoval: boolean
  readonly rows: readonly Row[]
}

export interface Part {
  readonly id: string
  /** With `sequence`, tells a restarted sender from its predecessor. */
  readonly startedEpochMs: number
  readonly sequence: number
  /** This part and the following ones, up to the next `head`, have all rows. */
  readonly startsSnapshot: boolean
  readonly edits: readonly Edit[]
  /** The report with empty lists. */
  readonly head: NodeReport | undefined
}

/** The report with each of its lists replaced. */
function mapLists(report: NodeReport, replace: (list: string, rows: readonly Row[]) => readonly Row[]): NodeReport {
  const listeners = report.listeners.map((listener) =>
    listener.routes === undefined
      ? listener
      : { ...listener, routes: replace(`routes/${listener.name}`, listener.routes) },
  )
  const lists = listFields.flatMap((field) => (report[field] ? [[field, replace(field, report[field])]] : []))
  return { ...report, listeners, ...Object.fromEntries(lists) }
}

export function countRows(report: NodeReport): number {
  const routes = report.listeners.reduce((sum, listener) => sum + (listener.routes?.length ?? 0), 0)
  return listFields.reduce(
    (sum, field) => sum + (report[field]?.length ?? 0),
    routes + report.listeners.length + report.vips.length,
  )
}

export class DeltaWriter {
  #sent: ReadonlyMap<string, readonly Row[]> | undefined
  #sequence = 0

  /** The next report has all rows. */
  reset(): void {
    this.#sent = undefined
  }

  /**
   * The messages of a report. Take all of them before the next call.
   * @param encode a part whose encoding is longer than `maxBytes` is split
   */
  *write(report: NodeReport, encode: (part: Part) => Uint8Array, maxBytes: number): Generator<Uint8Array> {
    const { id, startedEpochMs } = report
    let startsSnapshot = this.#sent === undefined
    const lists = new Map<string, readonly Row[]>()
    const head = mapLists(report, (list, rows) => (lists.set(list, rows), []))
    const edits = [...lists].flatMap(([list, rows]) => editsOf(list, this.#sent?.get(list) ?? [], rows))
    this.#sent = lists
    // The head counts as the last row.
    const total = edits.reduce((sum, { rows }) => sum + rows.length, 1)
    for (let at = 0, count = Math.min(total, rowsPerPart); at < total;) {
      const content = { edits: sliceEdits(edits, at, at + count), head: at + count >= total ? head : undefined }
      const data = encode({ id, startedEpochMs, sequence: this.#sequence, startsSnapshot, ...content })
      if (data.length > maxBytes && count > 1) {
        count >>= 1
        continue
      }
      this.#sequence++
      startsSnapshot = false
      at += count
      yield data
    }
  }
}

function editsOf(list: string, before: readonly Row[], after: readonly Row[]): Edit[] {
  // The rows of the other lists may be new objects in each report.
  const keepsRows = list === 'members' || list === 'services'
  const changed: Row[] = []
  const removed: Row[] = []
  diffRows(
    before,
    after,
    (row, old) => (keepsRows || !isSameData(row, old)) && changed.push(row),
    (row) => removed.push(row),
  )
  return [
    { list, isRemoval: true, rows: removed },
    { list, isRemoval: false, rows: changed },
  ]
}

/** The rows from `start` to `end`, counted through all edits. */
function sliceEdits(edits: readonly Edit[], start: number, end: number): Edit[] {
  let offset = 0
  return edits.flatMap((edit) => {
    const rows = edit.rows.slice(Math.max(0, start - offset), Math.max(0, end - offset))
    offset += edit.rows.length
    return rows.length === 0 ? [] : [{ ...edit, rows }]
  })
}

export class DeltaReader {
  #lists = new Map<string, ReceivedList>()
  #startedEpochMs = NaN
  #sequence = NaN
  #state: 'incomplete' | 'in-snapshot' | 'complete' = 'incomplete'

  get needsSnapshot(): boolean {
    return this.#state === 'incomplete'
  }

  /** Returns the report after its last part. Rows are in the order of their first arrival. */
  read({ startedEpochMs, sequence, startsSnapshot, edits, head }: Part): NodeReport | undefined {
    const hasRestarted = startedEpochMs !== this.#startedEpochMs
    // A late part would set totals back.
    if (!hasRestarted && sequence <= this.#sequence) return undefined
    if (hasRestarted) this.#lists.clear()
    if (startsSnapshot) {
      this.#state = 'in-snapshot'
      for (const list of this.#lists.values()) list.startSnapshot()
    } else if (hasRestarted || sequence !== this.#sequence + 1) this.#state = 'incomplete'
    for (const { list, isRemoval, rows } of edits) {
      const received = this.#list(list)
      for (const row of rows) {
        if (isRemoval) received.remove(row)
        else received.put(row)
      }
    }
    this.#startedEpochMs = startedEpochMs
    this.#sequence = sequence
    return head === undefined ? undefined : this.#finish(head)
  }

  #finish(head: NodeReport): NodeReport {
    if (this.#state === 'in-snapshot') {
      for (const list of this.#lists.values()) list.finishSnapshot()
      this.#state = 'complete'
    }
    const used = new Map<string, ReceivedList>()
    const report = mapLists(head, (name) => {
      const list = this.#list(name)
      used.set(name, list)
      return list.rows
    })
    this.#lists = used
    return this.needsSnapshot ? { ...report, incomplete: true } : report
  }

  #list(name: string): ReceivedList {
    let list = this.#lists.get(name)
    if (list === undefined) this.#lists.set(name, (list = new ReceivedList()))
    return list
  }
}

class ReceivedList {
  /** Indexes into `#slots`, by `rowKey`. */
  readonly #positions = new Map<string, number>()
  /** A removed row leaves a hole until `rows` is read. */
  #slots: (Row | undefined)[] = []
  /** By position, 1: the current snapshot has not had the row yet. */
  #unconfirmed = new Uint8Array(0)
  /** The last result of `rows`, unless a row was removed since, and the positions that were written since. */
  #rows: readonly Row[] | undefined
  #written: number[] = []

  get rows(): readonly Row[] {
    if (this.#slots.length > this.#positions.size) {
      const slots: Row[] = []
      this.#positions.forEach((at, key) => this.#positions.set(key, slots.push(this.#slots[at]!) - 1))
      this.#slots = slots
    }
    const slots = this.#slots as Row[]
    this.#rows = this.#rows === undefined ? slots.slice() : withRows(this.#rows, this.#written, (at) => slots[at]!)
    this.#written = []
    return this.#rows
  }

  /** Changed rows mostly arrive in runs, and comparing a few names costs less than building a key. */
  #positionOf(row: Row): number {
    const next = (this.#written.at(-1) ?? -1) + 1
    for (let at = next; at < next + 3; at++) {
      const known = this.#slots[at]
      if (known !== undefined && hasSameKey(known, row)) return at
    }
    return this.#positions.get(rowKey(row)) ?? this.#slots.length
  }

  put(row: Row): void {
    const at = this.#positionOf(row)
    if (at === this.#slots.length) this.#positions.set(rowKey(row), at)
    else if (this.#unconfirmed[at] === 1) {
      this.#unconfirmed[at] = 0
      if (isSameData(this.#slots[at], row)) return
    }
    this.#slots[at] = row
    // The record stays bounded even if the last part of each report is lost.
    if (this.#written.length < this.#slots.length) this.#written.push(at)
    else this.#rows = undefined
  }

  remove(row: Row): void {
    const key = rowKey(row)
    const at = this.#positions.get(key)
    if (at === undefined) return
    this.#positions.delete(key)
    this.#slots[at] = this.#rows = undefined
  }

  startSnapshot(): void {
    this.#unconfirmed = new Uint8Array(this.#slots.length).fill(1)
  }

  finishSnapshot(): void {
    this.#slots.forEach((row, at) => {
      if (this.#unconfirmed[at] === 1 && row !== undefined) this.remove(row)
    })
    this.#unconfirmed = new Uint8Array(0)
  }
}
