/**
 * 2,000 routes in 200 namespaces, with a lab cluster and a real kube-apiserver. Each change moves a route to another
 * Service, which is the slowest kind: it takes two revisions. `npm run bench -- reaction` applies the time limits.
 * `HAECHI_KUBE_CHANGES` sets another number of changes, and `STALL_PROBE_PROFILE` a folder for CPU profiles.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import type { ApiObject } from '../../node/features/kubernetes/service/model/objects.ts'
import { resources } from '../../node/features/kubernetes/service/model/resources.ts'
import { findProgram } from '../../testing/find-program.ts'
import { logTime } from '../../testing/logged-times.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { seedDocument, type LabNode } from '../lab/cluster.ts'
import { createLab, type Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import { mainThreadMs, stallsOf } from '../load/large-site/usage.ts'
import { kubePrograms, startKubeApiServer, type KubeApiServer } from './kube-apiserver.ts'
import type { LoadCounts } from './kube/host-load.ts'
import { gatewayObjects, largeCluster, namespaceObjects, routeObject, type RouteKind } from './kube/large-cluster.ts'
import { createAll, installGatewayCrds, pathOf, whyNoGatewayCrds, type Manifest } from './kube/manifests.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing', 'whole-machine')

const missing = kubePrograms.filter((program) => findProgram(program) === undefined)
const obstacle = missing.length > 0 ? `needs ${missing.join(', ')}` : await whyNoHosts('nft', 'ss', 'curl')
const changes = Number(process.env['HAECHI_KUBE_CHANGES'] ?? 200)
const profiles = process.env['STALL_PROBE_PROFILE'] ?? ''
const address = '10.77.0.110'
const patience = { timeoutMs: 300_000, everyMs: 1000 }

interface Site {
  readonly lab: Lab
  readonly kube: KubeApiServer
  readonly kind: RouteKind
}

async function createMany(
  kube: KubeApiServer,
  length: number,
  objectsOf: (index: number) => Manifest[],
): Promise<void> {
  const queue = Array.from({ length }).keys()
  const work = async (): Promise<void> => {
    for (const index of queue) await createAll(kube, ...objectsOf(index))
  }
  await Promise.all([work(), work(), work(), work()])
}

async function startClusterWithProbe(lab: Lab): Promise<void> {
  await lab.startCluster()
  const probe = JSON.stringify(join(import.meta.dirname, '../load/large-site/stall-probe.cjs'))
  for (const node of lab.cluster.serving()) {
    await node.stop()
    await node.start({
      // The runner's options select its bundle. Without it, both nodes would compile the whole product first.
      NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${probe}`,
      STALL_PROBE_DIRECTORY: lab.directory,
      STALL_PROBE_PROFILE: profiles,
    })
  }
  await lab.waitHealthy(120_000)
}

async function startSite(t: ExecutionContext, kind: RouteKind): Promise<Site> {
  const lab = await createLab({ name: `kubescale${process.pid}` })
  t.teardown(() => lab.destroy())
  const kube = await startKubeApiServer({ host: lab.host('client') })
  t.teardown(() => kube.close())
  await startClusterWithProbe(lab)
  await createAll(kube, readFileSync(join(import.meta.dirname, '../../docs/examples/kubernetes/rbac.yaml'), 'utf8'))
  const node = lab.node('node1')
  const ca = { kind: 'authority', certificates: kube.authority.pem }
  await waitFor(
    'the CA',
    async () => (await node.api('PUT', '/certificates/ca', ca)).status < 300 || 'refused',
    patience,
  )
  await createMany(kube, largeCluster.namespaces, (index) => namespaceObjects(lab, index))
  if (kind === 'HTTPRoute') {
    await installGatewayCrds(kube)
    await createAll(kube, ...gatewayObjects)
  }
  await createMany(kube, largeCluster.routes, (index) => [routeObject(kind, index, 'backend1')])
  const controller = { addressPool: [`${address}-10.77.0.119`] }
  const kubernetes = [{ name: 'prod', url: kube.url, token: kube.token, authority: 'ca', controller }]
  await lab.cluster.apply({ ...seedDocument(lab), discovery: { kubernetes } }, node)
  return { lab, kube, kind }
}

function hasCurrentStatus({ metadata, status = {} }: ApiObject): boolean {
  const text = JSON.stringify(status)
  const isObserved = text.includes(`"observedGeneration":${metadata.generation},`)
  return text.includes(`"ip":"${address}"`) || (isObserved && text.includes('"reason":"Accepted"'))
}

/** Waits until every object has its status. Returns their resource versions by name, which any write would change. */
function publishedVersions({ kube, kind }: Site): Promise<Map<string, string | undefined>> {
  const look = async () => {
    const objects: ApiObject[] = []
    for (const one of kind === 'Ingress' ? [kind] : ([kind, 'Gateway', 'GatewayClass'] as const)) {
      const { apiVersion, plural } = resources[one]
      objects.push(...(await kube.must<{ items: ApiObject[] }>('GET', `/apis/${apiVersion}/${plural}`)).items)
    }
    const pending = objects.find((object) => !hasCurrentStatus(object))
    if (pending !== undefined) return JSON.stringify([pending.metadata.name, pending.status])
    return new Map(objects.map(({ metadata }) => [metadata.name, metadata.resourceVersion]))
  }
  return waitFor('all statuses', look, { ...patience, everyMs: 5000 })
}

/** Moves routes one by one under load. Each time runs from the API server's response to the first new response. */
async function moveRoutes(
  { lab, kube, kind }: Site,
  indexes: readonly number[],
  pauseMs = 0,
): Promise<LoadCounts & { timesMs: number[] }> {
  const program = [process.execPath, join(import.meta.dirname, 'kube/host-load.ts'), address, `${largeCluster.routes}`]
  const client = lab.host('client').spawn(program)
  const lines = createInterface({ input: client.stdout! })[Symbol.asyncIterator]()
  const servedBy = async (index: number, backend: string): Promise<LoadCounts> => {
    client.stdin!.write(`${index} ${backend}\n`)
    return JSON.parse((await lines.next()).value as string) as LoadCounts
  }
  let counts = await servedBy(indexes[0]!, 'backend1')
  const timesMs: number[] = []
  for (const index of indexes) {
    await sleep(pauseMs)
    const route = routeObject(kind, index, 'backend2')
    await kube.must('PATCH', pathOf(route), route)
    const startMs = performance.now()
    counts = await servedBy(index, 'backend2')
    timesMs.push(Math.round(performance.now() - startMs))
  }
  client.stdin!.end()
  return { ...counts, timesMs: timesMs.toSorted((a, b) => a - b) }
}

async function checkFailover(t: ExecutionContext, site: Site, leader: LabNode, other: LabNode): Promise<void> {
  const vips = async () => (await other.get<ConfigView>('/config')).document.vips
  const [versions, addresses] = [await publishedVersions(site), await vips()]
  leader.kill9Tree()
  const leads = async () => (await other.get<ClusterOverview>('/status')).leader === other.name || 'no'
  await waitFor('the new leader', leads, patience)
  // Statuses are written oldest first, so once the newest route has its own again, all others have been checked.
  const last = routeObject(site.kind, largeCluster.routes - 1, 'backend1')
  const status = site.kind === 'Ingress' ? { loadBalancer: null } : { parents: [] }
  await site.kube.must('PATCH', `${pathOf(last)}/status`, { status })
  const written = [...(await publishedVersions(site))].filter(([name, version]) => versions.get(name) !== version)
  t.deepEqual(
    written.map(([name]) => name),
    [last.metadata.name],
  )
  t.deepEqual(await vips(), addresses)
  t.deepEqual((await moveRoutes(site, [largeCluster.routes - 1])).failures, [])
}

for (const kind of ['Ingress', 'HTTPRoute'] as const) {
  const labTest = skipIf(test.serial, obstacle || (kind === 'HTTPRoute' ? whyNoGatewayCrds() : ''))
  labTest(`${kind}: every change becomes active, no request fails, and a failover changes nothing`, async (t) => {
    t.timeout(1_200_000)
    const site = await startSite(t, kind)
    const { lab } = site
    await publishedVersions(site)
    const leader = lab.node((await lab.waitHealthy(120_000)).leader)
    const other = lab.cluster.serving().find(({ name }) => name !== leader.name)!
    const pid = leader.childPid()!
    const pids = [pid, other.childPid()!]
    if (profiles !== '') process.kill(pid, 'SIGUSR2')
    await leader.get('/status')
    const [startEpochMs, startCpuMs] = [Date.now(), mainThreadMs(pid)]
    const indexes = Array.from({ length: changes }, (_, at) => at * 9)
    const { timesMs, requests, failures } = await moveRoutes(site, indexes)
    const stalls = pids.flatMap((one) => stallsOf(lab.directory, one))
    const stallMs = Math.max(0, ...stalls.filter((one) => one.endEpochMs > startEpochMs).map(({ cpuMs }) => cpuMs))
    t.log(`${changes} changes: median ${timesMs[changes >> 1]} ms`)
    logTime(t, 'slowest change', timesMs.at(-1)!)
    t.log(`leader's main thread: ${Math.round((mainThreadMs(pid) - startCpuMs) / changes)} ms of CPU per change`)
    logTime(t, 'longest stall', stallMs)
    t.log(`longest stall with the start: ${Math.max(...stalls.map(({ cpuMs }) => cpuMs))} ms of CPU`)
    t.log(`${requests} requests, ${failures.length} failed`)
    if (profiles !== '') process.kill(pid, 'SIGUSR2')
    t.deepEqual(failures, [])
    // The controller paces a stream of changes, so single ones are timed too.
    const single = await moveRoutes(site, [1, 2, 3, 4, 5, 6, 7], 1000)
    t.log(`single changes: ${single.timesMs.join(', ')} ms`)
    t.deepEqual(single.failures, [])
    await checkFailover(t, site, leader, other)
    t.log('the failover changed no address or status')
  })
}
