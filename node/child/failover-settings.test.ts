import test from 'ava'
import { isToHeart } from '../base/ipc/link.ts'
import { FailoverSettings } from './failover-settings.ts'

test('the control process learns which VIPs other nodes hold, once for each change', (t) => {
  const sent = []
  const settings = new FailoverSettings((message) => sent.push(message))
  const report = (state) => ({ vips: ['fd77::100', '10.0.0.9'].map((address) => ({ address, state })) })
  for (const state of ['held', 'held', 'failed']) settings.sendHolders([report(state)])
  t.deepEqual(
    sent.map(({ addresses }) => addresses),
    [['fd77::100', '10.0.0.9'], []],
  )
  t.true(sent.every(isToHeart))
})

test('active-active VIPs are probed on the interface of the routers, unless the node has several', (t) => {
  const probed = (...neighbors) => {
    const sent = []
    const vips = [{ name: 'any', address: '192.0.2.1', mode: 'active-active' }]
    new FailoverSettings((message) => sent.push(message), 'node1').send({ vips, listeners: [], bgp: { neighbors } })
    return sent.find(({ type }) => type === 'routed-vips').vips.map((vip) => vip.interface)
  }
  const [first, second] = ['eth1', 'eth2'].map((name) => ({ address: 'fe80::1', interface: name }))
  t.deepEqual(probed(first, { ...second, nodes: ['node2'] }), ['eth1'])
  t.deepEqual(probed(first, second), [])
})
