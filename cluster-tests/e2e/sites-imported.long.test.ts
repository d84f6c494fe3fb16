/** Site edits of an imported configuration on a real cluster. Both nodes listen on one address, with two workers each. */
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { convert } from '../../node/import/import.ts'
import { startServer, visit } from '../../node/features/sites/testing/visits.ts'
import { freePort } from '../../testing/ports.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [port, www, blog] = [await freePort(), await startServer(), await startServer()]
const cluster = new LoopbackCluster('127.29.95.2')
const imported = `defaults
  mode http
frontend web
  bind 127.0.0.1:${port}
  use_backend www if { hdr(host) -i www.test }
  use_backend blog if { hdr(host) -i news.test } { path_beg /blog }
  default_backend www
backend www
  server a 127.0.0.1:${www.port}
backend blog
  server a 127.0.0.1:${blog.port}
`
const guarded = ['www.test', 'unknown.test', '127.0.0.1', '']
const neighbor = ['news.test', `NEWS.test.:${port}`]
const served = `200 ${www.port} /admin`

const configOn = async (id: string) => (await cluster.api<ConfigView>(id, 'GET', '/config')).body

const change = (id: string, method: string, path: string, body: unknown) =>
  until(`${id} accepts ${method} ${path}`, async () => {
    const response = await cluster.api(id, method, path, body, { 'if-match': `"${(await configOn(id)).revision}"` })
    if (response.status !== 200) throw new Error(JSON.stringify(response.body))
    return JSON.stringify(response.body)
  })

/** Waits until each host gets the reply on enough new connections to reach every worker. */
const allGet = (hosts: readonly string[], path: string, reply: string) =>
  until(`${path} gets ${reply}`, async () => {
    const visits = await Promise.all(
      hosts.flatMap((host) => Array.from({ length: 24 }, () => visit(port, false, host, [path]))),
    )
    const wrong = visits.flat().find((one) => one.reply !== reply)
    if (wrong !== undefined) throw new Error(JSON.stringify(wrong))
    return true
  })

async function onlyGuardedGet(path: string, reply: string): Promise<void> {
  await allGet(guarded, path, reply)
  await allGet(neighbor, '/admin', served)
}

const switchAccess = (host: string, body: object) => change('node2', 'PUT', `/sites/${host}/access`, body)

test('site edits hold for unknown hosts through the loss of the leader, and the other node can undo them', async (t) => {
  t.timeout(400_000)
  t.teardown(() => Promise.all([cluster.destroy(), www.close(), blog.close()]))
  await cluster.create()
  await change('node1', 'PUT', '/config', convert(imported, 'haproxy').document)
  const { document: original } = await configOn('node1')
  await onlyGuardedGet('/admin', served)

  const rules = [
    { path: '/admin', status: 451 },
    { path: '/v1/', pool: 'blog', replacePrefix: '/' },
  ]
  await change('node1', 'POST', '/sites/www.test/adopt', undefined)
  await change('node1', 'PATCH', '/sites/www.test', { rules })
  for (const [path, stripped] of Object.entries({ '/v1': '/', '/v1?a=1': '/?a=1', '/v1/': '/', '/v1/x': '/x' }))
    await allGet(['www.test'], path, `200 ${blog.port} ${stripped}`)
  await change('node2', 'PUT', '/sites/www.test/maintenance', { enabled: true })
  await onlyGuardedGet('/', '503 maintenance')

  await cluster.until('node2', 'node1 leads', ({ leader }) => leader === 'node1')
  await cluster.kill('node1')
  await onlyGuardedGet('/', '503 maintenance')
  await change('node2', 'PUT', '/sites/www.test/maintenance', { enabled: false })
  await onlyGuardedGet('/', `200 ${www.port} /`)
  await onlyGuardedGet('/admin', '451')
  await change('node2', 'PATCH', '/sites/www.test', { removeRules: ['/admin', '/v1'], bypass: ['www-test-admin'] })
  await onlyGuardedGet('/admin', served)
  t.like((await configOn('node2')).document, {
    pools: original.pools,
    sites: [{ pool: 'www', paths: undefined }, undefined],
  })

  const access = { allow: ['10.0.0.0/8'] }
  await switchAccess('news.test', access)
  for (const path of ['/', '/blog']) await allGet(neighbor, path, '403')
  await allGet(['www.test'], '/admin', served)
  await switchAccess('news.test', { clear: true })
  await onlyGuardedGet('/admin', served)
  await switchAccess('www.test', access)
  const { revision } = await configOn('node2')
  await cluster.start('node1')
  await until('node1 has caught up', async () => (await configOn('node1')).revision === revision)
  await cluster.kill('node2')
  await onlyGuardedGet('/', '403')
})
