/** The examples of the manual, as printed there: through a real proxy, and against the type declarations. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import test, { type ExecutionContext } from 'ava'
import { until, type TestProxy } from '../../traffic/proxy/testing/proxy.ts'
import { startServiceProxy, type ServiceProxy } from '../../services/testing/service-proxy.ts'
import { scriptDeclarations } from './declarations.ts'

const root = join(import.meta.dirname, '../../..')
const page = readFileSync(join(root, 'docs/reference/scripts.md'), 'utf8').split('\n## Examples\n')[1]!
const examples = new Map(
  [...page.matchAll(/^### (.+)\n[^]*?```ts\n([^]*?)```/gm)].map(([, title, source]) => [title!, source!]),
)
const html = '<a href="http://shop.internal/a">해치</a>'.repeat(100)

const servers = ['a', 'b', 'europe', 'accounts'].map((member) =>
  createServer(async (request, response) => {
    const { url = '', headers } = request
    const body = await text(request)
    if (member === 'accounts') response.writeHead(headers['x-api-key'] === 'known' ? 200 : 404).end('{"plan":"gold"}')
    else if (url === '/error') response.writeHead(500).end('a stack trace')
    else if (url === '/cookies')
      response.setHeader('set-cookie', ['a=1; Expires=Wed, 01 Jan 2070 00:00:00 GMT', 'b=2; secure']).end()
    else if (url.startsWith('/page')) {
      response.statusCode = headers.range === undefined ? 200 : 206
      response.setHeader('content-type', url.endsWith('.txt') ? 'text/plain' : 'text/html')
      if (url.endsWith('.gz')) response.setHeader('content-encoding', 'gzip')
      response.end(url.endsWith('.gz') ? gzipSync(html) : html)
    } else response.end(JSON.stringify({ member, url, headers, body }))
  }),
)
const logs: string[] = []
let running: ServiceProxy
let proxy: TestProxy

test.before(async () => {
  await Promise.all(servers.map((server) => once(server.listen(0, '127.0.0.1'), 'listening')))
  running = await startServiceProxy(1, { log: (_level, line) => void logs.push(line) })
  proxy = running.test
})

test.after.always(async () => {
  await running.stop()
  for (const server of servers) server.close()
})

async function apply(source: string): Promise<void> {
  const [a, b, europe, accounts] = servers.map((server, at) => ({
    name: `m${at}`,
    address: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
  }))
  await proxy.apply({
    haechi: 1,
    pools: [
      { name: 'shop', balance: 'hash', members: [a, b] },
      { name: 'europe', members: [europe] },
      { name: 'accounts', members: [accounts] },
    ],
    maps: [{ name: 'moved', entries: [{ exact: '/old', value: '/new' }] }],
    scripts: [{ name: 'example', source }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: proxy.port, pool: 'shop', scripts: ['example'] }],
  })
}

const send = (path: string, init?: RequestInit) =>
  fetch(`http://127.0.0.1:${proxy.port}${path}`, { redirect: 'manual', ...init })
const seen = async (path: string, init?: RequestInit) => (await send(path, init)).json()

const checks: Record<string, (t: ExecutionContext) => Promise<void>> = {
  async 'Choose a pool by header'(t) {
    t.is((await send('/')).status, 400)
    t.is((await seen('/', { headers: { 'X-Tenant': 'eu-1' } })).member, 'europe')
    t.regex((await seen('/', { headers: { 'X-Tenant': 'us-1' } })).member, /^[ab]$/)
  },
  async 'Redirect from a map'(t) {
    const { status, headers } = await send('/OLD')
    t.deepEqual([status, headers.get('location')], [301, '/new'])
    t.is((await send('/other')).status, 200)
  },
  async 'Remove tracking parameters'(t) {
    t.is((await seen('/a?utm_source=x&id=1&utm_medium=y')).url, '/a?id=1')
    t.is((await seen('/a?utm_source=x')).url, '/a')
    t.is((await seen('/a?q=a%20b')).url, '/a?q=a%20b')
  },
  async 'Mark every cookie as secure'(t) {
    t.deepEqual((await send('/cookies')).headers.getSetCookie(), [
      'a=1; Expires=Wed, 01 Jan 2070 00:00:00 GMT; Secure',
      'b=2; secure',
    ])
  },
  async 'Replace text in a response body'(t) {
    const replaced = '<a href="https://www.shop.example/a">해치</a>'.repeat(100)
    for (const path of ['/page', '/page.gz'])
      t.true((await (await send(path, { headers: { range: 'bytes=0-' } })).text()) === replaced, path)
    t.true((await (await send('/page.txt')).text()) === html)
    t.is((await send('/page', { method: 'HEAD' })).status, 200)
  },
  async 'Route by a JSON body'(t) {
    const body = '{"currency":"EUR"}'
    t.like(await seen('/', { method: 'POST', body }), { member: 'europe', body })
    t.regex((await seen('/', { method: 'POST', body: '{}' })).member, /^[ab]$/)
    for (const bad of ['{', body.padEnd(5000)]) t.is((await send('/', { method: 'POST', body: bad })).status, 400)
  },
  async 'Ask another service'(t) {
    t.is((await seen('/', { headers: { 'x-api-key': 'known', 'x-plan': 'own' } })).headers['x-plan'], 'gold')
    t.is((await send('/')).status, 403)
  },
  async 'Fail over when too few members are healthy'(t) {
    t.regex((await seen('/')).member, /^[ab]$/)
    proxy.proxy.setMemberHealth('shop', 'm0', 'down')
    t.is((await seen('/')).member, 'europe')
  },
  async 'Keep a chat room on one member'(t) {
    const members = new Set()
    for (let room = 0; room < 30; room++) {
      const { member } = await seen(`/rooms/${room}/join`)
      t.is((await seen(`/rooms/${room}/messages`)).member, member)
      members.add(member)
    }
    t.is(members.size, 2)
  },
  async 'Hide, log and count server errors'(t) {
    const response = await send('/error')
    t.deepEqual(
      [response.status, response.headers.get('retry-after'), await response.text()],
      [503, '30', 'Try again later'],
    )
    await until('the line is logged', () => logs.some((line) => line.includes('server error at /error')))
  },
}

for (const [title, source] of examples) {
  test.serial(title, async (t) => {
    await apply(source)
    await checks[title]!(t)
  })
}

test('the examples compile against the declarations, and a misspelled member does not', (t) => {
  t.deepEqual([...examples.keys()], Object.keys(checks))
  const cwd = mkdtempSync(join(tmpdir(), 'haechi-scripts-'))
  t.teardown(() => rmSync(cwd, { recursive: true }))
  const files = new Map([...examples.values()].map((source, at) => [`${at}.ts`, source]))
  files.set('haechi.d.ts', scriptDeclarations).set('wrong.ts', files.get('0.ts')!.replace('usePool', 'usePol'))
  for (const [name, source] of files) writeFileSync(join(cwd, name), source)
  const { stdout } = spawnSync(
    join(root, 'node_modules/.bin/tsc'),
    ['--noEmit', '--strict', '--pretty', 'false', '--lib', 'es2023', ...files.keys()],
    { cwd, encoding: 'utf8' },
  )
  t.regex(stdout, /^wrong\.ts.*usePol.*\n$/)
})
