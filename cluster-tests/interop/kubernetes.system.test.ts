/**
 * A lab cluster and a real kube-apiserver, shared by all cases. Haechi has exactly the rights of the shipped manifest.
 */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse, parseAllDocuments } from 'yaml'
import type { CertificateView, ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import type { Service } from '../../node/features/kubernetes/service/model/objects.ts'
import type { KubernetesStatus } from '../../node/features/kubernetes/api-schemas.ts'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { whyNoHosts } from '../../vip/testing/hosts.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { seedDocument } from '../lab/cluster.ts'
import { createLab, openLab, type Lab } from '../lab/lab.ts'
import { ports } from '../lab/plan.ts'
import { waitFor } from '../lab/wait.ts'
import { findProgram } from '../../testing/find-program.ts'
import { kubePrograms, startKubeApiServer, type KubeApiServer } from './kube-apiserver.ts'
import { checkIngressBackends, checkNodePorts } from './kubernetes-backends.ts'
import { checkEndpointDiscovery, checkListAndWatch } from './kubernetes-endpoints.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const name = `kube${process.pid}`
const missing = kubePrograms.filter((program) => findProgram(program) === undefined)
const obstacle = missing.length > 0 ? `needs ${missing.join(', ')}` : await whyNoHosts('nft', 'ss', 'curl')
const labTest = skipIf(test.serial, obstacle)

const servicesPath = '/api/v1/namespaces/shop/services'
const ingressesPath = '/apis/networking.k8s.io/v1/namespaces/shop/ingresses'
const secretsPath = '/api/v1/namespaces/shop/secrets'
const [serviceAddress, ingressAddress] = ['10.77.0.110', '10.77.0.120']

let lab: Lab
let kube: KubeApiServer
let authority: TestAuthority
/** The configuration as an operator keeps it in version control. */
let written: object

const example = (file: string): string => readFileSync(join(import.meta.dirname, '../../docs/examples', file), 'utf8')
const program = (source: string): string[] => [process.execPath, '--input-type=commonjs', '-e', source]
const firstNode = () => lab.node('node1')

/** Waits until the value, as text, matches. */
function until(what: string, read: () => Promise<unknown>, pattern: RegExp): Promise<true> {
  const look = async (): Promise<true | string> => {
    const value = await read()
    const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '')
    return pattern.test(text) || text.slice(0, 2000)
  }
  return waitFor(what, look, { timeoutMs: 60_000, everyMs: 100 })
}

async function createAll(manifest: string): Promise<void> {
  for (const document of parseAllDocuments(manifest)) {
    const object = document.toJS() as { apiVersion: string; kind: string; metadata: { namespace?: string } }
    const { apiVersion, kind, metadata } = object
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`
    const plural = `${kind.toLowerCase()}${kind.endsWith('s') ? 'es' : 's'}`
    await kube.must('POST', `${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}${scope}/${plural}`, object)
  }
}

async function secretData(commonName: string): Promise<object> {
  const { chain, key } = await authority.issue(commonName, [`${commonName}.example.com`, 'shop.example.com'])
  return { 'tls.crt': btoa(chain), 'tls.key': btoa(key) }
}

function createSlice(service: string, host: string, slicePorts: readonly object[]): Promise<unknown> {
  return kube.must('POST', '/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices', {
    metadata: { name: service, labels: { 'kubernetes.io/service-name': service } },
    addressType: 'IPv4',
    ports: slicePorts,
    endpoints: [{ addresses: [lab.host(host).address] }],
  })
}

function createService(service: string, spec: object): Promise<unknown> {
  const defaults = { type: 'LoadBalancer', loadBalancerClass: 'haechi' }
  return kube.must('POST', servicesPath, { metadata: { name: service }, spec: { ...defaults, ...spec } })
}

/** The body, or curl's error. */
async function curl(args: readonly string[], from = 'client'): Promise<string> {
  const { stdout, stderr } = await lab.host(from).exec(['curl', '-sS', '--noproxy', '*', '--max-time', '3', ...args])
  return stdout + stderr
}
const viaService = (from?: string): Promise<string> => curl([`http://${serviceAddress}/`], from)
const viaIngress = (path = '/', ...args: string[]): Promise<string> => {
  const resolve = ['--resolve', `shop.example.com:443:${ingressAddress}`]
  return curl([...resolve, '--cacert', join(lab.directory, 'shop-ca.pem'), ...args, `https://shop.example.com${path}`])
}
const bothServe = async (): Promise<string> => `${await viaService()}${await viaIngress()}`
const served = /^backend1\nbackend1\n$/

const publishedBy = (path: string) => async () => (await kube.must<Service>('GET', path)).status
const status = (): Promise<KubernetesStatus> => firstNode().get<KubernetesStatus>('/kubernetes')
const configuration = (): Promise<ConfigView> => firstNode().get<ConfigView>('/config?consistency=linearizable')
const sorted = (lines: readonly string[]): string => lines.toSorted().join()
const warningsIn = (namespace: string) => async (): Promise<string> => {
  type Events = { items: { involvedObject: { name: string }; message: string }[] }
  const path = `/api/v1/namespaces/${namespace}/events?fieldSelector=type%3DWarning`
  const { items } = await kube.must<Events>('GET', path)
  return sorted(items.map(({ involvedObject, message }) => `${involvedObject.name}: ${message}`))
}

test.after.always(async () => {
  if (obstacle) return
  await kube?.close()
  await openLab({ name }).destroy()
})

labTest('the lab cluster and the API server start', async (t) => {
  t.timeout(180_000)
  lab = await createLab({ name })
  const [api, cluster] = await Promise.allSettled([
    startKubeApiServer({ host: lab.host('client') }).then((started) => (kube = started)),
    lab.startCluster(),
  ])
  t.deepEqual(
    [api, cluster].filter((result) => result.status === 'rejected'),
    [],
  )
  await createAll(example('kubernetes/rbac.yaml'))
})

labTest('a Service and an Ingress with TLS serve traffic through their VIPs', async (t) => {
  t.timeout(180_000)
  await createAll(example('kubernetes/shop.yaml'))
  authority = await TestAuthority.create('shop')
  writeFileSync(join(lab.directory, 'shop-ca.pem'), authority.pem)
  const secret = { metadata: { name: 'shop-tls' }, type: 'kubernetes.io/tls', data: await secretData('first') }
  await kube.must('POST', secretsPath, secret)
  await createSlice('web', 'backend1', [{ name: 'http', port: ports.backend }])
  const ca = { kind: 'authority', certificates: kube.authority.pem }
  const putCa = async () => (await firstNode().api('PUT', '/certificates/kubernetes-ca', ca)).status
  await until('the CA is stored', putCa, /^20/)
  const text = example('kubernetes.yaml')
    .replace(/url: .*/, `url: ${kube.url}`)
    .replace(/token: .*/, `token: ${kube.token}`)
  written = { ...seedDocument(lab), ...parse(text) }
  await lab.cluster.apply(written, firstNode())

  await until('the status of the Service', publishedBy(`${servicesPath}/web`), /"10.77.0.110","ipMode":"Proxy"/)
  await until('the status of the Ingress', publishedBy(`${ingressesPath}/shop`), /"10.77.0.120"/)
  await until('traffic', bothServe, served)
  t.notRegex(await viaService('witness'), /backend/, 'outside loadBalancerSourceRanges')
  t.regex(await curl(['-i', `http://${ingressAddress}/`]), /^HTTP\/1.1 404/)
  t.is((await configuration()).author, 'system:kubernetes')
})

labTest('a Service serves UDP at the address that it requests', async (t) => {
  t.timeout(120_000)
  const socket = "const socket = require('node:dgram').createSocket('udp4')"
  const echo = `${socket}; socket.on('message', (data, to) => socket.send('re ' + data, to.port, to.address)).bind(5300)`
  const ask = `${socket}; socket.on('message', (data) => console.log(String(data))).send('hi', 53, '10.77.0.115')
    setTimeout(() => socket.close(), 300)`
  lab.host('backend2').spawn(program(echo))
  await createSlice('dns', 'backend2', [{ port: 5300, protocol: 'UDP' }])
  await createService('dns', { loadBalancerIP: '10.77.0.115', ports: [{ port: 53, protocol: 'UDP' }] })
  t.true(await until('a reply', async () => (await lab.host('client').exec(program(ask))).stdout, /^re hi/))
})

labTest('bad objects are reported and harm no other', async (t) => {
  t.timeout(120_000)
  const before = await configuration()
  const sshd = "require('node:net').createServer().listen(22, () => console.log('listening'))"
  await Promise.all(lab.cluster.serving().map(({ host }) => once(host.spawn(program(sshd)).stdout!, 'data')))
  await createService('ssh', { ports: [{ port: 22 }] })
  await createService('copycat', { loadBalancerIP: serviceAddress, ports: [{ port: 80 }] })
  await kube.must('PATCH', `${servicesPath}/web`, { metadata: { annotations: { 'haechi/addresses': lab.plan.vip } } })
  const path = { path: '/*', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }
  const spec = { ingressClassName: 'haechi', rules: [{ host: 'shop.example.com', http: { paths: [path] } }] }
  await kube.must('POST', ingressesPath, { metadata: { name: 'glob' }, spec })
  await kube.must('PATCH', `${secretsPath}/shop-tls`, { data: { 'tls.crt': btoa('not a certificate') } })

  const problems = async () =>
    sorted((await status()).controllers[0]!.problems.map((one) => `${one.name} ${one.state}`))
  await until('the problems', problems, /^copycat refused,glob refused,shop partial,ssh refused,web outdated$/)
  await until(
    'the Events',
    warningsIn('shop'),
    /copycat: .* is in use.*glob: path .*shop: Secret .*ssh: port TCP\/22 is used.*web: .* not in the address pool/,
  )
  t.is((await configuration()).revision, before.revision)
  await until('traffic', bothServe, served)
  const { stdout } = await firstNode().host.exec(firstNode().command('--dir', firstNode().directory, 'kubernetes'))
  t.regex(stdout, /Service +shop\/copycat +refused +the requested address 10.77.0.110 is in use/)
  const metrics = await firstNode().get<string>('/metrics')
  t.regex(metrics, /^haechi_kubernetes_objects\{connection="prod",kind="Service",state="refused"\} 2$/m)

  await kube.must('PATCH', `${secretsPath}/shop-tls`, { data: await secretData('renewed') })
  await until('the renewed certificate', () => viaIngress('/', '-v'), /subject: CN ?= ?renewed/)
})

labTest('Keycloak with an invalid allow list and Longhorn without its Secret get 403', async (t) => {
  t.timeout(120_000)
  const create = (key: string, rule: { host?: string; path: string }, guards: Record<string, string> = {}) => {
    const [namespace, ingress] = key.split('/')
    const annotations = Object.fromEntries(
      Object.entries(guards).map(([guard, value]) => [`nginx.ingress.kubernetes.io/${guard}`, value]),
    )
    const backend = { service: { name: 'web', port: { number: 80 } } }
    const paths = [{ path: rule.path, pathType: 'ImplementationSpecific', backend }]
    return kube.must('POST', `/apis/networking.k8s.io/v1/namespaces/${namespace}/ingresses`, {
      metadata: { name: ingress, annotations },
      spec: { ingressClassName: 'haechi', rules: [{ host: rule.host, http: { paths } }] },
    })
  }
  const host = 'sso.example.com'
  await create('shop/keycloak', { host, path: '/' })
  await create('shop/keycloak-admin', { host, path: '/admin' }, { 'whitelist-source-range': '192.0.2.0/24, office' })
  await kube.must('POST', '/api/v1/namespaces', { metadata: { name: 'longhorn-system' } })
  const basicAuth = { 'auth-type': 'basic', 'auth-secret': 'basic-auth', 'ssl-redirect': 'false' }
  await create('longhorn-system/longhorn', { path: '/' }, basicAuth)

  const responses = async (): Promise<string> => {
    const get = (path: string, ...args: string[]): Promise<string> =>
      curl(['-w', '%{http_code} ', ...args, `http://${ingressAddress}${path}`])
    const paths = ['/realms/shop', '/admin/master/console/', '/ADMIN.json']
    const results = await Promise.all([...paths.map((path) => get(path, '-H', `Host: ${host}`)), get('/dashboard')])
    return results.join('')
  }
  await until('the responses', responses, /^backend1\n200 (Forbidden\n403 ){3}$/)
  await until('the Keycloak Event', warningsIn('shop'), /keycloak-admin: requests get 403.*whitelist-source-range/)
  await until(
    'the Longhorn Event',
    warningsIn('longhorn-system'),
    /^longhorn: requests get 403.*basic-auth does not exist/,
  )
  t.true(await until('traffic', bothServe, served))
})

labTest('a new leader and a file without the managed objects change nothing', async (t) => {
  t.timeout(120_000)
  const { revision } = await configuration()
  t.is(await lab.cluster.apply(written, firstNode()), revision)
  const { leader } = await lab.waitHealthy(60_000)
  const other = lab.cluster.serving().find((node) => node.name !== leader)!
  const handOver = async () => {
    await other.api('POST', '/hand-over?accept=all', { to: other.name })
    return (await other.get<ClusterOverview>('/status')).leader
  }
  await until('the hand-over', handOver, new RegExp(`^${other.name}$`))
  await kube.must('DELETE', `${servicesPath}/copycat`)
  await until('the status of the new leader', status, /"services":\{"served":1,"partial":0,"outdated":1,"refused":1/)
  await until('traffic', bothServe, served)
  t.is((await configuration()).revision, revision)
})

labTest('list and watch recover from expired history', async (t) => {
  t.timeout(120_000)
  await checkListAndWatch(t, kube)
})

// This case stops the API server, and asserts that no revision is made meanwhile, by the controller either.
labTest('endpoints are replaced under load, and a stopped API server changes nothing', async (t) => {
  t.timeout(300_000)
  await checkEndpointDiscovery(t, lab, kube)
  await until('traffic', bothServe, served)
})

labTest('an Ingress follows its backends: a move under load, their protocols, and the last pod', async (t) => {
  t.timeout(180_000)
  await checkIngressBackends(t, lab, kube, ingressAddress)
})

labTest('node ports keep serving when every node loses the control plane', async (t) => {
  t.timeout(120_000)
  await checkNodePorts(t, lab, kube, ingressAddress)
})

labTest('a deleted Service loses its VIP, and removing the controller removes the rest', async (t) => {
  t.timeout(120_000)
  const addresses = async () =>
    (await configuration()).document.vips.flatMap((vip) => (vip.managedBy ? vip.address : []))
  await kube.must('DELETE', `${servicesPath}/dns`)
  await until('the VIPs', addresses, /^\["10.77.0.120","10.77.0.110"\]$/)
  await lab.cluster.apply(seedDocument(lab), firstNode())
  t.notRegex(JSON.stringify((await configuration()).document), /managedBy/)
  const copies = async () =>
    (await firstNode().get<CertificateView[]>('/certificates')).filter((one) => one.name.startsWith('k8s-')).length
  await until('the certificates', copies, /^0$/)
})
