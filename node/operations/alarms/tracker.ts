/**
 * Turns detected problems (findings) into alarms. One that lasts is raised, and one that stays absent for long enough
 * is resolved, so a flapping condition is a single alarm. The caller passes in the time.
 */
import { catalogue, type Condition } from '../../observe/findings/catalogue.ts'
import { type Finding, hides } from './findings.ts'

export interface Alarm extends Finding {
  /** When the condition was first detected. */
  readonly sinceEpochMs: number
  /** Null while the alarm is active. */
  readonly clearedEpochMs: number | null
}

interface Watched {
  alarm: Alarm
  readonly firstMs: number
  lastMs: number
  lastEpochMs: number
  raised: boolean
}

const rank = { critical: 0, warning: 1, info: 2 } as const

/** The number of resolved alarms that are kept. */
const maxRecent = 200

/** Identifies an alarm across all nodes. */
export const keyOf = ({ condition, object }: { readonly condition: Condition; readonly object: string }): string =>
  `${condition}/${object}`

export class AlarmTracker {
  readonly #watched = new Map<string, Watched>()
  #recent: readonly Alarm[] = []

  /** Raises and resolves alarms according to the current findings. `nowMs` is monotonic. */
  update(findings: readonly Finding[], nowMs: number, nowEpochMs: number): void {
    const found = new Set<string>()
    for (const finding of findings) {
      const key = keyOf(finding)
      found.add(key)
      const known = this.#watched.get(key)
      const watched = known ?? {
        alarm: { ...finding, sinceEpochMs: nowEpochMs, clearedEpochMs: null },
        firstMs: nowMs,
        lastMs: nowMs,
        lastEpochMs: nowEpochMs,
        raised: false,
      }
      // An alarm keeps its worst severity, so that flapping between two stages is notified only once.
      const { severity, stage } = rank[finding.severity] > rank[watched.alarm.severity] ? watched.alarm : finding
      watched.alarm = { ...finding, severity, stage, sinceEpochMs: watched.alarm.sinceEpochMs, clearedEpochMs: null }
      watched.lastMs = nowMs
      watched.lastEpochMs = nowEpochMs
      watched.raised ||= nowMs - watched.firstMs >= catalogue[finding.condition].raiseMs
      if (known === undefined) this.#watched.set(key, watched)
    }
    const isHidden = hides(findings)
    for (const [key, watched] of this.#watched) {
      if (!found.has(key) && isHidden(watched.alarm)) Object.assign(watched, { lastMs: nowMs, lastEpochMs: nowEpochMs })
      const { alarm, lastMs, lastEpochMs, raised } = watched
      if (found.has(key) || nowMs - lastMs < catalogue[alarm.condition].clearMs) continue
      this.#watched.delete(key)
      if (raised) this.#recent = [{ ...alarm, clearedEpochMs: lastEpochMs }, ...this.#recent].slice(0, maxRecent)
    }
  }

  /** Adopts the leader's active alarms: any that this node also detects is raised at once, with the earlier start. */
  adopt(known: readonly { readonly key: string; readonly sinceEpochMs: number }[]): void {
    for (const { key, sinceEpochMs } of known) {
      const watched = this.#watched.get(key)
      if (watched === undefined) continue
      watched.raised = true
      watched.alarm = { ...watched.alarm, sinceEpochMs: Math.min(sinceEpochMs, watched.alarm.sinceEpochMs) }
    }
  }

  isRaised(condition: Condition, object: string): boolean {
    return this.#watched.get(keyOf({ condition, object }))?.raised === true
  }

  /** The active alarms, by severity and then newest first. */
  get present(): readonly Alarm[] {
    return [...this.#watched.values()]
      .filter(({ raised }) => raised)
      .map(({ alarm }) => alarm)
      .toSorted(
        (a, b) =>
          rank[a.severity] - rank[b.severity] || b.sinceEpochMs - a.sinceEpochMs || (keyOf(a) < keyOf(b) ? -1 : 1),
      )
  }

  /** The resolved alarms, newest first. */
  get recent(): readonly Alarm[] {
    return this.#recent
  }
}
