/** `serveWhenSlow` in the monitor, with the scheduler's reports supplied by the test. */
import test, { type ExecutionContext } from 'ava'
import { healthMessages } from '../../../messages/en/health.ts'
import type { Message } from '../../../messages/message.ts'
import { validateDocument } from '../../config/validate.ts'
import { createHealthMonitor } from './monitor.ts'
import type { Order, SchedulerOwner } from './orders.ts'
import type { Verdict } from './transitions.ts'

const late = healthMessages.responseTimeout({ ms: 2000 })
const passed = healthMessages.status({ status: 200, ms: 1 })
const refused = healthMessages.connectionRefused()
const [a, b] = ['a', 'b'].map((name, at) => ({ name, address: `192.0.2.${at + 1}`, port: 80 }))
const validate = (pool: object) =>
  validateDocument({
    pools: [{ name: 'web', members: [a, b], healthCheck: { type: 'http' }, serveWhenSlow: true, ...pool }],
  })

/** Both members begin up. */
function start(t: ExecutionContext, settings: object = {}) {
  const orders: Order[] = []
  const changes: string[] = []
  let owner: SchedulerOwner
  const monitor = createHealthMonitor({
    onChange: (_pool, member, health) => changes.push(`${member} ${health}`),
    startScheduler(given) {
      owner = given
      return { update: (added) => orders.push(...added), stop: () => undefined }
    },
  })
  t.teardown(() => monitor.stop())
  const states = () =>
    monitor
      .snapshot()
      .map(({ health, slow }) => (slow ? 'slow' : health))
      .join()
  const configure = (pool: object) => {
    const result = validate(pool)
    if (!result.ok) throw new Error(JSON.stringify(result.problems))
    monitor.configure(result.document.pools)
    return states()
  }
  const report = (member: typeof a, detail: Message, verdict: Verdict = 'down', pool = 'web') => {
    const order = orders.findLast((one) => one.pool === pool && one.address === member.address)!
    owner.report({ ...order, verdict, detail, success: detail === passed })
    return states()
  }
  configure(settings)
  for (const order of orders) owner.report({ ...order, verdict: 'up', detail: passed, success: true })
  changes.length = 0
  return { monitor, changes, configure, report }
}

test('bug: a pool whose members all time out keeps them until one recovers, and is never empty', (t) => {
  const { monitor, changes, report } = start(t)
  t.is(report(a, late), 'down,up')
  t.is(report(b, late), 'slow,slow')
  t.deepEqual([...monitor.slowPools()], ['web'])
  t.is(report(b, healthMessages.localShortage({ code: 'EMFILE' })), 'slow,slow')
  t.is(report(b, passed), 'slow,slow', 'before `rise` successes')
  t.is(report(b, passed, 'up'), 'down,up')
  t.is(monitor.slowPools().size, 0)
  t.is(report(b, refused), 'slow,down')
  t.deepEqual(changes, ['a down', 'a up', 'a down', 'a up', 'b down'])
})

test('only a member that accepts the connection and responds late is kept', (t) => {
  const { report, configure } = start(t)
  report(b, refused)
  for (const detail of [healthMessages.handshakeTimeout({ ms: 1 }), healthMessages.tooSlow({ result: passed, ms: 1 })])
    t.is(report(a, detail), 'slow,down')
  for (const detail of [
    refused,
    healthMessages.connectTimeout({ ms: 1 }),
    healthMessages.status({ status: 503, ms: 1 }),
  ])
    t.is(report(a, detail), 'down,down')
  configure({ healthCheck: { type: 'udp', expect: 'x' } })
  t.is(report(a, late), 'down,down')
})

test('adding and removing serveWhenSlow takes effect at once', (t) => {
  const off = { serveWhenSlow: false }
  const { report, configure, changes } = start(t, off)
  report(a, late)
  t.is(configure({}), 'down,up')
  t.deepEqual(changes, ['a down'])
  configure(off)
  t.is(report(b, late), 'down,down')
  t.is(configure({}), 'slow,slow')
  t.is(configure(off), 'down,down')
})

test('a slow member returns when the last healthy one is drained, gets weight 0 or is removed', (t) => {
  const { report, configure } = start(t)
  report(a, late)
  t.is(configure({ members: [a, { ...b, state: 'drain' }] }), 'slow,draining')
  t.is(configure({ members: [a, { ...b, weight: 0 }] }), 'slow,up')
  t.is(configure({}), 'down,up')
  t.is(configure({ members: [a] }), 'slow')
  t.is(configure({ members: [{ ...a, state: 'disabled' }] }), 'disabled')
})

test('a member with several checks is kept only if none has failed in another way', (t) => {
  const { report } = start(t, { members: [a], additionalChecks: [{ type: 'http', port: 81 }] })
  t.is(report(a, late, 'down', 'web#0'), 'slow')
  t.is(report(a, late), 'slow')
  t.is(report(a, refused, 'down', 'web#0'), 'down')
})

test('serveWhenSlow is refused with a role check and with single-active', (t) => {
  const role = { type: 'redis', role: 'primary' }
  for (const pool of [{ healthCheck: role }, { additionalChecks: [role] }, { balance: 'single-active' }])
    t.like(validate(pool), { problems: [{ field: '/pools/0/serveWhenSlow' }] })
})
