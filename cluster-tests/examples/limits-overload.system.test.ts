/** The concurrency limit in a running proxy: shedding, and its metrics. */
import type { ServerResponse } from 'node:http'
import test from 'ava'
import { startExample, until } from './example.ts'

test('limits-overload: requests over the limit are shed and counted by priority, also after a reload', async (t) => {
  const held: ServerResponse[] = []
  const example = await startExample(t, 'limits-overload', {
    changes: { 'maximum: 200': 'maximum: 2' },
    arguments: ['--metrics', '127.17.32.2:9100'],
    answer: (_seen, response) => held.push(response) > 0,
  })
  const admitted = [example.request({ path: '/checkout' }), example.request({ path: '/' })]
  await until('both are at the member', () => held.length === 2)
  await example.change({ 'tolerance: 250': 'tolerance: 300' })
  const { status, headers } = await example.request({ path: '/report' })
  t.deepEqual([status, headers['x-haechi-error'], headers['retry-after']], [503, 'concurrency-limit', '1'])
  const metrics = (await (await fetch('http://127.17.32.2:9100/metrics')).text()).split('\n')
  for (const line of [
    'haechi_pool_concurrency_limit{pool="shop"} 2',
    'haechi_pool_concurrency_in_flight{pool="shop"} 2',
    'haechi_pool_shed_requests_total{pool="shop",priority="low"} 1',
    'haechi_pool_shed_requests_total{pool="shop",priority="high"} 0',
  ])
    t.true(metrics.includes(line), line)
  for (const response of held) response.end()
  for (const response of await Promise.all(admitted)) t.is(response.status, 200)
})
