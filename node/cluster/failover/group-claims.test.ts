/** Which addresses a node claims, from the leader's placement and from its own state. */
import { mock } from 'node:test'
import anyTest from 'ava'
import { Groups } from './groups.ts'
import { readiness, StatusReports } from './readiness.ts'

const test = anyTest.serial
const address = '192.0.2.1'

/** The node `a` with one group, which prefers `b`. */
function start(t, leader, preemptDelayMs = 0) {
  const world = {
    nowMs: 1000,
    own: readiness.ready,
    claimed: [],
    compared: [],
    steadyMs: Infinity,
    reports: new StatusReports(Infinity),
  }
  const clock = mock.method(performance, 'now', () => world.nowMs)
  t.teardown(() => clock.mock.restore())
  const groups = new Groups({
    self: 'a',
    reports: world.reports,
    ownReadiness: () => world.own,
    otherNodes: () => ['b'],
    isolated: () => new Set(),
    compared: () => world.compared,
    steadyMs: () => world.steadyMs,
    finish: async () => undefined,
    log: () => undefined,
    consensus: { hold: (_divided, names) => (world.claimed = names), gossip: () => undefined },
  })
  const group = { name: 'x', preferred: 'b', preempt: true, preemptDelayMs, vips: ['v'] }
  groups.configure({ groups: [group], spread: false }, [{ name: 'v', address }])
  groups.follow(leader, 5)
  /** The group's node at that time, after a status report of `b`. */
  const holderAt = (nowMs, status) => {
    world.nowMs = nowMs
    if (status !== undefined) world.reports.heard('b', status, nowMs)
    groups.look()
    return groups.held()[0].holder
  }
  const hear = (term, number, x) =>
    groups.heard(Buffer.from(JSON.stringify({ term, number, placed: { x }, pinned: {} })))
  return { world, groups, holderAt, hear }
}

test('only a newer placement changes the claims', (t) => {
  const { world, hear } = start(t, 'b')
  hear(5, 2, 'a')
  for (const [term, number] of [
    [5, 2],
    [5, 1],
    [4, 9],
  ])
    hear(term, number, 'b')
  t.deepEqual(world.claimed, [address])
  hear(6, 1, 'b')
  t.deepEqual(world.claimed, [])
})

for (const [title, change] of Object.entries({
  'cannot serve': ({ world }) => (world.own = readiness.notReady),
  'is stopping': ({ groups }) => groups.leave(),
}))
  test(`a node that ${title} claims nothing`, (t) => {
    const node = start(t, 'b')
    node.hear(5, 1, 'a')
    change(node)
    node.groups.look()
    t.deepEqual(node.world.claimed, [])
  })

test('a group moves once it has settled, and only to a ready node', (t) => {
  const { groups, holderAt } = start(t, 'a')
  groups.promised(new Map([[address, 'a']]))
  t.deepEqual(
    [holderAt(1499, readiness.ready), holderAt(1500, readiness.notReady), holderAt(1501, readiness.ready)],
    ['a', 'a', 'b'],
  )
})

test('a node that does not acquire its group within 3 s gets none for 10 s', (t) => {
  const { holderAt } = start(t, 'a')
  t.deepEqual(
    [2000, 5000, 5001, 15_001, 15_002].map((nowMs) => holderAt(nowMs, readiness.ready)),
    ['b', 'b', 'a', 'a', 'b'],
  )
})

test('a holder keeps its group without a status report, and loses it with its lease', (t) => {
  const { groups, holderAt } = start(t, 'a')
  holderAt(2000, readiness.ready)
  groups.promised(new Map([[address, 'b']]))
  t.is(holderAt(2100, readiness.notReady), 'b')
  holderAt(2200, readiness.ready)
  groups.promised(new Map())
  t.is(holderAt(2300), 'a')
})

test('a preferred node that may be cut off gets no group, until its network has worked for the preemption delay', (t) => {
  const { world, groups, holderAt } = start(t, 'a', 1000)
  groups.promised(new Map([[address, 'a']]))
  holderAt(1500, readiness.notReady)
  t.deepEqual([holderAt(2000, readiness.cutOff), holderAt(9000, readiness.cutOff)], ['a', 'a'])
  world.steadyMs = 999
  t.is(holderAt(9999, readiness.ready), 'a')
  world.steadyMs = 1000
  t.is(holderAt(10_000, readiness.ready), 'b')
})

test('a group that an operator has placed leaves its node for a fault', async (t) => {
  const { world, groups, holderAt } = start(t, 'a')
  holderAt(2000, readiness.ready)
  const handedOver = groups.handOver('x', 'a')
  groups.promised(new Map([[address, 'a']]))
  t.true((await handedOver).ok)
  t.is(holderAt(2100, readiness.ready), 'a')
  world.compared = [{ name: 'x', holder: 'a', reason: 'no gateway', eligible: ['b'], standbys: [] }]
  t.is(holderAt(2200, readiness.ready), 'b')
})
