/** A controller's revisions and audit entries do not displace those of users. */
import test from 'ava'
import { AuditLog } from '../audit/audit-log.ts'
import { stateLimits } from '../bounded.ts'
import { controllerActorName } from './controller-changes.ts'
import { DocumentHistory } from './history.ts'

const user = { name: 'kim', from: '', node: 'n1' }
const controller = { ...user, name: controllerActorName }

test('a controller’s revisions do not count against the limits for users', (t) => {
  const history = new DocumentHistory({ revisions: 3, bytes: 100, groupSize: 2 })
  history.add('by a user')
  for (let at = 0; at < 3000; at++) history.add(`by the controller ${at}`, 'controller')
  t.deepEqual(
    [history.text(1), history.text(2), history.text(3000)],
    ['by a user', undefined, 'by the controller 2998'],
  )
})

test('a controller’s audit entries displace a user’s only while the limits are shared', (t) => {
  const entry = (index: number, actor: typeof user) => ({
    index,
    actor,
    atEpochMs: 0,
    action: 'a',
    detail: '',
    revision: null,
  })
  const oldest = [5, 6].map((level) => {
    const log = new AuditLog()
    for (let at = 1; at <= stateLimits.auditEntries; at++) log.restore(entry(at, at === 1 ? user : controller))
    log.add(entry(50_001, controller), level)
    return [log.since(-1, 1)[0]!.index, ...log.page(40_003, 2).map(({ index }) => index)]
  })
  t.deepEqual(oldest, [
    [2, 40_002, 40_001],
    [1, 40_002, 1],
  ])
})
