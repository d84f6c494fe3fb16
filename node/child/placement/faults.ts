/** Turns the data plane's problems into faults for the comparison of the nodes. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { scopeOf, type Fault } from '../../base/ipc/measurements.ts'
import { foldedPools, numbersOf, serviceSetOf, servicesWhere } from '../../base/ipc/services.ts'
import type { Service, Services } from './services.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'
import type { FailedPools } from '../../services/context.ts'

/** What a node cannot serve without these pools. Undefined if no VIP has one of them. */
function withoutPools(
  document: ConfigurationDocument,
  { all, list }: Services,
  pools: ReadonlySet<string>,
): Pick<Fault, 'scopes' | 'services'> | undefined {
  const folded = new Set(
    document.listeners.flatMap((listener) => {
      const own = allPoolsOfListener(listener, document.maps)
      if (!own.some((pool) => pools.has(pool))) return []
      const lost = own.every((pool) => pools.has(pool)) ? Object.values(foldedPools) : [foldedPools.some]
      return lost.map((pool) => listener.name + pool)
    }),
  )
  const isLost = ({ listener, pool }: Service): boolean => pools.has(pool) || folded.has(listener + pool)
  const lost = [...Map.groupBy(list.listeners, ({ scope }) => scope)]
    .map(([scope, listeners]) => ({ scope, numbers: numbersOf(listeners).filter((number) => isLost(all[number]!)) }))
    .filter(({ numbers }) => numbers.length > 0)
  if (lost.length === 0) return undefined
  const counts = lost.map(
    ({ scope, numbers }) => [scope, new Set(numbers.map((number) => all[number]!.pool)).size] as const,
  )
  return { scopes: Object.fromEntries(counts), services: serviceSetOf(lost.flatMap(({ numbers }) => numbers)) }
}

/** `lost`: by VIP, the pools that only other nodes reach. */
export function poolFaults(
  document: ConfigurationDocument,
  services: Services,
  lost: ReadonlyMap<string, readonly string[]>,
): Fault[] {
  const pools = new Set([...lost.values()].flat())
  const [name, ...others] = pools
  const affected = name === undefined ? undefined : withoutPools(document, services, pools)
  if (name === undefined || affected === undefined) return []
  const more = others.length
  const reason = more === 0 ? faultsMessages.pool({ name }) : faultsMessages.pools({ name, more })
  return [{ kind: 'pool', reason, ...affected, advisory: document.failover?.membersOutOfReach === 'stay' }]
}

/** A new failure moves no VIP for this long, because the other nodes may be about to report the same. */
const settleMs = 3000

/** The pools that a feature cannot use on this node, whatever their health checks say. */
export function failedPoolFaults(
  document: ConfigurationDocument,
  services: Services,
  { pools, reason, forMs }: FailedPools,
): Fault[] {
  const affected = withoutPools(document, services, new Set(pools))
  return affected === undefined ? [] : [{ kind: 'pool', reason, ...affected, advisory: forMs < settleMs }]
}

/** `errors`: by name, the listeners that do not work on this node. */
export function listenerFaults(
  document: ConfigurationDocument,
  { list }: Services,
  errors: ReadonlyMap<string, Reason>,
): Fault[] {
  if (errors.size === 0) return []
  const failed = list.listeners.filter(({ name }) => errors.has(name))
  if (failed.length === 0) return []
  const byScope = [...Map.groupBy(failed, ({ scope }) => scope)]
  const scopes = Object.fromEntries(byScope.map(([scope, all]) => [scope, new Set(all.map(({ name }) => name)).size]))
  const names = new Set(failed.map(({ name }) => name))
  const { name } = document.listeners.find((listener) => names.has(listener.name))!
  const reason = nodeMessages.listenerProblem({ name, reason: errors.get(name)! })
  return [{ kind: 'listener', reason, scopes, services: servicesWhere(list, (listener) => errors.has(listener.name)) }]
}

/**
 * A node without a default route still announces its active-active VIPs, but cannot respond to remote clients. If no
 * node has one, the site does not need one. `own`, `others`: the IP versions of each node's default routes, if known.
 */
export function defaultRouteFaults(
  { vips }: ConfigurationDocument,
  { list }: Services,
  own: readonly number[] | undefined,
  others: readonly (readonly number[] | undefined)[],
): Fault[] {
  return [4, 6].flatMap((version): Fault[] => {
    if (own?.includes(version) !== false || !others.some((other) => other?.includes(version))) return []
    const affected = vips.filter((vip) => vip.mode === 'active-active' && vip.address.includes(':') === (version === 6))
    if (affected.length === 0) return []
    const scopes = Object.fromEntries(affected.map((vip) => [scopeOf(vip), 1]))
    const services = servicesWhere(list, ({ scope }) => Object.hasOwn(scopes, scope))
    return [{ kind: 'gateway', reason: faultsMessages.noReturnRoute({ version }), scopes, services }]
  })
}
