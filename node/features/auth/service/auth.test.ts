/** The guards and CORS on a `FakeProxy` that is connected to the real service, and their parts. */
import { createPublicKey, generateKeyPairSync, randomBytes, type KeyObject } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createTcpServer, type AddressInfo, type Socket } from 'node:net'
import { mock } from 'node:test'
import test, { type ExecutionContext } from 'ava'
import { SignJWT } from 'jose'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import { Page } from '../../../observe/metrics/metrics.ts'
import { ServiceChannels } from '../../../traffic/proxy/control/channels.ts'
import { claimLines, satisfies } from '../filter/core/claims.ts'
import { isStillAccepted, verifyToken } from '../filter/token.ts'
import { urlSignature } from '../filter/url-signature.ts'
import { VerdictCache } from '../filter/core/verdict-cache.ts'
import { CheckQueue, maxWaiting } from '../filter/waiting.ts'
import { workerStateOf } from '../filter/worker-state.ts'
import { grpcStatusOf } from '../../../traffic/proxy/http/grpc.ts'
import { Frame } from '../../../base/http2/frames.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import * as h2 from '../../../traffic/proxy/testing/http2-peer.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import { testContext } from '../../../services/testing/context.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { KeySet, refetchMs } from './key-set.ts'
import { algorithmsOf, readKeySet } from './keys.ts'
import { AuthService } from './service.ts'
import { Users } from './users.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const secret = 's'.repeat(32)
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const jwk = { ...ec.publicKey.export({ format: 'jwk' }), kid: 'one' }
const claimHeaders = [{ claim: 'sub', header: 'X-User' }]
const hmacProvider = { jwt: [{ name: 'p', secret, claimHeaders }] }
const ok = 'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n'

const sign = (
  claims: object,
  header: object = {},
  key: KeyObject | Uint8Array = Buffer.from(secret),
): Promise<string> =>
  new SignJWT({ exp: Date.now() / 1000 + 3600, ...claims }).setProtectedHeader({ alg: 'HS256', ...header }).sign(key)
const get = (fields = '', target = '/', method = 'GET'): string =>
  `${method} ${target} HTTP/1.1\r\nHost: A.example:80\r\n${fields}\r\n`
const bearer = (token: string): string => `Authorization: Bearer ${token}\r\n`
const basic = (credentials: string): string => `Authorization: Basic ${btoa(credentials)}\r\n`

const inputOf = (authProviders: object, listener: object = {}): object => ({
  haechi: 1,
  authProviders,
  pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'm', address: '192.0.2.10', port: 80 }] }],
  listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', auth: { provider: 'p' }, ...listener }],
})

function documentOf(input: object): ConfigurationDocument {
  const checked = validateDocument(input)
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

function start(t: ExecutionContext, providers: object, listener: object = {}) {
  const proxy = new FakeProxy(inputOf(providers, listener))
  const worker = proxy.runtime.channels
  const posted: unknown[] = []
  const channels = new ServiceChannels(1, (_worker, message) => {
    if (message.type === 'channel-state') worker.setState(message.name, structuredClone(message.state))
    else if (message.type === 'channel') worker.get(message.name).onMessage?.(message.message)
  })
  worker.post = (name, message) => {
    posted.push(message)
    channels.get(name).onMessage?.(0, message)
  }
  const service = new AuthService(testContext({ channels, key: () => randomBytes(32) }))
  t.teardown(() => service.stop())
  const configure = (next: object): void => service.configure(effectiveOf(documentOf(inputOf(next, listener))))
  configure(providers)
  proxy.listener.onUpdate!()
  const open = (request: string): FakeConnection => {
    const client = proxy.client()
    client.receives(request)
    return client
  }
  /** @returns what the client and the member got */
  const send = async (request: string, responseFields = ''): Promise<{ response: string; member: string }> => {
    const before = proxy.connections.length
    const client = open(request)
    await until('a verdict', () => client.sent !== '' || proxy.connections.length > before)
    const member = proxy.connections[before]
    member?.connects()
    member?.receives(`${ok}${responseFields}\r\n`)
    return { response: client.sent, member: member?.sent ?? '' }
  }
  const status = async (request: string): Promise<number> => Number((await send(request)).response.slice(9, 12))
  const metrics = (): string => {
    const page = new Page()
    service.metrics(page)
    return page.text()
  }
  return { proxy, posted, configure, open, send, status, metrics }
}

async function startKeyServer(t: ExecutionContext) {
  const state = { body: JSON.stringify({ keys: [jwk] }), status: 200, requests: 0 }
  const server = createServer((_request, response) => {
    state.requests++
    response.writeHead(state.status).end(state.body)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  return { state, jwksUrl: `http://127.0.0.1:${(server.address() as AddressInfo).port}/keys` }
}

const settingsOf = (key: KeyObject) => ({
  keys: [{ id: 'one', key, algorithms: algorithmsOf(key) }],
  issuer: 'i',
  audiences: ['a'],
  skewMs: 10_000,
})
const valid = { iss: 'i', aud: ['x', 'a'], exp: 2000 }

test('tokens: every public key algorithm, and only with its type of key', async (t) => {
  const pairs = [
    generateKeyPairSync('rsa', { modulusLength: 2048 }),
    ec,
    generateKeyPairSync('ec', { namedCurve: 'P-384' }),
    generateKeyPairSync('ec', { namedCurve: 'P-521' }),
    generateKeyPairSync('ed25519'),
  ]
  t.is(pairs.flatMap(({ publicKey }) => algorithmsOf(publicKey)).length, 10)
  for (const { publicKey, privateKey } of pairs) {
    for (const alg of algorithmsOf(publicKey)) {
      const token = await sign(valid, { alg }, privateKey)
      for (const other of pairs) {
        const expected = other.publicKey === publicKey ? { claims: valid, expiresEpochMs: 2_010_000 } : 'algorithm'
        t.deepEqual(verifyToken(token, settingsOf(other.publicKey), 0), expected, alg)
      }
      t.is(verifyToken(token.replace(/[^.]+$/, 'AAAA'), settingsOf(publicKey), 0), 'signature')
    }
    const pem = Buffer.from(publicKey.export({ type: 'spki', format: 'pem' }))
    t.is(verifyToken(await sign(valid, {}, pem), settingsOf(publicKey), 0), 'algorithm')
  }
})

test('tokens: claims, clock skew and malformed input', async (t) => {
  const check = (token: string, nowMs = 1_000_000): string => {
    const result = verifyToken(token, settingsOf(ec.publicKey), nowMs)
    return typeof result === 'string' ? result : 'valid'
  }
  const tokenWith = (claims: object, header = {}) =>
    sign({ ...valid, ...claims }, { alg: 'ES256', ...header }, ec.privateKey)
  for (const [claims, expected] of [
    [{ exp: 991, nbf: 1010, aud: 'a' }, 'valid'],
    [{ exp: 990 }, 'expired'],
    [{ exp: undefined }, 'noExpiry'],
    [{ exp: '2000' }, 'malformed'],
    [{ nbf: 1011 }, 'early'],
    [{ iss: 'I' }, 'issuer'],
    [{ aud: 'aa' }, 'audience'],
    [{ aud: undefined }, 'audience'],
    [{ deep: JSON.parse('['.repeat(40) + ']'.repeat(40)) as unknown }, 'malformed'],
    [{ long: 'x'.repeat(13_000) }, 'malformed'],
  ] as const)
    t.is(check(await tokenWith(claims)), expected, JSON.stringify(claims).slice(0, 50))
  t.is(check(await tokenWith({}, { kid: 'two' })), 'unknownKey')
  const [header, payload, signature] = (await tokenWith({})).split('.')
  const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
  t.is(check(`${part({ alg: 'none' })}.${payload}.`), 'algorithm')
  t.is(check(`${header}.${part({ ...valid, sub: 'root' })}.${signature}`), 'signature')
  for (const first of [part({ alg: 'ES256', crit: ['x'] }), part(null), part([]), 'x', '', `${header}.${header}`])
    t.is(check(`${first}.${payload}.${signature}`), 'malformed')
})

test('claims: rules, and headers that stay one line of text', (t) => {
  const claims = {
    scope: 'a b',
    name: 'a b',
    'x.y': 1,
    realm: { roles: ['r', 'p,q'] },
    none: null,
    sub: ' 한\r\nX: 5%',
  }
  const holds = (name: string, ...values: string[]): boolean => satisfies(claims, [{ name, values }])
  t.deepEqual(
    [holds('scope', 'c', 'b'), holds('x.y', '1'), holds('realm.roles', 'r'), holds('name')],
    [true, true, true, true],
  )
  t.deepEqual(
    [holds('name', 'a'), holds('none'), holds('constructor'), holds('realm.roles.length')],
    [false, false, false, false],
  )
  const headers = ['sub', 'realm.roles', 'none', 'realm'].map((claim, i) => ({ claim, header: `H${i}` }))
  t.is(
    claimLines(claims, headers).toString(),
    'H0: %20%ED%95%9C%0D%0AX: 5%25\r\nH1: r,p%2Cq\r\nH3: {"roles":["r","p,q"]}\r\n',
  )
})

test('the verdict cache compares all bytes, expires entries and is bounded', (t) => {
  const cache = new VerdictCache<string>(8)
  const set = (text: string, expires = Infinity): void => cache.set(Buffer.from(text), 0, text.length, text, expires)
  const find = (text: string): string | undefined => cache.get(Buffer.from(` ${text} `), 1, text.length + 1)
  set('user.signature')
  set('expired', Date.now())
  t.deepEqual(['user.signature', 'root.signature', 'expired'].map(find), ['user.signature', undefined, undefined])
  for (let i = 0; i < 10_100; i++) set(String(i))
  t.deepEqual(['user.signature', '10099'].map(find), [undefined, '10099'])
})

test('a full queue makes room for another client, whose turn comes soon', async (t) => {
  const refused: string[] = []
  const item = (client: string, isOverdue = false) => ({ client, isOverdue, refuse: () => void refused.push(client) })
  const queue = new CheckQueue<ReturnType<typeof item>>()
  queue.add(item('late', true))
  for (let i = 1; i < maxWaiting; i++) queue.add(item('flood'))
  t.deepEqual([queue.add(item('flood')), queue.add(item('user')), queue.size], [false, true, maxWaiting])
  await Promise.resolve()
  t.deepEqual([queue.next()?.client, queue.next()?.client, refused], ['flood', 'user', ['flood', 'late']])
})

test('JWT: challenges, required claims, counters, and verdicts that end with the settings', async (t) => {
  const auth = { provider: 'p', claims: [{ name: 'role', values: ['admin'] }] }
  const provider = { name: 'p', secret, tokenCookie: 'jwt', claims: [{ name: 'sub' }] }
  const { send, status, configure, metrics, proxy } = start(
    t,
    { jwt: [provider] },
    { routes: [{ name: 'r', paths: ['/admin'], pool: 'web', auth }] },
  )
  const token = await sign({ sub: 'u' })
  t.regex((await send(get())).response, /^HTTP\/1.1 401 [^]*WWW-Authenticate: Bearer realm="p"\r/)
  t.regex(
    (await send(get(bearer(await sign({ exp: 1 }))))).response,
    /error="invalid_token", error_description=".*expired"/,
  )
  t.is(await status(get(bearer(token))), 200)
  t.regex((await send(get(bearer(token), '/admin'))).response, /^HTTP\/1.1 403 [^]*error="insufficient_scope"/)
  t.is(await status(get(bearer(await sign({})))), 403)
  t.is(await status(get(bearer(await sign({ sub: 'u', role: 'admin' })), '/admin')), 200)
  t.is(await status(get(`Cookie: a=1\r\nCookie: xjwt=2; jwt=${token}; b=2\r\n`)), 200)
  t.is(await status(get(`Cookie: jwt=${token}; jwt=other\r\n`)), 401)
  t.is(await status(get(bearer(token) + bearer('other'))), 401)
  configure({ jwt: [{ ...provider, algorithms: ['HS512'] }] })
  t.is(await status(get(bearer(token))), 401)
  t.deepEqual(proxy.errors(), { 'auth-required': 5, 'auth-forbidden': 2 })
  for (const [result, count] of Object.entries({ allowed: 3, missing: 1, invalid: 4, forbidden: 2 }))
    t.true(metrics().includes(`haechi_auth_requests_total{provider="p",type="jwt",result="${result}"} ${count}\n`))
})

test('a guard without its state denies', (t) => {
  const client = new FakeProxy(inputOf(hmacProvider)).client()
  client.receives(get())
  t.regex(client.sent, /^HTTP\/1.1 503 [^]*auth-unavailable/)
})

test('JWT: invalid tokens wait for their turn, while cached tokens and other routes do not', async (t) => {
  const routes = [{ name: 'r', paths: ['/open'], pool: 'web', auth: { enabled: false } }]
  const publicKeys = [{ pem: ec.publicKey.export({ type: 'spki', format: 'pem' }) }]
  const { open, status, proxy } = start(t, { jwt: [{ name: 'p', publicKeys }] }, { routes })
  const [token, other] = [
    await sign({}, { alg: 'ES256' }, ec.privateKey),
    await sign({ a: 1 }, { alg: 'ES256' }, ec.privateKey),
  ]
  t.is(await status(get(bearer(token))), 200)
  const bad = get(bearer(token.replace(/[^.]+$/, other.split('.')[2]!)))
  const clients = [open(bad)]
  while (clients.at(-1)!.sent !== '' && clients.length < 900) clients.push(open(bad))
  t.is(clients.at(-1)!.sent, '')
  open(get(bearer(token)))
  open(get('', '/open'))
  t.is(proxy.connections.length, 3)
  t.is(await status(get(bearer(other))), 200)
  t.true(clients.every(({ sent }) => sent.startsWith('HTTP/1.1 401')))
})

test('JWT: requests wait for the first keys, and are denied if there are none', async (t) => {
  const { state, jwksUrl } = await startKeyServer(t)
  const request = get(bearer(await sign({}, { alg: 'ES256', kid: 'one' }, ec.privateKey)))
  const { status, configure, metrics } = start(t, { jwt: [{ name: 'p', jwksUrl }] })
  t.is(await status(request), 200)
  state.status = 500
  configure({ jwt: [{ name: 'p', jwksUrl, clockSkew: '1s' }] })
  t.is(await status(request), 200)
  configure({ jwt: [{ name: 'p', jwksUrl: `${jwksUrl}2` }] })
  t.is(await status(request), 503)
  t.regex(metrics(), /jwt_keys\{provider="p"\} 0\n[^]*fetches_total\{provider="p",result="failure"\} [1-9]/)
})

test.serial('a key set limits refetches, and keeps its keys for jwksMaxStale', async (t) => {
  const { state, jwksUrl } = await startKeyServer(t)
  const provider = documentOf(inputOf({ jwt: [{ name: 'p', jwksUrl, jwksRefresh: '1m', jwksMaxStale: '2m' }] }))
    .authProviders!.jwt[0]!
  let nowMs = 0
  let changes = 0
  const now = mock.method(Date, 'now', () => nowMs)
  t.teardown(() => now.mock.restore())
  const keySet = new KeySet(provider, {
    budgets: new Budgets(),
    log: () => undefined,
    nowMs: () => nowMs,
    authority: () => undefined,
    onChange: () => changes++,
  })
  await keySet.tick()
  await Promise.all([keySet.refetch(), keySet.refetch()])
  t.deepEqual([await keySet.refetch(), state.requests, changes], [refetchMs, 2, 1])
  const after = async (ms: number): Promise<number[]> => {
    nowMs = ms
    await keySet.tick()
    return [state.requests, keySet.keys.length]
  }
  const { body } = state
  state.body = '<html>'
  t.deepEqual(
    [await after(59_000), await after(60_000), await after(61_000)],
    [
      [2, 1],
      [3, 1],
      [3, 1],
    ],
  )
  t.deepEqual(
    [await after(179_000), await after(180_000)],
    [
      [4, 1],
      [4, 0],
    ],
  )
  state.body = body
  t.deepEqual(await after(190_000), [4, 0], 'the second failure has doubled the pause')
  await keySet.refetch()
  t.deepEqual(await after(190_000), [5, 1], 'a client does not wait for it')
})

test.serial('a key set obeys Retry-After, unless a client waits and there is no key', async (t) => {
  let [nowMs, requests, isBusy] = [0, 0, true]
  const server = createServer((_request, response) => {
    requests++
    if (isBusy) response.writeHead(503, { 'retry-after': '3600' }).end()
    else response.end(JSON.stringify({ keys: [jwk] }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const now = mock.method(Date, 'now', () => nowMs)
  t.teardown(() => (now.mock.restore(), server.close()))
  const jwksUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
  const provider = documentOf(inputOf({ jwt: [{ name: 'p', jwksUrl }] })).authProviders!.jwt[0]!
  const options = { log: () => undefined, nowMs: () => nowMs, authority: () => undefined, onChange: () => undefined }
  const keySet = new KeySet(provider, { ...options, budgets: new Budgets() })
  for (; nowMs < 600_000; nowMs += 10_000) await keySet.tick()
  t.is(requests, 1)
  isBusy = false
  await keySet.refetch()
  t.deepEqual([requests, keySet.keys.length], [2, 1])
  nowMs += refetchMs
  t.deepEqual([await keySet.refetch(), requests], [refetchMs, 2])
})

test('a key set has only signature keys that are public and strong', (t) => {
  const weak = generateKeyPairSync('rsa', { modulusLength: 1024 }).publicKey.export({ format: 'jwk' })
  const unusable = [
    null,
    1,
    weak,
    { kty: 'oct', k: 'AAAA' },
    { ...jwk, use: 'enc' },
    { ...jwk, alg: 'HS256' },
    { ...jwk, key_ops: ['encrypt'] },
  ]
  t.deepEqual(
    readKeySet(JSON.stringify({ keys: [...unusable, jwk] })).map(({ id }) => id),
    ['one'],
  )
  for (const text of ['', 'null', '{"keys":{}}'])
    t.throws(() => readKeySet(text), { message: /not a JSON Web Key Set/ })
})

test('identity headers of clients are removed on all routes, in both spellings and in trailers', async (t) => {
  const routes = [{ name: 'r', paths: ['/open'], pool: 'web', auth: { enabled: false } }]
  const { send, open, proxy } = start(t, hmacProvider, { routes })
  const forged = 'X-User: root\r\nx_user: root\r\nX.User: root\r\n'
  t.notRegex((await send(get(forged, '/open'))).member, /root/)
  const { member } = await send(get(`${forged}Connection: X-User\r\n${bearer(await sign({ sub: 'u' }))}`))
  t.deepEqual(member.match(/x.user: .*/gi), ['X-User: u'])
  for (const kept of ['', 'X-Sum: 1\r\n']) {
    open(`${get('Transfer-Encoding: chunked\r\n', '/open', 'POST')}1\r\na\r\n0\r\n${forged}${kept}\r\n`)
    proxy.last.connects()
    t.true(proxy.last.sent.endsWith(`\r\na\r\n0\r\n${kept}\r\n`), proxy.last.sent)
  }
  const head = h2.headers(1, h2.requestFields([['x_user', 'root']], { ':method': 'POST', ':path': '/open' }), false)
  const trailers = h2.headers(1, [
    ['x-user', 'root'],
    ['x-sum', '2'],
  ])
  proxy.http2Client().receives(h2.clientPreface + head + h2.frame(Frame.data, 0, 1, 'a') + trailers)
  proxy.last.connects()
  await until('the trailers', () => proxy.last.sent.includes('X-Sum: 2'))
  t.notRegex(proxy.last.sent, /root/)
})

test('a gRPC call without a token ends with the status unauthenticated', async (t) => {
  const client = start(t, hmacProvider).proxy.http2Client()
  const fields = h2.requestFields([['content-type', 'application/grpc']], { ':method': 'POST' })
  client.receives(h2.clientPreface + h2.headers(1, fields))
  await h2.turn()
  t.regex(
    h2.linesOf(h2.framesOf(client).find(({ type }) => type === Frame.headers)!),
    /grpc-status: 16\b[^]*auth-required/,
  )
})

test('gRPC calls that access rules refuse get a status that clients do not retry', (t) => {
  for (const code of ['auth-forbidden', 'geo-denied', 'waf-blocked', 'client-banned', 'challenge-required'] as const)
    t.is(grpcStatusNames[grpcStatusOf(code, 403)], 'permission-denied', code)
})

test('error pages replace the bodies of 401 and 403, and the challenge stays', async (t) => {
  const { send } = start(t, hmacProvider, {
    auth: { provider: 'p', claims: [{ name: 'admin' }] },
    errorPages: [{ statuses: [401, 403], body: 'No entry' }],
  })
  t.regex((await send(get())).response, /^HTTP\/1.1 401 [^]*WWW-Authenticate: Bearer[^]*\r\n\r\nNo entry$/)
  t.regex((await send(get(bearer(await sign({}))))).response, /^HTTP\/1.1 403 [^]*\r\n\r\nNo entry$/)
})

const basicProvider = { basic: [{ name: 'p', users: [{ name: 'u', password: 'right' }], claimHeaders }] }

test('a WebSocket opens with credentials, also after a pause, and not without them', async (t) => {
  const { open, proxy, status } = start(t, basicProvider)
  const upgrade = 'Connection: Upgrade\r\nUpgrade: websocket\r\n'
  t.is(await status(get(upgrade + basic('u:wrong'))), 401)
  // The first request waits for its password check, and the second finds the verdict.
  for (const count of [1, 2]) {
    const client = open(get(upgrade + basic('u:right')))
    await until('the upgrade is forwarded', () => proxy.connections.length === count)
    const member = proxy.last
    member.connects()
    t.regex(member.sent, /^(?=[^]*X-User: u\r\n)(?=[^]*Upgrade: websocket\r\n)/i)
    member.receives(`HTTP/1.1 101 Switching Protocols\r\n${upgrade}\r\nhello`)
    client.receives('frame')
    t.regex(client.sent, /^HTTP\/1.1 101 [^]*\r\n\r\nhello$/)
    t.regex(member.sent, /\r\n\r\nframe$/)
  }
})

test('Expect: 100-continue gets 100 only with credentials, and a refusal closes the connection', async (t) => {
  const { open, proxy, send } = start(t, basicProvider)
  const upload = (fields: string): string => get(`${fields}Expect: 100-continue\r\nContent-Length: 4\r\n`, '/', 'PUT')
  for (const fields of ['', basic('u:wrong')])
    t.regex((await send(upload(fields))).response, /^HTTP\/1.1 401 [^]*Connection: close\r\n/i)
  const client = open(upload(basic('u:right')))
  await until('the upload is forwarded', () => proxy.connections.length === 1)
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 100 Continue\r\n\r\n')
  t.is(client.sent, 'HTTP/1.1 100 Continue\r\n\r\n')
  client.receives('body')
  t.regex(proxy.last.sent, /X-User: u\r\n[^]*body$/)
  proxy.last.receives(`${ok}\r\n`)
  t.regex(client.sent, /HTTP\/1.1 200 /)
})

test('Basic: one check serves equal requests, survives a client that leaves, and ends with the password', async (t) => {
  const providerWith = (password: string) => ({
    basic: [{ name: 'p', users: [{ name: 'u', password }], claimHeaders }],
  })
  const { send, status, open, posted, configure, proxy } = start(t, providerWith('a:b'))
  const leaving = open(get(basic('u:a:b')))
  await Promise.resolve()
  leaving.breaks('ECONNRESET')
  const upload = open(`${get(`${basic('u:a:b')}Content-Length: 4\r\n`, '/', 'PUT')}body`)
  await until('the upload is forwarded', () => proxy.connections.length === 1 || upload.sent !== '')
  proxy.last.connects()
  t.regex(proxy.last.sent, /X-User: u\r\n[^]*body$/)
  t.is(await status(get(basic('u:a:b'))), 200)
  t.is(posted.length, 1)
  t.regex((await send(get())).response, /^HTTP\/1.1 401 [^]*WWW-Authenticate: Basic realm="p", charset="UTF-8"/)
  for (const wrong of [
    basic('u:a'),
    basic('v:a:b'),
    basic('u'),
    basic('u:a:b\0'),
    'Authorization: Basic dT!phOmI=\r\n',
  ])
    t.is(await status(get(wrong)), 401, wrong)
  configure(providerWith('new'))
  t.deepEqual([await status(get(basic('u:a:b'))), await status(get(basic('u:new')))], [401, 200])
})

test('Basic: an unknown user costs the hash of an existing one, always the same, and is never admitted', async (t) => {
  const settings: string[] = []
  const hash = async ({ setting }: { setting: string }): Promise<string> => settings[settings.push(setting) - 1]!
  const list = ['slow', 'fast'].map((name) => ({ name, passwordHash: name, groups: [] }))
  const users = new Users(list, { hasher: { hash }, decoyKey: Buffer.alloc(32), open: (text) => text })
  for (let i = 0; i < 40; i++) t.is(await users.check(btoa(`nobody${i % 20}:x`)), 'invalid')
  t.deepEqual(settings.slice(0, 20), settings.slice(20))
  t.is(new Set(settings).size, 2)
  t.deepEqual(await users.check(btoa('slow:x')), { sub: 'slow', groups: [] })
})

test('a signed URL is valid for its method, host, target and key, until it expires', async (t) => {
  const { status, configure } = start(t, { signedUrl: [{ name: 'p', keys: [{ name: 'k', secret }] }] })
  const signed = (host = 'a.example', expires = 4e9): string => {
    const target = `/f?a=1&expires=${expires}&key=k`
    return `${target}&signature=${urlSignature(secret, 'GET', host, target).toString('hex')}`
  }
  const statuses = [
    await status(get('', signed())),
    await status(get('', signed(), 'HEAD')),
    await status(get('', signed(), 'DELETE')),
  ]
  t.deepEqual(statuses, [200, 200, 403])
  for (const target of [
    '/f',
    signed('b.example'),
    signed('a.example', 1),
    `${signed()}&a=2`,
    signed().replace('=4', '=5'),
  ])
    t.is(await status(get('', target)), 403, target)
  configure({ signedUrl: [{ name: 'p', keys: [{ name: 'next', secret }] }] })
  t.is(await status(get('', signed())), 403)
})

const reroute = { name: 'v1', paths: ['/v1'], rewrite: { prefix: '/', last: true } }

test('a signed URL stays valid after a reroute, but only for its provider', async (t) => {
  const signedUrl = ['p', 'q'].map((name) => ({ name, keys: [{ name: 'k', secret: secret + name }] }))
  const routes = [reroute, { name: 'q', paths: ['/q'], pool: 'web', auth: { provider: 'q' } }]
  const { status } = start(t, { signedUrl }, { routes })
  for (const [path, expected] of [
    ['/v1/f', 200],
    ['/v1/q', 403],
  ] as const) {
    const target = `${path}?expires=4000000000&key=k`
    const signature = urlSignature(`${secret}p`, 'GET', 'a.example', target).toString('hex')
    t.is(await status(get('', `${target}&signature=${signature}`)), expected)
  }
})

test("a URL is signed as the client has it, not as the listener's rules make it", async (t) => {
  const rules = [{ setPath: { value: '/v2$path' } }, { setHeader: { name: 'Host', value: 'inner' } }]
  const { status } = start(t, { signedUrl: [{ name: 'p', keys: [{ name: 'k', secret }] }] }, { rules })
  const target = '/f?expires=4000000000&key=k'
  const signed = `${target}&signature=${urlSignature(secret, 'GET', 'a.example', target).toString('hex')}`
  t.deepEqual([await status(get('', signed)), await status(get('', `/x${signed}`))], [200, 403])
})

test("rules read the identity that a guard has stated, never the client's claim", async (t) => {
  const copyTo = (name: string): object[] => [{ setHeader: { name, value: '<${header.X-User}>' } }]
  const { send } = start(t, hmacProvider, {
    rules: copyTo('A'),
    routes: [{ name: 'all', pool: 'web', rules: copyTo('B') }],
  })
  const { member } = await send(get(`X-User: root\r\n${bearer(await sign({ sub: 'ann' }))}`))
  t.deepEqual(member.match(/(?<=^(a|b|x-user): ).*/gim), ['<>', '<ann>', 'ann'])
})

test('a rerouted request needs a token, and has one identity header', async (t) => {
  for (const route of [reroute, { ...reroute, auth: { enabled: false } }]) {
    const { send, status } = start(t, hmacProvider, { routes: [route] })
    t.is(await status(get('', '/v1/a')), 401)
    const { member } = await send(get(`X-User: root\r\n${bearer(await sign({ sub: 'ann' }))}`, '/v1/a'))
    t.deepEqual(member.match(/(?<=x-user: )\w+/gi), ['ann'])
  }
})

const corsOf = ({ response }: { response: string }): string[] =>
  response.match(/^(access-control-|vary).*/gim)?.toSorted() ?? []

test('CORS: preflights come before authentication, and only allowed origins get headers', async (t) => {
  const cors = {
    origins: ['https://a.test', 'https://*.b.test'],
    methods: ['PUT'],
    allowHeaders: ['*'],
    credentials: true,
  }
  const { send, status } = start(t, hmacProvider, { cors })
  const preflight = (origin: string) =>
    send(
      get(
        `Origin: ${origin}\r\nAccess-Control-Request-Method: PUT\r\nAccess-Control-Request-Headers: x-a\r\n`,
        '/',
        'OPTIONS',
      ),
    )
  for (const origin of ['https://a.test', 'https://x.y.b.test']) {
    const result = await preflight(origin)
    t.regex(result.response, /^HTTP\/1.1 204 /)
    t.deepEqual(corsOf(result), [
      'Access-Control-Allow-Credentials: true',
      'Access-Control-Allow-Headers: x-a',
      'Access-Control-Allow-Methods: PUT',
      `Access-Control-Allow-Origin: ${origin}`,
      'Access-Control-Max-Age: 600',
      'Vary: Access-Control-Request-Headers',
      'Vary: Origin',
    ])
  }
  for (const origin of [
    'null',
    'http://a.test',
    'https://a.test:1',
    'https://b.test',
    'https://xb.test',
    'https://.b.test',
    'https://c.test/.b.test',
  ])
    t.deepEqual(corsOf(await preflight(origin)), ['Vary: Origin'], origin)
  t.is(await status(get('Origin: https://a.test\r\n', '/', 'OPTIONS')), 401)
})

test('CORS: the headers replace those of the member, and are on 401 and 429', async (t) => {
  const routes = [
    { name: 'any', paths: ['/any'], pool: 'web', cors: { origins: ['*'], exposeHeaders: [] } },
    { name: 'limited', paths: ['/limited'], pool: 'web', rateLimit: { requests: 1, per: '1h' } },
  ]
  const { send } = start(t, hmacProvider, { cors: { origins: ['https://a.test'], exposeHeaders: ['X-A'] }, routes })
  const [origin, token] = ['Origin: https://a.test\r\n', bearer(await sign({}))]
  const ofMember = 'access-control-allow-origin: *\r\nAccess-Control-Allow-Credentials: true\r\nVary: Accept\r\n'
  const allowed = ['Access-Control-Allow-Origin: https://a.test', 'Access-Control-Expose-Headers: X-A']
  t.deepEqual(corsOf(await send(get(origin + token), ofMember)), [...allowed, 'Vary: Accept', 'Vary: Origin'])
  t.deepEqual(corsOf(await send(get(token), ofMember)), ['Vary: Accept', 'Vary: Origin'])
  t.deepEqual(corsOf(await send(get(token, '/any'))), ['Access-Control-Allow-Origin: *'])
  for (const status of ['401', '429']) {
    const result = await send(get(origin, '/limited'))
    t.deepEqual([result.response.slice(9, 12), ...corsOf(result)], [status, ...allowed, 'Vary: Origin'])
  }
})

test('a static key is refused if it is weak, of another type or incomplete', (t) => {
  const accepts = (pem: string): boolean =>
    validateDocument(inputOf({ jwt: [{ name: 'p', publicKeys: [{ pem }] }] })).ok
  const pemOf = (key: KeyObject, type: 'spki' | 'pkcs1' = 'spki'): string => String(key.export({ type, format: 'pem' }))
  const curve = (namedCurve: string): KeyObject => generateKeyPairSync('ec', { namedCurve }).publicKey
  const rsa = (bytes: number): KeyObject =>
    createPublicKey({
      format: 'jwk',
      key: { kty: 'RSA', e: 'AQAB', n: Buffer.alloc(bytes, 0xff).toString('base64url') },
    })
  const curves = [...['P-256', 'P-384', 'P-521'].map(curve), generateKeyPairSync('ed25519').publicKey]
  for (const pem of [...[...curves, rsa(256), rsa(1024)].map((key) => pemOf(key)), pemOf(rsa(256), 'pkcs1')]) {
    t.true(accepts(pem), pem)
    t.false(accepts(pem.replace(/\n(.{8}).{4}/, '\n$1')), pem)
  }
  for (const key of [rsa(255), rsa(1025), curve('secp256k1'), generateKeyPairSync('x25519').publicKey])
    t.false(accepts(pemOf(key)))
  t.false(accepts(pemOf(rsa(128), 'pkcs1')))
})

test('settings that cannot work are refused, without quoting secrets', (t) => {
  const jwt = (fields: object) => ({ jwt: [{ name: 'p', ...fields }] })
  const user = (fields: object) => ({ basic: [{ name: 'p', users: [{ name: 'u', ...fields }] }] })
  const signedUrl = [{ name: 'p', keys: [{ name: 'k', secret }] }]
  const passthrough = {
    protocol: 'tls-passthrough',
    auth: undefined,
    routes: [{ name: 'r', hosts: ['a.test'], pool: 'web', auth: { provider: 'p' } }],
  }
  const cases: [string, object, object?][] = [
    ['/jwt/0', jwt({})],
    ['/jwt/0/secret', jwt({ secret: 'hush' })],
    ['/jwt/0/jwksUrl', jwt({ jwksUrl: 'https://u:hush@a.test/' })],
    ['/jwt/0/authority', jwt({ jwksUrl: 'http://a.test/', authority: 'ca' })],
    ['/publicKeys/0/pem', jwt({ publicKeys: [{ pem: ec.privateKey.export({ type: 'pkcs8', format: 'pem' }) }] })],
    ['/algorithms/0', jwt({ secret, algorithms: ['RS256'] })],
    ['/claimHeaders/0/header', jwt({ secret, claimHeaders: [{ claim: 'a', header: 'Content_Length' }] })],
    ['/signedUrl/0/name', { ...hmacProvider, signedUrl }],
    ['/users/0', user({})],
    ['/users/0', { basic: [{ name: 'p', users: ['u:hush'] }] }],
    ['/users/0/passwordHash', user({ passwordHash: '{SHA}hush' })],
    ['/users/0/passwordHash', user({ passwordHash: 'hush\n' })],
    ['/users/0/passwordHash', user({ passwordHash: `$2y$31$${'a'.repeat(53)}` })],
    ['/auth/provider', hmacProvider, { auth: {} }],
    ['/auth/provider', hmacProvider, { auth: { provider: 'q' } }],
    ['/auth/claims', { signedUrl }, { auth: { provider: 'p', claims: [{ name: 'sub' }] } }],
    ['/0/auth', hmacProvider, { protocol: 'tcp' }],
    ['/routes/0/auth', hmacProvider, passthrough],
    ['/cors/origins', hmacProvider, { cors: {} }],
    ['/cors/origins/0', hmacProvider, { cors: { origins: ['*'], credentials: true } }],
    ['/cors/origins/0', hmacProvider, { cors: { origins: ['https://a.test/'] } }],
    ['/cors/origins/0', hmacProvider, { cors: { origins: ['https://a.test:443'] } }],
  ]
  for (const [ending, providers, listener] of cases) {
    const checked = validateDocument(inputOf(providers, listener))
    const problems = checked.ok ? [] : checked.problems
    t.true(
      problems.length > 0 && problems.every(({ field }) => field.endsWith(ending)),
      `${ending}: ${JSON.stringify(problems)}`,
    )
    t.notRegex(JSON.stringify(problems), /hush/)
  }
})

test('LDAP: a directory that hangs gets one connection, admits nobody and delays no other provider', async (t) => {
  const sockets: Socket[] = []
  const server = createTcpServer((socket) => sockets.push(socket.on('error', () => undefined)))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const servers = [`ldap://127.0.0.1:${(server.address() as AddressInfo).port}`]
  const directory = { servers, baseDn: 'dc=example', serverTimeout: '30s' }
  const providers = {
    ldap: [
      { name: 'p', ...directory },
      { name: 'no-ca', ...directory, authority: 'missing' },
    ],
    basic: [{ name: 'local', users: [{ name: 'a', password: 'b' }] }],
  }
  const routes = ['local', 'no-ca'].map((name) => ({
    name,
    paths: [`/${name}`],
    pool: 'web',
    auth: { provider: name },
  }))
  const { open, status, metrics } = start(t, providers, { routes })
  for (const credentials of ['a:', ':b', 'a:\xff']) t.is(await status(get(basic(credentials))), 401)
  t.is(await status(get(basic('a:b'), '/no-ca')), 503)

  const waiting = ['a', 'b', 'c'].map((name) => open(get(basic(`${name}:b`))))
  await until('the directory is asked', () => sockets.length > 0)
  t.is(await status(get(basic('a:b'), '/local')), 200)
  t.is(sockets.length, 1)
  server.close()
  sockets[0]!.destroy()
  await until('all are refused', () => waiting.every(({ sent }) => sent.startsWith('HTTP/1.1 503')))
  t.regex(metrics(), /haechi_auth_ldap_checks_total\{provider="p",result="unavailable"\} [1-3]/)
})

test('bug: members get an LDAP user’s name without the password, unless a header edit passes or removes it', async (t) => {
  const routeWith = (name: string, fields: object) => ({ name, paths: [`/${name}`], pool: 'web', ...fields })
  const open = { auth: { enabled: false } }
  const setRequest = [{ name: 'Authorization', value: '${header.authorization}', variables: true }]
  const routes = [
    routeWith('git', { headers: { setRequest } }),
    routeWith('none', { headers: { removeRequest: ['Authorization'] } }),
    routeWith('open', open),
    routeWith('local', { auth: { provider: 'local' } }),
    routeWith('moved', { pool: undefined, rewrite: { prefix: '/open', last: true } }),
  ]
  const providers = {
    ldap: [{ name: 'p', servers: ['ldap://127.0.0.1:1'], baseDn: 'dc=example' }],
    basic: [{ name: 'local', users: [{ name: 'kim', password: 'pass:word' }] }],
  }
  const { proxy, send } = start(t, providers, JSON.parse(JSON.stringify({ routes })))
  // As if the directory had accepted them.
  const accepted = Buffer.from(btoa('kim:pass:word'))
  const { verdicts } = workerStateOf(proxy.runtime).basic.get('p')!.current
  verdicts.set(accepted, 0, accepted.length, { claims: {}, lines: new Uint8Array(0) }, Infinity)
  const seen = async (path: string): Promise<string[]> => {
    const { member } = await send(get(basic('kim:pass:word'), path))
    t.regex(member, /^GET /)
    return [...member.matchAll(/authorization: Basic (.*)/gi)].map((found) => atob(found[1]!))
  }
  for (const path of ['/', '/moved']) t.deepEqual(await seen(path), ['kim:'], path)
  for (const path of ['/git', '/open', '/local']) t.deepEqual(await seen(path), ['kim:pass:word'], path)
  t.deepEqual(await seen('/none'), [])
})

test('a star as issuer and audience accepts tokens with any or no such claim', async (t) => {
  const { status } = start(t, { jwt: [{ name: 'p', secret, issuer: '*', audiences: ['*'] }] })
  for (const claims of [{}, { iss: 'a', aud: 'b' }]) t.is(await status(get(bearer(await sign(claims)))), 200)
})

test('an open tunnel outlasts the rotation of a fetched key, and not the removal of a configured one', async (t) => {
  const token = await sign({}, { alg: 'ES256', kid: 'one' }, ec.privateKey)
  const settings = { keys: [], issuer: undefined, audiences: [], skewMs: 0 }
  t.true(isStillAccepted(token, { ...settings, fetchesKeys: true }))
  t.false(isStillAccepted(token, { ...settings, fetchesKeys: true, issuer: 'https://other.test' }))
  t.false(isStillAccepted(token, { ...settings, fetchesKeys: false }))
})
