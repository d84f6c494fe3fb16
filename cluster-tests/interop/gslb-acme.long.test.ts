/**
 * A real cluster serves a zone, obtains a wildcard certificate through it from Pebble, and is driven by `haechi gslb`.
 */
import { Resolver } from 'node:dns/promises'
import { join } from 'node:path'
import type { ManagedCertificate } from '../../node/features/acme/api-schemas.ts'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { apiRequest } from '../lab/api.ts'
import { startPebble } from './pebble.ts'
import { testWith } from './programs.ts'

const dns = { address: '127.32.5.100', port: 5300 }

testWith('pebble')('DNS-01 uses the zones of the cluster, and the CLI drains its site', async (t) => {
  t.timeout(180_000)
  const pebble = await startPebble(t, { dns })
  const cluster = new LoopbackCluster('127.32.5.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const read = async <T>(path: string): Promise<T> => (await cluster.api('node1', 'GET', path)).body as T
  const put = (path: string, body: unknown): Promise<boolean> =>
    until(`PUT ${path}`, async () => {
      const headers = path === '/config' ? { 'if-match': `"${(await read<ConfigView>('/config')).revision}"` } : {}
      const response = await apiRequest(join(cluster.directory, 'node1', 'api.sock'), 'PUT', path, body, { headers })
      if (response.status >= 300) throw new Error(JSON.stringify(response.body))
      return true
    })
  await put('/certificates/test-ca', { kind: 'authority', certificates: pebble.authorityPem })
  const targets = [{ address: dns.address, site: 'here', listener: 'web' }, { address: '192.0.2.2' }]
  const names = [{ name: 'www', targets, healthCheck: { type: 'none' } }]
  await put('/config', {
    vips: [{ name: 'front', address: dns.address }],
    listeners: [
      { name: 'dns', protocol: 'dns', vip: 'front', port: dns.port },
      { name: 'web', vip: 'front', port: 8080 },
    ],
    gslb: {
      site: 'here',
      sites: [{ name: 'here' }],
      zones: [{ name: 'example.test', nameServers: ['ns.example.net'], names }],
    },
    acme: {
      accounts: [{ name: 'ca', directory: pebble.directoryUrl, authority: 'test-ca', agreeToTerms: true }],
      certificates: [{ name: 'all', hosts: ['example.test', '*.example.test'] }],
    },
  })
  const certificate = await until('the certificate is issued', async () => {
    const [status] = await read<ManagedCertificate[]>('/acme/certificates')
    if (status?.state !== 'valid') throw new Error(`${JSON.stringify(status)}\n${cluster.log}`)
    return status
  })
  t.is(certificate.challenge, 'dns-01')

  const resolver = new Resolver()
  resolver.setServers([`${dns.address}:${dns.port}`])
  const gets = (address: string) =>
    until(`www is ${address}`, async () => (await resolver.resolve4('www.example.test')).join() === address)
  await until('the challenge is removed', () =>
    resolver.resolveTxt('_acme-challenge.example.test').then(
      () => false,
      ({ code }: NodeJS.ErrnoException) => code === 'ENOTFOUND',
    ),
  )
  await gets(dns.address)
  const [listener] = (await read<ClusterOverview>('/status')).listeners
  t.like(listener, { name: 'dns', protocol: 'dns' })
  t.deepEqual(listener!.problems, [])

  const gslb = async (...args: string[]): Promise<string> => (await cluster.haechi('node2', 'gslb', ...args)).output
  t.regex(await gslb('drain', 'here'), /Site here is drained/)
  await gets('192.0.2.2')
  t.regex(await gslb('status'), /here \(this site\) +drained/)
  t.regex(await gslb('resolve', 'www.example.test', '10.0.0.1'), /30 IN A 192\.0\.2\.2/)
  t.regex(await gslb('resume', 'here'), /gets clients again/)
  await gets(dns.address)
})
