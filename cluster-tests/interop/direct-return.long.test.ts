/** More cases of direct server return against nginx members, on a pair with a witness. Needs root. */
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { handOver } from '../drills/faults.ts'
import type { LabNode } from '../lab/cluster.ts'
import { openLab } from '../lab/lab.ts'
import { inside } from '../../testing/namespaces.ts'
import { runCommand } from '../lab/network.ts'
import { waitFor } from '../lab/wait.ts'
import { Agent } from './direct/agent.ts'
import {
  allMembers,
  directDocument,
  DirectLab,
  directPort,
  whyNoDirectLab,
  type DirectOptions,
} from './direct/direct-lab.ts'
import { shell } from './direct/members.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const fileBytes = 2 ** 24
const name = `dsrl${process.pid}`
const unavailable = await whyNoDirectLab('ethtool', 'bpftool')
const labTest = skipIf(test.serial, unavailable)
let direct: DirectLab

const vips = (): string[] => [direct.lab.plan.vip, direct.lab.plan.vip6]

/** Applies the options, and waits until new connections to both VIPs have these outcomes. */
async function configure(options: DirectOptions, outcomes = options.members ?? allMembers): Promise<void> {
  await direct.apply(directDocument(direct.lab, options))
  for (const vip of vips()) await direct.waitForOutcomes(outcomes, vip)
}

/** Opens flows to backend1 on both VIPs, half of them idle, and asserts that `change` breaks none. */
async function assertFlowsSurvive(t: ExecutionContext, change: () => Promise<void>): Promise<void> {
  const { agent } = direct
  await configure({ members: ['backend1'] })
  for (const host of vips()) await agent.call('open', { group: host, host, port: directPort, count: 100, busy: 50 })
  await change()
  for (const group of vips()) {
    t.deepEqual(await agent.call('check', { group }), { backend1: 100 }, group)
    await agent.call('close', { group })
  }
}

test.before(async (t) => {
  if (unavailable !== '') return
  t.timeout(180_000)
  direct = await DirectLab.create(name, fileBytes)
  for (const member of allMembers) {
    const agent = new Agent(direct.lab.host(member))
    for (const host of vips()) await agent.call('serveDatagrams', { host, port: directPort })
  }
  await direct.lab.cluster.start({ document: directDocument(direct.lab) })
})

test.after.always(async () => {
  if (unavailable === '') await openLab({ name }).destroy()
})

labTest('UDP datagrams arrive whole, also in fragments', async (t) => {
  const { lab, client, agent } = direct
  await configure({})
  for (const [host, source] of [
    [lab.plan.vip, client.address],
    [lab.plan.vip6, client.plan.address6],
  ] as const) {
    for (const bytes of [100, 5000, 60_000]) {
      const responses = await agent.call('sendDatagrams', { host, port: directPort, bytes, count: 30 })
      t.deepEqual(responses, { [`${bytes} from ${source}`]: 30 })
    }
  }
})

labTest('a draining member keeps its flows and gets no new ones', async (t) => {
  await assertFlowsSurvive(t, () =>
    configure({ memberFields: { backend1: { state: 'drain' } } }, ['backend2', 'backend3']),
  )
})

labTest('flows survive the addition of members and a planned hand-over', async (t) => {
  await assertFlowsSurvive(t, async () => {
    await configure({})
    const before = await direct.holder()
    await handOver.begin(before, { lab: direct.lab, system: direct.lab, random: Math.random }, {})
    await waitFor('another holder', async () => (await direct.holder()) !== before || undefined, { timeoutMs: 60_000 })
  })
})

labTest('flows survive a restart of the holder’s data plane', async (t) => {
  await assertFlowsSurvive(t, async () => {
    await configure({})
    const holder = await direct.holder()
    const child = holder.childPid()
    holder.kill9Child()
    await waitFor('a new data plane', () => (holder.childPid() ?? child) !== child || undefined, { timeoutMs: 60_000 })
    await direct.holder()
  })
})

labTest('balance: hash keeps all connections of a client on one member', async (t) => {
  const document = directDocument(direct.lab)
  await direct.apply({ ...document, pools: document.pools.map((pool) => ({ ...pool, balance: 'hash' })) })
  for (const host of vips()) {
    const members = await waitFor(
      'one member',
      async () => {
        const counts = await direct.agent.call('sample', { host, port: directPort, count: 40 })
        return Object.keys(counts).length === 1 ? Object.keys(counts) : JSON.stringify(counts)
      },
      { timeoutMs: 20_000, everyMs: 200 },
    )
    t.regex(members[0]!, /^backend\d$/)
  }
})

labTest('access lists drop the packets of some clients and pass those of others', async (t) => {
  const { lab, client } = direct
  const accessLists = [{ name: 'client', prefixes: [client.address, client.plan.address6] }]
  const restrict = async (listenerFields: Record<string, string[]>, outcome: string): Promise<void> => {
    await direct.apply({ ...directDocument(lab, { members: ['backend1'], listenerFields }), accessLists })
    for (const vip of vips()) await direct.waitForOutcomes([outcome], vip)
  }
  const otherClient = new Agent(lab.host('witness'))
  const servesOther = async (host: string): Promise<boolean> =>
    'backend1' in (await otherClient.call('sample', { host, port: directPort, count: 3 }))

  await restrict({ deny: ['client'] }, 'timeout')
  for (const vip of vips()) t.true(await servesOther(vip))
  await restrict({ allow: ['client'] }, 'backend1')
  for (const vip of vips()) t.false(await servesOther(vip))
})

/** Sets `direct.attach`, and waits until the holder reports it. */
async function attachAs(attach: 'xdp' | 'tc'): Promise<LabNode> {
  await configure({ listenerFields: { direct: { attach } } })
  const holder = await direct.holder()
  await waitFor(
    `${attach} in the status`,
    async () => {
      const nodes = (await holder.get<ClusterOverview>('/status')).listeners[0]?.direct?.nodes ?? []
      return nodes.find(({ id }) => id === holder.name)?.attach === attach || JSON.stringify(nodes)
    },
    { timeoutMs: 20_000 },
  )
  return holder
}

labTest('generic and native XDP forward downloads and fragments, and keep the flows that tc began', async (t) => {
  const { lab, client, agent } = direct
  const assertForwards = async (): Promise<void> => {
    for (const host of vips()) {
      t.is(await direct.download(host, directPort), fileBytes)
      const responses = await agent.call('sendDatagrams', { host, port: directPort, bytes: 5000, count: 10 })
      t.regex(Object.keys(responses).join(), /^5000 from [^,]+$/)
    }
  }
  // veth delivers native XDP_TX frames only to a peer with GRO on, and cannot finish an offloaded checksum afterwards.
  for (const node of lab.cluster.serving())
    t.is((await runCommand(inside(lab.plan.bridge, ['ethtool', '-K', node.name, 'gro', 'on']))).code, 0)
  await shell(client, 'ethtool -K eth0 tx off')

  await assertFlowsSurvive(t, async () => {
    const { host } = await attachAs('xdp')
    await assertForwards()
    // That is why Haechi uses generic XDP on veth. So the test itself attaches the node's program to the driver.
    const [, id] = /xdpgeneric[^]*prog\/xdp id (\d+)/.exec(await shell(host, 'ip link show eth0'))!
    await attachAs('tc')
    await shell(host, `bpftool net attach xdpdrv id ${id} dev eth0`)
    t.teardown(async () => void (await shell(host, 'bpftool net detach xdpdrv dev eth0')))
    await assertForwards()
    t.regex(await shell(host, 'ethtool -S eth0'), /rx_queue_\d+_xdp_tx: [1-9]/)
  })
})

labTest('a VIP with a virtual MAC address is forwarded', async (t) => {
  const { lab, client } = direct
  const document = directDocument(lab, { members: ['backend2'] })
  await direct.apply({ ...document, vips: document.vips.map((vip) => ({ ...vip, virtualMac: 77 })) })
  for (const vip of vips()) {
    await waitFor(
      `the virtual MAC address of ${vip}`,
      async () => {
        await shell(client, 'ip neighbour flush dev eth0')
        await direct.waitForOutcomes(['backend2'], vip)
        const neighbour = await shell(client, `ip neighbour show ${vip}`)
        return neighbour.includes('00:00:5e:00') || neighbour
      },
      { timeoutMs: 30_000 },
    )
    t.is(await direct.download(vip, directPort), fileBytes)
  }
})
