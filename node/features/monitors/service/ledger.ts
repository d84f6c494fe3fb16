/**
 * The up and down time of each monitor: one replicated record per monitor and UTC day, plus the spans that are not
 * stored yet. A record says until when it counts, so every node can hold the same spans and none is counted twice.
 * A monitor's latest record also identifies what it tests, so that its records can follow a rename.
 */
import { recordLimits, type Records, type RecordWrite } from '../../../state/records.ts'
import type { Availability } from '../api-schemas.ts'

/** In milliseconds since the epoch, within one day. */
interface Span {
  readonly fromMs: number
  untilMs: number
  readonly isUp: boolean
}

type Totals = [upMs: number, downMs: number, untilEpochMs: number, subject?: string]

const dayMs = 86_400_000
const windowDays = 30
/** Per monitor and day, while the cluster cannot store them. */
const maxSpans = 200
/** For all removed monitors together: as many as 200 monitors have. */
const maxOrphans = 200 * (windowDays + 1)
const nameIn = (key: string): string => key.slice(0, key.indexOf('/'))
const dayIn = (key: string): number => Number(key.slice(key.indexOf('/') + 1))
const dayOf = (epochMs: number): number => Math.floor(epochMs / dayMs)

export class Ledger {
  readonly #records: () => Records
  /** By the key of the record, `MONITOR/DAY`. */
  readonly #pending = new Map<string, Span[]>()

  constructor(records: () => Records) {
    this.#records = records
  }

  add(monitor: string, fromMs: number, untilMs: number, isUp: boolean): void {
    for (let start = fromMs; start < untilMs;) {
      const end = Math.min(untilMs, (dayOf(start) + 1) * dayMs)
      const key = `${monitor}/${dayOf(start)}`
      const spans = this.#pending.get(key) ?? []
      const last = spans.at(-1)
      if (last?.untilMs === start && last.isUp === isUp) last.untilMs = end
      else if (spans.length < maxSpans) spans.push({ fromMs: start, untilMs: end, isUp })
      this.#pending.set(key, spans)
      start = end
    }
  }

  availability(monitor: string, targetPercent: number, nowEpochMs: number): Availability {
    const firstDay = dayOf(nowEpochMs) - windowDays + 1
    const days = Array.from({ length: windowDays }, (_, index) => {
      const [upMs, downMs] = this.#totals(`${monitor}/${firstDay + index}`)
      return { fromEpochMs: (firstDay + index) * dayMs, upMs, downMs }
    })
    const upMs = days.reduce((sum, day) => sum + day.upMs, 0)
    const downMs = days.reduce((sum, day) => sum + day.downMs, 0)
    const measuredMs = upMs + downMs
    // Rounded down, so that an outage never shows as 100%.
    const percent = measuredMs === 0 ? null : Math.floor((upMs * 100_000) / measuredMs) / 1000
    const unknownMs = Math.max(0, nowEpochMs - firstDay * dayMs - measuredMs)
    return {
      upMs,
      downMs,
      unknownMs,
      percent,
      targetPercent,
      meetsTarget: percent === null ? null : percent >= targetPercent,
      days,
    }
  }

  /**
   * The writes of one command: renames, or else the new spans and the removal of old days.
   * @param subjects identifies what each configured monitor tests, by name
   */
  writes(subjects: ReadonlyMap<string, string>): RecordWrite[] {
    const { entries } = this.#records()
    const keysByName = Map.groupBy(entries.keys(), nameIn)
    // A record under the new name would hide the rename, so the spans wait.
    const moves = this.#renames(subjects, keysByName)
    if (moves.length > 0) return moves
    const changed = new Set<string>()
    for (const [key, spans] of this.#pending) {
      const [, , storedUntilMs] = this.#stored(key)
      const fresh = spans.filter(({ untilMs }) => untilMs > storedUntilMs)
      if (fresh.length === 0 || !subjects.has(nameIn(key))) this.#pending.delete(key)
      else {
        this.#pending.set(key, fresh)
        changed.add(key)
      }
    }
    const expired: string[] = []
    for (const [name, subject] of subjects) {
      const keys = keysByName.get(name)
      if (keys === undefined) continue
      if (this.#stored(keys.at(-1)!)[3] !== subject) changed.add(keys.at(-1)!)
      // By count rather than by age, so that a wrong clock cannot erase the history.
      expired.push(...keys.slice(0, -windowDays - 1))
    }
    const lastDay = [...entries.keys()].reduce((last, key) => Math.max(last, dayIn(key)), 0)
    const orphans = [...entries.keys()].filter((key) => !subjects.has(nameIn(key))).toReversed()
    return [
      ...[...changed].map((key) => ({
        key,
        value: JSON.stringify([...this.#totals(key), subjects.get(nameIn(key))]),
        expect: entries.get(key)?.version ?? 0,
      })),
      ...[...expired, ...orphans.filter((key, at) => at >= maxOrphans || dayIn(key) < lastDay - windowDays)].map(
        (key) => ({ key, value: null }),
      ),
    ].slice(0, recordLimits.writes)
  }

  /** Gives the records of a removed monitor to a new one that tests the same, all in one command. */
  #renames(subjects: ReadonlyMap<string, string>, keysByName: ReadonlyMap<string, string[]>): RecordWrite[] {
    const { entries } = this.#records()
    const removed = new Map<string | undefined, string[][]>()
    for (const [name, keys] of keysByName) {
      if (subjects.has(name)) continue
      const [, , , subject] = this.#stored(keys.at(-1)!)
      removed.set(subject, [...(removed.get(subject) ?? []), keys])
    }
    const writes: RecordWrite[] = []
    for (const [name, subject] of subjects) {
      const keys = keysByName.has(name) ? [] : (removed.get(subject)?.shift() ?? [])
      if (writes.length + 2 * keys.length > recordLimits.writes) break
      for (const key of keys) {
        const { value, version } = entries.get(key)!
        writes.push({ key: `${name}/${dayIn(key)}`, value, expect: 0 }, { key, value: null, expect: version })
      }
    }
    return writes
  }

  #stored(key: string): Totals {
    const record = this.#records().entries.get(key)
    return record === undefined ? [0, 0, 0] : (JSON.parse(record.value) as Totals)
  }

  #totals(key: string): Totals {
    let [upMs, downMs, countedUntilMs] = this.#stored(key)
    for (const { fromMs, untilMs, isUp } of this.#pending.get(key) ?? []) {
      if (untilMs <= countedUntilMs) continue
      const ms = untilMs - Math.max(fromMs, countedUntilMs)
      if (isUp) upMs += ms
      else downMs += ms
      countedUntilMs = untilMs
    }
    return [upMs, downMs, countedUntilMs]
  }
}
