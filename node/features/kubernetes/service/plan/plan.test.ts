import test from 'ava'
import { isManagedCertificate } from '../../../../config/change/managed.ts'
import { certificateName } from '../model/names.ts'
import type { Ingress, KubernetesNode } from '../model/objects.ts'
import type { Plan } from '../model/plan.ts'
import { statusOf } from '../controller/status.ts'
import { backend, backends, documentOf, ingress, plan, planIngresses } from './testing/plans.ts'
import { responses, routesOf, service, summary } from './testing/plans.ts'
import { expandedOf } from '../../../../config/testing/revisions.ts'

test('a Service gets a VIP, listeners, pools and an access list, and a second plan changes nothing', async (t) => {
  const dns = service('shop/dns', 1, {
    ports: [
      { name: 'tcp', port: 53 },
      { name: 'udp', port: 53, protocol: 'UDP' },
    ],
    loadBalancerSourceRanges: [' 10.1.2.3/8'],
    sessionAffinity: 'ClientIP',
  })
  const services = [dns, service('shop/other', 1, { loadBalancerClass: 'other' })]
  const first = await plan({ services })
  t.deepEqual(summary(first), ['dns served 192.0.2.10'])
  const { listeners, pools, accessLists } = first.document
  t.like(accessLists, [{ prefixes: ['10.0.0.0/8'], managedBy: 'kubernetes/prod/Service/shop/dns' }])
  const allow = [accessLists![0]!.name]
  t.like(listeners, [
    { protocol: 'tcp', port: 53, allow },
    { protocol: 'udp', port: 53, allow },
  ])
  t.like(pools[1], {
    persistence: { type: 'source', ttl: '10800s' },
    discover: [{ namespace: 'shop', service: 'dns', portName: 'udp' }],
  })
  t.deepEqual((await plan({ services, document: first.document })).document, first.document)
  t.deepEqual((await plan({ document: first.document })).document, documentOf())
})

test('addresses are stable, and those in use are never assigned', async (t) => {
  const document = documentOf({ addressPool: ['192.0.2.8/29'] }, { vips: [{ name: 'own', address: '192.0.2.9' }] })
  const nodes = [{ metadata: { name: 'a' }, status: { addresses: [{ type: 'InternalIP', address: '192.0.2.11' }] } }]
  const input = { ownAddresses: ['192.0.2.10'], nodes }
  const young = service('shop/young', 9)
  const first = await plan({ ...input, document, services: [young] })
  const services = [
    young,
    service('shop/a', 1, { loadBalancerIP: '192.0.2.12' }),
    service('shop/b', 2, { loadBalancerIP: '192.0.2.10' }),
    service('shop/c', 3, { loadBalancerIP: '192.0.2.15' }),
    service('shop/d', 4),
    service('shop/e', 5),
    { ...service('shop/f', 6), status: { loadBalancer: { ingress: [{ ip: '192.0.2.13' }] } } },
    service('shop/g', 7, { loadBalancerIP: 'soon' }),
  ]
  t.deepEqual(summary(await plan({ ...input, document: first.document, services })), [
    'a refused the requested address 192.0.2.12 is in use',
    'b refused the requested address 192.0.2.10 is in use',
    'c refused the requested address 192.0.2.15 is not in the address pool',
    'd served 192.0.2.14',
    'e refused the address pool has no free IPv4 address',
    'f served 192.0.2.13',
    'g refused "soon" cannot be requested: expected at most one address for each IP family of the Service',
    'young served 192.0.2.12',
  ])
})

test('a dual-stack Service gets a VIP of each family that the pool has', async (t) => {
  const services = [service('shop/web', 1, { ipFamilies: ['IPv4', 'IPv6'] })]
  t.deepEqual(summary(await plan({ services })), ['web served 192.0.2.10'])
  const document = documentOf({ addressPool: ['192.0.2.10', '2001:db8::/64'] })
  t.deepEqual(summary(await plan({ services, document })), ['web served 192.0.2.10 2001:db8::1'])
})

test('a bad change keeps the last good form, and a conflict with an own listener affects one Service', async (t) => {
  const own = { listeners: [{ name: 'own', address: '0.0.0.0', port: 81 }] }
  const services = ['a', 'b', 'c'].map((name) => service(`shop/${name}`, 1))
  const first = await plan({ services, document: documentOf({}, own) })
  const second = await plan({
    document: first.document,
    services: [
      service('shop/a', 1, { ports: [{ port: 80, protocol: 'SCTP' }] }),
      service('shop/b', 1, { ports: [{ port: 81 }] }),
      services[2]!,
      service('shop/d', 1, { ports: [{ port: 81 }] }),
    ],
  })
  t.deepEqual(second.document, first.document)
  const status = statusOf('prod', second.outcomes)
  t.deepEqual(status.services, { served: 1, partial: 0, outdated: 2, refused: 1 })
  t.regex(status.problems[0]!.reason, /uses SCTP/)
  t.regex(status.problems[1]!.reason, /not valid: port: .*own/)
})

const node = (host: number, status: string, more: Partial<KubernetesNode> = {}): KubernetesNode => ({
  metadata: { name: `n${host}.example` },
  status: {
    addresses: [{ type: 'InternalIP', address: `198.51.100.${host}` }],
    conditions: [{ type: 'Ready', status }],
  },
  ...more,
})

test('bug: nodes that lose the control plane stay members', async (t) => {
  const ports = ['TCP', 'UDP'].map((protocol) => ({ port: 53, nodePort: 30053, protocol }))
  const hostsOf = async (...nodes: KubernetesNode[]): Promise<string[]> => {
    const services = [service('shop/dns', 1, { ports })]
    const { document } = await plan({ document: documentOf({ members: 'node-ports' }), nodes, services })
    return document.pools.map(({ members }) => members.map(({ address }) => address.at(-1)).join(''))
  }
  t.deepEqual(await hostsOf(node(1, 'Unknown'), node(2, 'Unknown')), ['12', '12'])
  // UDP has no health check to find a dead node.
  t.deepEqual(await hostsOf(node(1, 'True'), node(2, 'Unknown'), node(3, 'False')), ['123', '1'])
})

test('with node ports, the nodes that are not excluded or being removed are the members', async (t) => {
  const labels = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
  const result = await plan({
    document: documentOf({ members: 'node-ports' }),
    nodes: [
      node(1, 'True', { spec: { taints: [{ key: 'node.kubernetes.io/unschedulable' }] } }),
      node(2, 'True', { spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler' }] } }),
      node(3, 'True', { metadata: { name: 'deleted', deletionTimestamp: '2026-01-01T00:00:00Z' } }),
      node(4, 'True', { metadata: { name: 'excluded', labels } }),
    ],
    services: [
      service('shop/web', 1, { ports: [{ port: 80, nodePort: 30080 }], healthCheckNodePort: 31000 }),
      service('shop/bare', 2),
    ],
  })
  t.deepEqual(summary(result), ['web served 192.0.2.10', 'bare refused port 80 of Service shop/bare has no node port'])
  const { members, healthCheck } = result.document.pools[0]!
  t.deepEqual(
    members.map(({ address, port }) => `${address}:${port}`),
    ['198.51.100.1:30080'],
  )
  t.like(healthCheck, { type: 'http', port: 31000, path: '/healthz' })
})

test('routes follow the precedence of the Ingress specification', async (t) => {
  const rules = [
    '- /any Prefix api',
    '*.example.com / Prefix web',
    'a.example.com /api/ Prefix web',
    'a.example.com /api Exact api',
    'a.example.com /api/v2 ImplementationSpecific gone',
  ]
  const ingresses = [ingress('shop/main', 1, rules, { defaultBackend: backend('web') })]
  const result = await plan({ services: backends, ingresses })
  t.deepEqual(routesOf(result), [
    'a.example.com /api/v2 503',
    'a.example.com =/api api',
    'a.example.com /api web',
    '^[^.]+\\.example\\.com$ / web',
    '- /any api',
    'a.example.com default web',
    '^[^.]+\\.example\\.com$ default web',
    '- default web',
  ])
  t.deepEqual(summary(result), ['main partial 192.0.2.10 Service shop/gone does not exist'])
  t.deepEqual((await plan({ services: backends, ingresses, document: result.document })).document, result.document)
})

test('the oldest Ingress wins a path and a host, and a bad one keeps its last routes', async (t) => {
  const secrets = new Map(['shop/tls', 'blog/tls'].map((key) => [key, { isUsable: true }]))
  const tls = { tls: [{ secretName: 'tls' }] }
  const others = [
    ingress('shop/second', 2, ['shop.example / Prefix api', 'shop.example /api Prefix api']),
    ingress('blog/third', 3, ['shop.example /login Prefix web'], tls),
  ]
  const input = { services: backends, secrets }
  const oldest = (path: string): Ingress => ingress('shop/first', 1, [`shop.example ${path} Prefix web`], tls)
  const first = await plan({ ...input, ingresses: [...others, oldest('/')] })
  t.deepEqual(routesOf(first), ['shop.example /api api', 'shop.example / web'])
  t.deepEqual(summary(first), [
    'first served 192.0.2.10',
    'second partial 192.0.2.10 shop.example/ is already routed by Ingress shop/first',
    'third partial 192.0.2.10 host shop.example belongs to an Ingress in namespace shop',
  ])
  t.deepEqual(first.document.listeners[1]!.tls!.certificates, [certificateName('prod', 'shop/tls')])
  t.true(isManagedCertificate(certificateName('prod', `shop/${'a.'.repeat(100)}a`)))
  const second = await plan({ ...input, document: first.document, ingresses: [...others, oldest('/*')] })
  t.deepEqual(second.document, first.document)
  t.regex(summary(second)[0]!, /^first outdated 192.0.2.10 path "\/\*" is not supported/)
})

test('an Ingress that exceeds the shared route limit is refused alone', async (t) => {
  const large = (day: number, paths: number): Ingress =>
    ingress(
      `shop/i${day}`,
      day,
      Array.from({ length: paths }, (_, at) => `h${day}.example /${at} Prefix web`),
    )
  const fitting = Array.from({ length: 39 }, () => 256)
  const ingresses = [...fitting, 256, 1, 257].map((paths, at) => large(at + 1, paths))
  const { outcomes } = await plan({ services: backends, ingresses })
  t.deepEqual(
    outcomes.map(({ state }) => state),
    [...fitting.map(() => 'served'), 'refused', 'served', 'refused'],
  )
})

test('Ingresses get no new listener on a port that another program has bound', async (t) => {
  const ingresses = [ingress('shop/main', 1, ['shop.example / Prefix web'], { tls: [{ secretName: 'tls' }] })]
  const input = { services: backends, ingresses, secrets: new Map([['shop/tls', { isUsable: true }]]) }
  const portsOf = ({ document }: Plan): number[] => document.listeners.map(({ port }) => port)
  const noHttp = await plan({ ...input, takenPorts: new Set(['TCP/80']) })
  t.regex(summary(noHttp)[0]!, /^main refused port TCP\/80 is used/)
  t.deepEqual(portsOf(noHttp), [])
  const noHttps = await plan({ ...input, takenPorts: new Set(['TCP/443']) })
  t.regex(summary(noHttps)[0]!, /^main partial 192.0.2.10 port TCP\/443 is used/)
  t.deepEqual(portsOf(noHttps), [80])
  const { document } = await plan(input)
  t.deepEqual(portsOf(await plan({ ...input, document, takenPorts: new Set(['TCP/80', 'TCP/443']) })), [80, 443])
})

test('an address pool with a bad entry is refused', (t) => {
  for (const entry of ['192.0.2.9-192.0.2.1', '192.0.2.1/24', '192.0.2.1-::1', 'x', '1.1.1.1-1.1.1.2-1.1.1.3'])
    t.throws(() => documentOf({ addressPool: [entry] }), { message: /controller\/addressPool\/0/ })
  t.throws(() => documentOf({ addressPool: [] }), { message: /at least one address/ })
})

test('paths with escapes or non-ASCII text match and conflict in the canonical form', async (t) => {
  const result = await planIngresses([
    ingress('shop/first', 1, ['a.example /상품 Prefix api', 'a.example /v1/users%3aexport Exact api']),
    ingress('shop/second', 2, ['a.example /%ec%83%81%ed%92%88 Prefix web', 'a.example / Prefix web']),
  ])
  const paths = ['/%EC%83%81%ED%92%88/1', '/%ec%83%81%ed%92%88', '/v1/users:export', '/v1/%75sers%3Aexport']
  for (const path of paths) t.deepEqual(responses(result, `a.example${path}`), ['shop/api'], path)
  t.deepEqual(responses(result, 'a.example/%EC%83%81'), ['shop/web'])
  t.regex(summary(result)[1]!, /^second partial .* is already routed by Ingress shop\/first$/)
})

test('Ingresses may have more than 1,024 routes and pools, and more than 256 Secrets', async (t) => {
  const ingresses = Array.from({ length: 1025 }, (_, i) =>
    ingress(`shop/i${i}`, 1, [`h${i}.example / Prefix web`], { tls: [{ secretName: `s${i % 300}` }] }),
  )
  const secrets = new Map(Array.from({ length: 300 }, (_, i) => [`shop/s${i}`, { isUsable: true }]))
  const { document, outcomes } = await plan({ services: backends, ingresses, secrets })
  t.true(outcomes.every(({ state }) => state === 'served'))
  const { routes, tls } = document.listeners.find(({ port }) => port === 443)!
  t.deepEqual([routes.length, document.pools.length, tls!.certificates.length], [1025, 1025, 300])
})

const site = { name: 'shop', hosts: ['shop.test'], servers: [{ name: 'a', address: '192.0.2.10', port: 8080 }] }

test('a plan stores nothing that a site derives, and avoids the addresses of its servers and listeners', async (t) => {
  const document = documentOf({}, { sites: [{ ...site, listen: [{ address: '192.0.2.11' }] }] })
  const result = await plan({ document, services: [service('shop/web', 1)] })
  t.deepEqual(summary(result), ['web served 192.0.2.12'])
  const { listeners, pools, sites } = result.document
  t.true([...listeners, ...pools].every(({ managedBy }) => managedBy !== undefined))
  t.deepEqual(sites, document.sites)
})

test('a site without `listen` stays on all addresses, and keeps port 80 as a declared listener would', async (t) => {
  const services = [service('shop/web', 1), service('shop/db', 2, { ports: [{ name: 'sql', port: 5432 }] })]
  const result = await plan({ document: documentOf({}, { sites: [site] }), services })
  const listeners = [{ name: 'http', address: '0.0.0.0', port: 80, pool: 'shop' }]
  const pools = [{ name: 'shop', members: site.servers }]
  const declared = await plan({ document: documentOf({}, { listeners, pools }), services })
  t.deepEqual(summary(result), summary(declared))
  t.is(result.outcomes[1]!.state, 'served')
  t.like(expandedOf(result.document).listeners.at(-1), { name: 'http', address: '0.0.0.0' })
})
