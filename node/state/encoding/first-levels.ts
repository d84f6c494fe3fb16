/**
 * The command level that introduced each kind of command and each table of records. Every release skips a command of a
 * lower level than its kind, so a replay must too.
 */
import type { Fields } from '../codec/fields.ts'
import { logoutRecordsLevel, recordTables, removalsLevel, type RecordTable } from '../records.ts'

/** The first match counts. Other kinds have level 1. */
const kindLevels: readonly (readonly [RegExp, number])[] = [
  [/^file-rollback$/, 11],
  [/^(activate|revocations-put)$/, 9],
  [/^(managers|grant)-/, 7],
  [/^watch-/, 6],
  [/^(discovery|file-)/, 5],
  [/^certificate-rollback$/, 3],
  [/^(config-edit|api-token|provider|second-factor|update|certificate|ocsp|ticket-keys|schedule|restore)/, 2],
]

const tableLevels: Readonly<Record<RecordTable, number>> = {
  acme: 5,
  registrations: 5,
  kubernetes: 5,
  'cache-purges': 5,
  monitors: 6,
  consul: 6,
  backups: 7,
  persistence: 7,
  syslog: 7,
  authority: 7,
  'signing-requests': 7,
  'active-members': 7,
  bans: 8,
  machines: 8,
  exposure: 9,
  activation: 9,
  'former-keys': 9,
  lists: 9,
  'persistence-names': 10,
  logouts: logoutRecordsLevel,
  removals: removalsLevel,
}

export function firstLevelOf(kind: string, command: Fields): number {
  if (kind === 'records') return tableLevels[command.choice('table', recordTables)]
  if (kind === 'api-token-create' && command.fields('token').any('pool') !== undefined) return 5
  return kindLevels.find(([pattern]) => pattern.test(kind))?.[1] ?? 1
}
