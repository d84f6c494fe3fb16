/** Disabled routes and listeners, in each part that must know of them. */
import test from 'ava'
import { atOnce } from '../base/slices/steps.ts'
import { authorize } from './authorization/authorize.ts'
import type { Principal } from './authorization/principal.ts'
import { hazardsOf } from './effects/hazards.ts'
import { acmeRules } from '../features/acme/rules.ts'
import { plansOf } from '../features/acme/service/plan.ts'
import { LocalListeners } from '../features/gslb/service/local-listeners.ts'
import { effectiveMonitors } from '../features/monitors/service/disabled-targets.ts'
import { xdsRules } from '../features/xds/rules.ts'
import { forProxy } from '../traffic/forward/shared/listeners.ts'
import { explainRoute } from '../traffic/proxy/control/explain.ts'
import { reservedPortsOf } from '../config/rules/shared-ports.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { validateInput } from '../config/typed.ts'
import { effectiveOf, revisionOf } from '../config/testing/revisions.ts'

const off = { enabled: false }
const deny = { name: 'deny', paths: ['/admin'], respond: { status: 403 } }
const site = { name: 'site', hosts: ['a.test'], pool: 'web' }
const https = { name: 'secure', port: 443, protocol: 'https', tls: { certificates: ['a'] } }

function documentOf(listeners: readonly object[], sections: object = {}): ConfigurationDocument {
  const result = validateInput({
    pools: [{ name: 'web', members: ['10.0.0.1:80'] }],
    listeners: listeners.map((fields) => ({ name: 'web', address: '192.0.2.1', port: 80, pool: 'web', ...fields })),
    ...sections,
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const hazards = (before: object, after: object): string[] =>
  atOnce(hazardsOf(revisionOf(documentOf([before])), revisionOf(documentOf([after])))).map(
    ({ kind, field, isHard }) => `${kind} ${field} ${isHard}`,
  )

test('descriptions become one line, and do not reach the data plane', (t) => {
  const description = '쇼핑몰\nteam\n'
  const plain = documentOf([{ routes: [site] }])
  const described = documentOf([{ description, enabled: true, routes: [{ ...site, description }] }])
  t.is(described.listeners[0]!.description, '쇼핑몰 team')
  t.is(effectiveOf(plain), plain)
  t.deepEqual(effectiveOf(described), plain)
  t.throws(() => documentOf([{ description: '\u001b[2J' }]), { message: /description/ })
})

test('routes that pass TLS through can be disabled and described', (t) => {
  const route = { ...site, ...off, description: 'old' }
  for (const listener of [
    { protocol: 'tls-passthrough', routes: [route] },
    { ...https, routes: [{ ...route, passthrough: true }] },
  ])
    t.deepEqual(effectiveOf(documentOf([listener])).listeners[0]!.routes, [])
})

test('a wildcard listener does not get the clients of a disabled listener', (t) => {
  const document = forProxy({ ...effectiveOf(documentOf([off, { name: 'any', address: '0.0.0.0' }])) })
  t.deepEqual(reservedPortsOf(document.listeners[0]!, document), [{ address: '192.0.2.1', port: 80, portEnd: 80 }])
})

test('disabling a guard is a hard effect once, also if its listener was disabled meanwhile', (t) => {
  const routes = [{ ...deny, ...off }]
  const expected = ['guard-disabled /listeners/0/routes/0/enabled true']
  t.deepEqual(hazards({ routes: [deny] }, { routes }), expected)
  t.deepEqual(hazards({ ...off, routes }, { routes }), expected)
  t.deepEqual(hazards({ routes }, { routes, maxConnections: 5 }), [])
  t.deepEqual(hazards({ routes: [site] }, { routes: [{ ...site, ...off }] }), [])
})

test('bug: turning a guard filter off is a hard effect once, also if the route inherited it', (t) => {
  const open = { challenge: {}, routes: [{ ...site, challenge: off }] }
  const ofRoute = ['guard-disabled /listeners/0/routes/0/challenge/enabled true']
  t.deepEqual(hazards({ challenge: {} }, { challenge: off }), ['guard-disabled /listeners/0/challenge/enabled true'])
  t.deepEqual(hazards({ routes: [{ ...site, challenge: {} }] }, open), ofRoute)
  t.deepEqual(hazards({ challenge: {}, routes: [site] }, open), ofRoute)
  t.deepEqual(hazards(open, { ...open, maxConnections: 5 }), [])
  t.deepEqual(hazards({ routes: [site] }, open), [])
  t.deepEqual(hazards({ maintenance: {} }, { maintenance: off }), [])
})

test('bug: disabling a route is a hard effect if its successor turns a guard of the listener off', (t) => {
  const disabling = (successor: object): string[] => {
    const listener = (enabled: boolean) => ({
      challenge: {},
      routes: [
        { ...site, name: 'admin', paths: ['/admin'], enabled },
        { ...site, ...successor },
      ],
    })
    return hazards(listener(true), listener(false))
  }
  t.deepEqual(disabling({ challenge: off }), ['guard-disabled /listeners/0/routes/0/enabled true'])
  t.deepEqual(disabling({ challenge: off, paths: ['/public'] }), [])
  t.deepEqual(disabling({}), [])
})

test('enabling a route in front of a guard is reported at the position of the guard in the draft', (t) => {
  const routes = (enabled: boolean) => [{ ...site, ...off }, { name: 'all', pool: 'web', enabled }, deny]
  t.deepEqual(hazards({ routes: routes(false) }, { routes: routes(true) }), [
    'route-shadowed /listeners/0/routes/2 true',
  ])
})

test('an operator cannot bypass a script or expose a Unix socket by switching a route', (t) => {
  const isAllowed = (routes: (enabled: boolean) => object[], sections: object = {}): boolean => {
    const [before, after] = [true, false].map((enabled) => documentOf([{ routes: routes(enabled) }], sections))
    return (
      authorize({ name: 'kim', role: 'operator' } as Principal, revisionOf(before!), revisionOf(after!)) === undefined
    )
  }
  const scripts = [{ name: 'check', source: 'function onRequest() {}' }]
  const scripted = { ...site, scripts: ['check'] }
  const pools = [{ name: 'web', members: [{ name: 'a', address: 'unix:/run/app.sock' }] }]
  t.true(isAllowed((enabled) => [{ ...deny, enabled }]))
  t.false(isAllowed((enabled) => [{ ...deny, enabled }], { pools }))
  t.false(isAllowed((enabled) => [{ ...scripted, enabled }], { scripts }))
  t.false(isAllowed((enabled) => [{ name: 'all', pool: 'web', enabled: !enabled }, scripted], { scripts }))
})

test('the route tester skips a disabled route', (t) => {
  const document = documentOf([{ routes: [{ ...deny, ...off }, site] }])
  const question = { method: 'GET', target: '/admin', host: 'a.test', headers: [], source: '192.0.2.9' }
  t.is(explainRoute(revisionOf(document), document.listeners[0]!, question).route, 'site')
})

test('only the monitors of disabled listeners and sites pause', (t) => {
  const monitors = [
    { name: 'inside', url: 'http://a.test/', listener: 'web' },
    { name: 'outside', url: 'http://a.test/' },
    { name: 'other', url: 'http://b.test/', listener: 'web' },
  ]
  const running = (listener: object) =>
    effectiveMonitors(documentOf([listener], { monitors })).map(({ enabled }) => enabled)
  t.deepEqual(running({ ...off, routes: [site] }), [false, false, false])
  t.deepEqual(running({ routes: [{ ...site, ...off }] }), [false, false, true])
  t.deepEqual(running({ routes: [site, { ...site, name: 'old', ...off }] }), [true, true, true])
})

test('ACME uses an enabled listener, and warns if there is none', (t) => {
  const acme = {
    accounts: [{ name: 'ca', directory: 'https://ca.test/directory', agreeToTerms: true }],
    certificates: [{ name: 'a', hosts: ['a.test'] }],
  }
  const partly = documentOf([off, https], { acme })
  t.is(plansOf(revisionOf(partly)).get('a')!.challenge, 'tls-alpn-01')
  t.deepEqual(acmeRules.warnings!(partly), [])
  t.like(acmeRules.warnings!(documentOf([off], { acme })), [{ field: '/acme/certificates/0' }])
})

test('GSLB reports a disabled listener as unavailable, not as starting', (t) => {
  const report = new LocalListeners('n1').report(effectiveOf(documentOf([off])), [], 0)
  t.like(report, [{ name: 'web', available: false, checking: undefined }])
})

test('bug: a monitor pauses if the disabled route has its host in upper case', (t) => {
  const monitors = [{ name: 'inside', url: 'http://a.test/', listener: 'web' }]
  t.like(effectiveMonitors(documentOf([{ routes: [{ ...site, ...off, hosts: ['A.test'] }] }], { monitors })), [off])
})

test('bug: xDS clients are not reported as bypassing a disabled route', (t) => {
  const pools = [{ name: 'web', members: ['10.0.0.1:80'], xds: { listener: 'web' } }]
  const warnings = (routes: object[]) => xdsRules.warnings!(documentOf([{ routes }], { pools }))
  t.deepEqual(warnings([{ ...site, ...off }]), warnings([]))
  t.notDeepEqual(warnings([site]), warnings([]))
})
