/** How results of role checks become a member's `standby`. */
import test from 'ava'
import { createHealthMonitor } from '../monitor.ts'
import type { Order, Report, SchedulerOwner } from '../orders.ts'
import { poolOf } from '../testing/pools.ts'
import { afterStandbyProbe, unchecked } from '../transitions.ts'

test('a standby is broken after `fall` failed probes, and healthy again after `rise`', (t) => {
  let state = unchecked
  const verdicts = [true, false, true, false, false, true, true].map(
    (isStandby) => (state = afterStandbyProbe(state, isStandby, { rise: 2, fall: 2 })).verdict,
  )
  t.deepEqual(verdicts, ['up', 'up', 'up', 'up', 'down', 'down', 'up'])
})

test('a standby must pass its other checks, and a tracking pool follows it', (t) => {
  const orders: Order[] = []
  let owner: SchedulerOwner
  const monitor = createHealthMonitor({
    onChange: () => undefined,
    startScheduler: (given) => {
      owner = given
      return { update: (more) => void orders.push(...more), stop: () => undefined }
    },
  })
  t.teardown(() => monitor.stop())
  monitor.configure([
    poolOf(1, { type: 'redis', role: 'primary' }, { additionalChecks: [{ type: 'tcp' }] }),
    { ...poolOf(2, { type: 'none' }), name: 'follower', trackPool: 'web' },
  ])
  const statesAfter = (pool: string, result: Partial<Report>): string[] => {
    owner.report({ ...orders.find((order) => order.pool === pool)!, success: false, detail: '', ...result })
    return monitor.snapshot().map(({ health, standby }) => (standby ? 'standby' : health))
  }
  statesAfter('web#0', { verdict: 'up' })
  t.deepEqual(statesAfter('web', { verdict: 'down', standby: true }), ['standby', 'standby'])
  monitor.takeStandbyChanges()
  t.deepEqual(statesAfter('web#0', { verdict: 'down' }), ['down', 'down'])
  t.deepEqual([...monitor.takeStandbyChanges()], ['web', 'follower'])
  t.is(monitor.takeStandbyChanges().size, 0)
  t.deepEqual(statesAfter('web#0', { verdict: 'up' }), ['standby', 'standby'])
  t.deepEqual(statesAfter('web', { verdict: 'down' }), ['down', 'down'])
})
