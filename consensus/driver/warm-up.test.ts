import test from 'ava'
import { warmUp } from './warm-up.ts'

test('the rehearsal comes to its end: elected, committed, leased, handed over', (t) => {
  t.true(warmUp())
})
