import test from 'ava'
import { Liveness, readiness, StatusReports } from './readiness.ts'
import { aliveEveryMs } from '../../base/ipc/link.ts'

/** How long the child may stay silent before it is killed. */
function patience(liveness: Liveness, otherCanServe: boolean): number {
  for (let turn = 1; turn < 10_000; turn++) if (liveness.turn(otherCanServe) !== '') return turn * aliveEveryMs
  return Infinity
}

test('a child that stalls for half a second is not even suspected', (t) => {
  const liveness = new Liveness()
  liveness.started()
  liveness.spoke()
  liveness.cameUp()
  // The worst case: a tick right after a liveness message, and a stall right before the next one is due.
  for (let ms = 1; ms < aliveEveryMs + 500; ms += aliveEveryMs) {
    t.is(liveness.turn(true), '')
    t.false(liveness.suspect, `after ${ms} ms`)
  }
})

test('a hanging child is ended after 3 s when another node can serve, after 10 s when none can', (t) => {
  const liveness = new Liveness()
  liveness.started()
  liveness.spoke()
  liveness.cameUp()
  t.is(patience(liveness, true), 3000)
  liveness.spoke()
  t.is(patience(liveness, false), 10_000)
})

test('a hanging child is suspect before it is ended, so that nobody hands over to it', (t) => {
  const liveness = new Liveness()
  liveness.started()
  liveness.spoke()
  liveness.cameUp()
  let ended = ''
  while (!liveness.suspect && ended === '') ended = liveness.turn(true)
  t.is(ended, '')
  liveness.spoke()
  t.false(liveness.suspect)
})

test('a child that never sends a liveness message is killed', (t) => {
  const liveness = new Liveness()
  liveness.started()
  t.is(patience(liveness, true), 120_000)
})

test('the start timeout applies until the child has finished starting', (t) => {
  const liveness = new Liveness()
  liveness.started()
  liveness.spoke()
  t.is(patience(liveness, true), 120_000)
  liveness.spoke()
  liveness.cameUp()
  t.is(patience(liveness, true), 3000)
})

test('the start timeout grows, so that a very slow machine eventually starts', (t) => {
  const liveness = new Liveness()
  const start = (): number => {
    liveness.started()
    return patience(liveness, true)
  }
  t.deepEqual([start(), start(), start(), start(), start()], [120_000, 240_000, 240_000, 240_000, 240_000])
  liveness.started()
  liveness.spoke()
  liveness.cameUp()
  t.is(start(), 120_000)
})

test('a status report expires', (t) => {
  const reports = new StatusReports(2000)
  reports.heard('b', readiness.ready, 0)
  t.is(reports.best(['b'], 2000), 'b')
  t.is(reports.best(['b'], 2001), undefined)
})

test('a degraded or cut-off node can take over from one that cannot serve', (t) => {
  const reports = new StatusReports(2000)
  for (const status of [readiness.degraded, readiness.cutOff]) {
    reports.heard('b', status, 0)
    t.is(reports.best(['b'], 0), 'b')
  }
})

test('an invalid status report is ignored', (t) => {
  const reports = new StatusReports(2000)
  reports.heard('b', readiness.ready, 0)
  reports.heard('b', 77, 0)
  reports.heard('b', undefined, 0)
  t.is(reports.of('b', 0), readiness.ready)
})

test('the preferred node takes over only if its own report shows it ready', (t) => {
  const reports = new StatusReports(2000)
  t.regex(reports.preferredObstacle('a', 0), /not fit/)
  reports.heard('a', readiness.ready, 0)
  t.is(reports.preferredObstacle('a', 2000), '')
  t.regex(reports.preferredObstacle('a', 2001), /not fit/)
  reports.heard('a', readiness.ready, 4000, true)
  t.regex(reports.preferredObstacle('a', 4000), /an operator has handed over from a/)
  t.is(reports.best(['a'], 4000), 'a', 'it takes over when it is needed')
})

test('a child that waits for a stalled disk is suspect, and gets the full timeout afterwards', (t) => {
  const liveness = new Liveness()
  liveness.started()
  liveness.spoke()
  liveness.cameUp()
  for (let turn = 0; turn < 1000; turn++) liveness.excuse()
  t.true(liveness.suspect)
  t.is(patience(liveness, true), 2000)
})

test('bug: a child that waits for a CPU stays ready, and a frozen one is still killed after 3 s', (t) => {
  const thread = { isRunnable: true, cpuMs: 0, queuedMs: 0 }
  const liveness = new Liveness()
  liveness.started(() => [{ ...thread }])
  liveness.spoke()
  liveness.cameUp()
  for (let turn = 0; turn < 100; turn++, thread.cpuMs += 5) t.is(liveness.turn(true), '')
  t.false(liveness.suspect)
  liveness.spoke()
  thread.isRunnable = false
  t.is(patience(liveness, true), 3000)
})

/** A child whose main thread always wants to run, and gets this share of a core. */
function runningOn(cores: number): Liveness {
  let cpuMs = 0
  const liveness = new Liveness()
  liveness.started(() => [{ isRunnable: true, cpuMs: (cpuMs += cores * aliveEveryMs), queuedMs: 0 }])
  liveness.spoke()
  liveness.cameUp()
  return liveness
}

test('bug: a child that spins on a tenth of a core is ended after 12 s when another node can serve', (t) => {
  t.is(patience(runningOn(0.1), true), 12_000)
  t.true(patience(runningOn(0.1), false) > 90_000)
})

test('a child on a small share of a core survives repeated work of 900 ms of CPU time', (t) => {
  const liveness = runningOn(0.04)
  for (let turn = 1; turn <= 270; turn++) {
    t.is(liveness.turn(true), '')
    if (turn % 90 === 0) liveness.spoke()
  }
})
