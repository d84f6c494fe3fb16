import test from 'ava'
import { cpuClock } from './cpu-clock.ts'

test('the clock skips the time in which a thread got no CPU, but never stands still', (t) => {
  let realMs = 0
  const queued = new Map([['idle', 9000]])
  const now = cpuClock(
    () => realMs,
    () => new Map(queued),
  )
  const after4Seconds = (totalQueuedMs: number): number => {
    realMs += 4000
    queued.set('starting', totalQueuedMs)
    return now()
  }
  t.deepEqual([0, 0, 2500, 6500].map(after4Seconds), [4000, 8000, 9500, 10_500])
})
