import test from 'ava'
import { WorkerLoad } from '../../traffic/proxy/control/worker-load.ts'
import { OverloadService } from './service.ts'

/** @param queuedShare of the time in which the worker's thread waits for a CPU. It runs for a tenth of the time. */
function setUp(queuedShare = 0, throttledPerSecond = 0) {
  const load = new WorkerLoad(() => [{ isRunnable: true, cpuMs: nowMs / 10, queuedMs: nowMs * queuedShare }])
  const lines: string[] = []
  const proxy = { workerLoads: () => [load, new WorkerLoad(() => [])] }
  const files = () => ({
    '/proc/self/cgroup': '0::/haechi.service\n',
    '/sys/fs/cgroup/haechi.service/cpu.stat': `nr_periods 900\nnr_throttled ${7 + (nowMs / 1000) * throttledPerSecond}\n`,
  })
  const service = new OverloadService(
    { nodeId: 'n1', proxy, log: (_level, text) => lines.push(text) },
    { read: (path) => files()[path] ?? '' },
  )
  let [nowMs, idleMs, work] = [0, 0, 0]
  load.update(nowMs, idleMs, work)
  const run = (seconds: number, idleMsPerSecond: number, requestsPerSecond: number) => {
    for (let second = 0; second < seconds; second++) {
      load.update((nowMs += 1000), (idleMs += idleMsPerSecond), (work += requestsPerSecond))
      service.everySecond()
    }
    return service.troubles()
  }
  return { run, lines, load }
}

test('a worker that clients saturate for 10 s is reported as overloaded, until 2 s afterwards', (t) => {
  const { run, lines } = setUp()
  t.deepEqual(run(9, 20, 100), [])
  t.like(run(1, 20, 100), [{ condition: 'node-overloaded', object: 'n1', severity: 'warning' }])
  t.is(run(1, 500, 100).length, 1)
  t.deepEqual(run(1, 500, 100), [])
  t.deepEqual(lines, ['overloaded: not enough CPU time for 1 of 2 proxy workers', 'the overload has ended'])
})

test('an overload names the CPU quota only if the quota ran out during it', (t) => {
  t.regex(setUp(0, 10).run(10, 20, 100)[0].detail, /the CPU quota is used up, which in a cluster can move the VIPs/)
  t.notRegex(setUp().run(10, 20, 100)[0].detail, /quota/)
})

test('a worker that has idle time, or is busy without clients, is not overloaded', (t) => {
  t.deepEqual(setUp().run(60, 200, 100), [])
  t.deepEqual(setUp().run(60, 0, 0), [])
})

test('a wait for a CPU counts as busy time, even if the event loop counts it as idle', (t) => {
  const { run, load } = setUp(0.9)
  t.like(run(11, 300, 100), [{ condition: 'node-overloaded' }])
  t.is(load.busyRatio, 1)
})

test('a worker that waits for a CPU but also has idle time is not overloaded', (t) => {
  const { run, load } = setUp(0.5)
  t.deepEqual(run(60, 800, 100), [])
  t.is(load.busyRatio, 0.6)
})
