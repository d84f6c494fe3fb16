/** Reading drills from the audit log, with the same result on every node. */
import test from 'ava'
import type { DrillReport } from '../../api/contract/types.ts'
import { entryDetail, withoutJson } from '../../state/audit-content.ts'
import type { AuditEntry } from '../../state/types.ts'
import { began, DrillRecord, ended, longestMs, strike } from './record.ts'

class Log {
  readonly entries: AuditEntry[] = []
  get auditTotal(): number {
    return this.entries.length
  }
  auditSince(after: number, limit: number, actions: RegExp): AuditEntry[] {
    return this.entries.filter(({ index, action }) => index > after && actions.test(action)).slice(0, limit)
  }
  add(action: string, content: object, atEpochMs = 0): void {
    this.entries.push({
      index: this.entries.length + 1,
      atEpochMs,
      actor: { name: 'anna', from: '', node: 'n1' },
      action,
      detail: entryDetail('some words', content),
      revision: null,
    })
  }
}
const begin = (id: string): object => ({ id, drill: 'hand-over', vip: 'v', holder: 'n1', observer: 'n2', listener: {} })
const report = (id: string): object => ({ report: { id, drill: 'hand-over' } as DrillReport, signature: 's' })

test('the start, fault and report of a drill are read from the audit log', (t) => {
  const [log, record] = [new Log(), new DrillRecord()]
  log.add(began, begin('a'), 1000)
  t.deepEqual(
    record.follow(log).map(({ type }) => type),
    ['began'],
  )
  t.is(record.running(1000)?.by, 'anna')
  t.is(record.running(1000)?.struckEpochMs, null)
  log.add(strike, { id: 'a' }, 3000)
  t.deepEqual(
    record.follow(log).map(({ type }) => type),
    ['strike'],
  )
  t.is(record.running(3000)?.struckEpochMs, 3000)
  log.add(ended, report('a'), 9000)
  record.follow(log)
  t.is(record.running(9000), undefined)
  t.is(record.reports[0]?.report.id, 'a')
  t.deepEqual(record.follow(log), [])
})

test('of two drills started at once, only the first runs', (t) => {
  const [log, record] = [new Log(), new DrillRecord()]
  log.add(began, begin('a'), 1000)
  log.add(began, begin('b'), 1001)
  log.add(strike, { id: 'b' }, 2000)
  t.deepEqual(
    record.follow(log).map(({ type }) => type),
    ['began'],
  )
  t.is(record.running(2000)?.id, 'a')
})

test('a drill whose observer has died expires', (t) => {
  const [log, record] = [new Log(), new DrillRecord()]
  log.add(began, begin('a'), 0)
  record.follow(log)
  t.is(record.running(longestMs), undefined)
  log.add(began, begin('b'), longestMs)
  record.follow(log)
  t.is(record.running(longestMs)?.id, 'b')
})

test('truncated and unrelated entries are skipped, and the newest 50 reports are retained', (t) => {
  const [log, record] = [new Log(), new DrillRecord()]
  log.add('config.apply', {})
  log.entries.push({ ...log.entries[0]!, index: 2, action: ended, detail: 'words\n{"report":{"id":"x' })
  for (let i = 0; i < 60; i++) log.add(ended, report(String(i)))
  record.follow(log)
  t.is(record.reports.length, 50)
  t.is(record.reports[0]?.report.id, '59')
})

test("a drill's audit entry is displayed without its data", (t) => {
  const log = new Log()
  log.add(ended, report('a'))
  log.add('config.apply', {})
  t.is(withoutJson(log.entries[0]!).detail, 'some words')
  t.is(withoutJson(log.entries[1]!).detail, 'some words\n{}')
})
