/** The rules for access lists, rate limits, queues, the access log and request ids. */
import test from 'ava'
import { limitsOfLimits } from './schema/base/limits.ts'
import { validateDocument } from './validate.ts'

const pools = [{ name: 'web', members: [{ name: 'm1', address: '10.0.0.1', port: 80 }] }]

function problemsOf(parts: object, listener: object = {}): { field: string; message: string }[] {
  const result = validateDocument({
    haechi: 1,
    pools,
    listeners: [{ name: 'front', address: '192.0.2.1', port: 80, pool: 'web', ...listener }],
    ...parts,
  })
  return result.ok ? [] : result.problems.map(({ field, message }) => ({ field, message }))
}

test('valid limit settings are accepted and get their defaults', (t) => {
  const result = validateDocument({
    haechi: 1,
    accessLists: [{ name: 'office', prefixes: ['192.0.2.0/24', '2001:db8::/32', '198.51.100.7', '0.0.0.0/0'] }],
    pools: [{ ...pools[0], maxConnections: 100, queue: {} }],
    listeners: [
      {
        name: 'front',
        address: '192.0.2.1',
        port: 80,
        pool: 'web',
        allow: ['office'],
        deny: [],
        maxConnectionsPerSource: 10,
        rateLimit: { requests: 5 },
        accessLog: {},
        requestId: {},
        trace: {},
        routes: [
          {
            name: 'api',
            pool: 'web',
            priority: 'high',
            rateLimit: { requests: 1, key: 'header', header: 'X-Api-Key' },
          },
        ],
      },
    ],
  })
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  const [listener] = result.document.listeners
  t.deepEqual(listener!.rateLimit, { requests: 5, per: '1s', key: 'source' })
  t.deepEqual(listener!.accessLog, { format: 'json', sample: 100, destination: 'file' })
  t.deepEqual(listener!.requestId, { header: 'X-Request-Id', trust: false, respond: false })
  t.deepEqual(listener!.trace, { sample: 100 })
  t.deepEqual(result.document.pools[0]!.queue, { maxLength: 1000, timeout: '10s' })
})

const cases: readonly [string, object, object, string, RegExp][] = [
  ['list twice', { accessLists: [{ name: 'a' }, { name: 'a' }] }, {}, '/accessLists/1/name', /taken already/],
  ['no prefix', { accessLists: [{ name: 'a', prefixes: ['1.2.3'] }] }, {}, '/accessLists/0/prefixes/0', /four numbers/],
  [
    'length',
    { accessLists: [{ name: 'a', prefixes: ['10.0.0.0/8', '10.0.0.0/33'] }] },
    {},
    '/accessLists/0/prefixes/1',
    /from 0 to 32/,
  ],
  [
    'length of IPv6',
    { accessLists: [{ name: 'a', prefixes: ['2001:db8::/129'] }] },
    {},
    '/accessLists/0/prefixes/0',
    /from 0 to 128/,
  ],
  [
    'an IPv6 spelling of IPv4',
    { accessLists: [{ name: 'a', prefixes: ['::ffff:a00:1/20'] }] },
    {},
    '/accessLists/0/prefixes/0',
    /mapped/,
  ],
  [
    'bits behind the prefix',
    { accessLists: [{ name: 'a', prefixes: ['10.1.0.0/16', '10.1.2.3/16'] }] },
    {},
    '/accessLists/0/prefixes/1',
    /\(10\.1\.0\.0\/16\), found "10\.1\.2\.3\/16"/,
  ],
  [
    'no such list',
    { accessLists: [{ name: 'office' }] },
    { allow: ['offise'] },
    '/listeners/0/allow/0',
    /did you mean "office"/,
  ],
  ['no such list to deny', {}, { deny: ['office'] }, '/listeners/0/deny/0', /there is no access list/],
  [
    'header without a name',
    {},
    { rateLimit: { requests: 1, key: 'header' } },
    '/listeners/0/rateLimit/header',
    /is missing/,
  ],
  [
    'a name without header',
    {},
    { rateLimit: { requests: 1, header: 'X-A' } },
    '/listeners/0/rateLimit/header',
    /expected none/,
  ],
  [
    'header on tcp',
    {},
    { protocol: 'tcp', rateLimit: { requests: 1, key: 'header', header: 'X-A' } },
    '/listeners/0/rateLimit/key',
    /expected source/,
  ],
  ['no rate', {}, { rateLimit: {} }, '/listeners/0/rateLimit/requests', /is missing/],
  ['an id on tcp', {}, { protocol: 'tcp', requestId: {} }, '/listeners/0/requestId', /tcp listener/],
  ['an id in Host', {}, { requestId: { header: 'Host' } }, '/listeners/0/requestId/header', /is a reserved header/],
  [
    'an id that headers set, too',
    {},
    {
      requestId: { respond: true },
      headers: {
        setResponse: [
          { name: 'X-A', value: '1' },
          { name: 'x-request-id', value: '1' },
        ],
      },
    },
    '/listeners/0/headers/setResponse/1/name',
    /`requestId` of the listener/,
  ],
  [
    'an id that a route takes away',
    {},
    { requestId: {}, routes: [{ name: 'a', pool: 'web', headers: { removeRequest: ['X_Request_Id'] } }] },
    '/listeners/0/routes/0/headers/removeRequest/0',
    /`requestId` of the listener/,
  ],
  [
    'a trace that headers set, too',
    {},
    { trace: {}, headers: { setRequest: [{ name: 'Traceparent', value: '1' }] } },
    '/listeners/0/headers/setRequest/0/name',
    /`trace` of the listener/,
  ],
  [
    'an id with a line feed',
    {},
    { requestId: { header: 'X\nY' } },
    '/listeners/0/requestId/header',
    /name of a header field/,
  ],
  [
    'a queue where nothing is limited',
    { pools: [{ name: 'web', members: [{ name: 'a', address: '10.0.0.1', port: 80, maxConnections: 0 }], queue: {} }] },
    {},
    '/pools/0/queue',
    /has no effect without a connection limit/,
  ],
  ['a sample of nothing', {}, { accessLog: { sample: 0 } }, '/listeners/0/accessLog/sample', /from 1 to 100/],
]
for (const [what, parts, listener, field, message] of cases) {
  test(`refused: ${what}`, (t) => {
    const problems = problemsOf(parts, listener)
    t.is(problems.length, 1, JSON.stringify(problems))
    t.is(problems[0]!.field, field)
    t.regex(problems[0]!.message, message)
  })
}

test('limit settings beyond the maximum for one document are refused', (t) => {
  const routes = Array.from({ length: limitsOfLimits.rateLimits / 2 }, (_, i) => ({
    name: `r${i}`,
    pool: 'web',
    rateLimit: { requests: 1 },
  }))
  const [a, b] = [80, 81].map((port) => ({ name: `l${port}`, address: '127.0.0.1', port, routes }))
  t.deepEqual(problemsOf({ listeners: [a, b] }), [])
  t.is(problemsOf({ listeners: [a, { ...b, rateLimit: { requests: 1 } }] })[0]!.field, '/listeners')
  const prefixes = Array.from(
    { length: limitsOfLimits.prefixes / 2 },
    (_, i) => `${10 + (i >> 16)}.${(i >> 8) & 255}.${i & 255}.0/24`,
  )
  t.deepEqual(
    problemsOf({
      accessLists: [
        { name: 'a', prefixes },
        { name: 'b', prefixes },
      ],
    }),
    [],
  )
  t.is(
    problemsOf({
      accessLists: [
        { name: 'a', prefixes },
        { name: 'b', prefixes },
        { name: 'c', prefixes: ['1.1.1.1'] },
      ],
    })[0]!.field,
    '/accessLists',
  )
})

test('more than 256 rate limits or abuse settings are valid, and more than 1,024 sources only from Kubernetes', (t) => {
  const named = (length: number, fields: object): object[] =>
    Array.from({ length }, (_, i) => ({ name: `n${i}`, ...fields }))
  const problemsOf = (document: object): unknown[] => {
    const result = validateDocument(document)
    return result.ok ? [] : result.problems.map(({ message }) => message)
  }
  for (const guard of [{ rateLimit: { requests: 1 } }, { ban: { requests: 1 } }, { challenge: {} }]) {
    const routes = named(257, { respond: { status: 200 }, ...guard })
    t.deepEqual(problemsOf({ listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes }] }), [])
  }
  const discovery = { kubernetes: [{ name: 'dc', url: 'https://127.0.0.1:6443' }] }
  const sources = (count: number, source: object): unknown[] =>
    problemsOf({ discovery, pools: named(count, { discover: named(1, source) }) })
  t.deepEqual(sources(1025, { type: 'kubernetes', connection: 'dc', namespace: 'shop', service: 'web' }), [])
  t.deepEqual(sources(1025, { type: 'registration' }), [
    'expected at most 1024 Consul and registration sources, found 1025',
  ])
})

test('2,000 VIPs are valid', (t) => {
  const vips = Array.from({ length: 2000 }, (_, i) => ({ name: `v${i}`, address: `fd00::1:${i}` }))
  t.true(validateDocument({ vips }).ok)
})

const many = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at))
const withNames = (count: number) => ({
  pools: many(Math.ceil(count / 5), (pool) => ({
    name: `p${pool}`,
    members: many(Math.min(5, count - 5 * pool), (at) => ({
      name: `m${at}`,
      address: `m${at}.p${pool}.test`,
      port: 80,
    })),
  })),
})
const withLists = (count: number) => ({
  accessLists: many(count, (at) => ({ name: `a${at}`, prefixes: ['10.0.0.0/8'] })),
})
const withPatterns = (count: number) => ({
  pools,
  listeners: [
    {
      name: 'front',
      address: '192.0.2.1',
      port: 80,
      routes: many(count, (at) => ({
        name: `r${at}`,
        hosts: [`s${at}.test`],
        match: { pathRegex: '^/v[12]/' },
        pool: 'web',
      })),
    },
  ],
})

for (const [what, documentOf, large] of [
  ['DNS names', withNames, 20_000],
  ['access lists', withLists, 5000],
  ['regular expressions', withPatterns, 5000],
] as const)
  test(`${what} fit on every site of the large site`, (t) => {
    const result = validateDocument(documentOf(large))
    t.deepEqual(result.ok ? [] : result.problems, [])
  })
