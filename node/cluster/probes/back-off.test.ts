import test from 'ava'
import { BackOff } from './back-off.ts'

const sentIn = (backOff: BackOff, rounds: number, isAwaited = false): number =>
  Array.from({ length: rounds }, () => backOff.isDue(isAwaited)).filter(Boolean).length

test('a probe that has never returned slows down to one an hour, and one that has returned never does', (t) => {
  const backOff = new BackOff()
  t.deepEqual(
    [20, 4092, 36_000].map((rounds) => sentIn(backOff, rounds)),
    [20, 10, 10],
  )
  backOff.hasReturned = true
  t.deepEqual([sentIn(backOff, 100), backOff.isPaused], [100, false])
})

test('a paused probe resumes when it works on another node, and counts after five new failures', (t) => {
  const backOff = new BackOff()
  sentIn(backOff, 100)
  t.deepEqual([sentIn(backOff, 5, true), backOff.isPaused], [5, true])
  t.deepEqual([sentIn(backOff, 1, true), backOff.isPaused], [1, false])
})
