/** BIRD on the datacenter's gateway, which spreads the clients of active-active VIPs over the announcing nodes. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { serviceEnvironment } from '../lab/cluster.ts'
import type { Lab } from '../lab/lab.ts'
import { signal } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import { autonomousSystems, gatewayAddresses } from './document.ts'
import { nodeNames, type DrawnVip, type Family, type NodeName } from './draw.ts'
import { runScript } from './script.ts'

const socketOf = (lab: Lab): string => join(lab.directory, 'bird.ctl')
const addressOf = (lab: Lab, node: NodeName, family: Family): string =>
  lab.host(node).plan[family === 4 ? 'address' : 'address6']

function configuration(lab: Lab): string {
  const protocols = ([4, 6] as const).flatMap((family) => [
    `protocol kernel { merge paths on; ipv${family} { import none; export all; }; }`,
    ...nodeNames.map(
      (node) => `protocol bgp ${node}_v${family} {
  local as ${autonomousSystems.router};
  neighbor ${addressOf(lab, node, family)} as ${autonomousSystems.nodes};
  connect delay time 1; connect retry time 1; error wait time 1, 2;
  ipv${family} { import all; export none; };
}`,
    ),
  ])
  return ['log stderr all;', `router id ${gatewayAddresses[4]};`, 'protocol device {}', ...protocols, ''].join('\n')
}

export async function startRouter(lab: Lab): Promise<void> {
  const gateway = lab.host('gateway')
  const file = join(lab.directory, 'bird.conf')
  writeFileSync(file, configuration(lab))
  await runScript(gateway, 'for v in 4 6; do echo 1 > /proc/sys/net/ipv$v/fib_multipath_hash_policy; done')
  gateway.spawn(['bird', '-f', '-c', file, '-s', socketOf(lab)], { daemon: 'router', env: serviceEnvironment() })
  const responds = (): Promise<true> => runScript(gateway, `birdc -s ${socketOf(lab)} show status`).then(() => true)
  await waitFor('the router', responds, { timeoutMs: 10_000 })
}

/** BIRD removes its routes when it ends. */
export async function stopRouter(lab: Lab): Promise<void> {
  const record = lab.processes.get('router')
  if (record !== undefined) signal(record.pid, 'SIGTERM')
  await waitFor('the end of the router', () => lab.processes.get('router') === undefined, { timeoutMs: 20_000 })
}

export async function disableSessions(lab: Lab, node: NodeName, families: readonly Family[]): Promise<void> {
  const commands = families.map((family) => `birdc -s ${socketOf(lab)} disable ${node}_v${family}`)
  await runScript(lab.host('gateway'), commands.join('\n'))
}

/** The nodes to which the gateway's kernel routes a VIP. */
export async function nextHops(lab: Lab, { address, family }: DrawnVip): Promise<NodeName[]> {
  const routes = await runScript(lab.host('gateway'), `ip -${family} route show ${address}`)
  return nodeNames.filter((node) => routes.includes(`via ${addressOf(lab, node, family)} `))
}
