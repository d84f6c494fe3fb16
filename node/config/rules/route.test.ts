/** Tests the validation errors of routes, and the strict parsing of the networks in `sources`. */
import test from 'ava'
import * as fc from 'fast-check'
import { addressBytes, checkNetwork, contains, readNetwork } from '../values/cidr.ts'
import { ProblemList } from '../schema/complete.ts'
import { randomness } from '../fixture/documents.ts'
import { validateDocument } from '../validate.ts'

const withRoute = (route: object, listener: object = {}): unknown => ({
  pools: [
    { name: 'web', members: [] },
    { name: 'new', members: [] },
  ],
  listeners: [{ name: 'front', address: '127.0.0.1', port: 80, routes: [{ name: 'r', ...route }], ...listener }],
})
const here = '/listeners/0/routes/0'

const wrong: readonly (readonly [string, unknown, string, RegExp])[] = [
  ['no action', withRoute({}), `${here}/pool`, /one of `pool`, `pools`, `static`, `redirect` and `respond`$/],
  ['two actions', withRoute({ pool: 'web', respond: {} }), `${here}/respond`, /found `pool` and `respond`/],
  [
    'weights of nothing',
    withRoute({ pools: [{ pool: 'web', weight: 0 }] }),
    `${here}/pools`,
    /at least one pool with a weight/,
  ],
  ['no pools', withRoute({ pools: [] }), `${here}/pools`, /at least one pool/],
  [
    'a pool twice',
    withRoute({ pools: [{ pool: 'web' }, { pool: 'web' }] }),
    `${here}/pools/1/pool`,
    /in this list already/,
  ],
  [
    'a weighted pool that is not there',
    withRoute({ pools: [{ pool: 'wbe' }] }),
    `${here}/pools/0/pool`,
    /no pool named "wbe"; did you mean "web"/,
  ],
  [
    'a shadow pool that is not there',
    withRoute({ pool: 'web', mirror: { pool: 'x' } }),
    `${here}/mirror/pool`,
    /no pool named "x"/,
  ],
  ['split of one pool', withRoute({ pool: 'web', split: 'source' }), `${here}/split`, /has no effect without `pools`/],
  [
    'retries of a redirect',
    withRoute({ redirect: { scheme: 'https' }, retries: {} }),
    `${here}/retries`,
    /has no effect with `redirect`/,
  ],
  [
    'a place in the queue for an answer of Haechi’s own',
    withRoute({ respond: {}, priority: 'high' }),
    `${here}/priority`,
    /has no effect with `respond`/,
  ],
  [
    'retries after nothing',
    withRoute({ pool: 'web', retries: { after: [] } }),
    `${here}/retries/after`,
    /to disable retries, set `attempts: 0`/,
  ],
  [
    'a bad pattern for paths',
    withRoute({ pool: 'web', match: { pathRegex: '^/(a' } }),
    `${here}/match/pathRegex`,
    /the regular expression has an unclosed "\(" at character 3/,
  ],
  [
    'a bad pattern for hosts',
    withRoute({ pool: 'web', match: { hostRegex: '(?=a)' } }),
    `${here}/match/hostRegex`,
    /no look-around/,
  ],
  [
    'a pattern that is too large',
    withRoute({ pool: 'web', match: { headers: [{ name: 'A', regex: '(?:a{900}){900}' }] } }),
    `${here}/match/headers/0/regex`,
    /is too complex/,
  ],
  [
    'two ways to compare',
    withRoute({ pool: 'web', match: { query: [{ name: 'a', equals: 'b', prefix: 'c' }] } }),
    `${here}/match/query/0/prefix`,
    /found `equals` and `prefix`/,
  ],
  [
    'a network with bits behind its prefix',
    withRoute({ pool: 'web', match: { sources: ['10.0.0.0/8', '10.1.0.0/8'] } }),
    `${here}/match/sources/1`,
    /\(10\.0\.0\.0\/8\)/,
  ],
  [
    'a prefix that is too long',
    withRoute({ pool: 'web', match: { sources: ['10.0.0.0/33'] } }),
    `${here}/match/sources/0`,
    /from 0 to 32/,
  ],
  [
    'a method in small letters',
    withRoute({ pool: 'web', match: { methods: ['get'] } }),
    `${here}/match/methods/0`,
    /capital letters/,
  ],
  [
    'a rewrite of no prefix',
    withRoute({ pool: 'web', rewrite: { prefix: '/x' } }),
    `${here}/rewrite/prefix`,
    /must have `paths`/,
  ],
  [
    'a redirect of a prefix and a path',
    withRoute({ paths: ['/a'], redirect: { path: '/x', prefix: '/y' } }),
    `${here}/redirect/prefix`,
    /either `path` or `prefix`/,
  ],
  [
    'a replacement of nothing',
    withRoute({ pool: 'web', rewrite: { replacement: '/x' } }),
    `${here}/rewrite/replacement`,
    /without `regex`/,
  ],
  [
    'a pattern without replacement',
    withRoute({ pool: 'web', rewrite: { regex: '^/a' } }),
    `${here}/rewrite/replacement`,
    /is missing/,
  ],
  [
    'a group that is not there',
    withRoute({ pool: 'web', rewrite: { regex: '^/(a)', replacement: '/$2' } }),
    `${here}/rewrite/replacement`,
    /has \$2, but the regular expression has one group/,
  ],
  [
    'a dollar alone',
    withRoute({ pool: 'web', rewrite: { regex: '^/(a)', replacement: '/$x' } }),
    `${here}/rewrite/replacement`,
    /"\$\$"/,
  ],
  [
    'a replacement with a query',
    withRoute({ pool: 'web', rewrite: { regex: '^/(a)', replacement: '/?x' } }),
    `${here}/rewrite/replacement`,
    /without spaces/,
  ],
  [
    'framing set',
    withRoute({ pool: 'web', headers: { setRequest: [{ name: 'Content-Length', value: '1' }] } }),
    `${here}/headers/setRequest/0/name`,
    /cannot be changed here/,
  ],
  [
    'host set',
    withRoute({ pool: 'web', headers: { setRequest: [{ name: 'host', value: 'a' }] } }),
    `${here}/headers/setRequest/0/name`,
    /`rewrite.host`/,
  ],
  [
    'what is known of a client certificate set',
    withRoute({ pool: 'web', headers: { setRequest: [{ name: 'X-Client-Cert-Subject', value: 'a' }] } }),
    `${here}/headers/setRequest/0/name`,
    /cannot be changed here/,
  ],
  [
    'a field set twice',
    withRoute({
      pool: 'web',
      headers: {
        setResponse: [
          { name: 'A', value: '1' },
          { name: 'a', value: '2' },
        ],
      },
    }),
    `${here}/headers/setResponse/1/name`,
    /in this list already/,
  ],
  [
    'a field that smuggles another',
    withRoute({ pool: 'web', headers: { setResponse: [{ name: 'A', value: '1\r\nB: 2' }] } }),
    `${here}/headers/setResponse/0/value`,
    /printable ASCII/,
  ],
  [
    'framing removed by the listener',
    withRoute({ pool: 'web' }, { headers: { removeResponse: ['Transfer-Encoding'] } }),
    '/listeners/0/headers/removeResponse/0',
    /cannot be changed/,
  ],
  [
    'a body that is too long',
    withRoute({ respond: { body: 'x'.repeat(16_385) } }),
    `${here}/respond/body`,
    /at most 16384/,
  ],
  [
    'a body of too many bytes',
    withRoute({ respond: { body: '한'.repeat(5462) } }),
    `${here}/respond/body`,
    /at most 16384 bytes of UTF-8, found 16386/,
  ],
  [
    'a body where there is none: 204',
    withRoute({ respond: { status: 204, body: 'x' } }),
    `${here}/respond/body`,
    /status 204 has no body/,
  ],
  [
    'a body where there is none: 304',
    withRoute({ respond: { status: 304, body: 'x' } }),
    `${here}/respond/body`,
    /status 304 has no body/,
  ],
  ['a status that is none', withRoute({ respond: { status: 101 } }), `${here}/respond/status`, /200 to 599/],
  ['a redirect status that is none', withRoute({ redirect: { status: 304 } }), `${here}/redirect/status`, /one of 301/],
  ['a port twice', withRoute({ redirect: { host: 'a:81', port: 82 } }), `${here}/redirect/port`, /found both/],
]
for (const [what, document, field, message] of wrong) {
  test(`refused: ${what}`, (t) => {
    const result = validateDocument(document)
    if (result.ok) return t.fail('it was taken')
    t.deepEqual(
      result.problems.map((problem) => problem.field),
      [field],
      JSON.stringify(result.problems),
    )
    t.regex(result.problems[0]!.message, message)
  })
}

test('a loop through a mirror pool is refused', (t) => {
  const result = validateDocument({
    pools: [
      { name: 'web', members: [] },
      { name: 'back', members: [{ name: 'a', address: '127.0.0.1', port: 80 }] },
    ],
    listeners: [
      { name: 'front', address: '127.0.0.1', port: 80, routes: [{ name: 'r', pool: 'web', mirror: { pool: 'back' } }] },
    ],
  })
  t.false(result.ok)
  if (!result.ok) t.regex(result.problems[0]!.message, /traffic would loop/)
})

test('a document with more patterns than workers can hold is refused', (t) => {
  const headers = Array.from({ length: 16 }, () => ({ name: 'A', regex: 'a' }))
  const result = validateDocument({
    pools: [{ name: 'web', members: [] }],
    listeners: [
      {
        name: 'front',
        address: '127.0.0.1',
        port: 80,
        routes: Array.from({ length: 940 }, (_, i) => ({ name: `r${i}`, pool: 'web', match: { headers } })),
      },
    ],
  })
  t.false(result.ok)
  if (!result.ok) t.regex(result.problems[0]!.message, /at most 15000 regular expressions/)
})

test('a document from an earlier release keeps its canonical text', (t) => {
  const result = validateDocument(withRoute({ pool: 'web', hosts: ['a.example'], paths: ['/x'] }))
  t.true(result.ok)
  if (result.ok)
    t.deepEqual(result.document.listeners[0]!.routes, [{ name: 'r', hosts: ['a.example'], paths: ['/x'], pool: 'web' }])
})

test('a network has exactly the addresses that begin with its prefix', async (t) => {
  await fc.assert(
    fc.property(fc.ipV4(), fc.ipV4(), fc.integer({ min: 0, max: 32 }), (one, other, bits) => {
      const number = (address: string): number => address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
      const size = 2 ** (32 - bits)
      const first = Math.floor(number(one) / size) * size
      const name = [24, 16, 8, 0].map((shift) => Math.floor(first / 2 ** shift) % 256).join('.')
      const read = readNetwork(`${name}/${bits}`)
      t.true(read.ok)
      return (
        read.ok &&
        contains(read.network, addressBytes(other)!) === (Math.floor(number(other) / size) * size === first) &&
        !contains(read.network, addressBytes('::1')!)
      )
    }),
    randomness(t, 500),
  )
  t.true(readNetwork('2001:db8::/32').ok)
  t.false(readNetwork('2001:db8::/129').ok)
})

test('bug: routes and access lists both refuse a network with host bits set', async (t) => {
  await fc.assert(
    fc.property(
      fc.oneof(fc.ipV4(), fc.ipV6()),
      fc.integer({ min: 0, max: 130 }),
      fc.boolean(),
      (address, bits, zeros) => {
        // Few random addresses have all host bits zero.
        const text = `${zeros ? address.replace(/[.:][^.:]*[.:][^.:]*$/, address.includes(':') ? '::' : '.0.0') : address}/${bits}`
        const out = new ProblemList()
        checkNetwork(text, '/x', out)
        return (out.problems.length === 0) === readNetwork(text).ok
      },
    ),
    randomness(t, 2000),
  )
  const sources = ['10.1.2.3/16']
  const results = [
    { accessLists: [{ name: 'a', prefixes: sources }] },
    {
      pools: [{ name: 'p' }],
      listeners: [
        {
          name: 'l',
          address: '127.0.0.1',
          port: 80,
          protocol: 'tcp',
          pool: 'p',
          proxyProtocol: 'accept',
          trustedSources: sources,
        },
      ],
    },
    withRoute({ pool: 'web', match: { sources } }),
  ].map((document) => validateDocument(document))
  for (const result of results)
    t.regex(
      result.ok ? '' : result.problems[0]!.message,
      /^expected a network address with no host bits set \(10\.1\.0\.0\/16\), found/,
    )
})

test('bug: the size of a non-ASCII body is counted in bytes', (t) => {
  const respond = { body: '한'.repeat(5461) }
  const result = validateDocument({
    listeners: [
      {
        name: 'front',
        address: '127.0.0.1',
        port: 80,
        routes: Array.from({ length: 900 }, (_, i) => ({ name: `r${i}`, respond })),
      },
    ],
  })
  t.false(result.ok)
  if (!result.ok) t.regex(result.problems[0]!.message, /at most 12582912 bytes/)
})

test('close needs an error status and no body, and decodeSlashes needs path normalization', (t) => {
  const routes = [
    { name: 'a', paths: ['/a'], respond: { close: true } },
    { name: 'b', paths: ['/b'], respond: { close: true, status: 444, body: 'text' } },
    { name: 'c', rewrite: { decodeSlashes: true }, pool: 'web' },
  ]
  const result = validateDocument({
    haechi: 1,
    pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.1', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, normalizePath: 'off', routes }],
  })
  t.deepEqual(result.ok ? [] : result.problems.map(({ field }) => field.replace('/listeners/0/routes/', '')).sort(), [
    '0/respond/close',
    '1/respond/close',
    '2/rewrite/decodeSlashes',
  ])
})
