import test from 'ava'
import { WorkerWatchdog } from './worker-watchdog.ts'

const blocked = () => [{ isRunnable: false, cpuMs: 0, queuedMs: 0 }]

function running(cpuMsPerSecond) {
  let cpuMs = 0
  return () => [{ isRunnable: true, cpuMs: (cpuMs += cpuMsPerSecond), queuedMs: 0 }]
}

function findings(isServing, turnsAt, thread = blocked, workAt = (_second) => 0) {
  const watchdog = Object.assign(new WorkerWatchdog(thread), { isServing })
  return Array.from({ length: 200 }, (_, second) => [second, watchdog.check(turnsAt(second), workAt(second))])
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
  const watchdog = Object.assign(new WorkerWatchdog(blocked), { isServing: true })
  const silent = [1, 2, 2, 2, 3].map((turns) => (watchdog.check(turns, 0), watchdog.isSilent))
  t.deepEqual(silent, [false, false, true, true, false])
})

const never = () => 0
const every = (seconds) => (second) => Math.floor(second / seconds)

test('bug: a worker that serves clients during a turn of 20 s is left alone', (t) => {
  t.is(findings(true, every(20), running(1000), every(1)), '')
})

test('a worker that counts work in an endless loop hangs after half a minute', (t) => {
  t.is(findings(true, never, running(1000), every(1)), '31,hangs 36,stuck')
})

test('bug: a worker that waits for a CPU is left alone, also while it starts', (t) => {
  t.is(findings(true, every(20), running(10)), '')
  t.is(findings(true, every(8), running(100)), '')
  t.is(findings(false, never, running(100)), '')
})

test('a worker that spins is ended within 15 s, also on a tenth of a core', (t) => {
  t.is(findings(true, never, running(1000)), '5,hangs 10,stuck')
  t.is(findings(true, never, running(100)), '9,hangs 14,stuck')
})

test('bug: a worker that gets no CPU for its exit does not end the process', (t) => {
  let readings = 0
  const thread = () => (readings++ < 4 ? blocked() : running(0)())
  t.is(findings(true, never, thread), '4,hangs')
})
