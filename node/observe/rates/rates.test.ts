import test from 'ava'
import type { NodeReport } from '../../api/contract/types.ts'
import { absentMs, Rates, trafficPoints } from './rates.ts'

function report(id: string, atEpochMs: number, requests: number, more: Partial<NodeReport> = {}): NodeReport {
  return {
    id,
    atEpochMs,
    startedEpochMs: 0,
    revisionInForce: 1,
    degraded: '',
    appliedIndex: 1,
    vips: [],
    listeners: [
      {
        name: 'web',
        connections: 3,
        connectionsTotal: 0,
        requestsTotal: requests,
        responsesTotal: [0, 0, 0, 0, 0],
        bytesInTotal: requests * 10,
        bytesOutTotal: requests * 100,
        errorsTotal: { 'member-timeout': requests / 2 },
        error: '',
      },
    ],
    members: [
      {
        pool: 'p',
        member: 'a',
        active: 1,
        requestsTotal: requests,
        connectFailuresTotal: 0,
        errorsTotal: 0,
        health: 'up',
        healthSinceEpochMs: 0,
        lastProbe: '',
      },
    ],
    heartLoopGapMs: 0,
    heartResidentBytes: 0,
    residentBytes: 0,
    version: '0',
    stateHash: '',
    ...more,
  }
}
const all = (...reports: NodeReport[]) => new Map(reports.map((item) => [item.id, item]))

test('rates are increase over elapsed time, summed over the nodes', (t) => {
  const rates = new Rates()
  rates.add(10_000, all(report('n1', 10_000, 100), report('n2', 10_000, 1000)))
  t.is(rates.listener('web').requestsPerSecond, 0, 'one sample says nothing')
  rates.add(12_000, all(report('n1', 12_000, 140), report('n2', 12_000, 1100)))
  t.deepEqual(rates.listener('web'), {
    requestsPerSecond: 70,
    bytesInPerSecond: 700,
    bytesOutPerSecond: 7000,
    errorsPerSecond: 35,
    serverErrorsPerSecond: 0,
  })
  t.is(rates.member('p', 'a').requestsPerSecond, 70)
  t.like(rates.traffic(false), [{ atEpochMs: 12_000, requestsPerSecond: 70, connections: 6 }])
})

test('a restarted node counts from zero, and never a negative rate', (t) => {
  const rates = new Rates()
  rates.add(10_000, all(report('n1', 10_000, 5000)))
  rates.add(11_000, all(report('n1', 11_000, 50, { startedEpochMs: 10_500 })))
  t.is(rates.listener('web').requestsPerSecond, 100, '50 in the half second that it has lived')
  rates.add(12_000, all(report('n1', 12_000, 20, { startedEpochMs: 10_500 })))
  t.is(rates.listener('web').requestsPerSecond, 20, 'a worker that started anew')
})

test('a report that has not changed keeps its rate for a moment, then counts as silent', (t) => {
  const rates = new Rates()
  const second = all(report('n1', 11_000, 200))
  rates.add(10_000, all(report('n1', 10_000, 100)))
  rates.add(11_000, second)
  rates.add(12_000, second)
  t.is(rates.listener('web').requestsPerSecond, 100)
  rates.add(15_000, second)
  t.is(rates.listener('web').requestsPerSecond, 0)
  t.like(rates.traffic(false), [{ requestsPerSecond: 0, connections: 0 }])
})

test('a node that is gone no longer counts', (t) => {
  const rates = new Rates()
  rates.add(10_000, all(report('n1', 10_000, 0)))
  rates.add(11_000, all(report('n1', 11_000, 10)))
  rates.add(12_000, all())
  t.is(rates.listener('web').requestsPerSecond, 0)
})

test('rates use the clock of the reporting node, unless it was adjusted between reports', (t) => {
  const rates = new Rates()
  rates.add(10_000, all(report('n1', 500_000, 0)))
  rates.add(11_000, all(report('n1', 500_500, 10)))
  t.is(rates.listener('web').requestsPerSecond, 20)
  rates.add(12_000, all(report('n1', 9_000_000, 20)))
  t.is(rates.listener('web').requestsPerSecond, 10)
  rates.add(13_000, all(report('n1', 1000, 30)))
  t.is(rates.listener('web').requestsPerSecond, 10)
})

test('five minutes of traffic are kept, oldest first', (t) => {
  const rates = new Rates()
  for (let second = 0; second <= trafficPoints + 10; second++)
    rates.add(second * 1000, all(report('n1', second * 1000, second)))
  const points = rates.traffic(true)
  t.is(points.length, trafficPoints)
  t.is(points[0]!.atEpochMs, 11_000)
  t.is(points.at(-1)!.atEpochMs, 310_000)
})

test('a listener that is removed and added again causes no rate spike', (t) => {
  const rates = new Rates()
  rates.add(1000, all(report('n1', 1000, 5000)))
  rates.add(2000, all(report('n1', 2000, 5000, { listeners: [], members: [] })))
  rates.add(3000, all(report('n1', 3000, 5024)))
  t.is(rates.listener('web').requestsPerSecond, 24)
  t.is(rates.member('p', 'a').requestsPerSecond, 24)
  t.is(rates.traffic(false)[0]!.requestsPerSecond, 24)
})

test('routes with traffic have rates, summed over the nodes', (t) => {
  const rates = new Rates()
  const taken = (id: string, atEpochMs: number, requestsTotal: number | undefined): NodeReport => {
    const { listeners, ...rest } = report(id, atEpochMs, 0)
    return {
      ...rest,
      listeners: listeners.map((listener) => ({
        ...listener,
        routes:
          requestsTotal === undefined
            ? []
            : [{ name: 'api', requestsTotal, errorsTotal: requestsTotal / 10, serverErrorsTotal: requestsTotal / 10 }],
      })),
    }
  }
  rates.add(1000, all(taken('n1', 1000, 500), taken('n2', 1000, undefined)))
  t.is(rates.route('web', 'api').requestsPerSecond, 0)
  rates.add(2000, all(taken('n1', 2000, 520), taken('n2', 2000, 10)))
  t.deepEqual(rates.route('web', 'api'), { requestsPerSecond: 30, errorsPerSecond: 3, serverErrorsPerSecond: 3 })
  rates.add(3000, all(taken('n1', 3000, 520), taken('n2', 3000, 10)))
  t.deepEqual(rates.route('web', 'api'), { requestsPerSecond: 0, errorsPerSecond: 0, serverErrorsPerSecond: 0 })
})

test('bug: the totals of an absent member are dropped, and its return causes no spike', (t) => {
  const ratesAfter = (gapMs: number): number[] => {
    const rates = new Rates()
    rates.add(1000, all(report('n', 1000, 5000)))
    rates.add(1000 + gapMs, all(report('n', 1000 + gapMs, 5000, { members: [] })))
    return [1, 2].map((second) => {
      const atMs = 1000 + gapMs + second * 1000
      rates.add(atMs, all(report('n', atMs, 5000 + second * 10)))
      return rates.member('p', 'a').requestsPerSecond
    })
  }
  t.deepEqual(ratesAfter(absentMs), [10, 10])
  t.deepEqual(ratesAfter(absentMs + 1), [0, 10])
})

test('bug: the totals of removed listeners and routes are dropped, and their return causes no spike', (t) => {
  const full = (atMs: number, requestsTotal: number): NodeReport => {
    const { listeners, ...rest } = report('n', atMs, requestsTotal)
    const routes = [{ name: 'api', requestsTotal, errorsTotal: 0 }]
    return { ...rest, listeners: [{ ...listeners[0]!, routes }] }
  }
  const ratesAfter = (gapMs: number, listeners: NodeReport['listeners']): number[][] => {
    const rates = new Rates()
    rates.add(1000, all(full(1000, 5000)))
    rates.add(1000 + gapMs, all(report('n', 1000 + gapMs, 5000, { listeners })))
    return [1, 2].map((second) => {
      const atMs = 1000 + gapMs + second * 1000
      rates.add(atMs, all(full(atMs, 5000 + second * 10)))
      return [rates.listener('web').requestsPerSecond, rates.route('web', 'api').requestsPerSecond]
    })
  }
  const withoutRoute = [{ ...full(0, 5000).listeners[0]!, routes: [] }]
  t.deepEqual(ratesAfter(absentMs, []).flat(), [10, 10, 10, 10])
  t.deepEqual(ratesAfter(absentMs + 1, []).flat(), [0, 0, 10, 10])
  t.deepEqual(ratesAfter(absentMs + 1, withoutRoute).flat(), [10, 0, 10, 10])
})

const held = (sinceEpochMs: number): Partial<NodeReport> => ({
  vips: [{ name: 'main', address: '192.0.2.1', state: 'held', sinceEpochMs, leaseRemainingMs: 1, error: '' }],
})

test('bug: 100 requests per second stay 100 when the holder of the VIP dies', (t) => {
  const rates = new Rates()
  const last = report('n1', 2000, 200, held(0))
  rates.add(1000, all(report('n1', 1000, 100, held(0)), report('n2', 1000, 0)))
  rates.add(2000, all(last, report('n2', 2000, 0)))
  const seen = [3000, 4000, 5000].map((atMs) => {
    rates.add(atMs, all(last, report('n2', atMs, (atMs - 2250) / 10, held(2250))))
    return [rates.listener('web'), rates.member('p', 'a'), rates.traffic(false)[0]!].map((r) => r.requestsPerSecond)
  })
  t.deepEqual(new Set(seen.flat()), new Set([100]))
})

test('bug: a hand-over between nodes that report at different instants adds no traffic', (t) => {
  const rates = new Rates()
  rates.add(1900, all(report('n1', 1100, 110, held(0)), report('n2', 1850, 0)))
  rates.add(2900, all(report('n1', 2100, 210), report('n2', 2850, 75, held(2100))))
  t.is(rates.listener('web').requestsPerSecond, 100)
})

test('all holders of an active-active VIP count in full', (t) => {
  const rates = new Rates()
  for (const atMs of [1000, 2000])
    rates.add(atMs, all(report('n1', atMs, atMs / 10, held(0)), report('n2', atMs, atMs / 10, held(5))), atMs, ['main'])
  t.is(rates.listener('web').requestsPerSecond, 200)
})
