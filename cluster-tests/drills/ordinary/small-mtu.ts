/**
 * Clients behind a VPN. They announce the usual MSS, and the nodes reach them through a router with a smaller MTU, so a
 * large response arrives only after the router's ICMP "fragmentation needed" has reached the connection's node.
 */
import { inside } from '../../../testing/namespaces.ts'
import type { Lab } from '../../lab/lab.ts'
import { must } from '../../lab/network.ts'

const network: string = '10.79.0.0/16'
const routerHost: string = 'backend3'
const mtu: number = 1400

/** A node remembers the MTU for each address, so every connection needs a new one. */
export const smallMtuAddress = (number: number): string => `10.79.${Math.floor(number / 250)}.${1 + (number % 250)}`

async function addRoute(lab: Lab, host: string, route: string): Promise<void> {
  await must(`route of ${host}`, ['ip', '-n', lab.host(host).namespace, 'route', 'replace', ...route.split(' ')])
}

/** The static route of a node, which it also sets at each boot. */
export function routeToSmallMtu(lab: Lab, machine: string): Promise<void> {
  return addRoute(lab, machine, `${network} via ${lab.host(routerHost).address}`)
}

export async function makeSmallMtuPath(lab: Lab): Promise<void> {
  // A redirect would send the nodes past the router.
  const script = `cd /proc/sys/net/ipv4
echo 1 > ip_forward
echo 0 > conf/all/send_redirects
echo 0 > conf/eth0/send_redirects
`
  await must('router', inside(lab.host(routerHost).namespace, ['sh', '-e']), script)
  await addRoute(lab, routerHost, `${network} via ${lab.host('client').address} mtu lock ${mtu}`)
  await addRoute(lab, 'client', `local ${network} dev lo`)
  for (const machine of ['node1', 'node2']) await routeToSmallMtu(lab, machine)
}
