/**
 * A real database goes through a real cluster: to a node that was down, through a restart, and into another cluster.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const database = fileURLToPath(
  import.meta.resolve('@ip-location-db/geo-whois-asn-country-mmdb/geo-whois-asn-country.mmdb'),
)

test('an uploaded database reaches every node, and a backup brings it to another cluster', async (t) => {
  t.timeout(300_000)
  let cluster = new LoopbackCluster('127.29.6.3')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const succeeds = (id: string, ...args: string[]): Promise<unknown> =>
    until(args.join(' '), async () => {
      const { code, output } = await cluster.haechi(id, ...args)
      t.log(output.trim())
      return code === 0
    })
  const findsKorea = (id: string): Promise<unknown> =>
    until(`${id} has the database`, async () => {
      const response = await cluster.api(id, 'GET', '/geo/lookup?address=168.126.63.1').catch(() => undefined)
      return (response?.body as { country?: string } | undefined)?.country === 'KR'
    })

  await succeeds('node2', 'files', 'put', 'countries', database)
  await cluster.stop('node2')
  await succeeds('node1', 'files', 'put', 'second', database)
  const file = join(cluster.directory, 'config.json')
  writeFileSync(file, JSON.stringify({ haechi: 1, geoDatabases: { country: 'second' } }))
  await succeeds('node1', 'config', 'apply', '-f', file, '--yes', '--accept-effect', 'all')
  await cluster.start('node2')
  await findsKorea('node2')
  t.regex((await cluster.haechi('node2', 'geo', 'lookup', '168.126.63.1')).output, /^Country: KR$/m)
  t.regex((await cluster.haechi('node2', 'files', 'list')).output, /^second +country .*\/geoDatabases\/country$/m)
  t.regex((await cluster.haechi('node1', 'files', 'remove', 'second')).output, /is used by \/geoDatabases\/country/)

  const first = cluster
  t.teardown(() => first.destroy())
  const [backup, passphrase] = [join(first.directory, 'backup'), join(first.directory, 'passphrase')]
  writeFileSync(passphrase, 'correct horse battery')
  await succeeds('node1', 'backup', backup, '--passphrase-file', passphrase)
  await Promise.all(['node1', 'node2', 'witness'].map((id) => first.stop(id)))
  cluster = new LoopbackCluster('127.29.6.4', ['node1'])
  await cluster.create()
  await succeeds('node1', 'restore', backup, '--passphrase-file', passphrase, '--yes')
  await findsKorea('node1')
})
