import test from 'ava'
import { RecordStore } from '../../../../state/records.ts'
import { banRecord, StoredBans } from './stored.ts'
import { BanTable } from './table.ts'

const ban = { listener: 'web', client: '192.0.2.1', node: 'n2' }

function start() {
  const [records, table] = [new RecordStore(), new BanTable('n1')]
  const cluster = {
    state: () => ({ records: () => records }),
    isCurrent: () => true,
    isLeader: () => true,
    submit: async ({ writes }) => ({ ok: true, outcome: records.write(writes, records.changes + 1) }),
  }
  return { records, table, cluster, stored: new StoredBans(cluster, table) }
}

test('a stored ban is enforced once the node has read its log, and is lifted with its record', async (t) => {
  const { stored, table, cluster } = start()
  await stored.write([banRecord(ban, 3600_000), banRecord({ ...ban, client: 'no-address' }, 3600_000)])
  t.deepEqual(new StoredBans({ ...cluster, isCurrent: () => false }, table).load(), [])
  t.like(stored.load(), [{ ...ban, reason: 'manual' }])
  t.is(table.entries.size, 1)
  await stored.write([banRecord(ban, 0)])
  stored.load()
  t.false(table.isBanned(ban, performance.now()))
})

test('an expired ban does not return, and its record is removed', async (t) => {
  const { stored, records } = start()
  await stored.write([{ key: 'web 192.0.2.1', value: '{"durationMs":60000,"untilEpochMs":1}' }])
  t.deepEqual(stored.load(), [])
  await stored.sweep()
  t.is(records.entries.size, 0)
})
