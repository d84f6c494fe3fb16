/** A real node with a generated history gives the forecast in the CLI and in its metrics. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse } from 'yaml'
import { validateDocument } from '../../node/config/validate.ts'
import type { ForecastView } from '../../node/features/forecast/api-schemas.ts'
import { generatedLoad } from '../../node/features/forecast/testing/generated.ts'
import { writeHistoryFile } from '../../node/features/forecast/testing/history-file.ts'
import { until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { freePort } from '../../testing/ports.ts'

const example = () => parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'forecast.yaml'), 'utf8'))

test('a maximum below the minimum is rejected', (t) => {
  const document = example()
  document.pools[0].forecast.maxMembers = 1
  t.like(validateDocument(document), { problems: [{ field: '/pools/0/forecast/maxMembers' }] })
})

test('the CLI and the metrics give the recommended member count', async (t) => {
  t.timeout(180_000)
  const cluster = new LoopbackCluster('127.13.94.1', ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create(() => {
    const load = generatedLoad(4, { noise: 0 })
    writeHistoryFile(join(cluster.directory, 'node1', 'history'), 'web', load, Date.now())
  })
  await cluster.until('node1', 'it leads', ({ leader }) => leader === 'node1')
  const document = example()
  document.listeners[0].port = await freePort()
  document.pools[0].healthCheck = { type: 'none' }
  const file = join(cluster.directory, 'document.json')
  writeFileSync(file, JSON.stringify(document))
  const applied = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  t.is(applied.code, 0, applied.output)

  // The generated load is at its low of just over 200 requests per second: 200 × 1.35 / 50 = 5.4.
  await until('the metric', async () =>
    String((await cluster.api('node1', 'GET', '/metrics')).body).includes(
      'haechi_pool_recommended_members{pool="web"} 6\n',
    ),
  )
  const [text, json] = await Promise.all([
    cluster.haechi('node1', 'forecast', 'web'),
    cluster.haechi('node1', 'forecast', 'web', '--json'),
  ])
  t.regex(text.output, /daily season only[^]*Recommended members: 6\.[^]*same time yesterday[^]*90% INTERVAL/)
  t.like(JSON.parse(json.output) as ForecastView, { status: 'ready', recommendation: { members: 6 } })
})
