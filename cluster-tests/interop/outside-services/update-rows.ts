/** The services from which Haechi gets certificates, members and the state of other sites. */
import { randomBytes, randomUUID, X509Certificate } from 'node:crypto'
import type { RequestListener } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { makeCertificate } from '../../../node/traffic/certificates/testing/chain.ts'
import { respond } from '../../../node/traffic/certificates/testing/responder.ts'
import { freePort } from '../../../testing/ports.ts'
import { fetchOnce } from '../../e2e/dev-cluster.ts'
import { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import { consulProgram, managementToken, startConsul } from '../consul.ts'
import { startKnot } from '../knot.ts'
import { haechiUser, kubePrograms, startKubeApiServer } from '../kube-apiserver.ts'
import { startPebble } from '../pebble.ts'
import { apply, until } from '../snmp.ts'
import {
  call,
  faultOf,
  front,
  occasionally,
  putAuthority,
  type Row,
  siteOf,
  type Stage,
  startHttp,
  startRelay,
  testNetwork,
} from './stage.ts'

/** A Knot that can start again at the same port, with another key. */
async function startNameServer(stage: Stage, records: readonly string[]) {
  const options = { port: await freePort(), zones: { 'example.test': records } }
  let knot = await startKnot(stage, options)
  const { key } = knot
  const restartWith = (secret: string) => async (): Promise<void> => {
    await knot.stop()
    knot = await startKnot(stage, { ...options, secret })
  }
  return {
    at: { address: knot.address, port: knot.port },
    key,
    revoke: faultOf(restartWith(randomBytes(32).toString('base64')), restartWith(key.secret)),
    stop: faultOf(() => knot.stop(), restartWith(key.secret)),
  }
}

const renewal = (stage: Stage, name: string): (() => Promise<unknown>) =>
  occasionally(() => call(stage, 'POST', `/acme/certificates/${name}/renew`))

export const acme: Row = {
  name: 'ca',
  finding: 'acme-failing',
  names: /acme\/ca\b/,
  sites: ['one.example.test', 'two.example.test'],
  programs: ['pebble', 'knotd'],
  async start(stage) {
    const { at: dns } = await startNameServer(stage, [`one A ${front}`, `two A ${front}`])
    const pebble = await startPebble(stage, { dns, requireExternalAccount: true })
    const stranger = await startPebble(stage, { dns, requireExternalAccount: true })
    const portOf = (url: string): number => Number(new URL(url).port)
    const relay = await startRelay(stage, portOf(pebble.directoryUrl))
    await putAuthority(stage, 'pebbles', pebble.authorityPem + stranger.authorityPem)
    const { externalAccount } = pebble
    const directory = `https://127.0.0.1:${relay.port}/dir`
    const renewals = ['one', 'two'].map((name) => renewal(stage, name))
    return {
      settings: {
        listeners: [{ name: 'challenges', address: front, port: pebble.httpPort, routes: [siteOf('none.test')] }],
        acme: {
          accounts: [{ name: 'ca', directory, authority: 'pebbles', agreeToTerms: true, externalAccount }],
          certificates: ['one', 'two'].map((name) => ({
            name,
            hosts: [`${name}.example.test`],
            account: 'ca',
            challenge: 'http-01',
          })),
        },
      },
      use: () => Promise.all(renewals.map((renew) => renew())),
      revoke: relay.divertTo(portOf(stranger.directoryUrl)),
      stop: relay.stop,
    }
  },
}

export const dnsProvider: Row = {
  name: 'zone',
  finding: 'acme-failing',
  names: /dns-provider\/zone\b/,
  sites: ['inner.example.test'],
  programs: ['pebble', 'knotd'],
  async start(stage) {
    const { at, key, revoke, stop } = await startNameServer(stage, [])
    const pebble = await startPebble(stage, { dns: at })
    await putAuthority(stage, 'pebble', pebble.authorityPem)
    const server = { type: 'rfc2136', server: at.address, port: at.port, zone: 'example.test' }
    const certificate = { name: 'inner', hosts: ['inner.example.test'], account: 'inner', challenge: 'dns-01' }
    return {
      settings: {
        acme: {
          accounts: [{ name: 'inner', directory: pebble.directoryUrl, authority: 'pebble', agreeToTerms: true }],
          dnsProviders: [{ name: 'zone', ...server, ...key, propagationDelay: '0s' }],
          certificates: [{ ...certificate, dnsProvider: 'zone' }],
        },
      },
      use: renewal(stage, 'inner'),
      revoke,
      stop,
    }
  },
}

export const ocsp: Row = {
  name: new RegExp(`^${testNetwork.direct}:`),
  finding: 'dependency-failing',
  names: /^ocsp\//,
  sites: ['stapled.test'],
  programs: ['openssl'],
  async start(stage) {
    const issuer = await makeCertificate('Stapling CA', { ca: true })
    let serial = ''
    const responder = await startHttp(
      stage,
      (request, response) => void buffer(request).then((body) => response.end(respond(body, { issuer, serial }))),
      testNetwork.direct,
    )
    /** A response lasts for days, but a new certificate needs one at once. */
    const upload = async (): Promise<void> => {
      const leaf = await makeCertificate('stapled', { issuer, names: ['stapled.test'], ocsp: responder.url })
      serial = new X509Certificate(leaf.pem).serialNumber
      await call(stage, 'PUT', '/certificates/stapled', { certificate: leaf.pem + issuer.pem, key: leaf.keyPem })
    }
    await upload()
    const tls = { certificates: ['stapled'] }
    const routes = [siteOf('stapled.test')]
    return {
      settings: { listeners: [{ name: 'secure', address: front, port: 8443, protocol: 'https', tls, routes }] },
      revoke: 'OCSP has no credential',
      stop: async () => {
        const repair = await responder.stop()
        await upload()
        return repair
      },
    }
  },
}

export const listUrl: Row = {
  name: 'access-list/cdn',
  finding: 'dependency-failing',
  names: /^list-url\/access-list\/cdn /,
  sites: ['cdn.test'],
  programs: [],
  async start(stage) {
    const serve: RequestListener = (_request, response) => void response.end('192.0.2.0/24\n')
    const { url, revoke, stop } = await startHttp(stage, serve, testNetwork.direct, stage.publicKeys)
    return {
      settings: {
        accessLists: [{ name: 'cdn', prefixes: ['127.0.0.0/8'] }],
        listSources: [{ accessList: 'cdn', urls: [`${url}/ranges`], refreshInterval: '2s' }],
      },
      routes: [siteOf('cdn.test', { access: { allowLists: ['cdn'] } })],
      revoke,
      stop,
    }
  },
}

/** Two sites, each with a pool of its own. */
function poolSites(name: string, poolOf: (index: number) => object): { pools: object[]; routes: object[] } {
  return {
    pools: [1, 2].map((i) => ({ name: `${name}${i}`, members: [], healthCheck: { type: 'none' }, ...poolOf(i) })),
    routes: [1, 2].map((i) => siteOf(`${name}${i}.test`, { pool: `${name}${i}` })),
  }
}

export const dns: Row = {
  name: 'resolvers',
  finding: 'discovery-failing',
  names: /dns\/resolvers\b/,
  sites: ['named1.test', 'named2.test'],
  programs: ['knotd'],
  async start(stage) {
    const { at, stop } = await startNameServer(stage, ['app1 A 127.0.0.21', 'app2 A 127.0.0.22'])
    const { pools, routes } = poolSites('named', (i) => ({
      members: [{ name: 'app', address: `app${i}.example.test`, port: 80 }],
    }))
    return { settings: { dns: { resolvers: [at] }, pools }, routes, revoke: 'DNS has no credential', stop }
  },
}

export const consul: Row = {
  name: 'catalog',
  finding: 'discovery-failing',
  names: /consul\/catalog\b/,
  sites: ['consul1.test', 'consul2.test'],
  programs: [consulProgram],
  async start(stage) {
    const address = '127.13.71.5'
    const agent = await startConsul(stage, address)
    await agent.register('one', { Address: '127.0.0.23', Port: 80 })
    const relay = await startRelay(stage, 8500, address)
    const token = { AccessorID: randomUUID(), SecretID: randomUUID(), Policies: [{ Name: 'read' }] }
    const create = (): Promise<void> => agent.put('/acl/token', token)
    await create()
    const remove = async (): Promise<void> => {
      const headers = { 'x-consul-token': managementToken }
      await fetchOnce(`${agent.url}/v1/acl/token/${token.AccessorID}`, { method: 'DELETE', headers, timeoutMs: 30_000 })
      // A blocking query notices only when it returns.
      relay.dropConnections()
    }
    const { pools, routes } = poolSites('consul', () => ({
      discover: [{ name: 'app', type: 'consul', connection: 'catalog', service: 'web' }],
    }))
    const connection = { name: 'catalog', url: `http://127.0.0.1:${relay.port}`, token: token.SecretID }
    return {
      settings: { discovery: { consul: [connection] }, pools },
      routes,
      revoke: faultOf(remove, create),
      stop: relay.stop,
    }
  },
}

export const kubernetes: Row = {
  name: 'prod',
  finding: 'discovery-failing',
  names: /kubernetes\/prod\b/,
  sites: ['kube1.test', 'kube2.test'],
  programs: kubePrograms,
  async start(stage) {
    const server = await startKubeApiServer()
    stage.teardown(server.close)
    const relay = await startRelay(stage, Number(new URL(server.url).port))
    await putAuthority(stage, 'kubernetes-ca', server.authority.pem)
    const bindings = '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings'
    const apiGroup = 'rbac.authorization.k8s.io'
    const grant = (): Promise<unknown> =>
      server.must('POST', bindings, {
        metadata: { name: 'haechi' },
        roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
        subjects: [{ apiGroup, kind: 'User', name: haechiUser }],
      })
    const withdraw = async (): Promise<void> => {
      await server.must('DELETE', `${bindings}/haechi`)
      const review = { spec: { user: haechiUser, resourceAttributes: { verb: 'watch', resource: 'services' } } }
      await until('the rights are gone', async () => {
        const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews'
        return !(await server.must<{ status: { allowed: boolean } }>('POST', path, review)).status.allowed
      })
      // A watch is authorized only when it begins.
      relay.dropConnections()
    }
    await grant()
    await server.must('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
      metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: 80 }],
      endpoints: [{ addresses: [testNetwork.direct] }],
    })
    const { pools, routes } = poolSites('kube', () => ({
      discover: [{ name: 'app', type: 'kubernetes', connection: 'prod', namespace: 'default', service: 'web' }],
    }))
    const url = `https://127.0.0.1:${relay.port}`
    const controller = { class: 'haechi', addressPool: ['198.18.71.100-198.18.71.101'] }
    const connection = { name: 'prod', url, token: server.token, authority: 'kubernetes-ca', controller }
    return {
      settings: { discovery: { kubernetes: [connection] }, pools },
      routes,
      revoke: faultOf(withdraw, grant),
      stop: relay.stop,
    }
  },
}

export const gslbSite: Row = {
  name: 'oslo',
  finding: 'dependency-failing',
  names: /^gslb-site\/oslo /,
  sites: ['www.gslb.test'],
  programs: [],
  async start(stage) {
    const address = '127.13.71.2'
    const other = new LoopbackCluster(address, ['node1'], { workers: 1 })
    stage.teardown(() => other.destroy())
    await other.create()
    const secret = 'a secret of at least thirty-two bytes'
    const sites = [
      { name: 'seoul', addresses: [front] },
      { name: 'oslo', addresses: [address] },
    ]
    const listeners = [{ name: 'web', address, port: 8080, routes: [siteOf('www.gslb.test')] }]
    const useSecret = (own: string) => (): Promise<void> =>
      apply(other, 'node1', { haechi: 1, listeners, gslb: { site: 'oslo', secret: own, sites } })
    await useSecret(secret)()
    const zone = {
      name: 'gslb.test',
      nameServers: ['ns.example.test.'],
      names: [{ name: 'www', targets: [{ address, site: 'oslo', listener: 'web' }] }],
    }
    return {
      settings: { gslb: { site: 'seoul', secret, sites, zones: [zone] } },
      revoke: faultOf(useSecret(`not ${secret}`), useSecret(secret)),
      stop: faultOf(
        () => other.stop('node1'),
        () => other.start('node1'),
      ),
    }
  },
}
