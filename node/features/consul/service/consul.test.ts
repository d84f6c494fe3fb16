/** What a real agent does not do on request. `cluster-tests/interop/consul.system.test.ts` has the rest. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import test, { type ExecutionContext } from 'ava'
import { QueryRate } from './blocking.ts'
import { watchConsul } from './consul.ts'
import { readInstances } from './instances.ts'

interface Reply {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

/** Runs the source against scripted responses until it fails. After the script, the server responds with 500. */
async function run(t: ExecutionContext, replies: readonly Reply[], isAnonymous = false) {
  const urls: string[] = []
  const problems: (string | undefined)[] = []
  const graces: (number | undefined)[] = []
  const server = createServer((request, response) => {
    const { status = 200, headers = {}, body = '[]' } = replies[urls.push(request.url!) - 1] ?? { status: 500 }
    response.writeHead(status, headers).end(body)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const error = await t.throwsAsync(
    watchConsul({
      pool: 'web',
      settings: { name: 'app', type: 'consul', service: 'a?b', tags: ['x&y', 'z'], weight: 1, state: 'enabled' },
      connection: { name: 'main', url, datacenter: 'dc2' },
      server: { url, token: isAnonymous ? undefined : 'the-secret' },
      signal: new AbortController().signal,
      log: () => undefined,
      report: (_endpoints, problem, maxGraceMs) => {
        problems.push(problem?.code)
        graces.push(maxGraceMs)
      },
      fail: ({ text }) => t.fail(text),
    }),
  )
  return { urls, problems, graces, message: error.message }
}

const indexed = (index: string): Reply => ({ headers: { 'x-consul-index': index } })

test('an index of zero becomes one, a lower index starts over, and a large one stays exact', async (t) => {
  const { urls } = await run(t, ['0', '18446744073709551615', '5', '5'].map(indexed))
  t.is(urls[1], '/v1/health/service/a%3Fb?dc=dc2&tag=x%26y&tag=z&index=1&wait=50s')
  t.deepEqual(
    urls.map((url) => /index=(\d+)/.exec(url)?.[1]),
    [undefined, '1', '18446744073709551615', undefined, '5'],
  )
})

test('a response of another program is a failure, never an empty list', async (t) => {
  const bodies = ['', '<html>', '{}', 'null', '[1]', '[{"Node":{}}]', '[{"Node":{},"Service":{},"Checks":[0]}]']
  for (const reply of [{}, indexed('-1'), ...bodies.map((body) => ({ ...indexed('3'), body }))]) {
    const { problems, message } = await run(t, [reply])
    t.deepEqual(problems, [])
    t.regex(message, /not a list of Consul service instances/)
  }
})

test('an error response is quoted in one line without the token', async (t) => {
  const { message } = await run(t, [{ status: 403, body: 'ACL not found:\nthe-secret\n' }])
  t.is(message, 'Consul responded with status 403: ACL not found: ***')
})

test('a list that ACLs have emptied is reported with that cause', async (t) => {
  const headers = { 'x-consul-index': '3', 'x-consul-results-filtered-by-acls': 'true' }
  t.deepEqual((await run(t, [{ headers }, indexed('4')])).problems, ['discovery.consulFiltered', undefined])
})

test('bug: only an empty list that may be wrong gets the grace period', async (t) => {
  const listed = (check: object): Reply => ({
    ...indexed('5'),
    body: JSON.stringify([{ Node: { Address: '192.0.2.1' }, Service: { Port: 80 }, Checks: [check] }]),
  })
  const passing = listed({ Status: 'passing' })
  const later = (headers: Reply['headers']): Reply => ({ headers: { 'x-consul-index': '6', ...headers } })
  const denying = later({ 'x-consul-default-acl-policy': 'deny' })
  const lastGrace = async (replies: readonly Reply[], isAnonymous = false) =>
    (await run(t, replies, isAnonymous)).graces.at(-1)
  t.is(await lastGrace([listed({ Status: 'critical' })]), 0, 'failed check')
  t.is(await lastGrace([passing, denying]), 0, 'deregistration')
  t.is(await lastGrace([passing, denying], true), Infinity, 'anonymous')
  t.is(await lastGrace([passing, later({ 'x-consul-results-filtered-by-acls': 'true' })]), Infinity, 'filtered')
  t.is(await lastGrace([passing, indexed('5')]), Infinity, 'same index')
  t.is(await lastGrace([passing, indexed('2'), indexed('2')]), Infinity, 'restored catalog')
  t.is(await lastGrace([listed({ CheckID: '_node_maintenance' }), indexed('6')]), Infinity, 'new watch')
})

test('an instance without a port is reported, and missing weights and checks have defaults', (t) => {
  const entry = (Port: unknown) => ({ Node: { Node: 'n', Address: '192.0.2.1' }, Service: { ID: 's', Port } })
  const { endpoints, problem } = readInstances(JSON.stringify([entry(0), entry('80'), entry(80)]), {})
  t.deepEqual(endpoints, [{ address: '192.0.2.1', port: 80, weight: 1 }])
  t.is(problem?.text, 'instance n/s is not used: it has no port (unused instances: 2)')
})

test('two quick changes are fetched at once, more are spaced out, and large lists more so', (t) => {
  const rate = new QueryRate()
  t.deepEqual(
    [0, 0, 0, 250, 10_000].map((nowMs) => rate.delayMs(nowMs, 100)),
    [0, 0, 250, 250, 0],
  )
  t.deepEqual(
    [20_000, 20_000, 20_000].map((nowMs) => rate.delayMs(nowMs, 8192 * 1000)),
    [0, 0, 1000],
  )
})

const listOf = (...services: object[]): string =>
  JSON.stringify(services.map((Service) => ({ Node: { Address: '192.0.2.1' }, Service })))

test('an instance with named ports gets traffic on the selected one, or else on its default', (t) => {
  const body = listOf(
    {
      Port: 0,
      Ports: [
        { Name: 'admin', Port: 81 },
        { Name: 'http', Port: 80, Default: true },
      ],
    },
    { Port: 82, Ports: null },
  )
  t.deepEqual(
    readInstances(body, {}).endpoints.map(({ port }) => port),
    [80, 82],
  )
  const { endpoints, problem } = readInstances(body, { portName: 'admin' })
  t.deepEqual([endpoints.map(({ port }) => port), problem?.code], [[81], 'consul.noNamedPort'])
})

test('a terminating gateway is not a sidecar', (t) => {
  const body = listOf({ Kind: 'connect-proxy', Port: 1 }, { Kind: 'terminating-gateway', Port: 2 }, { Port: 3 })
  t.deepEqual(
    readInstances(body, {}, () => 'id').endpoints.map(({ port }) => port),
    [1, 3],
  )
})
