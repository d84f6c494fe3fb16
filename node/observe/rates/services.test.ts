import test from 'ava'
import { bucketOf } from '../traffic/histogram.ts'
import { Rates } from './rates.ts'
import type { NodeReport } from '../report.ts'
import { mergedLatency, ServiceReporter, serviceSamples, serviceView } from './services.ts'
import { allocateTraffic, Traffic } from '../traffic/traffic.ts'

const sizes = { codes: [], listeners: 1, routes: 1, pools: 2, members: 1 }
const blank = {
  startedEpochMs: 0,
  revisionInForce: 1,
  degraded: '',
  appliedIndex: 1,
  vips: [],
  listeners: [],
  members: [],
  heartLoopGapMs: 0,
  heartResidentBytes: 0,
  residentBytes: 0,
  version: '0',
  stateHash: '',
}

/** A node with the pools `web` and `idle`. */
function nodeOf(id: string) {
  const traffic = new Traffic(allocateTraffic(1, sizes), sizes, 0)
  const reporter = new ServiceReporter()
  return {
    serve(count: number, status: number, ms: number): void {
      const row = traffic.row('pools', 0)
      for (let i = 0; i < count; i++) {
        traffic.add(row, status, -1, 1, 1, ms, bucketOf(ms), ms, bucketOf(ms))
        if (status >= 500) traffic.addServerError(row)
      }
    },
    report(atEpochMs: number): NodeReport {
      const pools = ['web', 'idle'].map((pool, slot) => ({ pool, waiting: 0, counters: traffic.read('pools', slot) }))
      return { ...blank, id, atEpochMs, services: reporter.take([], pools, atEpochMs) }
    },
  }
}

function sample(rates: Rates, reports: readonly NodeReport[], key = 'pool/web') {
  rates.add(reports[0]!.atEpochMs, new Map(reports.map((report) => [report.id, report])))
  return serviceView(
    rates.service(key),
    mergedLatency(reports.map(({ services }) => services?.find(({ kind, name }) => `${kind}/${name}` === key))),
  )
}

test('status classes and errors are summed over the nodes, and percentiles come from their merged histograms', (t) => {
  const [one, two, rates] = [nodeOf('n1'), nodeOf('n2'), new Rates()]
  sample(rates, [one.report(1000), two.report(1000)])
  one.serve(80, 200, 2)
  one.serve(10, 404, 2)
  two.serve(10, 500, 400)
  const reports = [one.report(2000), two.report(2000)]
  const { latency, ...view } = sample(rates, reports)
  t.deepEqual(view, {
    requestsPerSecond: 100,
    serverErrorsPerSecond: 10,
    errorRatio: 0.1,
    responsesPerSecond: { '1xx': 0, '2xx': 80, '3xx': 0, '4xx': 10, '5xx': 10 },
  })
  t.true(latency!.p50Ms <= 2)
  t.is(latency!.p95Ms, 400)
  t.deepEqual(
    reports[0]!.services!.map(({ name }) => name),
    ['web'],
  )
})

test('errors leave the average after five seconds', (t) => {
  const [node, rates] = [nodeOf('n1'), new Rates()]
  sample(rates, [node.report(0)])
  node.serve(10, 500, 1)
  const errors = Array.from({ length: serviceSamples + 1 }, (_, at) => sample(rates, [node.report(1000 * (at + 1))]))
  t.is(errors.at(-2)!.serverErrorsPerSecond, 2)
  t.like(errors.at(-1), { serverErrorsPerSecond: 0, errorRatio: 0 })
})
