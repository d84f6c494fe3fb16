/** Cases of `kubernetes.system.test.ts` for list-and-watch and EndpointSlice discovery. They share its lab and API server. */
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import type { ExecutionContext } from 'ava'
import type { ClusterOverview, ConfigView, PoolView } from '../../node/api/contract/types.ts'
import { createClient } from '../../node/features/kubernetes/service/client/client.ts'
import { ListWatch } from '../../node/features/kubernetes/service/client/list-watch.ts'
import type {
  KubernetesClient,
  KubernetesError,
  KubernetesObject,
} from '../../node/features/kubernetes/service/client/types.ts'
import type { Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { haechiUser, type KubeApiServer } from './kube-apiserver.ts'
import { logTime } from '../../testing/logged-times.ts'

const resource = { apiVersion: 'discovery.k8s.io/v1', plural: 'endpointslices' }
const slicesPath = (namespace: string): string => `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`
const until = (what: string, look: () => Promise<true | string> | true | string): Promise<true> =>
  waitFor(what, look, { timeoutMs: 60_000, everyMs: 20 })

const endpointsOf = (addresses: readonly string[], conditions: object = { ready: true }): object[] =>
  addresses.map((address) => ({ addresses: [address], conditions }))

const sliceOf = (name: string, port: number, addresses: readonly string[]): object => ({
  apiVersion: resource.apiVersion,
  kind: 'EndpointSlice',
  metadata: { name, labels: { 'kubernetes.io/service-name': 'web' } },
  addressType: 'IPv4',
  ports: [
    { name: 'metrics', port: 9090 },
    { name: 'http', port },
  ],
  endpoints: endpointsOf(addresses),
})

/** Creates a namespace in which `user` may list and watch EndpointSlices. */
async function createNamespace(kube: KubeApiServer, namespace: string, user: string): Promise<void> {
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}`
  const metadata = { name: 'endpoints' }
  await kube.must('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
  const rules = [{ apiGroups: ['discovery.k8s.io'], resources: [resource.plural], verbs: ['list', 'watch'] }]
  await kube.must('POST', `${rbac}/roles`, { metadata, rules })
  const subjects = [{ kind: 'User', name: user }]
  await kube.must('POST', `${rbac}/rolebindings`, { metadata, roleRef: { kind: 'Role', ...metadata }, subjects })
}

/** A client certificate, a Role, paging, an expired `continue` token and an expired watch. Needs no Haechi cluster. */
export async function checkListAndWatch(t: ExecutionContext, kube: KubeApiServer): Promise<void> {
  const namespace = 'paging'
  await createNamespace(kube, namespace, 'reader')
  const names = ['a', 'b', 'c', 'd', 'e']
  for (const name of names) await kube.must('POST', slicesPath(namespace), sliceOf(name, 80, ['192.0.2.1']))
  const { chain: cert, key } = await kube.authority.issue('reader', ['reader'])
  const client = createClient({ url: kube.localUrl, authority: kube.authority.pem, certificate: { cert, key } })
  t.teardown(() => client.close())
  await t.throwsAsync(client.listPage({ resource }, { limit: 1 }), { message: /status 403: .*cannot list/ })

  // History is discarded once between two pages, and once between the list and the watch.
  const expired: string[] = []
  const noteExpiry = (what: string) => (error: KubernetesError) => {
    if (error.status === 410) expired.push(what)
    throw error
  }
  const interrupted: Pick<KubernetesClient, 'listPage' | 'watch'> = {
    listPage: async (collection, options) => {
      if (options.next !== undefined && expired.length === 0) await kube.compact()
      return await client.listPage<never>(collection, options).catch(noteExpiry('page'))
    },
    watch: async (collection, options) => {
      if (expired.length === 1) {
        await kube.request('DELETE', `${slicesPath(namespace)}/b`)
        await kube.compact()
      }
      await client.watch(collection, options).catch(noteExpiry('watch'))
    },
  }
  const states: string[] = []
  const watch: ListWatch<KubernetesObject, string> = new ListWatch(
    interrupted,
    { resource, namespace },
    {
      pageSize: 2,
      keep: ({ metadata }) => metadata.name,
      onChange: () => states.push([...watch.objects.values()].join('')),
      onError: (error) => t.log(`list and watch: ${error?.message ?? 'recovered'}`),
    },
  )
  t.teardown(() => watch.stop())
  await until('the second list', () => states.length >= 2 || states.join())
  await kube.must('POST', slicesPath(namespace), sliceOf('f', 80, []))
  await until('the event', () => states.length >= 3 || states.join())
  t.deepEqual(expired, ['page', 'watch'])
  t.deepEqual(states, ['abcde', 'acde', 'acdef'])
}

/** Prints the body of each response, or the failure, until its input ends. */
const loadProgram = `
let running = true
process.stdin.on('end', () => (running = false)).resume()
await Promise.all([1, 2, 3, 4].map(async () => {
  while (running) {
    const result = await fetch(process.argv[1])
      .then(async (response) => (response.ok ? '' : 'status ' + response.status + ' ') + (await response.text()))
      .catch((error) => String(error.cause ?? error))
    console.log(result.trim())
  }
}))`

interface Load {
  readonly results: readonly string[]
  /** Waits for 20 more results. */
  progress(): Promise<unknown>
  stop(): Promise<unknown>
}

export function startLoad(lab: Lab, url: string): Load {
  const child = lab.host('client').spawn([process.execPath, '--input-type=module', '-e', loadProgram, url])
  const ended = once(child, 'close')
  const results: string[] = []
  createInterface({ input: child.stdout! }).on('line', (line) => results.push(line))
  return {
    results,
    progress: () => {
      const wanted = results.length + 20
      return until('responses', () => results.length >= wanted || `${results.length} of ${wanted}`)
    },
    stop: () => {
      child.stdin!.end()
      return ended
    },
  }
}

/**
 * Replaces every member under load, then stops the API server and starts it again. The lab's cluster must run and have
 * the VIP `front`. Its configuration is restored afterwards.
 *
 * @param outageMs how long the API server stays down after the nodes have noticed it
 */
export async function checkEndpointDiscovery(
  t: ExecutionContext,
  lab: Lab,
  kube: KubeApiServer,
  outageMs: number = 0,
): Promise<void> {
  const namespace = 'endpoints'
  const [oldPort, listenerPort] = [8101, 8180]
  const nodes = lab.cluster.serving()
  const first = nodes[0]!
  const oldHosts = [lab.host('backend1'), lab.host('backend2')]
  const oldAddresses = oldHosts.map(({ address }) => address)
  const newAddresses = [lab.host('backend2').address, lab.host('backend3').address]
  const oldPods = oldHosts.map(({ name, address }) =>
    lab
      .host(name)
      .spawn([process.execPath, 'cluster-tests/lab/backend.ts', '--name', 'old', '--listen', `${address}:${oldPort}`]),
  )
  await Promise.all(oldPods.map((pod) => once(pod.stdout!, 'data')))
  await createNamespace(kube, namespace, haechiUser)
  await kube.must('POST', slicesPath(namespace), sliceOf('old', oldPort, oldAddresses))

  await until('the CA is stored', async () => {
    const body = { kind: 'authority', certificates: kube.authority.pem }
    const response = await first.api('PUT', '/certificates/endpoints-ca', body)
    return response.status < 300 || JSON.stringify(response.body)
  })
  const { document } = await first.get<ConfigView>('/config')
  const connection = { name: 'endpoints', url: kube.url, token: kube.token, authority: 'endpoints-ca' }
  const source = { name: 'pod', type: 'kubernetes', connection: 'endpoints', namespace, service: 'web' }
  const pool = { name: 'pods', discover: [{ ...source, portName: 'http' }], healthCheck: { interval: '1s', rise: 1 } }
  const configured = {
    ...document,
    discovery: { ...document.discovery, kubernetes: [...(document.discovery?.kubernetes ?? []), connection] },
    pools: [...document.pools, pool],
    listeners: [...document.listeners, { name: 'pods', vip: 'front', port: listenerPort, pool: 'pods' }],
  }
  const revision = await lab.cluster.apply(configured, first)

  const onAllNodes = (what: string, holds: (view: PoolView) => boolean): Promise<true> =>
    until(what, async () => {
      for (const node of nodes) {
        const view = (await node.get<ClusterOverview>('/status')).pools.find(({ name }) => name === 'pods')
        if (view === undefined || !holds(view)) return `${node.name}: ${JSON.stringify(view)}`
      }
      return true
    })
  const described = (addresses: readonly string[], port: number, health: string): string[] =>
    addresses.map((address) => `pod@${address}:${port} ${health}`)
  const hasMembers = (...wanted: readonly string[]): Promise<true> =>
    onAllNodes(wanted.join(), ({ members }) => {
      const found = members.map(({ name, health }) => `${name} ${health}`)
      return found.length === wanted.length && wanted.every((one) => found.includes(one))
    })
  const oldUp = described(oldAddresses, oldPort, 'up')
  const newUp = described(newAddresses, ports.backend, 'up')
  await hasMembers(...oldUp)
  const url = `http://${lab.plan.vip}:${listenerPort}/slow?ms=30`
  await until('the VIP serves', async () => {
    const { code, stderr } = await lab.host('client').exec(['curl', '-fsS', '--noproxy', '*', '--max-time', '5', url])
    return code === 0 || stderr
  })
  const load = startLoad(lab, url)
  t.teardown(() => load.stop())
  await load.progress()

  // The first address is in two slices.
  await kube.must('POST', slicesPath(namespace), sliceOf('new', ports.backend, newAddresses))
  await kube.must('POST', slicesPath(namespace), sliceOf('duplicate', ports.backend, newAddresses.slice(0, 1)))
  await hasMembers(...oldUp, ...newUp)
  const startMs = performance.now()
  const endpoints = endpointsOf(oldAddresses, { ready: false, serving: true, terminating: true })
  await kube.must('PATCH', `${slicesPath(namespace)}/old`, { endpoints })
  await hasMembers(...described(oldAddresses, oldPort, 'draining'), ...newUp)
  logTime(t, 'endpoint change active on all nodes', performance.now() - startMs)
  await kube.must('DELETE', `${slicesPath(namespace)}/old`)
  await hasMembers(...newUp)
  await load.progress()
  const replacedAt = load.results.length
  await load.progress()
  for (const pod of oldPods) pod.kill()

  await kube.stop()
  await onAllNodes('the failure is shown', ({ discovery }) => discovery?.[0]?.state === 'failing')
  await delay(outageMs)
  await load.progress()
  await hasMembers(...newUp)
  await load.stop()
  t.deepEqual([...new Set(load.results)].toSorted(), ['backend2', 'backend3', 'old'])
  t.false(load.results.slice(replacedAt).includes('old'))
  t.log(`${load.results.length} requests`)

  await kube.start()
  await kube.must('DELETE', `${slicesPath(namespace)}/new`)
  await hasMembers(newUp[0]!)
  await onAllNodes('the failure is cleared', ({ discovery }) => discovery?.[0]?.state !== 'failing')
  t.is((await first.get<ConfigView>('/config')).revision, revision)
  await lab.cluster.apply(document, first)
}
