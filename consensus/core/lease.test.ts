/** The send times of heartbeats. Leases in whole clusters are tested in `../scenarios/lease.test.ts`. */
import test from 'ava'
import { HeartbeatClock } from './lease.ts'

/** Heartbeat `n` is sent at `10 * n`. */
function clockAfter(heartbeats: number): HeartbeatClock {
  const clock = new HeartbeatClock()
  for (let sequence = 1; sequence <= heartbeats; sequence++) clock.sent(10 * sequence)
  return clock
}

test('a heartbeat older than the last 256 has no send time, because its slot holds a later one', (t) => {
  t.is(clockAfter(256).sentAt(1), 10)
  t.is(clockAfter(257).sentAt(1), undefined)
  const clock = clockAfter(1000)
  for (let sequence = 1; sequence <= 1000; sequence++)
    t.is(clock.sentAt(sequence), sequence > 744 ? 10 * sequence : undefined, `heartbeat ${sequence}`)
})

test('a heartbeat that was never sent has no send time', (t) => {
  for (const sequence of [-1, 0, 4, 259]) t.is(clockAfter(3).sentAt(sequence), undefined, `heartbeat ${sequence}`)
})
