/**
 * The alarm history. The node that sends notifications records each alarm, and nodes exchange entries in their status
 * reports until their digests match. Merging is order-independent, so all nodes converge without the Raft log.
 */
import { createHash } from 'node:crypto'
import { coded } from '../../../messages/message.ts'
import { isMessage } from '../../../messages/reason.ts'
import type { AlarmHistoryEntry, AlarmHistoryPage } from '../../observe/report.ts'
import { isCondition, severities } from '../../observe/conditions.ts'
import { memberServer } from '../../observe/findings/member-state.ts'
import type { Situation } from './notices.ts'
import { type Alarm, keyOf } from './tracker.ts'

/** Beyond this many entries, the oldest are dropped. */
export const maxHistory = 1000
/** Each status report carries this many of the newest history entries, plus one page of older ones in rotation. */
const pageSize = 25
const maxText = 300

/** An open entry keeps the end of its fault, so that a restart of all nodes in the clearing delay does not lose it. */
interface StoredEntry extends AlarmHistoryEntry {
  readonly endedEpochMs?: number | undefined
  /** How often the fault has ended or returned. It orders the versions of the entry. */
  readonly transitions?: number
}

const idOf = (entry: AlarmHistoryEntry): string => `${keyOf(entry)}@${entry.sinceEpochMs}`

/** Positive if `a` is the later version of the same entry. */
const compareVersions = (a: StoredEntry, b: StoredEntry): number =>
  (a.clearedEpochMs ?? 0) - (b.clearedEpochMs ?? 0) ||
  severities.indexOf(a.severity) - severities.indexOf(b.severity) ||
  (a.transitions ?? 0) - (b.transitions ?? 0) ||
  Number(a.detail > b.detail) - Number(a.detail < b.detail)

/** Validates a history entry, which may come from disk or from a node that runs another release. */
function isEntry(value: unknown): value is StoredEntry {
  const {
    condition,
    object,
    severity,
    detail,
    sinceEpochMs,
    clearedEpochMs,
    endedEpochMs = 0,
    transitions = 0,
  } = (value ?? {}) as StoredEntry
  return (
    isCondition(condition) &&
    severities.includes(severity) &&
    typeof object === 'string' &&
    object.length <= maxText &&
    typeof detail === 'string' &&
    [sinceEpochMs, endedEpochMs, transitions].every(Number.isSafeInteger) &&
    (clearedEpochMs === null || Number.isSafeInteger(clearedEpochMs))
  )
}

function entryOf(alarm: Alarm): AlarmHistoryEntry {
  const server = memberServer(alarm.condition, alarm.affects)
  return server === undefined ? alarm : { ...alarm, server }
}

export class AlarmHistory {
  #entries: readonly StoredEntry[] = []
  #digest = ''

  /** All alarm history entries, newest first. */
  get entries(): readonly AlarmHistoryEntry[] {
    return this.#entries
  }

  /** A hash of the alarm history. Nodes compare it to find out whether they need to exchange entries. */
  get digest(): string {
    return this.#digest
  }

  /**
   * Opens an entry for each new alarm that this node is responsible for, and closes those that have ended.
   * @param unseenEndEpochMs the end of an alarm that this node has never seen
   */
  record({ present, recent, mine }: Pick<Situation, 'present' | 'recent' | 'mine'>, unseenEndEpochMs: number): void {
    const active = new Map(present.map((alarm) => [keyOf(alarm), alarm]))
    const open = this.#entries.filter(({ clearedEpochMs }) => clearedEpochMs === null)
    const recorded = new Set(open.map(keyOf))
    const changes: StoredEntry[] = present
      .filter((alarm) => !recorded.has(keyOf(alarm)) && mine(keyOf(alarm), false))
      .map(entryOf)
    for (const entry of open) {
      const key = keyOf(entry)
      const alarm = active.get(key)
      if (!mine(key, alarm === undefined)) continue
      const seenEpochMs = seenEndOf(entry, recent)
      // The alarm may have ended and returned while no node was sending.
      if (alarm === undefined || alarm.sinceEpochMs > (seenEpochMs ?? Infinity))
        changes.push({
          ...entry,
          clearedEpochMs: seenEpochMs ?? entry.endedEpochMs ?? Math.max(entry.sinceEpochMs, unseenEndEpochMs),
        })
      else if (severities.indexOf(alarm.severity) > severities.indexOf(entry.severity))
        changes.push({ ...entryOf(alarm), sinceEpochMs: entry.sinceEpochMs })
      else if (alarm.endedEpochMs !== entry.endedEpochMs)
        changes.push({ ...entry, endedEpochMs: alarm.endedEpochMs, transitions: (entry.transitions ?? 0) + 1 })
    }
    this.merge(changes)
  }

  /** Takes new entries and later versions of known ones. Ignores anything that is not an entry. */
  merge(entries: unknown): void {
    if (!Array.isArray(entries) || entries.length === 0) return
    const all = new Map(this.#entries.map((entry) => [idOf(entry), entry]))
    let isChanged = false
    for (const {
      condition,
      object,
      server,
      severity,
      detail,
      detailCoded,
      sinceEpochMs,
      clearedEpochMs,
      endedEpochMs,
      transitions = 0,
    } of entries.filter(isEntry)) {
      const text = detail.slice(0, maxText).toWellFormed()
      // Keep the translatable form of the detail only if truncation has not changed its text.
      const message = isMessage(detailCoded) && detailCoded.text === text ? detailCoded : text
      const end = clearedEpochMs === null && transitions > 0 && { endedEpochMs, transitions }
      const entry = { condition, object, severity, ...coded('detail', message), sinceEpochMs, clearedEpochMs, ...end }
      const known = all.get(idOf(entry))
      if (known !== undefined && compareVersions(entry, known) <= 0) continue
      const address = typeof server === 'string' && server.length <= maxText ? server : known?.server
      all.set(idOf(entry), address === undefined ? entry : { ...entry, server: address })
      isChanged = true
    }
    if (!isChanged) return
    this.#entries = [...all.values()]
      .toSorted((a, b) => b.sinceEpochMs - a.sinceEpochMs || (keyOf(a) < keyOf(b) ? -1 : 1))
      .slice(0, maxHistory)
    // Leave messages and addresses out of the hash: merging ignores them, so nodes that differ there would never agree.
    const json = JSON.stringify(this.#entries.map((entry) => ({ ...entry, detailCoded: undefined, server: undefined })))
    this.#digest = createHash('sha256').update(json).digest('hex').slice(0, 16)
  }

  /** The part of the alarm history for one status report. `turn` selects the page; undefined gives only the hash. */
  page(turn: number | undefined): AlarmHistoryPage {
    const entries = this.#entries
    if (turn === undefined) return { digest: this.#digest, entries: [] }
    const olderPages = Math.max(1, Math.ceil(entries.length / pageSize) - 1)
    const start = (1 + (turn % olderPages)) * pageSize
    return { digest: this.#digest, entries: [...entries.slice(0, pageSize), ...entries.slice(start, start + pageSize)] }
  }
}

/** When this node has seen the alarm of an entry end, if it has. */
export function seenEndOf(entry: AlarmHistoryEntry, recent: readonly Alarm[]): number | undefined {
  const seen = recent.find((alarm) => keyOf(alarm) === keyOf(entry))?.clearedEpochMs ?? -Infinity
  return seen >= entry.sinceEpochMs ? seen : undefined
}
