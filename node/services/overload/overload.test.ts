import test from 'ava'
import { WorkerLoad } from '../../traffic/proxy/control/worker-load.ts'
import { OverloadService } from './service.ts'

function setUp() {
  const load = new WorkerLoad()
  const lines: string[] = []
  const proxy = { workerLoads: () => [load, new WorkerLoad()] }
  const service = new OverloadService({ nodeId: 'n1', proxy, log: (_level, text) => lines.push(text) })
  let [nowMs, idleMs, work] = [0, 0, 0]
  load.update(nowMs, idleMs, work)
  const run = (seconds: number, idleMsPerSecond: number, requestsPerSecond: number) => {
    for (let second = 0; second < seconds; second++) {
      load.update((nowMs += 1000), (idleMs += idleMsPerSecond), (work += requestsPerSecond))
      service.everySecond()
    }
    return service.troubles()
  }
  return { run, lines }
}

test('a worker that clients saturate for 10 s is reported as overloaded, until 2 s afterwards', (t) => {
  const { run, lines } = setUp()
  t.deepEqual(run(9, 20, 100), [])
  t.like(run(1, 20, 100), [{ condition: 'node-overloaded', object: 'n1', severity: 'warning' }])
  t.is(run(1, 500, 100).length, 1)
  t.deepEqual(run(1, 500, 100), [])
  t.deepEqual(lines, ['overloaded: not enough CPU time for 1 of 2 proxy workers', 'the overload has ended'])
})

test('a worker that has idle time, or is busy without clients, is not overloaded', (t) => {
  t.deepEqual(setUp().run(60, 200, 100), [])
  t.deepEqual(setUp().run(60, 0, 0), [])
})
