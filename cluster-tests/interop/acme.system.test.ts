/**
 * A real cluster obtains and renews the certificates of docs/examples/acme.yaml from Pebble, with Knot as the name
 * server.
 */
import { readFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import test from 'ava'
import { parse } from 'yaml'
import type { ManagedCertificate } from '../../node/features/acme/api-schemas.ts'
import type { AuditView, ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import type { AcmeSettings } from '../../node/features/acme/schema.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { apiRequest } from '../lab/api.ts'
import { startKnot, type Knot } from './knot.ts'
import { startPebble, type Pebble } from './pebble.ts'
import { testWith, type Owner } from './programs.ts'

const example = parse(
  readFileSync(join(import.meta.dirname, '../../docs/examples/acme.yaml'), 'utf8'),
) as ConfigurationDocument
const vip = example.vips[0]!.address
const [httpPort, tlsPort] = example.listeners.map(({ port }) => port) as [number, number]
const step = testWith('pebble', 'knotd')

const teardowns: (() => void | Promise<void>)[] = []
const owner: Owner = { teardown: (action) => void teardowns.unshift(action) }
test.after.always(async () => {
  for (const action of teardowns) await action()
})

let cluster: LoopbackCluster
let knot: Knot
let pebble: Pebble
let settings: AcmeSettings
/** The node that the test talks to. */
let node = 'node1'

const read = async <T>(path: string, id = node): Promise<T> => (await cluster.api(id, 'GET', path)).body as T

/** Repeats a write that an election refuses. */
function write(method: string, path: string, body?: unknown): Promise<boolean> {
  return until(`${method} ${path}`, async () => {
    const headers = path.startsWith('/config')
      ? { 'if-match': `"${(await read<ConfigView>('/config')).revision}"` }
      : {}
    const response = await apiRequest(join(cluster.directory, node, 'api.sock'), method, path, body, { headers })
    if (response.status >= 300) throw new Error(JSON.stringify(response.body))
    return true
  })
}

function apply(change: Partial<AcmeSettings>): Promise<boolean> {
  settings = { ...settings, ...change }
  const dns = { resolvers: [{ address: knot.address, port: knot.port }] }
  return write('PUT', '/config', { ...example, dns, acme: settings })
}

function untilState(name: string, state: ManagedCertificate['state'], id = node): Promise<ManagedCertificate> {
  return until(`${name} is ${state} on ${id}`, async () => {
    const status = (await read<ManagedCertificate[]>('/acme/certificates', id)).find((one) => one.name === name)
    if (status?.state !== state) throw new Error(`${JSON.stringify(status)}\n${cluster.log}`)
    return status
  })
}

/**
 * A request with a full handshake that is verified against Pebble's root. Resolves with the certificate's serial
 * number.
 */
function serialOf(servername: string, status = 200): Promise<string> {
  return new Promise((resolve, reject) => {
    get(
      { host: vip, port: tlsPort, servername, headers: { host: servername }, ca: pebble.rootPem, agent: false },
      (response) => {
        const { serialNumber } = (response.socket as TLSSocket).getPeerCertificate()
        response.on('error', reject).resume()
        response.on('end', () =>
          response.statusCode === status ? resolve(serialNumber) : reject(new Error(`not ${status}`)),
        )
      },
    ).on('error', reject)
  })
}

/** Pebble's log lags behind its responses. */
async function issued(atLeast: number): Promise<{ orders: number; certificates: number }> {
  await pebble.until(`${atLeast} certificates`, () => pebble.issuedCount() >= atLeast)
  return { orders: pebble.orderCount(), certificates: pebble.issuedCount() }
}

const inZone = (name: string): string => `${name}.example.test`

const untilRemoved = (name: string) => until(`${name} is removed`, async () => (await knot.txt(name)).length === 0)

step('listeners start without certificates, and get them by HTTP-01, TLS-ALPN-01 and DNS-01', async (t) => {
  t.timeout(180_000)
  const records = ['shop', 'www', 'api', 'blog', 'news', 'old'].map((name) => `${name} A ${vip}`)
  // Nothing listens at the address of `lost`.
  knot = await startKnot(owner, { zones: { 'example.test': [...records, 'lost A 127.28.1.3'] } })
  pebble = await startPebble(owner, { dns: knot, httpPort, tlsPort, requireExternalAccount: true })
  cluster = new LoopbackCluster('127.28.1.1')
  owner.teardown(() => cluster.destroy())
  await cluster.create()
  await write('PUT', '/certificates/test-ca', { kind: 'authority', certificates: pebble.authorityPem })
  settings = example.acme!
  await apply({
    accounts: [{ ...settings.accounts[0]!, directory: pebble.directoryUrl, externalAccount: pebble.externalAccount }],
    dnsProviders: [{ ...settings.dnsProviders[0]!, server: knot.address, port: knot.port, ...knot.key }],
  })

  for (const id of ['node1', 'node2']) {
    t.like(await untilState('shop', 'valid', id), { challenge: 'http-01', renewalSource: 'lifetime' })
    t.like(await untilState('api', 'valid', id), { challenge: 'tls-alpn-01' })
    t.like(await untilState('apps', 'valid', id), { challenge: 'dns-01' })
  }
  const serials: string[] = []
  for (const host of ['shop', 'www', 'api', 'apps', 'any.apps'])
    serials.push(await until(`HTTPS for ${host}`, () => serialOf(`${host}.example.test`)))
  t.is(new Set(serials).size, 3)
  t.deepEqual(await issued(3), { orders: 3, certificates: 3 })
  await untilRemoved('_acme-challenge.apps.example.test')

  t.regex((await cluster.haechi(node, 'acme', 'status')).output, /apps +valid +\*\.apps\.example\.test.* dns-01/)
  const metrics = await fetchOnce('http://localhost/metrics', { socketPath: join(cluster.directory, node, 'api.sock') })
  t.regex(metrics.body, /^haechi_acme_certificate_state\{name="shop",state="valid"\} 1$/m)
  t.regex(JSON.stringify(await read<AuditView>('/audit')), /issued by ACME for shop\.example\.test/)
})

step('renewals under traffic fail no handshake', async (t) => {
  t.timeout(120_000)
  const failures: string[] = []
  let [isRunning, handshakes] = [true, 0]
  const seen = { shop: new Set<string>(), api: new Set<string>() }
  const clients = Object.entries(seen).map(async ([name, serials]) => {
    for (;;) {
      await serialOf(`${name}.example.test`).then(
        (serial) => serials.add(serial),
        (error: Error) => failures.push(error.message),
      )
      handshakes++
      if (!isRunning) return
    }
  })
  t.teardown(() => void (isRunning = false))
  await until('both are served', async () => seen.shop.size + seen.api.size === 2)
  await write('POST', '/acme/certificates/api/renew')
  t.like(await cluster.haechi('node2', 'acme', 'renew', 'shop'), { code: 0 })
  await until('both are renewed', async () => seen.shop.size === 2 && seen.api.size === 2)
  for (const name of ['shop', 'api']) await untilState(name, 'valid')
  isRunning = false
  await Promise.all(clients)
  t.log(`${handshakes} handshakes`)
  t.deepEqual(failures, [])
  t.deepEqual(await issued(5), { orders: 5, certificates: 5 })
})

step('the leader is killed in mid-order, and the next one completes the same order', async (t) => {
  t.timeout(120_000)
  const [provider] = settings.dnsProviders
  const record = '_acme-challenge.late.example.test'
  // The delay holds the order between publishing the record and its validation.
  await apply({
    dnsProviders: [{ ...provider!, propagationDelay: '1h' }],
    certificates: [
      ...settings.certificates,
      { name: 'late', hosts: ['late.example.test'], dnsProvider: 'corp', keyType: 'ec-p384' },
    ],
  })
  await until('the TXT record exists', async () => (await knot.txt(record)).length === 1)
  const { leader } = await cluster.until(node, 'a node leads', (status) => status.leader.startsWith('node'))
  node = leader === 'node1' ? 'node2' : 'node1'
  await cluster.kill(leader)
  await cluster.until(node, 'it leads', (status) => status.leader === node)
  await untilState('late', 'ordering')

  await apply({ dnsProviders: [provider!] })
  await untilState('late', 'valid')
  await untilRemoved(record)
  t.deepEqual(await issued(6), { orders: 6, certificates: 6 })
})

step('a failed renewal keeps the old certificate and shows the reason from the CA', async (t) => {
  t.timeout(120_000)
  const before = await until('the VIP serves', () => serialOf('shop.example.test'))
  const [shop, ...others] = settings.certificates
  await apply({ certificates: [{ ...shop!, hosts: [...shop!.hosts, 'lost.example.test'] }, ...others] })
  const { lastError, nextAttemptEpochMs } = await untilState('shop', 'failed')
  t.regex(lastError, /^the CA could not validate lost\.example\.test: .*connection refused/)
  t.not(nextAttemptEpochMs, null)
  t.is(await serialOf('shop.example.test'), before)
  const trouble = await until('the node reports it', async () => {
    const { nodes } = await read<ClusterOverview>('/status')
    return nodes.find(({ self }) => self)?.report?.troubles?.find(({ condition }) => condition === 'acme-failing')
  })
  t.like(trouble, { object: 'shop', severity: 'warning', detail: lastError })
})

step('a site with `certificate: auto` is served, renewed, and ordered again for other names', async (t) => {
  t.timeout(180_000)
  const listen = [{ vip: example.vips[0]!.name, httpsPort: tlsPort, httpPort }]
  const site = { name: 'blog', certificate: 'auto', listen, routes: [{ name: 'all', respond: { status: 200 } }] }
  const publish = (hosts: string[], redirectFrom: string[]) =>
    write('PUT', '/config?accept=all', {
      vips: example.vips,
      dns: { resolvers: [{ address: knot.address, port: knot.port }] },
      acme: { accounts: settings.accounts },
      sites: [{ ...site, hosts: hosts.map(inZone), redirectFrom: redirectFrom.map(inZone) }],
    })
  await publish(['blog'], ['old'])
  t.like(await untilState('blog', 'valid'), { hosts: [inZone('blog')], challenge: 'http-01' })
  await untilState('blog-from', 'valid')
  const first = await until('HTTPS for the site', () => serialOf(inZone('blog')))
  t.not(await until('HTTPS for the old name', () => serialOf(inZone('old'), 301)), first)

  await write('POST', '/acme/certificates/blog/renew')
  await until('it is renewed', async () => (await serialOf(inZone('blog'))) !== first)

  // A redirected name that does not point here fails only its own order.
  await publish(['blog', 'news'], ['old', 'lost'])
  const second = await until('HTTPS for the new name', () => serialOf(inZone('news')))
  t.is(await serialOf(inZone('blog')), second)
  t.regex((await untilState('blog-from', 'failed')).lastError, /lost\.example\.test/)
  await untilState('blog', 'valid')
  await t.notThrowsAsync(serialOf(inZone('old'), 301))
})
