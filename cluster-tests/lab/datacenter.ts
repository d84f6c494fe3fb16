/** The configuration of the reference datacenter. Health checks and failover have the product's defaults. Pure. */
import { datacenterHosts, servicePrefixLength } from './datacenter-hosts.ts'
import type { Network } from './links.ts'
import { ports } from './plan.ts'

export const defaultVipCount = 100

export interface DatacenterVip {
  readonly name: string
  readonly address: string
  readonly prefixLength: number
  readonly group?: string
}

export interface DatacenterDocument {
  readonly haechi: 1
  readonly vips: readonly DatacenterVip[]
  readonly pools: readonly object[]
  readonly listeners: readonly object[]
  readonly failover?: object
}

/** IPv4 and IPv6 alternate. The first two are the VIPs of every lab. */
function vipAt(index: number): DatacenterVip {
  const name = ['front', 'front6'][index] ?? `vip${index + 1}`
  const number = 100 + Math.floor(index / 2)
  return index % 2 === 0
    ? { name, address: `10.77.${number >> 8}.${number & 255}`, prefixLength: servicePrefixLength }
    : { name, address: `fd77::${number}`, prefixLength: 64 }
}

const pool = (name: string, lan: Network): object => ({
  name,
  members: datacenterHosts
    .filter(({ network }) => network === lan)
    .map((host) => ({ name: host.name, address: host.address, port: ports.backend })),
  healthCheck: { type: 'http', path: '/health' },
})

/** Every VIP serves the pool `web` on server LAN A. The first two also serve `shop` on server LAN B, on a second port. */
export function datacenterDocument(vipCount = defaultVipCount): DatacenterDocument {
  const vips = Array.from({ length: vipCount }, (_, index) => vipAt(index))
  const listener = (vip: string, pool: string, port: number): object => ({
    name: `${vip}-${pool}`,
    vip,
    port,
    protocol: 'http',
    pool,
    via: true,
  })
  return {
    haechi: 1,
    vips,
    pools: [pool('web', 'server-a'), pool('shop', 'server-b')],
    listeners: [
      ...vips.map(({ name }) => listener(name, 'web', ports.listener)),
      ...vips.slice(0, 2).map(({ name }) => listener(name, 'shop', ports.secondListener)),
    ],
  }
}
