/** What the clients of a draw get, derived from the network's layout alone and from no product code. Pure. */
import {
  usedServices,
  type DrawnFault,
  type DrawnService,
  type DrawnVip,
  type Layout,
  type NodeName,
  type PoolName,
} from './draw.ts'

/** What the clients of one scope got during a few seconds. */
export interface Served {
  /** By used service: 1 if it was served, 0 if not, and 0.5 if only one of two announcing nodes served it. */
  readonly shares: Readonly<Record<string, number>>
  /** The share of the requests to fully served services that needed a retransmitted SYN, or failed. */
  readonly delayed: number
}

const hasAny = (faults: readonly DrawnFault[], node: NodeName, ...kinds: readonly string[]): boolean =>
  faults.some((fault) => fault.node === node && kinds.includes(fault.kind))

export function reachesMember(faults: readonly DrawnFault[], node: NodeName, pool: PoolName): boolean {
  if (pool === 'nat') return !hasAny(faults, node, 'cable')
  if (hasAny(faults, node, 'all-servers') || (pool !== 'shop' && hasAny(faults, node, 'server-lan'))) return false
  return !faults.some((fault) => fault.node === node && fault.kind === 'pool' && fault.pool === pool)
}

export function acceptsClients(faults: readonly DrawnFault[], node: NodeName, { vip, pool }: DrawnService): boolean {
  if (hasAny(faults, node, 'cable', `gateway${vip.family}`, 'gateway-drops', 'gateway-filter', 'no-default-route'))
    return false
  if (pool === 'nat') return !hasAny(faults, node, 'forward-drop')
  return !faults.some((fault) => fault.node === node && fault.kind === 'firewall' && fault.pool === pool)
}

export function serves(faults: readonly DrawnFault[], node: NodeName, service: DrawnService): boolean {
  return (
    acceptsClients(faults, node, service) && reachesMember(faults, node, service.pool) && !hasAny(faults, node, 'mtu')
  )
}

/** Whether the router would accept the node's route to an active-active VIP. */
export function canAnnounce(faults: readonly DrawnFault[], node: NodeName, { family }: DrawnVip): boolean {
  return !hasAny(faults, node, 'cable', `gateway${family}`, 'gateway-drops', 'bgp', `bgp${family}`, 'drained')
}

/** What the clients of a scope get if they are spread evenly over `holders`. */
export function servedBy(
  layout: Layout,
  faults: readonly DrawnFault[],
  scope: string,
  holders: readonly NodeName[],
): Served {
  const share = (isCounted: (node: NodeName) => boolean): number =>
    holders.filter(isCounted).length / Math.max(1, holders.length)
  const shares = usedServices(layout, scope).map(
    (service) => [service.name, share((node) => serves(faults, node, service))] as const,
  )
  const lossy = shares.some(([, one]) => one === 1) ? share((node) => hasAny(faults, node, 'loss')) : 0
  return { shares: Object.fromEntries(shares), delayed: lossy * (1 - 0.85 ** 2) }
}
