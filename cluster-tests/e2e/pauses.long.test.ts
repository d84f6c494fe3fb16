/** Real clients of a lab cluster whose machines are paused, as by snapshots. Needs root. */
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { describe, type LabNode } from '../lab/cluster.ts'
import { datacenterDocument } from '../lab/datacenter.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { allEnded, knows, startSite, startWaiter, timeoutMs, waitByCurl, waitByQuic } from './waiting-site.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl', 'gtlsclient') || whyNoHttp3())
const database = { name: 'database', vip: 'front', port: 5432, protocol: 'tcp', pool: 'web' }

/** One TCP connection with five requests a second, which prints a line for each and ends with the connection. */
async function talk(lab: Lab) {
  const script = `const socket = require('net').connect(5432, '${lab.plan.vip}').on('close', () => process.exit())
    socket.on('error', console.log).on('data', () => console.log('response'))
    setInterval(() => socket.write('GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n'), 200)`
  const talker = await startWaiter(lab.host('client'), [process.execPath, '-e', script], /response/)
  const works = async (): Promise<boolean> => {
    const before = talker.output().length
    await waitFor('a response', () => talker.output().length > before || talker.endedMs() !== undefined, { timeoutMs })
    return talker.endedMs() === undefined && !talker.output().includes('Error')
  }
  return { ...talker, works }
}

async function silence(lab: Lab, node: LabNode, lengthMs: number, path?: 'service'): Promise<void> {
  const others = lab.hosts().filter((host) => host !== node.host)
  await node.host.cutFrom(
    others.map(({ name }) => name),
    path,
  )
  await delay(lengthMs)
  await node.host.heal()
}

async function pause(lab: Lab, node: LabNode): Promise<void> {
  node.freezeTree()
  await silence(lab, node, 2400)
  node.thaw()
}

/** Waits until `holder` has the first VIP, and `keeper` has connections on it without a deadline. */
async function isKept(holder: LabNode, keeper: LabNode): Promise<void> {
  const isSo = async () => {
    const [vip] = (await holder.get<ClusterOverview>('/status')).vips
    const keeps = vip!.draining?.some(({ node, unlimited }) => node === keeper.name && unlimited === true)
    return (vip!.holder === holder.name && keeps === true) || describe(vip)
  }
  await waitFor(`${keeper.name} to keep connections beside ${holder.name}`, isSo, { timeoutMs })
}

const preferred = { preferredNode: 'node1', preempt: true, preemptDelay: '5s' }
for (const [variant, failover, group] of [
  ['a preferred node', preferred, {}],
  ['a VIP group', { groups: [{ name: 'all', preferredNode: 'node1' }], preemptDelay: '5s' }, { group: 'all' }],
] as const)
  onLab(`connections outlive pauses and the return of the VIPs to ${variant}, but not a stop`, async (t) => {
    const vips = { front: group, front6: { ...group, virtualMac: 7 } }
    const { lab } = await startSite(t, { failover: { ...failover, drainTimeout: '1s' }, vips, listeners: [database] })
    const [client, first, second] = [lab.host('client'), lab.node('node1'), lab.node('node2')]
    const isHome = async () => (await first.get<ClusterOverview>('/status')).vips[0]!.holder === 'node1'
    await waitFor('the preferred node', isHome, { timeoutMs })
    const { vip, vip6 } = lab.plan
    const old = await talk(lab)
    const waiters = await Promise.all([
      waitByCurl(client, `http://[${vip6}]:8080`),
      waitByCurl(client, `https://${vip}`, '--http2'),
      waitByQuic(client, vip),
    ])
    await knows(second, first, 4)

    await pause(lab, first)
    await isKept(second, first)
    const between = await talk(lab)
    t.true(await old.works())
    await isKept(first, second)
    await delay(2000)
    t.true(await between.works(), 'beyond the drain timeout')

    await pause(lab, second)
    await delay(5000)
    t.deepEqual([await old.works(), await between.works()], [true, true], 'after a pause of the standby')
    t.deepEqual(
      waiters.filter((one) => one.endedMs() !== undefined).map((one) => one.output()),
      [],
    )

    await second.stop()
    await allEnded([between])
    t.true(await old.works())
  })

onLab(
  'bug: a node that loses its new lease keeps its connections, although the paused holder’s last report is recent',
  async (t) => {
    const { lab } = await startSite(t, { listeners: [database] })
    const { holder } = await lab.waitHealthy(timeoutMs)
    const [old, next, witness] = [
      lab.node(holder),
      lab.node(holder === 'node1' ? 'node2' : 'node1'),
      lab.node('witness'),
    ]
    const talker = await talk(lab)
    await pause(lab, old)
    await isKept(next, old)
    await lab.waitHealthy(timeoutMs)
    next.freezeTree()
    await delay(600)
    witness.freezeTree()
    await delay(2300)
    for (const node of [next, witness]) node.thaw()
    await delay(3000)
    t.true(await talker.works())
  },
)

onLab('the clients of a killed service are reset without waiting for the tolerance', async (t) => {
  const { lab } = await startSite(t, { failover: { pauseTolerance: '30s' } })
  const { holder } = await lab.waitHealthy(timeoutMs)
  const waiter = await waitByCurl(lab.host('client'), `http://${lab.plan.vip}:8080`)
  await knows(lab.node(holder === 'node1' ? 'node2' : 'node1'), lab.node(holder), 1)
  // Once the fence has closed, the kernel cannot tell the client itself.
  lab.node(holder).freezeTree()
  await delay(1000)
  lab.node(holder).kill9Tree()
  await allEnded([waiter])
  t.regex(waiter.output(), /Connection reset by peer/)
})

onLab(
  'with a management network, connections outlive a silent service port, and are reset if it stays so',
  async (t) => {
    t.timeout(300_000)
    const lab = await createLab({ name: `p${randomBytes(4).toString('hex')}`, kind: 'datacenter' })
    t.teardown(() => lab.destroy())
    const base = datacenterDocument(2)
    await lab.startCluster({ document: { ...base, listeners: [...base.listeners, database] } })
    const holder = lab.node((await lab.waitHealthy(timeoutMs)).holder)
    const talker = await talk(lab)
    await delay(5000)
    await silence(lab, holder, 2400, 'service')
    await delay(8000)
    t.true(await talker.works(), holder.logTail(30))
    await holder.host.cutFrom(
      lab.hosts().flatMap(({ name }) => (name === holder.name ? [] : name)),
      'service',
    )
    await allEnded([talker])
  },
)
