/** The recent attempts to use outside services, by keyed fingerprint. Copies merge entry by entry. Pure. */
import { BoundedMap } from '../../../libc/bounded-map.ts'

export interface Entry {
  /** The higher one wins a merge. */
  readonly version: number
  /** When the events happened, oldest first. */
  readonly epochsMs: readonly number[]
  /** Failed attempts in a row. */
  readonly failures: number
  /** The wait after the last event, if the service has set it. */
  readonly waitMs?: number | undefined
}

/** Entries for another node or for the disk, with the time on the writer's clock. */
export interface LedgerCopy {
  readonly nowEpochMs: number
  readonly entries: readonly (readonly [key: string, entry: Entry])[]
}

/** Above this, the entry that was written longest ago is dropped. */
export const maxEntries: number = 10_000
const maxAgeMs = 35 * 24 * 3600_000

export class Ledger {
  readonly entries: BoundedMap<string, Entry> = new BoundedMap(maxEntries)
  /** Called for what this node writes. */
  onWrite: ((key: string, entry: Entry) => void) | undefined

  /** After the clock was set back, the last event counts as having happened now. */
  read(key: string, nowEpochMs: number): Entry | undefined {
    const entry = this.entries.get(key)
    const aheadMs = (entry?.epochsMs.at(-1) ?? 0) - nowEpochMs
    if (entry !== undefined && aheadMs > 0) this.entries.set(key, shifted(entry, -aheadMs))
    return this.entries.get(key)
  }

  write(key: string, fields: Omit<Entry, 'version'>, nowEpochMs: number): void {
    const entry = { ...fields, version: Math.max(nowEpochMs, (this.entries.get(key)?.version ?? 0) + 1) }
    this.entries.setNewest(key, entry)
    this.onWrite?.(key, entry)
  }

  /**
   * Ignores what is malformed.
   * @param nowEpochMs for a copy that was made just now: its times are moved to this node's clock
   * @returns whether anything was new
   */
  merge(copy: unknown, nowEpochMs?: number): boolean {
    const { entries, nowEpochMs: writtenEpochMs } = (copy ?? {}) as Partial<LedgerCopy>
    if (!Array.isArray(entries) || !Number.isFinite(writtenEpochMs)) return false
    const offsetMs = nowEpochMs === undefined ? 0 : nowEpochMs - writtenEpochMs!
    const newer = entries
      .filter(isPair)
      .filter(([key, { version }]) => version > (this.entries.get(key)?.version ?? -1))
    for (const [key, entry] of newer) this.entries.setNewest(key, shifted(entry, offsetMs))
    return newer.length > 0
  }

  removeOld(nowEpochMs: number): void {
    for (const [key, { epochsMs, waitMs = 0 }] of this.entries)
      if (epochsMs.at(-1)! + waitMs + maxAgeMs < nowEpochMs) this.entries.delete(key)
  }
}

const shifted = (entry: Entry, byMs: number): Entry => ({ ...entry, epochsMs: entry.epochsMs.map((ms) => ms + byMs) })

function isPair(pair: unknown): pair is [string, Entry] {
  if (!Array.isArray(pair) || typeof pair[0] !== 'string') return false
  const { version, epochsMs, failures, waitMs } = (pair[1] ?? {}) as Partial<Entry>
  if (!Array.isArray(epochsMs) || epochsMs.length === 0) return false
  return [version, failures, waitMs ?? 0, ...epochsMs].every(Number.isFinite)
}
