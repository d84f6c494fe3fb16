/** How the status reports and measurements of the other node enter the comparison. */
import { mock } from 'node:test'
import test from 'ava'
import { Comparer, compareEveryMs } from './comparer.ts'
import { LocalReadiness } from './local-readiness.ts'
import { Peers } from './peers.ts'
import { readiness } from './readiness.ts'

const lostPool = [{ kind: 'pool', reason: 'a lost pool' }]

/** `b` if it becomes the target for the VIPs of the leader `a` within 5 s. It gossips until the given times. */
function targetOf({ faults = [], reached = 1, cutOff = '' }, b) {
  const { status = readiness.ready, faults: otherFaults = [], measuredMs = Infinity, reportedMs = Infinity } = b
  let nowMs = 0
  const clock = mock.method(performance, 'now', () => nowMs)
  const node = {
    id: 'a',
    storage: { of: () => undefined },
    vips: { macs: () => [], introduce: () => undefined },
    consensus: {
      status: () => ({ leader: 'a', peers: [{ peer: { id: 'b', role: 'node' }, voter: true }] }),
      gossip: () => undefined,
    },
  }
  const peers = Object.assign(new Peers(node), { cutOff })
  const own = Object.assign(new LocalReadiness(node, peers), { ready: true })
  own.measurement.dataPlane = faults
  const comparer = new Comparer(node, peers, own)
  const measurement = Buffer.from(JSON.stringify({ faults: otherFaults, probes: {}, vips: 0, digest: '' }))
  const targets = new Set()
  try {
    for (; nowMs <= 5000; nowMs += compareEveryMs) {
      peers.isolation.heard('a', reached, nowMs)
      if (nowMs <= measuredMs) comparer.heard('b', measurement)
      if (nowMs <= reportedMs) peers.heard('b', Uint8Array.of(status, 1 << 1))
      comparer.update()
      targets.add(peers.ungrouped().target)
    }
  } finally {
    clock.mock.restore()
  }
  return targets.has('b') ? 'b' : 'a'
}

for (const [title, a, b, target] of [
  ['a holder that lacks a pool gives way', { faults: lostPool }, {}, 'b'],
  ['a holder that reaches its peers on fewer VIP networks gives way', { reached: 0, cutOff: 'eth0' }, {}, 'b'],
  [
    'a lost pool moves nothing to a node that reports being cut off',
    { faults: lostPool },
    { status: readiness.cutOff },
    'a',
  ],
  [
    'a lost pool moves nothing to a node that the holder misses on a VIP network',
    { faults: lostPool, cutOff: 'eth0' },
    {},
    'a',
  ],
  [
    'a lost pool moves nothing to an older node that is degraded too',
    { faults: lostPool },
    { status: readiness.degraded, measuredMs: -1 },
    'a',
  ],
  [
    'a node without a link does not look faultless when its measurement is lost before its last report',
    { faults: lostPool },
    { faults: [{ kind: 'vip', reason: 'no link' }], measuredMs: 0, reportedMs: 1750 },
    'a',
  ],
])
  test.serial(title, (t) => void t.is(targetOf(a, b), target))
