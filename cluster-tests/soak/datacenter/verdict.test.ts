import test from 'ava'
import { greenTimeOf, isExcused, isFlat, outageOf, quartersOf } from './verdict.ts'

const powerOff = { name: 'power-off', beginMs: 10_000, endMs: 30_000, outageMs: 1500, detectionMs: 1500 }
const handOver = { ...powerOff, outageMs: 0 }
const anomaly = (kind, sentMs, more = {}) => ({ kind, sentMs, doneMs: sentMs + 100, detail: '', ...more })

test('a request may fail only if it overlaps the stated time of a fault', (t) => {
  const excused = [9800, 9950, 11_500, 11_501].map((sentMs) => isExcused(anomaly('failed', sentMs), [powerOff]))
  t.deepEqual(excused, [false, true, true, false])
  t.false(isExcused(anomaly('failed', 9950), [handOver]))
})

test('no fault excuses a wrong body or an open guard', (t) => {
  for (const kind of ['wrong-body', 'open-guard']) t.false(isExcused(anomaly(kind, 10_100), [powerOff]))
})

test('a visitor may change its member only if that member stopped, or its entry was too new to be replicated', (t) => {
  const moved = (name, sinceMs, lastMs) => anomaly('wrong-member', 12_000, { before: { name, sinceMs, lastMs } })
  const memberDeath = { ...handOver, lostHost: 'backend1' }
  t.true(isExcused(moved('backend1-8100', 0, 9000), [memberDeath]))
  t.false(isExcused(moved('backend2-8100', 0, 9000), [memberDeath]))
  t.true(isExcused(moved('backend2-8100', 9900, 9900), [powerOff]))
  t.false(isExcused(moved('backend2-8100', 9000, 9000), [powerOff]))
  t.false(isExcused(moved('backend2-8100', 0, 9900), [powerOff]))
})

test('green time ends with the last green status that a failing request followed', (t) => {
  const failures = [anomaly('failed', 10_200), anomaly('failed', 14_000), anomaly('failed', 31_000)]
  t.is(outageOf(powerOff, failures), 4000)
  t.is(greenTimeOf(powerOff, failures, [9000, 10_500, 12_500, 14_500]), 2500)
  t.is(greenTimeOf(powerOff, [], [9000, 10_500]), 0)
})

test('memory may grow during the warm-up, but not afterwards', (t) => {
  t.deepEqual(quartersOf([1, 2, 900, 4, 5, 6, 7, 8, 9, 10, 11, 12]), [2, 5, 8, 11])
  t.true(isFlat([100, 300, 320, 310]))
  t.false(isFlat([100, 300, 320, 340]))
})
