/** Self-registration in a real cluster: by the command line and by curl, with an expiry and a failover. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import type { RegistrationsView } from '../../node/api/contract/schemas/registrations.ts'
import type { ApiTokenMade, ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from '../e2e/dev-cluster.ts'
import { startProgram, testWith } from '../interop/programs.ts'
import { startWebServer } from '../interop/web-server.ts'

const root = join(import.meta.dirname, '../..')
const example = (file: string): string => join(root, 'docs/examples', file)

testWith('curl')('registration: servers join, expire, outlast a failover and leave', async (t) => {
  t.timeout(180_000)
  const cluster = new DevCluster({ vip: '127.19.10.1:8080', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  const [byCli, byCurl, once] = ['127.19.10.11', '127.19.10.12', '127.19.10.13'] as const
  for (const address of [byCli, byCurl, once]) await startWebServer(t, address, 9001)
  await cluster.ready()
  const write = <T>(method: string, path: string, body: unknown): Promise<T> =>
    until(`${method} ${path}`, async () => {
      const { revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
      const response = await cluster.api<T>('node1', method, path, body, { 'if-match': `"${revision}"` })
      if (response.status >= 300) throw new Error(JSON.stringify(response.body))
      return response.body
    })
  const status = async (node: string) => (await cluster.api<ClusterOverview>(node, 'GET', '/status')).body
  const registrations = async (node: string) =>
    (await cluster.api<RegistrationsView>(node, 'GET', '/pools/web/registrations')).body.registrations
  const hasMembers = (node: string, ...addresses: string[]) =>
    until(`${node} has ${addresses.join()}`, async () => {
      const names = (await status(node)).pools[0]!.members.map(({ name }) => name)
      return names.toSorted().join() === addresses.map((address) => `vms@${address}:9001`).join()
    })

  await write('PUT', '/config', parse(readFileSync(example('registration.yaml'), 'utf8')))
  const { token, id } = await write<ApiTokenMade>('POST', '/tokens', { name: 'vms', pool: 'web', user: 'admin' })
  await until('node2 knows the token', async () =>
    JSON.stringify((await cluster.api('node2', 'GET', '/tokens')).body).includes(id),
  )
  // Nothing listens on the first one.
  const urls = [`http://127.19.10.2:${cluster.basePort + 1}`, cluster.consoleUrl(1), cluster.consoleUrl(2)]
  const env = { PATH: process.env['PATH'], HOME: cluster.directory, HAECHI_TOKEN: token }
  const words = `member register web --id cli --address ${byCli} --port 9001 --ttl 15s --keep-alive`.split(' ')
  const nodes = ['--server', urls[0]!, '--fallback', ...urls.slice(1)]
  const cli = startProgram(t, process.execPath, [join(root, 'node/cli/main.ts'), ...words, ...nodes], { env })
  const curl = startProgram(t, 'sh', [example('register.sh')], {
    env: { ...env, HAECHI_NODES: urls.join(' '), POOL: 'web', PORT: '9001', ID: 'curl', ADDRESS: byCurl },
  })
  for (const address of [byCli, byCurl])
    await until(`${address} serves`, async () => (await fetchOnce(cluster.vipUrl)).body === `${address}:9001`)

  await write('PUT', '/pools/web/registrations/once', { address: once, port: 9001, ttl: '1s' })
  await until('the registration has expired', async () => (await registrations('node1')).length === 2)
  for (const node of ['node1', 'node2']) await hasMembers(node, byCli, byCurl)

  const leader = await until('a node leads', async () => /^node.*/.exec((await status('node1')).leader)?.[0])
  const other = leader === 'node1' ? 'node2' : 'node1'
  process.kill(cluster.pid(leader), 'SIGKILL')
  const killedEpochMs = Date.now()
  await until('a renewal is stored after the failover', async () => {
    const list = await registrations(other)
    t.is(list.length, 2)
    return list.some(({ renewedEpochMs }) => renewedEpochMs > killedEpochMs)
  })
  await hasMembers(other, byCli, byCurl)

  await cli.stop()
  t.is(cli.process.exitCode, 0, cli.output())
  await hasMembers(other, byCurl)
  await curl.stop()
  t.is(curl.process.exitCode, 0, curl.output())
  await hasMembers(other)
})
