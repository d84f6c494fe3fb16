import test from 'ava'
import { backends, service } from '../plan/testing/plans.ts'
import { faultsOf, gateway, grant, manifest, planOf, route, targetsOf, unknownGuard } from './testing/objects.ts'

const https = (namespace = 'shop', rest = {}) => ({
  protocol: 'HTTPS',
  port: 443,
  tls: { certificateRefs: [{ namespace, name: 'tls' }] },
  ...rest,
})
const passthrough = { protocol: 'TLS', port: 443, tls: { mode: 'Passthrough' } }
const web = route('HTTPRoute', 'shop/r', 'shop/web')

test('a Gateway gets a VIP, and a new leader plans the same document and statuses', async (t) => {
  const objects = [gateway([{}, https()]), web]
  const first = await planOf(objects)
  t.deepEqual(
    first.outcomes.map(({ state, addresses }) => `${state} ${addresses}`),
    ['served ', 'served 192.0.2.10', 'served 192.0.2.10'],
  )
  t.deepEqual(targetsOf(first, 'a.test'), ['shop/web'])
  t.deepEqual(await planOf(structuredClone(objects), { document: first.document }), first)
})

test('the objects of another controller are left alone', async (t) => {
  const { outcomes, document } = await planOf([
    manifest('GatewayClass', '/haechi', { controllerName: 'other.test/x' }),
    gateway([{}]),
    web,
  ])
  t.deepEqual([outcomes, document.vips], [[], []])
})

test('an unusable static address is reported, and the Gateway keeps the one it has', async (t) => {
  const at = (value: string) => [gateway([{}], { addresses: [{ value }] }), web]
  const { document } = await planOf(at('192.0.2.15'))
  t.is(document.vips[0].address, '192.0.2.15')
  const after = await planOf(at('203.0.113.1'), { document })
  t.deepEqual([faultsOf(after, 'edge')[0], after.document], ['AddressNotUsable', document])
})

test('a Gateway setting that cannot be enforced opens no port', async (t) => {
  const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'missing' }] }
  const cases = {
    UnsupportedAddress: gateway([{}], { addresses: [{ type: 'Hostname', value: 'a.test' }] }),
    InvalidParameters: gateway([{}], { infrastructure: { parametersRef: { name: 'x' } } }),
    UnsupportedProtocol: gateway([{ protocol: 'constructor' }]),
    ProtocolConflict: gateway([{}, { protocol: 'TCP' }]),
    HostnameConflict: gateway([{}, {}]),
    InvalidRouteKinds: gateway([{ allowedRoutes: { kinds: [{ kind: 'TCPRoute' }] } }]),
    UnsupportedValue: gateway([https('shop', { tls: { ...https().tls, options: { 'other.test/mtls': 'on' } } })]),
    NoValidCACertificate: gateway([https()], { tls: { frontend: { default: { validation } } } }),
    RefNotPermitted: gateway([https('blog')]),
  }
  for (const [reason, object] of Object.entries(cases)) {
    const result = await planOf([object, web])
    t.regex(faultsOf(result, 'edge').join(), new RegExp(reason))
    t.deepEqual([result.document.listeners, result.outcomes[2].state], [[], 'refused'], reason)
  }
})

test('client certificates are required on every port without an exception', async (t) => {
  const validation = { caCertificateRefs: [{ group: '', kind: 'ConfigMap', name: 'ca' }] }
  const frontend = { default: { validation }, perPort: [{ port: 8443, tls: {} }] }
  const referenced = () => ({ metadata: { name: 'ca' }, data: { 'ca.crt': '-----BEGIN CERTIFICATE-----' } })
  const { document } = await planOf([gateway([https(), https('shop', { port: 8443 })], { tls: { frontend } })], {
    referenced,
  })
  t.deepEqual(
    document.listeners.map(({ port, tls }) => `${port} ${tls.clientAuth.mode}`),
    ['443 required', '8443 none'],
  )
})

test('a host never reaches the routes of a broader listener, even if its own is invalid', async (t) => {
  const listeners = [
    https(),
    https('shop', { hostname: '*.a.test' }),
    https('blog', { hostname: 'x.a.test' }),
    https('shop', { hostname: 'b.test' }),
  ]
  const result = await planOf([
    gateway(listeners),
    route('HTTPRoute', 'shop/any', 'shop/web', { parent: { sectionName: 'l0' }, hostnames: ['y.a.test', '*.test'] }),
    route('HTTPRoute', 'shop/wild', 'shop/api', { parent: { sectionName: 'l1' } }),
  ])
  t.deepEqual(targetsOf(result, 'a.test', 'y.a.test', 'z.y.a.test', 'x.a.test', 'b.test'), [
    'shop/web',
    'shop/api',
    'shop/api',
    '404',
    '404',
  ])
})

test('only routes that a listener allows are attached and counted', async (t) => {
  const allowedRoutes = {
    namespaces: { from: 'Selector', selector: { matchExpressions: [{ key: 'closed', operator: 'DoesNotExist' }] } },
  }
  const namespaces = [{ metadata: { name: 'blog' } }, { metadata: { name: 'shop', labels: { closed: '' } } }]
  const routes = [
    route('HTTPRoute', 'blog/ok', 'blog/web'),
    route('HTTPRoute', 'shop/label', 'shop/web'),
    route('HTTPRoute', 'unknown/namespace', 'unknown/web', { rules: [] }),
    route('TCPRoute', 'blog/kind', 'blog/web'),
    route('HTTPRoute', 'blog/port', 'blog/web', { parent: { port: 81 } }),
    route('HTTPRoute', 'blog/host', 'blog/web', { hostnames: ['a.test'] }),
  ]
  const result = await planOf([gateway([{ hostname: '*.a.test', allowedRoutes }]), ...routes], { namespaces })
  t.deepEqual(
    routes.flatMap(({ metadata }) => faultsOf(result, metadata.name)),
    ['', ...Array(3).fill('NotAllowedByListeners'), 'NoMatchingParent', 'NoMatchingListenerHostname'],
  )
  t.like(result.outcomes[1].status, { listeners: [{ attachedRoutes: 1 }] })
})

test('a revoked grant takes effect in the next plan', async (t) => {
  const objects = [gateway([https('blog')]), route('HTTPRoute', 'shop/r', 'blog/web')]
  const [secret, backend] = [grant('Gateway', 'Secret'), grant('HTTPRoute', 'Service', 'web')]
  const before = await planOf([...objects, secret, backend])
  t.deepEqual(targetsOf(before, 'a.test'), ['blog/web'])
  const { document } = before
  const after = await planOf([...objects, secret, grant('HTTPRoute', 'Service', 'api'), grant('TCPRoute', 'Service')], {
    document,
  })
  t.deepEqual(
    [targetsOf(after, 'a.test'), faultsOf(after, 'r'), after.document.pools],
    [['500'], ['RefNotPermitted'], []],
  )
  t.deepEqual((await planOf([...objects, backend], { document })).document.listeners, [])
})

test('a TLSRoute without a backend does not fall through to a wildcard, and recovers with its Service', async (t) => {
  const objects = [
    gateway([passthrough]),
    route('TLSRoute', 'shop/wild', 'shop/web', { hostnames: ['*.test'] }),
    route('TLSRoute', 'shop/late', 'shop/late', { hostnames: ['a.test'], day: 2 }),
  ]
  t.deepEqual(targetsOf(await planOf(objects), 'a.test', 'b.test'), ['0', 'shop/web'])
  const services = [...backends, service('shop/late', 1, { type: 'ClusterIP' })]
  t.deepEqual(targetsOf(await planOf(objects, { services }), 'a.test'), ['shop/late'])
})

test('TCP and UDP share a port, and the oldest TCPRoute gets the connections by weight', async (t) => {
  const rules = [
    {
      backendRefs: [
        { name: 'web', port: 80, weight: 3 },
        { name: 'api', port: 80 },
      ],
    },
  ]
  const { document, outcomes } = await planOf([
    gateway([{ protocol: 'TCP' }, { protocol: 'UDP' }]),
    route('TCPRoute', 'shop/new', 'shop/api', { day: 2 }),
    route('TCPRoute', 'shop/old', '', { rules }),
  ])
  t.like(document.listeners, [{ routes: [{ pools: [{ weight: 3 }, { weight: 1 }] }] }, { protocol: 'udp' }])
  t.regex(outcomes[3].reasons[0].text, /TCPRoute shop\/old takes precedence/)
})

test('a route that is too large is refused alone, and its invalid rules still block', async (t) => {
  const hostnames = Array.from({ length: 16 }, (_, at) => `*.${'a.'.repeat(at)}test`)
  const rules = [
    {
      matches: Array.from({ length: 33 }, (_, at) => ({
        path: { type: 'Exact', value: `/${at}` },
        headers: [{ name: 'a', value: `${at}` }],
      })),
    },
  ]
  const result = await planOf([gateway([{}]), web, route('HTTPRoute', 'shop/large', '', { hostnames, rules })])
  t.regex(faultsOf(result, 'large')[0], /^UnsupportedValue/)
  t.deepEqual(targetsOf(result, 'a.test'), ['shop/web'])
  const guarded = route('HTTPRoute', 'shop/large', '', { hostnames, rules: [...rules, unknownGuard] })
  t.deepEqual(targetsOf(await planOf([gateway([{}]), web, guarded]), 'a.test', 'a.example'), ['500', 'shop/web'])
})

test('an invalid rule blocks although its route has a hostname conflict', async (t) => {
  const result = await planOf([
    gateway([{}]),
    route('GRPCRoute', 'shop/grpc', 'shop/web'),
    route('HTTPRoute', 'shop/guarded', '', { day: 2, hostnames: ['a.test'], rules: [unknownGuard, {}] }),
  ])
  t.deepEqual(targetsOf(result, 'a.test', 'b.test'), ['500', 'shop/web'])
})

test('a Gateway presents its client certificate to backends with a BackendTLSPolicy', async (t) => {
  const validation = { hostname: 'web.test', wellKnownCACertificates: 'System' }
  const policy = manifest('BackendTLSPolicy', 'shop/p', {
    targetRefs: [{ group: '', kind: 'Service', name: 'web' }],
    validation,
  })
  const { document, outcomes } = await planOf([
    gateway([{}], { tls: { backend: { clientCertificateRef: { name: 'tls' } } } }),
    web,
    policy,
  ])
  t.regex(document.pools[0].tls.certificate, /^k8s-secret-shop-tls-/)
  t.like(outcomes.at(-1), { state: 'served', status: { ancestors: [{ ancestorRef: { name: 'edge' } }] } })
})

test('passthrough shares a port with HTTPS, unless it would skip client authentication', async (t) => {
  const rules = [{ backendRefs: ['api', 'web'].map((name) => ({ name, port: 80 })) }]
  const listeners = [https('shop', { hostname: '*.test' }), { ...passthrough, hostname: '*.db.test' }]
  const routes = [web, route('TLSRoute', 'shop/db', '', { hostnames: ['a.db.test'], rules })]
  t.deepEqual(targetsOf(await planOf([gateway(listeners), ...routes]), 'a.test', 'a.db.test', 'b.db.test'), [
    'shop/web',
    'shop/api',
    '0',
  ])
  const tls = { frontend: { default: { validation: { caCertificateRefs: [{ name: 'ca' }] } } } }
  t.is(faultsOf(await planOf([gateway(listeners, { tls })]), 'edge')[2], 'UnsupportedValue Invalid')
})

test('of an HTTPRoute and a GRPCRoute with a common host, the older one is accepted', async (t) => {
  const routes = [
    ['HTTPRoute', '*.a.test'],
    ['GRPCRoute', 'x.a.test'],
    ['GRPCRoute', 'a.test'],
    ['HTTPRoute', '*.test'],
  ].map(([kind, host], at) => route(kind, `shop/r${at}`, 'shop/web', { hostnames: [host] }))
  const result = await planOf([gateway([{}]), ...routes])
  t.deepEqual(
    routes.flatMap(({ metadata }) => faultsOf(result, metadata.name)),
    ['', 'HostnameConflict', '', 'HostnameConflict'],
  )
})

test('every listener and parentRef is considered, and a route counts once, even without a certificate', async (t) => {
  const allowedRoutes = { namespaces: { from: 'Selector', selector: { matchLabels: { open: 'yes' } } } }
  const parentRefs = [{}, { port: 81 }].map((one) => ({ namespace: 'shop', name: 'edge', ...one }))
  const objects = [
    gateway([{}, { port: 81, allowedRoutes }, https('gone', { allowedRoutes })]),
    manifest('HTTPRoute', 'blog/r', { parentRefs }),
  ]
  for (const [open, count] of [
    ['yes', 1],
    ['no', 0],
  ] as const) {
    const { outcomes } = await planOf(objects, { namespaces: [{ metadata: { name: 'blog', labels: { open } } }] })
    t.like(outcomes[1].status, { listeners: [0, count, count].map((attachedRoutes) => ({ attachedRoutes })) })
  }
})
