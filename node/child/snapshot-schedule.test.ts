import test from 'ava'
import { mock } from 'node:test'
import { SnapshotSchedule } from './snapshot-schedule.ts'

test.beforeEach(() => mock.timers.enable({ apis: ['setTimeout'] }))
test.afterEach.always(() => mock.timers.reset())

function afterSnapshot(bytes) {
  const onQuiet = mock.fn()
  const schedule = new SnapshotSchedule(onQuiet)
  schedule.countChunk({ length: bytes })
  return { schedule, requests: () => onQuiet.mock.callCount() }
}

test.serial('a snapshot follows a single change after a pause, and is requested until it is taken', (t) => {
  const { schedule, requests } = afterSnapshot(300_000)
  t.false(schedule.isDue)
  schedule.countRevision(100_000)
  mock.timers.tick(1999)
  t.deepEqual([schedule.isDue, requests()], [false, 0])
  mock.timers.tick(1)
  t.deepEqual([schedule.isDue, requests()], [true, 1])
  mock.timers.tick(2000)
  schedule.begin()
  mock.timers.tick(2000)
  t.deepEqual([schedule.isDue, requests()], [false, 2])
})

test.serial('a burst without a pause is interrupted after 16 changes', (t) => {
  const { schedule } = afterSnapshot(300_000)
  const due = Array.from({ length: 20 }, () => (schedule.countRevision(100_000), schedule.isDue))
  t.is(due.indexOf(true) + 1, 16)
})

test.serial('a small change does not rewrite a million sessions, but a new command level does', (t) => {
  const { schedule } = afterSnapshot(41_000_000)
  for (let at = 0; at < 20; at++) schedule.countRevision(2000)
  t.false(schedule.isDue)
  mock.timers.tick(2000)
  t.false(schedule.isDue)
  schedule.countFormatChange()
  mock.timers.tick(2000)
  t.true(schedule.isDue)
})
