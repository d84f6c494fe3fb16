/** Message sizes, full queues, and the positions in the audit log. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { until } from '../../../../testing/until.ts'
import { RecordStore } from '../../../state/records.ts'
import { withDefaults } from '../values.ts'
import { AuditFeed } from './audit-feed.ts'
import { accessBatch, auditMessagesOf, messagesOf, systemBatch } from './format.ts'
import { Sender } from './sender.ts'

const collector = withDefaults({ name: 'a', host: '127.0.0.1', maxMessageBytes: 1024, systemLevel: 'warn' })
const entry = (index: number, detail = '') => ({
  index,
  atEpochMs: 0,
  actor: { name: 'kim', from: '', node: 'n1' },
  action: 'a',
  revision: null,
  detail,
})
const decoded = (message: string): string => Buffer.from(message, 'latin1').toString()

test('a long line keeps its level and time, and is cut between characters', (t) => {
  for (const padding of ['', 'a', 'aa']) {
    const line = `{"level":"error","time":"2026-01-02T03:04:05.006Z","msg":"${padding}${'가'.repeat(999)}"}`
    const [message] = messagesOf(systemBatch(line, 0), 'n1', collector)
    t.true(message.length <= 1024)
    t.regex(decoded(message), /^<131>1 2026-01-02T03:04:05.006Z n1 haechi - system - \{.*가$/)
  }
})

test('a long audit entry is split into single lines of JSON that lose nothing', (t) => {
  const detail = '"가"\n😀'.repeat(500)
  const messages = auditMessagesOf(entry(1, detail), collector)
  t.true(messages.every((message) => message.length <= 1024 && !message.includes('\n')))
  t.is(messages.map((message) => JSON.parse(decoded(message.slice(message.indexOf('{')))).detail).join(''), detail)
})

test('a full access queue drops and counts lines, and leaves room for the system log', async (t) => {
  const server = createServer((socket) => socket.resume())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const sender = new Sender('n1', { ...collector, port: server.address().port, tls: {}, missing: undefined })
  t.teardown(() => sender.stop().then(() => server.close()))
  const batch = accessBatch(Buffer.from(`${'a'.repeat(100_000)}\n`.repeat(10)), 0)
  for (let i = 0; i < 20; i++) sender.add(batch)
  for (const level of ['info', 'warn']) sender.add(systemBatch(`{"level":"${level}","time":"2026"}`, 0))
  await until(() => sender.status().access.waiting === 0)
  t.like(sender.status(), { isDropping: true, access: { sent: 160, dropped: 40 }, system: { sent: 1, dropped: 0 } })
})

test('the next leader continues after the last confirmed entry, and counts entries that have expired', async (t) => {
  const records = new RecordStore()
  let kept = [5, 6]
  const state = {
    document: { syslog: { collectors: [collector] } },
    auditTotal: 6,
    auditSince: (after) => kept.filter((index) => index > after).map((index) => entry(index)),
    auditCountSince: (after) => state.auditSince(after).length,
    records: () => records,
  }
  const cluster = { state: () => state, isLeader: () => true, submit: async ({ writes }) => records.write(writes, 1) }
  const lead = async (result: string) => {
    const sent: number[] = []
    const deliver = async (_name, entries) => {
      sent.push(...entries.map(({ index }) => index))
      return result
    }
    const feed = new AuditFeed(cluster, { isConnected: () => true, deliver })
    for (const nowMs of [0, 1000]) await nextTurn(feed.tick(nowMs))
    return [sent, feed.status('a')?.counts]
  }
  t.deepEqual(await lead('reset'), [[5, 6, 5, 6], { sent: 0, waiting: 2, dropped: 0 }])
  t.deepEqual(await lead(''), [[5, 6], { sent: 2, waiting: 0, dropped: 0 }])
  t.deepEqual(await lead(''), [[], { sent: 0, waiting: 0, dropped: 0 }])
  kept = [(state.auditTotal = 10)]
  t.deepEqual(await lead(''), [[10], { sent: 1, waiting: 0, dropped: 3 }])
  state.document.syslog.collectors = []
  await lead('')
  t.is(records.entries.size, 0)
})
