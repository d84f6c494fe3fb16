/**
 * Cases of `kubernetes.system.test.ts` for the backends of an Ingress. They share its lab, its API server and its controller.
 */
import { once } from 'node:events'
import type { ExecutionContext } from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import type { KubeApiServer } from './kube-apiserver.ts'
import { startLoad } from './kubernetes-endpoints.ts'

const servicesPath = '/api/v1/namespaces/shop/services'
const slicesPath = '/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices'
const ingressesPath = '/apis/networking.k8s.io/v1/namespaces/shop/ingresses'
const [h2cPort, tlsPort, nodePort] = [8102, 8103, 30_080]

/** Responds with its HTTP version. The TLS port offers both. */
const podProgram = `
const http2 = require('node:http2')
const [cert, key] = process.argv.slice(2)
const respond = (request, response) => response.end((request.socket.encrypted ? 'TLS ' : '') + request.httpVersion)
const tls = http2.createSecureServer({ cert, key, allowHTTP1: true }, respond)
http2.createServer(respond).listen(${h2cPort}, () => tls.listen(${tlsPort}, () => console.log('listening')))`

/** Waits until the text starts with `wanted`. */
function until(wanted: string, read: () => Promise<string> | string): Promise<true> {
  const look = async (): Promise<true | string> => {
    const text = await read()
    return text.startsWith(wanted) || text
  }
  return waitFor(wanted, look, { timeoutMs: 45_000, everyMs: 50 })
}

async function curl(lab: Lab, ...args: string[]): Promise<string> {
  const command = ['curl', '-fsS', '--noproxy', '*', '--max-time', '3', ...args]
  const { stdout, stderr } = await lab.host('client').exec(command)
  return stdout + stderr.replace(/.*returned error: /, '')
}

const specOf = (host: string | undefined, name: string, number = 80): object => {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number } } } }]
  return { ingressClassName: 'haechi', rules: [{ host, http: { paths } }] }
}

/** `vip`: of the Ingresses. */
export async function checkIngressBackends(
  t: ExecutionContext,
  lab: Lab,
  kube: KubeApiServer,
  vip: string,
): Promise<void> {
  const createService = async (
    name: string,
    host: string,
    targets: readonly (readonly [number, number, string?])[],
  ) => {
    const own = targets.map(([port, targetPort, appProtocol]) => ({ name: `p${port}`, port, targetPort, appProtocol }))
    await kube.must('POST', servicesPath, { metadata: { name }, spec: { ports: own } })
    await kube.must('POST', slicesPath, {
      metadata: { name, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports: own.map((one) => ({ name: one.name, port: one.targetPort })),
      endpoints: [{ addresses: [lab.host(host).address] }],
    })
  }
  const { chain, key } = await kube.authority.issue('pod', ['pod'])
  const pod = lab
    .host('backend2')
    .spawn([process.execPath, '--input-type=commonjs', '-e', podProgram, 'pod', chain, key])
  await once(pod.stdout!, 'data')
  await createService('blue', 'backend1', [[80, ports.backend]])
  await createService('green', 'backend2', [
    [80, ports.backend, 'example.com/custom'],
    [81, h2cPort, 'kubernetes.io/h2c'],
    [82, tlsPort, 'https'],
  ])
  // The load program cannot set a Host header, so it needs the rule without a host.
  await kube.must('DELETE', `${ingressesPath.replace('shop', 'longhorn-system')}/longhorn`)
  await kube.must('POST', ingressesPath, { metadata: { name: 'moving' }, spec: specOf(undefined, 'blue') })
  const url = `http://${vip}/slow?ms=30`
  await until('backend1', () => curl(lab, url))

  const load = startLoad(lab, url)
  t.teardown(() => load.stop())
  await load.progress()
  const change = async (patch: object, response: string): Promise<void> => {
    await kube.must('PATCH', `${ingressesPath}/moving`, patch)
    await until(response, () => load.results.at(-1)!)
    await load.progress()
  }
  await change({ spec: specOf(undefined, 'green') }, 'backend2')
  await until('true', async () => {
    const events = JSON.stringify(await kube.must('GET', '/api/v1/namespaces/shop/events?fieldSelector=type%3DWarning'))
    return String(events.includes('appProtocol example.com/custom is not supported'))
  })
  await change({ spec: specOf(undefined, 'green', 81) }, '2.0')
  t.is(await curl(lab, '--http2-prior-knowledge', url), '2.0')
  await change({ spec: specOf(undefined, 'green', 82) }, 'TLS 2.0')
  const annotated = (value: string | null) => ({
    annotations: { 'nginx.ingress.kubernetes.io/backend-protocol': value },
  })
  await change({ metadata: annotated('HTTPS') }, 'TLS 1.1')
  await change({ metadata: annotated(null), spec: specOf(undefined, 'blue') }, 'backend1')
  await load.stop()
  t.deepEqual([...new Set(load.results)].toSorted(), ['2.0', 'TLS 1.1', 'TLS 2.0', 'backend1', 'backend2'])

  // Each wait is shorter than the default `emptyGrace`.
  const addresses = [lab.host('backend1').address]
  for (const [endpoints, response] of [
    [[{ addresses, conditions: { ready: false } }], '503'],
    [[{ addresses }], 'backend1'],
    [[], '503'],
  ] as const) {
    await kube.must('PATCH', `${slicesPath}/blue`, { endpoints })
    await until(response, () => curl(lab, url))
  }
}

/** Leaves the controller with `members: node-ports`. */
export async function checkNodePorts(t: ExecutionContext, lab: Lab, kube: KubeApiServer, vip: string): Promise<void> {
  const first = lab.cluster.serving()[0]!
  const host = lab.host('backend3')
  const listen = ['--name', 'node port', '--listen', `${host.address}:${nodePort}`]
  await once(host.spawn([process.execPath, 'cluster-tests/lab/backend.ts', ...listen]).stdout!, 'data')
  const statusOf = (address: string, status: string) => ({
    addresses: [{ type: 'InternalIP', address }],
    conditions: [{ type: 'Ready', status }],
  })
  const createNode = (name: string, status: string, taints: readonly object[] = []) =>
    kube.must('POST', '/api/v1/nodes', {
      metadata: { name },
      spec: { taints },
      status: statusOf(lab.host(name).address, status),
    })
  await createNode('backend3', 'True')
  const spec = { type: 'NodePort', ports: [{ port: 80, nodePort }] }
  await kube.must('POST', servicesPath, { metadata: { name: 'exposed' }, spec })
  const configured = async () => (await first.get<ConfigView>('/config')).document
  const { discovery, ...rest } = await configured()
  const kubernetes = discovery!.kubernetes.map((one) => ({
    ...one,
    controller: { ...one.controller, members: 'node-ports' },
  }))
  await lab.cluster.apply({ ...rest, discovery: { ...discovery, kubernetes } }, first)
  await kube.must('POST', ingressesPath, {
    metadata: { name: 'exposed' },
    spec: specOf('nodes.example.com', 'exposed'),
  })
  const get = (): Promise<string> => curl(lab, '-H', 'Host: nodes.example.com', `http://${vip}/`)
  await until('node port', get)

  await kube.must('PATCH', '/api/v1/nodes/backend3/status', { status: statusOf(host.address, 'Unknown') })
  await createNode('backend1', 'True', [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }])
  // Nothing listens on this node. Once it is a member, the controller has seen the other changes too.
  await createNode('backend2', 'Unknown')
  await until('backend2,backend3', async () => {
    const { members } = (await configured()).pools.find(({ managedBy }) => managedBy?.endsWith('/exposed'))!
    return members.map(({ name }) => name.split('-')[0]).join()
  })
  t.is(await get(), 'node port\n')
}
