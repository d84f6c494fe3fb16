/** When VIPs move after a partial failure, and when they do not, in simulated time. */
import test from 'ava'
import { SimulatedPair, type Injected } from './testing/simulated-pair.ts'

/** Part of each limit is left for the transfer itself. */
const transferMs = 300
const faults: readonly (readonly [Injected, number, RegExp])[] = [
  ['gateway', 3000, /gateway 10.0.0.1 does not respond on eth0/],
  ['cable', 3000, /interface eth0 is down/],
  ['loss', 15_000, /packet loss/],
  ['server LAN', 15_000, /pool far is unreachable/],
  // From when the data plane reports it.
  ['worker', 3200, /worker/],
]

function* pairs(count: number): Generator<[SimulatedPair, string]> {
  for (let seed = 1; seed <= count; seed++) yield [new SimulatedPair(seed), `seed ${seed}`]
}

function pulse(pair: SimulatedPair, id: 'a' | 'b', fault: Injected, onMs: number, offMs: number): void {
  pair.set(id, fault, true)
  pair.run(onMs)
  pair.set(id, fault, false)
  pair.run(offMs)
}

for (const [fault, limitMs, reason] of faults) {
  test(`${fault} on the holder, five times in a row: one move each within ${limitMs} ms`, (t) => {
    for (const [pair, seed] of pairs(5))
      for (let run = 1; run <= 5; run++) {
        const startMs = pair.nowMs
        pulse(pair, pair.holder, fault, limitMs, fault === 'loss' ? 11_000 : 7000)
        t.is(pair.moves.length, run, seed)
        const tookMs = pair.moves.at(-1)!.atMs - startMs
        t.true(tookMs <= limitMs - transferMs, `${seed}: ${tookMs} ms`)
        t.regex(pair.moves.at(-1)!.reason, reason)
      }
  })

  test(`${fault} on the standby: no move, and a failover would break something within 15 s`, (t) => {
    for (const [pair, seed] of pairs(5)) {
      pair.set('b', fault, true)
      pair.run(15_000)
      t.is(pair.comparison.groups[0]!.standbys[0]!.wouldBreak.length, 1, seed)
      t.deepEqual(pair.moves, [], seed)
    }
  })

  // A gateway that restarts and a member that dies are such faults.
  test(`${fault} on both nodes, first and last on the holder: no move`, (t) => {
    for (const [pair, seed] of pairs(5))
      for (const lastsMs of [1300, 5000, 40_000]) {
        pair.set('a', fault, true)
        pair.run(100)
        pulse(pair, 'b', fault, lastsMs, 100)
        pair.set('a', fault, false)
        pair.run(20_000)
        t.deepEqual(pair.moves, [], `${seed}, ${lastsMs} ms`)
      }
  })
}

test('a gateway that limits its ARP replies moves nothing, even if it ignores echo requests', (t) => {
  for (const repliesToEcho of [true, false])
    for (const arpPerSecond of [1, 2, 5])
      for (const [pair, seed] of pairs(2)) {
        Object.assign(pair, { repliesToEcho, arpPerSecond })
        pair.run(90_000)
        pair.arpPerSecond = Infinity
        pair.run(20_000)
        t.deepEqual(pair.moves, [], `${seed}, ${arpPerSecond}/s, echo ${repliesToEcho}`)
      }
})

test('a holder without a gateway gives way to a standby with loss', (t) => {
  const pair = new SimulatedPair(1)
  pair.set('b', 'loss', true)
  pair.run(10_000)
  pulse(pair, 'a', 'gateway', 25_000, 0)
  t.is(pair.holder, 'b')
})

test('a flapping port causes one move in five minutes, also on the preferred node', (t) => {
  for (const fault of ['cable', 'gateway'] as const)
    for (const [preemptDelayMs, downMs, upMs] of [
      [0, 3000, 3000],
      [1000, 3000, 1000],
      [1000, 5000, 25_000],
      [30_000, 5000, 140_000],
    ] as const) {
      const pair = Object.assign(new SimulatedPair(upMs), { preemptDelayMs })
      while (pair.nowMs < 310_000) pulse(pair, 'a', fault, downMs, upMs)
      t.is(pair.moves.length, 1, `${fault}, up for ${upMs} ms`)
    }
})

test('the preferred node gets the VIPs back once its port has stayed up', (t) => {
  const pair = Object.assign(new SimulatedPair(1), { preemptDelayMs: 1000 })
  pulse(pair, 'a', 'cable', 5000, 32_000)
  t.is(pair.moves.length, 2)
  pulse(pair, 'a', 'cable', 5000, 290_000)
  t.is(pair.holder, 'b')
  pair.run(12_000)
  t.is(pair.holder, 'a')
})

test('a flapping port does not draw the VIPs back from a node that lacks a pool', (t) => {
  const pair = new SimulatedPair(1)
  pair.set('b', 'server LAN', true)
  pair.run(20_000)
  while (pair.nowMs < 320_000) pulse(pair, 'a', 'gateway', 5000, 15_000)
  t.is(pair.moves.length, 1)
})

test('loss that follows the VIPs moves them ever more rarely', (t) => {
  const pair = new SimulatedPair(1)
  while (pair.nowMs < 900_000) pulse(pair, pair.holder, 'loss', 1000, 0)
  t.true(pair.moves.filter(({ atMs }) => atMs > 600_000).length <= 2, JSON.stringify(pair.moves))
})

test('bug: a member that fails half its checks moves nothing in five minutes', (t) => {
  for (const [pair, seed] of pairs(10)) {
    pair.set('b', 'unsteady member', true)
    pulse(pair, 'a', 'unsteady member', 300_000, 0)
    t.deepEqual(pair.moves, [], seed)
  }
})

test('bug: packet loss on the holder moves nothing to a standby that lacks a pool', (t) => {
  const pair = new SimulatedPair(1)
  pair.set('b', 'server LAN', true)
  pair.run(20_000)
  pulse(pair, 'a', 'loss', 60_000, 0)
  t.deepEqual(pair.moves, [])
})
