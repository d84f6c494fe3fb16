/** Turns the data plane's problems into faults for the comparison of the nodes. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { ConfigurationDocument, Vip } from '../../config/schema/document.ts'
import { scopeOf, type Fault } from '../../base/ipc/measurements.ts'
import { serviceSetOf, servicesWhere } from '../../base/ipc/services.ts'
import type { Services } from './services.ts'

/** Counts the distinct names of each scope. */
function countByScope(vips: readonly Vip[], namesOf: (vip: string) => readonly string[]): Record<string, number> {
  const affected = vips.filter(({ name }) => namesOf(name).length > 0)
  const count = (list: readonly Vip[]): number => new Set(list.flatMap(({ name }) => namesOf(name))).size
  return Object.fromEntries([...Map.groupBy(affected, scopeOf)].map(([scope, list]) => [scope, count(list)]))
}

/** `lost`: by VIP, the pools that only other nodes reach. */
export function poolFaults(
  document: ConfigurationDocument,
  { all }: Services,
  lost: ReadonlyMap<string, readonly string[]>,
): Fault[] {
  const pools = new Set([...lost.values()].flat())
  const [name, ...others] = pools
  if (name === undefined) return []
  const more = others.length
  const reason = more === 0 ? faultsMessages.pool({ name }) : faultsMessages.pools({ name, more })
  const scopes = countByScope(document.vips, (vip) => lost.get(vip) ?? [])
  const services = serviceSetOf(all.flatMap(({ pool }, number) => (pools.has(pool) ? number : [])))
  return [{ kind: 'pool', reason, scopes, services, advisory: document.failover?.membersOutOfReach === 'stay' }]
}

/** `errors`: by name, the listeners that do not work on this node. */
export function listenerFaults(
  document: ConfigurationDocument,
  { list }: Services,
  errors: ReadonlyMap<string, Reason>,
): Fault[] {
  if (errors.size === 0) return []
  const failed = document.listeners.filter(({ name, vip }) => errors.has(name) && vip !== undefined)
  const byVip = Map.groupBy(failed, ({ vip }) => vip)
  const scopes = countByScope(document.vips, (vip) => byVip.get(vip)?.map(({ name }) => name) ?? [])
  if (Object.keys(scopes).length === 0) return []
  const { name } = failed[0]!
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
