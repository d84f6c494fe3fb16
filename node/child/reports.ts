/** Exchanges status reports with the other nodes, and notifies subscribers when the cluster overview changes. */
import type { NodeId } from '../../consensus/core/types.ts'
import type { NodeReport } from '../api/contract/types.ts'
import { isLarge, ReportReader, ReportWriter } from '../observe/gossip/gossip.ts'

export const reportEveryMs = 1000
/** An older report is ignored. */
export const reportValidMs = 3500
/** A process of this age has heard from all reachable nodes. */
export const startupGraceMs = 5000
/** Least time between the previous report and one that a configuration change causes. */
const reportGapMs = 250
/** Between the messages of one report, so that neither the event loops nor the links get them in one burst. */
const messageGapMs = 10
/** Least time between two reports with all rows that other nodes ask for. */
const snapshotGapMs = 3000
/** With at most this many VIPs, each change of their states is reported at once. */
const promptReportVips = 256

interface Options {
  readonly nodeId: NodeId
  ownReport(): NodeReport
  broadcast(data: Uint8Array): void
}

export class Reports {
  readonly #options: Options
  readonly #writer = new ReportWriter()
  readonly #readers = new Map<NodeId, ReportReader>()
  /** `aheadMs`: by how much the node's wall clock is ahead of this one's. */
  readonly #reports = new Map<NodeId, { report: NodeReport; receivedMs: number; aheadMs: number }>()
  readonly #listeners = new Set<() => void>()
  #publishedMs = -Infinity
  #snapshotMs = -Infinity
  /** The remaining messages of a large report, and the newest report that waits for them. */
  #sending: Iterator<Uint8Array> | undefined
  #sendTimer: NodeJS.Timeout | undefined
  #waiting: NodeReport | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(options: Options) {
    this.#options = options
  }

  publish(): NodeReport {
    this.#publishedMs = performance.now()
    const report = this.#options.ownReport()
    this.#reports.set(report.id, { report, receivedMs: performance.now(), aheadMs: 0 })
    this.#waiting = report
    if (this.#sendTimer !== undefined) return report
    // Building and encoding a large report take a turn each.
    if (isLarge(report)) this.#sendTimer = setTimeout(() => this.#sendNext(), messageGapMs)
    else this.#sendNext()
    return report
  }

  #sendNext(): void {
    let message = this.#sending?.next()
    if (message?.done !== false && this.#waiting !== undefined) {
      this.#sending = this.#writer.messages(this.#waiting, this.#readers)
      this.#waiting = undefined
      message = this.#sending.next()
    }
    if (message?.done === false) {
      this.#options.broadcast(message.value)
      this.#sendTimer = setTimeout(() => this.#sendNext(), messageGapMs)
    } else this.#sending = this.#sendTimer = undefined
  }

  publishChange(): void {
    this.publish()
    this.notify()
  }

  /** Many VIPs change in many steps, and a report on all of them is too costly to build for each step. */
  publishVipChange(vipCount: number): void {
    if (vipCount <= promptReportVips) this.publishChange()
    else this.publishChangeSoon()
  }

  /** A burst of changes shares one report. */
  publishChangeSoon(): void {
    if (this.#timer !== undefined) return
    const delayMs = Math.max(0, this.#publishedMs + reportGapMs - performance.now())
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      this.publishChange()
    }, delayMs)
  }

  /** Returns the report, or undefined if `data` does not yield one. */
  receive(from: NodeId, data: Uint8Array): NodeReport | undefined {
    const reader = this.#readers.get(from) ?? new ReportReader()
    const report = reader.read(from, data)
    this.#readers.set(from, reader)
    if (report === undefined) return undefined
    if (
      reader.wantsSnapshotOf.includes(this.#options.nodeId) &&
      performance.now() - this.#snapshotMs >= snapshotGapMs
    ) {
      this.#snapshotMs = performance.now()
      this.#writer.sendSnapshot()
    }
    this.#reports.set(from, { report, receivedMs: performance.now(), aheadMs: report.atEpochMs - Date.now() })
    return report
  }

  /** The valid reports, including this node's. */
  fresh(): Map<NodeId, NodeReport> {
    const now = performance.now()
    const fresh = new Map<NodeId, NodeReport>()
    for (const [id, { report, receivedMs }] of this.#reports) {
      if (now - receivedMs > 60_000) {
        this.#reports.delete(id)
        this.#readers.delete(id)
      } else if (now - receivedMs <= reportValidMs) fresh.set(id, report)
    }
    return fresh
  }

  others(): NodeReport[] {
    return [...this.fresh().values()].filter(({ id }) => id !== this.#options.nodeId)
  }

  /** By how many milliseconds each other node's wall clock is ahead. */
  clockOffsets(): Map<NodeId, number> {
    const fresh = this.fresh()
    const others = [...this.#reports].filter(([id]) => id !== this.#options.nodeId && fresh.has(id))
    return new Map(others.map(([id, { aheadMs }]) => [id, aheadMs]))
  }

  /** Returns the function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  notify(): void {
    for (const listener of this.#listeners) listener()
  }
}
