import test from 'ava'
import { PoolViews } from '../overview/pool-views.ts'
import { Rates } from './rates.ts'

/** The result lets seconds pass, adds [responses, latency in ms] for each node, and returns the member's latency. */
function scene() {
  const rates = new Rates()
  const views = new PoolViews(rates)
  const pools = [{ name: 'shop', members: [{ name: 'a' }] }]
  const idle = {
    pool: 'shop',
    member: 'a',
    health: 'up',
    active: 0,
    requestsTotal: 0,
    errorsTotal: 0,
    connectFailuresTotal: 0,
  }
  const rows = [idle, idle]
  let atEpochMs = 0
  const run = (seconds, ...byNode) => {
    atEpochMs += seconds * 1000
    byNode.forEach(([responses, ms, health = 'up'], node) => {
      const { timedResponsesTotal: count = 0, firstByteUsTotal: us = 0 } = rows[node]
      rows[node] = {
        ...idle,
        health,
        timedResponsesTotal: count + responses,
        firstByteUsTotal: us + responses * ms * 1000,
      }
    })
    const shared = { startedEpochMs: 0, atEpochMs, vips: [], listeners: [], services: [] }
    const reports = rows.map((row, node) => ({ ...shared, id: `n${node}`, members: [row] }))
    // An overview can be read between the arrival of a report and the next sample.
    views.update(pools, undefined, reports)
    views.all()
    rates.add(atEpochMs, new Map(reports.map((report) => [report.id, report])))
    views.update(pools, undefined, reports)
    return views.all()[0].members[0].latencyMs
  }
  run(1)
  return run
}

test('latency is steady at three requests a minute, and is forgotten after five idle minutes', (t) => {
  const run = scene()
  t.is(run(1), undefined)
  for (let i = 0; i < 10; i++) t.deepEqual([run(1, [1, 100]), run(19)], [100, 100])
  const afterOutlier = run(1, [1, 500])
  t.true(afterOutlier > 100 && afterOutlier < 200)
  t.deepEqual([run(299), run(1)], [afterOutlier, undefined])
})

test('nodes count by their responses, and a busy member shows a change within seconds', (t) => {
  const run = scene()
  t.is(run(1, [900, 10], [100, 110]), 20)
  for (let i = 0; i < 9; i++) run(1, [100, 4000])
  t.true(run(1, [100, 4000]) > 3500)
})

test('reset totals are skipped, and a member that returns to service starts without a latency', (t) => {
  const run = scene()
  t.deepEqual([run(1, [9, 50]), run(1, [-8, 50]), run(1, [0, 0, 'down']), run(1, [0, 0])], [50, 50, 50, undefined])
})
