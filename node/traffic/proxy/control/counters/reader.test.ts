/** From the workers' counters to the overview, with more pools than fit into the adjacent traffic rows. */
import { isDeepStrictEqual } from 'node:util'
import test from 'ava'
import { bucketOf } from '../../../../observe/traffic/histogram.ts'
import { poolLatencies } from '../../../../observe/traffic/latency.ts'
import { PoolViews } from '../../../../observe/overview/pool-views.ts'
import { Rates } from '../../../../observe/rates/rates.ts'
import { ServiceReporter } from '../../../../observe/rates/services.ts'
import { allocate, Factor, MemberField, Shared } from '../../shared/memory.ts'
import { CounterReader } from './reader.ts'

function site() {
  const buffers = allocate(2)
  const workers = [new Shared(buffers, 0), new Shared(buffers, 1)]
  const pools = Array.from({ length: 600 }, (_, slot) => ({ name: `p${slot}`, slot, members: [{ name: 'a', slot }] }))
  const table = { pools, listeners: [{ name: 'web', slot: 0, layer4: {}, routes: pools }] }
  const memberWatch = { ejection: () => ({ sinceEpochMs: 0, total: 0 }) }
  const newReader = () => new CounterReader(workers[0], { table: () => table, failures: () => [], memberWatch })
  const [reader, reporter, rates] = [newReader(), new ServiceReporter(), new Rates()]
  const views = new PoolViews(rates)
  let report = { atEpochMs: 0 }
  return {
    shared: workers[0],
    table,
    reader,
    views,
    serve(slot, status = 200) {
      const worker = workers[slot % 2]
      worker.addMember(slot, MemberField.requests, 1)
      for (const kind of ['routes', 'pools', 'members']) {
        const row = worker.traffic.row(kind, slot)
        worker.traffic.add(row, status, status >= 500 ? 8 : -1, slot, 2, 3, bucketOf(3), 4, bucketOf(4))
        if (status >= 500) worker.traffic.addServerError(row)
      }
    },
    /** Returns the number of views that were rebuilt. */
    second() {
      const atEpochMs = report.atEpochMs + 1000
      const services = reporter.take([], reader.poolTraffic(), atEpochMs)
      const lists = { listeners: reader.listeners(), members: reader.members(), latencies: poolLatencies(services) }
      report = { id: 'a', startedEpochMs: 0, atEpochMs, vips: [], services, ...lists }
      rates.add(atEpochMs, new Map([['a', report]]))
      views.update(table.pools, undefined, [report])
      return [...views.rebuild()].length
    },
    fromScratch() {
      const fresh = new PoolViews(rates)
      fresh.update(table.pools, undefined, [{ ...report, members: newReader().members() }])
      return fresh.all()
    },
  }
}

test('only pools with traffic cause work, and only until it has left the latency window', (t) => {
  const { reader, views, serve, second } = site()
  t.deepEqual([second(), second()], [600, 0])
  serve(599)
  t.is(second(), 1)
  for (let i = 0; i < 25; i++) second()
  t.truthy(views.all()[599].latency)
  for (let i = 0; i < 10; i++) second()
  t.like(views.all()[599], { latency: null, service: undefined })
  const lists = () => [reader.members(), reader.poolTraffic(), reader.listeners()[0].routes, views.all()]
  const before = lists()
  t.is(second(), 0)
  t.true(lists().every((list, at) => list === before[at]))
})

test('a member has a latency from its response head on, before the request has ended', (t) => {
  const { shared, views, second } = site()
  second()
  shared.addMember(599, MemberField.firstByteMs, 4000)
  shared.addMember(599, MemberField.timedResponses, 1)
  t.deepEqual([second(), second(), views.all()[599].members[0].latencyMs], [1, 0, 4000])
})

test('bug: pools beyond the first 256 had no latency, and those beyond 512 no percentiles', (t) => {
  const { reader, views, serve, second } = site()
  second()
  for (let slot = 0; slot < 600; slot++) serve(slot, 504)
  second()
  t.true(views.all().every(({ latency, service }) => latency.p50Ms === 2.5 && service.latency.p50Ms === 2.5))
  t.true(reader.poolTraffic().every(({ counters }, slot) => counters.bytesInTotal === slot))
  t.like(reader.poolTraffic()[599].counters, { failuresTotal: { 'member-timeout': 1 }, duration: { sumMs: 4 } })
  t.deepEqual(reader.listeners()[0].routes[599], {
    name: 'p599',
    requestsTotal: 1,
    errorsTotal: 1,
    serverErrorsTotal: 1,
  })
})

test('views that are updated from changes equal views that are built from scratch', (t) => {
  const { shared, table, views, serve, second, fromScratch } = site()
  const changes = [
    (slot) => serve(slot),
    (slot) => serve(slot, 500),
    (slot) => shared.setHealth(slot, 'down'),
    (slot) => shared.addActive(slot, 1),
    (slot) => shared.addMember(slot, MemberField.connectFailures, 1),
    (slot) => shared.setFactor(slot, Factor.slowStart, 4),
    (slot) => (table.pools = table.pools.toSpliced(slot, 1)),
    (slot) => (table.pools = table.pools.with(slot, { ...table.pools[slot], members: [] })),
    () => (table.pools = table.pools.toReversed()),
  ]
  for (let step = 0; step < 45; step++) {
    changes[step % changes.length]((step * 137) % 590)
    second()
    t.true(isDeepStrictEqual(views.all(), fromScratch()), `step ${step}`)
  }
})
