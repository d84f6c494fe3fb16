/** `connectTimeout` and `fastInterval` of a health check. */
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { healthMessages } from '../../../messages/en/health.ts'
import { textOf } from '../../../messages/message.ts'
import { endpointOf, Planner } from './probe/plan.ts'
import { startTimeouts } from './probe/timeouts.ts'
import { ProbeScheduler } from './scheduler.ts'
import { poolOf } from './testing/pools.ts'

const pool = poolOf(1, { interval: '1h', fastInterval: '10ms', fall: 3, timeout: '10s', connectTimeout: '2s' })
const plan = new Planner({ authorities: [], keyPairs: [] }, undefined).planOf(pool, pool.members[0]!)

test('connectTimeout ends only a probe that has no connection', (t) => {
  const ends: unknown[] = []
  for (const isConnected of [false, true]) {
    let nowMs = 0
    const attempt: Parameters<typeof startTimeouts>[0] = {
      setTimeout(expire, ms) {
        nowMs += ms
        expire()
      },
      end: (_, detail) => void ends.push(nowMs, textOf(detail)),
    }
    startTimeouts(attempt, plan.target, () => isConnected, healthMessages.cancelled)
  }
  t.deepEqual(ends, [2000, 'no connection within 2000 ms', 10_000, healthMessages.cancelled().text])
})

test('after a failed probe, the next ones follow at fastInterval', async (t) => {
  let probes = 0
  await new Promise<void>((resolve) => {
    const scheduler = new ProbeScheduler(
      {
        durationsMs: new Int32Array(1),
        followUp: async (_, result) => result,
        report: ({ verdict }) => void (verdict === 'down' && resolve()),
      },
      { random: () => 0, probe: async () => ({ success: false, detail: `probe ${++probes}`, durationMs: 1 }) },
    )
    t.teardown(() => scheduler.stop())
    const endpoint = endpointOf(pool, pool.members[0]!)
    scheduler.update(
      [{ ...endpoint, id: 0, serial: 1, pool: pool.name, plan, verdict: 'up', turns: 0, hasFollowUp: false }],
      [],
    )
  })
  t.is(probes, 3)
})

test('a page that takes longer than the interval is not requested again at once', async (t) => {
  const slow = poolOf(1, { type: 'http', interval: '200ms' })
  const member = slow.members[0]!
  const pause = Promise.withResolvers<number>()
  let endedMs: number | undefined
  const probe = async () => {
    if (endedMs !== undefined) pause.resolve(performance.now() - endedMs)
    await sleep(250)
    endedMs = performance.now()
    return { success: true, detail: '200', durationMs: 250 }
  }
  const owner = { durationsMs: new Int32Array(1), followUp: async (_, result) => result, report: () => undefined }
  const scheduler = new ProbeScheduler(owner, { random: () => 0, probe })
  t.teardown(() => scheduler.stop())
  const order = { id: 0, serial: 1, pool: slow.name, verdict: 'up', turns: 0, hasFollowUp: false } as const
  const slowPlan = new Planner({ authorities: [], keyPairs: [] }, undefined).planOf(slow, member)
  scheduler.update([{ ...endpointOf(slow, member), ...order, plan: slowPlan }], [])
  // A busy machine can only make the pause longer.
  t.true((await pause.promise) >= 150)
})
