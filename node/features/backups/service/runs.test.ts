/** When backups run, and which files retention deletes. */
import test from 'ava'
import { expiredFiles } from '../../../operations/backup/retention.ts'
import { nextAttempt, noRun, type Run, timeAfter } from './runs.ts'
import { prefixOf } from './store.ts'

const at = (dayAndTime: string): number => Date.parse(`2026-11-${dayAndTime}Z`)
const done: Run = {
  ...noRun,
  state: 'succeeded',
  digest: 'a',
  attempts: 1,
  startEpochMs: at('24T02:00'),
  endEpochMs: at('24T02:01'),
}

test('periods count from the time of day, and a week ends on Sunday', (t) => {
  t.is(timeAfter({ every: '6h', atUtc: '17:30' }, at('24T02:00')), at('24T05:30'))
  t.is(timeAfter({ every: '168h', atUtc: '3:05' }, at('24T02:00')), at('29T03:05'))
})

const cases: Record<string, readonly [change: Partial<Run>, now: string, due: string, isNew: boolean]> = {
  'a new leader whose clock is behind does not repeat a run': [{}, '24T01:59', '25T02:00', true],
  'a record from the far future does not stop backups': [{}, '01T12:00', '01T12:00', true],
  'a missed run is overdue': [{}, '28T12:00', '25T02:00', true],
  'changed settings run at once': [{ digest: 'b' }, '24T12:00', '24T12:00', true],
  'an interrupted run is resumed at once': [{ state: 'running' }, '24T02:02', '24T02:02', false],
  'the third failure is retried after 4 minutes': [{ state: 'failed', attempts: 3 }, '24T02:02', '24T02:05', false],
  'retries are at most an hour apart': [{ state: 'failed', attempts: 20 }, '24T02:02', '24T03:01', false],
  'the next scheduled run replaces a failed one': [{ state: 'failed' }, '25T02:02', '25T02:00', true],
}
for (const [title, [change, now, due, isNew]] of Object.entries(cases)) {
  test(title, (t) => {
    t.deepEqual(nextAttempt({ name: 'n', passphrase: '' }, 'a', { ...done, ...change }, at(now)), {
      dueEpochMs: at(due),
      isNew,
    })
  })
}

test('retention deletes only old files of this cluster and schedule, and never the one just stored', (t) => {
  const prefix = prefixOf('6f2c1b34aa', 'daily')
  const file = (day: number, start = prefix): string => `${start}2026-11-0${day}T020000Z.backup`
  const foreign = [
    file(1, prefixOf('6f2c1b34aa', 'daily-2')),
    file(1, prefixOf('00000000', 'daily')),
    file(1, 'haechi-6f2c1b34-'),
    `${file(1)}.keep`,
    `${prefix}old/${file(1)}`,
  ]
  const partial = `${file(9)}.0a1b2c3d.part`
  const names = [...foreign, file(3), file(1), file(2), partial]
  t.deepEqual(expiredFiles(names, prefix, file(3), 2), [file(1), partial])
  t.deepEqual(expiredFiles(names, prefix, file(1), 1), [file(3), file(2), partial])
})

test("a schedule's files are named after its cluster, so clusters can share a destination", (t) => {
  t.is(prefixOf('6f2c1b34-5a0e', 'daily'), 'haechi-6f2c1b34_daily_')
})
