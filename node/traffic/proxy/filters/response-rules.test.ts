import test from 'ava'
import { ListenerField } from '../shared/memory.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

const set = (name: string, value: string, more: object = {}) => ({ setHeader: { name, value, ...more } })
const response = (status: number, lines = ''): string =>
  `HTTP/1.1 ${status} X\r\n${lines}Content-Length: 6\r\n\r\nmember`
const request = (target: string, lines = ''): string => `GET ${target} HTTP/1.1\r\nHost: a.test\r\n${lines}\r\n`

/** What a client gets. The member, if it is asked, sends `sent`. */
function fetch(listener: object, sent = response(200), target = '/', lines = '') {
  const proxy = FakeProxy.with(1, listener)
  const client = proxy.client()
  client.receives(request(target, lines))
  if (proxy.connections.length > 0) {
    proxy.last.connects()
    proxy.last.receives(sent)
  }
  const text = client.sent
  const values = (name: string): string[] => text.match(new RegExp(`(?<=^${name}: ).*`, 'gim')) ?? []
  return { proxy, client, text, values, status: Number(text.slice(9, 12)) }
}

test('each response rule sees the header edits and the rules before it, and the listener’s run last', (t) => {
  const { values } = fetch(
    {
      headers: { setResponse: [{ name: 'X-A', value: 'edit' }] },
      responseRules: [set('X-A', '${response.x-a} listener ${var.server}')],
      routes: [
        {
          name: 'all',
          pool: 'web',
          responseRules: [
            { setVariable: { name: 'server', value: '${response.Server}' } },
            { removeHeader: 'Server' },
            {
              responseHeaders: [{ name: 'Server', not: true }],
              ...set('X-A', '${response.X-A} $status'),
              next: 'stop',
            },
            set('X-A', 'skipped'),
          ],
        },
      ],
    },
    response(201, 'Server: app\r\n'),
  )
  t.deepEqual([values('x-a'), values('server')], [['edit 201 listener app'], []])
})

test('statuses, groups and negations select the responses', (t) => {
  const rule = {
    anyOf: [{ statuses: ['2xx', '304'] }, { paths: ['/always'] }],
    allOf: [{ statuses: ['201'], paths: ['/new'], not: true }],
  }
  const applies = (status: number, path: string): boolean =>
    fetch({ responseRules: [{ ...rule, ...set('X-A', '1') }] }, response(status), path).values('x-a').length > 0
  t.deepEqual([applies(200, '/new'), applies(201, '/'), applies(500, '/always')], [true, true, true])
  t.deepEqual([applies(500, '/'), applies(201, '/new')], [false, false])
})

test('response rules read the request after its rules, and before the route’s rewrite', (t) => {
  const rules = [{ setPath: { value: '/b$path' } }, { setVariable: { name: 'v', value: '${header.x-in}' } }]
  const responseRules = [
    { hosts: ['a.test'], match: { pathRegex: '^/b/(.*)' }, ...set('X-A', '$1 $request_uri ${var.v}') },
  ]
  const routes = [{ name: 'all', pool: 'web', rules, responseRules, rewrite: { host: 'inner', target: '/c' } }]
  t.deepEqual(fetch({ routes }, response(200), '/a', 'X-In: 7\r\n').values('x-a'), ['a /a 7'])
})

test('a pattern replaces each matching value, and a request value adds no cookie attribute or line', (t) => {
  const responseRules = [
    set('Set-Cookie', '$1; Secure', { regex: '^(a=.*)' }),
    set('Set-Cookie', 'q=${query.q}', { append: true }),
  ]
  const sent = response(200, 'Set-Cookie: a=1; Path=/\r\nSet-Cookie: b=2\r\n')
  t.deepEqual(fetch({ responseRules }, sent, '/?q=x;Domain=b%0d%0a').values('set-cookie'), [
    'a=1; Path=/; Secure',
    'b=2',
    'q=x%3BDomain=b%0D%0A',
  ])
})

test('a rewritten Location keeps its query, and its path does not become a host', (t) => {
  const rewritten = (value: string, regex: string, location: string): string | undefined =>
    fetch({ responseRules: [set('Location', value, { regex })] }, response(302, `Location: ${location}\r\n`)).values(
      'location',
    )[0]
  t.is(rewritten('https://$1', '^http://(.*)', 'http://b.test/x?y=1'), 'https://b.test/x?y=1')
  t.is(rewritten('https://$host$1', '^http://inner(/.*)', 'http://inner/x?y=1'), 'https://a.test/x?y=1')
  t.is(rewritten('$1', '^/app(/.*)', '/app//other.test'), '/other.test')
})

test('a replacement is counted once with its own status, and the remaining rules see it as a local reply', (t) => {
  const respond = { status: 503, contentType: 'text/html', body: 'was $status ${response.x-a}', variables: true }
  const responseRules = [
    set('X-Before', '1'),
    { statuses: ['4xx'], respond },
    { membersOnly: true, ...set('X-Member', '1') },
    set('X-After', '$status'),
  ]
  const { proxy, text, values, status } = fetch({ responseRules }, response(404, 'X-A: <\r\n'))
  t.is(status, 503)
  t.true(text.endsWith('\r\n\r\nwas 404 &#60;'))
  t.deepEqual(['x-a', 'x-before', 'x-member', 'x-after'].flatMap(values), ['503'])
  const fields = [ListenerField.status1 + 3, ListenerField.status1 + 4, ListenerField.responseRuleReplies]
  t.deepEqual(
    fields.map((field) => proxy.shared.listenerTotal(0, field)),
    [0, 1, 1],
  )
  t.is(proxy.active(), 0)
})

test('pipelined local replies are each edited or replaced, and share no variable', (t) => {
  const client = FakeProxy.with(1, {
    rules: [{ paths: ['/old'], redirect: { path: '/new' } }, { respond: { status: 404 } }],
    responseRules: [
      { statuses: ['404'], setVariable: { name: 'v', value: 'set' } },
      { statuses: ['404'], redirect: { location: '/search$path' } },
      set('Location', 'https$1${var.v}', { regex: '^http(:.*)' }),
    ],
  }).client()
  client.receives(request('/a') + request('/old') + request('/b'))
  t.deepEqual(client.sent.match(/(?<=Location: ).*/g), ['/search/a', 'https://a.test/new', '/search/b'])
  t.is(client.sent.match(/HTTP\/1.1/g)!.length, 3)
})

test('an error stays uncacheable, and keeps its code in the counters when it is replaced', (t) => {
  const responseRules = [set('Cache-Control', 'max-age=60'), { removeHeader: 'X-Haechi-Error' }, set('X-A', '$path')]
  t.deepEqual(
    ['cache-control', 'x-haechi-error', 'x-a'].flatMap(fetch({ responseRules }, 'junk\r\n\r\n', '/a').values),
    ['no-store', '/a'],
  )
  t.is(fetch({ responseRules }, '', '/a b').status, 400)
  const { proxy, status } = fetch(
    { responseRules: [{ statuses: ['502'], redirect: { path: '/sorry' } }] },
    'junk\r\n\r\n',
  )
  t.deepEqual([status, proxy.errors()], [302, { 'bad-member-response': 1 }])
})

test('a refusing response rule holds for other spellings and repeated values', (t) => {
  const responseRules = [
    { paths: ['/admin'], setVariable: { name: 'private', value: '1' } },
    {
      match: { values: [{ value: '${var.private}${query.debug}', equals: '1' }] },
      statuses: ['200'],
      respond: { status: 403 },
    },
  ]
  const statusOf = (target: string): number => fetch({ responseRules }, response(200), target).status
  t.deepEqual(
    ['/admin', '/%61dmin', '/admin;x/a', '/admin%2Fa', '/?debug=0&debug=1'].map(statusOf),
    [403, 403, 403, 403, 403],
  )
  t.is(statusOf('/a;x?debug=0&debug=2'), 200)
})

test('growth and the number of replacements are limited', (t) => {
  const doubling = Array.from({ length: 20 }, () => set('X-A', 'a${response.x-a}${response.x-a}'))
  t.is(fetch({ responseRules: doubling }).status, 400)
  t.is(fetch({ responseRules: Array.from({ length: 20 }, (_, i) => ({ respond: { status: 401 + i } })) }).status, 410)
})

test('a path that a response rule cannot read is refused before it reaches the member', (t) => {
  const { status, proxy } = fetch(
    { responseRules: [{ paths: ['/a'], removeHeader: 'Server' }] },
    response(200),
    '/b/../a',
  )
  t.deepEqual([status, proxy.connections.length], [400, 0])
})
