/** The ACME client and the DNS-01 providers against a real Pebble and a real Knot DNS. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo, Server } from 'node:net'
import { text } from 'node:stream/consumers'
import { createSecureContext, createServer as createTlsServer, type SecureContext, type TLSSocket } from 'node:tls'
import test from 'ava'
import { createDnsProvider } from '../../node/features/acme/service/dns/provider.ts'
import type { DnsProvider, DnsResult, Rfc2136Settings } from '../../node/features/acme/service/dns/types.ts'
import { alpnCertificate, dnsValue, keyAuthorization } from '../../node/features/acme/service/protocol/challenges.ts'
import { createAcmeClient } from '../../node/features/acme/service/protocol/client.ts'
import { generateKey, type KeyType } from '../../node/base/x509/keys.ts'
import { failureIn, valueIn } from '../../node/features/acme/service/protocol/testing/results.ts'
import type { Account, AcmeClient, ChallengeType, Order } from '../../node/features/acme/service/protocol/types.ts'
import { startKnot, type Knot } from './knot.ts'
import { startPebble, type Pebble } from './pebble.ts'
import { testWith, type Owner } from './programs.ts'

const interop = testWith('pebble', 'knotd', 'knotc')
const address = '127.0.183.1'
const allowed = (one: string): boolean => one.startsWith('127.0.183.')

const teardowns: (() => unknown)[] = []
const file: Owner = { teardown: (action) => void teardowns.unshift(action) }
test.after.always(async () => {
  for (const action of teardowns) await action()
})

async function listen(owner: Owner, server: Server): Promise<number> {
  await once(server.listen(0, address), 'listening')
  owner.teardown(() => void server.close())
  return (server.address() as AddressInfo).port
}

const bodies = new Map<string, string>()
const contexts = new Map<string, SecureContext>()
let knot: Knot
let pebble: Pebble
let account: Account
let started: Promise<void> | undefined

/** A new client for every step, as after a failover. */
const client = (ca = pebble): AcmeClient =>
  createAcmeClient({ directoryUrl: ca.directoryUrl, authorities: ca.authorityPem, allowed })

const rfc2136 = (changes: Partial<Rfc2136Settings> = {}, server = knot): DnsProvider =>
  createDnsProvider(
    { type: 'rfc2136', server: server.address, port: server.port, ...server.key, ...changes },
    { resolvers: [], allowed },
  )

async function start(): Promise<void> {
  const zones = {
    'example.test': [
      `*.web A ${address}`,
      '_acme-challenge.alias CNAME hop',
      'hop CNAME target.challenges',
      `lb A ${address}`,
      '*.apps CNAME lb',
      '*.both CNAME lb',
      '_acme-challenge.both CNAME target.challenges',
      '*.far CNAME lb.other.test.',
    ],
    'sub.example.test': [
      '_acme-challenge.away CNAME away.other.test.',
      '_acme-challenge.loop CNAME _acme-challenge.loop',
    ],
    'other.test': ['@ NS second', 'second A 127.0.183.2'],
  }
  knot = await startKnot(file, { address, zones })
  const http = createServer((request, response) => response.end(bodies.get(request.url!) ?? 'no such token'))
  const tls = createTlsServer({
    // With `SNICallback`, Node loses the ALPN protocol after the HelloRetryRequest that Pebble's handshake needs.
    ALPNCallback(this: TLSSocket, { servername }) {
      this.setKeyCert(contexts.get(servername)!)
      return 'acme-tls/1'
    },
  }).on('secureConnection', (socket) => socket.on('error', () => undefined).end())
  pebble = await startPebble(file, {
    address,
    dns: knot,
    httpPort: await listen(file, http),
    tlsPort: await listen(file, tls),
    blockedHosts: ['blocked.example.test'],
    validitySeconds: 3600,
    badNoncePercent: 15,
  })
  account = valueIn(await client().register({ keyPem: await generateKey(), agreeToTerms: true }))
}

const shared: typeof interop = (title, implementation) =>
  interop(title, async (t) => {
    await (started ??= start())
    await implementation(t)
  })

async function orderLeaves(url: string, status: Order['status']): Promise<Order> {
  let order!: Order
  await pebble.until(`the order is not ${status}`, async () => {
    order = valueIn(await client().order(account, url))
    return order.status !== status
  })
  return order
}

/** Publishes every challenge before it responds to the first, so that a wildcard and its base name overlap. */
async function authorize(hosts: readonly string[], type: ChallengeType, provider?: DnsProvider): Promise<Order> {
  const order = valueIn(await client().newOrder(account, hosts))
  const urls: string[] = []
  for (const url of order.authorizations) {
    const { host, challenges } = valueIn(await client().authorization(account, url))
    const challenge = challenges.find((one) => one.type === type)!
    const authorization = keyAuthorization(challenge.token, account.keyPem)
    if (type === 'http-01') bodies.set(`/.well-known/acme-challenge/${challenge.token}`, authorization)
    if (type === 'tls-alpn-01') {
      const { certificatePem: cert, keyPem: key } = await alpnCertificate(host, authorization)
      contexts.set(host, createSecureContext({ cert, key }))
    }
    if (provider !== undefined) {
      const added = await provider.add({ name: await provider.recordName(host), value: dnsValue(authorization) })
      if (!added.ok) throw new Error(added.reason.text)
    }
    urls.push(challenge.url)
  }
  for (const url of urls) valueIn(await client().respond(account, url))
  return orderLeaves(order.url, 'pending')
}

const longHost = `${'a'.repeat(63)}.web.example.test`
const cases: readonly (readonly [ChallengeType, KeyType, readonly string[]])[] = [
  ['http-01', 'ecdsa-p256', ['a.web.example.test', 'b.web.example.test']],
  ['tls-alpn-01', 'ecdsa-p384', [longHost]],
  ['dns-01', 'rsa-2048', ['*.shop.example.test', 'shop.example.test', 'alias.example.test']],
]
for (const [type, keyType, hosts] of cases) {
  shared(`${type} issues one certificate for a key of type ${keyType}`, async (t) => {
    const [issued, orders] = [pebble.issuedCount(), pebble.orderCount()]
    const ready = await authorize(hosts, type, type === 'dns-01' ? rfc2136() : undefined)
    t.is(ready.status, 'ready', ready.error?.reason.text)
    const keyPem = await generateKey(keyType)
    valueIn(await client().finalize(account, ready, hosts, keyPem))
    const { certificateUrl } = await orderLeaves(ready.url, 'processing')
    t.like(await client().finalize(account, ready, hosts, keyPem), { kind: 'temporary', type: 'orderNotReady' })

    const chain = valueIn(await client().downloadChain(account, certificateUrl!, hosts, keyPem))
    const [leaf, intermediate] = chain.chainPem.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem))
    t.true(leaf!.verify(intermediate!.publicKey))
    t.true(intermediate!.verify(new X509Certificate(pebble.rootPem).publicKey))
    t.is(Math.round((chain.notAfterEpochMs - chain.notBeforeEpochMs) / 60_000), 60)
    t.like(await client().renewalInfo(chain.certificateId!), { ok: true, value: undefined })
    await pebble.until('the certificate is logged', () => pebble.issuedCount() > issued)
    t.is(pebble.issuedCount(), issued + 1)
    t.is(pebble.orderCount(), orders + 1)
  })
}

shared("the CA's reasons reach the caller", async (t) => {
  const order = await authorize(['unpublished.example.test'], 'dns-01')
  t.is(order.status, 'invalid')
  const { error } = valueIn(await client().authorization(account, order.authorizations[0]!))
  t.regex(error!.reason.text, /^the CA reports unauthorized: .*TXT/)

  const blocked = failureIn(await client().newOrder(account, ['blocked.example.test']))
  t.like(blocked, { kind: 'rejected', type: 'rejectedIdentifier' })
  t.regex(blocked.reason.text, /blocked\.example\.test/)
  t.like(await client().order(account, `${order.url}x`), { kind: 'notFound' })
  t.like(await client().order({ ...account, url: `${account.url}99` }, order.url), { kind: 'accountUnknown' })
})

shared('an account is found by its key, and its contact is updated', async (t) => {
  for (const keyType of ['ecdsa-p384', 'rsa-2048'] as const) {
    const registration = { keyPem: await generateKey(keyType), agreeToTerms: true, email: 'ops@example.test' }
    t.regex(failureIn(await client().register({ ...registration, agreeToTerms: false })).reason.text, /agreeToTerms/)
    const created = valueIn(await client().register(registration))
    t.not(created.url, account.url)
    for (const email of ['ops@example.test', 'new@example.test', undefined])
      t.deepEqual(valueIn(await client().register({ ...registration, email })), created)
    t.like(await client().register({ ...registration, email: 'no address' }), { type: 'invalidContact' })
  }
})

shared('one client serves concurrent steps', async (t) => {
  const one = client()
  const { url } = valueIn(await one.newOrder(account, ['c.web.example.test']))
  const orders = await Promise.all(Array.from({ length: 8 }, () => one.order(account, url)))
  for (const order of orders) t.is(valueIn(order).status, 'pending')
})

shared('a private CA needs its authority and an external account binding', async (t) => {
  const ca = await startPebble(t, { address, dns: knot, requireExternalAccount: true })
  const untrusted = await createAcmeClient({ directoryUrl: ca.directoryUrl, allowed }).directory()
  t.regex(failureIn(untrusted).reason.text, /unable to verify/)
  const registration = { keyPem: await generateKey(), agreeToTerms: true }
  t.regex(failureIn(await client(ca).register(registration)).reason.text, /set externalAccount/)
  const wrong = { ...ca.externalAccount, hmacKey: pebble.externalAccount.hmacKey }
  t.like(await client(ca).register({ ...registration, externalAccount: wrong }), { type: 'unauthorized' })
  const bound = valueIn(await client(ca).register({ ...registration, externalAccount: ca.externalAccount }))
  t.deepEqual(valueIn(await client(ca).register(registration)), bound)
})

shared('RFC 2136 adds and removes single values, in the zone that the SOA record names', async (t) => {
  const provider = rfc2136()
  const name = await provider.recordName('*.Deep.Host.sub.example.test')
  t.is(name, '_acme-challenge.deep.host.sub.example.test')
  t.like(await provider.propagation({ name, value: 'one' }), { state: 'pending' })
  for (const value of ['one', 'two', 'two']) t.deepEqual(await provider.add({ name, value }), { ok: true })
  t.deepEqual(await knot.txt(name), ['one', 'two'])
  t.deepEqual(await provider.propagation({ name, value: 'one' }), { state: 'visible' })
  for (const value of ['one', 'one']) t.deepEqual(await provider.remove({ name, value }), { ok: true })
  t.deepEqual(await knot.txt(name), ['two'])
  t.like(await provider.propagation({ name, value: 'one' }), { state: 'pending' })
  const named = rfc2136({ zone: 'Sub.Example.Test.', keyName: 'ACME-key.' })
  t.deepEqual(await named.remove({ name, value: 'two' }), { ok: true })
  t.deepEqual(await knot.txt(name), [])
})

shared('a CNAME delegation is followed across zones, and a loop is not', async (t) => {
  t.is(await rfc2136().recordName('alias.example.test'), 'target.challenges.example.test')
  t.is(await rfc2136().recordName('away.sub.example.test'), 'away.other.test')
  t.is(await rfc2136().recordName('loop.sub.example.test'), '_acme-challenge.loop.sub.example.test')
})

shared('a wildcard CNAME is no delegation: the wildcard certificate is validated at its own name', async (t) => {
  const order = await authorize(['*.apps.example.test', 'apps.example.test'], 'dns-01', rfc2136())
  t.is(order.status, 'ready', order.error?.reason.text)
  t.is((await knot.txt('_acme-challenge.apps.example.test')).length, 2)
  t.deepEqual(await knot.txt('lb.example.test'), [])
  t.is(await rfc2136().recordName('*.far.example.test'), '_acme-challenge.far.example.test')
  t.is(await rfc2136().recordName('*.both.example.test'), 'target.challenges.example.test')
})

shared('a wildcard CNAME is followed if the own name is out of reach, or would hide its host', async (t) => {
  t.is(await rfc2136({ zone: 'other.test' }).recordName('*.far.example.test'), 'lb.other.test')
  // The failure then asks for the missing delegation, and does not call the wildcard a wrong one.
  t.is(await rfc2136({ zone: 'sub.example.test' }).recordName('*.far.example.test'), '_acme-challenge.far.example.test')
  t.is(await rfc2136().recordName('shop.far.example.test'), 'lb.other.test')
})

shared('a refused update names its cause', async (t) => {
  const record = { name: '_acme-challenge.refused.example.test', value: 'one' }
  const reason = (result: DnsResult): string => (result.ok ? 'accepted' : result.reason.text)
  t.regex(reason(await rfc2136({ secret: 'd3Jvbmc=' }).add(record)), /BADSIG/)
  t.regex(reason(await rfc2136({ keyName: 'other' }).add(record)), /update _acme-challenge\.refused\S+ \(BADKEY/)
  t.regex(reason(await rfc2136({ algorithm: 'hmac-sha512' }).add(record)), /BADKEY/)
  t.regex(reason(await rfc2136({ zone: 'other.test' }).add(record)), /is not in the zone other\.test/)
  t.regex(reason(await rfc2136({ zone: 'test' }).add(record)), /refused the update of zone test with NOTAUTH/)
  t.regex(reason(await rfc2136().add({ ...record, name: 'a.unknown.test' })), /REFUSED for a\.unknown\.test/)
  t.deepEqual(await knot.txt(record.name), [])
})

shared('propagation waits for every name server of the zone', async (t) => {
  const second = await startKnot(t, { address: '127.0.183.2', zones: { 'other.test': [] }, algorithm: 'hmac-sha512' })
  const provider = createDnsProvider(
    { type: 'rfc2136', server: address, port: knot.port, ...knot.key },
    { resolvers: [second], allowed },
  )
  const record = { name: '_acme-challenge.other.test', value: 'one' }
  t.deepEqual(await provider.add(record), { ok: true })
  t.like(await provider.propagation(record), { state: 'pending', reason: { params: { server: 'second.other.test' } } })
  t.deepEqual(await rfc2136({}, second).add(record), { ok: true })
  t.deepEqual(await provider.propagation(record), { state: 'visible' })
  await second.stop()
  t.like(await provider.propagation(record), { state: 'unknown' })
})

shared('a webhook that edits the zone passes DNS-01', async (t) => {
  const endpoint = createServer(async (request, response) => {
    const { action, name, type, value } = JSON.parse(await text(request))
    await knot.change(action, name, type, value)
    response.writeHead(204).end()
  })
  const url = `http://${address}:${await listen(t, endpoint)}/`
  const provider = createDnsProvider({ type: 'webhook', url }, { resolvers: [knot], allowed })
  t.is((await authorize(['*.hook.example.test'], 'dns-01', provider)).status, 'ready')
  const name = '_acme-challenge.hook.example.test'
  const record = { name, value: (await knot.txt(name))[0]! }
  t.deepEqual(await provider.propagation(record), { state: 'visible' })
  t.deepEqual(await provider.remove(record), { ok: true })
  t.deepEqual(await knot.txt(name), [])
})
