import test from 'ava'
import { cpuClock, stolenMs } from './cpu-clock.ts'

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

test('the time that a hypervisor took is the average steal time of the cores', (t) => {
  const stat = [
    'cpu  8053 1 3012 22854 275 2 95 400 3 4',
    'cpu0 3625 1 1247 12176 71 1 24 100 1 2',
    'cpu1 4428 0 1765 10677 204 1 70 300 2 2',
    'ctxt 123456',
  ].join('\n')
  t.deepEqual([stolenMs(stat), stolenMs('')], [2000, 0])
})
