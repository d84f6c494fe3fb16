/**
 * Remembers the objects outside the document that were removed, so that a restore does not bring them back. The table
 * `removals` has an empty record for each. It stays if the name is used again, and matters only while the name is free.
 */
import type { ReadCommand } from '../encoding/command.ts'
import type { Parts } from '../encoding/snapshot.ts'
import { recordLimits, removalsLevel } from '../records.ts'

/** Each kind has its own limit, so that lifted bans cannot displace a user. All kinds together fit into the table. */
export const maxRemovalsOfKind = 2000

type Kind = 'user' | 'second-factor' | 'grant' | 'provider' | 'schedule' | 'certificate' | 'file' | 'ban'

/** The key of a removal, and how users name the object: `user/kim`, `provider` or `ban/LISTENER/CLIENT`. */
export const removalKey = (kind: Kind, name?: string): string =>
  name === undefined ? kind : `${kind}/${kind === 'ban' ? name.replace(' ', '/') : name}`

function removedBy(command: ReadCommand): string[] {
  switch (command.kind) {
    case 'user-delete':
      return [removalKey('user', command.name)]
    case 'second-factor-remove':
      return [removalKey('second-factor', command.user)]
    case 'grant-delete':
      return [removalKey('grant', command.name)]
    case 'provider-put':
      return command.provider === null ? [removalKey('provider')] : []
    case 'schedule-apply':
    case 'schedule-cancel':
      return [removalKey('schedule', command.scheduleId)]
    case 'certificate-remove':
      return [removalKey('certificate', command.name)]
    case 'file-remove':
      return [removalKey('file', command.name)]
    case 'records':
      if (command.table !== 'bans') return []
      // The sweep of expired bans names their versions.
      return command.writes.flatMap(({ key, value, expect }) =>
        value === null && expect === undefined ? removalKey('ban', key).slice(0, recordLimits.key) : [],
      )
    default:
      return []
  }
}

/** Records what a successful command has removed. */
export function rememberRemovals(
  { level, records: { removals } }: Pick<Parts, 'level' | 'records'>,
  command: ReadCommand,
  index: number,
): void {
  const keys = level < removalsLevel ? [] : removedBy(command)
  if (keys.length === 0) return
  const forget = (some: readonly string[]) =>
    removals.write(
      some.map((key) => ({ key, value: null })),
      index,
    )
  // The table is in the order of insertion, so a repeated removal must move to the end.
  forget(keys)
  const kinds = Map.groupBy([...removals.entries.keys(), ...new Set(keys)], (key) => key.split('/', 1)[0])
  forget([...kinds.values()].flatMap((all) => all.slice(0, -maxRemovalsOfKind)))
  removals.write(
    keys.map((key) => ({ key, value: '' })),
    index,
  )
}
