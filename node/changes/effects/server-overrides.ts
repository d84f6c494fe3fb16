/** Restates a document's `servers` as the states and overrides of members, which the checks of pools understand. Pure. */
import { withServerStates } from '../../config/schema/effective.ts'
import type { Member } from '../../config/schema/document.ts'
import { configuredNameOf, isDiscoveredName } from '../../config/values/host-name.ts'
import type { PoolView } from '../../observe/schemas.ts'
import type { DiscoveryResults } from '../../state/discovery.ts'
import { serverStatesOf } from '../../traffic/discovery/server-states.ts'
import type { Revision } from '../../config/revision/revision.ts'

export function withServerOverrides(
  revision: Revision,
  results: DiscoveryResults,
  live: readonly PoolView[],
): Revision {
  const document = revision.expanded
  const states = serverStatesOf(document, results)
  if (states.size === 0) return revision
  const views = new Map(live.map(({ name, members }) => [name, members]))
  const pools = withServerStates(document, states).pools.map((pool) => {
    const found = (views.get(pool.name) ?? []).filter(
      ({ name, address }) => isDiscoveredName(name) && states.has(address),
    )
    if (found.length === 0) return pool
    const overrides = found.map(({ name }) => ({ name, state: 'drain' }))
    const byOrigin = Map.groupBy(overrides, ({ name }) => configuredNameOf(name))
    const withOverrides = <Origin extends Pick<Member, 'name' | 'overrides'>>(origin: Origin): Origin => ({
      ...origin,
      overrides: [...(origin.overrides ?? []), ...(byOrigin.get(origin.name) ?? [])],
    })
    return { ...pool, members: pool.members.map(withOverrides), discover: (pool.discover ?? []).map(withOverrides) }
  })
  return revision.withExpanded({ ...document, pools })
}
