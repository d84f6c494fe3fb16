/**
 * The replicated ids of the sessions that a logout has ended. Running nodes learn of a logout by gossip. The records
 * are for a node that was down or cut off, or restarts, while a copy of the cookie would still be valid.
 */
import type { ServiceCluster } from '../../../services/context.ts'
import { logoutRecordsLevel, recordLimits, type RecordWrite } from '../../../state/records.ts'

/** The rest of the table takes the logouts that arrive before the leader has removed the oldest. */
const maxKept = recordLimits.records - 2000
/** An expired record stays this long, in case the leader's clock is ahead. */
const graceMs = 3600_000

export class StoredLogouts {
  readonly #cluster: ServiceCluster
  readonly #onEnded: (id: string) => void
  /** By id, when the session would have expired. They wait for a quorum, or for the end of an upgrade. */
  readonly #pending = new Map<string, number>()
  /** The latest log index among the records that have been read. */
  #version = 0
  #read: { readonly records: object; readonly changes: number } | undefined
  #isWriting = false

  constructor(cluster: ServiceCluster, onEnded: (id: string) => void) {
    this.#cluster = cluster
    this.#onEnded = onEnded
  }

  add(id: string, untilEpochMs: number): void {
    if (this.#pending.size < maxKept) this.#pending.set(id, untilEpochMs)
  }

  /** Reports the records that are new since the last call. */
  load(): void {
    const records = this.#cluster.state().records('logouts')
    if (this.#read?.records === records && this.#read.changes === records.changes) return
    const known = this.#read?.records === records ? this.#version : (this.#version = 0)
    this.#read = { records, changes: records.changes }
    for (const [id, { version }] of records.entries) {
      if (version > known) this.#onEnded(id)
      this.#version = Math.max(this.#version, version)
    }
  }

  /** Call once a second. Stores one batch of logouts; the leader also removes old records. Never rejects. */
  async write(): Promise<void> {
    const cluster = this.#cluster
    if (this.#isWriting || cluster.state().level < logoutRecordsLevel) return
    const removed = cluster.isLeader('even-if-passive') ? this.#removals() : []
    const added = [...this.#pending.entries().take(recordLimits.writes - removed.length)]
    const writes = [...removed, ...added.map(([key, untilEpochMs]) => ({ key, value: String(untilEpochMs) }))]
    if (writes.length === 0) return
    this.#isWriting = true
    const result = await cluster
      .submit({ kind: 'records', level: logoutRecordsLevel, actor: cluster.systemActor, table: 'logouts', writes })
      .catch(() => undefined)
    this.#isWriting = false
    if (result?.ok === true && result.outcome.code === 'ok') for (const [id] of added) this.#pending.delete(id)
  }

  /** The oldest records, as long as they have expired or the table is nearly full. */
  #removals(): RecordWrite[] {
    const { entries } = this.#cluster.state().records('logouts')
    const writes: RecordWrite[] = []
    for (const [key, { value }] of entries) {
      const isNeeded = Number(value) > Date.now() - graceMs && entries.size - writes.length <= maxKept
      if (isNeeded || writes.length === recordLimits.writes / 2) break
      writes.push({ key, value: null })
    }
    return writes
  }
}
