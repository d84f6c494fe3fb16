/** When the surviving node of a pair serves alone, and when it releases the VIPs. */
import test from 'ava'
import type { ConsensusStatus } from '../../../consensus/contract/consensus.ts'
import { longestPromiseMs, timings } from '../../../consensus/core/timing.ts'
import { textOf } from '../../../messages/message.ts'
import type { PairState } from '../../base/ipc/link.ts'
import { Pair, seen, type PairView } from './pair.ts'
import { forecastOf } from './survivor.ts'

const well: PairView = {
  wanted: true,
  led: true,
  answering: ['eth0', 'eth1'],
  leaseMs: 200,
  gatewayMs: -Infinity,
  claimedMs: -Infinity,
  contestedMs: -Infinity,
}

class Survivor {
  readonly pair = new Pair()
  now = 0
  view: PairView = well
  gateway = true
  obstacle = ''
  state: PairState = 'together'

  /** Lets time pass in steps of 50 ms; the gateway answers at once, if it does. */
  pass(ms: number, change: Partial<PairView> = {}): PairState {
    this.view = { ...this.view, ...change }
    for (const end = this.now + ms; this.now < end;) {
      this.now += 50
      const { state, obstacle } = this.pair.step(this.view, this.now)
      this.state = state
      this.obstacle = obstacle
      if (state !== 'together' && this.gateway) this.view = { ...this.view, gatewayMs: this.now }
    }
    return this.state
  }
}

const dead = { led: false, answering: [] }

test('a node serves alone if the peer is silent on both networks, the gateway replies and the VIP is unclaimed', (t) => {
  const one = new Survivor()
  t.is(one.pass(1000), 'together')
  t.is(one.pass(50, dead), 'asking')
  t.is(one.pass(250), 'alone')
  t.is(one.pass(60_000), 'alone')
})

const reasons: readonly [
  what: string,
  before: Partial<PairView>,
  view: Partial<PairView>,
  gateway: boolean,
  obstacle: RegExp,
][] = [
  ['the gateway does not reply', {}, dead, false, /gateway/],
  ['the gateway last replied before the peer fell silent', {}, { ...dead, gatewayMs: 900 }, false, /gateway/],
  ['one network still works', {}, { led: false, answering: ['eth1'] }, true, /^$/],
  ['there was only one network', { answering: ['eth0'] }, dead, true, /one network only/],
  [
    'nothing is known of the peer since the start',
    { led: false, answering: [] },
    dead,
    true,
    /has not responded since/,
  ],
  ['the setting is off, or there are more than two voters', {}, { ...dead, wanted: false }, true, /^$/],
]
for (const [what, before, view, gateway, obstacle] of reasons) {
  test(`a node does not serve alone: ${what}`, (t) => {
    const one = new Survivor()
    one.pass(1000, before)
    one.gateway = gateway
    for (let passed = 0; passed < 5000; passed += 50) t.not(one.pass(50, view), 'alone')
    t.regex(one.obstacle, obstacle)
  })
}

test('only networks that fell silent recently count as evidence of a dead peer', (t) => {
  for (const [aliveMs, state] of [
    [50_000, 'alone'],
    [70_000, 'together'],
  ] as const) {
    const one = new Survivor()
    one.pass(1000)
    one.pass(aliveMs, { answering: ['eth0'] })
    t.is(one.pass(1000, dead), state)
  }
})

test('a node does not serve alone while another machine claims the VIP, but does soon afterwards', (t) => {
  const one = new Survivor()
  one.pass(1000)
  for (let passed = 0; passed < 2000; passed += 50) t.is(one.pass(50, { ...dead, claimedMs: one.now + 50 }), 'asking')
  t.is(one.pass(400), 'alone')
})

function alone(): Survivor {
  const one = new Survivor()
  one.pass(1000)
  one.pass(500, dead)
  return one
}

test('a node stops serving alone at once if there is a leader, it is cut off, or the VIP is claimed', (t) => {
  t.is(alone().pass(50, { led: true }), 'together')
  t.is(alone().pass(50, { wanted: false }), 'together')
  t.is(alone().pass(50, { claimedMs: 1500 }), 'together')
  const cut = alone()
  cut.gateway = false
  t.is(cut.pass(900), 'alone')
  t.is(cut.pass(200), 'asking', 'and asks again')
  t.is(cut.pass(5000), 'asking')
})

test('of two nodes that probe at once, only the one with priority takes over', (t) => {
  const one = new Survivor()
  one.pass(1000)
  for (let passed = 0; passed < 1000; passed += 50) t.is(one.pass(50, { ...dead, contestedMs: one.now + 50 }), 'asking')
  t.regex(one.obstacle, /about to take/)
  t.is(alone().pass(1000, { contestedMs: 1600 }), 'alone', 'who has gone on alone answers instead')
})

test('a node that was frozen while serving alone probes again', (t) => {
  const one = alone()
  one.now += 5000
  t.is(one.pass(50), 'asking')
  t.is(one.pass(100), 'asking')
  t.is(one.pass(50, { claimedMs: one.now + 20 }), 'asking')
  t.regex(one.obstacle, /responds on a VIP/)
})

test('a node that consensus refused a lease still yields to its peer', (t) => {
  const one = alone()
  t.is(one.pair.refused().state, 'asking')
  t.is(one.pass(50), 'alone')
  one.pair.refused()
  t.is(one.pass(50, { contestedMs: one.now + 20 }), 'asking')
})

test('when the peer returns, the node serves until it leads or its time to rejoin ends', (t) => {
  const one = alone()
  t.is(one.pass(1000, { answering: ['eth0', 'eth1'] }), 'alone')
  t.is(one.pass(50, { led: true }), 'together')
  const other = alone()
  t.is(other.pass(1450, { answering: ['eth1'] }), 'alone')
  t.is(other.pass(100), 'together')
  t.is(other.pass(5000), 'together', 'until the peer is silent again')
  t.is(other.pass(400, { answering: [] }), 'alone')
})

test('the pair, its leader and its networks are derived from the consensus status', (t) => {
  const peer = (id: string, role: 'node' | 'witness' = 'node') => ({ id, role, address: '', apiAddress: '' })
  const [a, b] = [peer('a'), peer('b')]
  const path = (name: string, up = true) => ({ name, address: '', up, lastHeardAgoMs: 0, roundTripMs: 1 })
  const status = (change: object) =>
    seen({
      id: 'a',
      leader: 'a',
      leaseRemainingMs: 100,
      timing: timings.balanced,
      membership: { voters: [a, b], learners: [] },
      peers: [{ peer: b, voter: true, paths: [path('eth0'), path('eth0.20'), path('eth1', false)] }],
      ...change,
    } as unknown as ConsensusStatus)
  t.deepEqual(status({}), { wanted: true, led: true, answering: ['eth0'], leaseMs: 200 })
  t.false(status({ membership: { voters: [a, b], learners: [peer('w', 'witness')] } }).wanted)
  t.false(status({ membership: { voters: [a, b, peer('w', 'witness')], learners: [] } }).wanted)
  t.false(status({ membership: { voters: [a, peer('w', 'witness')], learners: [] } }).wanted)
  t.deepEqual(status({ peers: [{ peer: b, voter: true, repairing: true, paths: [path('eth0')] }] }).answering, [])
  t.false(status({ alone: true }).led)
  t.false(status({ leaseRemainingMs: 0 }).led)
  t.true(status({ leader: 'b', leaseRemainingMs: 0 }).led)
  t.false(status({ leader: '' }).led)
})

const leaseOf = (timing) => seen({ leader: '', membership: { voters: [], learners: [] }, peers: [], timing }).leaseMs

test("bug: the survivor's lease is that of the timing profile, and ends before a restarted node may vote", (t) => {
  t.deepEqual([timings.fast, timings.balanced, timings.wan].map(leaseOf), [200, 200, 500])
  for (const timing of Object.values(timings)) t.true(leaseOf(timing) < longestPromiseMs)
})

test('the survivor keeps serving after a pause within its lease, and probes again after a longer one', (t) => {
  const afterPause = (ms: number, leaseMs: number): PairState => {
    const one = alone()
    one.pass(50, { leaseMs: 500 })
    one.now += ms - 50
    return one.pass(50, { leaseMs })
  }
  t.is(afterPause(450, 500), 'alone')
  t.is(afterPause(500, 500), 'asking')
  t.is(afterPause(500, 5000), 'asking', 'the lease that it had counts')
})

test('bug: the forecast names an obstacle exactly if the node then refuses to serve alone', (t) => {
  for (const [networks, lostForMs, gateway, expected] of [
    [['eth0', 'eth1'], 0, 'responds', /^$/],
    [['eth0', 'eth1'], 50_000, 'responds', /^$/],
    [['eth0', 'eth1'], 70_000, 'responds', /second network/],
    [['eth0'], 0, 'responds', /second network/],
    [['eth0'], 0, 'none', /second network/],
    [['eth0', 'eth1'], 0, 'silent', /gateway does not respond; repair it/],
    [['eth0', 'eth1'], 0, 'none', /no default gateway: set failover.gateway/],
  ] as const) {
    const one = new Survivor()
    one.gateway = gateway === 'responds'
    one.pass(1000, { answering: networks })
    one.pass(lostForMs, { answering: ['eth0'] })
    const forecast = textOf(forecastOf(one.pair, { hasGateway: gateway !== 'none', responds: one.gateway }, one.now))
    t.regex(forecast, expected)
    t.is(one.pass(2000, dead) === 'alone', forecast === '')
  }
})

test('bug: a node that was cut off probes for the whole time after its gateway is back', (t) => {
  const reconnected = (): Survivor => {
    const one = new Survivor()
    one.pass(1000)
    one.gateway = false
    one.pass(5000, dead)
    one.gateway = true
    t.is(one.pass(150, { gatewayMs: one.now + 50 }), 'asking')
    return one
  }
  t.is(reconnected().pass(100), 'alone')
  const late = reconnected()
  t.is(late.pass(150, { claimedMs: late.now + 20 }), 'asking', 'the peer has taken over meanwhile')
})
