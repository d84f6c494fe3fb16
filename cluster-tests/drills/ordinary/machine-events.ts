/** Plays the events that happen to the load balancer's machines. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Lab } from '../../lab/lab.ts'
import { portOf } from '../../lab/links.ts'
import { must } from '../../lab/network.ts'
import { monotonicMs } from '../measure/clock.ts'
import { endsConnections, type DrawnEvent, type Role } from './draw.ts'
import type { Stop } from './figures.ts'
import { routeToSmallMtu } from './small-mtu.ts'
import type { System } from './system.ts'

/** How long the disks stay slow, after the pause if there is one. */
const slowDisksMs: number = 5000

/** The default `pauseTolerance`. After a longer pause, resets are correct, and say nothing about the system. */
const harmlessMs: number = 3000

/** The ports forward nothing for a while, and their links stay up. */
async function silence(lab: Lab, hosts: readonly string[], lengthMs: number): Promise<void> {
  const setState = (state: number): Promise<string> => {
    const lines = hosts.map((host) => `link set dev ${portOf(host, 'service')} state ${state}\n`)
    return must('bridge ports', ['bridge', '-n', lab.plan.bridge, '-batch', '-'], lines.join(''))
  }
  const [disabled, forwarding] = [0, 3]
  await Promise.all([setState(disabled), delay(lengthMs)])
  await setState(forwarding)
}

/** The kernel of a paused virtual machine does not respond either, so its port is silent. */
export async function pause(lab: Lab, system: System, machines: readonly string[], lengthMs: number): Promise<void> {
  const beganMs = monotonicMs()
  for (const machine of machines) system.signal(machine, 'SIGSTOP')
  await silence(lab, machines, lengthMs)
  for (const machine of machines) system.signal(machine, 'SIGCONT')
  const lastedMs = Math.round(monotonicMs() - beganMs)
  if (lastedMs > harmlessMs)
    throw new Error(`this machine is overloaded: a pause of ${lengthMs} ms took ${lastedMs} ms`)
}

async function powerOff(lab: Lab, system: System, machine: string, lengthMs: number): Promise<void> {
  const host = lab.host(machine)
  await host.linkDown()
  system.signal(machine, 'SIGKILL')
  await delay(lengthMs)
  await host.reset()
  await routeToSmallMtu(lab, machine)
  await host.linkUp()
  system.launch(machine)
}

/** `kill -9` of the whole service. The kernel keeps running. */
async function kill(system: System, machine: string, lengthMs: number): Promise<void> {
  system.signal(machine, 'SIGKILL')
  await delay(lengthMs)
  system.launch(machine)
}

export const standbyOf = (holder: string): string => (holder === 'node1' ? 'node2' : 'node1')

/** Calls `onStop` just before it stops a machine or its service. */
export async function playMachineEvent(
  lab: Lab,
  system: System,
  event: DrawnEvent,
  holder: string,
  onStop: (stop: Stop) => void,
): Promise<void> {
  const roles: Record<Role, string> = { holder, standby: standbyOf(holder), witness: 'witness' }
  const machines = event.targets.map((role) => roles[role])
  const { name, lengthMs } = event
  if (endsConnections(name)) {
    for (const machine of machines) {
      onStop({ machine, atMs: monotonicMs() })
      if (name === 'restart') await system.restart(machine)
      else if (name === 'kill-holder') await kill(system, machine, lengthMs)
      else await powerOff(lab, system, machine, lengthMs)
    }
  } else if (name === 'silent-port') await silence(lab, machines, lengthMs)
  else if (name === 'silent-switch') {
    const everyHost = lab.hosts().map((host) => host.name)
    await silence(lab, everyHost, lengthMs)
  } else if (name === 'slow-disk' || name === 'slow-disk-pause') {
    system.delaySyncs(event.syncMs)
    if (machines.length > 0) await pause(lab, system, machines, lengthMs)
    await delay(slowDisksMs)
    system.delaySyncs(0)
  } else await pause(lab, system, machines, lengthMs)
}
