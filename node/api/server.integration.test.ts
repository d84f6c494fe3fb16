import { once } from 'node:events'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { connect as connectTls } from 'node:tls'
import { Validator } from '@seriousme/openapi-schema-validator'
import { makeCertificate } from '../traffic/certificates/testing/chain.ts'
import { request as overSocket } from '../cli/core/client.ts'
import { apiLimits, createApi } from './server.ts'
import { call, document, problemOf, putConfig, test } from './testing/api.ts'
import { listRoutes } from './testing/node.ts'
import { until } from '../../testing/until.ts'

test('a path without a route gets a 404 problem, the console’s page or a static file', async (t) => {
  const { api } = t.context
  problemOf(t, await call(api, 'GET', '/nosuch'), 404, 'not-found')
  problemOf(t, await call(api, 'POST', '/status', { body: {} }), 404, 'not-found')
  problemOf(t, await call(api, 'GET', '//assets/nosuch.js', { headers: { accept: '*/*' } }), 404, 'not-found')
  const page = await call(api, 'GET', '//pools/web', { headers: { accept: 'text/html' } })
  t.is(page.status, 200)
  t.regex(page.text, /Haechi console/)
  t.is(page.headers.get('cache-control'), 'no-cache')
  const policy = page.headers.get('content-security-policy')!
  t.regex(policy, /script-src 'self'(;|$)/)
  t.regex(policy, /frame-ancestors 'none'/)
  t.is(page.headers.get('x-content-type-options'), 'nosniff')
  const root = await call(api, 'GET', '//')
  t.is(root.headers.get('cache-control'), 'no-cache')
  const asset = await call(api, 'GET', '//assets/index-abc123.js')
  t.is(asset.text, 'console')
  t.is(asset.headers.get('cache-control'), 'public, max-age=31536000, immutable')
  problemOf(t, await call(api, 'GET', '//..%2f..%2fapi.sock'), 404, 'not-found')
})

test('the console is served compressed, and its CSP allows health requests to the other nodes', async (t) => {
  const { api, directory } = t.context
  writeFileSync(join(directory, 'console', 'assets', 'index-abc123.js.gz'), gzipSync('console, compressed'))
  const asset = await call(api, 'GET', '//assets/index-abc123.js', { headers: { 'accept-encoding': 'gzip, br' } })
  t.is(asset.text, 'console, compressed')
  t.is(asset.headers.get('content-encoding'), 'gzip')
  t.regex(asset.headers.get('content-type')!, /javascript/)
  t.is(
    (await call(api, 'GET', '//assets/index-abc123.js', { headers: { 'accept-encoding': 'identity' } })).text,
    'console',
  )
  const policy = (await call(api, 'GET', '//', { headers: { accept: 'text/html' } })).headers.get(
    'content-security-policy',
  )!
  t.regex(policy, /connect-src 'self' http:\/\/192\.0\.2\.2:8443(;|$)/, 'neither itself nor the witness')
  t.is((await call(api, 'GET', '/health')).headers.get('cross-origin-resource-policy'), 'cross-origin')
  t.is((await call(api, 'GET', '/session')).headers.get('cross-origin-resource-policy'), 'same-origin')
})

test('large responses are compressed for the clients that accept it, and the CLI reads them', async (t) => {
  const { api } = t.context
  const token = await t.context.token('viewer')
  const read = (path: string, encoding: string) =>
    call(api, 'GET', path, { token, headers: { 'accept-encoding': encoding } })
  t.is((await read('/config', 'gzip')).headers.get('content-encoding'), null)
  const prefixes = Array.from({ length: 4000 }, (_, at) => `10.${at >> 8}.${at & 255}.0/24`)
  const etag = (await read('/config', 'gzip')).headers.get('etag')!
  const put = { token: await t.context.token('administrator'), body: { prefixes }, headers: { 'if-match': etag } }
  t.is((await call(api, 'PUT', '/access-lists/office', put)).status, 200)
  const [plain, compressed] = [await read('/config', 'gzip;q=0, br'), await read('/config', 'br, gzip;q=0.5')]
  t.is(plain.headers.get('content-encoding'), null)
  t.is(compressed.headers.get('content-encoding'), 'gzip')
  t.is(compressed.headers.get('vary'), 'accept, accept-encoding')
  t.is(compressed.text, plain.text)
  const byCli = await overSocket({ url: api.url, token }, { method: 'GET', path: '/api/v1/config' })
  t.is(byCli.headers['content-encoding'], 'gzip')
  t.deepEqual(byCli.body, JSON.parse(plain.text))
})

test('the status and the list of servers can be limited to pools', async (t) => {
  const { api } = t.context
  const token = await t.context.token('viewer')
  const read = async (path: string) => JSON.parse((await call(api, 'GET', path, { token })).text)
  t.is((await putConfig(t.context, document, '"1"')).status, 200)
  const [{ name }] = (await read('/status')).pools
  t.like((await read(`/status?pools=${name},unknown`)).pools, [{ name }])
  t.deepEqual((await read('/status?pools=')).pools, [])
  t.not((await read(`/servers?pool=${name}`)).length, 0)
  t.deepEqual(await read('/servers?pool=unknown'), [])
})

test('health needs no sign-in', async (t) => {
  t.deepEqual((await call(t.context.api, 'GET', '/health')).body, { ok: true })
})

test('the OpenAPI document has every route', async (t) => {
  const { api, node } = t.context
  const document = (await call(api, 'GET', '//api/docs/json')).body as {
    openapi: string
    paths: Record<string, Record<string, object>>
    components: { schemas: object }
  }
  t.is(document.openapi, '3.1.0')
  for (const { method, url } of await listRoutes(node)) {
    const path = url.replaceAll(/:(\w+)/g, '{$1}')
    t.truthy(document.paths[path]?.[method.toLowerCase()], `${method} ${path}`)
  }
  t.true('ConfigurationDocument' in document.components.schemas)
  t.deepEqual(await new Validator().validate(document), { valid: true })
  const references = JSON.stringify(document).matchAll(/"\$ref":"([^"]+)"/g)
  for (const [, reference] of references) {
    const name = /^#\/components\/schemas\/(.+)$/.exec(reference!)?.[1]
    t.true(name !== undefined && name in document.components.schemas, reference)
  }
  t.is((await call(api, 'GET', '//api/docs', { headers: { accept: 'text/html' } })).status, 200)
})

test('an address that exceeds the request rate gets 429', async (t) => {
  const api = await t.context.start({ ...apiLimits, requestsPerMinute: 5 }, true)
  for (let index = 0; index < 5; index++) t.is((await call(api, 'GET', '/health')).status, 200)
  const refused = await call(api, 'GET', '/health')
  problemOf(t, refused, 429, 'too-many-requests')
  t.true(Number(refused.headers.get('retry-after')) > 0)
  const socketPath = join(t.context.directory, 'api.sock')
  for (let index = 0; index < 10; index++)
    t.is((await overSocket({ socketPath }, { method: 'GET', path: '/api/v1/health' })).status, 200)
})

test('bug: one client cannot use up the API’s connections and lock administrators out', async (t) => {
  const api = await t.context.start({ ...apiLimits, connectionsOfOne: 3 })
  const sockets: Socket[] = []
  const { hostname, port } = new URL(api.url)
  /** Whether the connection is still open after a later one has been accepted or refused. */
  const open = async (localAddress: string): Promise<boolean> => {
    const socket = connect({ host: hostname, port: Number(port), localAddress })
    socket.on('error', () => undefined)
    sockets.push(socket)
    await once(socket, 'connect')
    socket.write('GET /api/v1/health HTTP/1.1\r\nhost: x\r\n\r\n')
    return Promise.race([once(socket, 'data').then(() => true), once(socket, 'close').then(() => false)])
  }
  try {
    for (let index = 0; index < 3; index++) t.true(await open('127.0.0.9'))
    t.false(await open('127.0.0.9'))
    t.true(await open('127.0.0.8'), 'others are let in')
    sockets[0]!.destroy()
    await until('a connection is accepted again', () => open('127.0.0.9'))
  } finally {
    for (const socket of sockets) socket.destroy()
  }
})

test('clients with SNI get the configured console certificate, and other nodes get the cluster’s', async (t) => {
  const [own, other] = [
    await makeCertificate('node1'),
    await makeCertificate('console.example.com', { names: ['console.example.com'] }),
  ]
  let named: { readonly chain: string; readonly key: string } | undefined
  const api = await createApi(
    t.context.node,
    {
      host: '127.0.0.1',
      port: 0,
      socketPath: join(t.context.directory, 'other.sock'),
      consoleDirectory: t.context.directory,
      tls: { certificate: own.pem, key: own.keyPem, named: () => named },
    },
    () => undefined,
  )
  const subject = async (servername: string): Promise<string> => {
    const socket = connectTls({
      host: '127.0.0.1',
      port: Number(new URL(api.url).port),
      servername,
      rejectUnauthorized: false,
    })
    await once(socket, 'secureConnect')
    const {
      subject: { CN },
    } = socket.getPeerCertificate()
    socket.destroy()
    return String(CN)
  }
  try {
    t.is(await subject('console.example.com'), 'node1')
    named = { chain: other.pem, key: other.keyPem }
    t.is(await subject('console.example.com'), 'console.example.com')
    t.is(await subject('CONSOLE.example.com'), 'console.example.com')
    t.is(await subject(''), 'node1')
    t.is(
      await subject('node1.example.com'),
      'node1',
      'bug: for every name, also those that only the cluster’s certificate is for',
    )
    named = { chain: 'spoilt', key: '' }
    t.is(await subject('console.example.com'), 'node1')
  } finally {
    await api.close()
  }
})

test('plain HTTP is for loopback only', async (t) => {
  const options = {
    port: 0,
    socketPath: join(t.context.directory, 'other.sock'),
    consoleDirectory: t.context.directory,
  }
  await t.throwsAsync(
    createApi(t.context.node, { host: '0.0.0.0', ...options }, () => undefined),
    { message: /plain HTTP/ },
  )
  await t.throwsAsync(
    createApi(t.context.node, { host: '192.0.2.1', ...options }, () => undefined),
    { message: /plain HTTP/ },
  )
})

test('only its owner can open the unix socket, and acts as the administrator `local`', async (t) => {
  await t.context.start(apiLimits, true)
  const socketPath = join(t.context.directory, 'api.sock')
  t.is(statSync(socketPath).mode & 0o777, 0o600)
  const local = (method: string, path: string, body?: unknown, headers: Record<string, string> = {}) =>
    overSocket({ socketPath }, { method, path: `/api/v1${path}`, headers, ...(body === undefined ? {} : { body }) })
  t.like((await local('GET', '/session')).body, {
    user: { name: 'local', role: 'administrator', mustChangePassword: false },
  })
  t.like((await local('PUT', '/config?comment=x', document, { 'if-match': '"1"' })).body, { revision: 2 })
  t.is((await local('GET', '/users')).status, 200)
  t.like((await local('GET', '/audit?limit=1')).body, [{ actor: { name: 'local', from: '', node: 'n1' } }])
  t.is((await local('GET', '/nosuch')).status, 404)
})

test('the unix socket is open to its group if that is configured', async (t) => {
  const socketPath = join(t.context.directory, 'group.sock')
  const api = await createApi(
    t.context.node,
    { host: '127.0.0.1', port: 0, socketPath, isSocketForGroup: true, consoleDirectory: t.context.directory },
    () => undefined,
  )
  t.is(statSync(socketPath).mode & 0o777, 0o660)
  await api.close()
})

test('a socket left by a dead process is replaced; a live one is an error', async (t) => {
  const { directory, node } = t.context
  const socketPath = join(directory, 'stale.sock')
  const options = { host: '127.0.0.1', port: 0, socketPath, consoleDirectory: directory }
  writeFileSync(socketPath, 'a file')
  await t.throwsAsync(
    createApi(node, options, () => undefined),
    { message: /not a socket/ },
  )
  rmSync(socketPath)
  const server = createServer().listen(socketPath)
  await new Promise((resolve) => server.once('listening', resolve))
  await t.throwsAsync(
    createApi(node, options, () => undefined),
    { message: /another process/ },
  )
  await new Promise((resolve) => server.close(resolve))
  const first = await createApi(node, options, () => undefined)
  await first.close()
  const second = await createApi(node, options, () => undefined)
  await second.close()
  t.pass()
})
