/** The grey failures that are too slow for the gate, with IPv6 and VIP groups. */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { datacenterDocument } from '../lab/datacenter.ts'
import { waitFor } from '../lab/wait.ts'
import { DatacenterSite } from './datacenter-site.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))
const site = new DatacenterSite()
test.after.always(() => site.destroy())

for (const [name, title] of Object.entries({
  'holder/gateway6': 'a holder that loses only its IPv6 gateway hands over',
  'holder/loss': 'a holder whose port loses 20 % of its frames hands over',
  'holder/server-lan': 'a holder that loses one of two server LANs hands over',
  'holder/worker': 'a holder with one stuck worker of two hands over',
  'standby/server-lan': 'a standby that loses a server LAN shows lost redundancy',
  'standby/management': 'a standby that loses the management network shows lost redundancy',
  'both/loss': 'the same loss on both nodes moves nothing',
  'site/last-member': 'the death of the last member of a pool moves nothing',
  'site/arp-limit': 'a gateway that limits its ARP replies moves nothing',
}))
  rootTest(title, (t) => site.check(t, name))

rootTest('a flapping port on the preferred node causes at most two moves', (t) =>
  site.check(t, 'flapping/preferred', { lengthMs: 45_000 }),
)

rootTest('a VIP group leaves its preferred node when the port is dead, and the other group stays', async (t) => {
  const { lab } = site
  const node = lab.node('node2')
  const holders = async (): Promise<string> => {
    const { vips } = await node.get<ClusterOverview>('/status')
    return [...new Set(vips.map(({ group, holder }) => `${group} on ${holder}`))].join(', ')
  }
  await site.check(t, 'holder/port', {
    async prepare() {
      const document = datacenterDocument()
      const vips = document.vips.map((vip, i) => ({ ...vip, group: i < 50 ? 'left' : 'right' }))
      const groups = ['left', 'right'].map((name, i) => ({ name, preferredNode: `node${i + 1}`, preemptDelay: '1s' }))
      await lab.waitHealthy(60_000)
      await lab.cluster.apply({ ...document, vips, failover: { groups } }, node)
      const isSpread = async (): Promise<boolean> => (await holders()) === 'left on node1, right on node2'
      await waitFor('a group on each node', isSpread, { timeoutMs: 60_000, everyMs: 250 })
    },
    inspect: async () => void t.is(await holders(), 'left on node2, right on node2'),
  })
})
