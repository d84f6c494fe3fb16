/** How a node derives its BIRD settings from the configuration. */
import { generateKeyPairSync } from 'node:crypto'
import test from 'ava'
import { nodeMessages } from '../../../messages/en/node.ts'
import { textOf } from '../../../messages/message.ts'
import { announcedState, birdPlan, closedHere, noWorse, outrankedHere, strangersIn } from './active-active.ts'
import type { NodeReport } from '../../api/contract/types.ts'
import { Sealer } from '../../traffic/certificates/seal.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import type { ListenerCounters } from '../../observe/counters.ts'

const sealer = new Sealer(
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
)
const seal = (text: string, by = sealer): string =>
  `sealed:${Buffer.from(by.seal('bgp-password', Buffer.from(text))).toString('base64url')}`

function documentOf(bgp: object): ConfigurationDocument {
  const result = validateDocument({
    haechi: 1,
    vips: [
      { name: 'a', address: '192.0.2.10', mode: 'active-active' },
      { name: 'b', address: '192.0.2.11', mode: 'active-active' },
      { name: 'c', address: '10.0.0.9' },
    ],
    bgp: {
      localAs: 65001,
      neighbors: [{ name: 'tor1', address: '10.0.0.254', remoteAs: 65000, password: seal('x') }],
      ...bgp,
    },
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}
const node = (nodeId: string, address = '10.0.0.1') => ({ nodeId, address, sealer })

test('per-node BGP settings apply only to that node', (t) => {
  const document = documentOf({
    nodes: [{ name: 'node1', med: 5, prepend: 2, localAs: 65009, routerId: '9.9.9.9' }],
    bfd: { interval: '50ms' },
  })
  t.deepEqual(birdPlan(document, node('node1'), ['a', 'b'], true), {
    problems: [],
    plan: {
      routerId: '9.9.9.9',
      localAs: 65009,
      holdTimeS: 9,
      bfd: { intervalMs: 50, multiplier: 3 },
      med: 5,
      prepend: 2,
      leaving: true,
      neighbors: [{ name: 'tor1', address: '10.0.0.254', interface: undefined, remoteAs: 65000, password: 'x' }],
      addresses: ['192.0.2.10', '192.0.2.11'],
      peers: [],
    },
  })
  t.like(birdPlan(document, node('node2', '10.0.0.2'), ['b'], false).plan, {
    routerId: '10.0.0.2',
    localAs: 65001,
    med: undefined,
    prepend: 0,
    addresses: ['192.0.2.11'],
  })
})

test('a node without an IPv4 address still gets its own router id', (t) => {
  const [one, two] = ['node1', 'node2'].map(
    (name) => birdPlan(documentOf({}), node(name, 'fd00::1'), [], false).plan!.routerId,
  )
  t.regex(one!, /^2[45]\d\.\d+\.\d+\.\d+$/)
  t.not(one, two)
})

test('routers of other nodes and routers with a password from another cluster are omitted', (t) => {
  const elsewhere = documentOf({
    neighbors: [{ name: 'tor1', address: '10.0.0.254', remoteAs: 65000, nodes: ['node2'] }],
  })
  t.deepEqual(birdPlan(elsewhere, node('node1'), ['a'], false), {
    plan: undefined,
    problems: [nodeMessages.noBgpRouter()],
  })
  t.is(birdPlan(elsewhere, node('node2'), ['a'], false).plan?.neighbors.length, 1)
  const other = new Sealer(
    generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }) as string,
  )
  const foreign = documentOf({
    neighbors: [{ name: 'tor1', address: '10.0.0.254', remoteAs: 65000, password: seal('x', other) }],
  })
  t.regex(
    birdPlan(foreign, node('node1'), ['a'], false).problems.map(textOf).join(),
    /password of BGP router tor1 cannot be decrypted by this cluster/,
  )
  const { bgp: _, ...without } = elsewhere
  t.deepEqual(birdPlan(without, node('node1'), [], false), { plan: undefined, problems: [] })
})

test('a VIP is withdrawn if its port fails only on this node, but not if it fails on all', (t) => {
  const document = {
    ...documentOf({}),
    listeners: [
      { name: 'web', vip: 'a' },
      { name: 'mail', vip: 'b' },
    ],
  } as unknown as ConfigurationDocument
  const listening = (web: string): ListenerCounters[] =>
    [
      { name: 'web', error: web },
      { name: 'mail', error: '' },
    ] as unknown as ListenerCounters[]
  const other = (state: string, web: string): NodeReport =>
    ({ id: 'node2', vips: [{ name: 'a', state }], listeners: listening(web) }) as unknown as NodeReport
  const why = (vip: string, own: string, ...others: NodeReport[]): string =>
    textOf(closedHere(document, vip, { listeners: listening(own), others }))
  t.is(why('a', 'EADDRINUSE', other('held', '')), 'listener web is not listening on this node, but is on node2')
  t.is(why('b', 'EADDRINUSE', other('held', '')), '')
  t.is(why('a', '', other('held', '')), '')
  t.is(why('a', 'EADDRINUSE', other('held', 'EADDRINUSE')), '')
  t.is(why('a', 'EADDRINUSE', other('released', '')), '')
  t.is(why('a', 'EADDRINUSE'), '')
})

test('a VIP is withdrawn here only while a better node announces it', (t) => {
  const withdrawals = { '@a': [{ id: 'node1', better: ['node2'], reason: 'out of reach' }] }
  const other = (state: string, id = 'node2'): NodeReport =>
    ({ id, vips: [{ name: 'a', state }] }) as unknown as NodeReport
  const why = (vip: string, ...others: NodeReport[]): string =>
    textOf(outrankedHere('node1', vip, { withdrawals, others }))
  t.is(why('a', other('held')), 'out of reach')
  t.is(why('b', other('held')), '')
  t.is(why('a', other('released')), '')
  t.is(
    why('a', other('held', 'node3'), other('released')),
    '',
    'bug: two nodes withdrew it in turn, for the sake of a third one that does not announce it',
  )
  t.is(why('a'), '')
})

test('bug: an unknown node name in `bgp` is reported', (t) => {
  const document = documentOf({
    neighbors: [{ name: 'tor1', address: '10.0.0.254', remoteAs: 65000, nodes: ['node1', 'nod2'] }],
    nodes: [
      { name: 'node2', med: 1 },
      { name: 'noed1', drain: true },
      { name: 'w', med: 1 },
    ],
  })
  const members = [
    { id: 'node1', role: 'node' },
    { id: 'node2', role: 'node' },
    { id: 'w', role: 'witness' },
  ]
  t.deepEqual(strangersIn(document, members), ['noed1', 'w', 'nod2'])
  const { bgp: _, ...without } = document
  t.deepEqual(strangersIn(without, members), [])
})

test('bug: an IPv6 VIP is not held while only IPv4 sessions are up', (t) => {
  const statesWith = (...families) => {
    const status = { state: 'running', error: '', routers: families.map((list) => ({ families: list })) }
    return ['192.0.2.10', '2001:db8::10'].map((address) => announcedState(address, status))
  }
  t.deepEqual(statesWith([4], []), ['held', 'acquiring'])
  t.deepEqual(statesWith([], [6]), ['acquiring', 'held'])
  t.deepEqual(statesWith([4, 6]), ['held', 'held'])
})

test('bug: a closed port does not leave a VIP to a node that the comparison finds worse', (t) => {
  const document = { vips: [], listeners: [{ name: 'test', vip: 'a' }] }
  const others = [{ id: 'node2', vips: [{ name: 'a', state: 'held' }], listeners: [] }]
  const reasonWith = (withdrawals) =>
    closedHere(
      document,
      'a',
      noWorse('node1', 'a', { listeners: [{ name: 'test', error: 'in use' }], others, withdrawals }),
    )
  t.not(reasonWith({}), '')
  t.is(reasonWith({ '@a': [{ id: 'node2', better: ['node1'], reason: 'no pool' }] }), '')
})
