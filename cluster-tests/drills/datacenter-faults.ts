/** The faults that need the reference datacenter: a node is left half working, or something beside the nodes fails. */
import { readdirSync, readFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { fileURLToPath } from 'node:url'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { LabNode } from '../lab/cluster.ts'
import { datacenterDocument } from '../lab/datacenter.ts'
import type { Lab } from '../lab/lab.ts'
import { filterFrames, runCommand } from '../lab/network.ts'
import { ports } from '../lab/plan.ts'
import { processStat, signal } from '../lab/processes.ts'
import { waitFor } from '../lab/wait.ts'
import type { Fault, FaultContext } from './faults.ts'

type LastingFault = Fault & Required<Pick<Fault, 'end'>>

const heal = (node: LabNode): Promise<void> => node.host.heal()
const plugIn = (node: LabNode): Promise<void> => node.host.linkUp()
const otherHosts = (lab: Lab, node: LabNode): string[] =>
  lab.plan.hosts.map(({ name }) => name).filter((name) => name !== node.name)

async function killDaemon(lab: Lab, name: string): Promise<void> {
  const record = lab.processes.get(name)
  if (record !== undefined) signal(record.pid, 'SIGKILL')
  await waitFor(`the end of ${name}`, () => lab.processes.get(name) === undefined, { timeoutMs: 10_000 })
}

const lostGateway: LastingFault = { begin: (node) => node.host.cutFrom(['gateway'], 'service'), end: heal }

const lostGateway6: LastingFault = {
  begin: ({ name }, { lab }) =>
    filterFrames(lab.plan, `ipv6_${name}`, [
      `iifname "${name}" oifname "gateway" ether type ip6 drop`,
      `iifname "gateway" oifname "${name}" ether type ip6 drop`,
    ]),
  end: ({ name }, { lab }) => lab.heal(`ipv6_${name}`),
}

const deadPort: LastingFault = {
  begin: (node, { lab }, { path = 'service' }) => node.host.cutFrom(otherHosts(lab, node), path),
  end: heal,
  heeds: ['path'],
}

const lossyPort: LastingFault = {
  begin: (node, { lab }, { path = 'service', percent = 20 }) =>
    node.host.lose(otherHosts(lab, node), { in: percent / 100, out: percent / 100 }, path),
  end: heal,
  heeds: ['path', 'percent'],
}

const pulledCable: LastingFault = {
  begin: (node, _context, { path = 'service' }) => node.host.linkDown(path),
  end: plugIn,
  heeds: ['path'],
}

/** Down and up for 1 to 10 s each, so that both states last long enough to be believed. */
const flappingPort: LastingFault = {
  begin: (node, { random }, { path = 'service' }) => node.host.flap(() => 1000 * 10 ** random(), path),
  end: plugIn,
  heeds: ['path'],
}

/** One worker stops. The kernel still gives it a share of the new connections. */
const stuckWorker: LastingFault = {
  async begin(node) {
    const tasks = `/proc/${node.childPid()}/task`
    // Threads that a worker starts inherit its name, and are listed after it.
    const thread = readdirSync(tasks)
      .map(Number)
      .toSorted((a, b) => a - b)
      .find((id) => readFileSync(`${tasks}/${id}/comm`, 'latin1') === 'proxy-0\n')
    if (thread === undefined) throw new Error(`${node.name} has no proxy worker`)
    const program = fileURLToPath(new URL('../lab/stop-threads.ts', import.meta.url))
    node.host.spawn([process.execPath, program, String(thread)], { daemon: `tracer-${node.name}` })
    await waitFor('a stopped worker', () => processStat(thread)?.state === 't', { timeoutMs: 15_000, everyMs: 10 })
  },
  end: (node, { lab }) => killDaemon(lab, `tracer-${node.name}`),
}

const gatewayRestart: LastingFault = {
  begin: (_node, { lab }) => lab.host('gateway').linkDown(),
  // The kernel forgets the neighbours of a link that loses its carrier.
  end: (_node, { lab }) => lab.host('gateway').linkUp(),
}

/** Control-plane policing: two ARP replies and two neighbour advertisements a second, for all nodes together. */
const arpLimit = (ignoresEchoes: boolean): LastingFault => ({
  async begin(_node, { lab }) {
    const limit = 'limit rate over 2/second burst 2 packets'
    const matches = [`arp operation reply ${limit}`, `icmpv6 type nd-neighbor-advert ${limit}`]
    if (ignoresEchoes) matches.push('icmp type echo-reply', 'icmpv6 type echo-reply')
    const rules = matches.map((match) => `iifname "gateway" ${match} drop`)
    await filterFrames(lab.plan, 'arp_limit', rules)
  },
  end: (_node, { lab }) => lab.heal('arp_limit'),
})

/** The first member on a server LAN. On LAN B it is the pool's only one. */
const memberDeath: LastingFault = {
  async begin(_node, { lab }, { path = 'server-a' }) {
    const member = lab.plan.hosts.find(({ kind, network }) => kind === 'backend' && network === path)
    if (member === undefined) throw new Error(`the ${path} network has no members`)
    await killDaemon(lab, member.name)
  },
  end: (_node, { lab }) => lab.startBackends(),
  heeds: ['path'],
}

/** A listener that the observer of the `grey` drill leaves alone. */
const quietUrl = `http://${datacenterDocument(3).vips[2]!.address}:${ports.listener}/`

/** The node shares one core with a busy loop, and gets as many requests as it can take. */
const fullCpu: LastingFault = {
  async begin(node, { lab }) {
    await pinTo(node, '0')
    node.host.spawn(['taskset', '-c', '0', 'sh', '-c', 'while :; do :; done'], { daemon: `busy-${node.name}` })
    lab.host('client').spawn(['wrk', '-t1', '-c200', '-d600s', quietUrl], { daemon: `load-${node.name}` })
  },
  async end(node, { lab }) {
    for (const name of ['busy', 'load']) await killDaemon(lab, `${name}-${node.name}`)
    await pinTo(node, `0-${cpus().length - 1}`)
  },
}

async function pinTo(node: LabNode, cores: string): Promise<void> {
  for (const pid of [node.heartPid(), node.childPid()]) await runCommand(['taskset', '-apc', cores, String(pid)])
}

/** Steady traffic for 15 s, then none for 15 s, twenty times. */
const endingTraffic: LastingFault = {
  async begin(_node, { lab }) {
    const script = `for n in $(seq 20); do curl -s --rate 20/s '${quietUrl}?[1-300]' > /dev/null; sleep 15; done`
    lab.host('client').spawn(['sh', '-c', script], { daemon: 'bursts' })
  },
  end: (_node, { lab }) => killDaemon(lab, 'bursts'),
}

async function setShopHealth(lab: Lab, path: string): Promise<void> {
  const member = lab.host('backend3')
  await member.exec(['curl', '-sX', 'POST', `http://${member.address}:${ports.backend}${path}`])
}

/** The only member on server LAN B fails half of its health checks, at random. */
const unsteadyMember: LastingFault = {
  begin: (_node, { lab }) => setShopHealth(lab, '/unsteady'),
  end: (_node, { lab }) => setShopHealth(lab, '/up'),
}

const retiredVip = { name: 'retired', address: '10.7.0.100', prefixLength: 24 }

async function setRetiredVip(lab: Lab, node: LabNode, isWanted: boolean): Promise<void> {
  const { document } = await node.get<ConfigView>('/config')
  const vips = [...document.vips.filter(({ name }) => name !== retiredVip.name), ...(isWanted ? [retiredVip] : [])]
  if (vips.length !== document.vips.length) await lab.cluster.apply({ ...document, vips }, node)
}

/** An unused VIP that fits no interface, as after a VLAN was retired. */
const unplaceableVip: LastingFault = {
  begin: (node, { lab }) => setRetiredVip(lab, node, true),
  end: (node, { lab }) => setRetiredVip(lab, node, false),
}

/** These affect all nodes, whatever their target. */
export const siteFaults = {
  'gateway-restart': gatewayRestart,
  'arp-limit': arpLimit(false),
  'arp-limit-no-ping': arpLimit(true),
  'member-death': memberDeath,
  'unsteady-member': unsteadyMember,
  'ending-traffic': endingTraffic,
  'unplaceable-vip': unplaceableVip,
} as const

export const datacenterFaults = {
  'lost-gateway': lostGateway,
  'lost-gateway6': lostGateway6,
  'dead-port': deadPort,
  'lossy-port': lossyPort,
  'pulled-cable': pulledCable,
  'flapping-port': flappingPort,
  'stuck-worker': stuckWorker,
  'full-cpu': fullCpu,
  ...siteFaults,
} as const
export type DatacenterFaultKind = keyof typeof datacenterFaults

/** Ends all of these faults, after a run that failed. The nodes must have been started. */
export async function endDatacenterFaults(lab: Lab): Promise<void> {
  const context: FaultContext = { lab, system: lab, random: Math.random }
  for (const node of lab.cluster.serving()) {
    for (const fault of Object.values(datacenterFaults))
      await waitFor('the end of a fault', () => fault.end(node, context).then(() => true), { timeoutMs: 30_000 })
  }
}
