import test from 'ava'
import { protectManaged, withoutManaged } from '../../../../config/change/managed.ts'
import { submissionErrors } from '../../../../config/submission/submission.ts'
import { gateway, planOf, route as gatewayRoute } from '../gateway/testing/objects.ts'
import { annotated, backends, documentOf, ingress, plan, service, summary } from '../plan/testing/plans.ts'
import { policyWarnings, withPolicy } from './listeners.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

const acme = { accounts: [{ name: 'ca', directory: 'https://127.0.0.1:14000/dir', agreeToTerms: true }] }
const accessLists = [{ name: 'office', prefixes: ['10.0.0.0/8'] }]
const policyOf = (policy: object) => documentOf({ policy }).discovery!.kubernetes[0]!.controller!.policy!
const secure = (key: string, day: number, host: string, tls: object = {}) =>
  ingress(key, day, [`${host} / Prefix web`], { tls: [{ hosts: [host], ...tls }] })
const planFor = (document, ingresses, secrets = {}) =>
  plan({ document, ingresses, services: backends, secrets: new Map(Object.entries(secrets)) })
const ordered = ({ document }): string[] => document.acme.certificates.flatMap(({ hosts }) => hosts)

test('settings that would fail only once an object needs them are refused on submission', (t) => {
  const fieldsOf = (controller: object): string[] =>
    submissionErrors(revisionOf(documentOf(controller, { acme, accessLists }))).map(
      ({ field }) => field.split('/controller/')[1],
    )
  t.deepEqual(fieldsOf({ policy: { allow: ['office'], waf: {} }, acme: { domains: ['example.com'] } }), [])
  const cases = {
    'policy/deny/0': { policy: { deny: ['unknown'] } },
    'policy/rateLimit/value': { policy: { rateLimit: { requests: 1, key: 'value', value: '${map.unknown}' } } },
    'policy/waf/exclusions/0/path': { policy: { waf: { exclusions: [{ rule: 1, path: '/a/*' }] } } },
    'policy/http3': { policy: { http3: true, proxyProtocol: 'accept' } },
    'policy/trustedSources': { policy: { trustedSources: ['10.0.0.0/8'] } },
    'policy/clientAddress/trustedLists/0': { policy: { clientAddress: { trustedLists: ['unknown'] } } },
    'policy/headers/removeRequest/0': {
      profile: 'ingress-nginx',
      policy: { headers: { removeRequest: ['X-Request-Id'] } },
    },
    'sharedHosts/0/host': { sharedHosts: [{ host: 'A.test', namespaces: ['*'] }] },
    'sharedHosts/0/namespaces': { sharedHosts: [{ host: '*', namespaces: [] }] },
    'sharedCaSecrets/0': { sharedCaSecrets: ['ca'] },
    'acme/account': { acme: { domains: ['a.test', 'b.test'], account: 'other' } },
    'acme/dnsProvider': { acme: { domains: ['a.test'], dnsProvider: 'other' } },
    'acme/domains/0': { acme: { domains: ['*.a.test'] } },
    'externalAuthUrls/0': { externalAuthUrls: ['https://user@a.test/'] },
    'namedPools/0/addresses/0': { namedPools: [{ name: 'a', addresses: ['a'] }] },
    gatewayControllerName: { gatewayControllerName: 'haechi' },
  }
  for (const [field, controller] of Object.entries(cases)) t.deepEqual(fieldsOf(controller), [field])
})

test('a new policy also covers the last good form of an Ingress', async (t) => {
  const secrets = { 'shop/tls': { isUsable: true, names: ['a.test'] } }
  const good = secure('shop/a', 1, 'a.test', { secretName: 'tls' })
  const before = structuredClone((await planFor(documentOf({}, { accessLists }), [good], secrets)).document)
  for (const { routes } of before.listeners)
    for (const route of routes) Object.assign(route, { waf: { enabled: false }, maxRequestBodyBytes: 0 })
  const policy = { waf: {}, maxRequestBodyBytes: 100, allow: ['office'], accessLog: {} }
  const { discovery } = documentOf({
    policy: { ...policy, redirectToHttps: true, http3: true, tls: { profile: 'modern' } },
  })
  const bad = ingress('shop/a', 1, ['a.test /a?b Prefix web'], { tls: good.spec.tls })
  const after = await planFor(documentOf({}, { ...before, discovery }), [bad], secrets)
  t.is(after.outcomes[0].state, 'outdated')
  const [http, https] = after.document.listeners
  t.like(http, { redirectToHttps: 443, allow: ['office'] })
  t.like(https, { http3: true, tls: { profile: 'modern' }, waf: { mode: 'block' }, accessLog: { format: 'json' } })
  t.like(https.routes[0], { waf: undefined, maxRequestBodyBytes: 100 })
})

test('a route can tighten the policy, but not weaken it', (t) => {
  const policy = policyOf({ waf: { mode: 'detect', paranoiaLevel: 2 }, maxRequestBodyBytes: 100 })
  const routes = [
    { waf: { mode: 'block', paranoiaLevel: 1 }, maxRequestBodyBytes: 10 },
    { waf: { enabled: false }, maxRequestBodyBytes: 101 },
  ]
  t.like(withPolicy({ listeners: [{ name: 'a', protocol: 'https', routes }] }, policy).listeners[0].routes, [
    // It inherits the policy's paranoia level.
    { waf: { mode: 'block', paranoiaLevel: undefined }, maxRequestBodyBytes: 10 },
    { waf: undefined, maxRequestBodyBytes: 100 },
  ])
  t.deepEqual(
    routes.map((route) => policyWarnings([route], policy).length),
    [0, 2],
  )
})

test('listeners of every protocol are valid with a full policy, and have its lists and limits', (t) => {
  const limits = { rateLimit: { requests: 5, key: 'header', header: 'X-Key' }, connectionRateLimit: { connections: 5 } }
  const http = { waf: {}, http3: true, redirectToHttps: true, tls: {}, maxRequestBodyBytes: 1 }
  const policy = policyOf({ ...limits, ...http, deny: ['office'], accessLog: {}, maxConnectionsPerSource: 1 })
  const listeners = ['http', 'https', 'tcp', 'udp', 'tls-passthrough'].map((protocol, at) => {
    const tls = protocol === 'https' && { tls: { certificates: ['a'] } }
    return { name: protocol, protocol, address: '127.0.0.1', port: 80 + at, pool: 'web', ...tls }
  })
  const document = documentOf({}, withPolicy({ listeners, accessLists, pools: [{ name: 'web' }] }, policy))
  for (const listener of document.listeners) t.like(listener, { deny: ['office'], rateLimit: { requests: 5 } })
  t.is(document.listeners[0].redirectToHttps, 81)
})

test('a Gateway gets the policy, and loses it when the operator removes it', async (t) => {
  const objects = [gateway([{}]), gatewayRoute('HTTPRoute', 'shop/r', 'shop/web')]
  const policy = { waf: {}, deny: ['office'] }
  const { document } = await planOf(objects, { document: documentOf({ policy }, { accessLists }) })
  t.like(document.listeners, [{ waf: { mode: 'block' }, deny: ['office'] }])
  const after = await planOf(objects, { document: { ...document, discovery: documentOf().discovery } })
  t.like(after.document.listeners, [{ port: 80, waf: undefined, deny: undefined }])
})

test('a tls host that its Secret does not cover gets a warning', async (t) => {
  const one = secure('shop/a', 1, 'x.a.test', { secretName: 'tls', hosts: ['x.a.test', 'x.y.a.test'] })
  const result = await planFor(documentOf(), [one], { 'shop/tls': { isUsable: true, names: ['*.a.test'] } })
  t.deepEqual(summary(result), ['a partial 192.0.2.10 the certificate in Secret shop/tls does not cover x.y.a.test'])
})

test('certificates are ordered only for allowed hosts that the namespace serves and has no Secret for', async (t) => {
  const result = await planFor(
    documentOf({ acme: { domains: ['a.test'] } }, { acme }),
    [
      secure('shop/a', 1, 'x.a.test'),
      secure('shop/b', 2, 'nota.test'),
      secure('shop/c', 3, '*.w.a.test'),
      secure('shop/d', 4, 'd.a.test', { hosts: ['other.a.test'] }),
      annotated(secure('shop/f', 6, 'f.a.test'), { 'ssl-passthrough': 'true' }),
      secure('blog/e', 5, 'e.a.test', { secretName: 'tls' }),
    ],
    { 'blog/tls': { isUsable: true, names: ['e.a.test', 'x.a.test'] } },
  )
  t.deepEqual(ordered(result), ['x.a.test'])
  t.regex(summary(result).join('\n'), /^a served.*\n.*acme.domains\n.*dnsProvider\n.*does not serve.*\ne served/)
  t.regex(result.document.listeners[1].tls.certificates.join(), /^k8s-acme-.*,k8s-secret-/)
  // A user's file leaves the orders out, and applying it keeps them.
  const written = withoutManaged(result.document)
  t.deepEqual(written.acme.certificates, [])
  t.deepEqual(protectManaged(written, revisionOf(result.document)).document, result.document)
  t.deepEqual(ordered(await planFor(result.document, [])), [])
})

test('at a limit, hosts that have a certificate keep it', async (t) => {
  const document = documentOf({ acme: { domains: ['test'], maxPerNamespace: 1, maxCertificates: 2 } }, { acme })
  const all = ['shop/a', 'shop/b', 'blog/c', 'news/d'].map((key, at) => secure(key, at + 1, `${key.at(-1)}.test`))
  const result = await planFor((await planFor(document, [all[1]])).document, all)
  t.deepEqual(ordered(result), ['b.test', 'c.test'])
  t.regex(summary(result).join(), /a.test: .*maxPerNamespace \(1\).*d.test: .*maxCertificates \(2\)/)
})

test('the PROXY protocol applies to all listeners but UDP, and headers and trusted proxies only to HTTP', (t) => {
  const trusted = ['10.0.0.0/8']
  const policy = policyOf({ proxyProtocol: 'accept', trustedSources: trusted, clientAddress: { trusted }, headers: {} })
  const listeners = ['http', 'tcp', 'udp'].map((protocol) => ({ name: protocol, protocol }))
  t.deepEqual(
    withPolicy({ listeners }, policy).listeners.map((one) =>
      Object.keys(one)
        .filter((key) => key in policy)
        .join(),
    ),
    ['proxyProtocol,trustedSources,headers,clientAddress', 'proxyProtocol,trustedSources', ''],
  )
})

test("bug: the policy's access lists cover Services of type LoadBalancer, until they are removed", async (t) => {
  const services = [service('shop/db', 1)]
  const before = documentOf({ policy: { allow: ['office'], deny: ['office'] } }, { accessLists })
  const { document } = await plan({ document: before, services })
  t.like(document.listeners, [{ allow: ['office'], deny: ['office'] }])
  // A Service without ports that Haechi supports keeps its last good form.
  const invalid = [service('shop/db', 1, { ports: [{ port: 80, protocol: 'SCTP' }] })]
  for (const next of [services, invalid]) {
    const without = { ...document, discovery: documentOf().discovery! }
    const { listeners } = (await plan({ document: without, services: next })).document
    t.deepEqual(
      listeners.map(({ allow = [], deny = [] }) => [...allow, ...deny]),
      [[]],
    )
  }
})

test('`allow` leaves out exempt Services, and all Services until the upgrade is finished', async (t) => {
  const services = [service('shop/db', 1), service('shop/mail', 2), service('blog/db', 3)]
  const restricted = async (policy: object, more = {}) => {
    const before = documentOf({ policy: { allow: ['office'], ...policy } }, { accessLists })
    const { listeners } = (await plan({ document: before, services, ...more })).document
    t.is(listeners.length, 3)
    return listeners.flatMap(({ allow, managedBy }) => (allow ? managedBy.split('/Service/')[1] : [])).toSorted()
  }
  t.deepEqual(await restricted({ exemptServices: ['shop/db'] }), ['blog/db', 'shop/mail'])
  t.deepEqual(await restricted({ exemptServices: ['shop/*'] }), ['blog/db'])
  t.deepEqual(await restricted({ exemptServices: ['*'] }), [])
  t.deepEqual(await restricted({}, { level: 11 }), [])
  t.like(submissionErrors(revisionOf(documentOf({ policy: { exemptServices: ['shop/db', 'db'] } }))), [
    { field: '/discovery/kubernetes/0/controller/policy/exemptServices/1' },
  ])
})

test("a Service's source ranges narrow the policy's allow lists, and cannot widen them", async (t) => {
  const loadBalancerSourceRanges = ['0.0.0.0/1']
  const services = [service('shop/db', 1, { loadBalancerSourceRanges })]
  const before = documentOf({ policy: { allow: ['office'] } }, { accessLists })
  const { document } = await plan({ document: before, services })
  const listsOf = ({ listeners: [{ allow, deny = [] }], accessLists }) =>
    [allow, deny].map((names) => names.flatMap((name) => accessLists.find((list) => list.name === name).prefixes))
  t.deepEqual(listsOf(document), [['10.0.0.0/8'], ['128.0.0.0/1', '::/0']])
  const invalid = [service('shop/db', 1, { loadBalancerSourceRanges, ports: [{ port: 80, protocol: 'SCTP' }] })]
  for (const next of [services, invalid]) {
    t.deepEqual((await plan({ document, services: next })).document, document)
    const without = { ...document, discovery: documentOf().discovery! }
    t.deepEqual(listsOf((await plan({ document: without, services: next })).document), [['0.0.0.0/1'], []])
  }
})
