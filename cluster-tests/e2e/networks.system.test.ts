/**
 * Heartbeats and replication over two networks. Losing one moves nothing, unless it cuts the holder off from clients.
 */
import { randomBytes } from 'node:crypto'
import test from 'ava'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { createLab, openLab } from '../lab/lab.ts'
import { connectManagement, setManagementCable } from '../lab/management.ts'
import { waitFor } from '../lab/wait.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))

rootTest(
  'losing one of two networks moves no VIP, but a holder that is cut off from the VIP network hands over',
  async (t) => {
    t.timeout(240_000)
    const name = `t${randomBytes(4).toString('hex')}`
    const lab = await createLab({ name })
    t.teardown(() => openLab({ name }).destroy())
    await lab.startCluster()
    await connectManagement(lab)
    const { holder, term } = await lab.waitHealthy()
    const other = holder === 'node1' ? 'node2' : 'node1'
    const status = (node: string) => lab.node(node).get<ClusterOverview>('/status')
    /** The paths from `node` to `to`, such as `eth0 eth1`. Dead ones have a `!`. */
    const paths = async (node: string, to: string) =>
      (await status(node)).nodes
        .find(({ id }) => id === to)
        ?.paths?.map(({ name: path, up }) => `${up ? '' : '!'}${path}`)
        .toSorted()
        .join(' ') ?? ''
    const see = (node: string, to: string, wanted: string) =>
      waitFor(
        `${node} sees ${wanted} to ${to}`,
        async () => {
          const found = await paths(node, to)
          return found === wanted ? true : found
        },
        { timeoutMs: 30_000, everyMs: 50 },
      )
    const all = ['node1', 'node2', 'witness']
    for (const from of ['node1', 'node2']) for (const to of all) if (from !== to) await see(from, to, 'eth0 eth1')

    // Losing the holder's management network moves nothing.
    await setManagementCable(lab, holder, false)
    await see(holder, other, '!eth1 eth0')
    // The path is still shown as dead after several interface scans that no longer list it.
    for (const [from, to] of [
      [holder, other],
      [other, holder],
    ] as const) {
      await waitFor(
        `${from} goes on seeing a dead network`,
        async () => {
          const silentMs = (await status(from)).nodes
            .find(({ id }) => id === to)
            ?.paths?.find(({ name: path }) => path === 'eth1')?.lastHeardAgoMs
          return silentMs === undefined ? t.fail(`${from} has forgotten it`) : silentMs > 7000 ? true : `${silentMs} ms`
        },
        { timeoutMs: 20_000, everyMs: 200 },
      )
    }
    await setManagementCable(lab, holder, true)
    await see(holder, other, 'eth0 eth1')

    // Cut the service network between the nodes only. The holder keeps serving, and replication uses the other network.
    await lab.host(other).cutFrom([holder, 'witness'], 'service')
    await see(other, holder, '!eth0 eth1')
    const { revision, document } = await lab.node(holder).get<ConfigView>('/config')
    await waitFor(
      'a change is accepted',
      async () => {
        const { status: code } = await lab
          .node(other)
          .api(
            'PUT',
            '/config?comment=around',
            { ...document, failover: { timing: 'balanced' } },
            { headers: { 'if-match': `"${revision}"` } },
          )
        return code === 200 || (await status(holder)).revision === revision + 1 ? true : `status ${code}`
      },
      { timeoutMs: 10_000 },
    )
    await waitFor(
      'the change is active everywhere',
      async () => {
        const views = await Promise.all([holder, other].map(async (node) => (await status(node)).revision))
        return views.every((found) => found === revision + 1) ? true : views.join()
      },
      { timeoutMs: 10_000 },
    )
    t.like(await status(other), { leader: holder, term }, 'nobody was elected')
    // A node that restarts while that network is down finds its peers over the working one.
    await lab.node(other).stop()
    await lab.node(other).start()
    t.truthy(lab.node(other).heartPid(), 'it runs again')
    await see(other, holder, 'eth1')
    t.like(await status(other), { leader: holder, term })
    await lab.host(other).heal()
    await see(other, holder, 'eth0 eth1')

    // Cut the holder off from all hosts on the service network.
    await lab.host(holder).cutFrom(
      lab
        .hosts()
        .map((host) => host.name)
        .filter((host) => host !== holder),
      'service',
    )
    await waitFor(
      `${other} holds the VIP`,
      async () => {
        const held = (await status(other)).vips[0]?.holder
        return held === other ? true : `${held} does`
      },
      { timeoutMs: 10_000, everyMs: 20 },
    )
    await lab.host(holder).heal()
  },
)
