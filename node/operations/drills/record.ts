/**
 * Drills as recorded in the audit log. It is replicated and immutable, so every node knows which drill runs and has the
 * reports, even if the participants have died. Pure.
 */
import type { Message } from '../../../messages/message.ts'
import type { DrillKind, DrillReport, DrillsView } from './schemas.ts'
import { contentOf } from '../../state/audit-content.ts'
import { AuditFollower, type AuditReader } from '../../state/audit/audit-follower.ts'
import type { AuditEntry } from '../../state/types.ts'
import type { DrillPlan } from './plan.ts'

export const began = 'drill.begin'
/** The observer is ready, and the holder is to inject the fault. */
export const strike = 'drill.strike'
export const ended = 'drill.report'

/** A drill without a report after this many milliseconds has ended: its observer has died. */
export const longestMs = 150_000
const maxReports = 50

export interface RunningDrill extends DrillPlan {
  readonly id: string
  readonly drill: DrillKind
  readonly by: string
  readonly startedEpochMs: number
  /** Null until the fault. */
  readonly struckEpochMs: number | null
}

export interface StoredReport {
  readonly report: DrillReport
  readonly signature: string
  /** Outside the signed report: older nodes drop unknown fields from it, which would break the signature. */
  readonly problemCoded?: Message
}

export type DrillNews =
  | { readonly type: 'began' | 'strike'; readonly drill: RunningDrill; readonly atEpochMs: number }
  | { readonly type: 'ended'; readonly id: string }

export class DrillRecord {
  readonly #log = new AuditFollower(/^drill\./)
  #running: RunningDrill | undefined
  #reports: readonly StoredReport[] = []

  /** Reads the new audit entries, and returns their drill events in order. */
  follow(state: AuditReader): DrillNews[] {
    return this.#log.take(state).flatMap((entry) => {
      const content = contentOf(entry)
      return content === undefined ? [] : this.#take(entry, content)
    })
  }

  running(nowEpochMs: number): RunningDrill | undefined {
    return this.#running !== undefined && nowEpochMs - this.#running.startedEpochMs < longestMs
      ? this.#running
      : undefined
  }

  /** The newest first. */
  get reports(): readonly StoredReport[] {
    return this.#reports
  }

  /** The reports as `GET /drills` lists them. */
  get listed(): DrillsView['reports'] {
    return this.#reports.map(({ report, problemCoded }) =>
      problemCoded === undefined ? report : { ...report, problemCoded },
    )
  }

  #take({ action, atEpochMs, actor }: AuditEntry, content: Record<string, unknown>): DrillNews[] {
    if (action === began) {
      // Of two concurrent drills, every node chooses the first in the log.
      if (this.running(atEpochMs) !== undefined) return []
      const drill = {
        ...content,
        by: actor.name,
        startedEpochMs: atEpochMs,
        struckEpochMs: null,
      } as unknown as RunningDrill
      this.#running = drill
      return [{ type: 'began', drill, atEpochMs }]
    }
    const running = this.#running
    if (action === strike) {
      if (running === undefined || running.id !== content.id) return []
      const drill = { ...running, struckEpochMs: atEpochMs }
      this.#running = drill
      return [{ type: 'strike', drill, atEpochMs }]
    }
    if (action !== ended) return []
    const stored = content as unknown as StoredReport
    this.#reports = [stored, ...this.#reports].slice(0, maxReports)
    if (running?.id === stored.report.id) this.#running = undefined
    return [{ type: 'ended', id: stored.report.id }]
  }
}
