/** Forward auth, on fake connections. The interop test with oauth2-proxy is `cluster-tests/examples/login.system.test.ts`. */
import { mock } from 'node:test'
import test from 'ava'
import { protectManaged } from '../../../config/change/managed.ts'
import { validateDocument } from '../../../config/validate.ts'
import { flushAll } from '../../../traffic/proxy/http2/frame-writer.ts'
import { Frame } from '../../../base/http2/frames.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import * as peer from '../../../traffic/proxy/testing/http2-peer.ts'
import { textOf } from '../../../../messages/message.ts'
import { Budgets } from '../../../observe/budget/budget.ts'
import { ForwardContact } from '../service/forward-contact.ts'
import { loginChannel } from './channel.ts'
import { maskReferences } from '../../../traffic/proxy/testing/reference.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const request = (line = 'GET /', more = ''): string => `${line} HTTP/1.1\r\nHost: app\r\n${more}\r\n`
const response = (status: string, more = '', body = ''): string =>
  `HTTP/1.1 ${status}\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`
const html = 'Accept: text/html\r\n'

const pool = (name: string, ...addresses: string[]): object => ({
  name,
  healthCheck: { type: 'none' },
  members: addresses.map((address, i) => ({ name: `m${i}`, address, port: 80 })),
})

const documentOf = (provider: object, listener: object = {}): object => ({
  haechi: 1,
  authProviders: { forward: [{ name: 'sso', pool: 'sso', path: '/check', identityHeaders: ['X-User'], ...provider }] },
  pools: [pool('web', '192.0.2.10'), pool('sso', '192.0.2.20', '192.0.2.21')],
  listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', auth: { provider: 'sso' }, ...listener }],
})

function proxyWith(
  provider: object = {},
  listener: object = {},
  counters: Uint32Array = new Uint32Array(3),
): FakeProxy {
  const checked = validateDocument(documentOf(provider, listener))
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const proxy = new FakeProxy(documentOf(provider, listener))
  const forward = new Map([['sso', { ...checked.document.authProviders!.forward[0], counters }]])
  proxy.runtime.channels.setState(loginChannel, { forward, oidc: new Map() })
  proxy.listener.onUpdate!()
  return proxy
}

/** Sends a request, and lets its subrequest connect. */
function ask(proxy: FakeProxy, text: string): { client: FakeConnection; service: FakeConnection } {
  const client = proxy.client()
  client.receives(text)
  proxy.last.connects()
  return { client, service: proxy.last }
}

/** What the client gets when the service responds with `reply`. */
function outcome(reply: string, text = request(), provider: object = {}): string {
  const proxy = proxyWith(provider)
  const { client, service } = ask(proxy, text)
  service.receives(reply)
  if (proxy.connections.length > 1 || proxy.active() > 0) throw new Error('the request was not refused')
  return client.sent
}

const linesOf = ({ sent }: FakeConnection): string[] => sent.trimEnd().split('\r\n').toSorted()

test('the subrequest has no body, and describes the request in headers that a client cannot set', (t) => {
  const forged = ['X-Forwarded-Uri', 'X_Forwarded_Method', 'X-Forwarded-Host', 'X-Forwarded-Proto', 'X-Forwarded-For']
  const omitted = [...forged, 'X-Original-URL', 'X-User', 'x_user', 'If-None-Match', 'Range', 'X-Hop']
  const more = `${omitted.map((name) => `${name}: forged\r\n`).join('')}Connection: x-hop\r\nCookie: a=1\r\n`
  const { service } = ask(proxyWith(), `${request('POST /a?b', `${more}Content-Length: 2\r\n`)}hi`)
  t.deepEqual(linesOf(service), [
    'Cookie: a=1',
    'GET /check HTTP/1.1',
    'Host: app',
    'X-Forwarded-For: 192.0.2.1',
    'X-Forwarded-Host: app',
    'X-Forwarded-Method: POST',
    'X-Forwarded-Proto: http',
    'X-Forwarded-Uri: /a?b',
  ])
})

test('originalHeaders describes the request as nginx does, whatever the client claims', (t) => {
  const { service } = ask(proxyWith({ originalHeaders: true }), request('DELETE /a?b', 'X-Original-URI: /public\r\n'))
  t.deepEqual(
    linesOf(service).filter((line) => line.startsWith('X-Original')),
    ['X-Original-Method: DELETE', 'X-Original-URI: /a?b', 'X-Original-URL: http://app/a?b'],
  )
})

test('behind a trusted proxy its protocol and addresses count, and the service sees the path that the member gets', (t) => {
  const proxy = proxyWith({ host: 'sso.internal' }, { forwardedHeaders: 'append', normalizePath: 'forward' })
  const more = 'X-Forwarded-Proto: https\r\nX-Forwarded-For: 192.0.2.9\r\nX-Forwarded-Host: other\r\n'
  t.deepEqual(linesOf(ask(proxy, request('GET /public/../admin?x', more)).service), [
    'GET /check HTTP/1.1',
    'Host: sso.internal',
    'X-Forwarded-For: 192.0.2.9, 192.0.2.1',
    'X-Forwarded-Host: app',
    'X-Forwarded-Method: GET',
    'X-Forwarded-Proto: https',
    'X-Forwarded-Uri: /admin?x',
  ])
})

test('a renamed header reaches the member under its new name, which clients cannot send', (t) => {
  const proxy = proxyWith({
    renamedHeaders: [
      { from: 'X-Login', to: 'Remote-User' },
      { from: 'X-Absent', to: 'X-Role' },
    ],
  })
  const { service } = ask(proxy, request('GET /', 'Remote_User: forged\r\nX-Role: forged\r\n'))
  service.receives(response('200 OK', 'x-login: kim\r\n', 'yes'))
  proxy.last.connects()
  t.regex(proxy.last.sent, /\r\nRemote-User: kim\r\n/)
  t.notRegex(proxy.last.sent, /forged|x-login|x-role/i)
})

test('2xx passes the request on with its body and the chosen headers, and gives the client the cookies', (t) => {
  const proxy = proxyWith({ identityHeaders: ['X-User', 'X-Group', 'Authorization'] })
  const more = 'Authorization: Bearer outer\r\nX-Group: forged\r\nExpect: 100-continue\r\nContent-Length: 2\r\n'
  const { client, service } = ask(proxy, `${request('PUT /', more)}hi`)
  t.regex(service.sent, /Authorization: Bearer outer/)
  t.notRegex(service.sent, /Expect/)
  service.receives(
    response('200 OK', 'x-user: kim\r\nAuthorization: Bearer inner\r\nX-Other: 1\r\nSet-Cookie: s=2\r\n', 'yes'),
  )
  const member = proxy.last
  member.connects()
  t.is(member.address, '192.0.2.10:80')
  t.regex(member.sent, /^PUT \/ .*x-user: kim\r\nAuthorization: Bearer inner\r\n\r\nhi$/s)
  t.notRegex(member.sent, /forged|outer|X-Other|Set-Cookie/)
  member.receives(response('200 OK', 'Set-Cookie: app=1\r\n', 'done'))
  t.regex(client.sent, /Set-Cookie: app=1\r\n.*Set-Cookie: s=2\r\n\r\ndone$/s)
  t.false(service.isClosed)
  t.is(proxy.active(), 0)
})

test('an upgrade is checked with an ordinary request', (t) => {
  const proxy = proxyWith()
  const upgrade = 'Connection: upgrade\r\nUpgrade: websocket\r\n'
  const { client, service } = ask(proxy, request('GET /ws', upgrade))
  t.notRegex(service.sent, /upgrade/i)
  service.receives('HTTP/1.1 204 No Content\r\n\r\n')
  proxy.last.connects()
  proxy.last.receives(`HTTP/1.1 101 Switching Protocols\r\n${upgrade}\r\n`)
  t.regex(client.sent, /^HTTP\/1.1 101/)
})

test('a connection to the service that Negotiate has signed in is closed after its check', (t) => {
  const { service } = ask(proxyWith(), request('GET /', 'Authorization: Negotiate YWxpY2U=\r\n'))
  service.receives(response('200 OK'))
  t.true(service.isClosed)
})

test('Expect: 100-continue is for the member, and not for the service', (t) => {
  const proxy = proxyWith()
  const { client, service } = ask(proxy, request('PUT /', 'Expect: 100-continue\r\nContent-Length: 2\r\n'))
  t.notRegex(service.sent, /expect|content-length/i)
  service.receives(response('200 OK'))
  proxy.last.connects()
  proxy.last.receives('HTTP/1.1 100 Continue\r\n\r\n')
  t.is(client.sent, 'HTTP/1.1 100 Continue\r\n\r\n')
  client.receives('hi')
  t.regex(proxy.last.sent, /\r\n\r\nhi$/)
})

test('401, 403 and redirects reach the client with their bodies, but without other headers', (t) => {
  const more = 'WWW-Authenticate: Basic realm="a"\r\nContent-Type: text/plain\r\nSet-Cookie: s=\r\nX-User: kim\r\n'
  t.is(
    maskReferences(outcome(response('401 No', more, 'who?'))),
    'HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: Basic realm="a"\r\nContent-Type: text/plain\r\nContent-Length: 4\r\nCache-Control: no-store\r\nSet-Cookie: s=\r\nX-Haechi-Reference: ID\r\n\r\nwho?',
  )
  const chunked = 'HTTP/1.1 403 No\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nn\r\n1\r\no\r\n0\r\n\r\n'
  t.regex(outcome(chunked), /^HTTP\/1.1 403 .*Content-Length: 2\r\n.*\r\nno$/s)
  t.regex(outcome(chunked, request('HEAD /')), /Content-Length: 2\r\n.*\r\n\r\n$/s)
  t.regex(outcome(response('307 Go', 'Location: /in\r\n')), /^HTTP\/1.1 307 .*Location: \/in\r\n/s)
})

test('a body beyond 64 KiB is dropped, and headers beyond 32 KiB deny', (t) => {
  const largest = 'x'.repeat(65_536)
  t.true(outcome(response('403 No', `Set-Cookie: ${'c'.repeat(32_000)}\r\n`, largest)).endsWith(`\r\n${largest}`))
  t.regex(outcome(`HTTP/1.1 403 No\r\n\r\n${largest}x`), /^HTTP\/1.1 403 .*Content-Length: 0\r\n/s)
  t.regex(outcome(response('200 OK', `Set-Cookie: ${'c'.repeat(33_000)}\r\n`)), /^HTTP\/1.1 503 [^]{0,300}$/)
})

test('only a navigation is sent to the sign-in URL, and only after a 401', (t) => {
  const location = (provider: object, text: string, status = '401 No'): string | undefined =>
    /Location: (.*)/.exec(outcome(response(status), text, provider))?.[1]
  const local = { signInUrl: '/start' }
  const remote = { signInUrl: 'https://sso/in?a=1', returnParameter: 'next' }
  t.is(location(local, request('GET /a?b&c', html)), '/start?rd=%2Fa%3Fb%26c')
  t.is(location(local, request('GET //other/', html)), '/start?rd=%2Fother%2F')
  t.is(location(remote, request('GET /a', html)), 'https://sso/in?a=1&next=http%3A%2F%2Fapp%2Fa')
  t.is(location({ ...local, returnParameter: '' }, request('GET /a', html)), '/start')
  t.is(location(local, request('GET /', html), '403 No'), undefined)
  for (const text of [request(), request('POST /', html), request('GET /', `${html}Sec-Fetch-Mode: cors\r\n`)])
    t.is(location(local, text), undefined)
})

test('other statuses, broken responses, timeouts and unreachable services deny', (t) => {
  for (const reply of ['304 Same', '404 No', '500 No', '101 Up']
    .map((status) => response(status))
    .concat('junk\r\n\r\n'))
    t.regex(outcome(reply), /^HTTP\/1.1 503 .*auth-unavailable/s, reply)
  const proxy = proxyWith({ authTimeout: '1s' })
  const slow = ask(proxy, request())
  slow.service.receives('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n')
  proxy.passes(1000)
  t.regex(slow.client.sent, /^HTTP\/1.1 503/)
  const client = proxy.client()
  client.receives(request())
  const tried = new Set<string>()
  for (let i = 0; i < 10 && client.sent === ''; i++) {
    tried.add(proxy.last.address)
    proxy.last.breaks('ECONNREFUSED')
  }
  t.deepEqual([...tried].toSorted(), ['192.0.2.20:80', '192.0.2.21:80'])
  t.deepEqual(proxy.errors(), { 'auth-unavailable': 2 })
  t.is(proxy.active(), 0)
})

test('a worker has at most 1024 subrequests, and a client that leaves cancels its own', (t) => {
  const proxy = proxyWith()
  const { client: first, service } = ask(proxy, request())
  for (let i = 1; i < 1024; i++) proxy.client().receives(request())
  const refused = proxy.client()
  refused.receives(request())
  t.regex(refused.sent, /^HTTP\/1.1 503/)
  first.breaks('ECONNRESET')
  t.true(service.isClosed)
  proxy.client().receives(request())
  t.is(proxy.connections.length, 1025)
})

test('HTTP/2 clients get the refusal, and gRPC calls its status', (t) => {
  const headFor = (more: peer.Fields): string => {
    const proxy = proxyWith()
    const client = proxy.http2Client()
    client.receives(peer.clientPreface + peer.headers(1, peer.requestFields(more, { ':method': 'POST' })))
    proxy.last.connects()
    proxy.last.receives(response('401 No', 'Set-Cookie: s=\r\n'))
    flushAll()
    return peer.linesOf(peer.framesOf(client).find(({ type }) => type === Frame.headers)!)
  }
  t.regex(headFor([]), /:status: 401.*set-cookie: s=/s)
  t.regex(headFor([['content-type', 'application/grpc']]), /grpc-status: 16/)
})

test('a worker without the settings denies', (t) => {
  const client = new FakeProxy(documentOf({})).client()
  client.receives(request())
  t.regex(client.sent, /^HTTP\/1.1 503/)
})

test('settings that cannot work are refused', (t) => {
  const fieldsOf = (provider: object): string[] => {
    const checked = validateDocument(documentOf(provider))
    return checked.ok ? [] : checked.problems.map(({ field }) => field.replace('/authProviders/forward/0/', ''))
  }
  t.deepEqual(fieldsOf({ pool: 'none', host: 'a:99999' }), ['pool', 'host'])
  for (const to of ['Host', 'Cookie', 'x_user'])
    t.deepEqual(fieldsOf({ renamedHeaders: [{ from: 'A', to }] }), ['renamedHeaders/0/to'])
  t.deepEqual(fieldsOf({ identityHeaders: ['Content-Length', 'Cookie'] }), ['identityHeaders/0', 'identityHeaders/1'])
  for (const signInUrl of ['//other', '/\\other', 'ftp://a', 'https://a/#b', 'https://a:99999/'])
    t.deepEqual(fieldsOf({ signInUrl }), ['signInUrl'])
})

test('a pool that a Kubernetes controller must be able to remove cannot be the service', (t) => {
  const checked = validateDocument(documentOf({}))
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const [web, sso] = checked.document.pools
  const document = { ...checked.document, pools: [web!, { ...sso!, managedBy: 'kubernetes/a/Service/b/c' }] }
  t.like(protectManaged(document, revisionOf(document)), { problems: [{ field: '/authProviders/forward/0/pool' }] })
})

test('the providers of a site and a listener are both asked, and the client gets the cookies of each once', (t) => {
  const checked = validateDocument({
    ...documentOf({}),
    authProviders: {
      forward: ['sso', 'outer'].map((name) => ({ name, pool: 'sso', path: `/${name}`, identityHeaders: ['X-User'] })),
    },
    sites: [{ name: 'app', hosts: ['app'], auth: { provider: 'outer' } }],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const proxy = new FakeProxy(checked.document)
  const forward = new Map(
    checked.document.authProviders!.forward.map((one) => [one.name, { ...one, counters: new Uint32Array(3) }]),
  )
  proxy.runtime.channels.setState(loginChannel, { forward, oidc: new Map() })
  const { client } = ask(proxy, request())
  for (const name of ['outer', 'sso']) {
    t.true(proxy.last.sent.startsWith(`GET /${name} `))
    proxy.last.receives(response('200 OK', `Connection: close\r\nX-User: ${name}\r\nSet-Cookie: ${name}=1\r\n`))
    proxy.last.connects()
  }
  t.deepEqual(proxy.last.sent.match(/X-User.*/g), ['X-User: sso'])
  proxy.last.receives(response('200 OK'))
  t.deepEqual(client.sent.match(/(?<=Set-Cookie: ).*/g), ['sso=1', 'outer=1'])
})

/** Four clients' subrequests fail, a second apart. @returns the cause of the finding, if there is one */
function findingAfter(
  fail: (proxy: FakeProxy, service: FakeConnection) => void,
  probeReply?: string,
): string | undefined {
  const record = new ForwardContact({ pool: 'sso' }, new Budgets())
  const now = mock.method(Date, 'now')
  for (let second = 0; second < 4; second++) {
    now.mock.mockImplementation(() => second * 1000)
    const proxy = proxyWith({ authTimeout: '1s' }, {}, record.counters)
    const { service } = ask(proxy, request('GET /odd', 'Cookie: odd\r\n'))
    fail(proxy, service)
    const probe = proxy.last
    if (probe !== service) {
      probe.connects()
      if (probe.sent.includes('odd')) throw new Error('the probe has the input of the client')
      if (probeReply === undefined) fail(proxy, probe)
      else probe.receives(probeReply)
    }
    record.collect()
  }
  now.mock.restore()
  const { isFailing, lastFailure } = record.contact
  return isFailing ? textOf(lastFailure!.cause) : undefined
}

test('bug: timeouts and 5xx count against the service, unless only the client’s own request gets them', (t) => {
  const faults = {
    'member-timeout': (proxy) => proxy.passes(1000),
    'status 500': (_proxy, service) => service.receives(response('500 No')),
    'status 502': (_proxy, service) => service.receives(response('502 No')),
  }
  for (const [cause, fail] of Object.entries(faults)) {
    t.is(findingAfter(fail), `subrequests to pool sso fail: ${cause}`)
    t.is(findingAfter(fail, response('401 No')), undefined)
  }
})

/** With a service that refuses what begins with `/admin/`, and names the path that it was asked about as the user. */
function judged(target: string, listener: object = {}): { asked: string[]; result: string } {
  const proxy = proxyWith({}, listener)
  const client = proxy.client()
  client.receives(request(`GET ${target}`))
  const asked: string[] = []
  while (client.sent === '') {
    const connection = proxy.last
    connection.connects()
    const uri = /X-Forwarded-Uri: (.*)/.exec(connection.sent)?.[1]
    if (uri === undefined) return { asked, result: connection.sent.match(/GET \S+|X-User: .*/g)!.join(', ') }
    asked.push(uri)
    const status = uri.startsWith('/admin/') ? '403 Forbidden' : '200 OK'
    connection.receives(response(status, `Connection: close\r\nX-User: ${uri}\r\n`))
  }
  return { asked, result: client.sent.slice(9, 12) }
}

test('bug: a path that the service refuses is refused in every spelling that a member may serve', (t) => {
  for (const normalizePath of ['match', 'forward'])
    for (const target of ['/admin/a', '/%61dmin/a', '//admin/a', '/admin;x/a', '/admin%2Fa', '/admin\\a'])
      t.is(judged(target, { normalizePath }).result, '403', target)
  for (const target of ['/public/../admin/a', '/public/%2e%2e/admin/a', '/public/..;/admin/a'])
    t.deepEqual(judged(target), { asked: [], result: '400' })
})

test('an ordinary path costs one subrequest, and members get an ambiguous one as it was sent', (t) => {
  for (const target of ['/a/b?c=//%2F..', '/a%20b/%EA%B0%80', '/.well-known/a'])
    t.deepEqual(judged(target), { asked: [target], result: `GET ${target}, X-User: ${target}` })
  t.deepEqual(judged('/projects/a%2Fb?c'), {
    asked: ['/projects/a%2Fb?c', '/projects/a/b?c'],
    result: 'GET /projects/a%2Fb?c, X-User: /projects/a%2Fb?c',
  })
  t.deepEqual(judged('/a/../%62', { normalizePath: 'off' }).asked, ['/a/../%62'])
})
