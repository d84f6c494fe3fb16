/**
 * An optional management network for a lab's nodes. It is off by default, because drills that cut one cable expect to
 * isolate the machine. It is removed with the lab.
 */
import type { Lab } from './lab.ts'
import { inside } from '../../testing/namespaces.ts'
import { runCommand } from './network.ts'
import { portOf } from './links.ts'
import { namespaceOf } from './plan.ts'

async function ip(lab: Lab, script: string): Promise<void> {
  const result = await runCommand(inside(lab.plan.bridge, ['ip', '-batch', '-']), { input: script })
  if (result.code !== 0) throw new Error(`management network: ${result.stderr.trim()}`)
}

const members = (lab: Lab) => lab.plan.hosts.filter(({ kind }) => kind === 'node' || kind === 'witness')

/**
 * Plugs each member into it with `eth1`: 10.78.0.0/24, last number as on the other network. Nothing happens when that
 * was done before.
 */
export async function connectManagement(lab: Lab): Promise<void> {
  if ((await lab.host(members(lab)[0]!.name).exec(['ip', 'link', 'show', 'eth1'])).code === 0) return
  const lines = ['link add br1 type bridge stp_state 0', 'link set br1 up']
  for (const { name } of members(lab)) {
    const port = portOf(name, 'management')
    lines.push(
      `link add ${port} type veth peer name eth1 netns ${namespaceOf(lab.plan.name, name)}`,
      `link set ${port} master br1 up`,
    )
  }
  await ip(lab, `${lines.join('\n')}\n`)
  for (const { name, address } of members(lab)) {
    const own = address.replace('10.77.', '10.78.')
    const result = await lab.host(name).exec(['sh', '-ec', `ip addr add ${own}/24 dev eth1; ip link set eth1 up`])
    if (result.code !== 0) throw new Error(`management address of ${name}: ${result.stderr.trim()}`)
  }
}

/** Cuts or restores the management cable of one member. */
export async function setManagementCable(lab: Lab, name: string, up: boolean): Promise<void> {
  await ip(lab, `link set ${portOf(name, 'management')} ${up ? 'up' : 'down'}\n`)
}
