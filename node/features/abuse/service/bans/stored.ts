/**
 * The replicated copies of manual bans, which bring them back after a restore, or a restart of all nodes. Running nodes
 * get bans by gossip, so the wall clock matters only then.
 */
import { parseJson } from '../../../../base/json/parse.ts'
import type { ServiceCluster } from '../../../../services/context.ts'
import { recordLimits, type Records, type RecordWrite } from '../../../../state/records.ts'
import type { SubmitResult } from '../../../../state/types.ts'
import { banDurationLimits } from '../../schema.ts'
import { readClient } from './client.ts'
import { keyOf, type BanEntry, type BanTable } from './table.ts'

/** Removing a record lifts its ban, so an expired one stays this long in case the leader's clock is ahead. */
const graceMs = 3600_000

interface StoredBan {
  readonly node: string
  readonly durationMs: number
  readonly untilEpochMs: number
}

/** The record of a ban that begins now. A duration of 0 removes it. */
export function banRecord(ban: Pick<BanEntry, 'listener' | 'client' | 'node'>, durationMs: number): RecordWrite {
  const stored: StoredBan = { node: ban.node, durationMs, untilEpochMs: Date.now() + durationMs }
  return { key: keyOf(ban), value: durationMs === 0 ? null : JSON.stringify(stored) }
}

export class StoredBans {
  readonly #cluster: ServiceCluster
  readonly #table: BanTable
  readonly #seen = new Map<string, { readonly version: number; readonly untilEpochMs: number }>()
  #read: { readonly records: Records; readonly changes: number } | undefined
  #isSweeping = false

  constructor(cluster: ServiceCluster, table: BanTable) {
    this.#cluster = cluster
    this.#table = table
  }

  /** @returns the first result that is not a success */
  async write(all: readonly RecordWrite[]): Promise<SubmitResult | undefined> {
    const cluster = this.#cluster
    for (let at = 0; at < all.length; at += recordLimits.writes) {
      const writes = all.slice(at, at + recordLimits.writes)
      const result = await cluster.submit({ kind: 'records', actor: cluster.systemActor, table: 'bans', writes })
      if (!result.ok || result.outcome.code !== 'ok') return result
    }
    return undefined
  }

  /** Applies changed records to the table, unless gossip has done so. @returns the entries that have changed */
  load(): BanEntry[] {
    if (!this.#cluster.isCurrent()) return []
    const records = this.#cluster.state().records('bans')
    if (this.#read?.records === records && this.#read.changes === records.changes) return []
    this.#read = { records, changes: records.changes }
    const changed: BanEntry[] = []
    for (const [key, { untilEpochMs }] of this.#seen) {
      if (records.entries.has(key)) continue
      this.#seen.delete(key)
      if (untilEpochMs > Date.now()) changed.push(...this.#apply(key, 0))
    }
    for (const [key, { value, version }] of records.entries) {
      if (this.#seen.get(key)?.version === version) continue
      const { node = '', durationMs = 0, untilEpochMs = 0 } = (parseJson(value) ?? {}) as Partial<StoredBan>
      this.#seen.set(key, { version, untilEpochMs })
      const remainingMs = Math.min(untilEpochMs - Date.now(), durationMs, banDurationLimits.maximumMs)
      if (remainingMs > 0) changed.push(...this.#apply(key, remainingMs, String(node)))
    }
    return changed
  }

  #apply(key: string, durationMs: number, node?: string): BanEntry[] {
    const [listener = '', client = ''] = key.split(' ')
    const nowMs = performance.now()
    const known = this.#table.entries.get(key)
    const isBanned = known?.reason === 'manual' && known.untilMs > nowMs
    // The client may come from a backup file, and ends up in a script for nft.
    if (isBanned === durationMs > 0 || readClient(client) !== client) return []
    const entry = this.#table.write({ listener, client, reason: 'manual', route: '' }, durationMs, nowMs, node)
    return entry === undefined ? [] : [entry]
  }

  /** On the leader, removes the records of expired bans. Never rejects. */
  async sweep(): Promise<void> {
    if (this.#isSweeping || this.#seen.size === 0 || !this.#cluster.isLeader('even-if-passive')) return
    const endEpochMs = Date.now() - graceMs
    const expired = [...this.#seen].filter(([, { untilEpochMs }]) => untilEpochMs < endEpochMs)
    this.#isSweeping = true
    await this.write(expired.map(([key, { version }]) => ({ key, value: null, expect: version }))).catch(
      () => undefined,
    )
    this.#isSweeping = false
  }
}
