import test from 'ava'
import { AbsentWorkers } from './absent-workers.ts'

test('a dead worker is reported only if it is not replaced promptly', (t) => {
  const absent = new AbsentWorkers(4)
  absent.ended(2, 1000)
  t.is(absent.problem(1500), undefined)
  absent.serves(2)
  t.is(absent.problem(9000), undefined)
  absent.ended(2, 10_000)
  // The replacement dies too, which does not restart the timer.
  absent.ended(2, 11_500)
  t.is(absent.problem(12_000)?.text, '1 of 4 proxy workers has not restarted')
  absent.serves(2)
  t.is(absent.problem(12_000), undefined)
})

test('the loss of the last worker is reported at once', (t) => {
  const absent = new AbsentWorkers(2)
  absent.ended(0, 0)
  t.is(absent.problem(0), undefined)
  absent.ended(1, 0)
  t.is(absent.problem(0)?.text, 'no proxy worker is running')
  absent.serves(0)
  t.is(absent.problem(0), undefined)
})

test('a hung worker is reported at once, and until its replacement serves', (t) => {
  const absent = new AbsentWorkers(2)
  absent.hangs(1)
  absent.ended(1, 0)
  t.is(absent.problem(0)?.text, '1 of 2 proxy workers has not restarted')
  absent.serves(1)
  t.is(absent.problem(0), undefined)
})
