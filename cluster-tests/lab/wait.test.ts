import test from 'ava'
import { waitFor } from './wait.ts'

test('waitFor keeps waiting after every falsy value and every string', async (t) => {
  const values = [false, 0, Number.NaN, '', 'not yet', null, undefined, 7]
  t.is(await waitFor('a number', async () => values.shift(), { timeoutMs: 60_000, everyMs: 0 }), 7)
})

test('waitFor fails when a boolean condition stays false', async (t) => {
  await t.throwsAsync(
    waitFor('the condition', () => false, { timeoutMs: 10, everyMs: 1 }),
    { message: 'the condition: not after 10 ms' },
  )
})
