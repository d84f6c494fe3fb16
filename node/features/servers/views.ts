/** Groups the members of all pools by address. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { serverKey } from '../../config/schema/effective.ts'
import { isServiceName } from '../../config/values/host-name.ts'
import type { PoolView } from '../../observe/schemas.ts'
import type { DiscoveryResults } from '../../state/discovery.ts'
import { addressesOfServer, serverStatesOf } from '../../traffic/discovery/server-states.ts'
import type { ServerView } from './api-schemas.ts'
import type { Revision } from '../../config/revision/revision.ts'

/**
 * In the order of the pools, after the entries of `servers`. A DNS name is listed only if it has such an entry or no
 * address, because its addresses stand for it.
 * @param only a `serverKey`, which can be any member's DNS name
 */
export function* serverViews(
  { active: { expanded: document }, discovery }: { readonly active: Revision; readonly discovery: DiscoveryResults },
  pools: readonly PoolView[],
  only?: string,
): Steps<ServerView[]> {
  const deadlines = new Map(document.servers?.map(({ address, disableAt }) => [serverKey(address), disableAt]))
  const listed = new Set(deadlines.keys())
  const members = new Map<string, ServerView['members'][number][]>()
  const hostNames = new Map<string, Set<string>>()
  for (const pool of pools) {
    for (const member of pool.members) {
      const { name, address, port, health, active, drained, sticky, slow, standby, failure, latencyMs } = member
      if (!members.has(address)) members.set(address, [])
      members
        .get(address)!
        .push({
          pool: pool.name,
          name,
          address,
          port,
          health,
          active,
          ...(drained !== undefined && { drained }),
          ...(sticky && { sticky }),
          ...(slow && { slow }),
          ...(standby && { standby }),
          ...(failure && { failure }),
          ...(latencyMs !== undefined && { latencyMs }),
        })
      listed.add(address)
    }
    for (const { name, type } of pool.discovery ?? []) {
      if (type !== undefined || isServiceName(name)) continue
      const [key, ...addresses] = addressesOfServer(name, discovery) as [string, ...string[]]
      if (addresses.length === 0 || key === only) listed.add(key)
      for (const address of addresses) hostNames.set(address, (hostNames.get(address) ?? new Set<string>()).add(key))
    }
    yield
  }
  const states = serverStatesOf(document, discovery)
  const wanted = [...listed].filter((address) => address === (only ?? address))
  return yield* mapSteps(wanted, (address) => {
    const own = addressesOfServer(address, discovery).flatMap((one) => members.get(one) ?? [])
    const disableAt = deadlines.get(address)
    return {
      address,
      hostNames: [...(hostNames.get(address) ?? [])],
      state: states.get(address) ?? 'enabled',
      ...(disableAt !== undefined && { disableAt }),
      active: own.reduce((sum, { active }) => sum + active, 0),
      ...(states.has(address) && { drained: own.every(({ drained }) => drained === true) }),
      members: own,
    }
  })
}
