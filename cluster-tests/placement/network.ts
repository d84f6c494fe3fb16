/** Builds the healthy network of a draw. Call it after `clearFaults`, which resets the hosts. */
import type { Lab } from '../lab/lab.ts'
import { filterFrames } from '../lab/network.ts'
import { gatewayAddresses } from './document.ts'
import { hasOnlyVipInSubnet, nodeNames, nodeWithoutPing, type Layout } from './draw.ts'
import { between, hostFirewall } from './faults.ts'
import { setLearning, setUplink } from './gateway.ts'
import { runScript } from './script.ts'

/** No host has these addresses. */
const retiredRouter = { 4: '10.77.0.2', 6: 'fd77::2' } as const

/** `number`: the last number of the node's addresses. */
function nodeCommands(layout: Layout, number: number): string[] {
  if (layout.network === 'retired-router')
    return [`ip route add 10.99.0.0/24 via ${retiredRouter[4]}`, `ip route add fd99::/64 via ${retiredRouter[6]}`]
  if (!hasOnlyVipInSubnet(layout)) return []
  const unrouted = [`ip address add 10.79.0.${number}/24 dev eth0`, `ip address add fd79::${number}/64 dev eth0 nodad`]
  return [
    'ip -6 route del default',
    'ip address flush dev eth0 scope global',
    ...(layout.network === 'other-subnet' ? unrouted : []),
    ...Object.values(gatewayAddresses).map((address) => `ip route replace default via ${address} dev eth0 onlink`),
  ]
}

export async function buildNetwork(lab: Lab, layout: Layout): Promise<void> {
  await setLearning(lab, layout.learning)
  await setUplink(lab, 'forwarding')
  await filterFrames(lab.plan, 'isolation', layout.network === 'port-isolation' ? between(...nodeNames) : [])
  for (const [at, name] of nodeNames.entries()) {
    // Unlike an IPv4 route, this one outlives the addresses of its interface.
    await runScript(lab.host(name), ['ip -6 route flush fd99::/64', ...nodeCommands(layout, 11 + at)].join('\n'))
  }
  // Like most routers, the gateway then ignores ARP requests from outside its subnet.
  const isStrict = hasOnlyVipInSubnet(layout)
  await runScript(lab.host('gateway'), `echo ${Number(isStrict)} > /proc/sys/net/ipv4/conf/eth0/rp_filter`)
  const refused = nodeWithoutPing(layout)
  if (refused === undefined) return
  const pings = ['icmp', 'icmpv6'].map((icmp) => `ether saddr ${lab.host(refused).mac} ${icmp} type echo-request drop`)
  const commands = [hostFirewall('input', pings.join('; ')), hostFirewall('forward', 'iif eth0 oif eth0 drop')]
  await runScript(lab.host('gateway'), commands.join('\n'))
}
