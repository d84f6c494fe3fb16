/** Connection limits on a lab cluster whose old holder keeps connections after a pause. Needs root. */
import { setTimeout as delay } from 'node:timers/promises'
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { whyNoHttp3 } from '../interop/http3/prerequisites.ts'
import { seedDocument } from '../lab/cluster.ts'
import { waitFor } from '../lab/wait.ts'
import { startSite, timeoutMs } from './waiting-site.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft', 'curl') || whyNoHttp3())
const [databasePort, guardedPort] = [5432, 5433]

onLab('limits count a paused holder and its kept connections, but not a dead one', async (t) => {
  const { lab } = await startSite(t, { failover: { pauseTolerance: '8s' } })
  const base = seedDocument(lab) as { pools: { members: object[] }[] }
  const members = [{ ...base.pools[0]!.members[0], maxConnections: 3 }]
  const pools = [...base.pools, { name: 'database', members, queue: { timeout: '2m' }, serverIdleTimeout: '10m' }]
  const listeners = [
    { name: 'database', vip: 'front', port: databasePort, protocol: 'tcp', pool: 'database' },
    { name: 'guarded', vip: 'front', port: guardedPort, protocol: 'tcp', pool: 'web', maxConnectionsPerSource: 3 },
  ]
  await lab.cluster.apply({ ...base, failover: { pauseTolerance: '8s' }, pools, listeners }, lab.node('node1'))
  const { holder } = await lab.waitHealthy(timeoutMs)
  const [old, next] = [lab.node(holder), lab.node(holder === 'node1' ? 'node2' : 'node1')]

  const open = (port: number) => {
    const child = lab.host('client').spawn(['curl', '-sN', `http://${lab.plan.vip}:${port}/wait`])
    const client = { state: 'waiting', close: () => child.kill() }
    child.stdout!.once('data', () => (client.state = 'served'))
    child.on('close', () => (client.state = 'closed'))
    return client
  }
  const reach = (clients: readonly { readonly state: string }[], ...states: string[]) => {
    const now = (): string => String(clients.map(({ state }) => state).sort())
    return waitFor(states.join(), () => now() === states.join() || now(), { timeoutMs })
  }
  const openTwo = (port: number) => [open(port), open(port)]

  const kept = [...openTwo(databasePort), ...openTwo(guardedPort)]
  await reach(kept, 'served', 'served', 'served', 'served')
  await delay(500)
  old.freezeTree()
  await old.host.cutFrom(lab.hosts().flatMap(({ name }) => (name === old.name ? [] : name)))
  await delay(1000)
  const [database, guarded] = [openTwo(databasePort), openTwo(guardedPort)]
  await reach(guarded, 'closed', 'served')
  await reach(database, 'served', 'waiting')
  await old.host.heal()
  old.thaw()
  await lab.waitHealthy(timeoutMs)
  await delay(9000)
  t.deepEqual(
    [...kept, ...database].filter(({ state }) => state !== 'served').map(({ state }) => state),
    ['waiting'],
    next.logTail(30),
  )

  kept[0]!.close()
  await reach(database, 'served', 'served')
  const last = open(databasePort)
  await delay(1000)
  t.is(last.state, 'waiting')

  await old.linkDown()
  old.kill9Tree()
  await reach([last], 'served')
  await reach(openTwo(guardedPort), 'served', 'served')
})
