/** The active members of `single-active` pools in a backup, so that a new cluster does not fail back to the first listed ones. */
import type { Pool } from '../../config/schema/document.ts'
import { lastServersOf, preferredBy, selectionsOf, serverOf, type Selection } from '../../state/active-members.ts'
import { Fields } from '../../state/codec/fields.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import { recordLimits, type RecordWrite } from '../../state/records.ts'
import type { RestoreAction } from './plan.ts'

export interface SavedActiveMember {
  readonly pool: string
  /** As `serverOf` gives it. */
  readonly server: string
}

interface PlannedActiveMember {
  readonly name: string
  readonly member: string
  readonly action: RestoreAction
  readonly write: RecordWrite
}

export function activeMembersOf(state: ClusterState): SavedActiveMember[] {
  return [...selectionsOf(state.records('active-members'))].flatMap(([pool, selection]) => {
    const [server] = preferredBy(selection)
    return server === undefined ? [] : { pool, server }
  })
}

/** Backups of older versions have none. Throws `FormatError`. */
export function readActiveMembers(backup: Fields): SavedActiveMember[] {
  if (backup.any('activeMembers') === undefined) return []
  return backup.list('activeMembers', recordLimits.writes).map((item) => {
    const fields = new Fields(item, 'active member')
    return { pool: fields.text('pool', 63, 1), server: fields.text('server', 512, 1) }
  })
}

/** The cluster's own choice is newer, so it stays, also in a pool that the restore renames or brings back. */
export function planActiveMembers(
  saved: readonly SavedActiveMember[],
  pools: readonly Pool[],
  state: ClusterState,
): PlannedActiveMember[] {
  const byName = new Map(pools.filter(({ balance }) => balance === 'single-active').map((pool) => [pool.name, pool]))
  const present = activeMembersOf(state)
  const ofRemovedPools = present.filter(({ pool }) => !byName.has(pool)).map(({ server }) => server)
  const lastServers = new Map(lastServersOf(state.records('active-members')))
  return saved.flatMap(({ pool: name, server }): PlannedActiveMember[] => {
    const members = byName.get(name)?.members
    if (members === undefined) return []
    const nameOf = (wanted: string): string | undefined => members.find((one) => serverOf(one) === wanted)?.name
    const newer = [...ofRemovedPools, lastServers.get(name) ?? []].flat()
    const own = present.find(({ pool }) => pool === name)?.server ?? newer.find(nameOf)
    const action = own === undefined ? 'added' : own === server ? 'same' : 'kept'
    // Only a switch may set `active`. A removed pool's server may be among the discovered members.
    const selection: Selection = { preferred: [...newer, server], sinceEpochMs: Date.now() }
    const expect = state.records('active-members').entries.get(name)?.version ?? 0
    return [
      {
        name,
        member: nameOf(server) ?? server,
        action,
        write: { key: name, expect, value: JSON.stringify(selection) },
      },
    ]
  })
}
