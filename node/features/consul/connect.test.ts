/** Consul Connect: its rules, its members, and its service against a scripted agent. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import test, { type ExecutionContext } from 'ava'
import { resultKey } from '../../config/rules/discovery.ts'
import type { ConfigurationDocument, ExpandedMember } from '../../config/schema/document.ts'
import { validateInput } from '../../config/typed.ts'
import { expandDocument } from '../../traffic/discovery/expand.ts'
import { withOverlap } from '../../traffic/discovery/overlap.ts'
import { SourceWatcher } from '../../traffic/discovery/source-watcher.ts'
import { TestAuthority } from '../../traffic/proxy/testing/certificates.ts'
import { testContext } from '../../services/testing/context.ts'
import { withUpdates, type DiscoveryResults } from '../../state/discovery.ts'
import { until } from '../../../testing/until.ts'
import type { MeshView } from './api-schemas.ts'
import { certificateState, meshTroubles } from './service/mesh-status.ts'
import { rootsQuery } from './service/mesh-queries.ts'
import { makeCertificate } from '../../traffic/certificates/testing/chain.ts'
import { ConsulService } from './service/service.ts'
import { memberTlsOf } from '../../traffic/proxy/route/tls-plan.ts'
import { submissionErrors, warningsOf } from '../../config/submission/submission.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const source = { name: 'mesh', type: 'consul', connection: 'main', service: 'web', connect: true }
const pool = { name: 'web', members: [], discover: [source] }
const idOf = (service: string, domain = 'a.consul'): string => `spiffe://${domain}/ns/default/dc/dc1/svc/${service}`

const validate = (more: object, connection: object = {}) =>
  validateInput({
    haechi: 1,
    discovery: { consul: [{ name: 'main', url: 'http://127.0.0.1:1', ...connection }] },
    pools: [pool],
    ...more,
  })

function documentOf(more: object, connection?: object): ConfigurationDocument {
  const result = validate(more, connection)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('settings that bypass TLS are refused, and so are names that are no segment of a SPIFFE id', (t) => {
  const refused = (more: object, connection?: object): string[] => {
    const result = validate(more, connection)
    return result.ok
      ? []
      : result.problems.filter((one) => /mesh|Consul Connect/.test(JSON.stringify(one))).map(({ field }) => field)
  }
  const listener = { name: 'front', address: '127.0.0.1', port: 80, pool: 'web' }
  for (const more of [{ protocol: 'udp' }, { protocol: 'tls-passthrough' }, { protocol: 'tcp', forward: 'direct' }])
    t.deepEqual(refused({ listeners: [{ ...listener, ...more }] }), ['/listeners/0/pool'])
  const routes = [{ name: 'a', hosts: ['a.test'], pool: 'web', passthrough: true }]
  t.deepEqual(refused({ listeners: [{ ...listener, routes }] }), ['/listeners/0/routes/0/pool'])
  t.deepEqual(refused({ pools: [{ ...pool, sendProxyProtocol: 'v2' }] }), ['/pools/0/sendProxyProtocol'])
  t.deepEqual(refused({ pools: [{ ...pool, discover: [{ ...source, service: '*' }] }] }), [
    '/pools/0/discover/0/service',
  ])
  for (const identity of ['..', 'a/b', 'a?b']) t.deepEqual(refused({}, { identity }), ['/discovery/consul/0/identity'])
  t.true(validate({ listeners: [{ ...listener, protocol: 'tcp' }] }).ok)
})

test('a sidecar never becomes a plain member: not in a mixed pool, and not when connect is turned off', (t) => {
  const endpoints = ['10.0.0.1', '10.0.0.2'].map((address) => ({
    address,
    port: 80,
    priority: 0,
    weight: 1,
    target: '',
    spiffeId: idOf('web'),
  }))
  const results = new Map([[resultKey('web', documentOf({}).pools[0]!.discover![0]!), { endpoints, error: '' }]])
  const members = (more: object) =>
    expandDocument(documentOf({ pools: [{ ...pool, ...more }] }), results, []).document.pools[0]!.members.map(
      ({ name, identity }: ExpandedMember) => `${name} ${identity?.spiffeIds.join()}`,
    )
  const configured = [
    { name: 'same', address: '10.0.0.1', port: 80 },
    { name: 'plain', address: '10.0.0.9', port: 80 },
  ]
  t.deepEqual(members({ members: configured }), [
    `same ${idOf('web')}`,
    'plain undefined',
    `mesh@10.0.0.2:80 ${idOf('web')}`,
  ])
  t.deepEqual(members({ discover: [{ ...source, connect: false }] }), [])
})

test('bug: a sidecar that is also a configured member gets no plaintext while the source omits it', (t) => {
  const members = [{ name: 'sidecar', address: '10.0.0.1', port: 21_000 }]
  const active = documentOf({ pools: [{ ...pool, members }] })
  t.like(warningsOf(revisionOf(active)), [{ field: '/pools/0/members/0' }])
  const document = documentOf({ pools: [{ ...pool, members, tls: { enabled: false } }] })
  const [expanded] = expandDocument(document, new Map(), []).document.pools
  t.like(memberTlsOf(expanded!)(expanded!.members[0]!), { verify: true, spiffeIds: [] })
  t.deepEqual(warningsOf(revisionOf(document)), [])
  t.deepEqual(submissionErrors(revisionOf(active)), [], 'a file of an earlier release is still accepted')
})

test('bug: plaintext members leave service when connect is turned on', (t) => {
  const document = documentOf({})
  const plain = { name: 'mesh@10.0.0.1:80', address: '10.0.0.1', port: 80, weight: 1, state: 'enabled' } as const
  const sidecar = { ...plain, name: 'mesh@10.0.0.1:81', identity: { spiffeIds: [], authority: '', certificate: '' } }
  const active = [{ ...document.pools[0]!, members: [plain, sidecar] }]
  t.deepEqual(withOverlap(document, expandDocument(document, new Map(), []), active, () => 'up').pools[0]!.members, [
    sidecar,
  ])
})

test('a pool of sidecars refuses the TLS fields that the mesh replaces', (t) => {
  const isValid = (more: object): boolean => validate({ pools: [{ ...pool, ...more }] }).ok
  const members = [{ name: 'plain', address: '10.0.0.9', port: 80 }]
  const tls = { authority: 'ca', spiffeIds: [idOf('web')] }
  t.false(isValid({ tls }))
  t.true(isValid({ tls, members }))
})

test('the expiry alarm comes early while Consul fails, and not during a normal renewal', (t) => {
  const certificate = { spiffeId: '', serialNumber: '', roots: 1, notBeforeEpochMs: 0, notAfterEpochMs: 100 }
  const alarm = (now: number, state: 'ok' | 'failing'): string => {
    const sources = [{ pool: 'web', source: 'mesh', service: 'web', state, detail: '' }]
    const view = {
      connection: 'main',
      identity: 'haechi',
      certificate,
      sources,
      state: certificateState(certificate, sources, now),
    }
    return meshTroubles(view, now)
      .map(({ condition, severity }) => `${condition} ${severity}`)
      .join()
  }
  t.is(alarm(90, 'ok'), '')
  t.is(alarm(59, 'failing'), '')
  t.is(alarm(61, 'failing'), 'certificate-expiring warning')
  t.is(alarm(92, 'ok'), 'certificate-expiring critical')
  t.is(alarm(100, 'ok'), 'certificate-expired critical')
})

/** Runs the sources of `pools` against an agent that blocks until `set` changes a path's last segment. */
async function joinMesh(t: ExecutionContext, pools: readonly object[] = [pool]) {
  const bodies = new Map<string, { readonly text: string; readonly index: number }>()
  const waiting = new Map<ServerResponse, string>()
  const respond = (response: ServerResponse, name: string): void => {
    waiting.delete(response)
    response.writeHead(200, { 'x-consul-index': bodies.get(name)!.index }).end(bodies.get(name)!.text)
  }
  const set = (name: string, body: object | string): void => {
    bodies.set(name, {
      text: typeof body === 'string' ? body : JSON.stringify(body),
      index: (bodies.get(name)?.index ?? 0) + 1,
    })
    for (const [response, wanted] of waiting) if (wanted === name) respond(response, name)
  }
  const agent = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://agent')
    const name = pathname.split('/').at(-1)!
    if (Number(searchParams.get('index')) === bodies.get(name)!.index) waiting.set(response, name)
    else respond(response, name)
  })
  await once(agent.listen(0, '127.0.0.1'), 'listening')
  const setRoots = async (domain: string) => {
    const authority = await TestAuthority.create(domain)
    const { chain, key } = await authority.issue('haechi', [idOf('haechi', domain)])
    set('roots', { TrustDomain: domain, Roots: [{ RootCert: authority.pem }] })
    return { CertPEM: chain, PrivateKeyPEM: key }
  }
  const leaf = await setRoots('a.consul')
  set('haechi', leaf)
  set('match', {
    haechi: [
      { DestinationName: 'web', Permissions: [{}] },
      { DestinationName: '*', Action: 'deny' },
    ],
  })
  set('check', { Allowed: false })
  set(
    'web',
    ['v1', 'v2'].map((tag, at) => ({
      Node: { Datacenter: 'dc1', Address: '10.0.0.1' },
      Service: { Port: 1 + at, Tags: [tag] },
    })),
  )

  const document = documentOf({ pools }, { url: `http://127.0.0.1:${(agent.address() as AddressInfo).port}` })
  const service = new ConsulService(testContext())
  const credentials = { sealer: undefined, keyPairs: [], authorities: [] }
  let results: DiscoveryResults = new Map()
  const watcher = new SourceWatcher({
    sources: service.sources(),
    log: () => undefined,
    credentials: () => credentials,
    results: () => results,
    publish: async (updates) => {
      results = withUpdates(results, updates, new Set([...results.keys(), ...updates.map(({ key }) => key)]))
      return true
    },
  })
  t.teardown(() => {
    watcher.watch(undefined)
    service.stop()
    agent.close().closeAllConnections()
  })
  await service.listen(document)
  watcher.watch(document)
  await until('all sources have a result', () => results.size === pools.length)
  const view = (): MeshView => service.meshes()[0]!
  const ids = () => [...results.values()].flatMap(({ endpoints }) => endpoints.map(({ spiffeId }) => spiffeId))
  return { set, setRoots, leaf, waiting, view, ids }
}

test('pools share the mesh watches, tags select sidecars, and HTTP permissions are left to the sidecar', async (t) => {
  const discover = [{ ...source, tags: ['V2'] }]
  const { waiting, ids } = await joinMesh(
    t,
    ['a', 'b', 'c'].map((name) => ({ ...pool, name, discover })),
  )
  await until('all queries block', () => waiting.size >= 6)
  t.deepEqual([...waiting.values()].toSorted(), ['haechi', 'match', 'roots', 'web', 'web', 'web'])
  t.deepEqual(ids(), [idOf('web'), idOf('web'), idOf('web')])
})

test('a damaged response is not quoted, and the last certificate stays', async (t) => {
  const { set, leaf, view, ids } = await joinMesh(t)
  const { certificate } = view()
  set('haechi', JSON.stringify(leaf).slice(0, -40))
  await until('the source fails', () => view().sources[0]!.state === 'failing')
  t.is(
    view().sources[0]!.detail,
    'Consul Connect: the response of Consul to /v1/agent/connect/ca/leaf/haechi is not valid',
  )
  t.deepEqual(view().certificate, certificate)
  t.is(ids().length, 2)
})

test('an expired certificate from the agent is reported, and does not replace a valid one', async (t) => {
  const { set, view } = await joinMesh(t)
  const { certificate } = view()
  const { chain, key } = await (await TestAuthority.create('old')).issue('haechi', [idOf('haechi')], { days: -1 })
  set('haechi', { CertPEM: chain, PrivateKeyPEM: key })
  await until('the expiry is shown', () => view().sources[0]!.detail.includes('which expired at'))
  t.deepEqual(view().certificate, certificate)
})

test('a new trust domain is used once both its roots and its certificate have arrived', async (t) => {
  const { set, setRoots, view, ids } = await joinMesh(t)
  const leaf = await setRoots('b.consul')
  await until('the mismatch is shown', () => view().sources[0]!.detail.includes('trust domain b.consul'))
  t.is(ids()[0], idOf('web'))
  set('haechi', leaf)
  await until('the sidecars have new ids', () => ids()[0] === idOf('web', 'b.consul'))
  t.is(view().certificate!.spiffeId, idOf('haechi', 'b.consul'))
})

test('a CA under an external root keeps all certificates of its RootCert', async (t) => {
  const external = await makeCertificate('external', { ca: true })
  const vault = await makeCertificate('vault', { ca: true, issuer: external })
  const read = (RootCert: string) => rootsQuery.read(JSON.stringify({ TrustDomain: 'a.consul', Roots: [{ RootCert }] }))
  const bundle = `${vault.pem.trim()}\n${external.pem.trim()}\n`
  t.deepEqual(read(bundle).certificates, [bundle])
  t.throws(() => read(''), { message: /not valid/ })
})

test('a port name is refused for sidecars', (t) => {
  const named = (connect: boolean) => ({ pools: [{ ...pool, discover: [{ ...source, connect, portName: 'http' }] }] })
  t.true(validate(named(false)).ok)
  t.like(validate(named(true)), { problems: [{ field: '/pools/0/discover/0/portName' }] })
})
