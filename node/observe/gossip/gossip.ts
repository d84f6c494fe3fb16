/**
 * Encodes status reports for gossip, whose messages are small and may be lost. A small report travels whole. A large
 * one travels as deltas (`deltas.ts`), or with one page of its members while an older version is in the cluster.
 */
import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { Packr } from 'msgpackr'
import { maxGossipBytes } from '../../../consensus/transport/wire.ts'
import type { NodeReport } from '../report.ts'
import { countRows, DeltaReader, DeltaWriter, type Part } from './deltas.ts'
import { rowKey } from '../rows/diff.ts'

/** Members per report. A longer list is sent one page at a time, in rotation. */
export const membersPerPage = 4000
/** Limits of a report in pages, which has to fit into one message. */
const maxPagedRoutes = 4000
const maxPagedHistograms = 512
/** A report with more rows travels as deltas. */
const maxWholeRows = 500
const maxReportBytes = 8 * 1024 * 1024
/** The control process adds a tag. */
const maxMessageBytes = maxGossipBytes - 64

interface Page {
  readonly report: NodeReport
  /** Where the page's members stand in the whole list, and how long that is. */
  readonly at: number
  readonly total: number
}

type Envelope = (Page | { readonly part: Part }) & {
  /** The nodes from which the sender needs all rows. Absent from versions that do not read deltas. */
  readonly wantsSnapshotOf?: readonly string[]
}

const packr = (useRecords: boolean): Packr => new Packr({ useRecords, mapsAsObjects: true })
const encode = (by: Packr, envelope: Envelope): Uint8Array =>
  deflateRawSync(by.pack(envelope), { level: constants.Z_BEST_SPEED })

export const isLarge = (report: NodeReport): boolean => countRows(report) > maxWholeRows

export class ReportWriter {
  readonly #pagePackr = packr(false)
  /** Records name the fields once for all rows of a message. */
  readonly #partPackr = packr(true)
  readonly #deltas = new DeltaWriter()
  #at = 0

  /** The next report has all rows. */
  sendSnapshot(): void {
    this.#deltas.reset()
  }

  /** The messages of a report, in a format that the nodes of `readers` understand. Take all before the next call. */
  *messages(report: NodeReport, readers: ReadonlyMap<string, ReportReader>): Generator<Uint8Array> {
    const wantsSnapshotOf = [...readers].filter(([, reader]) => reader.needsSnapshot).map(([id]) => id)
    if (!isLarge(report) || [...readers.values()].some((reader) => reader.isFromOlderVersion))
      yield this.write(report, wantsSnapshotOf)
    else
      yield* this.#deltas.write(report, (part) => encode(this.#partPackr, { part, wantsSnapshotOf }), maxMessageBytes)
  }

  /** The report with the next page of its members. */
  write(report: NodeReport, wantsSnapshotOf: readonly string[] = []): Uint8Array {
    this.#deltas.reset()
    const total = report.members.length
    const at = this.#at < total ? this.#at : 0
    this.#at = at + membersPerPage
    return encode(this.#pagePackr, { report: pageOf(report, at), at, total, wantsSnapshotOf })
  }
}

function pageOf(report: NodeReport, at: number): NodeReport {
  let routeCount = 0
  const listeners = report.listeners.map((listener) => {
    const { routes = [], ...withoutRoutes } = listener
    if (routeCount >= maxPagedRoutes) return withoutRoutes
    routeCount += routes.length
    return listener
  })
  let histograms = 0
  const services = report.services?.map((service) => {
    if (service.latencyBuckets === undefined || histograms++ < maxPagedHistograms) return service
    const { latencyBuckets: _buckets, ...totals } = service
    return totals
  })
  let members = report.members.slice(at, at + membersPerPage)
  // The versions that need large pages do not read these totals, which compress badly.
  if (report.members.length > maxWholeRows)
    members = members.map(({ timedResponsesTotal: _count, firstByteUsTotal: _sum, ...rest }) => rest)
  return { ...report, listeners, members, ...(services && { services }) }
}

/** Reads the messages of one node. */
export class ReportReader {
  /** Whether that node reads only pages. */
  isFromOlderVersion = false
  /** The nodes from which it needs all rows, as of its last message. */
  wantsSnapshotOf: readonly string[] = []
  readonly #packr = packr(true)
  #deltas: DeltaReader | undefined
  #members: NodeReport['members'] = []
  #revision = -1
  /** Whether `#members` is known to name no member twice. */
  #isDistinct = false

  get needsSnapshot(): boolean {
    return this.#deltas?.needsSnapshot === true
  }

  /** The report with all rows known so far. Undefined if more parts follow, or if it is not a report of `from`. */
  read(from: string, data: Uint8Array): NodeReport | undefined {
    try {
      const envelope = this.#packr.unpack(inflateRawSync(data, { maxOutputLength: maxReportBytes })) as Envelope
      if (('part' in envelope ? (envelope.part.head ?? envelope.part) : envelope.report).id !== from) return undefined
      this.isFromOlderVersion = envelope.wantsSnapshotOf === undefined
      this.wantsSnapshotOf = [...(envelope.wantsSnapshotOf ?? [])]
      if (!('part' in envelope)) return this.#readPage(envelope)
      this.#members = []
      return (this.#deltas ??= new DeltaReader()).read(envelope.part)
    } catch {
      return undefined // A message of another version must not end this node.
    }
  }

  #readPage({ report, at, total }: Page): NodeReport | undefined {
    if (!Array.isArray(report.members)) return undefined
    this.#deltas = undefined
    // Another revision has another list: pages of the two must not be mixed.
    const before = report.revisionInForce === this.#revision ? this.#members : []
    this.#revision = report.revisionInForce
    const keepsNames =
      before.length === total &&
      report.members.every(({ pool, member }, i) => before[at + i]?.member === member && before[at + i]?.pool === pool)
    this.#members = before
      .slice(0, at)
      .concat(report.members, before.slice(at + report.members.length))
      .slice(0, total)
    this.#isDistinct &&= keepsNames
    if (total <= membersPerPage || this.#isDistinct) return { ...report, members: this.#members }
    // Discovery shifts members between pages without a revision. One that is in two pages counts once, from the newer.
    const byKey = new Map([...this.#members, ...report.members].map((one) => [rowKey(one), one]))
    this.#isDistinct = byKey.size === this.#members.length
    return { ...report, members: [...byKey.values()] }
  }
}

interface Members {
  readonly voters: readonly Member[]
  readonly learners: readonly Member[]
}
interface Member {
  readonly id: string
  readonly role: string
}

/** Whether a member may send to other nodes' data planes: a witness has none, and is less trusted. */
export function hasDataPlane({ voters, learners }: Members, id: string): boolean {
  return [...voters, ...learners].find((member) => member.id === id)?.role !== 'witness'
}
