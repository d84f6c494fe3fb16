/** A real cluster in a Consul mesh, with ACLs that deny by default and Consul's own sidecar. */
import { execFile } from 'node:child_process'
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { promisify } from 'node:util'
import type { ExecutionContext } from 'ava'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import type { MeshView } from '../../node/features/consul/api-schemas.ts'
import type { Explanation } from '../../node/features/explain/service/views.ts'
import { untilWith } from '../../testing/until.ts'
import { DevCluster, fetchOnce, freeBasePort } from '../e2e/dev-cluster.ts'
import { edgeToken, startMesh, type Mesh } from './consul-mesh.ts'
import { consulProgram, readToken } from './consul.ts'
import { testWith } from './programs.ts'

const until = untilWith({ everyMs: 200, retriesErrors: true, timeoutMs: 120_000 })
const nodes = ['node1', 'node2']
const [webAddress, nativeAddress] = ['127.19.50.11', '127.19.50.12']

/** The agent has one certificate for each service and token. */
const leafOf = (mesh: Mesh, service: string, token?: string) =>
  mesh.call<{ CertPEM: string; PrivateKeyPEM: string }>('GET', `/agent/connect/ca/leaf/${service}`, undefined, token)

/**
 * A Connect-native service that responds with its client's serial number. Like Envoy, and unlike the built-in proxy,
 * it accepts connections without its agent. It keeps its first certificate and root.
 */
async function startNativeService(t: ExecutionContext, mesh: Mesh): Promise<void> {
  const { CertPEM: cert, PrivateKeyPEM: key } = await leafOf(mesh, 'native')
  const { Roots } = await mesh.call<{ Roots: { RootCert: string }[] }>('GET', '/connect/ca/roots')
  const server = createServer({ cert, key, ca: Roots[0]!.RootCert, requestCert: true }, ({ socket }, response) =>
    response.end((socket as TLSSocket).getPeerCertificate().serialNumber),
  )
  await once(server.listen(9443, nativeAddress), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  await mesh.register('native', { Name: 'native', Address: nativeAddress, Port: 9443, Connect: { Native: true } })
}

function poolOf(name: string, service: string, more: object = {}) {
  const discover = [{ name: 'mesh', type: 'consul', connection: 'main', service, connect: true }]
  return { name, members: [], discover, connectTimeout: '30s', healthCheck: { type: 'none' }, ...more }
}

const pools = [
  poolOf('pooled', 'web'),
  // Every request makes a full handshake, so that no pooled connection hides a wrong certificate.
  poolOf('fresh', 'web', { connectionReuse: 'never', tls: { sessionReuse: false } }),
  poolOf('native', 'native', { connectionReuse: 'never' }),
  poolOf('billing', 'billing', { tls: { verify: false } }),
]

testWith(consulProgram)(
  'a cluster verifies sidecars, obeys intentions, and serves through a root rotation, a failover and an outage',
  async (t) => {
    t.timeout(400_000)
    const cluster = new DevCluster({ vip: '127.19.50.1:18050', basePort: await freeBasePort() })
    t.teardown(() => cluster.destroy())
    const mesh = await startMesh(t, '127.19.50.5')
    await mesh.startService('web', webAddress)
    await startNativeService(t, mesh)
    // The catalog says that the sidecar of web belongs to billing.
    const Proxy = { DestinationServiceName: 'billing' }
    await mesh.register('wrong', {
      Name: 'billing-proxy',
      Kind: 'connect-proxy',
      Address: webAddress,
      Port: 9443,
      Proxy,
    })
    await cluster.ready()

    const dataOf = (node: string): string => join(cluster.directory, node)
    const read = <Body>(path: string, node = 'node1'): Promise<Body> =>
      until(`${node} responds to ${path}`, async () => {
        const { status, body } = await cluster.api<Body>(node, 'GET', path)
        return status === 200 && body
      })
    const onAllNodes = (what: string, holds: (view: MeshView) => boolean) =>
      Promise.all(
        nodes.map((node) =>
          until(`${what} on ${node}`, async () => {
            const [view] = await read<MeshView[]>('/consul/connect', node)
            if (view === undefined || !holds(view)) throw new Error(JSON.stringify(view))
            return view
          }),
        ),
      )
    const get = (host: string) => fetchOnce(cluster.vipUrl, { headers: { host }, timeoutMs: 30_000 })
    const responds = (host: string, status: number) =>
      until(`${host} responds with ${status}`, async () => {
        const response = await get(host)
        if (response.status !== status) throw new Error(`${response.status} ${response.body}`)
        return response.body
      })
    const explained = (host: string, status: number) =>
      until(`the ${status} of ${host} is explained`, async () => {
        const id = /Reference: (\w[\w-]*)/.exec(await responds(host, status))![1]!
        return (await read<Explanation>(`/refusals/${id}`)).record ?? false
      })
    const configure = (token: string): Promise<number> =>
      until('the configuration is applied', async () => {
        const { document, revision } = await read<ConfigView>('/config')
        const routes = pools.map(({ name }) => ({ name, hosts: [name], pool: name }))
        const listeners = [{ name: 'front', vip: document.vips[0]!.name, port: 18050, routes }]
        const discovery = { consul: [{ name: 'main', url: mesh.url, token, identity: 'edge' }] }
        // With a long lease, a loaded machine rarely causes a failover of its own.
        const next = { ...document, failover: { timing: 'wan' }, discovery, pools, listeners }
        const { status, body } = await cluster.api<ConfigView>('node1', 'PUT', '/config', next, {
          'if-match': `"${revision}"`,
        })
        if (status !== 200) throw new Error(JSON.stringify(body))
        return body.revision
      })

    // Without the permission there is no certificate and no member.
    await configure(readToken)
    await onAllNodes('the permission is named', ({ sources }) =>
      sources[0]!.detail.includes('needs service:write on "edge"'),
    )
    t.regex((await explained('pooled', 503)).detail, /needs service:write/)

    const revision = await configure(edgeToken)
    await onAllNodes('the default denies', ({ sources }) => sources.every(({ state }) => state === 'denied'))
    t.regex((await explained('pooled', 503)).detail, /no Consul intention allows connections from edge to web/)

    // A verified request, and a sidecar with the certificate of another service.
    await mesh.setIntention('*', 'allow')
    const [joined] = await onAllNodes('all are allowed', ({ sources }) => sources.every(({ state }) => state === 'ok'))
    const first = joined!.certificate!
    t.regex(first.spiffeId, /^spiffe:\/\/[\w-]+\.consul\/ns\/default\/dc\/dc1\/svc\/edge$/)
    t.is(await responds('pooled', 200), `${webAddress}:9001`)
    t.is(await responds('native', 200), first.serialNumber)
    t.regex((await explained('billing', 502)).attempts[0]!.detail, /id is \S+\/svc\/web, expected \S+\/svc\/billing/)

    // An intention denies, although the sidecar would keep serving the pooled connection.
    await mesh.setIntention('web', 'deny')
    const detail = 'a Consul intention denies connections from edge to web'
    await onAllNodes('web is denied', ({ sources }) => sources[0]!.detail === detail)
    t.like(await explained('pooled', 503), { detail, setting: 'pools/pooled/discover/mesh' })
    await responds('native', 200)
    const cli = [join(import.meta.dirname, '../../node/cli/main.ts'), 'consul', 'status', '--dir', dataOf('node1')]
    t.regex((await promisify(execFile)(process.execPath, cli)).stdout, /pooled\/mesh +web +denied +a Consul intention/)
    const metrics = await fetchOnce('http://localhost/metrics', {
      socketPath: join(dataOf('node2'), 'api.sock'),
      timeoutMs: 30_000,
    })
    t.regex(metrics.body, /^haechi_consul_connect_denied\{pool="pooled",source="mesh"\} 1$/m)
    await mesh.setIntention('web', 'allow')
    await onAllNodes('web is allowed', ({ sources }) => sources.every(({ state }) => state === 'ok'))
    const hosts = ['pooled', 'fresh', 'native']
    for (const host of hosts) await responds(host, 200)

    // A root rotation and a failover under load.
    const results: { readonly outcome: number | string; readonly startMs: number; readonly endMs: number }[] = []
    const load = new AbortController()
    t.teardown(() => load.abort())
    const clients = hosts.map(async (host) => {
      while (!load.signal.aborted) {
        const startMs = Date.now()
        const outcome = await get(host).then(({ status }) => status, String)
        results.push({ outcome, startMs, endMs: Date.now() })
        await sleep(150)
      }
    })
    const moreRequests = (count = results.length + 30) => until('more requests', async () => results.length >= count)
    const webBefore = (await leafOf(mesh, 'web')).CertPEM
    const PrivateKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
      type: 'sec1',
      format: 'pem',
    })
    await mesh.put('/connect/ca/configuration', {
      Provider: 'consul',
      Config: { PrivateKey, LeafCertTTL: '72h', IntermediateCertTTL: '8760h' },
    })
    await onAllNodes('both roots are trusted', ({ certificate }) => certificate?.roots === 2)
    await moreRequests()

    // Consul spreads the new certificates over 30 s, so the new leader usually has to finish the rotation.
    const heldVip = (node: string, afterEpochMs: number) =>
      until('a node has taken the VIP', async () => {
        const vip = (await read<ClusterOverview>('/status', node)).vips[0]!
        return vip.sinceEpochMs > afterEpochMs && vip
      })
    const failoverMs = Date.now()
    const before = await heldVip('node1', 0)
    const survivor = nodes.find((node) => node !== before.holder)!
    for (const pid of [cluster.pid(before.holder), cluster.childPid(before.holder)]) process.kill(pid, 'SIGKILL')
    await heldVip(survivor, failoverMs)
    await responds('fresh', 200)
    const movedMs = Date.now()
    await until('Haechi and the sidecar have new certificates', async () => {
      return (await leafOf(mesh, 'web')).CertPEM !== webBefore && (await responds('native', 200)) !== first.serialNumber
    })
    await moreRequests()
    load.abort()
    await Promise.all(clients)
    const after = await heldVip(survivor, failoverMs)
    const failed = results.filter(({ outcome }) => outcome !== 200)
    t.deepEqual(
      failed.filter(({ outcome }) => typeof outcome === 'number'),
      [],
    )
    // A machine that stalls for longer than the lease causes another failover, which the VIP's start time shows.
    const settledMs = Math.max(movedMs, after.sinceEpochMs)
    t.deepEqual(
      failed.filter(
        ({ startMs, endMs }) => (startMs > before.sinceEpochMs && endMs < failoverMs) || startMs > settledMs,
      ),
      [],
    )
    t.is((await read<ConfigView>('/config', survivor)).revision, revision)
    t.log(`${results.length} requests, of which ${failed.length} failed in the failover`)

    // Traffic continues while Consul is down, also after both data planes have restarted.
    const own = await leafOf(mesh, 'edge', edgeToken)
    const { serialNumber } = new X509Certificate(own.CertPEM)
    await onAllNodes('the new certificate is stored', ({ certificate }) => certificate?.serialNumber === serialNumber)
    await mesh.stop()
    await onAllNodes('the outage is shown', ({ sources }) => sources.every(({ state }) => state === 'failing'))
    const served = { status: 200, body: serialNumber }
    t.like(await until('the VIP responds', () => get('native')), served)
    for (const node of nodes) process.kill(cluster.childPid(node), 'SIGKILL')
    t.like(await until('a restarted data plane responds', () => get('native')), served)

    const keys = [
      own.PrivateKeyPEM,
      String(createPrivateKey(own.PrivateKeyPEM).export({ type: 'pkcs8', format: 'pem' })),
    ]
    const secrets = [edgeToken, ...keys.map((pem) => pem.split('\n')[1]!)]
    const responses = await Promise.all(
      ['/consul/connect', '/status', '/config', '/certificates'].map((path) => read(path)),
    )
    await cluster.stopAll()
    const files = readdirSync(cluster.directory, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())
    const texts = [
      cluster.wholeLog,
      JSON.stringify(responses),
      ...files.map((one) => readFileSync(join(one.parentPath, one.name))),
    ]
    t.false(texts.some((text) => secrets.some((secret) => text.includes(secret))))
  },
)
