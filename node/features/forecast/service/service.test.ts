/** The history here is generated. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import test from 'ava'
import { metricsOf } from '../../../services/testing/metrics.ts'
import { stepMs } from './series.ts'
import { ForecastService } from './service.ts'
import { generatedLoad } from '../testing/generated.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const forecast = { requestsPerSecondPerMember: 100, headroomPercent: 20, leadTime: '30m', minMembers: 1 }

function setUp() {
  const world = { nowEpochMs: 2_000_000 * stepMs, reads: [] as string[], errors: [] as string[], isBroken: false }
  const pools = [...['a', 'b', 'c', 'new'].map((name) => ({ name, forecast })), { name: 'plain' }]
  const cluster = {
    state: () => ({ active: revisionOf({ pools }) }),
    history: {
      has: (series) => series.startsWith('pool/') && series !== 'pool/new',
      read: async (series) => {
        if (world.isBroken) throw new Error('broken')
        world.reads.push(series.slice('pool/'.length))
        return { sinceEpochMs: 0, fromEpochMs: 0, stepMs, values: { requestsPerSecond: [...generatedLoad(3)] } }
      },
    },
  }
  const log = (_level, message) => world.errors.push(message)
  return { world, forecasts: new ForecastService({ nodeId: 'n1', log, cluster }, () => world.nowEpochMs) }
}

test('a forecast is computed on demand, once per step', async (t) => {
  const { world, forecasts } = setUp()
  await Promise.all([forecasts.view('plain'), forecasts.view('plain')])
  t.is(await forecasts.view('unknown'), undefined)
  t.deepEqual(world.reads, ['plain'])
  world.nowEpochMs += stepMs
  t.is((await forecasts.view('plain'))?.forecast?.fromEpochMs, world.nowEpochMs)
})

test('a scrape does not wait, and an API request overtakes the pools that it queued', async (t) => {
  const { world, forecasts } = setUp()
  t.is(metricsOf(forecasts), '')
  await forecasts.view('plain')
  while (!metricsOf(forecasts).includes('pool="new"')) await nextTurn()
  t.deepEqual(world.reads, ['a', 'plain', 'b', 'c'])
  const text = metricsOf(forecasts)
  t.regex(text, /^haechi_pool_recommended_members\{pool="a"\} 3$/m)
  t.regex(text, /^haechi_pool_forecast_ready\{pool="new"\} 0$/m)
  t.notRegex(text, /members\{pool="new"\}|plain/)
  world.nowEpochMs += stepMs
  t.regex(metricsOf(forecasts), /members\{pool="c"\}/, 'the previous forecast stays until the next is ready')
  world.nowEpochMs += 4 * stepMs
  t.is(metricsOf(forecasts), '', 'but not for more than an hour')
})

test('a failure is logged and not cached', async (t) => {
  const { world, forecasts } = setUp()
  world.isBroken = true
  metricsOf(forecasts)
  while (world.errors.length < 3) await nextTurn()
  t.is(world.errors[0], 'the forecast of pool a failed: broken')
  world.isBroken = false
  t.is((await forecasts.view('a'))?.status, 'ready')
})
