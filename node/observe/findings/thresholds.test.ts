/** When error-rate and latency alarms are raised and resolved. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import type { MemberView, ServiceView } from '../schemas.ts'
import { candidatesOf } from '../../operations/alarms/candidates.ts'
import { memberOf, overviewOf, poolOf } from '../../operations/alarms/testing/overview.ts'
import { AlarmTracker, keyOf } from '../../operations/alarms/tracker.ts'
import { assess } from './assess.ts'
import { ThresholdWatch } from './thresholds.ts'

const load = (requestsPerSecond: number, errorRatio: number, p95Ms = 10): ServiceView => ({
  requestsPerSecond,
  serverErrorsPerSecond: requestsPerSecond * errorRatio,
  errorRatio,
  responsesPerSecond: { '1xx': 0, '2xx': 0, '3xx': 0, '4xx': 0, '5xx': 0 },
  latency: { p50Ms: 1, p95Ms, p99Ms: p95Ms },
})

/** A listener `front` with a pool `web`. `run` lets time pass, and returns the keys of the active alarms. */
function scene(pool: object = {}, listener: object = {}, others: MemberView[] = []) {
  const read = validateDocument({
    haechi: 1,
    pools: [{ name: 'web', ...pool }, { name: 'other' }],
    listeners: [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
  })
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  const { document } = read
  const tracker = new AlarmTracker()
  const watch = new ThresholdWatch((...alarm) => tracker.isRaised(...alarm))
  const rates = { connections: 0, requestsPerSecond: 0, bytesInPerSecond: 0, bytesOutPerSecond: 0, errorsPerSecond: 0 }
  let nowMs = 0
  function run(seconds: number, service: ServiceView, front = service, health: 'up' | 'down' = 'up'): string[] {
    const overview = overviewOf({
      pools: [{ ...poolOf('web', memberOf('a', health), ...others), service }],
      listeners: [{ name: 'front', address: '', port: 80, protocol: 'http', problems: [], ...rates, service: front }],
    })
    for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 2000) {
      watch.sample({ overview, document }, nowMs)
      tracker.update(candidatesOf(assess({ overview, document, exceeded: watch.exceeded })), nowMs, nowMs)
    }
    return tracker.present.map(keyOf)
  }
  return { run, tracker }
}

test('errors in half the traffic raise one alarm within 20 s, without configuration', (t) => {
  const { run } = scene()
  t.deepEqual(run(120, load(50, 0)), [])
  t.deepEqual(run(20, load(50, 0.5)), ['pool-errors/web'])
  t.deepEqual(run(300, load(50, 0.5)), ['pool-errors/web'])
  t.deepEqual(run(124, load(50, 0)), [])
})

test('a handful of requests, a few errors or a short burst raise nothing', (t) => {
  t.deepEqual(scene().run(600, load(0.2, 1)), [])
  t.deepEqual(scene().run(600, load(0.5, 0.1)), [])
  const { run, tracker } = scene()
  run(60, load(50, 0))
  run(8, load(50, 1))
  t.deepEqual([run(200, load(50, 0)), tracker.recent], [[], []])
})

test('a rate that moves around the threshold is one alarm', (t) => {
  const { run, tracker } = scene()
  for (let round = 0; round < 5; round++) {
    t.deepEqual(run(90, load(50, 0.07)), ['pool-errors/web'])
    t.deepEqual(run(200, load(50, 0.03)), ['pool-errors/web'])
  }
  t.deepEqual(tracker.recent, [])
})

test('a pool without healthy members has only that alarm, also while it recovers', (t) => {
  const { run, tracker } = scene()
  run(6, load(50, 1))
  t.deepEqual(run(30, load(50, 1), load(50, 1), 'down'), ['pool-empty/web'])
  run(4, load(50, 0.5))
  t.deepEqual(run(200, load(50, 0)), [])
  t.deepEqual(tracker.recent.map(keyOf), ['pool-empty/web'])
})

test('maintenance raises nothing', (t) => {
  t.deepEqual(scene({ maintenance: { enabled: true } }).run(120, load(50, 1)), [])
})

test('a listener has the alarm when no pool explains its errors', (t) => {
  t.deepEqual(scene().run(30, load(25, 0), load(50, 0.5)), ['listener-errors/front'])
})

test('the pool of a mirror does not explain the errors of a listener', (t) => {
  const routes = [{ name: 'all', pool: 'other', mirror: { pool: 'web' } }]
  const { run } = scene({ maintenance: { enabled: true } }, { pool: 'other', routes })
  t.deepEqual(run(30, load(50, 1), load(50, 0.5)), ['listener-errors/front'])
})

test('thresholds of a pool also hold for its listener, unless that has its own', (t) => {
  const tolerant = { alarms: { errorRatePercent: 30 } }
  t.deepEqual(scene(tolerant).run(120, load(50, 0.2)), [])
  t.deepEqual(scene({ alarms: { errorRatePercent: 0 } }).run(120, load(50, 1)), [])
  t.deepEqual(scene({ alarms: { minRequests: 5000 } }).run(120, load(50, 1)), [])
  t.deepEqual(scene(tolerant, { alarms: { errorRatePercent: 10 } }).run(120, load(50, 0.2)), ['listener-errors/front'])
})

test('latency needs a threshold, outlasts one burst, and has one alarm with hysteresis', (t) => {
  t.deepEqual(scene().run(120, load(50, 0, 9000)), [])
  const alarms = { latencyMs: 500, severity: 'critical' }
  t.deepEqual(scene({ alarms }).run(120, load(0.1, 0, 9000)), [])
  t.deepEqual(scene({}, { alarms }).run(60, load(50, 0, 900)), ['listener-latency/front'])
  const { run, tracker } = scene({ alarms }, { alarms })
  t.deepEqual([run(36, load(50, 0, 900)), run(70, load(50, 0))], [[], []])
  t.deepEqual(run(50, load(50, 0, 900)), ['pool-latency/web'])
  t.like(tracker.present[0], { severity: 'critical', detail: 'p95 900 ms' })
  t.deepEqual([run(200, load(50, 0, 450)), run(64, load(50, 0, 300))], [['pool-latency/web'], []])
})

test('the error-rate alarm of a pool names its two worst members', (t) => {
  const failing = [20, 100, 50].map((percent) => ({
    ...memberOf(`m${percent}`),
    failure: { percent, text: `m${percent} fails` },
  }))
  const { run, tracker } = scene({}, {}, failing)
  run(20, load(50, 0.5))
  t.is(
    tracker.present.find(({ condition }) => condition === 'pool-errors')!.detail,
    '50%; m100 fails; m50 fails; 3 members fail in total',
  )
})
