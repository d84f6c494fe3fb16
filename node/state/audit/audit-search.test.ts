import test from 'ava'
import * as fc from 'fast-check'
import { AuditLog } from './audit-log.ts'
import { csvLine, searchAudit, type AuditFilter } from './audit-search.ts'
import type { AuditEntry } from '../types.ts'

const entry = (index: number, more: Partial<AuditEntry> = {}): AuditEntry => ({
  index,
  atEpochMs: 1000 * index,
  actor: { name: 'kim', from: '192.0.2.7', node: 'n1' },
  action: 'config.apply',
  detail: 'pool web: member b added',
  revision: index,
  ...more,
})
const logOf = (entries: readonly AuditEntry[]) => {
  const log = new AuditLog()
  for (const one of entries) log.add(one)
  return { auditTotal: log.total, audit: (before: number | undefined, limit: number) => log.page(before, limit) }
}
const found = (log: ReturnType<typeof logOf>, filter: AuditFilter, before?: number) =>
  [...searchAudit(log, filter, before)].flat().map(({ index }) => index)

test('audit entries are filtered by user, action prefix, time, and words in any order and case', (t) => {
  const log = logOf([
    entry(1),
    entry(2, { actor: { name: 'lee', from: '', node: 'n2' } }),
    entry(3, { action: 'config.rollback', detail: 'back to revision 1' }),
    entry(4, { action: 'configure', detail: 'another' }),
    entry(5, { action: 'alarm.silence', detail: 'member-down of web\n{"id":"hidden"}' }),
  ])
  t.deepEqual(found(log, {}), [5, 4, 3, 2, 1])
  t.deepEqual(found(log, { who: 'lee' }), [2])
  t.deepEqual(found(log, { action: 'config' }), [3, 2, 1])
  t.deepEqual(found(log, { action: 'config.apply', text: 'ADDED web 192.0.2' }), [1])
  t.deepEqual(found(log, { text: 'hidden' }), [], 'only what people are shown')
  t.deepEqual(found(log, { since: 2000, until: 4000 }), [3, 2])
  t.deepEqual(found(log, { since: 2000 }, 3), [2])
})

test('a paged audit search neither skips nor repeats entries', async (t) => {
  const log = logOf(Array.from({ length: 2500 }, (_, at) => entry(at + 1, { detail: `entry ${at + 1}` })))
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3000 }), fc.integer({ min: 0, max: 9 }), (before, digit) => {
      const expected = Array.from({ length: 2500 }, (_, at) => 2500 - at).filter(
        (index) => index < before && String(index).includes(String(digit)),
      )
      return (
        found(log, { text: String(digit), since: 0 }, before)
          .filter((index) => String(index).includes(String(digit)))
          .join() === expected.join()
      )
    }),
    { numRuns: 30 },
  )
  t.pass()
})

test('CSV export quotes cells and neutralizes spreadsheet formulas', (t) => {
  const line = csvLine(
    entry(7, {
      atEpochMs: 0,
      detail: 'say "hi",\nthen go',
      revision: null,
      actor: { name: '=cmd()', from: '', node: 'n1' },
    }),
  )
  t.is(line, `1970-01-01T00:00:00.000Z,'=cmd(),,n1,config.apply,"say ""hi"",\nthen go",,7\r\n`)
})
