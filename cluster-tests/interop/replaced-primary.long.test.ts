/** A replaced Redis primary in a lab cluster, through a failover and a restart of all nodes. Needs root. */
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import test from 'ava'
import type { ActiveMemberView } from '../../node/features/writer/api-schemas.ts'
import { untilWith } from '../../testing/until.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import type { LabNode } from '../lab/cluster.ts'
import { createLab, openLab } from '../lab/lab.ts'

const until = untilWith({ timeoutMs: 90_000, everyMs: 300, retriesErrors: true })
const impossible = await whyNoHosts('nft', 'redis-server', 'redis-cli')
const [a, b] = ['backend1', 'backend2'] as const

const viewOf = async (node: LabNode): Promise<ActiveMemberView> =>
  (await node.get<ActiveMemberView[]>('/active-members'))[0]!

skipIf(test, impossible)('bug: a replaced primary stays out until an operator names it', async (t) => {
  const name = `rp${process.pid}`
  t.timeout(500_000)
  t.teardown(() => openLab({ name }).destroy())
  const lab = await createLab({ name })
  const addressOf = (server: string): string => lab.host(server).address
  const redis = async (address: string, ...command: string[]): Promise<string> =>
    (await lab.host('client').exec(['timeout', '5', 'redis-cli', '-h', address, ...command])).stdout.trim()
  const servers = new Map<string, ChildProcess>()
  const start = async (server: string, ...more: string[]): Promise<void> => {
    const files = ['--dir', lab.directory, '--dbfilename', `${server}.rdb`, '--repl-diskless-sync-delay', '0']
    const command = ['redis-server', '--protected-mode', 'no', ...files, ...more]
    servers.set(server, lab.host(server).spawn(command, { daemon: `redis-${server}` }))
    await until(`${server} is ready`, async () => (await redis(addressOf(server), 'PING')) === 'PONG')
  }
  const stop = (server: string) => {
    servers.get(server)!.kill()
    return once(servers.get(server)!, 'exit')
  }
  const untilBalance = (value: string, address = lab.plan.vip) =>
    until(`${address} has ${value}`, async () => (await redis(address, 'GET', 'balance')) === value)
  const untilView = (node: LabNode, state: string, member: string, replaced: string) =>
    until(`${node.name}: ${member} is ${state}, and ${replaced} is replaced`, async () => {
      const view = await viewOf(node)
      return view.state === state && view.member === member && view.replaced.join() === replaced
    })

  await start(a)
  await redis(addressOf(a), 'SET', 'balance', '100')
  await start(b, '--replicaof', addressOf(a), '6379')
  const members = [a, b].map((server) => ({ name: server, address: addressOf(server), port: 6379 }))
  const healthCheck = { type: 'redis', role: 'primary', interval: '300ms', timeout: '5s' }
  const voters = ['node1', 'node2', 'witness'].map((id) => lab.node(id))
  for (const node of voters) node.usesRunnerCache = true
  const documentWith = (check: object): object => ({
    vips: [{ name: 'front', address: lab.plan.vip, prefixLength: 24 }],
    pools: [{ name: 'db', balance: 'single-active', members, healthCheck: check }],
    listeners: [{ name: 'db', vip: 'front', port: 6379, protocol: 'tcp', pool: 'db' }],
  })
  // The lab waits until all members are up, which a replica is only without `role`.
  await lab.startCluster({ document: documentWith({}) })
  const holder = lab.node((await lab.waitHealthy(90_000)).holder)
  const standby = lab.node(holder.name === 'node1' ? 'node2' : 'node1')
  await lab.cluster.apply(documentWith(healthCheck), holder)
  for (const node of [holder, standby])
    await until('the replica is known', async () => (await viewOf(node)).standbys.length === 0)
  await untilBalance('100')
  await untilBalance('100', addressOf(b))
  await stop(a)
  await redis(addressOf(b), 'REPLICAOF', 'NO', 'ONE')
  await until('a write succeeds', async () => (await redis(lab.plan.vip, 'SET', 'balance', '250')) === 'OK')
  await until('the promotion is logged', () =>
    voters.some((node) => node.logTail(200).includes('has replaced the primary')),
  )
  await start(a)
  await untilView(standby, 'active', b, a)
  await until('the alarm is raised', async () =>
    JSON.stringify(await holder.get('/alarms')).includes('several-primaries'),
  )

  await holder.stop()
  await stop(b)
  await untilView(standby, 'down', b, a)
  await standby.stop()
  await Promise.all([holder.start(), standby.start()])
  for (const node of [holder, standby]) await untilView(node, 'down', b, a)
  await start(b)
  await untilBalance('250')

  t.is((await standby.api('PUT', '/pools/db/active-member', { member: a })).status, 200)
  await untilBalance('100')
  await untilView(holder, 'active', a, b)
})
