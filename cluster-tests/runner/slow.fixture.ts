/** Run by `host.system.test.ts`. */
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'

test('it asserts twice within its timeout', async (t) => {
  t.timeout(600_000)
  for (let i = 0; i < 2; i++) t.is(await delay(600, i), i)
  t.timeout(700_000)
  // Like long synchronous work, this never returns to the event loop.
  process.kill(process.pid, 'SIGKILL')
})
