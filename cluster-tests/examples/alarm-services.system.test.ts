/** A real cluster with real traffic raises the error-rate alarm, and keeps it in the history. */
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import { parse } from 'yaml'
import { destinationPlans } from '../../node/operations/alarms/plans.ts'
import { noticeOf, sender, way } from '../../node/operations/alarms/testing/notices.ts'
import { httpReceiver } from '../../node/operations/alarms/testing/receivers.ts'
import type { AlarmHistoryView, AlarmsView, ConfigView } from '../../node/api/contract/types.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { fetchOnce, until } from '../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { freePort } from '../../testing/ports.ts'

function example(): ConfigurationDocument {
  const read = validateDocument(
    parse(readFileSync(join(import.meta.dirname, '../../docs/examples', 'alarm-services.yaml'), 'utf8')),
  )
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  return read.document
}

test('each destination gets its format', async (t) => {
  const hook = await httpReceiver()
  t.teardown(() => hook.close())
  const alarms = example().alarms!
  const webhooks = alarms.webhooks.map((one) => ({ ...one, url: `http://127.0.0.1:${hook.port}/` }))
  for (const { deliver } of destinationPlans({ ...alarms, webhooks }, (secret) => secret))
    t.true((await deliver([noticeOf()], sender, way)).ok)
  const marks = ['"blocks"', '"AdaptiveCard"', '"cardsV2"', '"labels"', `"routing_key":"${webhooks[4]!.routingKey}"`]
  t.deepEqual(
    hook.got.map(({ body }) => marks.findIndex((mark) => body.includes(mark))),
    [0, 1, 2, 3, 4],
  )
})

test('500 to half the traffic raises one alarm that names the pool, and the history survives a power failure', async (t) => {
  let requests = 0
  const member = createServer(({ url }, response) =>
    response.writeHead(url === '/page' && requests++ % 2 === 0 ? 500 : 200).end(),
  )
  await once(member.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void member.close().closeAllConnections())
  const cluster = new LoopbackCluster('127.13.27.1')
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const get = async <T>(id: string, path: string): Promise<T> => (await cluster.api(id, 'GET', path)).body as T

  // Without the destinations: tests send nothing to other machines.
  const { pools, listeners } = example()
  const port = await freePort()
  const document = {
    ...(await get<ConfigView>('node1', '/config')).document,
    pools: pools.map((pool) => ({
      ...pool,
      members: [{ ...pool.members[0], port: (member.address() as AddressInfo).port }],
    })),
    listeners: [{ ...listeners[0], port }],
  }
  const file = join(cluster.directory, 'document.json')
  writeFileSync(file, JSON.stringify(document))
  const applied = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  t.is(applied.code, 0, applied.output)

  const { leader } = await cluster.until('node1', 'a node leads', (status) => status.leader.startsWith('node'))
  const other = leader === 'node1' ? 'node2' : 'node1'
  const trafficAlarms = async () =>
    (await get<AlarmsView>(leader, '/alarms')).present.filter(({ condition }) => /^(pool|listener)-/.test(condition))
  const alarms = await until('an alarm', async () => {
    await Promise.all([1, 2, 3, 4].map(() => fetchOnce(`http://127.0.0.1:${port}/page`)))
    await sleep(75)
    const found = await trafficAlarms()
    return found.length > 0 && found
  })
  t.deepEqual(
    alarms.map(({ condition, object, severity }) => [condition, object, severity]),
    [['pool-errors', 'web', 'warning']],
  )
  t.regex(alarms[0]!.title, /^Pool web has a high error rate: [45]\d(\.\d)?%; one returns 500 to \d+ % of requests$/)

  const history = async (id: string) =>
    (await get<AlarmHistoryView>(id, '/alarms/history?condition=pool-errors')).entries
  const stored = join(cluster.directory, other, 'alarm-history.json')
  await until(
    'the follower has stored it',
    async () => existsSync(stored) && readFileSync(stored, 'utf8').includes('pool-errors'),
  )
  const before = await history(leader)
  t.is(before.length, 1)
  await Promise.all([cluster.kill(leader), cluster.kill(other)])
  await cluster.start(other)
  t.deepEqual(
    await until('the history is back', async () => (await history(other)).length > 0 && history(other)),
    before,
  )
  const listed = await cluster.haechi(other, 'alarms', 'history', 'pool-errors', 'web')
  t.regex(listed.output, /warning +pool-errors +Pool web has a high error rate/)
})
