/**
 * Replicated key-value tables for background tasks, holding for example ACME orders. Records create no revision or
 * audit entry. Each feature owns its table, its format, its encryption and the removal of old records.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded } from '../../messages/message.ts'
import { Fields } from './codec/fields.ts'
import type { Verdict } from './types.ts'

/** The command level of the table `active-members`. */
export const activeMemberRecordsLevel = 7
/** The command level of the table `persistence`, which a restore writes, and the key of its one record. */
export const persistenceRecordsLevel = 7
export const restoredSecretsKey = 'cookie-secrets'
/** The command level of the table `signing-requests`. */
export const signingRequestsLevel = 7
/** The command level of the tables `bans` and `machines`, and of restoring records, schedules and the first user. */
export const fullRestoreLevel = 8
/** The command level of the table `persistence-names`, which each revision updates. */
export const persistenceNamesLevel = 10
/** The command level of the table `logouts`. */
export const logoutRecordsLevel = 11
/** The command level of the table `removals`, which `machine/removals.ts` writes. */
export const removalsLevel = 11

/** The limits of each key-value table, with sizes in UTF-16 code units. A full table does not affect the others. */
export const recordLimits = {
  key: 512,
  value: 512 * 1024,
  writes: 256,
  records: 20_000,
  table: 16 * 1024 * 1024,
} as const

export const recordTables = [
  'acme',
  'registrations',
  'kubernetes',
  'cache-purges',
  'monitors',
  'consul',
  'backups',
  'persistence',
  'syslog',
  'authority',
  'signing-requests',
  'active-members',
  'bans',
  'machines',
  'exposure',
  'activation',
  'former-keys',
  'lists',
  'persistence-names',
  'logouts',
  'removals',
] as const
export type RecordTable = (typeof recordTables)[number]

export interface StoredRecord {
  readonly value: string
  /** Log index of the last write. */
  readonly version: number
}

export interface RecordWrite {
  readonly key: string
  /** `null` removes the record. */
  readonly value: string | null
  /** The command is refused unless the record has this version; 0: it must not exist. */
  readonly expect?: number
}

export type TableWrites = Readonly<Partial<Record<RecordTable, readonly RecordWrite[]>>>

/** A live view of one table. */
export interface Records {
  readonly entries: ReadonlyMap<string, StoredRecord>
  /** Counts the writes to this table on this node, so that callers can detect a change. */
  readonly changes: number
}

export class RecordStore implements Records {
  readonly entries = new Map<string, StoredRecord>()
  changes = 0
  #size = 0

  /** Why `write` would refuse these writes, or undefined. */
  refusal(writes: readonly RecordWrite[]): Verdict | undefined {
    const stale = writes.find(
      ({ key, expect }) => expect !== undefined && expect !== (this.entries.get(key)?.version ?? 0),
    )
    if (stale !== undefined)
      return { code: 'revision-conflict', ...coded('detail', clusterMessages.recordChanged({ key: stale.key })) }
    const last = new Map(writes.map(({ key, value }) => [key, value]))
    let [count, size] = [this.entries.size, this.#size]
    for (const [key, value] of last) {
      const before = this.entries.get(key)?.value
      count += Number(value !== null) - Number(before !== undefined)
      size += (value?.length ?? 0) - (before?.length ?? 0)
    }
    if (count > recordLimits.records || size > recordLimits.table) {
      const full = clusterMessages.recordsFull({ records: recordLimits.records, size: recordLimits.table })
      return { code: 'invalid', ...coded('detail', full) }
    }
    return undefined
  }

  /** Applies all writes or none. */
  write(writes: readonly RecordWrite[], index: number): Verdict {
    const refusal = this.refusal(writes)
    if (refusal !== undefined) return refusal
    for (const [key, value] of new Map(writes.map((write) => [write.key, write.value]))) {
      this.#size += (value?.length ?? 0) - (this.entries.get(key)?.value.length ?? 0)
      if (value === null) this.entries.delete(key)
      else this.entries.set(key, { value, version: index })
    }
    this.changes++
    return { code: 'ok', detail: '' }
  }
}

export function emptyRecords(): Readonly<Record<RecordTable, RecordStore>> {
  return {
    acme: new RecordStore(),
    registrations: new RecordStore(),
    kubernetes: new RecordStore(),
    'cache-purges': new RecordStore(),
    monitors: new RecordStore(),
    consul: new RecordStore(),
    backups: new RecordStore(),
    persistence: new RecordStore(),
    syslog: new RecordStore(),
    authority: new RecordStore(),
    'signing-requests': new RecordStore(),
    'active-members': new RecordStore(),
    bans: new RecordStore(),
    machines: new RecordStore(),
    exposure: new RecordStore(),
    activation: new RecordStore(),
    'former-keys': new RecordStore(),
    lists: new RecordStore(),
    'persistence-names': new RecordStore(),
    logouts: new RecordStore(),
    removals: new RecordStore(),
  }
}

/** Reads a key-value record from a command or a snapshot. Throws `FormatError`. */
export function readRecordWrite(value: unknown): RecordWrite {
  const fields = new Fields(value, 'record')
  return {
    key: fields.text('key', recordLimits.key, 1),
    value: fields.any('value') === null ? null : fields.text('value', recordLimits.value),
    ...(fields.any('expect') === undefined ? {} : { expect: fields.number('expect') }),
  }
}

/** Reads lists of records by table. Throws `FormatError`. */
export function readTableWrites(fields: Fields, maxRecords: number = recordLimits.records): TableWrites {
  const tables = recordTables.filter((table) => fields.any(table) !== undefined)
  return Object.fromEntries(tables.map((table) => [table, fields.list(table, maxRecords).map(readRecordWrite)]))
}
