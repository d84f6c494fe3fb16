/** Imported ordered rules in a cluster. Both nodes listen on one address, with two workers each. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import test from 'ava'
import { parse } from 'yaml'
import { ruleLimits } from '../../node/config/values/rule-limits.ts'
import { freePort } from '../../testing/ports.ts'
import { until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { importFile } from './imported.ts'

const cluster = new LoopbackCluster('127.29.102.2')
const [port, memberPort] = [await freePort(), await freePort()]
const member = createServer(({ url }, response) =>
  response.writeHead(url === '/broken' ? 500 : 200, { 'x-seen': url }).end('member'),
)

const source = `defaults
  mode http
  timeout connect 30s
  timeout client 30s
  timeout server 30s
frontend shop
  bind 127.0.0.1:${port}
  http-request replace-path ^/git(/.*) \\1
  http-request deny if { path_beg /admin }
  http-request set-path /admin/ping if { path /ping }
  http-response replace-header X-Seen (.*) seen:\\1
  http-response return status 503 if { status 500 }
  default_backend shop
backend shop
  server a 127.0.0.1:${memberPort}
`

const read = async (id: string, path: string) => (await cluster.api(id, 'GET', path)).body

/** The first response that is not about the cluster's readiness. */
const apply = (id: string, next: unknown) =>
  until(`${id} decides on a change`, async () => {
    const { revision } = await read(id, '/config')
    const response = await cluster.api(id, 'PUT', '/config', next, { 'if-match': `"${revision}"` })
    if (response.status === 412 || response.status >= 500) throw new Error(JSON.stringify(response.body))
    return response
  })

async function request(path: string): Promise<IncomingMessage> {
  const [response] = await once(get(`http://127.0.0.1:${port}${path}`, { agent: false }), 'response')
  return response.resume()
}

/** Waits for these results for three paths, on enough connections to reach every worker. */
const served = (...expected: string[]) =>
  until(`the results ${expected.join()}`, async () => {
    for (const [i, path] of ['/git/a', '/git/admin', '/git/broken'].entries()) {
      const responses = await Promise.all(Array.from({ length: 24 }, () => request(path)))
      const results = [...new Set(responses.map(({ statusCode, headers }) => headers['x-seen'] ?? statusCode))].join()
      if (results !== expected[i]) throw new Error(`${path}: ${results}`)
    }
    return true
  })

test('imported rules hold through a failover, a rename, a restart, a change to their limit and removal', async (t) => {
  t.timeout(400_000)
  t.teardown(() => Promise.all([cluster.destroy(), member.close()]))
  const { code, out, err } = await importFile(['--format', 'haproxy', '-'], source)
  t.is(code, 0, err)
  await once(member.listen(memberPort, '127.0.0.1'), 'listening')
  await cluster.create()
  t.like(await apply('node1', parse(out)), { status: 200 })
  await served('seen:/a', '403', '503')

  await cluster.kill('node1')
  await served('seen:/a', '403', '503')
  const document = parse(out.replaceAll('shop', 'store'))
  const [listener] = document.listeners
  t.like(await apply('node2', document), { status: 200, body: { changed: true } })
  await served('seen:/a', '403', '503')

  await cluster.start('node1')
  await until('the new name on node1', async () => (await cluster.api('node1', 'GET', '/pools/store')).status === 200)
  await cluster.kill('node2')
  await served('seen:/a', '403', '503')
  for (const [path, setting] of [
    ['/git/admin', /^listeners\/store\/rules\/\d$/],
    ['/git/broken', /\/responseRules\/\d$/],
  ] as const) {
    // Only some refusals of a burst are recorded.
    const ids: unknown[] = []
    const record = await until(`a record for ${path}`, async () => {
      ids.push((await request(path)).headers['x-haechi-reference'])
      const { refusals } = await read('node1', '/refusals?limit=1000')
      return refusals.find(({ id }: { id: string }) => ids.includes(id))
    })
    t.is(record.path, path)
    t.regex(record.setting, setting)
  }
  const tested = await cluster.api('node1', 'POST', '/route-test', {
    listener: 'store',
    host: 'a',
    target: '/git/admin',
  })
  t.like(tested.body, { status: 403, rules: [{ result: '/admin' }, { action: 'respond' }] })
  for (const phase of ['request', 'response'])
    t.regex(
      await read('node1', '/metrics'),
      new RegExp(`haechi_listener_rule_replies_total{[^}]*"store"[^}]*phase="${phase}"[^}]*} [1-9]`),
    )

  /** Pads both lists to this length. */
  const changed = (length: number) => {
    const padded = (rules: object[]) => [
      ...Array.from({ length: length - rules.length }, (_, i) => ({
        paths: [`/unused/${i}`],
        respond: { status: 410 },
      })),
      ...rules,
    ]
    const rules = padded([...listener.rules, { paths: ['/a'], setPath: { value: '/b' } }])
    return { ...document, listeners: [{ ...listener, rules, responseRules: padded(listener.responseRules) }] }
  }
  t.like(await apply('node1', changed(ruleLimits.perList + 1)), { status: 422 })
  t.like(await apply('node1', changed(ruleLimits.perList)), { status: 200 })
  await served('seen:/b', '403', '503')

  const listeners = [{ ...listener, rules: undefined, responseRules: undefined }]
  t.like(await apply('node1', { ...document, listeners }), { status: 200 })
  await served('/git/a', '/git/admin', '/git/broken')
})
