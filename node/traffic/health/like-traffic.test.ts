/** A check sends what the requests of clients have, and accepts the certificates that they accept. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createSecureServer } from 'node:http2'
import type { AddressInfo, Server } from 'node:net'
import type { TLSSocket } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { parseYaml } from '../../config/yaml/yaml.ts'
import { TestAuthority } from '../proxy/testing/certificates.ts'
import type { KeyPairMaterial } from '../proxy/tls/material.ts'
import { statusExpected } from './probe/expectation.ts'
import { targetOf } from './probe/job.ts'
import { endpointOf, Planner, type CheckCertificates } from './probe/plan.ts'
import { poolsToCheck } from './probe/udp-pools.ts'
import { createProbe } from './probes.ts'
import { EpollProber } from './thread/epoll-prober.ts'
import { effectiveOf } from '../../config/testing/revisions.ts'

const authority = await TestAuthority.create('ca')
const trusted = { authorities: [await authority.material()], keyPairs: [] }

function documentOf(yaml: string) {
  const result = parseYaml(yaml)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return effectiveOf(result.document)
}

function checkOf(yaml: string, certificates: CheckCertificates = trusted, hostName?: string) {
  const pool = poolsToCheck(documentOf(yaml))[0]!
  const member = { ...pool.members[0]!, ...(hostName && { hostName }) }
  const plan = new Planner(certificates, undefined).planOf(pool, member)
  return { plan, target: targetOf(plan, endpointOf(pool, member)) }
}

const probe = (...check: Parameters<typeof checkOf>) =>
  createProbe(undefined)(checkOf(...check).target, () => performance.now(), new AbortController().signal)

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close())
  return (server.address() as AddressInfo).port
}

const forwardingOf = (headers: object) =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => /^(x-|forwarded)/.test(name)))

async function plainServer(t: ExecutionContext) {
  const requests: object[] = []
  const server = createServer(({ headers }, response) => response.end(void requests.push(forwardingOf(headers))))
  return { port: await listen(t, server), requests }
}

async function tlsServer(t: ExecutionContext, { chain, key }: KeyPairMaterial, status = 200) {
  const names: (string | false | null)[] = []
  const requests: object[] = []
  const SNICallback = (name: string, done: (error: null) => void) => (names.push(name), done(null))
  const server = createSecureServer({ cert: chain, key, allowHTTP1: true, SNICallback }, (request, response) => {
    requests.push({ ...forwardingOf(request.headers), alpn: (request.socket as TLSSocket).alpnProtocol })
    response.writeHead(status).end()
  })
  return { port: await listen(t, server), names, requests }
}

const site = (server: string, more = '') =>
  `sites: [{name: shop, hosts: [shop.test], listen: [127.0.0.1], certificate: shop, servers: ['${server}'], ${more}}]`
const secureSite = (port: number, more = '', tls = 'authority: ca') =>
  site(`https://127.0.0.1:${port}`, `serverTls: {${tls}}, ${more}`)
const declared = (port: number, pool: string, listener = 'routes: [{name: r, hosts: [shop.test], pool: web}]') => `
pools: [{name: web, members: [{name: a, address: 127.0.0.1, port: ${port}}], ${pool}}]
listeners: [{name: web, address: 127.0.0.1, port: 8080, ${listener}}]`

test('bug: a check sends and verifies the name that requests have at the server', async (t) => {
  const { port, names } = await tlsServer(t, await authority.issue('shop', ['shop.test', 'app.internal']))
  for (const [yaml, name] of [
    [secureSite(port), 'shop.test'],
    [secureSite(port, '', 'verify: false'), 'shop.test'],
    [secureSite(port, 'rewrite: {host: "app.internal:8443"}'), 'app.internal'],
    [secureSite(port, '', 'authority: ca, serverName: app.internal'), 'app.internal'],
    [secureSite(port, 'healthCheck: {type: tcp}'), 'shop.test'],
    [declared(port, 'tls: {authority: ca}'), 'shop.test'],
  ]) {
    t.like(await probe(yaml!), { success: true }, yaml)
    t.deepEqual(names.splice(0), [name], yaml)
  }
  t.like(await probe(secureSite(port, 'rewrite: {host: other.test}')), { success: false })
})

test('a certificate for the member’s own address or DNS name passes, unless serverName is set', async (t) => {
  const byAddress = await tlsServer(t, await authority.issue('own', ['127.0.0.1']))
  t.like(await probe(secureSite(byAddress.port)), { success: true })
  t.like(await probe(secureSite(byAddress.port, '', 'authority: ca, serverName: shop.test')), { success: false })
  const byName = await tlsServer(t, await authority.issue('own', ['web1.internal']))
  t.like(await probe(secureSite(byName.port), trusted, 'web1.internal'), { success: true })
  t.like(await probe(secureSite(byName.port), trusted, 'web2.internal'), { success: false })
})

test('bug: 421 fails a check, unless it is listed by itself', async (t) => {
  const { port } = await tlsServer(t, await authority.issue('shop', ['shop.test']), 421)
  const { success, detail } = await probe(secureSite(port))
  t.deepEqual([success, detail.slice(0, 3)], [false, '421'])
  t.true(statusExpected(421, '200-399,421'))
})

test('bug: a member whose certificate is revoked fails the checks that verify it as traffic does', async (t) => {
  const ca = await TestAuthority.create('ca')
  const [good, bad] = [await ca.issue('good', ['shop.test']), await ca.issue('bad', ['shop.test'])]
  ca.revoke(bad.serial)
  const certificates = { authorities: [await ca.material()], keyPairs: [] }
  const [kept, revoked] = [await tlsServer(t, good), await tlsServer(t, bad)]
  for (const yamlOf of [secureSite, (port: number) => declared(port, 'tls: {authority: ca}')]) {
    t.like(await probe(yamlOf(kept.port), certificates), { success: true })
    t.like(await probe(yamlOf(revoked.port), certificates), { success: false, detail: 'TLS: cert revoked' })
  }
  const unverified = secureSite(revoked.port, 'healthCheck: {verify: false}')
  t.like(await probe(unverified, certificates), { success: true })
  const expired = { authorities: [await ca.material(-0.5)], keyPairs: [] }
  t.like(await probe(secureSite(kept.port), expired), { success: false, detail: 'TLS: crl has expired' })
})

const usual = { 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'https' }

test('bug: checks carry X-Forwarded-For and X-Forwarded-Proto, with every prober and HTTP version', async (t) => {
  const plain = await plainServer(t)
  await probe(site(`127.0.0.1:${plain.port}`))
  const { plan, target } = checkOf(site(`127.0.0.1:${plain.port}`))
  const { promise, resolve } = Promise.withResolvers()
  const prober = new EpollProber(new Int32Array(1), Date.now, (_, outcome) => resolve(outcome))
  prober.start(0, prober.prepare(target), plan)
  t.is(await promise, 200)
  prober.close()
  t.deepEqual(plain.requests, [usual, usual])
  const secure = await tlsServer(t, await authority.issue('shop', ['shop.test']))
  for (const protocol of ['http1', 'http2']) await probe(secureSite(secure.port, `protocol: ${protocol}`))
  t.deepEqual(secure.requests, [
    { ...usual, alpn: 'http/1.1' },
    { ...usual, alpn: 'h2' },
  ])
})

test('checks carry the forwarding headers that the site sets, and their own headers replace them', async (t) => {
  const { port, requests } = await plainServer(t)
  const set = [
    '{name: X-Real-IP, value: $client_ip, variables: true}',
    '{name: X-Forwarded-Host, value: $host, variables: true}',
    '{name: X-Forwarded-Port, value: "443"}',
    '{name: X-Forwarded-User, value: "${header.user}", variables: true}',
    '{name: X-Other, value: a}',
  ]
  await probe(site(`127.0.0.1:${port}`, `headers: {setRequest: [${set.join()}]}`))
  await probe(site(`127.0.0.1:${port}`, 'healthCheck: {headers: [{name: X-Forwarded-For, value: ""}]}'))
  t.deepEqual(requests, [
    { ...usual, 'x-real-ip': '127.0.0.1', 'x-forwarded-host': 'shop.test', 'x-forwarded-port': '443' },
    { ...usual, 'x-forwarded-for': '' },
  ])
})

test('a check carries no forwarding header that the requests on its port do not have', async (t) => {
  const { port, requests } = await plainServer(t)
  await probe(declared(port, 'healthCheck: {type: http}'))
  await probe(declared(port, 'healthCheck: {type: http}', 'pool: web, forwardedHeaders: append'))
  await probe(declared(port, 'healthCheck: {type: http}', 'pool: web, protocol: tcp'))
  await probe(declared(1, `healthCheck: {type: http, port: ${port}}`))
  t.deepEqual(requests, [{ ...usual, 'x-forwarded-proto': 'http' }, { 'x-forwarded-for': '127.0.0.1' }, {}, {}])
})

test('a pool stays the same object until what its requests have changes', (t) => {
  const document = documentOf(declared(80, 'healthCheck: {type: http}'))
  const [listener] = document.listeners
  const [pool] = poolsToCheck(document)
  t.is(poolsToCheck({ ...document, listeners: [{ ...listener!, port: 8081 }] })[0], pool)
  t.not(poolsToCheck({ ...document, listeners: [{ ...listener!, protocol: 'https' }] })[0], pool)
})
