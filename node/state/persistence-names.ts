/** The replicated persistence names of pools and members (`../config/change/persistence-names.ts`). */
import { followRenames, isValidName, noNames, type PersistenceNames } from '../config/change/persistence-names.ts'
import { persistenceNamesLevel, recordLimits, type Records, type RecordStore, type RecordWrite } from './records.ts'
import type { Revision } from '../config/revision/revision.ts'

/** The command level from which a host takes its sessions along to another pool. */
const hostScopesLevel: number = 12

/** A backup is the only other source of records. */
function namesIn({ entries }: Records): PersistenceNames {
  return new Map([...entries].flatMap(([key, { value }]) => (isValidName(key, value) ? [[key, value] as const] : [])))
}

interface NameParts {
  readonly level: number
  readonly appliedIndex: number
  readonly records: { readonly 'persistence-names': RecordStore }
}

/** Updates the replicated names for a new revision. */
export function storePersistenceNames(
  { level, appliedIndex, records }: NameParts,
  before: Revision,
  after: Revision,
): void {
  if (level < persistenceNamesLevel) return
  const table = records['persistence-names']
  const next = new Map(
    [...followRenames(before.expanded, after.expanded, namesIn(table), level >= hostScopesLevel)]
      .filter(([, value]) => value.length <= recordLimits.value)
      .slice(0, recordLimits.records),
  )
  const writes: RecordWrite[] = []
  for (const key of table.entries.keys()) if (!next.has(key)) writes.push({ key, value: null })
  for (const [key, value] of next) if (table.entries.get(key)?.value !== value) writes.push({ key, value })
  if (writes.length > 0) table.write(writes, appliedIndex)
}

const known = new WeakMap<Records, { readonly changes: number; readonly names: PersistenceNames }>()

/** The replicated names. Returns the same object until they change. */
export function persistenceNamesOf(state: { records(table: 'persistence-names'): Records }): PersistenceNames {
  const table = state.records('persistence-names')
  if (table.entries.size === 0) return noNames
  if (known.get(table)?.changes !== table.changes) known.set(table, { changes: table.changes, names: namesIn(table) })
  return known.get(table)!.names
}
