/** Checks over HTTP/2 against `node:http2`, from the configuration to the result. */
import { once } from 'node:events'
import {
  createSecureServer,
  createServer,
  performServerHandshake,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from 'node:http2'
import { createServer as createTcpServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { TestAuthority } from '../../proxy/testing/certificates.ts'
import { createHealthMonitor } from '../monitor.ts'

const authority = await TestAuthority.create('members')
const [site, client] = [await authority.issue('site', ['api.example.com']), await authority.issue('client', ['lb'])]
const certificate = { cert: site.chain, key: site.key }

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  server.on('connection', (socket: Socket) => t.teardown(() => void socket.destroy()))
  t.teardown(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

const validate = (port: number, check: object, pool: object = {}): ReturnType<typeof validateDocument> =>
  validateDocument({
    haechi: 1,
    pools: [
      {
        name: 'p',
        members: [{ name: 'a', address: '127.0.0.1', port }],
        healthCheck: { timeout: '60s', ...check },
        ...pool,
      },
    ],
  })

async function probe(port: number, check: object, fields: object = { protocol: 'http2' }): Promise<string> {
  const result = validate(port, check, fields)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const pool = result.document.pools[0]!
  const monitor = createHealthMonitor({ onChange: () => undefined })
  monitor.useCertificates({ authorities: [{ name: 'members', certificates: authority.pem }], keyPairs: [client] })
  const { success, detail } = await monitor.tryMember(pool, pool.members[0]!, 60_000)
  return `${success ? 'up' : 'down'}: ${detail.replace(/ in \d+ ms/, '')}`
}

function serving(_request: Http2ServerRequest, response: Http2ServerResponse): void {
  response.setHeader('content-type', 'application/grpc+proto')
  response.addTrailers({ 'grpc-status': '0' })
  response.end(Buffer.from('00000000020801', 'hex'))
}

test('the request has the method, path, host and headers of the check, also beyond one frame', async (t) => {
  let seen = {}
  const port = await listen(
    t,
    createServer(({ headers }, response) => ((seen = headers), response.end())),
  )
  const headers = Array.from({ length: 31 }, (_, at) => ({ name: `X-${at}`, value: 'v'.repeat(1024) }))
  const check = { type: 'http', method: 'PUT', path: '/a?b', host: 'example.com' }
  t.is(await probe(port, { ...check, headers: [...headers, { name: 'User-Agent', value: 'own' }] }), 'up: 200')
  t.like(seen, { ':method': 'PUT', ':path': '/a?b', ':authority': 'example.com', ':scheme': 'http' })
  t.like(seen, { 'user-agent': 'own', 'content-length': '0', 'x-30': 'v'.repeat(1024) })
})

test('status, text and pattern are judged as in HTTP/1.1', async (t) => {
  const server = createServer(({ url }, response) => {
    response.writeEarlyHints({ link: '</a>; rel=preload' })
    if (url === '/endless') response.write('ready')
    else if (url === '/large') response.end(`${'x'.repeat(16_383)}yz${'x'.repeat(1_000_000)}`)
    else response.writeHead(503).end('busy')
  })
  const port = await listen(t, server)
  const get = (path: string, more: object = {}): Promise<string> => probe(port, { type: 'http', path, ...more })
  t.is(await get('/'), 'down: 503')
  t.is(await get('/', { expectStatus: '503', expectBodyPattern: '^busy$' }), 'up: 503')
  t.is(await get('/', { expectStatus: '503', expectBodyPattern: '^bus$' }), 'down: 503, without the expected pattern')
  t.is(await get('/endless'), 'up: 200')
  t.is(await get('/endless', { expectBody: 'ready' }), 'up: 200')
  t.regex(await get('/endless', { expectBody: 'other', timeout: '100ms' }), /^down: .* within 100 ms/)
  t.is(await get('/large', { expectBodyPattern: 'xy$' }), 'up: 200')
  t.is(await get('/large', { expectBody: 'z' }), 'down: 200, without the expected text')
  t.is(await probe(port, { type: 'grpc' }), 'down: not a gRPC response: HTTP 503, ""')
})

test('the version is that of the pool on the traffic port, and HTTP/1.1 elsewhere', async (t) => {
  const server = createSecureServer({ ...certificate, allowHTTP1: true }, ({ httpVersion }, response) =>
    response.end(httpVersion),
  )
  const port = await listen(t, server)
  const expect = (expectBody: string, more: object = {}): object => ({ type: 'https', expectBody, ...more })
  t.is(await probe(port, expect('1.1'), { tls: { verify: false } }), 'up: 200')
  t.is(await probe(port, expect('2.0'), { tls: { verify: false }, protocol: 'http2' }), 'up: 200')
  t.is(await probe(port, expect('2.0'), { tls: { verify: false }, protocol: 'auto' }), 'up: 200')
  t.is(
    await probe(port, expect('1.1', { protocol: 'http1' }), { tls: { verify: false }, protocol: 'http2' }),
    'up: 200',
  )
  t.is(await probe(1, expect('1.1', { port })), 'up: 200')
  t.is(await probe(1, expect('2.0', { port, protocol: 'http2' })), 'up: 200')
})

test('the monitor follows a change of the protocol of the pool', async (t) => {
  const port = await listen(
    t,
    createServer((_request, response) => response.end()),
  )
  let changed: (health: string) => void = () => undefined
  const monitor = createHealthMonitor({ onChange: (_pool, _member, health) => changed(health) })
  t.teardown(() => monitor.stop())
  for (const [protocol, wanted] of [
    ['http2', 'up'],
    ['http1', 'down'],
    ['http2', 'up'],
  ]) {
    const result = validate(port, { type: 'http', interval: '10ms' }, { protocol })
    monitor.configure(result.ok ? result.document.pools : [])
    t.is(await new Promise((resolve) => (changed = resolve)), wanted)
  }
})

test('a TLS server without ALPN gets HTTP/2, as it does from the proxy', async (t) => {
  const port = await listen(
    t,
    createTlsServer(certificate, (socket) =>
      performServerHandshake(socket)
        .on('error', () => undefined)
        .on('stream', (stream) => stream.on('error', () => undefined).respond()),
    ),
  )
  t.is(await probe(port, { type: 'https' }, { tls: { verify: false }, protocol: 'http2' }), 'up: 200')
})

test('a gRPC check uses the TLS of its pool: server name, authority and client certificate', async (t) => {
  const port = await listen(
    t,
    createSecureServer({ ...certificate, ca: authority.pem, requestCert: true, rejectUnauthorized: true }, serving),
  )
  const tls = { serverName: 'api.example.com', authority: 'members' }
  const check = { type: 'grpc', verify: true }
  t.is(await probe(port, check, { tls: { ...tls, certificate: 'client' } }), 'up: serving status SERVING')
  t.regex(await probe(port, check, { tls }), /^down/)
  const cleartext = await listen(t, createServer(serving))
  t.is(await probe(port, { type: 'grpc', port: cleartext, tls: false }, { tls }), 'up: serving status SERVING')
})

test('the PROXY header comes before the preface, and an early close fails', async (t) => {
  let received = ''
  const server = createTcpServer((socket) =>
    socket
      .on('error', () => undefined)
      .on('data', (data) => (received += data.toString()).includes('SM') && socket.end()),
  )
  const result = await probe(await listen(t, server), { type: 'grpc' }, { sendProxyProtocol: 'v1' })
  t.is(result, 'down: connection closed before the HTTP/2 response was complete')
  t.regex(received, /^PROXY TCP4 [\d. ]+\r\nPRI \* HTTP\/2\.0/)
})

test('fields that would have no effect are refused', (t) => {
  const refused = (check: object, pool?: object): unknown => {
    const result = validate(80, check, pool)
    return result.ok ? [] : result.problems.map(({ field }) => field.split('/').at(-1))
  }
  t.deepEqual(refused({ type: 'http', service: 'a' }), ['service'])
  t.deepEqual(refused({ type: 'http', protocol: 'auto' }), ['protocol'])
  t.deepEqual(refused({ type: 'grpc', path: '/a', protocol: 'http2' }), ['path', 'protocol'])
  t.deepEqual(refused({ type: 'grpc', verify: true }), ['verify'])
  t.deepEqual(refused({ type: 'grpc', tls: false }, { tls: {} }), ['tls'])
})

test('bug: a check verifies as traffic does, but an xDS pool whose CA only clients know stays up', async (t) => {
  const server = createSecureServer({ ...certificate, allowHTTP1: true }, ({ httpVersion }, response) =>
    response.end(httpVersion),
  )
  const port = await listen(t, server)
  const untrusted = 'down: TLS: unable to verify leaf signature'
  t.is(await probe(port, { type: 'https' }, { tls: {} }), untrusted)
  t.regex(await probe(port, { type: 'https' }, { tls: { authority: 'members', verifyName: false } }), /^up/)
  t.is(await probe(port, { type: 'https' }, { tls: {}, xds: {} }), 'up: 200')
  t.is(await probe(port, { type: 'https', verify: true }, { tls: {}, xds: {} }), untrusted)
})
