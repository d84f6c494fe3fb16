/**
 * The Consul source against a real agent, alone and in a real cluster. HAECHI_FULL_ACCEPTANCE=1 also checks that a
 * change is active within 1 s, and stops Consul for a whole minute.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AlarmsView, ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import { makeCertificate } from '../../node/certificates/testing/chain.ts'
import type { DiscoverySource } from '../../node/config/schema/discovery.ts'
import { watchConsul } from '../../node/features/consul/service/consul.ts'
import type { SourceEndpoint } from '../../node/discovery/source/source.ts'
import type { Server } from '../../node/http-client/request.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from '../e2e/dev-cluster.ts'
import { consulProgram, powerlessToken, readToken, startConsul } from './consul.ts'
import { scratchDirectory, testWith } from './programs.ts'
import { startWebServer } from './web-server.ts'
import { freePort } from '../../testing/ports.ts'

const isFull = process.env['HAECHI_FULL_ACCEPTANCE'] === '1'
const test = testWith(consulProgram)

test('the source follows tags, health, weights and maintenance, over TLS and with ACLs', async (t) => {
  const host = '127.19.8.5'
  const authority = await makeCertificate('Consul CA', { ca: true })
  const leaf = await makeCertificate('consul', { issuer: authority, names: [host] })
  const [certificateFile, keyFile] = ['cert.pem', 'key.pem'].map((name) => join(scratchDirectory(t), name))
  writeFileSync(certificateFile!, leaf.pem)
  writeFileSync(keyFile!, leaf.key.export({ type: 'pkcs8', format: 'pem' }))
  const tls = ['ports { https = 8501 }', `cert_file = "${certificateFile}"`, `key_file = "${keyFile}"`]
  const consul = await startConsul(t, host, tls)
  const stopped = new AbortController()
  t.teardown(() => stopped.abort())
  /** Starts a source. Returns a function that waits until its last report or failure matches. */
  const watch = (settings: Partial<DiscoverySource>, server: Partial<Server> = {}, datacenter = 'dc1') => {
    let last = 'nothing yet'
    const url = `https://${host}:8501`
    watchConsul({
      pool: 'web',
      settings: { name: 'app', type: 'consul', service: 'web', weight: 1, state: 'enabled', ...settings },
      connection: { name: 'main', url, datacenter },
      server: { url, token: readToken, ca: authority.pem, ...server },
      signal: stopped.signal,
      log: () => undefined,
      fail: ({ text }) => (last = text),
      report: (endpoints, problem) => {
        const texts = (endpoints as SourceEndpoint[]).map(
          ({ address, port, weight, draining }) => `${address}:${port} ${draining === true ? 'draining' : weight}`,
        )
        last = [...texts.toSorted(), ...(problem === undefined ? [] : [problem.text])].join(', ')
      },
    }).catch(({ message }: Error) => (last = message))
    return async (wanted: string | RegExp): Promise<void> => {
      const matches = async () => (typeof wanted === 'string' ? last === wanted : wanted.test(last))
      t.true(await until('the report', matches).catch(() => false), `expected ${wanted}, got ${last}`)
    }
  }

  const Check = { TTL: '1h', Status: 'passing' }
  await consul.register('a', { Port: 81, Tags: ['v2', 'blue'], Weights: { Passing: 10, Warning: 3 }, Check })
  await consul.register('b', { Address: '127.19.8.12', Port: 82, Tags: ['v2'] })
  const [standard, passing, any] = [watch({}), watch({ health: 'passing' }), watch({ health: 'any' })]
  const b = '127.19.8.12:82 1'
  await standard(`${b}, ${host}:81 10`)
  await watch({ tags: ['v2', 'blue'], catalogWeights: false })(`${host}:81 1`)
  await watch({}, { token: powerlessToken })('')
  await watch({}, { token: 'unknown' })(/status 403: ACL not found/)
  await watch({}, { ca: undefined })(/failed: .*certificate/)
  await watch({}, {}, 'elsewhere')(/status 500: No path to datacenter/)

  await consul.put('/agent/check/warn/service:a')
  await standard(`${b}, ${host}:81 3`)
  await passing(b)
  await consul.put('/agent/check/fail/service:a')
  await standard(b)
  await any(`${b}, ${host}:81 3`)
  await consul.put('/agent/service/maintenance/a?enable=true')
  await any(`${b}, ${host}:81 draining`)
  await consul.register('c', { Address: 'app.internal', Port: 83 })
  await any(/:82 1, .*instance agent\/c is not used: its address "app.internal" is not an IP address/)
  await consul.put('/agent/maintenance?enable=true')
  await standard(`127.19.8.12:82 draining, ${host}:81 draining`)
})

test('a cluster follows Consul without a failed request, and keeps its members while Consul is down', async (t) => {
  t.timeout(240_000)
  const cluster = new DevCluster({ vip: '127.19.8.1:18098', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  let consul = await startConsul(t, '127.19.8.6')
  const port = await freePort()
  const addresses = [21, 22, 23, 24].map((last) => `127.19.8.${last}`)
  const [first, second] = [addresses.slice(0, 2), addresses.slice(2)]
  for (const address of addresses) await startWebServer(t, address, port)
  const register = (address: string) => consul.register(address, { Address: address, Port: port })
  await cluster.ready()

  const nodes = ['node1', 'node2']
  const status = async (node: string) => (await cluster.api<ClusterOverview>(node, 'GET', '/status')).body
  /** By the node's own data plane and health checks. */
  const upOn = async (node: string): Promise<string> => {
    const socketPath = join(cluster.directory, node, 'api.sock')
    const { body } = await fetchOnce('http://localhost/metrics', { socketPath })
    const up = body.matchAll(/^haechi_member_health\{pool="web",member="app@(.*):\d+",state="up"\} 1$/gm)
    return [...up]
      .map(([, address]) => address!)
      .toSorted()
      .join()
  }
  const allHave = (wanted: readonly string[]) =>
    Promise.all(
      nodes.map((node) => until(`${node} has ${wanted.join()}`, async () => (await upOn(node)) === wanted.join())),
    )
  const allAre = (state: string) =>
    Promise.all(
      nodes.map((node) =>
        until(
          `the source is ${state} on ${node}`,
          async () => (await status(node)).pools[0]!.discovery?.[0]?.state === state,
        ),
      ),
    )
  const configure = (token: string): Promise<number> =>
    until('the configuration is applied', async () => {
      const { document, revision } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
      const next = {
        ...document,
        discovery: { consul: [{ name: 'main', url: consul.url, token }], emptyGrace: '10m' },
        pools: [
          { name: 'web', members: [], discover: [{ name: 'app', type: 'consul', connection: 'main', service: 'web' }] },
        ],
        listeners: [{ name: 'front', vip: document.vips[0]!.name, port: 18098, pool: 'web' }],
      }
      const response = await cluster.api<{ revision: number }>('node1', 'PUT', '/config', next, {
        'if-match': `"${revision}"`,
      })
      if (response.status !== 200) throw new Error(JSON.stringify(response.body))
      return response.body.revision
    })

  await register(first[0]!)
  const revision = await configure(readToken)
  await allHave(first.slice(0, 1))
  const startMs = performance.now()
  await register(first[1]!)
  await allHave(first)
  const activeMs = performance.now() - startMs
  t.log(`a new instance was up on all nodes after ${Math.round(activeMs)} ms`)
  if (isFull) t.true(activeMs < 1000)

  await until('the VIP serves', async () => (await fetchOnce(cluster.vipUrl)).status === 200)
  const responses: string[] = []
  const loaded = new AbortController()
  t.teardown(() => loaded.abort())
  const clients = Array.from({ length: 4 }, async () => {
    while (!loaded.signal.aborted) {
      const text = await fetchOnce(cluster.vipUrl, { timeoutMs: 30_000 }).then(
        ({ status: code, body }) => `${code} ${body}`,
        String,
      )
      responses.push(text)
      await sleep(5)
    }
  })
  const served = (wanted: readonly string[]) =>
    until(`${wanted.join()} serve`, async () => wanted.every((one) => responses.includes(`200 ${one}:${port}`)))
  await served(first)
  for (const address of second) await register(address)
  for (const address of first) await consul.put(`/agent/service/deregister/${address}`)
  await allHave(second)
  await served(second)
  loaded.abort()
  await Promise.all(clients)
  t.deepEqual(
    responses.filter((text) => !text.startsWith('200 ')),
    [],
  )
  t.log(`${responses.length} requests while every member was replaced`)

  for (let count = 0; count < 30; count++)
    await consul.register(second[0]!, { Address: second[0], Port: port, Tags: [`t${count}`] })
  const indexBefore = await consul.index()
  await consul.stop()
  await allAre('failing')
  await until('the alarm is raised', async () => {
    const { present } = (await cluster.api<AlarmsView>('node1', 'GET', '/alarms')).body
    return present.some(({ condition }) => condition === 'discovery-failing')
  })
  if (isFull) await sleep(60_000)
  for (const node of nodes) t.is(await upOn(node), second.join())

  // The development agent starts again with an empty catalog.
  consul = await startConsul(t, '127.19.8.6')
  await register(first[0]!)
  t.true((await consul.index()) < indexBefore)
  await allHave(first.slice(0, 1))
  await allAre('ok')
  t.is((await status('node1')).revision, revision)

  // The last instance leaves without the grace period when it fails its check, and when it deregisters.
  await consul.register(first[0]!, { Address: first[0], Port: port, Check: { TTL: '1h', Status: 'critical' } })
  await allHave([])
  await consul.put(`/agent/check/pass/service:${first[0]}`)
  await allHave(first.slice(0, 1))
  await consul.put(`/agent/service/deregister/${first[0]}`)
  await allHave([])
  await register(first[0]!)
  await allHave(first.slice(0, 1))

  await configure(powerlessToken)
  await allAre('failing')
  for (const node of nodes) t.is(await upOn(node), first[0]!)
})
