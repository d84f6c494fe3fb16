/** What is accepted from a publisher, and what is refused. */
import { webcrypto } from 'node:crypto'
import test from 'ava'
import { atOnce } from '../../../base/slices/steps.ts'
import { listsOf } from '../../../base/x509/crl.ts'
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import { standaloneErrors } from '../../../config/submission/submission.ts'
import { validateDocument } from '../../../config/validate.ts'
import { TestAuthority } from '../../../traffic/proxy/testing/certificates.ts'
import { checkCoverage, readAddresses } from './addresses.ts'
import { mergedLists, verifiedLists } from './revocations.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const x509 = await import('@peculiar/x509')
const [v4, v6] = ['192.0.2.0/24', '2001:db8::/32']
const aws = {
  syncToken: '1700000000',
  prefixes: [
    { ip_prefix: v4, service: 'CLOUDFRONT' },
    { ip_prefix: '198.51.100.0/24', service: 'EC2' },
  ],
  ipv6_prefixes: [{ ipv6_prefix: v6, service: 'CLOUDFRONT' }],
}

function read(body: string | object, select?: string): readonly string[] {
  const { networks } = atOnce(readAddresses(typeof body === 'string' ? body : JSON.stringify(body), select))
  atOnce(checkCoverage(networks))
  return networks
}

test('addresses are read from text and from the JSON of CDNs', (t) => {
  t.deepEqual(read(`\uFEFF# ranges\r\n${v4} ; one\r\n\r\n${v6}`), [v4, v6])
  t.deepEqual(read(`${v4} # one\r${v6}\r`), [v4, v6])
  t.deepEqual(read({ result: { ipv4_cidrs: [v4], ipv6_cidrs: [v6], etag: 'a8e4' }, success: true }), [v4, v6])
  t.deepEqual(read({ addresses: [v4], ipv6_addresses: [v6] }), [v4, v6])
  t.deepEqual(read(aws, 'CLOUDFRONT'), [v4, v6])
  t.deepEqual(read({ hooks: [v4], actions: [v6] }, 'hooks'), [v4])
  t.deepEqual(read({ values: [{ name: 'Door', properties: { addressPrefixes: [v4] } }, { name: v6 }] }, 'Door'), [v4])
})

test('bug: nginx’s deny lines are read, unless they are mixed with others or the list allows its clients', (t) => {
  const body = `deny ${v4};\r\ndeny ${v6}; # spam\r\n`
  t.deepEqual(read(body), [v4, v6])
  t.throws(() => read(`${body}allow 192.0.2.1;`), { message: /^line 3: .* depends on their order/ })
  t.throws(() => read(`${body}deny all;`), { message: /^line 3: .* every client/ })
  t.throws(() => atOnce(readAddresses(body, undefined, 'allow')), { message: /^line 1: .* used to allow/ })
  for (const line of ['deny a secret;', `${v4} `.repeat(400)])
    t.throws(() => read(line), { message: 'line 1 is not an address or a network' })
})

test('bug: Spamhaus’s JSON Lines are read, with the time of the metadata line as their version', (t) => {
  const lines = [{ cidr: v4, sblid: 'SBL1' }, { cidr: v6 }, { type: 'metadata', timestamp: 1_790_000_000, records: 2 }]
  for (const end of ['\n', '\r\n\r\n']) {
    const body = lines.map((line) => JSON.stringify(line) + end).join('')
    t.deepEqual(atOnce(readAddresses(body, undefined)), { networks: [v4, v6], version: 1_790_000_000_000 })
  }
  t.throws(() => read(`{"cidr":"${v4}"}\n{"cidr":"2001:`), { message: 'line 2 is not valid JSON' })
})

test('bug: single addresses in JSON count beside networks, but not the caller’s own or the ends of a range', (t) => {
  const [one, two] = ['198.51.100.7', '198.51.100.9']
  t.deepEqual(read([{ ip: v4 }, { ip: one }]), [v4, one])
  t.deepEqual(read({ office: v4, vpn: one }), [v4, one])
  t.deepEqual(read({ data: [{ ip: one }, { ip: two }] }), [one, two])
  t.deepEqual(read({ data: [{ ip: one, seenBy: two }] }, 'ip'), [one])
  t.deepEqual(read({ client_ip: one, version: '1.0.0.2', prefixes: [{ cidr: v4, netmask: '255.255.255.0' }] }), [v4])
  t.throws(() => read([{ start: one, end: two }]), { message: /several keys/ })
})

test('error pages, empty lists, whole clouds and lists of everybody are refused', (t) => {
  const refused: [string | object, RegExp][] = [
    [`<html>\n${v4}\n</html>`, /line 1/],
    ['', /no addresses/],
    [{ error: 'blocked', ip: '192.0.2.1' }, /no addresses/],
    [`["${v4}"`, /not valid JSON/],
    [[v4, '10.1.2.3/8'], /not a valid network/],
    [aws, /several services/],
    ['0.0.0.0/0', /too much/],
    ['0.0.0.0/3\n32.0.0.0/3\n64.0.0.0/3', /too much/],
    ['2000::/3', /too much/],
  ]
  for (const [body, message] of refused) t.throws(() => read(body), { message })
})

test('a source needs https for addresses, and a cluster', (t) => {
  const using = (url: string) =>
    validateDocument({ haechi: 1, accessLists: [{ name: 'cdn' }], listSources: [{ accessList: 'cdn', urls: [url] }] })
  for (const url of ['http://cdn.example/', 'http://127.0.0.1.example/', 'https://me:hunter2@cdn.example/']) {
    t.like(using(url), { problems: [{ field: '/listSources/0/urls/0' }] })
    t.notRegex(JSON.stringify(using(url)), /hunter2/)
  }
  const valid = using('https://cdn.example/')
  t.like(valid.ok && standaloneErrors(revisionOf(valid.document)), [{ field: '/listSources' }])
})

test('`serverAuthority` needs an https URL, and makes its certificate used', (t) => {
  const using = (url: string) =>
    validateDocument({ haechi: 1, listSources: [{ authority: 'staff', urls: [url], serverAuthority: 'web' }] })
  t.like(using('http://pki.example/'), { problems: [{ field: '/listSources/0/serverAuthority' }] })
  const valid = using('https://pki.example/')
  t.like(valid.ok && certificateNamesOf(valid.document), [{ name: 'staff' }, { name: 'web', kind: 'authority' }])
})

const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const now = Date.UTC(2030, 0, 1)
const hours = (count: number): Date => new Date(now + count * 3_600_000)

async function issuer(name: string) {
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify'])
  const pem = `${(await x509.X509CertificateGenerator.createSelfSigned({ name, keys, signingAlgorithm })).toString('pem')}\n`
  const list = async (from: number, to: number, oid?: string): Promise<Buffer> => {
    const extensions = oid === undefined ? [] : [new x509.Extension(oid, true, new Uint8Array([0x02, 1, 1]))]
    const times = { thisUpdate: hours(from), nextUpdate: hours(to) }
    const signing = { signingAlgorithm, signingKey: keys.privateKey }
    return Buffer.from((await x509.X509CrlGenerator.create({ issuer: name, extensions, ...times, ...signing })).rawData)
  }
  return { pem, list }
}

type Authority = Parameters<typeof verifiedLists>[1]
const verified = (body: Buffer, authority: Authority): string[] =>
  atOnce(verifiedLists(body, authority, now)).map(({ pem }) => pem)
const merged = (authority: Authority, pems: readonly string[]): string[] =>
  atOnce(mergedLists(authority, pems.flatMap(listsOf), now)).map(({ pem }) => pem)

test('a delta CRL is kept beside its full CRL until that is newer, and is refused alone', async (t) => {
  const ca = await issuer('CN=A')
  const empty = { certificates: ca.pem, revocations: '' }
  const ders = [await ca.list(-9, 8), await ca.list(-1, 9, '2.5.29.27'), await ca.list(-2, 9, '2.5.29.27')]
  const [full, delta, older] = ders.map((der) => verified(der, empty)[0]!) as [string, string, string]
  t.throws(() => merged(empty, [delta]), { message: /CN=A has only a delta CRL/ })
  t.deepEqual(merged({ ...empty, revocations: older }, [full, delta]), [full, delta].sort())
  const later = atOnce(mergedLists({ ...empty, revocations: full + delta }, [], hours(7).getTime()))
  t.is(later.length, 2)
  const next = atOnce(verifiedLists(await ca.list(7, 30), empty, hours(12).getTime()))
  t.deepEqual(atOnce(mergedLists({ ...empty, revocations: full + delta }, next, hours(12).getTime())), next)
})

test('only a current, supported, newer CRL of the authority’s own CA is accepted', async (t) => {
  const [ca, sameName] = [await issuer('CN=A'), await issuer('CN=A')]
  const empty = { certificates: ca.pem, revocations: '' }
  const [pem] = verified(await ca.list(-2, 8), empty)
  t.deepEqual(verified(Buffer.from(pem!), empty), [pem])
  t.is(verified(await ca.list(-4, -0.1), empty).length, 1, 'the CA is about to publish the next one')
  const refused: [Buffer, RegExp][] = [
    [Buffer.from('<html>'), /not a revocation list/],
    [Buffer.alloc(0), /not a revocation list/],
    [await sameName.list(-1, 9), /no CA/],
    [await ca.list(-3, 9), /older/],
    [await ca.list(-1, -0.1), /expired/],
    [await ca.list(1, 9), /not valid yet/],
    [await ca.list(-1, 9, '1.2.3.4'), /unknown critical extension/],
    [await ca.list(-1, 9, '2.5.29.28'), /indirect/],
  ]
  for (const [body, message] of refused) t.throws(() => verified(body, { ...empty, revocations: pem! }), { message })
})

test('a CRL replaces only that of its own CA, and the first ones must cover all CAs', async (t) => {
  const [a, b] = [await issuer('CN=A'), await TestAuthority.create('b')]
  b.revoke('01')
  const empty = { certificates: a.pem + b.pem, revocations: '' }
  const [old, next] = [await a.list(-2, 8), await a.list(-1, 9)].map((der) => verified(der, empty)[0]!)
  t.throws(() => merged(empty, [old!]), { message: /CN=Test b has no revocation list/ })
  const first = merged(empty, [old!, (await b.material()).revocations])
  const second = merged({ ...empty, revocations: first.join('') }, [next!])
  t.deepEqual(second, [`${next!.trim()}\n`, ...first.filter((pem) => pem.trim() !== old!.trim())].sort())
  t.deepEqual(merged({ ...empty, revocations: second.join('') }, [old!]), second)
})
