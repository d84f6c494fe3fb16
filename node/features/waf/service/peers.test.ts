/** What a review asks of another node, over a link in memory. */
import test from 'ava'
import { Peers } from '../../../services/peers.ts'
import { WafService } from './service.ts'

function twoNodes() {
  const nodes = ['a', 'b'].map((nodeId, i, ids) => {
    const broadcast = (data: Uint8Array): void => nodes[1 - i].peers.hear(nodeId, data)
    const peers = new Peers({ otherNodes: () => [ids[1 - i]], broadcast })
    const channel = { workers: 0 }
    const services = { get: () => ({ onChange: () => undefined }) }
    return { peers, channel, service: new WafService({ nodeId, peers, services, channels: { get: () => channel } }) }
  })
  return nodes
}

test("another node's evidence arrives unchanged", async (t) => {
  const [a, b] = twoNodes()
  const shape = { method: 'PUT', path: '/f', contentType: '', body: 'unreadable', hasCredentials: true, fields: [] }
  const counts = { passed: 3, unrecorded: 0, observations: [{ shape, status: 201 }] }
  b.channel.onMessage(0, { type: 'evidence', reports: [{ listener: 'web', route: '', client: 'c', ...counts }] })
  const { items, missing } = await a.service.evidence(['web/'])
  t.deepEqual([items[1].sources[0].groups, missing], [[{ shape, requests: 1, successes: 1, stored: 1 }], []])
})

test('bug: a node that missed the request to preload is asked again, although it is ready', async (t) => {
  const [{ peers, service }] = twoNodes()
  const query = peers.query.bind(peers)
  let attempts = 0
  peers.query = async (...args) => (attempts++ === 0 ? { byNode: new Map(), missing: ['b'] } : query(...args))
  service.status = async () => ({ items: [{ node: 'b', name: '', state: 'ready' }], missing: [] })
  t.deepEqual(await service.preload({ ruleSets: [''], exclusions: [{ profile: 'git' }] }), [])
  t.is(attempts, 2)
})
