/** The alarm history: recording, merging between nodes, its limit and its file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded } from '../../../messages/message.ts'
import { AlarmHistory, maxHistory } from './history.ts'
import { EntryFile } from './entry-file.ts'
import { alarmOf } from './testing/notices.ts'

const mine = (): boolean => true

test('an occurrence is one entry with its highest severity, also when another node ends it', (t) => {
  const [first, second] = [new AlarmHistory(), new AlarmHistory()]
  first.record({ present: [alarmOf({ sinceEpochMs: 10 })], recent: [], mine }, 20)
  const stale = first.page(0).entries
  second.merge(stale)
  const worse = alarmOf({ sinceEpochMs: 12, severity: 'critical' })
  second.record({ present: [worse], recent: [], mine }, 30)
  second.record({ present: [], recent: [{ ...worse, clearedEpochMs: 40 }], mine }, 50)
  second.merge(stale)
  t.deepEqual(
    second.entries.map((one) => [one.severity, one.sinceEpochMs, one.clearedEpochMs]),
    [['critical', 10, 40]],
  )
  first.record({ present: [alarmOf({ object: 'other' })], recent: [], mine: () => false }, 60)
  t.deepEqual(first.entries, stale, 'a follower records nothing')
})

test('nodes with different entries converge on the newest ones', (t) => {
  const nodes = [new AlarmHistory(), new AlarmHistory()] as const
  for (const [offset, node] of nodes.entries())
    node.merge(Array.from({ length: 800 }, (_, at) => alarmOf({ sinceEpochMs: 2 * at + offset, clearedEpochMs: 5000 })))
  for (let turn = 0; turn < 120 && nodes[0].digest !== nodes[1].digest; turn++) {
    nodes[0].merge(nodes[1].page(turn).entries)
    nodes[1].merge(nodes[0].page(turn).entries)
  }
  t.deepEqual(nodes[0].entries, nodes[1].entries)
  t.deepEqual([nodes[0].entries.length, nodes[0].entries.at(-1)?.sinceEpochMs], [maxHistory, 1600 - maxHistory])
})

test('an entry keeps its code unless that is malformed, and the digest ignores it', (t) => {
  const message = alarmsMessages.diskSpace({ count: 5 })
  const entry = alarmOf(coded('detail', message))
  const [withCode, malformed] = [new AlarmHistory(), new AlarmHistory()]
  withCode.merge([entry])
  malformed.merge([{ ...entry, detailCoded: { ...message, params: { count: null } } }])
  t.deepEqual([withCode.entries[0]?.detailCoded, malformed.entries[0]?.detailCoded], [message, undefined])
  t.is(withCode.digest, malformed.digest)
})

test('entries of an unknown shape are ignored', (t) => {
  const history = new AlarmHistory()
  for (const input of [
    undefined,
    'text',
    [null, 1, { ...alarmOf(), condition: 'future' }, { ...alarmOf(), detail: 1 }],
  ])
    history.merge(input)
  t.deepEqual(history.entries, [])
})

test('the file is read by the same cluster only, and replaced when it is damaged', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-test-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  const start = async (clusterId: string, entries: unknown = []): Promise<number> => {
    const history = new AlarmHistory()
    history.merge(entries)
    await new EntryFile(directory, 'alarm-history.json', history, (_level, text) => t.fail(text)).sync(clusterId)
    return history.entries.length
  }
  writeFileSync(join(directory, 'alarm-history.json'), '{"cut')
  t.is(await start('c1', [alarmOf()]), 1)
  t.is(await start('c1', [alarmOf({ object: 'other' })]), 2)
  t.deepEqual([await start('c1'), await start('c2')], [2, 0])
})

test('bug: a fault that ended before all nodes restarted keeps its end, unless it had returned', (t) => {
  const endAfterRestart = (...ends: (number | undefined)[]) => {
    const [leader, follower, restarted] = [new AlarmHistory(), new AlarmHistory(), new AlarmHistory()]
    const pages = [undefined, ...ends].map((endedEpochMs) => {
      leader.record({ present: [alarmOf({ sinceEpochMs: 10, endedEpochMs })], recent: [], mine }, 0)
      return leader.page(0).entries
    })
    for (const page of pages.toReversed()) follower.merge(page)
    t.is(follower.digest, leader.digest)
    restarted.merge(JSON.parse(JSON.stringify(follower.entries)))
    restarted.record({ present: [], recent: [], mine }, 900)
    return restarted.entries[0].clearedEpochMs
  }
  t.deepEqual([endAfterRestart(26), endAfterRestart(26, undefined), endAfterRestart(26, undefined, 40)], [26, 900, 40])
})
