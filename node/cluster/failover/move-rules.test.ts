/** Which node is better, how long an advantage must last, and how long a displaced node waits, to the millisecond. */
import test from 'ava'
import { noServices } from '../../base/ipc/services.ts'
import { covers, weigh } from './advantage.ts'
import { compare, weighServices } from './compare.ts'
import { isHeldDown, isLasting, nextHistory } from './damping.ts'
import { isConfirmed, nextDoubts } from './evidence.ts'
import { cutOff, IsolationTracker } from './networks.ts'
import { place } from './placement.ts'

const fault = (kind, more = {}) => ({ kind, reason: kind, ...more })
const healthy = { ready: true, measured: true, stale: false, cutOff: false, faults: [], probes: {}, vips: 1 }
/** The first of the instants from 0 to 400 s at which `holds` is true; it must stay true afterwards. */
function firstMs(holds): number {
  let [low, high] = [0, 400_000]
  while (low < high) {
    const middle = (low + high) >> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return holds(low) ? low : Infinity
}

test('of two faults on the same service, the one that fails more clients moves it', (t) => {
  const order = [['vip', 'listener', 'pool', 'move'], ['gateway', 'network'], ['tracked'], ['workers'], ['loss']]
  const ranked = order.flatMap((kinds, rank) => kinds.map((kind) => ({ kind, rank })))
  for (const own of ranked)
    for (const other of ranked) {
      const { cause } = weigh([fault(own.kind)], [fault(other.kind)], 'x', { numbers: [0], weights: [1] })
      t.is(cause?.kind, own.rank < other.rank ? own.kind : undefined, `${own.kind} and ${other.kind}`)
    }
})

test('the same faults move nothing, in whatever order the nodes list them', (t) => {
  const faults = ['gateway', 'network', 'gateway', 'tracked'].map((kind) => fault(kind))
  for (const [own, other] of [
    [faults, faults.toReversed()],
    [faults.toReversed(), faults],
  ])
    t.deepEqual(weigh(own, other, 'x', { numbers: [0], weights: [1] }), { cause: undefined, lacksAny: false })
})

test('a fault is shared only if the other node has it for the same subject and as many objects', (t) => {
  const own = fault('gateway', { probe: 'g', scopes: { x: 2, y: 1 } })
  t.deepEqual(
    [{}, { kind: 'loss' }, { probe: 'h' }, { scopes: { x: 1, y: 1 } }, { scopes: { x: 2 } }].map((change) =>
      covers([{ ...own, ...change }], own),
    ),
    [true, false, false, false, false],
  )
})

const services = weighServices(noServices, [])
/** The group `x` after steps of `[nowMs, fields of a, fields of b, holder]`. */
function groupAfter(...steps) {
  let result
  for (const [nowMs, a, b = {}, holder = 'a'] of steps) {
    const nodes = [
      { id: 'a', ...healthy, ...a },
      { id: 'b', ...healthy, ...b },
    ]
    result = compare({ nodes, groups: [{ name: 'x', holder, preemptDelayMs: 0 }], services, nowMs }, result?.memory)
  }
  return { ...result.comparison.groups[0], isSettled: result.isSettled }
}
const lacking = (kind) => ({ faults: [fault(kind)] })
const noGateway = { faults: [fault('gateway', { probe: 'g' })], probes: { g: 'down' } }
/** When the group moves to `b`, if the nodes stay as they are in the last step. */
const moveMs = (...steps) =>
  firstMs((nowMs) => nowMs >= steps.at(-1)[0] && groupAfter(...steps, [nowMs, ...steps.at(-1).slice(1)]).target === 'b')

test('each kind of fault moves a group after its own time', (t) => {
  const expected = {
    leaving: 0,
    vip: 200,
    gateway: 700,
    network: 0,
    tracked: 700,
    workers: 1500,
    loss: 4000,
    listener: 1500,
    pool: 0,
    move: 0,
    unspecified: 500,
  }
  t.deepEqual(Object.fromEntries(Object.keys(expected).map((kind) => [kind, moveMs([0, lacking(kind)])])), expected)
})

for (const [title, expected, ...steps] of [
  ['starts again after an interruption', 350, [0, lacking('vip')], [100, {}], [150, lacking('vip')]],
  ['starts again for another kind of fault', 1600, [0, lacking('loss')], [100, lacking('workers')]],
  ['starts again after a move', 300, [0, lacking('vip'), {}, 'b'], [100, lacking('vip')]],
  ['is 3 s while the nodes apply a change', 3000, [0, lacking('vip'), { vips: 2 }]],
  [
    'is 3 s if the holder has a new listener first, and it fails',
    3000,
    [0, { ...lacking('listener'), digest: 'new' }, { digest: 'old' }],
  ],
  [
    'is not prolonged for a holder that was alone without its gateway',
    700,
    [-1, noGateway, { ready: false }],
    [0, noGateway, { probes: { g: 'up' } }],
  ],
  ['is none for a node that is being updated, although the releases differ', 0, [0, lacking('leaving'), { vips: 2 }]],
  ['is 3 s after a shared fault ends on one node', 3100, [0, lacking('vip'), lacking('vip')], [100, lacking('vip')]],
  ['never ends for a node that is not ready', Infinity, [0, lacking('vip'), { ready: false }]],
  ['never ends for a node whose report is overdue', Infinity, [0, lacking('vip'), { stale: true }]],
  ['never ends between equal nodes', Infinity, [0, lacking('pool'), lacking('pool')]],
  ['never ends for a node that may be cut off', Infinity, [0, lacking('network'), { cutOff: true }]],
  ['ends for a cut-off node that reaches its gateway', 0, [0, lacking('pool'), { cutOff: true, probes: { g: 'up' } }]],
])
  test(`the wait before a move ${title}`, (t) => void t.is(moveMs(...steps), expected))

test('a worse standby is not eligible, and says what would break', (t) => {
  const group = groupAfter([0, {}, lacking('pool')])
  t.deepEqual([group.target, group.eligible, group.isSettled], ['a', ['a'], false])
  t.deepEqual(group.standbys, [{ id: 'b', wouldBreak: [fault('pool')] }])
  t.deepEqual(groupAfter([0, {}, { ready: false }]).standbys, [])
})

test('a node that lost its group to a network fault is eligible again after 30 s', (t) => {
  const steps = [
    [0, lacking('vip')],
    [0, lacking('vip'), {}, 'b'],
  ]
  t.is(
    firstMs((nowMs) => groupAfter(...steps, [nowMs, {}, {}, 'b']).eligible.includes('a')),
    30_000,
  )
})

for (const [title, before, atMove] of [
  ['has ended by the time of the move', lacking('vip'), {}],
  ['is first reported with the move', {}, lacking('vip')],
])
  test(`a flapping port gets no group straight back if its fault ${title}`, (t) => {
    t.deepEqual(groupAfter([0, before], [250, atMove, {}, 'b'], [10_000, {}, {}, 'b']).eligible, ['b'])
  })

test('a bad move is undone to the previous holder, although a third node is preferred', (t) => {
  const compared = (nowMs, holder, faults, memory) => {
    const nodes = [...'abc'].map((id) => ({ id, ...healthy, faults: id === 'b' ? faults : [] }))
    return compare({ nodes, groups: [{ name: 'x', holder, preemptDelayMs: 0 }], services, nowMs }, memory)
  }
  const { memory } = compared(1000, 'b', [], compared(0, 'a', []).memory)
  t.deepEqual(compared(6000, 'b', [fault('move')], memory).comparison.groups[0].eligible, ['a'])
})

const historyOf = (...steps) =>
  steps.reduce(
    (before, [nowMs, isBehind, displacedBy]) =>
      nextHistory(before, { faults: [], scope: 'x', isBehind, displacedBy }, nowMs),
    undefined,
  )

for (const [title, preemptDelayMs, expected, ...steps] of [
  ['a node that was only behind', 5000, 5000, [0, true]],
  ...['vip', 'gateway', 'network', 'tracked', 'loss'].map((kind) => [`a ${kind} fault`, 0, 30_000, [0, true, kind]]),
  ['a network fault with a preemption delay', 5000, 50_000, [0, true, 'vip']],
  ['a network fault with a long preemption delay', 60_000, 300_000, [0, true, 'vip']],
  ['a pool fault', 5000, 5000, [0, true, 'pool']],
  ['two restarts', 0, 0, [0, true, 'leaving'], [0, true, 'leaving']],
  ['a second displacement', 0, 300_000, [0, true, 'pool'], [0, true, 'pool']],
  ['a relapse', 0, 300_000, [-3001, true, 'pool'], [-1000, false], [0, true]],
  ['the rest of one recovery', 0, 0, [-3000, true, 'pool'], [-1000, false], [0, true]],
  ['a displacement five minutes after another', 0, 0, [-300_000, true, 'pool'], [0, true, 'pool']],
])
  test(`the hold-down after ${title} is ${expected} ms`, (t) => {
    t.is(
      firstMs((nowMs) => !isHeldDown(historyOf(...steps), preemptDelayMs, nowMs)),
      expected,
    )
  })

test('moves back to a node back off if the same fault follows the VIPs, unless no client reaches the holder', (t) => {
  const waitMs = (kind, count, { displacedBy = kind, faultMs = 1 } = {}) => {
    const better = historyOf(...Array.from({ length: count }, () => [0, true, displacedBy]))
    const advantage = { fault: fault(kind), sinceMs: -10_000, isChanging: false }
    return firstMs((nowMs) => isLasting(advantage, { kinds: new Map([[kind, { roseMs: faultMs }]]) }, better, nowMs))
  }
  t.deepEqual(
    [1, 2, 3, 4, 5, 9].map((count) => waitMs('loss', count)),
    [0, 0, 30_000, 60_000, 120_000, 270_000],
  )
  t.deepEqual([waitMs('vip', 9), waitMs('network', 9), waitMs('pool', 9, { displacedBy: 'loss' })], [0, 0, 0])
  t.is(waitMs('pool', 1, { displacedBy: 'vip', faultMs: -1 }), 30_000, 'the VIPs came in spite of this fault')
  t.is(waitMs('vip', 1, { displacedBy: 'loss', faultMs: -1 }), 0, 'a more severe fault does not wait')
})

test('VIPs return at once to a node that still has its fault, if clients turn out to be better off there', (t) => {
  const better = nextHistory(
    undefined,
    { faults: [fault('tracked')], scope: 'x', isBehind: true, displacedBy: 'tracked' },
    0,
  )
  const advantage = { fault: fault('pool'), sinceMs: 1, isChanging: false }
  t.true(isLasting(advantage, { kinds: new Map([['pool', { roseMs: -1 }]]) }, better, 1))
})

test('a port that has flapped does not delay a move away from a lost pool', (t) => {
  const better = historyOf([0, true, 'vip'], [0, true, 'vip'], [0, true, 'pool'])
  const advantage = { fault: fault('pool'), sinceMs: 1, isChanging: false }
  t.true(isLasting(advantage, { kinds: new Map([['pool', { roseMs: 1 }]]) }, better, 1))
})

test('a probe counts against a node only if another gets replies, and not just after all had trouble', (t) => {
  const nodes = (...states) => states.map((state, at) => ({ id: 'ab'[at], probes: { g: state } }))
  const confirmedMs = (before, now) => {
    const doubts = nextDoubts(nextDoubts(new Map(), nodes(...before), 0), nodes(...now), 0)
    return firstMs((nowMs) =>
      isConfirmed({ probe: 'g' }, nodes(...now), nextDoubts(doubts, nodes(...now), nowMs), nowMs),
    )
  }
  const calm = ['up', 'up']
  t.is(confirmedMs(calm, ['down', 'up']), 0)
  t.is(confirmedMs(['down', 'down'], ['down', 'up']), 3000)
  t.is(confirmedMs(['lossy', 'lossy'], ['down', 'up']), 15_000)
  t.is(confirmedMs(calm, ['down', 'lossy']), 20_000)
  for (const now of [
    ['down', 'down'],
    ['down', 'poor'],
    ['poor', 'lossy'],
  ])
    t.is(confirmedMs(calm, now), Infinity)
})

test('a node is cut off only if all paths of a VIP interface are down while another is up', (t) => {
  const of = (...paths) => cutOff([{ paths: paths.map(([name, up]) => ({ name, up })) }], new Set(['eth0']))
  t.is(of(['eth0', false], ['eth1', true]), 'eth0')
  t.is(of(['eth0', false], ['eth0', true], ['eth1', true]), '')
  t.is(of(['eth0', false], ['eth1', false]), '')
  t.is(of(['eth1', true]), '')
})

test('a better reach counts once it is 1 s old, until its report is 1.2 s old', (t) => {
  const tracker = new IsolationTracker()
  tracker.heard('a', 0, 0)
  tracker.heard('b', 1, 0)
  t.deepEqual(
    [999, 1000, 1200, 1201].map((nowMs) => [...tracker.among(['a', 'b'], nowMs)].join()),
    ['', 'a', 'a', ''],
  )
})

const [a, b, c] = ['a', 'b', 'c'].map((id) => ({ id, healthyMs: 30_000 }))
const verdict = (holder, eligible, ...standbys) => ({
  x: { holder, eligible, standbys: standbys.map((id) => ({ id })) },
})
const four = { w: 'a', x: 'a', y: 'a', z: 'a' }
for (const [title, expected, { placed = { x: 'a' }, compared = {}, pinned = {}, group, ...rest }] of [
  [
    'a group stays where it has moved since the comparison',
    'b',
    { placed: { x: 'b' }, compared: verdict('a', ['a']), spread: true },
  ],
  [
    'a group stays with its holder if no eligible node is left',
    'a',
    { candidates: [a, c], compared: verdict('a', ['b'], 'c') },
  ],
  [
    'a group goes to the best standby if its holder is gone',
    'c',
    { leader: 'b', candidates: [b, c], compared: verdict('a', ['a'], 'c', 'b') },
  ],
  [
    'a pin overrides the comparison and a preference',
    'b',
    { pinned: { x: 'b' }, compared: verdict('a', ['a']), group: { preferred: 'a' } },
  ],
  ['a pin on a node that is no candidate is ignored', 'a', { pinned: { x: 'gone' } }],
  [
    'a preferred node that is not eligible gets nothing',
    'a',
    { compared: verdict('a', ['a']), group: { preferred: 'b' } },
  ],
  [
    'a group whose node is gone goes to its preferred node at once',
    'c',
    { candidates: [b, c], group: { preferred: 'c', preempt: false } },
  ],
  [
    'a group whose preferred node is gone does not follow the leader',
    'b',
    { placed: { x: 'b' }, group: { preferred: 'gone' } },
  ],
  [
    'a difference of one group is not balanced',
    'aba',
    { spread: true, candidates: [a, b], placed: { x: 'a', y: 'b', z: 'a' } },
  ],
  ['a difference of two groups is balanced', 'bbaa', { spread: true, candidates: [a, b], placed: four }],
  [
    'a node that has just recovered gets no groups',
    'aaaa',
    { spread: true, candidates: [a, { ...b, healthyMs: 29_999 }], placed: four },
  ],
  [
    'balancing leaves pinned groups alone',
    'abba',
    { spread: true, candidates: [a, b], placed: four, pinned: { w: 'a' } },
  ],
  [
    'balancing leaves a group with its only eligible node',
    'baba',
    { spread: true, candidates: [a, b], placed: four, compared: verdict('a', ['a']) },
  ],
  ['the default group stays with the leader', 'a', { spread: true, placed: { default: 'b' } }],
])
  test(title, (t) => {
    const groups = Object.keys(placed).map((name) => ({
      name,
      preferred: '',
      preempt: true,
      preemptDelayMs: 0,
      ...group,
    }))
    const maps = Object.entries({ placed, compared, pinned }).map(([name, one]) => [name, new Map(Object.entries(one))])
    const result = place({
      displaced: new Map(),
      groups,
      spread: false,
      leader: 'a',
      candidates: [a, b, c],
      ...Object.fromEntries(maps),
      ...rest,
    })
    t.is(groups.map(({ name }) => result.get(name)).join(''), expected)
  })
