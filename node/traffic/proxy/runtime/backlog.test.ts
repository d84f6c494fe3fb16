import test from 'ava'
import { Backlog } from './backlog.ts'

test('a worker is behind from a long, busy turn until a second after its queue has drained', (t) => {
  let usedMs = 0
  const backlog = new Backlog(() => usedMs)
  const at = (nowMs, cpuMs, waits = false) => {
    usedMs = cpuMs
    return backlog.update(nowMs, { hasWaitedSince: () => waits })
  }
  t.deepEqual([at(1000, 500), at(1100, 600), at(2000, 610)], [false, false, false])
  t.deepEqual([at(2300, 900), at(4000, 900, true), at(4900, 900), at(5000, 900)], [true, true, true, false])
})
