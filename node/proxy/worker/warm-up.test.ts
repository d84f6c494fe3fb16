/** What a worker plays at its start goes through the whole proxy. */
import test from 'ava'
import { rehearse } from './warm-up.ts'
import { rehearsalTable } from '../control/warm-up-table.ts'

test('every request of the rehearsal is answered by its member, twice at the same time', async (t) => {
  const began = performance.now()
  t.deepEqual(await Promise.all([rehearse(rehearsalTable(), 'auto'), rehearse(rehearsalTable(), 'auto')]), [30, 30])
  t.log(`${Math.round(performance.now() - began)} ms`)
  const again = performance.now()
  t.is(await rehearse(rehearsalTable(), 'auto'), 30)
  t.log(`${Math.round(performance.now() - again)} ms once it is warm`)
})
