/** What a backup lacks. It stores the names of those things, so that a restore can say what to create again. */
import { auditMessages } from '../../../messages/en/audit.ts'
import { restoreMessages } from '../../../messages/en/restore.ts'
import type { Message, Parameter } from '../../../messages/message.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { Fields } from '../../state/codec/fields.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { TableWrites } from '../../state/records.ts'
import { AlarmRecord } from '../alarms/record.ts'
import { machineOfKey } from '../system/saved-settings.ts'
import { partCoverage, tableCoverage, type Omission } from './coverage.ts'

const inventoryKeys = ['apiTokens', 'members', 'watches', 'silences', 'unreadable'] as const
export type Inventory = Readonly<Record<(typeof inventoryKeys)[number], readonly string[]>>

const maxNames = 50

export function inventoryOf(state: ClusterState): Omit<Inventory, 'unreadable'> {
  const alarms = new AlarmRecord()
  alarms.follow(state)
  return {
    apiTokens: state.apiTokens.map(({ owner, name }) => `${owner}/${name}`),
    members: [...state.membership.voters, ...state.membership.learners].map(({ id }) => id),
    watches: state.watches.filter((watch) => watch.state === 'watching').map(({ revision }) => String(revision)),
    silences: alarms.silences(Date.now()).map(({ condition, object }) => `${condition} ${object}`.trim()),
  }
}

/** Backups of older versions have none. Throws `FormatError`. */
export function readInventory(backup: Fields): Inventory | undefined {
  if (backup.any('inventory') === undefined) return undefined
  const namesAt = (key: string): readonly string[] =>
    backup
      .fields('inventory')
      .list(key, 1_000_000)
      .map((name) => new Fields({ name }, key).prose('name'))
  return Object.fromEntries(inventoryKeys.map((key) => [key, namesAt(key)])) as Inventory
}

/** One message with the names, or none if there are no names. */
export function naming(
  message: (params: { readonly names: Parameter }) => Message,
  all: readonly string[] = [],
): Message[] {
  const names = [...new Set(all)]
  const count = names.splice(maxNames).length
  return names.length === 0 ? [] : [message({ names: count === 0 ? names : auditMessages.andMore({ names, count }) })]
}

/** What another cluster does not get from a backup. `document` is the restored one. */
export function omissionsOf(
  saved: Inventory | undefined,
  document: ConfigurationDocument,
  state: ClusterState,
): Message[] {
  const present = inventoryOf(state)
  const missing = (key: keyof typeof present): string[] => [...new Set(saved?.[key]).difference(new Set(present[key]))]
  const { pools } = state.active.next(document).expanded
  const registering = pools.filter(({ discover }) => discover?.some(({ type }) => type === 'registration'))
  const messages: Record<Omission, Message[]> = {
    registrations: naming(
      restoreMessages.registrations,
      registering.map(({ name }) => name),
    ),
    apiTokens: naming(restoreMessages.apiTokens, missing('apiTokens')),
    members: naming(restoreMessages.members, missing('members')),
    watches: naming(restoreMessages.watches, saved?.watches),
    silences: naming(restoreMessages.silences, missing('silences')),
    sessions: pools.some(({ persistence }) => persistence !== undefined) ? [restoreMessages.sessions()] : [],
    identity: [restoreMessages.identity()],
    history: [restoreMessages.history()],
  }
  const declared = [...Object.values(tableCoverage), ...Object.values(partCoverage)].flatMap((coverage) =>
    typeof coverage === 'object' && 'leftOut' in coverage ? coverage.leftOut : [],
  )
  return [...new Set(declared)].flatMap((omission) => messages[omission])
}

/** Which of the backup's machines have system settings in it, and which have none. */
export function systemOmissions(saved: Inventory | undefined, { machines = [] }: TableWrites): Message[] {
  if (saved === undefined) return [restoreMessages.olderBackup()]
  const known = new Set(machines.map(({ key }) => machineOfKey(key)))
  return [
    ...naming(
      restoreMessages.settingsOffered,
      saved.members.filter((name) => known.has(name)),
    ),
    ...naming(
      restoreMessages.settingsMissing,
      saved.members.filter((name) => !known.has(name)),
    ),
  ]
}
