/** The configuration document of a drawn layout. Pure. */
import { servicePrefixLength } from '../lab/datacenter-hosts.ts'
import { ports } from '../lab/plan.ts'
import {
  hasOnlyVipInSubnet,
  listenersOf,
  pools,
  preferredNodes,
  type DrawnVip,
  type Layout,
  type NodeName,
} from './draw.ts'
import { importedDocument } from './imported.ts'

export const gatewayAddresses = { 4: '10.77.0.1', 6: 'fd77::1' } as const
export const autonomousSystems = { nodes: 65001, router: 65000 } as const

/** Several labs share a machine, and a lease must outlast the start of another lab's nodes. */
export const emptyDocument = { haechi: 1, failover: { timing: 'wan' } } as const

interface Named {
  readonly name: string
  readonly [field: string]: unknown
}

function vipOf(layout: Layout, { name, address, family, scope }: DrawnVip): Named {
  const { mode } = layout
  if (mode === 'active-active') return { name, address, mode }
  const prefixLength = family === 4 ? servicePrefixLength : 64
  return {
    name,
    address,
    prefixLength,
    ...(mode === 'groups' && { group: scope }),
    ...(hasOnlyVipInSubnet(layout) && { interface: 'eth0' }),
  }
}

/** The imported objects, and the hand-written ones that the import lacks. */
const completed = (imported: readonly { readonly name: string }[] | undefined, written: readonly Named[]): object[] => [
  ...(imported ?? []),
  ...written.filter(({ name }) => !imported?.some((one) => one.name === name)),
]

export function documentOf(layout: Layout, drained: readonly NodeName[] = []): object {
  const { mode, quorum, tracksGateway, vips, services } = layout
  const gateways = [...new Set(vips.map(({ family }) => gatewayAddresses[family]))]
  const groups = Object.entries(preferredNodes).map(([name, node]) => ({
    name,
    preferredNode: node,
    preemptDelay: '1s',
  }))
  const bgp = {
    localAs: autonomousSystems.nodes,
    neighbors: gateways.map((address, at) => ({
      name: `router${at + 1}`,
      address,
      remoteAs: autonomousSystems.router,
    })),
    nodes: [...new Set(drained)].map((name) => ({ name, drain: true })),
  }
  const writtenPools = [...new Set(services.map(({ pool }) => pool))].map((name) => ({
    name,
    members: [{ name: pools[name].host, address: pools[name].address, port: ports.backend }],
    healthCheck: { type: 'http', path: '/health', interval: '1s', timeout: '1s', rise: 1, fall: 2 },
  }))
  const writtenListeners = listenersOf(layout).map(({ name, address, pool, services: [service] }) => ({
    name,
    ...(layout.binding !== 'wildcard' || pool === 'nat' ? { vip: service!.vip.name } : { address }),
    port: pools[pool].port,
    pool,
    ...(pool === 'nat' ? { protocol: 'tcp', forward: 'nat' } : { protocol: 'http', via: true }),
  }))
  const writtenVips = vips.map((vip) => vipOf(layout, vip))
  const imported = layout.isImported ? importedDocument(layout) : undefined
  // `Via` tells the clients which node has served them.
  const importedListeners = imported?.listeners.map((listener) => ({ ...listener, via: true }))
  return {
    haechi: 1,
    vips: imported === undefined || mode === 'active-active' ? writtenVips : imported.vips,
    pools: completed(imported?.pools, writtenPools),
    listeners: completed(importedListeners, writtenListeners),
    failover: {
      ...emptyDocument.failover,
      ...(mode === 'groups' && { groups }),
      ...(tracksGateway && { track: gateways }),
      ...(quorum === 'pair' && { pair: 'availability-first' }),
      ...(quorum === 'pair' && gateways[0] === gatewayAddresses[6] && { gateway: gateways[0] }),
    },
    ...(mode === 'active-active' && { bgp }),
  }
}
