/** Two nodes joined by gossip, and a third that never responds. */
import { mock } from 'node:test'
import test from 'ava'
import { TestRequestFeed } from '../../api/testing/request-feed.ts'
import { ReportReader } from '../gossip/gossip.ts'
import { ClusterRequests } from './cluster.ts'
import { encode, type Message } from './messages.ts'
import type { LiveRequestBatch } from './schemas.ts'

mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
const pass = (ms: number): void => {
  for (let passed = 0; passed < ms; passed += 250) mock.timers.tick(250)
}

function cluster(ids: readonly string[]) {
  const network = { isCut: false, sent: [] as Uint8Array[] }
  const node = (nodeId: string, peer: () => ClusterRequests) => {
    const feed = new TestRequestFeed()
    const broadcast = (data: Uint8Array): void => {
      network.sent.push(data)
      if (!network.isCut) peer().hear(nodeId, data)
    }
    const otherNodes = (): string[] => ids.filter((id) => id !== nodeId)
    return { feed, requests: new ClusterRequests({ nodeId, feed, otherNodes, broadcast }) }
  }
  const a: ReturnType<typeof node> = node('a', () => b.requests)
  const b: ReturnType<typeof node> = node('b', () => a.requests)
  return { a, b, network }
}

test.serial('top lists cover all nodes, and name one that does not respond', async (t) => {
  const { a, b, network } = cluster(['a', 'b', 'silent'])
  a.feed.finish({}, 2)
  b.feed.finish({}, 3)
  const views = Promise.all([a.requests.top.read(5, 10), a.requests.top.read(5, 1)])
  pass(2000)
  for (const view of await views) t.like(view, { requests: 5, clients: [{ requests: 5 }], missingNodes: ['silent'] })
  t.is(network.sent.length, 2, 'both callers share one query')
  for (const data of network.sent)
    t.is(new ReportReader().read('a', data), undefined, 'it is not mistaken for a report')
  t.false(a.requests.hear('b', Uint8Array.of(1)))
})

test.serial('refusals are added up', async (t) => {
  const { a, b } = cluster(['a', 'b'])
  for (const { feed } of [a, b]) feed.finish({ status: 429, error: 'rate-limited' }, 2)
  t.like(await a.requests.top.read(5, 10), { requests: 4, refused: 4, refusals: [{ refused: 4 }] })
  pass(2000)
})

test.serial('a viewer sees the requests of every node, within the rate limit; then all is quiet', (t) => {
  const { a, b, network } = cluster(['a', 'b', 'silent'])
  const batches: LiveRequestBatch[] = []
  const close = a.requests.live.open({ path: '/api' }, (batch) => batches.push(batch))!
  t.like(b.feed.watches, [{ filter: { path: '/api' } }])
  a.feed.finish()
  for (let i = 0; i < 130; i++) b.feed.finish()
  pass(4000)
  const nodes = batches.flatMap(({ requests }) => requests.map(({ node }) => node))
  t.deepEqual(nodes.toSorted(), ['a', ...Array<string>(100).fill('b')])
  t.is(
    batches.reduce((sum, { skipped }) => sum + skipped, 0),
    30,
  )
  t.deepEqual(batches.at(-1)!.missingNodes, ['silent'])
  close()
  t.deepEqual([a.feed.watches, b.feed.watches], [[], []])
  network.sent = []
  pass(5000)
  t.deepEqual(network.sent, [])
})

test.serial('the filters of a node that has gone expire', (t) => {
  const { a, b, network } = cluster(['a', 'b'])
  let missing: readonly string[] = []
  t.teardown(a.requests.live.open({}, (batch) => (missing = batch.missingNodes))!)
  pass(10_000)
  t.is(b.feed.watches.length, 1)
  network.isCut = true
  pass(5000)
  t.deepEqual([b.feed.watches, missing], [[], ['b']])
  network.isCut = false
  pass(3000)
  t.deepEqual([b.feed.watches.length, missing], [1, []])
})

test.serial('a message of an unknown shape is ignored, and its filter reaches no worker', (t) => {
  const { b } = cluster(['a', 'b'])
  const hear = (message: unknown): boolean => b.requests.hear('a', encode(message as Message))
  const watches = (filter: unknown) => ({ type: 'watches', watches: [{ id: 'one', filter }] })
  for (const message of [
    null,
    { type: 'watches' },
    { type: 'matches' },
    { type: 'matches', matches: { id: 'one', skipped: 0 } },
    { type: 'top', id: 'one', lists: {} },
    watches(null),
    watches({ status: 500 }),
    watches({ route: 'api' }),
  ])
    t.false(hear(message), JSON.stringify(message))
  t.deepEqual(b.feed.watches, [])
  t.true(hear(watches({ status: '5xx', errors: true, minMs: 10 })))
  t.is(b.feed.watches.length, 1)
  pass(5000)
})
