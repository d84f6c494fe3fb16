/** The figures and verdicts of the grey drill, on synthetic traces. */
import test from 'ava'
import type { Seen } from './measure/watch.ts'
import { casesNamed } from './grey-cases.ts'
import { missedBounds, movesIn, servedAgainAt, wrongBehaviour, type GreyFigures } from './grey-verdict.ts'

/** One request every 100 ms: `.` is served in 5 ms, `s` after a retransmitted SYN, and `x` fails. */
const requests = (target: string, pattern: string): Seen[] =>
  pattern.split('').map((mark, i) => [target, i * 100, i * 100 + (mark === '.' ? 5 : 1005), mark === 'x' ? '' : 'b'])

test('clients are served again after the last failed or slow request of the worst target', (t) => {
  const healthy = requests('a', '................')
  t.is(servedAgainAt([...healthy, ...requests('b', 'x.x.s...........')], 0), 505)
  t.is(servedAgainAt(healthy, 250), 305)
  t.is(servedAgainAt([...healthy, ...requests('b', '...........x....')], 0), undefined)
  t.is(servedAgainAt([], 0), undefined)
})

test('a brief move and its return count as two', (t) => {
  t.deepEqual(movesIn(['a', 'a', 'b', 'a'].map((mac, atMs) => ({ mac, atMs, kind: 'reply' }))), [2, 3])
})

test('each unmet expectation is reported', (t) => {
  const [holder, standby, both] = casesNamed('gateway')
  const good: GreyFigures = {
    recovery_ms: 3000,
    moves: 1,
    dual_holder_ms: 0,
    failed_requests: 9,
    alarm: 'gateway',
    alarm_ms: 1,
    redundancy_lost_ms: null,
  }
  t.deepEqual([...wrongBehaviour(holder!, good), ...missedBounds(holder!, good)], [])
  for (const change of [{ moves: 2 }, { dual_holder_ms: 0.001 }, { alarm: null }, { recovery_ms: null }])
    t.is(wrongBehaviour(holder!, { ...good, ...change }).length, 1)
  t.is(missedBounds(holder!, { ...good, recovery_ms: 3001 }).length, 1)
  t.is(missedBounds(standby!, { ...good, redundancy_lost_ms: 15_001 }).length, 1)
  t.is(wrongBehaviour(standby!, good).length, 3)
  t.deepEqual(wrongBehaviour(both!, good), ['1 moves, at most 0 allowed'])
})
