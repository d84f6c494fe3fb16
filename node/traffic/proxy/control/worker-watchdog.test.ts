import test from 'ava'
import { WorkerWatchdog } from './worker-watchdog.ts'

function findings(isServing, turnsAt) {
  const watchdog = Object.assign(new WorkerWatchdog(), { isServing })
  return Array.from({ length: 200 }, (_, second) => [second, watchdog.check(turnsAt(second))])
    .filter(([, one]) => one)
    .join(' ')
}

test('a worker without progress hangs after 4 s, and is stuck if it has not ended 5 s later', (t) => {
  t.is(
    findings(true, () => 7),
    '4,hangs 9,stuck',
  )
})

test('a worker that is still starting gets half a minute to load, and two minutes to end', (t) => {
  t.is(
    findings(false, () => 0),
    '30,hangs 150,stuck',
  )
})

test('a slow worker that makes progress is left alone', (t) => {
  t.is(
    findings(true, (second) => Math.floor(second / 4)),
    '',
  )
})

test('a serving worker is silent from the first check without progress until it makes some', (t) => {
  const watchdog = Object.assign(new WorkerWatchdog(), { isServing: true })
  const silent = [1, 2, 2, 2, 3].map((turns) => (watchdog.check(turns), watchdog.isSilent))
  t.deepEqual(silent, [false, false, true, true, false])
})
