import test from 'ava'
import { rehearse } from './warm-up.ts'

test('the rehearsal comes to its end: elected, committed, leased, handed over', (t) => {
  t.true(rehearse())
})
