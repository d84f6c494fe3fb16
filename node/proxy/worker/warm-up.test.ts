/** What a worker plays at its start goes through the whole proxy. */
import test from 'ava'
import { warmUp } from './warm-up.ts'
import { warmUpTable } from '../control/warm-up-table.ts'

test('every request of the rehearsal is answered by its member, twice at the same time', async (t) => {
  const began = performance.now()
  t.deepEqual(await Promise.all([warmUp(warmUpTable(), 'auto'), warmUp(warmUpTable(), 'auto')]), [30, 30])
  t.log(`${Math.round(performance.now() - began)} ms`)
  const again = performance.now()
  t.is(await warmUp(warmUpTable(), 'auto'), 30)
  t.log(`${Math.round(performance.now() - again)} ms once it is warm`)
})
