/** docs/examples/gslb.yaml with `haechi run`. The second site is a real service in this process. */
import { createSocket } from 'node:dgram'
import { Resolver } from 'node:dns/promises'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import test from 'ava'
import { decode, encode } from 'dns-packet'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { siteService } from '../../node/features/gslb/testing/service.ts'
import { countryDatabase } from '../../node/traffic/proxy/testing/mmdb.ts'
import { startExample, until } from './example.ts'
import { effectiveOf } from '../../node/config/testing/revisions.ts'

const [seoul, oslo, sorry] = ['127.32.1.1', '127.32.2.1', '127.32.3.1']

/** The addresses that a client in this /24 gets. Empty if there is no response. */
async function addressesFor(name: string, ip = '203.0.113.0'): Promise<string> {
  const socket = createSocket('udp4')
  const options = [{ code: 8, ip, sourcePrefixLength: 24 } as const]
  const edns = { udpPayloadSize: 1232, extendedRcode: 0, ednsVersion: 0, flags: 0, flag_do: false, options }
  const questions = [{ type: 'A', name: `${name}.gslb.example.com` } as const]
  socket.send(encode({ type: 'query', questions, additionals: [{ type: 'OPT', name: '.', ...edns }] }), 5300, seoul)
  try {
    const [response] = (await once(socket, 'message', { signal: AbortSignal.timeout(2000) })) as [Buffer]
    return (decode(response).answers ?? []).flatMap((record) => (record.type === 'A' ? [record.data] : [])).join()
  } catch {
    return ''
  } finally {
    socket.close()
  }
}

const gets = (name: string, expected: string, client?: string): Promise<void> =>
  until(`${name} is ${expected}`, async () => (await addressesFor(name, client)) === expected)

test('the zone follows the client, a drain at the other site, its challenges, and failures', async (t) => {
  t.timeout(120_000)
  const directory = mkdtempSync(join(tmpdir(), 'haechi-gslb-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'GeoLite2-Country.mmdb'), countryDatabase())
  const example = await startExample(t, 'gslb', {
    arguments: ['--files', directory, '--metrics', `${seoul}:9100`],
    changes: { 'type: tcp, interval: 1s': 'type: tcp, interval: 100ms' },
  })

  let health: 'up' | 'down' = 'up'
  const other = siteService('o', () => [
    { id: 'o', listeners: [{ name: 'web', connections: 0, error: '' }], members: [{ pool: 'web', health }] },
  ])
  t.teardown(() => other.stop())
  const configureOther = (drained: string): Promise<void> => {
    const { gslb, listeners } = example.document
    const sites = gslb!.sites.map((site) => (site.name === drained ? ({ ...site, state: 'drain' } as const) : site))
    const document: ConfigurationDocument = {
      ...example.document,
      listeners: listeners.slice(0, 1),
      gslb: { ...gslb!, site: 'oslo', sites },
    }
    other.configure(effectiveOf(document))
    return other.listen(document)
  }
  await configureOther('')

  await gets('shop', oslo, '198.51.100.0')
  await gets('shop', seoul, '192.0.2.0')
  await gets('intranet', seoul, '10.1.7.0')
  await gets('intranet', oslo, '10.2.7.0')
  await gets('any.apps', seoul)
  await gets('video', seoul)
  await gets('api', oslo)

  await configureOther('seoul')
  await gets('www', oslo)

  await until('oslo hears seoul', () => other.sites().every(({ isReachable }) => isReachable))
  const challenge = { name: '_acme-challenge.gslb.example.com', value: 'proof' }
  await other.setDnsChallenges([challenge])
  const resolver = new Resolver()
  resolver.setServers([`${seoul}:5300`])
  // A site that stalls counts as unreachable, and `setDnsChallenges` does not wait for it.
  let records: string[][] = []
  await until('seoul has the challenge', async () => {
    records = await resolver.resolveTxt(challenge.name).catch(() => [])
    return records.length > 0
  })
  t.deepEqual(records, [['proof']])

  health = 'down'
  await example.stopMember('web', 'web1')
  await gets('www', [seoul, oslo, sorry].join())
  const metrics = await (await fetch(`http://${seoul}:9100/metrics`)).text()
  t.regex(metrics, /^haechi_dns_queries_total\{listener="dns",transport="udp"\} [1-9]/m)
  t.regex(metrics, /^haechi_gslb_target_responses_total\{name="shop.gslb.example.com",address="127.32.2.1"\} [1-9]/m)
  t.regex(metrics, /^haechi_gslb_target_up\{name="www.gslb.example.com",address="127.32.3.1"\} 0/m)
})
