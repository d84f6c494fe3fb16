/** Delivery of certificates to the proxy, rotation of session ticket keys, and logging of expiry. */
import { generateKeyPairSync } from 'node:crypto'
import { mock } from 'node:test'
import 'reflect-metadata'
import { Extension } from '@peculiar/x509'
import test from 'ava'
import type { Submission, SubmitResult } from '../../api/core/context.ts'
import type { TlsMaterial } from '../proxy/tls/material.ts'
import type { StoredCertificate, StoredTicketKeys } from '../../state/types.ts'
import { validateInput } from '../../config/typed.ts'
import { isExpiryKnown } from './describe.ts'
import { CertificateFeed, type CertificateState } from './feed.ts'
import { OcspAsker } from './ocsp-fetch.ts'
import { Sealer } from './seal.ts'
import { servedCertificates } from './served.ts'
import { dayMs, makeCertificate } from './testing/chain.ts'
import { rotateEveryMs } from './ticket-keys.ts'
import { until } from '../../../testing/until.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const caKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }) as string
const sealer = new Sealer(caKey())
const web = await makeCertificate('web', { names: ['web'] })
const stored = (name: string, more: Partial<StoredCertificate> = {}): StoredCertificate =>
  ({
    kind: 'key-pair',
    name,
    chain: web.pem,
    sealedKey: sealer.seal({ keyPair: name }, Buffer.from(web.keyPem)),
    ocspResponse: new Uint8Array(),
    ocspFetch: true,
    index: 5,
    atEpochMs: 1,
    ...more,
  }) as StoredCertificate
const authority: StoredCertificate = {
  kind: 'authority',
  name: 'ca',
  certificates: web.pem,
  revocations: '',
  index: 6,
  atEpochMs: 1,
}
const tls = {
  vips: [],
  listeners: [{ name: 'front', routes: [], tls: { certificates: ['web'], clientAuth: { mode: 'none' } } }],
  pools: [],
} as never

class World {
  readonly used: TlsMaterial[] = []
  readonly submitted: Submission[] = []
  readonly lines: string[] = []
  nowMs = 1000
  nowEpochMs = Date.now()
  answer: SubmitResult = { ok: true, outcome: { id: '', index: 1, code: 'ok', detail: '', revision: 1 } }
  readonly feed: CertificateFeed

  constructor(of: Sealer | undefined = sealer) {
    this.feed = new CertificateFeed({
      sealer: of,
      nodeId: 'n1',
      log: (level, message) => void this.lines.push(`${level}: ${message}`),
      submit: async (submission) => {
        this.submitted.push(submission)
        return this.answer
      },
      use: (material) => void this.used.push(material),
      nowMs: () => this.nowMs,
      nowEpochMs: () => this.nowEpochMs,
    })
  }
}
const state = ({ document = {}, ...more } = {}): CertificateState => ({
  certificates: [],
  ticketKeys: undefined,
  active: revisionOf({ vips: [], listeners: [], pools: [], ...document }),
  membership: { voters: [], learners: [] },
  ...more,
})

test('keys are decrypted and delivered to the proxy once per change', async (t) => {
  const world = new World()
  const keys: StoredTicketKeys = {
    generation: 3,
    sealed: sealer.seal({ ticketKeys: 3 }, new Uint8Array(48).fill(7)),
    index: 9,
    atEpochMs: 1,
  }
  const now = state({ certificates: [authority, stored('web')], ticketKeys: keys })
  await world.feed.feed(now)
  await world.feed.feed(now)
  t.is(world.used.length, 1)
  t.deepEqual(world.used[0], {
    keyPairs: [{ name: 'web', chain: web.pem, key: web.keyPem }],
    authorities: [{ name: 'ca', certificates: web.pem, revocations: '' }],
    ticketKeys: new Uint8Array(48).fill(7),
  })
  await world.feed.feed({ ...now, certificates: [authority] })
  t.deepEqual(world.used[1]!.keyPairs, [])
  t.deepEqual(world.feed.problems, [])
})

test('a key that cannot be decrypted is skipped and reported', async (t) => {
  const world = new World(new Sealer(caKey()))
  await world.feed.feed(
    state({
      certificates: [stored('web')],
      ticketKeys: { generation: 1, sealed: new Uint8Array(77), index: 9, atEpochMs: 1 },
    }),
  )
  t.deepEqual(world.used, [{ keyPairs: [], authorities: [], ticketKeys: undefined }])
  t.deepEqual(
    world.feed.problems.map(({ text }) => text),
    [
      "certificate web: its key cannot be decrypted with this node's ca.key",
      "the keys of TLS session tickets cannot be decrypted with this node's ca.key",
    ],
  )
  t.is(world.lines.length, 2)
})

test('the leader creates ticket keys once a listener needs them, and rotates them after a day', async (t) => {
  const world = new World()
  const tick = async (now: CertificateState, leader = true): Promise<number> => {
    await world.feed.feed(now)
    world.feed.tick(now, leader)
    await Promise.resolve()
    return world.submitted.length
  }
  t.is(await tick(state()), 0, 'nobody needs them')
  t.is(await tick(state({ document: tls }), false), 0, 'another node leads')
  t.is(await tick(state({ document: tls })), 1)
  const [first] = world.submitted
  t.like(first, { kind: 'ticket-keys', expectGeneration: 0, actor: { name: 'system', node: 'n1' } })
  const { sealed } = first as Extract<Submission, { kind: 'ticket-keys' }>
  t.is(sealer.open({ ticketKeys: 1 }, sealed)!.length, 48)
  const keys = { generation: 1, sealed, index: 9, atEpochMs: world.nowEpochMs }
  const now = state({ document: tls, ticketKeys: keys })
  await new Promise(setImmediate)
  t.is(await tick(now), 1)
  world.nowMs += rotateEveryMs - 1
  t.is(await tick(now), 1)
  world.nowMs += 1
  t.is(await tick(now), 2, 'by the monotonic clock, whatever the wall clock does')
  t.like(world.submitted[1], { expectGeneration: 1 })
  // A node that has just started knows the age by the wall clock.
  const young = new World()
  await young.feed.feed(now)
  young.nowEpochMs += rotateEveryMs
  young.feed.tick(now, true)
  t.is(young.submitted.length, 1)
})

test('bug: a site on implicit listeners gets ticket keys and OCSP responses', async (t) => {
  const world = new World()
  const sites = [{ name: 'shop', hosts: ['shop.test'], certificate: 'web', servers: ['10.0.0.1:80'] }]
  const now = state({ document: validateInput({ sites }).document, certificates: [stored('web')] })
  await world.feed.feed(now)
  const look = mock.method(OcspAsker.prototype, 'look', () => undefined)
  world.feed.tick(now, true)
  look.mock.restore()
  t.like(world.submitted, [{ kind: 'ticket-keys' }])
  t.like(look.mock.calls[0].arguments[0], [{ name: 'web' }])
})

test('a proposal of ticket keys that fails is repeated, but not at once', async (t) => {
  const world = new World()
  world.answer = { ok: false, refusal: { ok: false, code: 'no-leader', retrySafe: true, detail: '' } }
  const now = state({ document: tls })
  await world.feed.feed(now)
  for (const [after, submitted] of [
    [0, 1],
    [9_999, 1],
    [1, 2],
  ] as const) {
    world.nowMs += after
    world.feed.tick(now, true)
    await new Promise(setImmediate)
    t.is(world.submitted.length, submitted)
  }
})

test('an expiring certificate is logged once a day, and at once when its state worsens', async (t) => {
  const world = new World()
  const now = state({ document: tls, certificates: [stored('web')] })
  world.feed.tick(now, false)
  t.deepEqual([world.lines, world.feed.expiring], [[], []])
  const at = (daysLeft: number): void => {
    world.nowEpochMs = web.certificate.notAfter.getTime() - daysLeft * dayMs
    world.nowMs += 60_000
    world.feed.tick(now, false)
  }
  at(20)
  t.like(world.feed.expiring, [{ name: 'web', state: 'soon', what: 'CN=web' }])
  t.regex(world.lines[0]!, /^warn: certificate web \(CN=web\) expires in 20 days, on \d{4}-\d\d-\d\d$/)
  at(20)
  t.is(world.lines.length, 1)
  world.nowMs += dayMs
  at(19)
  t.is(world.lines.length, 2)
  at(1.5)
  t.regex(world.lines[2]!, /^error: .* expires in 1 day,/)
  at(-1)
  t.regex(world.lines[3]!, /^error: .* has expired on /)
  t.is(world.lines.length, 4)
})

test('bug: an expired key pair is reported only while the configuration uses or orders it', (t) => {
  const world = new World()
  const certificates = [authority, stored('web')]
  world.nowEpochMs = web.certificate.notAfter.getTime() + dayMs
  const reported = (more: Partial<CertificateState>): string[] => {
    world.nowMs += 60_000
    world.feed.tick(state({ certificates, ...more }), false)
    return world.feed.expiring.map(({ name }) => name)
  }
  t.deepEqual(reported({}), ['ca'])
  for (const document of [tls, { console: { certificate: 'web' } }, { acme: { certificates: [{ name: 'web' }] } }])
    t.deepEqual(reported({ document: { listeners: [], ...document } as never }), ['ca', 'web'])
})

test('bug: the main thread parses at most 100 certificates at a time', (t) => {
  const world = new World()
  const certificates = Array.from({ length: 250 }, (_, i) => stored(`web${i}`))
  const now = state({ certificates })
  for (const read of [100, 200, 250]) {
    world.feed.tick(now, false)
    t.is(certificates.filter((one) => isExpiryKnown(one, world.nowEpochMs)).length, read)
  }
})

test('bug: an error while proposing ticket keys causes a retry, not a crash', async (t) => {
  const world = new World()
  let asked = 0
  const feed = new CertificateFeed({
    sealer,
    nodeId: 'n1',
    log: (level, message) => void world.lines.push(`${level}: ${message}`),
    use: () => undefined,
    nowMs: () => world.nowMs,
    nowEpochMs: () => world.nowEpochMs,
    submit: () => Promise.reject(new Error(`the link is gone ${++asked}`)),
  })
  const now = state({ document: tls, certificates: [stored('web')] })
  await feed.feed(now)
  for (const [afterMs, times] of [
    [0, 1],
    [5000, 1],
    [5000, 2],
  ] as const) {
    world.nowMs += afterMs
    feed.tick(now, true)
    await new Promise((resolve) => setImmediate(resolve))
    t.is(asked, times)
  }
  t.is(world.lines.filter((line) => line === 'error: new keys of TLS session tickets could not be made').length, 2)
})

test('a responder at the address of a VIP or of a member is not asked', async (t) => {
  const issuer = await makeCertificate('Issuer', { ca: true })
  const peer = { id: 'n2', role: 'node', address: '192.0.2.12:7400', apiAddress: '[2001:db8::12]:8443' } as const
  for (const host of ['192.0.2.100', '192.0.2.12', '[2001:db8::12]']) {
    const world = new World()
    const leaf = await makeCertificate('web', { issuer, ocsp: `http://${host}/ocsp` })
    const document = { ...(tls as object), vips: [{ name: 'front', address: '192.0.2.100' }] } as never
    const now = state({
      document,
      membership: { voters: [peer], learners: [] },
      certificates: [stored('web', { chain: leaf.pem + issuer.pem })],
    })
    await world.feed.feed(now)
    world.feed.tick(now, true)
    const refused = (): boolean => world.lines.some((line) => line.includes('which is not allowed as a destination'))
    t.true(await until(`${host} is refused`, refused, () => world.lines.join('; ')))
  }
})

test('a passive cluster fetches no OCSP response until it is activated', async (t) => {
  const world = new World()
  const passive = state({ document: tls, certificates: [stored('web')], isPassive: true })
  await world.feed.feed(passive)
  const look = mock.method(OcspAsker.prototype, 'look', () => undefined).mock
  try {
    world.nowMs += dayMs
    world.feed.tick(passive, true)
    t.is(look.callCount(), 0)
    world.feed.tick({ ...passive, isPassive: false }, true)
    t.like(look.calls[0]?.arguments[0], [{ name: 'web' }])
  } finally {
    look.restore()
  }
})

test('changes that arrive together are delivered once, and unchanged entries stay the same objects', async (t) => {
  const world = new World()
  const certificates = [authority, stored('web')]
  await world.feed.feed(state({ certificates }))
  await Promise.all(
    ['a', 'b', 'c'].map((name) => world.feed.feed(state({ certificates: [...certificates, stored(name)] }))),
  )
  const [before, after] = world.used
  t.is(world.used.length, 2)
  t.is(after.keyPairs[1].name, 'c')
  t.is(after.keyPairs[0], before.keyPairs[0])
  t.is(after.authorities[0], before.authorities[0])
})

test('a served certificate lacks its issuer unless it has a chain, is self-signed, or its root CA is in the store', async (t) => {
  const issuer = await makeCertificate('ca', { ca: true })
  const { pem } = await makeCertificate('web', { names: ['web'], issuer })
  const missing = (...all) => [...servedCertificates(all, tls).missingIssuers]
  t.deepEqual(missing(stored('web', { chain: pem }), stored('unused', { chain: pem })), [['web', 'CN=ca']])
  t.deepEqual(missing(stored('web', { chain: pem + issuer.pem })), [])
  t.deepEqual(missing(stored('web')), [])
  t.deepEqual(missing(stored('web', { chain: pem }), { ...authority, certificates: issuer.pem }), [])
})

test('an issuer is known as an intermediate if it is a public CA, or if the store has it', async (t) => {
  const issuer = await makeCertificate('ca', { ca: true, issuer: await makeCertificate('root', { ca: true }) })
  const known = async (extensions, ...more) => {
    const { pem } = await makeCertificate('web', { issuer, extensions })
    return [...servedCertificates([stored('web', { chain: pem }), ...more], tls).intermediates]
  }
  t.deepEqual(await known([]), [])
  const { pem: leaf } = await makeCertificate('web', { issuer })
  const renewed = servedCertificates([stored('web', { chain: leaf })], tls, () =>
    stored('web', { chain: leaf + issuer.pem }),
  )
  t.deepEqual([...renewed.intermediates], ['CN=ca'])
  t.deepEqual(await known([new Extension('1.3.6.1.4.1.11129.2.4.2', false, Uint8Array.of(4, 2, 0, 0))]), ['CN=ca'])
  t.deepEqual(await known([], { ...authority, certificates: issuer.pem }), ['CN=ca'])
})

test('a host without a certificate is found after a tick, but not while the cluster is passive', async (t) => {
  const { feed } = new World()
  const routes = [{ name: 'blog', hosts: ['blog.test'], pool: 'web' }]
  const document = {
    vips: [],
    pools: [],
    listeners: [{ name: 'front', protocol: 'https', routes, tls: { certificates: [] } }],
  }
  const state = { certificates: [], ticketKeys: undefined, active: revisionOf(document) } as unknown as Parameters<
    typeof feed.tick
  >[0]
  for (const isPassive of [false, true])
    await until('the hosts are checked', () => {
      feed.tick({ ...state, isPassive }, false)
      return feed.uncovered.byListener.has('front') !== isPassive
    })
  t.is(feed.uncovered.byListener.size, 0)
})
