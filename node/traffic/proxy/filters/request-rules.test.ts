/** Request rules on listeners and routes, and the guards around them. */
import test from 'ava'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import { FakeQuicConnection } from '../testing/fake-quic.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { clientPreface, headers, requestFields } from '../testing/http2-peer.ts'

const deny = { respond: { status: 403 } }
const strip = { setPath: { regex: '^/v1/(.*)', value: '/$1' } }
const header = (name: string, value: string, more = {}): object => ({ setHeader: { name, value, ...more } })
const variable = (name: string, value: string): object => ({ setVariable: { name, value } })
const equals = (value: string, text: string): object => ({ match: { values: [{ value, equals: text }] } })

/** The local reply, or else the request that the member gets. */
function send(proxy: FakeProxy, target: string, fields = '', host = 'a.example'): string {
  const client = proxy.client()
  client.receives(`GET ${target} HTTP/1.1\r\n${fields}Host: ${host}\r\nZ: 1\r\n\r\n`)
  if (client.sent !== '') return client.sent
  proxy.last.connects()
  return proxy.last.sent
}

/** The status of the local reply, or else the target that the member gets. */
const result = (...request: Parameters<typeof send>): string => send(...request).split(' ')[1]!

for (const owner of ['listener', 'route']) {
  const settings = (rules: object[]): object =>
    owner === 'listener' ? { rules } : { routes: [{ name: 'all', pool: 'web', rules }] }
  const proxyWith = (...rules: object[]): FakeProxy => FakeProxy.with(1, settings(rules))

  test(`${owner}: each rule sees the result of the rules before it`, (t) => {
    const proxy = proxyWith(
      strip,
      { removeHeader: 'X-Old' },
      { paths: ['/x'], ...header('X-A', '$path') },
      header('X-A', 'b$1', { regex: '^/(.*)' }),
      { setQuery: { value: 'a=${header.X-A}&$query' } },
      header('Host', 'inner.example:81'),
      { hosts: ['inner.example'], ...variable('seen', '$host $request_uri') },
      header('X-A', '${var.seen}', { append: true }),
      { anyOf: [{ paths: ['/no'] }, { paths: ['/v1'], not: true }], stop: true },
      deny,
    )
    const expected =
      'GET /x?a=bx&q HTTP/1.1\r\nHost: inner.example:81\r\nZ: 1\r\nX-A: bx\r\nX-A: inner.example /v1/x?q\r\nX-Forw'
    for (const target of ['/v1/x?q', 'http://a.example/v1/x?q'])
      t.is(send(proxy, target, 'X_Old: 1\r\nX-A: c\r\nConnection: x-a\r\n').slice(0, expected.length), expected)
    t.is(result(proxy, '/v1/v1'), '403')
  })

  test(`${owner}: a rewrite keeps the spelling unless it normalizes`, (t) => {
    t.is(result(proxyWith(strip), '/v1//a%2fb;c%20?d'), '//a%2fb;c%20?d')
    t.is(result(proxyWith({ setPath: { ...strip.setPath, normalize: true } }), '/%761//a%2fb;c%20'), '/a/b;c%20')
    t.is(result(proxyWith({ setPath: { value: '/p$raw_path' } }), 'http://a.example?q'), '/p/?q')
    t.is(result(proxyWith({ setPath: { ...strip.setPath, normalize: true } }), '/v1;a/b'), '400')
    t.is(result(proxyWith({ setPath: { value: '/p?' } }), '/a?q'), '/p')
  })

  test(`${owner}: a refusal holds in every reading, behind a rewrite, a variable or stop`, (t) => {
    for (const guard of [
      [{ paths: ['/admin'], ...deny }],
      [
        { paths: ['/admin'], ...variable('no', '1') },
        { ...equals('${var.no}', '1'), ...deny },
      ],
      [{ allOf: [{ paths: ['/admin'], not: true }], stop: true }, deny],
      [{ match: { values: [{ value: '$raw_path', prefix: '/admin/' }] }, ...deny }],
    ]) {
      const proxy = proxyWith(strip, ...guard)
      for (const path of ['/v1/admin/x', '/v1//%61dmin/x', '/v1/admin%2Fx', '/v1/admin;b/x', '/admin\\x'])
        t.is(result(proxy, path), '403', path)
      t.is(result(proxy, '/v1/x/../admin/x'), '400')
      t.is(result(proxy, '/v1/a%2Fb;c'), '/a%2Fb;c')
    }
  })

  test(`${owner}: a refusal holds for each of repeated values`, (t) => {
    const proxy = proxyWith(variable('do', '${query.do}'), { ...equals('${var.do}', 'drop'), ...deny })
    t.is(result(proxy, '/?do=list&do=drop'), '403')
    t.is(result(proxy, '/?do=list&do=sort'), '/?do=list&do=sort')
  })

  test(`${owner}: a client's value makes no dot segment, header or redirect to another host`, (t) => {
    t.is(result(proxyWith({ setPath: { regex: '^/files(.*)', value: '/public/$1' } }), '/files../x'), '400')
    const kept = variable('v', '${query.v}')
    t.is(result(proxyWith(kept, { setPath: { value: '/files/${var.v}' } }), '/?v=../x'), '400')
    t.regex(send(proxyWith(kept, header('A', '${var.v}')), '/?v=1%0d%0aB:2'), /\r\nA: 1%0D%0AB:2\r\n/)
    t.regex(send(proxyWith(kept, { redirect: { location: '/${var.v}' } }), '/?v=/b.example'), /Location: \/b\.example/)
  })

  test(`${owner}: another spelling does not escape a rewrite`, (t) => {
    const proxy = proxyWith(strip)
    t.deepEqual(
      ['/%761/x', '//v1/x', '/v1%2Fx', '/v1;a/x'].map((path) => result(proxy, path)),
      ['/x', '/x', '400', '400'],
    )
  })

  test(`${owner}: HTTP/2 and HTTP/3 requests get the same edits, also a Host that stays the same`, (t) => {
    const proxy = proxyWith(
      strip,
      header('Host', '$host'),
      header('Host', 'inner'),
      { removeHeader: 'A' },
      header('B', '$http_version'),
    )
    proxy.http2Client().receives(clientPreface + headers(1, requestFields([['a', '1']], { ':path': '/v1/x?q' })))
    proxy.last.connects()
    t.regex(proxy.last.sent, /^GET \/x\?q HTTP\/1.1\r\nhost: inner\r\nB: 2.0\r\nX-/i)
    FakeQuicConnection.to(proxy).request('GET /v1/x?q', ['a: 1'], true)
    proxy.last.connects()
    t.regex(proxy.last.sent, /^GET \/x\?q HTTP\/1.1\r\nhost: inner\r\nB: 3.0\r\nX-/i)
  })

  test(`${owner}: a path that is set from the request URI has its query once`, (t) => {
    t.is(result(proxyWith({ setPath: { value: '$request_uri' } }, strip), '/v1/index.php?a=b'), '/index.php?a=b')
  })

  test(`${owner}: a site's guards hold for the host and path before and after the rules`, (t) => {
    const rules = [
      { paths: ['/v1/gone'], redirect: { path: '/' } },
      strip,
      header('Host', 'b.example'),
      header('A', '1', { append: true }),
    ]
    const once = { path: '/once', rateLimit: { requests: 1, per: '1h' } }
    const proxy = new FakeProxy({
      haechi: 1,
      pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
      listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...settings(rules) }],
      sites: [
        {
          name: 'a',
          hosts: ['a.example'],
          paths: [...['/v1/old', '/v1/gone', '/new'].map((path) => ({ path, deny: true })), once],
        },
        { name: 'b', hosts: ['b.example'], paths: [{ path: '/other', deny: true }] },
      ],
    })
    for (const path of ['/v1/old', '/v1/gone', '/v1/NEW;x', '/v1/other']) t.is(result(proxy, path), '403', path)
    t.regex(send(proxy, '/v1/once'), /^GET \/once .*Z: 1\r\nA: 1\r\nX-/s)
    t.is(result(proxy, '/v1/once'), '429')
    t.is(result(proxy, '/v1/open'), '/open')
  })

  test(`${owner}: short and long paths give the same values`, (t) => {
    const proxy = proxyWith(
      { setPath: { regex: '^/v1(x)?/?(.*)', value: '$1$2' } },
      header('A', '$client_ip,$scheme://$http_host$path'),
    )
    for (const rest of ['', 'a', 'a'.repeat(600), 'a'.repeat(3000)])
      t.regex(
        send(proxy, `/v1/${rest}?q`),
        new RegExp(`^GET /${rest}\\?q .*A: 192.0.2.1,http://a.example/${rest}\r`, 's'),
      )
  })

  test(`${owner}: a head grows up to the limits`, (t) => {
    const times = (count: number, rule: object): object[] => Array.from({ length: count }, () => structuredClone(rule))
    const added = header('A', '$path', { append: true })
    t.is(send(proxyWith(...times(100, added)), '/'.padEnd(100, 'a')).match(/^A: \/a{99}$/gm)?.length, 100)
    t.is(result(proxyWith(...times(100, added)), '/'.padEnd(300, 'a')), '431')
    t.is(result(proxyWith(...times(20, { setPath: { value: '$path$path' } })), '/a'), '414')
    t.is(result(proxyWith(...times(20, variable('v', 'a${var.v}${var.v}'))), '/'), '400')
  })
}

test('a variable from another reading of the path still meets the guard of a route', (t) => {
  const guard = { ...equals('${var.no}', '1'), ...deny }
  for (const route of [guard, { pool: 'web', rules: [guard] }]) {
    const proxy = FakeProxy.with(1, {
      rules: [{ paths: ['/admin'], ...variable('no', '1') }],
      routes: [{ name: 'guard', ...route }],
    })
    t.deepEqual(
      ['/admin', '/admin;x', '/other;x'].map((path) => result(proxy, path)),
      ['403', '403', '/other;x'],
    )
  }
})

test('reroute selects the route again without the rules of the listener, at most ten times', (t) => {
  const proxy = FakeProxy.with(1, {
    rules: [header('A', '1', { append: true })],
    routes: [
      { name: 'old', paths: ['/v1'], pool: 'web', rules: [{ ...strip, next: 'reroute' }] },
      { name: 'admin', paths: ['/admin'], ...deny },
    ],
  })
  t.regex(send(proxy, '/v1/v1/x'), /^GET \/x .*Z: 1\r\nA: 1\r\nX-/s)
  t.is(result(proxy, '/v1/admin'), '403')
  t.regex(send(proxy, '/v1'.repeat(13)), /reroute-limit/)
})

test("a route's rewrite, redirect and headers follow its rules, and its groups stay", (t) => {
  const rules = [{ setPath: { value: '$path/new' } }, variable('v', '$path')]
  const setResponse = [{ name: 'V', value: '${var.v} $1', variables: true }]
  const proxy = FakeProxy.with(1, {
    routes: [
      { name: 'a', paths: ['/a'], pool: 'web', rules, rewrite: { prefix: '/inner' } },
      { name: 'b', match: { pathRegex: '^/(b)$' }, rules, redirect: { host: 'b.example' }, headers: { setResponse } },
    ],
  })
  t.is(result(proxy, '/a/x?q'), '/inner/x/new?q')
  t.regex(send(proxy, '/b'), /Location: http:\/\/b.example\/b\/new\r\n.*V: \/b\/new b\r\n/s)
})

test('redirectToHttps keeps the URL that the client sent', (t) => {
  const proxy = FakeProxy.with(1, { pool: undefined, redirectToHttps: 443, rules: [strip, header('Host', 'inner')] })
  t.regex(send(proxy, '/v1/x?q'), /Location: https:\/\/a.example\/v1\/x\?q\r/)
})

test('an ambiguous path does not skip a route whose rule leads to a guard', (t) => {
  const proxy = FakeProxy.with(1, {
    routes: [
      { name: 'images', match: { pathRegex: 'png$' }, pool: 'web' },
      { name: 'admin', paths: ['/admin'], rules: [{ setPath: { value: '/no' }, next: 'reroute' }] },
      { name: 'no', paths: ['/no'], ...deny },
    ],
  })
  t.deepEqual(
    ['/admin', '/admin;png'].map((path) => result(proxy, path)),
    ['403', '400'],
  )
})

test('a repeated value does not escape a rate limit whose key is a variable', (t) => {
  const rateLimit = { requests: 1, per: '1h', key: 'value', value: '${var.user}' }
  const proxy = FakeProxy.with(1, { rules: [variable('user', '${query.u}')], rateLimit })
  t.deepEqual(
    ['/?u=a', '/?u=b&u=a', '/?u=c'].map((target) => result(proxy, target)),
    ['/?u=a', '429', '/?u=c'],
  )
})

test('requests that pause after their rules keep their own edits', (t) => {
  const resumes: (() => void)[] = []
  const pause: FilterFactory = () => ({
    onRequestHead(exchange) {
      resumes.push(() => exchange.resume(exchange.id))
      return Verdict.pause
    },
  })
  const routes = [{ name: 'all', pool: 'web', rules: [header('A', '${var.v}')] }]
  const proxy = FakeProxy.with(1, { rules: [strip, variable('v', '$path')], routes }, {}, [pause])
  for (const at of [0, 1, 2]) proxy.client().receives(`GET /v1/${at} HTTP/1.1\r\nHost: a\r\n\r\n`)
  for (const at of [1, 0, 2]) {
    resumes[at]!()
    proxy.last.connects()
    t.true(proxy.last.sent.startsWith(`GET /${at} HTTP/1.1\r\nHost: a\r\nA: /${at}\r\n`))
  }
})

test('another member prefix does not escape a rate limit whose key is the cookie', (t) => {
  const rateLimit = { requests: 1, per: '1h', key: 'value', value: '${cookie.ID}' }
  const proxy = FakeProxy.with(1, { rateLimit }, { persistence: { type: 'prefix-cookie', cookieName: 'ID' } })
  t.deepEqual(
    ['a~1', 'b~1', 'a~2'].map((value) => result(proxy, '/', `Cookie: ID=${value}\r\n`)),
    ['/', '429', '/'],
  )
})

test('an ambiguous request whose readings exceed 128 KiB gets 400', (t) => {
  const proxy = FakeProxy.with(1, { rules: [variable('v', '${header.big}'.repeat(6))] })
  const big = `Big: ${'x'.repeat(10_000)}\r\n`
  const path = '/a;x/b%2Fc'
  t.deepEqual([result(proxy, path), result(proxy, '/a', big), result(proxy, path, big)], [path, '/a', '400'])
})
