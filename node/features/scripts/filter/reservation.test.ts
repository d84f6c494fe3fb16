/** The memory for scripts' bodies, shared between clients. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { ClientShares } from '../../../base/fair-queue/client-shares.ts'
import { scriptLimits } from '../limits.ts'
import { Reservation } from './reservation.ts'

test('bug: a client that fills the memory for bodies loses its newest ones to another client', async (t) => {
  const all = new ClientShares<Reservation>()
  const quarter = scriptLimits.bufferedBytes / 4
  const evicted: number[] = []
  const bodies = [1, 1, 1, 1, 1, 2, 2, 2].map(
    (host, i) => new Reservation(all, `192.0.2.${host}`, () => evicted.push(i)),
  )
  t.deepEqual(
    bodies.map((body) => body.grow(quarter)),
    [true, true, true, true, false, true, true, false],
  )
  bodies[2]!.release()
  await nextTurn()
  t.deepEqual(evicted, [3], 'a body that has ended meanwhile is not told')
  for (const body of bodies) body.release()
  t.is(all.total, 0)
})
