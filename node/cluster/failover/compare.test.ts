import test from 'ava'
import { faultsMessages } from '../../../messages/en/faults.ts'
import { parseMeasurement, type Comparison, type Fault, type FaultKind } from '../../base/ipc/measurements.ts'
import { noServices, serviceSetOf } from '../../base/ipc/services.ts'
import { compare, weighServices, type Memory } from './compare.ts'
import type { MeasuredNode } from './evidence.ts'

type Fields = Partial<MeasuredNode>
const fault = (kind: FaultKind, fields: Partial<Fault> = {}): Fault => ({ kind, reason: kind, ...fields })
const lacking = (kind: FaultKind, scopes: Record<string, number> = { x: 1 }): Fields => ({
  faults: [fault(kind, { scopes })],
})
const noGateway: Fields = { faults: [fault('gateway', { probe: 'g', scopes: { x: 100 } })], probes: { g: 'down' } }
const healthy = {
  ready: true,
  measured: true,
  stale: false,
  cutOff: false,
  faults: [],
  probes: { g: 'up' },
  vips: 1,
} as const

/** Without numbered services, as beside an older release, the comparison has only the faults' counts. */
const services = weighServices(noServices, [])

/** The nodes `a`, `b`, … after a minute in which `a` has held the groups `x` and `y`. */
function settled(...fields: Fields[]): Comparison {
  return after(60_000, ...fields)
}

function after(nowMs: number, ...fields: Fields[]): Comparison {
  const nodes = fields.map((one, at) => ({ id: 'abc'[at]!, ...healthy, ...one }))
  const groups = ['x', 'y'].map((name) => ({ name, holder: 'a', preemptDelayMs: 0 }))
  let memory: Memory | undefined
  for (const earlierMs of [0, nowMs / 2]) memory = compare({ nodes, groups, services, nowMs: earlierMs }, memory).memory
  return compare({ nodes, groups, services, nowMs }, memory).comparison
}

const older: Fields = { measured: false, probes: {} }
const olderDegraded: Fields = { ...older, faults: [fault('unspecified')] }
const cutOff: Fields = { cutOff: true, probes: {} }

for (const [title, nodes, targets] of [
  ['only the group that a fault affects moves', [lacking('pool'), {}], 'ba'],
  ['VIPs that fail on both nodes stay', [lacking('vip'), lacking('vip')], 'aa'],
  ['bug: a VIP that no node can place does not hide a pulled cable', [lacking('vip', { x: 2 }), lacking('vip')], 'ba'],
  ['reaching clients comes before reaching pools', [noGateway, lacking('pool', { x: 4000 })], 'ba'],
  ['a node that lacks one VIP is better than one without a gateway for 100', [noGateway, lacking('vip')], 'ba'],
  ['the best of several standbys is chosen', [noGateway, lacking('pool'), {}], 'ca'],
  ['a failed holder is followed by the best standby', [{ ready: false }, lacking('vip'), {}], 'cb'],
  ['membersOutOfReach: stay moves nothing', [{ faults: [fault('pool', { advisory: true })] }, {}], 'aa'],
  ['a node whose report is overdue is not trusted', [noGateway, { stale: true }], 'aa'],
  ['a node that has not probed the gateway is not better', [noGateway, older], 'aa'],
  ['a healthy older node takes over', [lacking('vip'), older], 'ba'],
  ['a degraded older node does not take over', [lacking('vip'), olderDegraded], 'aa'],
  ['a degraded older node gives way to a healthy one', [olderDegraded, {}], 'bb'],
  ['bug: VIPs move away from a dead link even if it cuts the other node off too', [lacking('vip'), cutOff], 'ba'],
  ['a lost pool is no reason to move to a node that may be cut off', [lacking('pool'), cutOff], 'aa'],
  ['a failed holder is not followed by a standby with packet loss', [{ ready: false }, lacking('loss'), {}], 'cb'],
  [
    'a reply that a third node gets moves nothing between two nodes without a gateway',
    [noGateway, noGateway, { ...lacking('pool'), probes: { g: 'lossy' }, stale: true }],
    'aa',
  ],
] as const)
  test(
    title,
    (t) =>
      void t.is(
        settled(...nodes)
          .groups.map(({ target }) => target)
          .join(''),
        targets,
      ),
  )

for (const kind of ['leaving', 'gateway', 'move', 'unspecified'] as const)
  test(`a holder with the fault ${kind} gives way to a node that may be cut off`, (t) => {
    t.is(settled(lacking(kind), cutOff).groups[0]!.target, 'b')
  })

test('balancing gives no group to a standby with packet loss', (t) => {
  t.deepEqual(settled({}, lacking('loss')).groups[0]!.eligible, ['a'])
})

test('a shared fault is reported, but a failover would break nothing more', (t) => {
  for (const both of [noGateway, lacking('vip')]) {
    const { nodes, groups } = settled(both, both)
    t.like(nodes[1]!.faults, [{ shared: true }])
    t.like(groups[0], { eligible: ['a', 'b'], standbys: [{ id: 'b' }] })
    t.deepEqual(groups[0]!.standbys[0]!.wouldBreak, [])
  }
})

test('a route that is gone is a fault only while another node has it', (t) => {
  const gone = { ...noGateway, probes: {} }
  t.is(settled(gone, {}).groups[0]!.target, 'b')
  t.deepEqual(settled(gone, gone).nodes[0]!.faults, [])
})

test('an active-active VIP is withdrawn by the worse node, and never by both', (t) => {
  const pool = lacking('pool', { '@v': 1 })
  t.deepEqual(settled(pool, {}).withdrawals, { '@': [], '@v': [{ id: 'a', better: ['b'], reason: 'pool' }] })
  t.deepEqual(settled(pool, pool).withdrawals, { '@': [], '@v': [] })
  t.like(settled(pool, { faults: [fault('workers')] }).withdrawals, { '@': [{ id: 'b' }] })
  t.deepEqual(settled(pool, { faults: [fault('workers')] }).withdrawals['@v'], [], 'neither gain is known to be large')
})

test('a preferred standby is eligible once it has been as good as the holder for the preemption delay', (t) => {
  const groups = [{ name: 'x', holder: 'a', preemptDelayMs: 5000 }]
  const nodes = (b: Fields) => [
    { id: 'a', ...healthy },
    { id: 'b', ...healthy, ...b },
  ]
  const { memory } = compare({ nodes: nodes(lacking('vip')), groups, services, nowMs: 0 }, undefined)
  const eligibleAt = (nowMs: number) =>
    compare({ nodes: nodes({}), groups, services, nowMs }, memory).comparison.groups[0]!.eligible
  t.deepEqual([eligibleAt(4999), eligibleAt(5000)], [['a'], ['a', 'b']])
})

test('malformed measurements are ignored, and so are unknown faults', (t) => {
  for (const text of ['', 'null', '{}', '{"faults":7,"probes":{},"vips":0}']) t.is(parseMeasurement(text), undefined)
  const faults = [null, { kind: 'later', reason: '' }, { ...fault('vip'), scopes: null }, fault('pool')]
  t.deepEqual(parseMeasurement(JSON.stringify({ faults, probes: {}, vips: 0 }))?.faults, [fault('pool')])
})

/** The services 0 to 3 are in group `x`, with these clients. Gives its comparison after a minute on `a`. */
function weighed(weights: number[], ...faults: Fault[][]) {
  const list = { digest: 'd', count: 4, listeners: [{ name: 'l', vip: 'v', scope: 'x', first: 0, count: 4 }] }
  const nodes = faults.map((own, at) => ({ id: 'abc'[at]!, ...healthy, digest: 'd', faults: own }))
  const input = {
    nodes,
    groups: [{ name: 'x', holder: 'a', preemptDelayMs: 0 }],
    services: weighServices(list, weights),
  }
  return compare({ ...input, nowMs: 60_000 }, compare({ ...input, nowMs: 0 }, undefined).memory).comparison.groups[0]!
}
const lacks = (kind: FaultKind, ...numbers: number[]): Fault =>
  fault(kind, { scopes: { x: 1 }, services: serviceSetOf(numbers) })
const [noServers, loss, workers] = [lacks('pool', 0, 1, 2, 3), fault('loss'), fault('workers')]
const blackHole = fault('tracked', { reason: faultsMessages.largePackets({ name: 'g', device: 'eth0' }) })

for (const [title, weights, a, b, target] of [
  ['a gain in use without a loss moves', [100, 1, 0, 0], [lacks('pool', 1)], [], 'b'],
  ['bug: an unused pool moves nothing', [100, 0, 0, 0], [lacks('pool', 1)], [], 'a'],
  ['bug: the used pool outweighs unused ones', [100, 0, 0, 0], [lacks('pool', 0)], [lacks('pool', 1, 2, 3)], 'b'],
  ['while nothing is in use, all services count', [0, 0, 0, 0], [lacks('pool', 1)], [], 'b'],
  ['a small gain does not justify a loss', [20, 10, 0, 0], [lacks('pool', 0)], [lacks('listener', 1)], 'a'],
  ['a large gain justifies a loss', [21, 10, 0, 0], [lacks('pool', 0)], [lacks('listener', 1)], 'b'],
  ['bug: packet loss moves nothing to a node without servers', [1, 1, 1, 1], [loss], [noServers], 'a'],
  ['bug: nor does the gateway of one address family', [1, 1, 1, 1], [lacks('gateway', 2, 3)], [noServers], 'a'],
  ['bug: nor do a stuck worker and a tracked address', [1, 1, 1, 1], [workers, fault('tracked')], [noServers], 'a'],
  ['a node without servers gives way to one with a stuck worker', [1, 1, 1, 1], [noServers], [workers], 'b'],
  ['packet loss moves nothing to a node that lacks a small pool', [100, 1, 0, 0], [loss], [lacks('pool', 1)], 'a'],
  [
    'the few clients that pass an MTU black hole keep no service closed',
    [1000, 10, 0, 0],
    [blackHole, lacks('listener', 1)],
    [lacks('pool', 0)],
    'b',
  ],
  ['packet loss breaks a tie', [1, 1, 1, 0], [loss, lacks('pool', 1)], [lacks('pool', 1, 3)], 'b'],
  ['packet loss on both nodes moves nothing', [1, 1, 1, 1], [loss], [loss], 'a'],
  ['a shared fault hides no other', [1, 1, 1, 1], [lacks('vip', 0, 1), lacks('pool', 2)], [lacks('vip', 0, 1)], 'b'],
  [
    'a pool behind a shared fault moves nothing',
    [1, 1, 1, 1],
    [lacks('vip', 0), lacks('pool', 0)],
    [lacks('vip', 0)],
    'a',
  ],
  [
    'a pool that may move nothing still counts against a target',
    [9, 1, 0, 0],
    [lacks('listener', 1)],
    [{ ...lacks('pool', 0), advisory: true }],
    'a',
  ],
  ['a node that is about to restart takes nothing', [1, 1, 1, 1], [noServers], [fault('leaving')], 'a'],
  ['two nodes that are about to restart move nothing', [1, 1, 1, 1], [fault('leaving')], [fault('leaving')], 'a'],
  [
    'a node that is about to restart drains, although no node has servers',
    [1, 1, 1, 1],
    [fault('leaving'), noServers],
    [noServers],
    'b',
  ],
  [
    'a few local clients of a busy pool draw nothing to a node without a gateway',
    [1000, 10, 0, 0],
    [lacks('pool', 0)],
    [fault('gateway')],
    'a',
  ],
  [
    'local clients of the only pool in use move to the node that reaches it',
    [10, 0, 0, 0],
    [lacks('pool', 0)],
    [fault('gateway')],
    'b',
  ],
] as const)
  test(title, (t) => void t.is(weighed([...weights], [...a], [...b]).target, target))

test('a preference returns nothing to a node that lacks an unused service', (t) => {
  t.deepEqual(weighed([1, 0, 0, 0], [], [lacks('pool', 1)]).eligible, ['a'])
  t.deepEqual(weighed([1, 0, 0, 0], [lacks('pool', 1)], []).eligible, ['b', 'a'])
})

test('the reason for a move is the fault that the target lacks', (t) => {
  t.is(weighed([1, 1, 1, 1], [workers, lacks('pool', 2)], [workers]).reason, 'pool')
})

test('bug: a lost pool moves nothing to a node whose gateway is silent, while the holder has some loss', (t) => {
  for (const nowMs of [5000, 60_000])
    t.is(after(nowMs, { ...lacking('pool'), probes: { g: 'lossy' } }, noGateway).groups[0]!.target, 'a')
})

test('the reason for a move is the fault that costs most clients, since it selects the wait', (t) => {
  t.is(weighed([100, 1, 0, 0], [lacks('pool', 1), fault('gateway')], []).reason, 'gateway')
})
