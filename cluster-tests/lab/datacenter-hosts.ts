/**
 * The hosts of the reference datacenter. Pure.
 *
 *     client ---- gateway --- service -----+-------+
 *                                        node1   node2   witness
 *     operator -- gateway2 -- management --+-------+-------+
 *                             server-a ----+-------+-- backend1, backend2
 *                             server-b ----+-------+-- backend3
 */
import { linkTo, type Network } from './links.ts'
import type { HostKind, HostPlan } from './plan.ts'

/** The service LAN has room for any number of VIPs. */
export const servicePrefixLength = 16

function host(name: string, kind: HostKind, number: number, ...networks: Network[]): HostPlan {
  const [first, ...moreLinks] = networks.map((network) =>
    linkTo(network, number, network === 'service' ? servicePrefixLength : 24),
  )
  return { name, kind, ...first!, moreLinks }
}

function defaultRoutes(network: Network): string[] {
  const { address, address6 } = linkTo(network, 1)
  return [`0.0.0.0/0 via ${address}`, `::/0 via ${address6}`]
}

const node = (name: string, number: number): HostPlan => ({
  ...host(name, 'node', number, 'service', 'management', 'server-a', 'server-b'),
  routes: [...defaultRoutes('service'), '10.91.0.0/24 via 10.78.0.1', 'fd91::/64 via fd78::1'],
})

export const datacenterHosts: readonly HostPlan[] = [
  node('node1', 11),
  node('node2', 12),
  { ...host('witness', 'witness', 13, 'management'), routes: defaultRoutes('management') },
  host('backend1', 'backend', 21, 'server-a'),
  host('backend2', 'backend', 22, 'server-a'),
  host('backend3', 'backend', 23, 'server-b'),
  host('gateway', 'gateway', 1, 'service', 'clients'),
  host('gateway2', 'gateway', 1, 'management', 'office'),
  { ...host('client', 'client', 31, 'clients'), routes: defaultRoutes('clients'), hasTap: true },
  { ...host('operator', 'client', 32, 'office'), routes: defaultRoutes('office') },
]
