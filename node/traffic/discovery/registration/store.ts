/** The format of the `registrations` records, and an index of them by pool. */
import type { DiscoverySource } from '../../../config/schema/discovery.ts'
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import type { Records, RecordWrite, StoredRecord } from '../../../state/records.ts'

export const registrationLimits = { minTtlMs: 1000, defaultTtlMs: 30_000, perToken: 1000 } as const

/** Stored as JSON under the key `POOL/ID`. */
export interface Registration {
  /** Canonical. */
  readonly address: string
  readonly port: number
  readonly weight: number
  readonly ttlMs: number
  /** The id of the API token that renewed it last; empty if a user did. */
  readonly token: string
  /** For display. Expiry uses only the leader's monotonic clock. */
  readonly renewedEpochMs: number
}

export interface StoredRegistration extends Registration {
  readonly key: string
  readonly id: string
  /** Changes with every renewal. */
  readonly version: number
}

export const registrationKey = (pool: string, id: string): string => `${pool}/${id}`

export function registrationSourceOf({ pools }: ExpandedDocument, pool: string): DiscoverySource | undefined {
  return pools.find(({ name }) => name === pool)?.discover?.find(({ type }) => type === 'registration')
}

type ByPool = ReadonlyMap<string, readonly StoredRegistration[]>

const indexes = new WeakMap<Records, { readonly changes: number; readonly byPool: ByPool }>()
const parsed = new WeakMap<StoredRecord, StoredRegistration>()

/** Computed once for each state of the table. Only changed records are parsed. */
export function registrationsByPool(records: Records): ByPool {
  const known = indexes.get(records)
  if (known?.changes === records.changes) return known.byPool
  const all = [...records.entries].map(([key, record]) => read(key, record))
  const byPool = Map.groupBy(all, ({ key }) => key.slice(0, key.indexOf('/')))
  indexes.set(records, { changes: records.changes, byPool })
  return byPool
}

export function findRegistration(records: Records, key: string): StoredRegistration | undefined {
  const record = records.entries.get(key)
  return record === undefined ? undefined : read(key, record)
}

function read(key: string, record: StoredRecord): StoredRegistration {
  let registration = parsed.get(record)
  if (registration === undefined) {
    const id = key.slice(key.indexOf('/') + 1)
    registration = { ...(JSON.parse(record.value) as Registration), key, id, version: record.version }
    parsed.set(record, registration)
  }
  return registration
}

/** Removes a registration, unless it has been renewed since it was read. */
export const removalOf = ({ key, version }: StoredRegistration): RecordWrite => ({ key, value: null, expect: version })

/** The registrations of pools that no longer accept any. No source runs for those, so they would never expire. */
export function orphansOf(records: Records, document: ExpandedDocument): StoredRegistration[] {
  return [...registrationsByPool(records)].flatMap(([pool, registrations]) =>
    registrationSourceOf(document, pool) === undefined ? registrations : [],
  )
}
