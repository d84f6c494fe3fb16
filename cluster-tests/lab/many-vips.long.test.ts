/** A cluster at the limit of 2,000 VIPs, each with a listener, in the reference datacenter. Needs root. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { startSweeper } from '../drills/vip-sweep.ts'
import { datacenterDocument } from './datacenter.ts'
import { createLab } from './lab.ts'
import { waitFor } from './wait.ts'

demand('whole-machine')

const inLab = skipIf(test.serial, await whyNoHosts('nft'))

inLab('2,000 VIPs are served by one node, then in groups by two, then by the survivor of a power-off', async (t) => {
  t.timeout(240_000)
  const lab = await createLab({ name: `many-vips-${process.pid}`, kind: 'datacenter' })
  t.teardown(() => lab.destroy())
  const document = datacenterDocument(2000)
  const sweep = startSweeper(lab, document.vips)
  const heldByNode2 = (wanted: number): Promise<unknown> =>
    waitFor(
      `${wanted} VIPs on node2`,
      async () => {
        const { vips } = await lab.node('node2').get<ClusterOverview>('/status')
        const count = vips.filter(({ holder }) => holder === 'node2').length
        return count === wanted || `it holds ${count}`
      },
      { timeoutMs: 60_000, everyMs: 1000 },
    )
  await lab.startCluster({ document })
  await t.notThrowsAsync(sweep, 'one holder')

  const vips = document.vips.map((vip, i) => ({ ...vip, group: i % 4 < 2 ? 'node1' : 'node2' }))
  const groups = ['node1', 'node2'].map((name) => ({ name, preferredNode: name, preempt: true }))
  await lab.cluster.apply({ ...document, vips, failover: { groups } }, lab.node('node1'))
  await heldByNode2(1000)
  await t.notThrowsAsync(sweep, 'two holders')

  await lab.node('node1').linkDown()
  lab.node('node1').kill9Tree()
  await t.notThrowsAsync(sweep, 'the survivor')
  await heldByNode2(2000)
})
