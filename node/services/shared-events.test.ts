/** Events survive floods, lost messages and restarts. */
import { randomBytes } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { maxGossipBytes } from '../../consensus/transport/wire.ts'
import { Peers } from './peers.ts'
import { SharedEvents } from './shared-events.ts'

class Cluster {
  readonly nodes = new Map<string, { peers: Peers; shared: SharedEvents }>()
  readonly sizes: number[] = []
  isCut = false

  start(id: string, limits = { events: 1000, characters: 1e7 }): SharedEvents {
    const otherNodes = (): string[] => [...this.nodes.keys()].filter((other) => other !== id)
    const broadcast = (data: Uint8Array): void => {
      this.sizes.push(data.length)
      if (!this.isCut)
        for (const other of otherNodes()) queueMicrotask(() => this.nodes.get(other)!.peers.hear(id, data))
    }
    const peers = new Peers({ otherNodes, broadcast })
    const shared = new SharedEvents('test', peers, limits)
    this.nodes.set(id, { peers, shared })
    return shared
  }

  async run(seconds: number): Promise<void> {
    for (let i = 0; i < seconds; i++) {
      for (const { shared } of this.nodes.values()) shared.everySecond()
      await nextTurn()
    }
  }
}

const event = (client: string, time = Date.now()) => ({ time, client, text: 'x'.repeat(500) })
const idsOf = ({ events }: SharedEvents): string[] => [...events.keys()].sort()

for (const limits of [
  { events: 300, characters: 1e7 },
  { events: 1e6, characters: 170_000 },
])
  test(`a flood of one kind or one /64 displaces only itself: ${limits.events} events`, (t) => {
    const shared = new Cluster().start('a', limits)
    shared.add('other kind', '502', event('2001:db8::1'))
    shared.add('other client', '429', event('192.0.2.1'))
    for (let i = 0; i < 1000; i++) shared.add(`one ${i}`, '429', event(`2001:db8::${i}`))
    for (let i = 0; i < 1000; i++) shared.add(`many ${i}`, '403', event(`10.0.${i >> 8}.${i & 255}`))
    for (const id of ['other kind', 'other client', 'one 999', 'many 999']) t.true(shared.events.has(id), id)
    t.true(shared.events.size <= limits.events)
    t.true(shared.newestFirst().reduce((sum, { json }) => sum + json.length, 0) <= limits.characters)
  })

test('during a flood, other events are copied at once, and the flood later in bounded batches', async (t) => {
  const cluster = new Cluster()
  const [a, b] = [cluster.start('a'), cluster.start('b')]
  for (let i = 0; i < 900; i++) a.add(`flood ${i}`, '429', event('192.0.2.1'))
  a.add('rare', '429', event('192.0.2.2'))
  await nextTurn()
  t.true(b.events.has('rare') && b.events.size < 50 && b.isBehind)
  await cluster.run(10)
  t.deepEqual(idsOf(b), idsOf(a))
  t.true(Math.max(...cluster.sizes.splice(0)) < maxGossipBytes / 2)
  await cluster.run(2)
  t.true(Math.max(...cluster.sizes) < 200, 'nothing is sent again')
  t.false(a.isBehind || b.isBehind)
})

test('events survive a partition, and a restart of each node in turn', async (t) => {
  const cluster = new Cluster()
  const nodes = ['a', 'b', 'c'].map((id) => cluster.start(id))
  nodes[0]!.add('first', '403', event('192.0.2.1'))
  await cluster.run(3)
  cluster.isCut = true
  for (const [i, node] of nodes.entries()) node.add(`cut ${i}`, '403', event('192.0.2.1'))
  await cluster.run(5)
  cluster.isCut = false
  await cluster.run(3)
  for (const id of ['a', 'b', 'c']) {
    const restarted = cluster.start(id)
    await cluster.run(3)
    t.deepEqual(idsOf(restarted), ['cut 0', 'cut 1', 'cut 2', 'first'])
  }
})

test('old events expire, and malformed ones from a peer are skipped', async (t) => {
  const cluster = new Cluster()
  const [a, b] = [cluster.start('a'), cluster.start('b')]
  a.add('old', '403', event('192.0.2.1', Date.now() - 8 * 86_400_000))
  const events = [null, ...['{', 'null', '{}'].map((json) => [json, Date.now(), '403', '', json])]
  cluster.nodes.get('a')!.peers.broadcast('test', { run: 'x', last: 0, after: 0, upTo: 0, copiesUpTo: 0, events })
  await cluster.run(3)
  t.deepEqual(idsOf(b), ['{}'])
})

test('events are read back unchanged on every node, while the dictionary grows and afterwards', async (t) => {
  const cluster = new Cluster()
  const nodes = [cluster.start('a'), cluster.start('b')]
  const texts = ['', '한국어 \u{1f600} \ud800', randomBytes(20_000).toString('base64'), 'x'.repeat(5000), 'last']
  const events = texts.map((text, at) => ({ ...event('192.0.2.1', Date.now() - 1000 * at), text }))
  for (const [at, value] of events.entries()) nodes[0].add(String(at), '403', value)
  await cluster.run(3)
  for (const node of nodes)
    t.deepEqual(
      node.newestFirst().map(({ json }) => JSON.parse(json)),
      events,
    )
})
