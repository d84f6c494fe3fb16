/** Injects the faults of a draw into a lab. They last until `clearFaults`. */
import type { Lab } from '../lab/lab.ts'
import { portOf, tap, type Network } from '../lab/links.ts'
import { filterFrames } from '../lab/network.ts'
import { nodeNames, otherNode, pools, type DrawnFault } from './draw.ts'
import { disableSessions } from './router.ts'
import { runScript } from './script.ts'

const table = 'placement'

export const between = (a: string, b: string, match = ''): string[] => [
  `iifname "${a}" oifname "${b}" ${match} drop`,
  `iifname "${b}" oifname "${a}" ${match} drop`,
]

/** The tap is spared, so that a second holder cannot hide behind a fault. */
const onPort = (port: string, match = ''): string[] => [
  `iifname "${port}" oifname != "${tap}" ${match} drop`,
  `oifname "${port}" iifname != "${tap}" ${match} drop`,
]

/** The switches' rules for a fault; none if it is elsewhere. */
function frameRules(lab: Lab, { kind, node, pool }: DrawnFault): string[] {
  const port = (network: Network): string => portOf(node, network)
  const { name: member, network: memberLan } = lab.host(pools[pool].host).plan
  const rules: Partial<Record<DrawnFault['kind'], string[]>> = {
    'server-lan': onPort(port('server-a')),
    'all-servers': [...onPort(port('server-a')), ...onPort(port('server-b'))],
    pool: between(port(memberLan), portOf(member, memberLan)),
    loss: onPort(node, 'numgen random mod 100 < 15'),
    gateway4: between(node, 'gateway', 'ether type { ip, arp }'),
    gateway6: between(node, 'gateway', 'ether type ip6'),
    'gateway-drops': [
      'ether type ip',
      'ip6 nexthdr != icmpv6',
      'icmpv6 type != { nd-neighbor-solicit, nd-neighbor-advert }',
    ].map((match) => `iifname "${node}" oifname "gateway" ${match} drop`),
    mtu: onPort(node, 'meta length > 1400'),
    'isolated-ports': (['service', 'server-a', 'server-b'] as const).flatMap((network) =>
      between(port(network), portOf(otherNode(node), network)),
    ),
  }
  return rules[kind] ?? []
}

export const hostFirewall = (hook: string, body: string): string =>
  `nft 'table inet host-firewall { chain ${hook} { type filter hook ${hook} priority 0; ${body}; }; }'`

async function beginOnHost(lab: Lab, { kind, node, pool }: DrawnFault): Promise<void> {
  const host = lab.host(node)
  if (kind === 'cable') await host.linkDown('service')
  else if (kind === 'no-default-route') await runScript(host, 'ip -4 route del default; ip -6 route del default')
  else if (kind === 'firewall')
    await runScript(host, hostFirewall('input', `iif != lo tcp dport ${pools[pool].port} drop`))
  else if (kind === 'forward-drop') await runScript(host, hostFirewall('forward', 'policy drop'))
  else if (kind === 'gateway-filter')
    await runScript(lab.host('gateway'), hostFirewall('forward', `ether saddr ${host.mac} drop`))
  else if (kind === 'bgp' || kind === 'bgp6') await disableSessions(lab, node, kind === 'bgp' ? [4, 6] : [6])
}

/** Adds `faults` to the `earlier` ones. `drained` is left to the caller, because it is a part of the configuration. */
export async function beginFaults(
  lab: Lab,
  faults: readonly DrawnFault[],
  earlier: readonly DrawnFault[],
): Promise<void> {
  await filterFrames(
    lab.plan,
    table,
    [...earlier, ...faults].flatMap((fault) => frameRules(lab, fault)),
  )
  for (const fault of faults) await beginOnHost(lab, fault)
}

/** Ends all faults, and clears what stopped nodes have left in their kernels. */
export async function clearFaults(lab: Lab): Promise<void> {
  await lab.heal(table)
  for (const host of nodeNames.map((name) => lab.host(name))) {
    await host.linkUp()
    await host.reset()
    await runScript(host, 'ip address flush dev lo scope global; echo 0 > /proc/sys/net/ipv4/ip_forward')
  }
  await runScript(lab.host('gateway'), `nft 'table inet host-firewall; delete table inet host-firewall'`)
  await runScript(lab.host(pools.nat.host), 'ip neighbour flush all')
}
