/** Reads from the kernels which node has which connection, without asking the load balancer. */
import { inside } from '../../../testing/namespaces.ts'
import type { Lab } from '../../lab/lab.ts'
import { must } from '../../lab/network.ts'
import { vip } from './sites.ts'

/** The `address:port` of the clients that are connected to the VIP on this machine. */
export async function clientsOf(lab: Lab, machine: string): Promise<string[]> {
  const argv = ['ss', '-Htn', 'state', 'established', 'src', vip]
  const lines = (await must(`sockets of ${machine}`, inside(lab.host(machine).namespace, argv))).split('\n')
  return lines.flatMap((line) => line.trim().split(/\s+/)[3] ?? [])
}

/** The node for each `BreakRecord.endpoint` and `SessionRecord.nodeAddress`. */
export async function readOwners(lab: Lab): Promise<Map<string, string>> {
  const owners = new Map<string, string>()
  for (const machine of ['node1', 'node2'])
    for (const endpoint of [lab.host(machine).address, ...(await clientsOf(lab, machine))])
      owners.set(endpoint, machine)
  return owners
}
