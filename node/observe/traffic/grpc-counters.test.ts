/** gRPC calls are counted by status, apart for each listener and pool, and summed over the workers. */
import test from 'ava'
import { Page } from '../metrics/metrics.ts'
import { trafficMetrics } from '../metrics/traffic-metrics.ts'
import { allocateTraffic, Traffic } from './traffic.ts'

const sizes = { codes: ['grpc-timeout'], listeners: 2, routes: 1, pools: 2, members: 1 }

function twoWorkers(): [Traffic, Traffic] {
  const buffer = allocateTraffic(2, sizes)
  return [new Traffic(buffer, sizes, 0), new Traffic(buffer, sizes, 1)]
}

test('workers are summed, and an undefined status counts as unknown', (t) => {
  const [first, second] = twoWorkers()
  for (const status of [0, 14, 16]) first.grpc.add('listeners', 1, status)
  for (const status of [0, 17, 999]) second.grpc.add('listeners', 1, status)
  second.grpc.add('pools', 1, 16)
  second.add(second.row('members', 0), 200, 0, 1, 1, 1, 1, 1, 1)
  t.deepEqual(first.grpc.read('listeners', 1), { ok: 2, unknown: 2, unavailable: 1, unauthenticated: 1 })
  t.deepEqual(first.grpc.read('pools', 1), { unauthenticated: 1 })
  t.is(first.grpc.read('listeners', 0), undefined)
  t.is(first.grpc.read('pools', 0), undefined)
  t.deepEqual(first.taken('members', 0), { requests: 1, failures: 1 })
})

test('a slot that gets another name begins at zero', (t) => {
  const [main, worker] = twoWorkers()
  worker.grpc.add('pools', 0, 14)
  main.renew('pools', 0)
  t.is(main.grpc.read('pools', 0), undefined)
  worker.grpc.add('pools', 0, 14)
  t.deepEqual(main.grpc.read('pools', 0), { unavailable: 1 })
})

test('the metrics have only the statuses that occurred', (t) => {
  const [traffic] = twoWorkers()
  traffic.grpc.add('listeners', 0, 4)
  traffic.grpc.add('pools', 0, 0)
  const page = new Page()
  trafficMetrics(page, {
    listeners: [{ listener: 'front', counters: traffic.read('listeners', 0) }],
    routes: [],
    pools: ['api', 'web'].map((pool, slot) => ({ pool, waiting: 0, counters: traffic.read('pools', slot) })),
    members: [],
    logLinesDroppedTotal: 0,
  })
  t.deepEqual(page.text().match(/^haechi_\w+grpc.*/gm), [
    'haechi_listener_grpc_responses_total{listener="front",status="deadline-exceeded"} 1',
    'haechi_pool_grpc_responses_total{pool="api",status="ok"} 1',
  ])
})
