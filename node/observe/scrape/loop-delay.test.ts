import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { LoopDelay } from './loop-delay.ts'
import { until } from '../../../testing/until.ts'

test('a stall between two ticks of one turn is measured, and kept for a minute', async (t) => {
  const delay = new LoopDelay(5)
  // Each turn takes a sample.
  for (let turn = 0; turn < 3; turn++) await sleep(10)
  delay.tick(0)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
  delay.tick(0)
  await until('the stall is measured', () => delay.recentMs >= 290)
  await until('it is no longer recent', () => {
    delay.tick(1000)
    return delay.recentMs < 290
  })
  delay.tick(61_000)
  t.true(delay.longestMs >= 290)
  delay.tick(61_001)
  t.true(delay.longestMs < 290)
})
