/** Cases that a small real cluster does not reach. */
import test from 'ava'
import type { AlarmView } from '../../../operations/alarms/schemas.ts'
import { assessed, memberOf, poolOf } from '../../../operations/alarms/testing/overview.ts'
import { alarms, cluster, columnOid } from '../mib/objects.ts'
import { textWords, valueTypes, varbindWords } from './agentx.ts'
import { Notifier } from './notifier.ts'
import { alarmIndex, indexOf, Snapshot } from './snapshot.ts'
import { snmpdConfig, sourceFilter } from './snmpd-config.ts'
import { findSnmpd } from './snmpd.ts'

const alarm = { condition: 'member-down', object: 'web/a', severity: 'warning', title: 'Down' } as AlarmView
const plan = {
  settings: { allowedSources: ['127.0.0.1'], community: 'sealed:x' },
  nodeId: 'a',
  address: '127.0.0.1',
  engineId: '00',
}

test('counters keep their upper bits, and text is cut between characters', (t) => {
  t.deepEqual(varbindWords({ oid: [], type: valueTypes.counter64, value: 2 ** 40 + 5 }).slice(-2), [256, 5])
  t.is(textWords(`a${'가'.repeat(100)}`)[0], 253)
})

test('long names have short, distinct indexes', (t) => {
  const [a, b] = ['1', '2'].map((end) => indexOf('m'.repeat(100) + end))
  t.not(a, b)
  t.is(a!.length, 49)
})

test('a walk continues from a row that does not exist', (t) => {
  const snapshot = new Snapshot()
  snapshot.set(alarms, [{ index: alarmIndex(alarm), row: alarm }])
  const after = (id: number) => snapshot.next({ start: [...columnOid(alarms, 0), id], includesStart: false, end: [] })
  t.is(after(11).value, 'member-down')
  t.is(after(65_536).value, 'web/a')
  t.is(snapshot.get(after(11).oid.slice(0, -1)).type, valueTypes.noSuchInstance)
})

test('an alarm is sent once per severity and then cleared, unless it is silenced or minor', (t) => {
  const notifier = new Notifier()
  const sent = (...active: AlarmView[]) =>
    notifier.alarmChanges(active, 'warning').map(([type]) => (type!.value as number[]).at(-1))
  t.deepEqual([sent({ ...alarm, silenced: true }), sent({ ...alarm, severity: 'info' }), sent()], [[], [], []])
  t.deepEqual(
    [sent(alarm), sent(alarm), sent({ ...alarm, severity: 'critical' }), sent(), sent()],
    [[1], [], [1], [2], []],
  )
})

test('a missing snmpd, an unusable secret and an address that the filter cannot match are reported', async (t) => {
  await t.throwsAsync(findSnmpd([import.meta.dirname]), { message: /snmpd is not installed/ })
  for (const clear of [undefined, 'two\nlines', 'a"b'])
    t.throws(() => snmpdConfig(plan, 1, () => clear), { message: /enter it again/ })
  for (const address of ['0.0.0.0', '::', 'host.test'])
    t.throws(() => sourceFilter('t', { ...plan, address }), { message: /snmp\.listen/ })
})

test('the scalars count each cause once, and name the most severe', (t) => {
  const read = (...names: string[]) => {
    const snapshot = new Snapshot()
    const { overview } = assessed({ pools: names.map((name) => poolOf(name, memberOf('a', 'down'))) })
    snapshot.set(cluster, [{ index: '\0', row: { view: overview, alarmCount: 0 } }])
    const positions = ['Findings', 'FirstFinding'].map((wanted) =>
      cluster.columns.findIndex(([name]) => name === wanted),
    )
    return positions.map((at) => snapshot.get([...columnOid(cluster, at), 0]).value)
  }
  t.deepEqual(read(), [0, ''])
  t.regex(read('shop', 'blog').join(), /^1,Server 192.0.2.10:80 is down/)
})
