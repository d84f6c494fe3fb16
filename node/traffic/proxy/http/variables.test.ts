/** Variables in redirects, rewrites, bodies, headers, conditions and keys, and how they are escaped. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

const proxyWith = (route: object, listener: object = {}): FakeProxy =>
  FakeProxy.with(1, { routes: [{ name: 'r', ...route }], ...listener })

function send(proxy: FakeProxy, target: string, fields: readonly string[] = [], memberStatus = 200) {
  const client = proxy.client()
  const count = proxy.connections.length
  client.receives([`GET ${target} HTTP/1.1`, 'Host: Shop.example.com:80', ...fields, '\r\n'].join('\r\n'))
  const member = proxy.connections[count]
  member?.connects()
  member?.receives(`HTTP/1.1 ${memberStatus} X\r\nX-V: member\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`)
  const { sent } = client
  return {
    status: Number(sent.slice(9, 12)),
    client: sent,
    body: sent.split('\r\n\r\n')[1]!,
    member: member?.sent ?? '',
  }
}
const valuesOf = (head: string, name: string): string[] =>
  [...head.matchAll(new RegExp(`^${name}: (.*)\r$`, 'gmi'))].map(([, value]) => value!)
const match = { pathRegex: '^/go(.*)', hostRegex: '^(\\w+)\\.' }

test('no value changes the host of a redirect, or leaves its component', (t) => {
  for (const [location, target, expected] of [
    ['https://$host$request_uri', '/go?a=b&c=%20', 'https://shop.example.com/go?a=b&c=%20'],
    ['$scheme://${host.1}.test:$port$1?$query', '/go/100%25%20x', 'http://shop.test:80/100%25%20x'],
    ['https://a.test$1$is_args$query', '/go/a%3Fb%0D%0A?c', 'https://a.test/a%3Fb%0D%0A?c'],
    ['https://a.test$1.zip', '/go/x', 'https://a.test/x.zip'],
    ['https://a.test$1.zip', '/gox', 400],
    ['https://a.test$1', '/go@b.test', 400],
    ['https://a.test$1', '/go.b.test', 400],
    ['https://${query.x}.a.test/', '/go?x=eu', 'https://eu.a.test/'],
    ['https://${query.x}.a.test/', '/go?x=b.test/', 400],
    ['/$1', '/go/b.test', '/b.test'],
    ['/$1', '/go\\b.test', '/%5Cb.test'],
    ['/${query.x}/b.test', '/go', '/b.test'],
    ['${query.x}', '/go?x=//b.test', '/b.test'],
    ['${query.x}', '/go?x=https://b.test', '/https://b.test'],
    ['/${query.x}', '/go?x=%09/b%0d%0aA:1', '/%09/b%0D%0AA:1'],
    ['/p?user=$1&$query', '/goa&admin=1', '/p?user=a%26admin%3D1'],
    ['/login?next=$request_uri', '/go?a=1&b=%20', '/login?next=/go%3Fa%3D1%26b%3D%2520'],
  ] as const) {
    const { client, status } = send(proxyWith({ match, redirect: { location, keepQuery: false } }), target)
    t.is(valuesOf(client, 'Location')[0] ?? status, expected, `${location} ${target}`)
  }
})

test('`keepQuery` applies to a location that has no query of its own', (t) => {
  for (const [location, keepQuery, expected] of [
    ['/a', true, '/a?q=$&'],
    ['/a#top', true, '/a?q=$&#top'],
    ['/a', false, '/a'],
    ['/a?', true, '/a'],
    ['/a?b', true, '/a?b'],
  ] as const)
    t.is(valuesOf(send(proxyWith({ redirect: { location, keepQuery } }), '/?q=$&').client, 'Location')[0], expected)
  t.regex(send(proxyWith({ redirect: { location: '/a$request_uri' } }), '/?q').client, /Location: \/a\/\?q\r/)
})

test('a rewrite gets no dot segment, query or host syntax from a value', (t) => {
  for (const [rewrite, target, expected] of [
    [{ target: '/t/${host.1}$1' }, '/go/a?b', '/t/shop/a?b'],
    [{ target: '/t$request_uri' }, '/go?b', '/t/go?b'],
    [{ target: '/t?' }, '/go?b', '/t'],
    [{ target: '/t?id=$1&$query', regex: '(\\d+)' }, '/go/12?b', '/t?id=12&b'],
    [{ target: '/t', regex: '\\d' }, '/go', '/go'],
    [{ regex: '/(a)', replacement: '/$method$1' }, '/go/a/b', '/go/GETa/b'],
    [{ target: '/t/${query.x}?' }, '/go?x=a%3Fb+%252e', '/t/a%3Fb%20%252e'],
    [{ target: '/t/${query.x}' }, '/go?x=../a', 400],
    [{ target: '/t/${query.x}' }, '/go?x=..%5Ca', 400],
    [{ target: '/t/$1' }, '/go..;/a', 400],
    [{ target: '/$1$1' }, `/go${'a'.repeat(9000)}`, 414],
    [{ host: '${query.x}' }, '/go?x=a%0d%0aA:1', 400],
  ] as const) {
    const { member, status } = send(proxyWith({ match, rewrite, pool: 'web' }), target)
    t.is(member.split(' ')[1] ?? status, expected, JSON.stringify(rewrite))
  }
})

test('groups are found in every spelling by which a route matches, and keep their case', (t) => {
  const proxy = proxyWith({ match: { pathRegex: '^/a:b/(\\w+)$', ignoreCase: true }, redirect: { location: '/$1' } })
  for (const path of ['/A:b/Xy', '/a%3Ab/Xy', '/a:b%2FXy'])
    t.deepEqual(valuesOf(send(proxy, path).client, 'Location'), ['/Xy'], path)
})

test('a body is escaped for its content type, and is literal without `variables`', (t) => {
  const bodyFor = (contentType: string, variables = true, body = '"${query.x}"'): string =>
    send(proxyWith({ respond: { contentType, body, variables } }), '/?x=%3Cb%3E%22%0A').body
  t.is(bodyFor('text/html'), '"&#60;b&#62;&#34;\n"')
  t.is(JSON.parse(bodyFor('application/problem+json')), '<b>"\n')
  t.is(bodyFor('text/plain'), '"<b>"\n"')
  t.is(bodyFor('text/html', false), '"${query.x}"')
  t.regex(bodyFor('text/html', true, '$method ${haechi_reference}'), /^GET [\da-f]{32}$/)
})

test('a value adds no header and no cookie attribute', (t) => {
  const set = (name: string) => [{ name, value: 'a=${query.x}', variables: true }]
  const proxy = proxyWith({ pool: 'web', headers: { setRequest: set('X-V'), setResponse: set('Set-Cookie') } })
  const { member, client } = send(proxy, '/?x=1;b%0d%0aA:%00')
  t.deepEqual(valuesOf(member, 'X-V'), ['a=1;b%0D%0AA:%00'])
  t.deepEqual(valuesOf(client, 'Set-Cookie'), ['a=1%3Bb%0D%0AA:%00'])
})

test('request headers are appended or omitted, and response headers follow the status', (t) => {
  const setRequest = [
    { name: 'A', value: '2', append: true },
    { name: 'B', value: '${cookie.b}', variables: true, omitEmpty: true },
  ]
  const setResponse = [
    { name: 'X-V', value: 'created', statuses: ['201'] },
    { name: 'X-V', value: '$path', variables: true, statuses: ['2xx'] },
  ]
  const proxy = proxyWith({ pool: 'web', headers: { setRequest, setResponse } })
  t.deepEqual(valuesOf(send(proxy, '/', ['A: 1', 'B: client']).member, '[AB]'), ['1', '2'])
  t.deepEqual(
    [200, 201, 404].map((status) => valuesOf(send(proxy, '/p', [], status).client, 'X-V')),
    [['/p'], ['created'], ['member']],
  )
})

test('a pattern removes headers and trailers in every spelling, but no framing or added header', (t) => {
  const headers = {
    removeRequestMatching: ['^x-in-', 'host|transfer'],
    setRequest: [{ name: 'X-In-Own', value: 'own' }],
  }
  const proxy = proxyWith({ pool: 'web', headers: { removeResponseMatching: ['-V$'] } }, { headers })
  const { client, member } = send(proxy, '/', [
    'X-IN-A: 1\r\nX_In.B: 2\r\nX-Info: kept\r\nTransfer-Encoding: chunked',
    '\r\n0\r\nX_In-C: 3\r\nX-Integrity: trailer',
  ])
  t.deepEqual(valuesOf(member, 'x.in[^:]*').sort(), ['kept', 'own', 'trailer'])
  t.is(valuesOf(member, '(?:host|transfer-encoding)').length, 2)
  t.deepEqual(valuesOf(client, 'X-V'), [])
})

test('a long, repeated or respelled value does not evade a deny route', (t) => {
  const statusOf = (rule: object, target: string, ...fields: string[]): number =>
    send(proxyWith({ match: { values: [rule] }, respond: { status: 403 } }), target, fields).status
  const role = { value: '${query.r}${header.X-R}${cookie.r}', equals: 'admin' }
  t.is(statusOf(role, '/?r=a&r=b'), 200)
  t.is(statusOf(role, '/?%72=%61dmin'), 403)
  t.is(statusOf(role, '/?r=a&r=admin'), 400)
  t.is(statusOf(role, '/', 'X-R: admin', 'X-R: admin'), 400)
  t.is(statusOf(role, '/', 'X_R: admin'), 400)
  t.is(statusOf(role, '/', 'Cookie: r=a; r=admin'), 400)
  t.is(statusOf({ value: '$path', prefix: '/a:b/' }, '//a%3ab/'), 403)
  t.is(statusOf({ value: '$path', prefix: '/a/b' }, '/a;x/b'), 400)
  t.is(statusOf({ value: '$query', regex: 'z$' }, `/?${'a'.repeat(9000)}z`), 403)
  t.is(statusOf({ value: '$query'.repeat(8), regex: 'z$' }, `/?${'a'.repeat(9000)}z`), 400)
})

test('a negated condition forwards only if no repeated value has the excluded text', (t) => {
  const others = {
    name: 'others',
    match: { values: [{ value: '${query.r}', equals: 'admin', not: true }] },
    pool: 'web',
  }
  const proxy = FakeProxy.with(1, { routes: [others, { name: 'deny', respond: { status: 403 } }] })
  t.deepEqual([send(proxy, '/?r=a').status, send(proxy, '/?r=a&r=admin').status], [200, 403])
})

test('headers are passed whole up to their limit, and fail the request beyond it', (t) => {
  const set = [{ name: 'X-V', value: '${header.A}', variables: true }]
  const proxy = proxyWith({ pool: 'web', headers: { setRequest: set, setResponse: set } }, { maxHeadBytes: 65_536 })
  const { member, client } = send(proxy, '/', [`A: ${'a'.repeat(20_480)}`, `B: ${'b'.repeat(44_000)}`])
  t.deepEqual(
    valuesOf(member + client, 'X-V').map(({ length }) => length),
    [20_480, 20_480],
  )
  t.like(send(proxy, '/', [`A: ${'a'.repeat(20_481)}`]), { status: 400, member: '' })
})

test('a redirect or a fixed response is not sent without its headers when one is too long', (t) => {
  const headers = { setResponse: [{ name: 'X-V', value: '$query$query', variables: true }] }
  for (const action of [{ respond: {} }, { redirect: { location: '/a' } }]) {
    const proxy = proxyWith({ ...action, headers })
    t.deepEqual(valuesOf(send(proxy, '/?a').client, 'X-V'), ['aa'])
    t.is(send(proxy, `/?${'a'.repeat(11_000)}`).status, 400)
  }
})

test('`ports` matches the destination port', (t) => {
  const statusOf = (port: number): number =>
    send(proxyWith({ match: { ports: [port] }, respond: { status: 403 } }, { proxyProtocol: 'accept' }), '/').status
  t.deepEqual([statusOf(80), statusOf(81)], [403, 200])
})

test('a rate limit counts by its template, also when the value is repeated or missing', (t) => {
  const proxy = proxyWith({ respond: {}, rateLimit: { requests: 1, per: '1h', key: 'value', value: '${query.k}' } })
  t.deepEqual(
    ['k=a', 'k=%61', 'k=b', 'k=c&k=a', '', 'k='].map((query) => send(proxy, `/?${query}`).status),
    [200, 429, 200, 429, 200, 429],
  )
})

test('a hash key with variables keeps each value on one member', (t) => {
  const proxy = FakeProxy.with(5, {}, { balance: 'hash', hash: { on: 'value', value: '${query.u}' } })
  const membersFor = (path: string) =>
    Array.from({ length: 12 }, (_, user) => {
      send(proxy, `${path}?u=${user}`)
      return proxy.last.address
    })
  t.deepEqual(membersFor('/a'), membersFor('/b'))
  t.true(new Set(membersFor('/a')).size > 1)
})

const validated = (route: object) =>
  validateDocument({
    haechi: 1,
    pools: [{ name: 'web' }],
    listeners: [{ name: 'l', address: '127.0.0.1', port: 80, routes: [{ name: 'r', ...route }] }],
  })

test('validation refuses templates and conditions that cannot work', (t) => {
  for (const [route, message] of [
    [{ redirect: { location: '/$uri' } }, /unknown variable/],
    [{ redirect: { location: '/$1' } }, /needs `match.pathRegex`/],
    [{ match, redirect: { location: '/${host.2}' } }, /has one group/],
    [{ redirect: { location: '/a', path: '/b' } }, /either `location` or `path`/],
    [{ redirect: { location: 'https://${query.to}/' } }, /choose the host/],
    [{ respond: {}, match: { ports: [81] } }, /port 81/],
    [{ respond: {}, rateLimit: { requests: 1, key: 'value' } }, /is required/],
    [{ respond: {}, match: { values: [{ value: '$geo_country' }] } }, /geoDatabases/],
  ] as const) {
    const result = validated(route)
    t.regex(result.ok ? '' : result.problems[0]!.message, message)
  }
})

test('TLS variables describe the connection and the verified certificate', (t) => {
  const body =
    '$tls_version $tls_server_name $tls_alpn $client_cert_verified $client_cert_subject $client_cert_cn $client_cert_fingerprint'
  const proxy = proxyWith({ respond: { body, variables: true } })
  t.is(send(proxy, '/').body.trim(), 'NONE')
  const clientCertificate = { subject: 'O=CN=root\nCN=ann', fingerprint: 'ab' }
  const client = proxy.client()
  Object.defineProperty(client, 'tls', {
    value: { version: 'TLSv1.3', serverName: 'a.test', alpn: 'http/1.1', clientCertificate },
  })
  client.receives('GET / HTTP/1.1\r\nHost: a.test\r\n\r\n')
  t.is(client.sent.split('\r\n\r\n')[1], 'TLSv1.3 a.test http/1.1 SUCCESS O=CN=root,CN=ann ann ab')
})
