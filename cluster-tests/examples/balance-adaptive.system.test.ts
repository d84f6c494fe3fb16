/** Adaptive balancing avoids a server that fails fast, and keeps load reports from clients. */
import test from 'ava'
import { startExample, until } from './example.ts'

test('balance-adaptive: a failing server gets little traffic, and load reports are removed', async (t) => {
  const example = await startExample(t, 'balance-adaptive', {
    answer: (seen, response) => {
      if (seen.member === 'web1') response.statusCode = 500
      response.setHeader('endpoint-load-metrics', 'TEXT cpu_utilization=0.3')
      response.end(JSON.stringify(seen))
      return true
    },
  })
  await until('all are up', () => [1, 2, 3].every((n) => example.log().includes(`member web/web${n} is up`)))
  let failures = 0
  for (let i = 0; i < 90; i++) {
    const { status, headers } = await example.request()
    if (status === 500) failures++
    t.is(headers['endpoint-load-metrics'], undefined)
  }
  t.true(failures >= 1 && failures <= 10, `${failures} failures; round robin would have 30`)
})
