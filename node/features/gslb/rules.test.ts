import test from 'ava'
import { validateInput } from '../../config/typed.ts'

const zone = { name: 'example.test', nameServers: ['ns.example.net'] }
const dns = { name: 'dns', protocol: 'dns', address: '192.0.2.1', port: 53 }
const inZone = (fields: object) => ({ gslb: { zones: [{ ...zone, ...fields }] } })
const record = (name: string, type: string, value: string, ttl?: string) => ({ name, type, value, ...(ttl && { ttl }) })
const records = (...list: object[]) => inZone({ records: list })
const plain = { address: '192.0.2.1', port: 80 }
const balanced = (fields: object, target: object = plain) =>
  inZone({ names: [{ name: 'www', targets: [target], ...fields }] })
const listeners = (...list: object[]) => ({ ...inZone({}), pools: [{ name: 'p' }], listeners: list })
const sites = (fields: object) => ({
  gslb: {
    site: 'a',
    secret: 'x'.repeat(32),
    sites: ['a', 'b'].map((name) => ({ name, addresses: ['192.0.2.1'] })),
    ...fields,
  },
})

function problemsOf(document: object): string[] {
  const result = validateInput(document)
  return result.ok
    ? []
    : result.problems.map(({ field, message }) => `${field.replace('/gslb/zones/0/', '')}: ${message}`)
}

const refused: readonly (readonly [object, RegExp])[] = [
  [inZone({ name: '*.example.test' }), /^name: must be a full name/],
  [inZone({ nameServers: [] }), /^nameServers: needs at least one/],
  [inZone({ nameServers: ['ns1'] }), /^nameServers\/0: ns1.example.test is inside the zone/],
  [inZone({ nameServers: ['192.0.2.1'] }), /^nameServers\/0: must be a host name/],
  [inZone({ hostmaster: 'a.b@example.test' }), /^hostmaster: must be a mail address/],
  [inZone({ ttl: '1500ms' }), /^ttl: must be a whole number/],
  [{ gslb: { zones: [zone, { ...zone, name: 'EXAMPLE.test.' }] } }, /^\/gslb\/zones\/1\/name: /],
  [records(record('a b', 'A', '192.0.2.1')), /^records\/0\/name: .*a DNS name/],
  [records(record('www.', 'A', '192.0.2.1')), /^records\/0\/name: www is not in the zone/],
  [records(record(Array(4).fill('a'.repeat(61)).join('.'), 'TXT', 'x')), /^records\/0\/name: .*253 characters/],
  [records(record('a', 'A', '2001:db8::1')), /^records\/0\/value: .*AAAA/],
  [records(record('a', 'A', '192.0.2')), /^records\/0\/value: /],
  [records(record('@', 'CNAME', 'a.example.net')), /^records\/0\/type: the zone itself/],
  [records(record('a', 'CNAME', 'https://example.net')), /^records\/0\/value: must be a host name/],
  [records(record('a', 'TXT', 'x'), record('A.example.test.', 'CNAME', 'b')), /^records\/1\/name: a CNAME must be/],
  [records(record('a', 'CNAME', 'b'), record('a', 'TXT', 'x')), /^records\/1\/name: a CNAME must be/],
  [records(record('a', 'CNAME', 'a')), /^records\/0\/value: leads to a loop/],
  [records(record('a', 'AAAA', '2001:db8::1'), record('a', 'AAAA', '2001:DB8:0::1')), /^records\/1\/value: repeats/],
  [records(record('a', 'TXT', 'x', '1m'), record('a', 'TXT', 'y')), /^records\/1\/ttl: must equal/],
  [records(record('a', 'TXT', '"v=spf1 -all"')), /^records\/0\/value: .*without the quotes/],
  [records(...[...'abcde'].map((letter) => record('a', 'TXT', letter.repeat(4000)))), /^records\/4\/value: .*exceed/],
  [
    {
      gslb: {
        zones: [
          { ...zone, records: [record('a.sub', 'TXT', 'x')] },
          { ...zone, name: 'sub.example.test' },
        ],
      },
    },
    /^records\/0\/name: .*belongs to the zone sub.example.test/,
  ],
  [
    inZone({ records: [record('www', 'A', '192.0.2.1')], names: [{ name: 'WWW', targets: [plain] }] }),
    /^names\/0\/name: .*already/,
  ],
  [balanced({ targets: [] }), /^names\/0\/targets: needs at least one/],
  [balanced({ targets: [plain, plain] }), /^names\/0\/targets\/1\/address: .*already a target/],
  [balanced({ policy: 'geo' }), /^names\/0\/policy: needs a database/],
  [balanced({ policy: 'latency' }), /^names\/0\/targets\/0\/site: .*latency/],
  [balanced({ healthCheck: { type: 'tcp', path: '/x' } }), /^names\/0\/healthCheck\/path: /],
  [balanced({}, { address: '192.0.2.1' }), /^names\/0\/targets\/0\/port: is required/],
  [balanced({}, { ...plain, address: '0.0.0.0' }), /^names\/0\/targets\/0\/address: /],
  [balanced({}, { ...plain, countries: ['KR'] }), /^names\/0\/targets\/0\/countries: needs `policy: geo`/],
  [balanced({}, { ...plain, weight: 5 }), /^names\/0\/targets\/0\/weight: must be 0 or 1/],
  [balanced({ policy: 'networks' }, { ...plain, sources: ['10.0.0.1/8'] }), /^names\/0\/targets\/0\/sources\/0: /],
  [balanced({}, { address: '192.0.2.1', site: 'x', listener: 'web' }), /^names\/0\/targets\/0\/site: there is no site/],
  [sites({ site: 'c' }), /^\/gslb\/site: there is no site/],
  [sites({ secret: 'short' }), /^\/gslb\/secret: must have at least 32/],
  [
    { ...sites({}), listeners: [{ name: 'web', address: '0.0.0.0', port: 7953 }] },
    /^\/gslb\/sites\/0\/port: listener web/,
  ],
  [{ listeners: [dns] }, /^\/listeners\/0\/protocol: .*at least one zone/],
  [listeners({ ...dns, pool: 'p' }), /^\/listeners\/0\/pool: /],
  [listeners({ ...dns, proxyProtocol: 'accept' }), /^\/listeners\/0\/proxyProtocol: /],
  [listeners({ ...dns, protocol: 'http', responsesPerSecond: 5 }), /^\/listeners\/0\/responsesPerSecond: /],
  ...['tcp', 'udp'].flatMap((protocol): [object, RegExp][] => {
    const other = { ...dns, name: 'other', protocol, pool: 'p' }
    return [
      [listeners(dns, other), /^\/listeners\/1\/port: .*dns/],
      [listeners(other, dns), /^\/listeners\/1\/port: .*other/],
    ]
  }),
]

test('each mistake gets one problem that names its field', (t) => {
  for (const [document, expected] of refused) {
    const problems = problemsOf(document)
    t.regex(problems[0] ?? '', expected)
    t.deepEqual(problems.slice(1), [], String(expected))
  }
})

test('a dns listener refuses the settings of the proxy, without advice to enable the PROXY protocol', (t) => {
  for (const [field, value] of Object.entries({ requestHeadTimeout: '5s', requestId: {}, trace: {} })) {
    t.deepEqual(problemsOf(listeners({ ...dns, [field]: value })), [
      `/listeners/0/${field}: has no meaning on a listener of protocol dns; leave it out`,
    ])
  }
})

test('names may be relative, absolute, in capitals or internationalized', (t) => {
  const names = ['@', '*', 'WWW', 'a.example.test', 'b.Example.Test.', '_dmarc', '*.apps', '해치']
  t.deepEqual(problemsOf(records(...names.map((name) => record(name, 'txt', 'x')))), [])
})

test('DNS-01 needs no provider for hosts in the zones, but a dns listener', (t) => {
  const acme = (host: string) => ({
    accounts: [{ name: 'ca', directory: 'https://ca.example.net/dir', agreeToTerms: true }],
    certificates: [{ name: 'all', hosts: [host] }],
  })
  t.deepEqual(problemsOf({ ...listeners(dns), acme: acme('*.example.test') }), [])
  t.regex(problemsOf({ ...listeners(), acme: acme('*.example.test') }).join(), /challenge: .*dns/)
  t.regex(problemsOf({ ...listeners(dns), acme: acme('*.example.net') }).join(), /dnsProvider: /)
})
