/** Real networks that change under a running cluster: renamed and bridged interfaces, and nodes that lose each other. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { anchorAfterMs } from '../../node/cluster/failover/peers.ts'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { seedDocument } from '../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { connectManagement } from '../lab/management.ts'
import { waitFor } from '../lab/wait.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))

async function started(t: ExecutionContext, hasGroups = false): Promise<Lab> {
  t.timeout(400_000)
  const name = `t${randomBytes(4).toString('hex')}`
  const lab = await createLab({ name })
  t.teardown(() => openLab({ name }).destroy())
  const seed = seedDocument(lab)
  const groups = ['node1', 'node2'].map((node) => ({ name: node, preferredNode: node, preemptDelay: '1s' }))
  const vips = (seed['vips'] as object[]).map((vip, at) => ({ ...vip, group: groups[at]!.name }))
  const grouped = { ...seed, vips, failover: { timing: 'wan', groups } }
  await lab.startCluster({ document: hasGroups ? grouped : { ...seed, failover: { timing: 'wan' } } })
  return lab
}

const status = (lab: Lab, node: string): Promise<ClusterOverview> => lab.node(node).get<ClusterOverview>('/status')
const otherThan = (node: string): string => (node === 'node1' ? 'node2' : 'node1')

async function until(what: string, read: () => Promise<string>, wanted: string): Promise<void> {
  const matches = async (): Promise<true | string> => {
    const found = await read()
    return found === wanted || found
  }
  await waitFor(what, matches, { timeoutMs: 30_000, everyMs: 200 })
}

/** The nodes that have the IPv4 VIP and the IPv6 VIP, as in `node1 node2`. */
async function holders(lab: Lab): Promise<string> {
  const nodes = ['node1', 'node2']
  const shown = await Promise.all(nodes.map((node) => lab.host(node).exec(['ip', 'address'])))
  const having = (vip: string): string => nodes.filter((_, at) => shown[at]!.stdout.includes(` ${vip}/`)).join('+')
  return `${having(lab.plan.vip)} ${having(lab.plan.vip6)}`
}

/** Cuts a node off from everything but the witness. */
function isolate(lab: Lab, node: string): Promise<void> {
  return lab.host(node).cutFrom(lab.hosts().flatMap(({ name }) => ([node, 'witness'].includes(name) ? [] : name)))
}

rootTest('a holder that reaches only the witness gives way, also as the anchor node', async (t) => {
  const lab = await started(t)
  const { holder } = await lab.waitHealthy(60_000)
  const standby = otherThan(holder)
  await lab.host(holder).cutFrom([standby])
  const anchor = async (): Promise<string> => (await status(lab, holder)).dynamicQuorum?.anchor ?? ''
  await until('the holder is the anchor node', anchor, holder)
  t.is(await holders(lab), `${holder} ${holder}`, 'a holder that serves stays')
  await isolate(lab, holder)
  await until('the standby serves', () => holders(lab), `${standby} ${standby}`)
  await lab.host(holder).heal()
  t.like(await lab.waitHealthy(60_000), { holder: standby })
})

rootTest('VIP groups stay on nodes that lose each other, until one serves nobody', async (t) => {
  const lab = await started(t, true)
  await until('the groups are spread', () => holders(lab), 'node1 node2')
  const { leader } = await status(lab, 'node1')
  const follower = otherThan(leader)
  await lab.host(leader).cutFrom([follower])
  await sleep(anchorAfterMs + 3000)
  t.is(await holders(lab), 'node1 node2')
  await isolate(lab, leader)
  await until('the other node has both groups', () => holders(lab), `${follower} ${follower}`)
})

rootTest('a standby whose interfaces are renamed and bridged is not cut off, and takes over', async (t) => {
  const lab = await started(t)
  await connectManagement(lab)
  const { holder } = await lab.waitHealthy(60_000)
  const standby = otherThan(holder)
  const paths = async (): Promise<string> => {
    const { paths: all = [] } = (await status(lab, standby)).nodes.find(({ id }) => id === holder)!
    return all.flatMap(({ name, up }) => (up ? name : [])).join(' ')
  }
  await until('both networks work', paths, 'eth0 eth1')
  const script = [
    'ip link set eth1 down; ip link set eth1 name sync0; ip link set sync0 up',
    'addresses=$(ip -o address show eth0 scope global | awk "{print \\$4}")',
    'v4=$(ip route show default | cut -d" " -f3); v6=$(ip -6 route show default | cut -d" " -f3)',
    `ip link add br0 address ${lab.host(standby).mac} up type bridge; ip address flush eth0; ip link set eth0 master br0`,
    'for one in $addresses; do ip address add $one dev br0; done',
    'for one in $v4 $v6; do ip route add default via $one dev br0; done',
  ]
  t.like(await lab.host(standby).exec(['sh', '-ec', script.join('\n')]), { code: 0 })
  await until('the paths have the new names', paths, 'br0 sync0')
  const faults = async (): Promise<string> =>
    JSON.stringify((await status(lab, holder)).nodes.find(({ id }) => id === standby)!.faults ?? [])
  // The paths have their new names at once. The VIPs follow within a second, and a report counts after another.
  await sleep(3000)
  await until('the standby has no fault', faults, '[]')
  t.like(await lab.node(holder).api('POST', '/hand-over?accept=all', { to: standby }), { status: 200 })
  await sleep(5000)
  const logs = [holder, standby].map((node) => readFileSync(lab.logFile(node), 'utf8'))
  t.is(await holders(lab), `${standby} ${standby}`, logs.join('\n'))
})
