/** OCSP requests and the verification of responses, against openssl's responder. */
import 'reflect-metadata'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import * as x509 from '@peculiar/x509'
import test, { type ExecutionContext } from 'ava'
import { until } from '../../../testing/until.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { certificatesOf } from './facts.ts'
import { OcspAsker } from './ocsp-fetch.ts'
import { checkOcspResponse, ocspRequest } from './ocsp-messages.ts'
import { ocspFactsOf, responderOf } from './ocsp.ts'
import { responderRule, ruledLookup } from '../../base/http-client/responder-address.ts'
import { dayMs, makeCertificate, type MadeCertificate } from './testing/chain.ts'
import { Openssl } from './testing/openssl.ts'
import { respond } from './testing/responder.ts'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'

/** Tests that need the responder. */
const withOpenssl = skipIf(test, whyNoPrograms('openssl'))
/** Other tests block this thread while they run openssl, which must not make a request time out. */
const noTimeoutMs = 300_000

async function chainOf(type: 'ec' | 'rsa' = 'ec', ocsp?: string) {
  const issuer = await makeCertificate('Issuer', { ca: true, type })
  const leaf = await makeCertificate('web', { issuer, names: ['web'], ...(ocsp === undefined ? {} : { ocsp }) })
  const chain = certificatesOf(leaf.pem + issuer.pem)
  return { issuer, leaf, chain, request: ocspRequest(chain[0]!, chain[1]!), serial: leaf.certificate.serialNumber }
}
const no = (check: ReturnType<typeof checkOcspResponse>): string => (check.ok ? 'ok' : check.message)

for (const type of ['ec', 'rsa'] as const) {
  withOpenssl(`a good response is accepted: ${type}`, async (t) => {
    const { issuer, chain, request, serial } = await chainOf(type)
    const response = respond(request, { issuer, serial })
    const check = checkOcspResponse(response, chain, Date.now())
    t.true(check.ok, no(check))
    const facts = ocspFactsOf(response)
    t.deepEqual(check.ok && check.facts, facts)
    t.true(Math.abs(facts!.nextUpdateEpochMs! - facts!.thisUpdateEpochMs - 2 * dayMs) < 1000)
  })
}

withOpenssl('a response from a delegated signer is accepted, and one from any other signer is refused', async (t) => {
  const { issuer, chain, request, serial } = await chainOf()
  const charged = await makeCertificate('Responder', {
    issuer,
    extensions: [new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.ocspSigning])],
  })
  t.is(no(checkOcspResponse(respond(request, { issuer, signer: charged, serial }), chain, Date.now())), 'ok')
  const expired = await makeCertificate('Responder', {
    issuer,
    days: 1,
    extensions: [new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.ocspSigning])],
  })
  t.regex(
    no(
      checkOcspResponse(respond(request, { issuer, signer: expired, serial, days: 9 }), chain, Date.now() + 2 * dayMs),
    ),
    /is not signed by/,
  )
  const uncharged = await makeCertificate('Someone', { issuer })
  t.regex(
    no(checkOcspResponse(respond(request, { issuer, signer: uncharged, serial }), chain, Date.now())),
    /is not signed by/,
  )
})

withOpenssl(
  'a response about another certificate, a revoked or an unknown one, or from another time, is refused',
  async (t) => {
    const { issuer, chain, request, serial } = await chainOf()
    const good = respond(request, { issuer, serial })
    t.regex(no(checkOcspResponse(respond(request, { issuer, serial, status: 'R' }), chain, Date.now())), /is revoked/)
    t.regex(no(checkOcspResponse(respond(request, { issuer, serial: '01' }), chain, Date.now())), /does not know/)
    const other = await chainOf()
    t.regex(no(checkOcspResponse(good, other.chain, Date.now())), /is not signed by/)
    const sibling = await makeCertificate('sibling', { issuer, names: ['x'] })
    t.regex(
      no(checkOcspResponse(good, certificatesOf(sibling.pem + issuer.pem), Date.now())),
      /is not about this certificate/,
    )
    t.regex(no(checkOcspResponse(good, chain, Date.now() + 3 * dayMs)), /expired at/)
    t.regex(no(checkOcspResponse(good, chain, Date.now() - dayMs)), /is dated in the future/)
    t.regex(no(checkOcspResponse(good, chain.slice(0, 1), Date.now())), /lacks the issuer's certificate/)
    for (let at = 0; at < good.length; at += 3) {
      const changed = Uint8Array.from(good)
      changed[at]! ^= 0x55
      // The signature covers every field that is used. Only the attached certificate of the signer is outside it.
      if (checkOcspResponse(changed, chain, Date.now()).ok) t.true(at > good.length / 4, `byte ${at}`)
      t.false(checkOcspResponse(good.subarray(0, at), chain, Date.now()).ok)
    }
  },
)

test('a malformed OCSP response is refused without an exception', async (t) => {
  const { chain } = await chainOf()
  for (const bytes of [
    [],
    [0],
    [0x30, 0],
    [0x30, 3, 0x0a, 1, 6],
    [0x30, 0x84, 0xff, 0xff, 0xff, 0xff],
    Array.from({ length: 200 }, () => 0x30),
  ]) {
    t.false(checkOcspResponse(Uint8Array.from(bytes), chain, Date.now()).ok)
    t.is(ocspFactsOf(Uint8Array.from(bytes)), undefined)
  }
  t.is(
    no(checkOcspResponse(Uint8Array.of(0x30, 3, 0x0a, 1, 6), chain, Date.now())),
    'is an error from the responder (status 6)',
  )
})

function serve(
  t: ExecutionContext,
  answer: (request: Uint8Array) => Uint8Array | number,
  errorHeaders: Readonly<Record<string, string>> = {},
): Promise<{ url: string; asked: () => number }> {
  let asked = 0
  const server: Server = createServer((incoming, outgoing) => {
    const chunks: Buffer[] = []
    incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
    incoming.on('end', () => {
      asked++
      const said = answer(new Uint8Array(Buffer.concat(chunks)))
      if (typeof said === 'number') outgoing.writeHead(said, errorHeaders).end()
      else outgoing.writeHead(200, { 'content-type': 'application/ocsp-response' }).end(said)
    })
  })
  t.teardown(() => server.close())
  return new Promise((resolve) =>
    server.listen(0, '127.14.0.3', () =>
      resolve({ url: `http://127.14.0.3:${(server.address() as AddressInfo).port}/ocsp`, asked: () => asked }),
    ),
  )
}

const stored = ({ leaf, issuer }: { leaf: MadeCertificate; issuer: MadeCertificate }, more: object = {}) =>
  ({
    kind: 'key-pair',
    name: 'web',
    chain: leaf.pem + issuer.pem,
    sealedKey: new Uint8Array(1),
    ocspResponse: new Uint8Array(),
    ocspFetch: true,
    index: 7,
    atEpochMs: 1,
    ...more,
  }) as Extract<StoredCertificate, { kind: 'key-pair' }>

/** The responders here are on loopback addresses. */
const anywhere = async () => () => true

withOpenssl('an OCSP response is fetched from the named responder, and again after half of its validity', async (t) => {
  let made: Awaited<ReturnType<typeof chainOf>> | undefined
  const { url, asked } = await serve(t, (request) => respond(request, { issuer: made!.issuer, serial: made!.serial }))
  made = await chainOf('ec', url)
  t.is(responderOf(made.chain[0]!), url)
  let [nowMs, nowEpochMs] = [0, Date.now()]
  const taken: Uint8Array[] = []
  const lines: string[] = []
  const asker = new OcspAsker({
    log: (_level, line) => void lines.push(line),
    store: async (_of, response) => taken.push(response) > 0,
    nowMs: () => nowMs,
    nowEpochMs: () => nowEpochMs,
    rule: anywhere,
  })
  asker.look([stored(made)])
  asker.look([stored(made)])
  await until('the response is there', () => taken.length === 1)
  t.is(asked(), 1, 'once, however often one looks')
  t.is(no(checkOcspResponse(taken[0]!, made.chain, Date.now())), 'ok')
  const fresh = stored(made, { ocspResponse: taken[0]! })
  nowMs += dayMs
  asker.look([fresh])
  nowEpochMs += dayMs + 60_000
  t.is(asked(), 1, 'it is fresh enough')
  asker.look([fresh])
  await until('it is asked again', () => asked() === 2)
  t.deepEqual(lines, [])
})

withOpenssl('bug: "revoked" removes the stored good response, and an older one does not return', async (t) => {
  let answer: Uint8Array | number = 503
  const { url, asked } = await serve(t, () => answer)
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Issuer')
  const web = openssl.leaf('web.test', { issuer, extensions: [`authorityInfoAccess=OCSP;URI:${url}`] })
  const good = new Uint8Array(openssl.ocspResponse(issuer, web, 'good'))
  let pair: ReturnType<typeof stored> = {
    kind: 'key-pair',
    name: 'web',
    chain: web.pem + issuer.pem,
    sealedKey: new Uint8Array(1),
    ocspResponse: good,
    ocspFetch: true,
    index: 7,
    atEpochMs: 1,
  }
  let nowMs = 0
  let hasQuorum = false
  const lines: string[] = []
  const asker = new OcspAsker({
    log: (_level, line) => void lines.push(line),
    store: async (_of, ocspResponse) => {
      if (hasQuorum) pair = { ...pair, ocspResponse }
      return hasQuorum
    },
    nowMs: () => nowMs,
    // More than half of the response's two days has passed.
    nowEpochMs: () => Date.now() + 1.5 * dayMs,
    rule: anywhere,
    timeoutMs: noTimeoutMs,
  })
  /** Requests do not overlap: one may be under way, the next gets `answer`, and the third follows its handling. */
  const askAgain = (): Promise<void> => {
    const target = asked() + 3
    return until('the responder is asked', () => {
      nowMs += dayMs
      asker.look([pair])
      return asked() >= target
    })
  }
  await askAgain()
  t.deepEqual(pair.ocspResponse, good, 'a failing responder removes nothing')
  answer = openssl.ocspResponse(issuer, web, 'revoked')
  await askAgain()
  t.regex(lines.at(-1)!, /says that the certificate is revoked/)
  hasQuorum = true
  await askAgain()
  t.is(pair.ocspResponse.length, 0, 'the removal is tried until it is replicated')
  answer = good
  await askAgain()
  t.is(pair.ocspResponse.length, 0, 'a cache still has the older response')
  t.regex(lines.at(-1)!, /is not newer than the response that reported the revocation/)
})

withOpenssl('bug: a response signed with RSA-PSS is accepted, and refused when it was altered', (t) => {
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Issuer', { type: 'rsa' })
  const web = openssl.leaf('web.test', { issuer })
  const chain = certificatesOf(web.pem + issuer.pem)
  const response = openssl.ocspResponse(issuer, web, 'good', ['-rsigopt', 'rsa_padding_mode:pss', '-resp_no_certs'])
  t.true(response.includes(Buffer.from('2a864886f70d01010a', 'hex')), 'it has the OID of RSASSA-PSS')
  t.is(no(checkOcspResponse(response, chain, Date.now())), 'ok')
  response[response.length - 1]! ^= 1
  t.regex(no(checkOcspResponse(response, chain, Date.now())), /is not signed by the issuer/)
})

test('a responder that fails is asked again after a while, longer each time, and logged once', async (t) => {
  let made: Awaited<ReturnType<typeof chainOf>> | undefined
  const { url, asked } = await serve(t, () => 503)
  made = await chainOf('ec', url)
  let nowMs = 0
  const lines: string[] = []
  let clockReads = 0
  const asker = new OcspAsker({
    log: (level, line) => void lines.push(`${level}: ${line}`),
    store: async () => t.fail() === undefined,
    nowMs: () => {
      clockReads++
      return nowMs
    },
    nowEpochMs: () => Date.now(),
    rule: anywhere,
    timeoutMs: noTimeoutMs,
  })
  const pair = stored(made)
  asker.look([pair])
  await until('it is logged', () => lines.length === 1)
  t.is(lines[0], `warn: certificate web: the OCSP response of ${url} did not come: status 503`)
  for (const [after, times] of [
    [59_000, 1],
    [1000, 2],
    [60_000, 2],
    [60_000, 3],
  ] as const) {
    nowMs += after
    asker.look([pair])
    const readsBefore = clockReads
    // An attempt ends by reading the clock to schedule the next one, so the clock must not advance before that.
    if (asked() < times) await until('the attempt has ended', () => clockReads > readsBefore)
    else await new Promise((resolve) => setTimeout(resolve, 20))
    t.is(asked(), times)
  }
  t.is(lines.length, 1)
  // A certificate without a responder or an issuer causes no request.
  asker.look([stored(await chainOf()), stored(made, { name: 'alone', chain: made.leaf.pem })])
  t.is(asked(), 3)
})

test('bug: an invalid responder URL is a failed fetch, not a crash', async (t) => {
  const lines: string[] = []
  const asker = new OcspAsker({
    log: (level, line) => void lines.push(`${level}: ${line}`),
    store: async () => t.fail() === undefined,
    nowMs: () => 0,
    nowEpochMs: () => Date.now(),
    rule: anywhere,
  })
  for (const [at, url] of ['http://127.14.0.3:99999/', 'http://[::1', 'http://a:%zz@127.14.0.3/'].entries()) {
    asker.look([stored(await chainOf('ec', url))])
    await until('it is logged', () => lines.length === at + 1)
    t.true(lines[at]!.startsWith(`warn: certificate web: the OCSP response of ${url} did not come: `), lines[at])
    asker.look([])
  }
})

withOpenssl('bug: a response that cannot be replicated is fetched again, without a crash', async (t) => {
  let made: Awaited<ReturnType<typeof chainOf>> | undefined
  const { url, asked } = await serve(t, (request) => respond(request, { issuer: made!.issuer, serial: made!.serial }))
  made = await chainOf('ec', url)
  let nowMs = 0
  const asker = new OcspAsker({
    log: () => undefined,
    store: () => Promise.reject(new Error('the link is gone')),
    nowMs: () => nowMs,
    nowEpochMs: () => Date.now(),
    rule: anywhere,
  })
  const pair = stored(made)
  asker.look([pair])
  await until('it was asked', () => asked() === 1)
  await until('it is asked again', () => {
    nowMs += 3600_000
    asker.look([pair])
    return asked() === 2
  })
  t.pass()
})

test('bug: responders at loopback, link-local and cluster addresses are refused; private networks are allowed', async (t) => {
  const allowed = await responderRule(['192.0.2.1', '2001:db8::0:1', 'localhost', '10.0.0.9'])
  for (const address of [
    '127.0.0.1',
    '127.14.0.3',
    '::1',
    '0.0.0.0',
    '::',
    '169.254.169.254',
    'fe80::1',
    '::ffff:127.0.0.1',
    '::ffff:10.0.0.9',
    '224.0.0.1',
    '192.0.2.1',
    '2001:db8::1',
    '10.0.0.9',
  ])
    t.false(allowed(address), address)
  for (const address of ['10.0.0.8', '172.16.5.5', '192.168.1.1', 'fd00::1', '198.51.100.7', '2001:db8::2'])
    t.true(allowed(address), address)

  const { url, asked } = await serve(t, () => 200)
  const { port } = new URL(url)
  const lines: string[] = []
  const asker = new OcspAsker({
    log: (_level, line) => void lines.push(line),
    store: async () => t.fail() === undefined,
    nowMs: () => 0,
    nowEpochMs: () => Date.now(),
  })
  for (const [at, host] of ['127.14.0.3', '0x7f.14.3', '[::ffff:127.14.0.3]', 'localhost'].entries()) {
    asker.look([stored(await chainOf('ec', `http://${host}:${port}/ocsp`))])
    await until('it is logged', () => lines.length === at + 1)
    t.regex(
      lines[at]!,
      /did not come: .* is a local, link-local, reserved or cluster address, which is not allowed as a destination$/,
    )
    asker.look([])
  }
  t.is(asked(), 0)
})

test('bug: forbidden addresses are also refused in NAT64, 6to4 and other IPv6 forms', async (t) => {
  const allowed = await responderRule(['10.0.0.9'])
  for (const address of [
    '64:ff9b::127.0.0.1',
    '64:ff9b::a00:9',
    '64:ff9b::a9fe:a9fe',
    '64:ff9b:1::10.0.0.9',
    '64:ff9b:1:a00:0:900::',
    '::ffff:0:10.0.0.9',
    '2002:a00:9::1',
    '2002:7f00:1::',
    '::10.0.0.9',
    '::127.0.0.1',
  ]) {
    t.false(allowed(address), address)
  }
  // On an IPv6-only network, DNS64 returns such addresses for every responder.
  for (const address of ['64:ff9b::198.51.100.7', '64:ff9b::10.0.0.8', '2002:c633:6407::1'])
    t.true(allowed(address), address)
})

test('a responder is contacted only at its checked addresses, and not at all if one is forbidden', async (t) => {
  let answers = [
    { address: '198.51.100.7', family: 4 },
    { address: '192.0.2.1', family: 4 },
  ]
  let resolved = 0
  const find = ruledLookup(await responderRule(['192.0.2.1']), (async () => {
    resolved++
    return answers
  }) as never)
  const ask = (all: boolean) =>
    new Promise((resolve) => find('responder.test', { all }, (error, address) => resolve(error?.message ?? address)))
  t.is(
    await ask(true),
    'responder.test (192.0.2.1) is a local, link-local, reserved or cluster address, which is not allowed as a destination',
  )
  answers = answers.slice(0, 1)
  t.deepEqual(await ask(true), answers)
  t.is(await ask(false), '198.51.100.7')
  t.is(resolved, 3, 'once for each connection: there is no second answer that could differ')
})

test('a redirect is not followed', async (t) => {
  const other = await serve(t, () => 200)
  const server = createServer((_incoming, outgoing) => void outgoing.writeHead(307, { location: other.url }).end())
  t.teardown(() => server.close())
  await new Promise<void>((resolve) => server.listen(0, '127.14.0.3', resolve))
  const lines: string[] = []
  const asker = new OcspAsker({
    log: (_level, line) => void lines.push(line),
    store: async () => t.fail() === undefined,
    nowMs: () => 0,
    nowEpochMs: () => Date.now(),
    rule: anywhere,
  })
  asker.look([stored(await chainOf('ec', `http://127.14.0.3:${(server.address() as AddressInfo).port}/`))])
  await until('it is logged', () => lines.length === 1)
  t.regex(lines[0]!, /did not come: status 307$/)
  t.is(other.asked(), 0)
})

test("a responder's Retry-After also holds for its other certificates", async (t) => {
  const { url, asked } = await serve(t, () => 429, { 'retry-after': '600' })
  const pair = stored(await chainOf('ec', url))
  const lines: string[] = []
  let [nowMs, started] = [0, 0]
  const asker = new OcspAsker({
    log: (_level, line) => void lines.push(line),
    store: async () => true,
    nowMs: () => nowMs,
    nowEpochMs: Date.now,
    rule: async () => {
      started++
      return () => true
    },
  })
  asker.look([pair])
  await until('the failure is logged', () => lines.length === 1)
  nowMs += 120_000
  asker.look([pair, { ...pair, name: 'other' }])
  t.deepEqual([started, asked()], [1, 1])
})
