/** A real cluster obtains certificates from Pebble through CNAMEs: into a zone on Knot, and into a zone of its own. */
import { join } from 'node:path'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { ManagedCertificate } from '../../node/features/acme/api-schemas.ts'
import { freePort } from '../../testing/ports.ts'
import { until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { apiRequest } from '../lab/api.ts'
import { startKnot } from './knot.ts'
import { startPebble } from './pebble.ts'
import { testWith } from './programs.ts'
import { startStubResolver } from './stub-resolver.ts'

testWith('pebble', 'knotd')('dns-01 follows a CNAME into another zone, and names a missing or wrong one', async (t) => {
  t.timeout(400_000)
  const own = { address: '127.32.77.100', port: await freePort() }
  const zones = { 'example.test': ['_acme-challenge.wiki CNAME elsewhere.example.test.'], 'knot.test': [] }
  const knot = await startKnot(t, { zones })
  const resolver = await startStubResolver(t, (name) => (name.endsWith('.own.test') ? own : knot))
  const pebble = await startPebble(t, { dns: resolver })
  const cluster = new LoopbackCluster('127.32.77.1')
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
  const shows = (name: string, wanted: string): Promise<boolean> =>
    until(`${name} shows ${wanted}`, async () => {
      const status = JSON.stringify(
        (await read<ManagedCertificate[]>('/acme/certificates')).find((one) => one.name === name),
      )
      if (!status.includes(wanted)) throw new Error(status)
      return true
    })
  await put('/certificates/test-ca', { kind: 'authority', certificates: pebble.authorityPem })
  await put('/config', {
    dns: { resolvers: [resolver] },
    vips: [{ name: 'front', address: own.address }],
    listeners: [{ name: 'dns', protocol: 'dns', vip: 'front', port: own.port }],
    gslb: { zones: [{ name: 'own.test', nameServers: ['ns.example.test'] }] },
    acme: {
      accounts: [{ name: 'ca', directory: pebble.directoryUrl, authority: 'test-ca', agreeToTerms: true }],
      dnsProviders: [{ name: 'knot', server: knot.address, port: knot.port, zone: 'knot.test', ...knot.key }],
      certificates: [
        { name: 'shop', hosts: ['shop.example.test', '*.shop.example.test'] },
        { name: 'wiki', hosts: ['wiki.example.test', '*.wiki.example.test'], challengeZone: 'Own.test.' },
        { name: 'short', hosts: ['short.knot.test'], dnsProvider: 'knot', profile: 'unheard-of' },
      ],
    },
  })
  await shows(
    'shop',
    String.raw`create the record \"_acme-challenge.shop.example.test. CNAME shop.example.test.knot.test.`,
  )
  await shows('wiki', 'a CNAME leads to elsewhere.example.test, which is outside the zone own.test')
  await shows('short', 'the CA offers no profiles')

  await knot.change('add', '_acme-challenge.shop.example.test', 'CNAME', 'shop.example.test.knot.test.')
  await knot.change('remove', '_acme-challenge.wiki.example.test', 'CNAME', 'elsewhere.example.test.')
  await knot.change('add', '_acme-challenge.wiki.example.test', 'CNAME', 'wiki.example.test.own.test.')
  for (const name of ['shop', 'wiki']) {
    await cluster.haechi('node2', 'acme', 'renew', name)
    t.true(await shows(name, '"state":"valid"'))
  }
  await until('the TXT record is removed', async () => (await knot.txt('shop.example.test.knot.test')).length === 0)
})
