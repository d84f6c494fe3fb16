/** Sealed header values and the check of the cluster's ports. Both nodes listen on one address, with two workers each. */
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import test from 'ava'
import { freePort } from '../../testing/ports.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const host = '127.29.97.2'
const cluster = new LoopbackCluster(host)
const [port, memberPort] = [await freePort(), await freePort()]

/** The header that a health check must send, and those that checks have sent. */
let checkKey: string | undefined = 'planted-check-1'
const checks: (string | undefined)[] = []
const member = createServer(({ url, headers: { authorization } }, response) => {
  if (url === '/health') checks.push(authorization)
  response.writeHead(url === '/health' && authorization !== checkKey ? 401 : 200).end(authorization ?? 'none')
})

/** Without a version, the document has no secrets. */
function documentOf(name: string, version?: number) {
  const secrets = (header: string, use: string) =>
    version === undefined ? [] : [{ name: header, secret: `planted-${use}-${version}` }]
  const healthCheck = {
    type: 'http',
    path: '/health',
    interval: '1s',
    timeout: '1s',
    headers: secrets('Authorization', 'check'),
  }
  const routes = [
    {
      name,
      paths: ['/api'],
      pool: name,
      match: { headers: secrets('X-Api-Key', 'match') },
      headers: { setRequest: secrets('Authorization', 'edit') },
    },
  ]
  return {
    haechi: 1,
    pools: [{ name, healthCheck, members: [{ name: 'a', address: '127.0.0.1', port: memberPort }] }],
    listeners: [{ name, protocol: 'http', address: '127.0.0.1', port, routes }],
  }
}

const stored = async (id: string) => (await cluster.api(id, 'GET', '/config')).body

/** The first response that is not about the cluster's readiness. */
const apply = (id: string, next: unknown) =>
  until(`${id} decides on a change`, async () => {
    const response = await cluster.api(id, 'PUT', '/config', next, { 'if-match': `"${(await stored(id)).revision}"` })
    if (response.status === 412 || response.status >= 500) throw new Error(JSON.stringify(response.body))
    return response
  })

/** The distinct Authorization values at the member, or else statuses, on enough connections to reach every worker. */
async function resultsOf(key: string): Promise<string> {
  const results = await Promise.all(
    Array.from({ length: 32 }, async () => {
      const request = get(`http://127.0.0.1:${port}/api`, { agent: false, headers: { 'x-api-key': key } })
      const [response] = await once(request, 'response')
      const body = Buffer.concat(await response.toArray()).toString()
      return response.statusCode === 200 ? body : response.statusCode
    }),
  )
  return [...new Set(results)].join()
}

async function served(key: string, result: string): Promise<void> {
  const before = checks.length
  await until(
    'health checks with the current header',
    () => checks.length > before + 1 && checks.slice(-2).every((one) => one === checkKey),
  )
  await until(`the result ${result}`, async () => (await resultsOf(key)) === result)
}

test('header secrets and the port check hold through a failover, a restart, a rename, a change and removal', async (t) => {
  t.timeout(400_000)
  t.teardown(() => Promise.all([cluster.destroy(), member.close()]))
  await once(member.listen(memberPort, '127.0.0.1'), 'listening')
  await cluster.create()

  /** The API ports of both nodes and all three consensus ports, also those of a node that is down. */
  const refusesOwnPorts = async (id: string): Promise<void> => {
    const { document, revision } = await stored(id)
    for (const offset of [1, 2, 11, 12, 13]) {
      const listeners = [{ ...document.listeners[0], address: host, port: cluster.basePort + offset }]
      const { status, body } = await apply(id, { ...document, listeners })
      t.deepEqual([status, body.problems?.[0].field], [422, '/listeners/0/port'], `offset ${offset}`)
    }
    t.is((await stored(id)).revision, revision)
  }

  t.like(await apply('node1', documentOf('shop', 1)), { status: 200 })
  await served('planted-match-1', 'planted-edit-1')
  const { document } = await stored('node1')
  t.notRegex(JSON.stringify(document), /planted/)
  for (const key of ['wrong', '<hidden>', document.listeners[0].routes[0].match.headers[0].secret])
    t.is(await resultsOf(key), '404')
  await refusesOwnPorts('node1')

  await cluster.kill('node1')
  await served('planted-match-1', 'planted-edit-1')
  t.like(await apply('node2', documentOf('shop', 1)), { status: 200, body: { changed: false } })
  await refusesOwnPorts('node2')
  const renamed = JSON.parse(JSON.stringify(document).replaceAll('"shop"', '"store"'))
  t.like(await apply('node2', renamed), { status: 200, body: { changed: true } })
  await served('planted-match-1', 'planted-edit-1')

  await cluster.start('node1')
  await until('the new name on node1', async () => (await cluster.api('node1', 'GET', '/pools/store')).status === 200)
  await cluster.kill('node2')
  await served('planted-match-1', 'planted-edit-1')
  await refusesOwnPorts('node1')
  t.deepEqual([...new Set(checks)], ['planted-check-1'])

  t.like(await apply('node1', documentOf('store', 2)), { status: 200 })
  checkKey = 'planted-check-2'
  await served('planted-match-2', 'planted-edit-2')
  t.is(await resultsOf('planted-match-1'), '404')

  t.like(await apply('node1', documentOf('store')), { status: 200 })
  checkKey = undefined
  await served('any', 'none')
  for (const path of ['/audit', '/config/revisions', '/status'])
    t.notRegex(JSON.stringify((await cluster.api('node1', 'GET', path)).body), /planted|secret-unreadable/, path)
  t.notRegex(cluster.wholeLog, /planted|cannot decrypt/)
})
