import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { assessed, poolOf } from '../../operations/alarms/testing/overview.ts'
import { finding } from './finding.ts'
import { findingsView } from './views.ts'

const source = (connection) => [{ name: 'app', type: 'consul', connection, service: 'web' }]
const { document } = validateDocument({
  haechi: 1,
  discovery: { consul: ['east', 'west'].map((name) => ({ name, url: `https://${name}.test` })) },
  pools: ['east', 'east', 'west'].map((connection, at) => ({ name: `p${at}`, discover: source(connection) })),
})
const failing = (kind, name, more = {}) => ({ kind, name, failingNodes: ['n1'], ...more })
const summaryOf = ({ incidents }) =>
  incidents
    .filter(({ cause }) => cause.code.endsWith('-failing'))
    .map(({ cause, consequences }) => [cause, ...consequences].filter(({ code }) => code.endsWith('-failing')))
    .map((findings) => findings.map(({ object }) => object).join(' < '))

test('the pools of one failing connection share a finding, and another connection keeps its own', (t) => {
  const discovery = [{ member: 'app', state: 'failing', members: 1, error: 'refused' }]
  const pools = document.pools.map(({ name }) => ({ ...poolOf(name), discovery }))
  const dependencies = [failing('consul', 'east', { ownFinding: 'discovery-failing' })]
  t.deepEqual(summaryOf(assessed({ pools }, { document, dependencies })), ['p0/app < p1/app', 'p2/app'])
})

const behindProxy = (exceptions: string[]) =>
  validateDocument({
    haechi: 1,
    outboundProxy: { url: 'http://proxy.test:3128', exceptions },
    authProviders: { oidc: [{ name: 'sso', issuer: 'https://id.corp.test', clientId: 'app' }] },
  }).document

test('bug: a service in the exceptions of a failing outbound proxy keeps its own finding', (t) => {
  const dependencies = [
    failing('console-oidc', 'console', { url: 'https://login.cloud.test' }),
    failing('ocsp', 'pki.corp.test:8080'),
    failing('oidc', 'sso'),
    failing('outbound-proxy', 'p'),
  ]
  t.deepEqual(summaryOf(assessed({}, { document: behindProxy(['corp.test']), dependencies })).toSorted(), [
    'ocsp/pki.corp.test:8080',
    'oidc/sso',
    'outbound-proxy/p < console-oidc/console',
  ])
})

test('a failing outbound proxy is the cause of a critical failure behind it, but not of a directory’s', (t) => {
  const affects = () => ({ sites: ['a.test'] })
  const dependencies = [failing('oidc', 'sso', { affects }), failing('ldap', 'staff'), failing('outbound-proxy', 'p')]
  t.deepEqual(summaryOf(assessed({}, { document: behindProxy([]), dependencies })), [
    'outbound-proxy/p < oidc/sso',
    'ldap/staff',
  ])
})

test('the errors that a provider causes on a shared listener do not add the listener’s other sites', (t) => {
  const routes = ['a', 'b'].map((name) => ({ name, hosts: [`${name}.test`], respond: { status: 200 } }))
  const shared = validateDocument({ haechi: 1, listeners: [{ name: 'front', address: '127.0.0.1', port: 80, routes }] })
  const dependencies = [failing('oidc', 'sso', { affects: () => ({ sites: ['a.test'] }) })]
  const exceeded = [finding('warning', 'listener-errors', 'front', { listeners: ['front'] })]
  const [first] = findingsView(assessed({}, { document: shared.document, dependencies, exceeded }), {}).findings
  t.like(first, { object: 'oidc/sso', consequenceCount: 1 })
  t.deepEqual(first.affects.sites, ['a.test'])
})

test('the names that failing resolvers cannot look up share a finding, without the sources of Consul', (t) => {
  const discovery = ['app', 'named'].map((member) => ({ member, state: 'failing', members: 1, error: 'refused' }))
  const pools = ['p0', 'p1'].map((name) => ({ ...poolOf(name), discovery }))
  const dependencies = [failing('dns', 'resolvers', { ownFinding: 'discovery-failing' })]
  t.deepEqual(summaryOf(assessed({ pools }, { document, dependencies })), ['p0/app', 'p0/named < p1/named', 'p1/app'])
})
