/** Host matching, compared with OpenSSL's, and the hosts that listeners lose when a certificate is replaced. */
import { X509Certificate } from 'node:crypto'
import test from 'ava'
import { certificateCovers } from '../../config/values/host-patterns.ts'
import { validateDocument } from '../../config/validate.ts'
import { hostNamesOf } from './facts.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { servedHosts, validSelectionOf } from './hosts.ts'
import { makeCertificate } from './testing/chain.ts'

test('a wildcard is one whole label, and the first one', async (t) => {
  const made = await makeCertificate('names', {
    names: ['WWW.example.org', '*.example.com', 'w*.example.net', 'a.*.example.net', '192.0.2.7'],
  })
  const certificate = new X509Certificate(made.pem)
  const names = hostNamesOf(certificate)
  const hosts = [
    'www.example.org',
    'example.org',
    'x.www.example.org',
    'shop.example.com',
    'example.com',
    'a.b.example.com',
    'www.example.net',
    'a.b.example.net',
    'localhost',
    'com',
  ]
  for (const host of hosts)
    t.is(
      certificateCovers(names, host),
      certificate.checkHost(host, { subject: 'never', partialWildcards: false }) !== undefined,
      host,
    )
  t.deepEqual(
    hosts.filter((host) => certificateCovers(names, host)),
    ['www.example.org', 'shop.example.com'],
  )
  t.true(certificateCovers(names, '*.example.com') && certificateCovers(names, '192.0.2.7'))
  t.false(certificateCovers(names, '*.example.org') || certificateCovers(new Set(['*']), 'localhost'))
})

test('host matching also uses the names beyond the display limit', async (t) => {
  const names = Array.from({ length: 150 }, (_, i) => `h${i}.example.org`)
  t.is(hostNamesOf(new X509Certificate((await makeCertificate('many', { names })).pem)).size, 150)
})

interface Case {
  readonly routes?: readonly (readonly string[])[]
  readonly pool?: boolean
  readonly certificates?: readonly string[]
  readonly before: readonly string[]
  readonly after: readonly string[]
  /** Hosts, each with its JSON pointer relative to the listener. */
  readonly lost: readonly string[]
}
const cases: Readonly<Record<string, Case>> = {
  'a host of a route': {
    routes: [['www.a.example', 'b.example']],
    before: ['www.a.example'],
    after: ['a.example'],
    lost: ['www.a.example /routes/0/hosts/0'],
  },
  'nothing that the certificate before was not for': {
    routes: [['www.a.example']],
    before: ['b.example'],
    after: ['c.example'],
    lost: [],
  },
  'nothing that no route takes': {
    routes: [['b.example']],
    before: ['a.example', 'b.example'],
    after: ['b.example'],
    lost: [],
  },
  'nothing that a wildcard covers now': {
    routes: [['www.a.example']],
    before: ['www.a.example'],
    after: ['*.a.example'],
    lost: [],
  },
  'a host that only the wildcard covered': {
    routes: [['www.a.example', 'a.example']],
    before: ['*.a.example'],
    after: ['a.example'],
    lost: ['www.a.example /routes/0/hosts/0'],
  },
  'a name that a wildcard of a route takes, at any depth': {
    routes: [['b.example'], ['*.example']],
    before: ['x.a.example'],
    after: ['a.example'],
    lost: ['x.a.example /routes/1/hosts/0'],
  },
  'a wildcard as a whole': {
    routes: [['*.a.example']],
    before: ['*.a.example'],
    after: ['www.a.example'],
    lost: ['*.a.example /routes/0/hosts/0'],
  },
  'every name, where the listener has a pool for the rest': {
    pool: true,
    before: ['a.example', '192.0.2.7'],
    after: ['b.example'],
    lost: ['a.example ', '192.0.2.7 '],
  },
  'every name, where a route takes every host': {
    routes: [[]],
    before: ['a.example'],
    after: ['b.example'],
    lost: ['a.example '],
  },
  'nothing that another certificate of the listener covers': {
    pool: true,
    certificates: ['www', 'other'],
    before: ['a.example', 'x.other.example'],
    after: ['b.example'],
    lost: ['a.example '],
  },
  'nothing of listeners without the certificate': {
    pool: true,
    certificates: ['other'],
    before: ['a.example'],
    after: ['b.example'],
    lost: [],
  },
}
for (const [what, { routes = [], pool = false, certificates = ['www'], before, after, lost }] of Object.entries(
  cases,
)) {
  test(`hosts that lose their certificate: ${what}`, (t) => {
    const result = validateDocument({
      pools: [{ name: 'web', members: [] }],
      listeners: [
        { name: 'plain', address: '127.0.0.1', port: 80, pool: 'web' },
        {
          name: 'front',
          address: '127.0.0.1',
          port: 443,
          protocol: 'https',
          tls: { certificates },
          ...(pool ? { pool: 'web' } : {}),
          routes: routes.map((hosts, i) => ({ name: `r${i}`, hosts, pool: 'web' })),
        },
      ],
    })
    if (!result.ok) return t.fail(JSON.stringify(result.problems))
    const listener = result.document.listeners[1]!
    const selectionWith = (names: readonly string[]) =>
      atOnce(
        validSelectionOf(listener.tls!, {
          hostsOf: (name) => new Set(name === 'www' ? names : ['*.other.example']),
          validityOf: () => ({ notBeforeEpochMs: 0, notAfterEpochMs: Infinity }),
        }),
      )
    const [old, next] = [selectionWith(before), selectionWith(after)]
    const found = [...atOnce(servedHosts(listener, before))].filter(([host]) => old(host) && !next(host))
    t.deepEqual(
      found.map(([host, field]) => `${host} ${field}`),
      [...lost],
    )
  })
}
