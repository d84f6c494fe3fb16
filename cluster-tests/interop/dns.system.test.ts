/** Members by DNS name against a real dnsmasq: lookups, and `haechi run` following a changed record. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { discoveryMessages } from '../../messages/en/discovery.ts'
import { defaultDns, type Dns } from '../../node/config/schema/dns.ts'
import { DnsLookup } from '../../node/traffic/discovery/dns-lookup.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { startText, until } from '../examples/example.ts'
import { certificateDirectory, secureMember } from '../examples/tls.ts'
import { startDnsmasq } from './dnsmasq.ts'
import { scratchDirectory, testWith } from './programs.ts'
import { startWebServer } from './web-server.ts'
import { freePort } from '../../testing/ports.ts'

const test = testWith('dnsmasq')

test('lookups: families, aliases, SRV, TTL bounds, the hosts file, TCP fallback and failures', async (t) => {
  const many = Array.from({ length: 300 }, (_, index) => `10.1.${index >> 8}.${index & 0xff}`)
  const dnsmasq = await startDnsmasq(
    t,
    {
      'app.internal': ['10.0.0.2', '10.0.0.1', 'fd00::1'],
      'six.internal': ['fd00::6'],
      'listed.internal': ['10.0.0.9'],
      'many.internal': many,
      'odd.internal': ['224.0.0.1', '169.254.1.1', '10.0.0.3'],
      'blocked.internal': ['0.0.0.0'],
    },
    {
      ttlSeconds: 30,
      arguments: [
        '--cname=alias.internal,app.internal,7',
        '--srv-host=_a._tcp.internal,six.internal,81,10,3',
        '--srv-host=_a._tcp.internal,listed.internal,82,5,1',
        '--srv-host=_b._tcp.internal,six.internal,81',
        '--srv-host=_b._tcp.internal,refused.example,82',
        '--srv-host=_c._tcp.internal,six.internal,81',
        '--srv-host=_none._tcp.internal',
      ],
    },
  )
  const hosts = join(scratchDirectory(t), 'hosts')
  writeFileSync(hosts, '10.0.0.8 other Listed.internal # wins over DNS\n')
  const dns = new DnsLookup(hosts)
  const server = { address: '127.0.0.1', port: dnsmasq.port }
  const settings = { ...defaultDns, resolvers: [server], queryTimeout: '20s' }
  const found = async (name: string, more: Partial<Dns> = {}) => {
    const { endpoints, error, refreshMs } = await dns.lookup(name, { ...settings, ...more })
    return { addresses: endpoints?.map(({ address }) => address), error, refreshMs }
  }

  t.deepEqual(await found('app.internal'), { addresses: ['10.0.0.1', '10.0.0.2'], error: '', refreshMs: 30_000 })
  t.like(await found('app.internal.', { minTtl: '1m' }), { error: '', refreshMs: 60_000 })
  t.like(await found('app', { search: ['no.internal', 'internal'], maxTtl: '10s' }), { error: '', refreshMs: 10_000 })
  t.deepEqual(await found('alias.internal'), { addresses: ['10.0.0.1', '10.0.0.2'], error: '', refreshMs: 7000 })
  t.deepEqual((await found('app.internal', { family: 'both' })).addresses, ['10.0.0.1', '10.0.0.2', 'fd00::1'])
  t.deepEqual((await found('app.internal', { family: 'prefer-ipv6' })).addresses, ['fd00::1'])
  t.deepEqual((await found('six.internal')).addresses, ['fd00::6'])
  t.deepEqual((await found('listed.internal')).addresses, ['10.0.0.8'])
  writeFileSync(hosts, '10.0.0.7 listed.internal\n')
  t.deepEqual((await dns.lookup('_a._tcp.internal', settings)).endpoints, [
    { address: '10.0.0.7', port: 82, priority: 5, weight: 1, target: 'listed.internal' },
    { address: 'fd00::6', port: 81, priority: 10, weight: 3, target: 'six.internal' },
  ])
  t.like(await found('_c._tcp.internal'), { error: '', refreshMs: 30_000 })

  const large = await found('many.internal')
  t.deepEqual([large.addresses, large.error], [many.toSorted().slice(0, 256), 'only the first 256 addresses are used'])
  t.deepEqual(await found('odd.internal'), {
    addresses: ['10.0.0.3'],
    error: '169.254.1.1 is not a usable unicast address',
    refreshMs: 30_000,
  })
  t.like(await found('blocked.internal'), { addresses: undefined, error: '0.0.0.0 is not a usable unicast address' })
  for (const name of ['missing.internal', '_none._tcp.internal']) {
    t.deepEqual(await found(name), { addresses: undefined, error: 'the name has no records', refreshMs: 5000 })
  }
  const previous = { address: '10.0.0.5', port: 82, priority: 0, weight: 0, target: 'refused.example' }
  t.like(await dns.lookup('_b._tcp.internal', settings, [previous]), {
    endpoints: [previous, { address: 'fd00::6' }],
    error: `SRV target refused.example failed: DNS server 127.0.0.1:${server.port} returned REFUSED`,
  })
  const closed = { address: '127.0.0.1', port: await freePort() }
  t.like(await found('app.internal', { resolvers: [closed] }), {
    addresses: undefined,
    error: `DNS server 127.0.0.1:${closed.port} is unreachable (ECONNREFUSED)`,
  })
  t.like(await found('app.internal', { resolvers: [closed, server] }), { error: '' })
  dnsmasq.process.kill('SIGSTOP')
  const silent = await found('app.internal', { queryTimeout: '50ms' })
  dnsmasq.process.kill('SIGCONT')
  t.like(silent, { addresses: undefined, error: `DNS server 127.0.0.1:${server.port} did not respond` })
})

test('bug: an SRV target with NXDOMAIN or an empty response keeps its last addresses', async (t) => {
  const records = { 'a.internal': ['10.0.0.1'], 'b.internal': ['10.0.0.2'], 'c.internal': ['10.0.0.3'] }
  const dnsmasq = await startDnsmasq(t, records, {
    arguments: Object.keys(records).map((target) => `--srv-host=_db._tcp.internal,${target},81`),
  })
  const dns = new DnsLookup(join(scratchDirectory(t), 'hosts'))
  const resolvers = [{ address: '127.0.0.1', port: dnsmasq.port }]
  const settings: Dns = { ...defaultDns, resolvers, family: 'ipv4', queryTimeout: '20s' }
  const { endpoints } = await dns.lookup('_db._tcp.internal', settings)
  t.is(endpoints?.length, 3)
  await dnsmasq.setRecords({ 'a.internal': ['10.0.0.1'], 'c.internal': ['fd00::3'] })
  t.deepEqual(await dns.lookup('_db._tcp.internal', settings, endpoints!), {
    endpoints,
    error: 'SRV target b.internal failed: the name has no records',
    errorCoded: discoveryMessages.targetFailed({ target: 'b.internal', cause: discoveryMessages.noRecords() }),
    refreshMs: 5000,
  })
})

for (const type of ['tcp', 'none']) {
  test(`bug: with check ${type}, a server's new address is found although the TTL is 600 s`, async (t) => {
    const [port, front] = [await freePort(), await freePort()]
    const dnsmasq = await startDnsmasq(t, { 'app.internal': ['127.19.6.4'] }, { ttlSeconds: 600 })
    const members = [{ name: 'app', address: 'app.internal', port }]
    const document = {
      dns: { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }], minTtl: '1s' },
      pools: [{ name: 'web', members, healthCheck: { type } }],
      listeners: [{ name: 'front', address: '127.0.0.1', port: front, pool: 'web' }],
    }
    const haechi = await startText(t, 'dns', JSON.stringify(document), { members: false })
    t.true((await haechi.request()).status >= 502)
    await startWebServer(t, '127.19.6.5', port)
    await dnsmasq.setRecords({ 'app.internal': ['127.19.6.5'] })
    await until('the new address serves', async () => (await haechi.request()).text === `127.19.6.5:${port}`)
  })
}

for (const transport of ['net', 'io_uring']) {
  test(`${transport}: a changed record is followed with no failed request, and outlives the DNS server`, async (t) => {
    const [port, front] = [await freePort(), await freePort()]
    const dnsmasq = await startDnsmasq(t, { 'app.internal': ['127.19.6.1'] })
    const old = await startWebServer(t, '127.19.6.1', port)
    const next = await startWebServer(t, '127.19.6.2', port)
    const haechi = await startText(
      t,
      'dns',
      JSON.stringify({
        dns: { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }], minTtl: '1s' },
        pools: [
          {
            name: 'web',
            members: [{ name: 'app', address: 'app.internal', port }],
            healthCheck: { type: 'http', path: '/health', interval: '200ms', timeout: '30s', fall: 100 },
          },
        ],
        listeners: [{ name: 'front', address: '127.0.0.1', port: front, pool: 'web' }],
      }),
      { members: false, arguments: ['--transport', transport] },
    )
    await until('the first member is up', () => haechi.log().includes('member web/app@127.19.6.1 is up'))

    const outcomes: string[] = []
    const stop = new AbortController()
    t.teardown(() => stop.abort())
    const clients = ['GET', 'POST', 'POST'].map(async (method) => {
      while (!stop.signal.aborted) {
        const request = haechi.request({ method, ...(method === 'POST' ? { body: 'data' } : {}) })
        outcomes.push(await request.then(({ status, text }) => `${status} ${text}`, String))
      }
    })
    const slow = haechi.request({ path: '/hold' })
    await until('a slow request is under way', () => old.held.length === 1)

    // The record is published before the new server is ready: the old one goes on until the check passes.
    next.isHealthy = false
    await dnsmasq.setRecords({ 'app.internal': ['127.19.6.2'] })
    await until('the new server has failed two checks', () => next.checks >= 2)
    next.isHealthy = true
    const [first, second] = [`200 127.19.6.1:${port}`, `200 127.19.6.2:${port}`]
    await until(
      'only the new server serves',
      () => outcomes.length > 30 && outcomes.slice(-30).every((one) => one === second),
    )
    old.held[0]!.end('finished')
    t.like(await slow, { status: 200, text: 'finished' })

    await dnsmasq.stop()
    await until('the failure is logged', () => haechi.log().includes('member web/app: resolving app.internal failed'))
    await haechi.change({ '"fall":100': '"fall":99' })
    t.is((await haechi.request()).text, `127.19.6.2:${port}`)
    stop.abort()
    await Promise.all(clients)
    t.deepEqual([...new Set(outcomes)], [first, second])
    t.log(`${outcomes.length} requests, none failed`)
  })

  test(`${transport}: TLS and its health check use the DNS name for SNI and verification`, async (t) => {
    const [port, good, bad] = [await freePort(), await freePort(), await freePort()]
    const dnsmasq = await startDnsmasq(t, { 'app.internal': ['127.19.6.3'], 'other.internal': ['127.19.6.3'] })
    const authority = await TestAuthority.create('backend')
    const { chain: cert, key } = await authority.issue('app', ['app.internal'])
    const seen = await secureMember(t, '127.19.6.3', port, 'secure', { cert, key })
    const certificates = certificateDirectory(t, { 'backend.ca.pem': authority.pem })
    const pool = (name: string, healthCheck: object) => ({
      name,
      members: [{ name, address: `${name}.internal`, port }],
      tls: { authority: 'backend' },
      healthCheck,
    })
    const haechi = await startText(
      t,
      'dns',
      JSON.stringify({
        dns: { resolvers: [{ address: '127.0.0.1', port: dnsmasq.port }] },
        pools: [pool('app', { type: 'https', verify: true }), pool('other', { type: 'none' })],
        listeners: [
          { name: 'good', address: '127.0.0.1', port: good, pool: 'app' },
          { name: 'bad', address: '127.0.0.1', port: bad, pool: 'other' },
        ],
      }),
      { members: false, arguments: ['--transport', transport, '--certificates', certificates] },
    )
    await until('the check has passed', () => haechi.log().includes('member app/app@127.19.6.3 is up'))
    t.like(await haechi.request({ listener: 'good' }), { status: 200, text: 'secure' })
    t.deepEqual([...new Set(seen.map(({ serverName }) => serverName))], ['app.internal'])
    t.is((await haechi.request({ listener: 'bad' })).status, 502)
  })
}
