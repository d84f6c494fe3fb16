import test from 'ava'
import { backoff } from './backoff.ts'

test('the delay doubles up to its maximum, and stays a number after any count of failures', (t) => {
  t.deepEqual(
    [0, 1, 2, 3, 5000].map((doublings) => backoff(100, doublings, 500)),
    [100, 200, 400, 500, 500],
  )
  t.is(backoff(0, 5000, 500), 0)
})
