import test from 'ava'
import { AlarmHistory } from '../../operations/alarms/history.ts'
import { alarmOf } from '../../operations/alarms/testing/notices.ts'
import { assessed, memberOf, poolOf } from '../../operations/alarms/testing/overview.ts'
import { allFindingsText } from '../../cli/core/findings-text.ts'
import { alarmObject } from './member-state.ts'
import { findingsView } from './views.ts'

const viewOf = (...members) => findingsView(assessed({ pools: [poolOf('shop', ...members)] }), {})
const down = memberOf('server-1', 'down', 'refused')

test('a finding names a member with its address, and keeps its object', (t) => {
  t.like(viewOf(down, memberOf('server-2')).findings[0], {
    object: 'shop/server-1',
    cause: 'Member shop/server-1 (192.0.2.10:80) is down: refused',
  })
})

test('the finding of an empty pool lists the addresses of its servers', (t) => {
  t.regex(allFindingsText({}, viewOf(down)), /Pool shop has no healthy members.*\n +Servers: 192\.0\.2\.10:80$/m)
})

test('only a member gets an address, and not twice', (t) => {
  const affects = { servers: ['10.0.0.1:80'] }
  t.is(alarmObject({ condition: 'pool-empty', object: 'shop', affects }), 'shop')
  t.is(alarmObject({ condition: 'member-down', object: 'shop/10.0.0.1:80', affects }), 'shop/10.0.0.1:80')
})

test('the alarm history keeps the address, and has the digest of a node that drops it', (t) => {
  const [history, older] = [new AlarmHistory(), new AlarmHistory()]
  const alarm = alarmOf({ condition: 'member-down', object: 'shop/server-1', affects: { servers: ['10.0.0.1:80'] } })
  history.record({ present: [alarm], recent: [], mine: () => true }, 0)
  older.merge(history.entries.map(({ server: _server, ...entry }) => entry))
  t.is(older.digest, history.digest)
  older.record({ present: [], recent: [], mine: () => true }, 0)
  history.merge(older.entries)
  t.is(alarmObject(history.entries[0]!), 'shop/server-1 (10.0.0.1:80)')
  t.is(older.digest, history.digest)
})
