/** Compatibility with real servers: private NTLM connections, safe reuse, no Via, and tolerance of sloppy responses. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'
import { ListenerField } from '../shared/memory.ts'

const get = (fields = '', path = '/') => `GET ${path} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`
const post = 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi'
const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'
const challenge = 'HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: NTLM dHdv\r\nContent-Length: 0\r\n\r\n'

/** Sends a request, and returns the member connection that got it. */
function send(proxy, client, request) {
  const before = proxy.connections.map(({ sent }) => sent.length)
  client.receives(request)
  if (proxy.connections.length > before.length) proxy.last.connects()
  return proxy.connections.find(({ sent }, at) => sent.length > (before[at] ?? 0))
}

function exchange(proxy, client, request, response = ok) {
  const member = send(proxy, client, request)
  member.receives(response)
  return member
}

function logged(proxy) {
  const lines = []
  proxy.runtime.failures.flush(proxy.runtime.nowMs, ({ text, count }) => lines.push(`${count} ${text}`))
  return lines
}

for (const credentials of [
  'Authorization: NTLM b25l',
  'authorization: negotiate b25l',
  'Proxy-Authorization: Negotiate b25l',
  'Authorization: Kerberos b25l',
]) {
  test(`a connection that carried "${credentials}" serves its client alone, and closes with it`, async (t) => {
    const proxy = FakeProxy.with(1)
    const alice = proxy.client()
    const signedIn = exchange(proxy, alice, get(`${credentials}\r\n`), challenge)
    t.not(exchange(proxy, proxy.client(), get()), signedIn)
    t.is(exchange(proxy, alice, get(`${credentials}\r\n`)), signedIn)
    t.is(exchange(proxy, alice, get()), signedIn, 'also without credentials')
    t.not(exchange(proxy, proxy.client(), get()), signedIn)
    alice.close()
    await Promise.resolve()
    t.true(signedIn.isClosed)
  })
}

test('Basic and Bearer credentials leave a connection shared, and routes can still remove them', (t) => {
  const proxy = FakeProxy.with(1, { headers: { removeRequest: ['Authorization'] } })
  const member = exchange(proxy, proxy.client(), get('Authorization: Basic YTpi\r\n'))
  t.is(exchange(proxy, proxy.client(), get('Authorization: Bearer ntlm\r\n')), member)
  t.notRegex(member.sent, /authorization/i)
})

for (const connectionReuse of ['safe', 'never']) {
  test(`a handshake stays on its member against round robin, with connectionReuse: ${connectionReuse}`, (t) => {
    const proxy = FakeProxy.with(3, {}, { connectionReuse })
    const client = proxy.client()
    const member = exchange(proxy, client, get('Authorization: NTLM b25l\r\n'), challenge)
    for (let i = 0; i < 4; i++) t.is(exchange(proxy, client, post), member)
    proxy.shared.setHealth(0, 'down')
    t.not(exchange(proxy, client, get()).address, member.address)
  })
}

function twoPools(routes) {
  const pool = (name, address) => ({ name, healthCheck: { type: 'none' }, members: [{ name: 'm', address, port: 80 }] })
  return new FakeProxy({
    haechi: 1,
    pools: [pool('a', '192.0.2.10'), pool('b', '192.0.2.11')],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'a', routes }],
  })
}

test('a client stays signed in at two pools, and in one pool of a weighted route', (t) => {
  const proxy = twoPools([
    { name: 'b', paths: ['/b'], pool: 'b' },
    { name: 'split', paths: ['/split'], pools: [{ pool: 'a' }, { pool: 'b' }] },
  ])
  const client = proxy.client()
  const members = ['/a', '/b'].map((path) => exchange(proxy, client, get('Authorization: NTLM b25l\r\n', path)))
  t.deepEqual(
    ['/a', '/b'].map((path) => members.indexOf(exchange(proxy, client, get('', path)))),
    [0, 1],
  )
  const other = proxy.client()
  const first = exchange(proxy, other, get('Authorization: NTLM b25l\r\n', '/split'), challenge)
  t.is(exchange(proxy, other, get('Authorization: NTLM dGhyZWU=\r\n', '/split')), first)
})

test('a request with NTLM credentials is not mirrored', (t) => {
  const proxy = twoPools([{ name: 'all', pool: 'a', mirror: { pool: 'b' } }])
  proxy.client().receives(get('Authorization: NTLM b25l\r\n'))
  t.deepEqual(
    proxy.connections.map(({ address }) => address),
    ['192.0.2.10:80'],
  )
})

test('a challenge before the end of the body keeps both connections', (t) => {
  const proxy = FakeProxy.with(2)
  const client = proxy.client()
  const member = exchange(
    proxy,
    client,
    'POST / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM b25l\r\nContent-Length: 4\r\n\r\nab',
    challenge,
  )
  t.is(client.sent, challenge)
  client.receives(`cd${get('Authorization: NTLM dGhyZWU=\r\n')}`)
  t.regex(member.sent, /abcdGET \/ HTTP\/1\.1\r\nHost: a\r\nAuthorization: NTLM dGhyZWU=/)
  member.receives(ok)
  t.is(client.sent, challenge + ok)
  t.false(client.isEnded)
  t.is(proxy.active(), 0)
})

test('a member that closes after an early challenge does not take the challenge from the client', (t) => {
  const proxy = FakeProxy.with(1)
  const client = proxy.client()
  exchange(
    proxy,
    client,
    'POST / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM b25l\r\nContent-Length: 4\r\n\r\nab',
    challenge,
  ).peerEnds()
  t.like(client, { sent: challenge, isEnded: true, isAborted: false })
  t.is(proxy.active(), 0)
})

test('a client that stops its upload after an early response still gets all of it', (t) => {
  const proxy = FakeProxy.with(1)
  const client = proxy.client()
  client.stuck = true
  const member = exchange(
    proxy,
    client,
    'POST / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM b25l\r\nContent-Length: 4\r\n\r\nab',
    challenge,
  )
  client.peerEnds()
  t.like(client, { sent: challenge, isEnded: true, isClosed: false })
  t.deepEqual([member.isClosed, proxy.errors(), proxy.active()], [true, {}, 0])
})

test('an early challenge keeps the connections after 100 Continue, and not while the client waits for it', (t) => {
  const isKept = (interim) => {
    const proxy = FakeProxy.with(1)
    const client = proxy.client()
    const member = exchange(
      proxy,
      client,
      'POST / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM b25l\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n',
      interim + challenge,
    )
    client.receives('ab')
    return !client.isEnded && !member.isClosed
  }
  t.deepEqual([isKept('HTTP/1.1 100 Continue\r\n\r\n'), isKept('')], [true, false])
})

test('a sloppy challenge keeps a signed-in connection, and a sloppy interim response ends a shared one', (t) => {
  const proxy = FakeProxy.with(1)
  t.false(exchange(proxy, proxy.client(), get('Authorization: NTLM b25l\r\n'), challenge.replaceAll('\r', '')).isClosed)
  t.true(exchange(proxy, proxy.client(), get(), `HTTP/1.1 100 Continue\n\n${ok}`).isClosed)
})

for (const [connectionReuse, expected] of [
  [undefined, [true, false, true]],
  ['retryable', [true, false, false]],
  ['always', [true, true, true]],
  ['never', [false, false, false]],
]) {
  test(`connectionReuse ${connectionReuse ?? 'by default'}: whether a GET, a first POST and a later POST use an idle connection`, (t) => {
    const proxy = FakeProxy.with(1, {}, connectionReuse === undefined ? {} : { connectionReuse })
    exchange(proxy, proxy.client(), get())
    const reuses = (client, request) => {
      const { length } = proxy.connections
      exchange(proxy, client, request)
      return proxy.connections.length === length
    }
    const poster = proxy.client()
    t.deepEqual([reuses(proxy.client(), get()), reuses(poster, post), reuses(poster, post)], expected)
  })
}

test('a later POST gets 502 if its member closes and may have read it', (t) => {
  const proxy = FakeProxy.with(1)
  const client = proxy.client()
  exchange(proxy, client, get())
  send(proxy, client, post).peerEnds()
  t.regex(client.sent.slice(ok.length), /^HTTP\/1.1 502/)
  t.is(proxy.connections.length, 1, 'the POST is not sent twice')
  t.deepEqual(proxy.errors(), { 'member-closed': 1 })
})

test('Via passes unchanged by default, can be removed, and is added with via: true', (t) => {
  const seen = (listener) => {
    const proxy = FakeProxy.with(1, listener)
    const client = proxy.client()
    const member = exchange(proxy, client, get('Via: 1.1 cdn\r\n'))
    return [member.sent, client.sent].map((head) => /Via: (.*)\r/.exec(head)?.[1])
  }
  t.deepEqual(seen({}), ['1.1 cdn', undefined])
  t.deepEqual(seen({ headers: { removeRequest: ['via'] } }), [undefined, undefined])
  t.deepEqual(seen({ via: true }), ['1.1 cdn, 1.1 test', '1.1 test'])
})

const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'
const chunks = '2\r\nok\r\n0\r\n\r\n'
for (const [what, sloppy, delivered] of [
  ['bare LFs', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok', ok],
  [
    'a bare LF at the end of the head, and CRLFs in the body',
    'HTTP/1.1 200 OK\r\nContent-Length: 4\n\n\r\n\r\n',
    'HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n\r\n\r\n',
  ],
  ['empty lines before the status line', `\r\n\r\n${ok}`, ok],
  ['an equal Content-Length twice', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 2\r\n\r\nok', ok],
  ['a list of equal lengths', 'HTTP/1.1 200 OK\r\nContent-Length: 2, 2\r\n\r\nok', ok],
  ['a space before a colon', 'HTTP/1.1 200 OK\r\nContent-Length : 2\r\n\r\nok', ok],
  ['the identity coding', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: identity\r\nContent-Length: 2\r\n\r\nok', ok],
  [
    'a folded header',
    'HTTP/1.1 200 OK\r\nX-A: a;\r\n\t b\r\nContent-Length: 2\r\n\r\nok',
    'HTTP/1.1 200 OK\r\nX-A: a; b\r\nContent-Length: 2\r\n\r\nok',
  ],
  [
    'Content-Length beside chunked',
    `HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n${chunks}`,
    chunked + chunks,
  ],
  ['padded chunk sizes', `${chunked}2  \r\nok\r\n 0\t\r\n\r\n`, chunked + chunks],
  ['chunks with bare LFs', `${chunked}2\nok\n0\nX-T: 1\n\n`, `${chunked}2\r\nok\r\n0\r\nX-T: 1\r\n\r\n`],
]) {
  test(`a response with ${what} is normalized however it is split, and its connection is not reused`, (t) => {
    for (const pieces of [[...sloppy], ...Array.from(sloppy, (_, at) => [sloppy.slice(0, at), sloppy.slice(at)])]) {
      const proxy = FakeProxy.with(1)
      const client = proxy.client()
      const member = send(proxy, client, get())
      for (const piece of pieces) if (piece !== '') member.receives(piece)
      t.deepEqual([client.sent, client.isEnded, member.isClosed], [delivered, false, true], JSON.stringify(pieces))
    }
  })
}

test('a status above 599 passes and counts as 5xx', (t) => {
  const proxy = FakeProxy.with(1)
  const client = proxy.client()
  const response = 'HTTP/1.1 999 Denied\r\nContent-Length: 0\r\n\r\n'
  exchange(proxy, client, get(), response)
  t.is(client.sent, response)
  t.is(proxy.shared.listenerTotal(0, ListenerField.status1 + 4), 1)
})

for (const [response, cause] of [
  ['HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\nok', 'invalid or conflicting Content-Length'],
  ['HTTP/1.1 200 OK\nTransfer-Encoding: gzip, chunked\n\n', 'unsupported Transfer-Encoding'],
  ['HTTP/1.1 200 OK\r\nX-A: a\rContent-Length: 2\r\n\r\nok', 'invalid header value'],
  ['HTTP/1.1 200 OK\r\nno header\r\n\r\n', 'invalid header name'],
  ['HTTP/1.1 200 OK\r\n X-A: 1\r\n\r\n', 'whitespace before the first header'],
  ['SSH-2.0-OpenSSH_9.2\r\n', 'not an HTTP response'],
]) {
  test(`an ambiguous response gets 502, and is logged as: ${cause}`, (t) => {
    const proxy = FakeProxy.with(1)
    const client = proxy.client()
    exchange(proxy, client, get(), response)
    t.regex(client.sent, /^HTTP\/1\.1 502 /)
    t.deepEqual(logged(proxy), [`1 bad-member-response on listener web, member web/m0: ${cause}`])
  })
}

for (const body of ['2 2\r\nok\r\n', '3\r\nok\r\n0\r\n\r\n']) {
  test(`the chunks ${JSON.stringify(body)} are refused as ambiguous`, (t) => {
    const proxy = FakeProxy.with(1)
    const client = proxy.client()
    exchange(proxy, client, get(), chunked + body)
    t.true(client.isAborted)
  })
}

test('repeated failures are logged once, and then as a count', (t) => {
  const proxy = FakeProxy.with(1)
  const fail = () => {
    proxy.client().receives(get())
    proxy.last.breaks('ECONNREFUSED')
  }
  const line = 'member-connect-failed on listener web, member web/m0: ECONNREFUSED'
  fail()
  t.deepEqual(logged(proxy), [`1 ${line}`])
  for (let i = 0; i < 3; i++) fail()
  t.deepEqual(logged(proxy), [])
  proxy.passes(10_000)
  t.deepEqual(logged(proxy), [`3 ${line}`])
})

test('an absolute target and Host may differ in the default port, and in nothing else', (t) => {
  const isForwarded = ([target, host]) => {
    const proxy = FakeProxy.with(1)
    return send(proxy, proxy.client(), `GET http://${target}/x HTTP/1.1\r\nHost: ${host}\r\n\r\n`) !== undefined
  }
  t.deepEqual(
    [
      ['a:80', 'a'],
      ['a', 'A:80'],
      ['[::1]:80', '[::1]'],
      ['a:8080', 'a'],
      ['a:180', 'a:1'],
      ['a:80', 'b'],
    ].map(isForwarded),
    [true, true, true, false, false, false],
  )
})

test('a member without a port is reached on the port of the client, with idle connections for each port', (t) => {
  const proxy = FakeProxy.with(0, { portEnd: 81 }, { members: [{ name: 'm', address: '192.0.2.10' }] })
  const used = [80, 81, 80, 81].map((port) => exchange(proxy, proxy.client(port), get()).address)
  t.deepEqual(used, ['192.0.2.10:80', '192.0.2.10:81', '192.0.2.10:80', '192.0.2.10:81'])
  t.is(proxy.connections.length, 2)
})
