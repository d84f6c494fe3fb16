/** Each part of the cache key and of a variant separates requests that differ only in it. */
import test from 'ava'
import { ascii } from '../../../../traffic/proxy/http/message/bytes.ts'
import { Head } from '../../../../traffic/proxy/http/message/head.ts'
import { RequestKey } from './key.ts'
import { QueryFilter } from './query.ts'

const key = new RequestKey()

/** The key, and the variant for `vary`. Undefined: the request is not cached. */
function keyOf({ target = '/a', host = 'shop.test', fields = [], client, rules, pool, additions, edit, vary = [] }) {
  const [head, bytes] = [new Head(), ascii([`GET ${target} HTTP/1.1`, `Host: ${host}`, ...fields, '\r\n'].join('\r\n'))]
  if (head.parseRequest(bytes, 0, bytes.length, 100) !== 0) throw new Error('invalid request')
  edit?.(head)
  const peer = {
    secure: false,
    port: 80,
    address: ascii('192.0.2.1'),
    replaceForwarded: true,
    connection: {},
    ...client,
  }
  if (!key.build(head, peer, { scope: ascii('scope'), headers: [], cookies: [], ...rules }, pool, additions))
    return undefined
  const variantBytes = key.selectVariant(key.variant.write(vary.map((name) => `${name}\n`).join('')))
  if (variantBytes < 0) return undefined
  return key.key.toString('latin1', 0, key.keyBytes) + key.variant.toString('latin1', 0, variantBytes)
}

const each = (property, ...values) => values.map((value) => ({ [property]: value }))
const fieldSets = (...sets) => each('fields', ...sets)
const added = (value) => (head) => head.add(ascii('a'), ascii(value))
const headerVariants = [
  ...fieldSets(
    [],
    ['A:'],
    ['A: 1'],
    ['A: 2'],
    ['A: 12'],
    ['A: 1', 'A: 2'],
    ['A: 1', 'A: 3'],
    ['B: 1'],
    ['A: x'],
    ['A: X'],
  ),
  ...each('edit', added('1'), added('2')),
]
const cookieVariants = fieldSets(
  [],
  ...['id=', 'id=1', 'id=2', 'ID=1', 'x=1; id=3', 'id=1; id=2', 'id=1; id=3', 'id =4'].map((text) => [
    `Cookie: ${text}`,
  ]),
  ['Cookie: id=1', 'Cookie: id=4'],
)
const trusted = { client: { replaceForwarded: false } }
const additions = (more) => ({ additions: { wholeQuery: false, headers: [], cookies: [], ...more } })
const query = (settings) => ({ rules: { query: QueryFilter.of(settings) } })
const rewritten = [
  ...['/x', '/y'].map((text) => (head) => (head.target = ascii(text))),
  ...['x', 'y'].map((text) => (head) => head.replaceHost(ascii(text))),
]

for (const [title, variants, common] of [
  ['scheme', each('client', { secure: false }, { secure: true })],
  ['port', each('client', { port: 80 }, { port: 81 }, { port: 80 + 256 })],
  ['host', each('host', 'shop.test', 'blog.test', 'SHOP.test', 'shop.test:81', 'shop.test.', '[::1]', '[::2]')],
  ['host in the target', each('target', 'http://shop.test/a', 'http://SHOP.test/a')],
  ['Host beside an absolute target', each('host', 'shop.test', 'SHOP.test'), { target: 'http://shop.test/a' }],
  ['path and query', each('target', '/a', '/A', '/a/', '/%61', '/a?', '/a?x=1', '/a?x=2', '/a?x=1&y=1')],
  ['scope', each('rules', { scope: ascii('1') }, { scope: ascii('2') })],
  ['chosen pool', each('pool', '', 'a', 'b', 'ab')],
  [
    'URL that a trusted proxy states',
    fieldSets([], ...['Proto', 'Host', 'Port'].flatMap((name) => [1, 2].map((n) => [`X-Forwarded-${name}: ${n}`]))),
    trusted,
  ],
  ['rewritten target and host', each('edit', ...rewritten), { rules: { includesRewrite: true } }],
  ['key.headers', headerVariants, { rules: { headers: ['a', 'b'].map(ascii) } }],
  ['headers of Vary', headerVariants, { vary: ['a', 'b'] }],
  ['headers that a script reads', headerVariants, additions({ headers: ['a', 'b'] })],
  ['spelling of a header', fieldSets([], ['X-A: 1'], ['X_A: 1'], ['X.A: 1']), { vary: ['x-a'] }],
  ['key.cookies', cookieVariants, { rules: { cookies: [ascii('id')] } }],
  ['cookies that a script reads', cookieVariants, additions({ cookies: ['id'] })],
  [
    'query that a script reads',
    [...each('target', '/a?x=1', '/a?x=2'), ...each('edit', ...rewritten.slice(0, 2))],
    { ...query({ query: [] }), ...additions({ wholeQuery: true }) },
  ],
  [
    'key.query',
    each('target', '/a', '/a?id', '/a?id=1', '/a?x=1&id=2', '/a?%69d=3', '/a?x=1;id=4'),
    query({ query: ['id'] }),
  ],
  [
    'parameters beside key.ignoreQuery',
    each('target', '/a', '/a?idx=1', '/a?i=1', '/a?utm=1', '/a?id=1;x=1', '/a?id=1&x=2'),
    query({ ignoreQuery: ['id', 'utm_*'] }),
  ],
  [
    'address, with Vary',
    each('client', { address: ascii('1') }, { address: ascii('2') }),
    { vary: ['x-forwarded-for'] },
  ],
  [
    "trusted proxy's addresses, with Vary",
    fieldSets(['X-Forwarded-For: 1'], ['X-Forwarded-For: 2']),
    { ...trusted, vary: ['x-forwarded-for'] },
  ],
  [
    'certificate, with Vary',
    each('client', {}, { certificateFields: ascii('1') }, { certificateFields: ascii('2') }),
    { vary: ['x-client-cert-subject'] },
  ],
])
  test(`requests that differ in the ${title} have different keys`, (t) => {
    const keys = variants.map((variant) => keyOf({ ...common, ...variant }))
    t.false(keys.includes(undefined))
    t.deepEqual(
      variants.filter((_, at) => keys.indexOf(keys[at]) !== at),
      [],
    )
  })

for (const [title, variant, common] of [
  ['a header that Connection removes', { fields: ['A: 1', 'Connection: a'] }, { vary: ['a'] }],
  ['a header that the proxy drops', { fields: ['X-Real-IP: 1'] }, { vary: ['x-real-ip'] }],
  [
    'a cookie that Connection removes',
    { fields: ['Cookie: id=1', 'Connection: cookie'] },
    { rules: { cookies: [ascii('id')] } },
  ],
  ['another cookie', { fields: ['Cookie: xid=1; idx=2'] }, { rules: { cookies: [ascii('id')] } }],
  ["an untrusted client's X-Forwarded-Host", { fields: ['X-Forwarded-Host: a'] }],
  ['an ignored parameter', { target: '/a?utm_x=1&id=2' }, query({ ignoreQuery: ['id', 'utm_*'] })],
])
  test(`${title} counts as absent`, (t) => void t.is(keyOf({ ...common, ...variant }), keyOf({ ...common })))

test('a request whose key or variant would be cut off is not cached', (t) => {
  const fields = [`A: ${'a'.repeat(10_000)}`]
  for (const more of [{ rules: { headers: [ascii('a')] } }, { vary: ['a'] }, additions({ headers: ['a'] })])
    t.is(keyOf({ fields, ...more }), undefined)
  t.is(keyOf({ host: 'a'.repeat(513) }), undefined)
})

test('what a script reads is in the key only as a digest', (t) => {
  t.notRegex(keyOf({ fields: [`A: ${'secret'.repeat(20)}`], ...additions({ headers: ['a'] }) }), /secret/)
})
