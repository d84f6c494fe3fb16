/** docs/examples/standalone-metrics.yaml: `/metrics`, `/health` and the log of a reload. */
import { once } from 'node:events'
import type { ServerResponse } from 'node:http'
import { createServer } from 'node:net'
import test from 'ava'
import { chooseTransport, transportWanted } from '../../node/traffic/proxy/transport/choose.ts'
import { allUp, startExample, until } from './example.ts'

const base = 'http://127.17.0.9:9100'
const metrics = async (): Promise<string> => (await fetch(`${base}/metrics`)).text()

async function health(): Promise<{ readonly status: number; readonly body: unknown }> {
  const response = await fetch(`${base}/health`)
  return { status: response.status, body: await response.json() }
}

test('metrics and health follow traffic, reloads and the drain', async (t) => {
  let held: ServerResponse | undefined
  const example = await startExample(t, 'standalone-metrics', {
    arguments: ['--metrics', '127.17.0.9:9100'],
    answer: ({ target }, response) => {
      if (target === '/slow') held = response
      return target === '/slow'
    },
  })
  await until('the metrics server listens', () => example.log().includes(`metrics and health on ${base}`))
  await allUp(example)
  t.deepEqual(await health(), { status: 200, body: { ok: true } })
  t.is((await fetch(`${base}/other`)).status, 404)
  t.is((await fetch(`${base}/metrics`, { method: 'POST' })).status, 405)
  t.is((await fetch(`${base}/metrics`, { method: 'HEAD' })).status, 200)
  for (const concurrent of await Promise.all(Array.from({ length: 12 }, metrics)))
    t.regex(concurrent, /^haechi_access_log_dropped_total 0$/m)

  await example.request()
  await until('counted', async () => (await metrics()).includes('haechi_pool_duration_seconds_count{pool="web"} 1'))
  const page = await metrics()
  t.regex(page, /^haechi_listener_requests_total\{listener="front"\} 1$/m)
  t.regex(page, /^haechi_member_health\{pool="web",member="web1",state="up"\} 1$/m)
  const { name } = chooseTransport(transportWanted(process.env, t.log))
  t.true(page.includes(`haechi_transport_info{transport="${name}"} 1\n`))
  t.notRegex(page, /haechi_(consensus|applied|vip)/)

  const id = String((await example.request({ headers: { expect: 'other' } })).headers['x-haechi-reference'])
  const recordOf = async () => (await (await fetch(`${base}/explain/${id}`)).json()).record
  await until('the refusal is recorded', async () => (await recordOf()) !== null)
  t.like(await recordOf(), { status: 417, revision: 1, client: '***', listener: 'front' })
  t.is((await fetch(`${base}/explain/other`)).status, 404)

  const taken = createServer().listen(8081, '127.17.0.9')
  t.teardown(() => void taken.close())
  await once(taken, 'listening')
  const second = '  - {name: second, address: 127.17.0.9, port: 8081, pool: web}\n'
  await example.change({ 'listeners:\n': `listeners:\n${second}` }, 'second')
  await until('the failure is logged', () => example.log().includes('configuration partly reloaded'))
  t.regex(JSON.stringify(await health()), /"status":503.*listener second: /)
  t.regex(await metrics(), /^haechi_degraded 1$/m)
  t.false(example.log().includes('configuration reloaded'))

  await example.change({ [second]: '' })
  await until('the reload is logged', () => example.log().includes('configuration reloaded from'))
  t.is((await health()).status, 200)
  t.regex(await metrics(), /^haechi_config_revision_in_force 3$/m)

  const slow = example.request({ path: '/slow' })
  await until('the member has the request', () => held !== undefined)
  process.kill(example.pid, 'SIGTERM')
  await until('it drains', () => example.log().includes('draining, at most'))
  t.deepEqual(await health(), { status: 503, body: { ok: false, problems: ['draining'] } })
  t.regex(await metrics(), /^haechi_listener_connections\{listener="front"\} 1$/m)
  held?.end()
  t.is((await slow).status, 200)
})
