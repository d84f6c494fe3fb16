/** A document of 0.8.0 keeps its effect, and regains the guards and cookie flags that it had lost. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { newerFields } from '../levels.ts'
import { readStored } from '../load.ts'
import { canonicalText } from '../schema/canonical.ts'
import { validateInput } from '../typed.ts'
import { storedForm } from './migrate.ts'
import { withFilledDefaults } from './replaced-groups.ts'

function documentOf({ listener = {}, route = {}, site = {}, paths }) {
  const routes = [{ name: 'wiki', hosts: ['wiki.test'], pool: 'web', ...route }]
  const result = validateInput({
    pools: [{ name: 'web' }],
    authProviders: { basic: ['staff', 'guests'].map((name) => ({ name, users: [{ name, password: 'long-enough' }] })) },
    listeners: [{ name: 'web', address: '0.0.0.0', port: 80, routes, ...listener }],
    sites: [{ name: 'shop', hosts: ['shop.test'], servers: ['10.0.0.1:80'], ...site, paths }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

function loaded(stored) {
  const result = atOnce(readStored(canonicalText(stored)))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const origins = ['https://a.test']
const own = (path, servers, fields) => ({ path, servers: [servers], ...fields })
const excluding = (...rules) => ({ mode: 'block', exclusions: rules.map((rule) => ({ rule })) })
const claims = [{ name: 'groups', values: ['admins'] }]

/** What a user gave 0.8.0, and the fields that differ in the migrated document. */
const cases = {
  'filled defaults are dropped': [{ route: { cache: { staleIfError: '5m' } }, site: { compression: {} } }, {}],
  'a default that replaced another value is written': [
    { listener: { cors: { origins, credentials: true } }, route: { cors: { origins: ['*'], credentials: false } } },
    {},
  ],
  'a dropped cache key is cleared': [
    { site: { cache: { key: { query: [] } } }, paths: [{ path: '/a', cache: {} }] },
    { paths: [{ path: '/a', cache: {}, clear: ['cache.key'] }] },
  ],
  'a dropped rewrite.host is cleared': [
    { site: { rewrite: { host: 'app' } }, paths: [{ path: '/a', rewrite: { prefix: '/b' } }] },
    { paths: [{ path: '/a', rewrite: { prefix: '/b' }, clear: ['rewrite.host'] }] },
  ],
  'cookie flags hold again, but a removal of one does not': [
    {
      site: { rewriteResponse: { cookieSecure: true, cookieHttpOnly: false } },
      paths: [{ path: '/a', rewriteResponse: {} }],
    },
    { paths: [{ path: '/a', rewriteResponse: {}, clear: ['rewriteResponse.cookieHttpOnly'] }] },
  ],
  'the blocking rules of the listener hold again, but not its looser settings': [
    { listener: { waf: { ruleSet: 'own', paranoiaLevel: 2, failurePolicy: 'open' } }, site: { waf: {} } },
    { site: { waf: { mode: 'block', failurePolicy: 'closed' } } },
  ],
  'a site still blocks below a listener that detects, without its rules and exclusions': [
    { listener: { waf: { mode: 'detect', ruleSet: 'new', exclusions: [{ rule: 1 }] } }, site: { waf: {} } },
    { site: { waf: { mode: 'block' }, clear: ['waf.ruleSet'] } },
  ],
  'a route gains no exclusion of its listener': [
    { listener: { waf: { exclusions: [{ rule: 1 }] } }, route: { waf: {} } },
    { route: { waf: { mode: 'block' }, clear: ['waf.exclusions'] } },
  ],
  'a path keeps the exclusions of its site': [
    { site: { waf: { mode: 'block', exclusions: [{ rule: 1 }] } }, paths: [{ path: '/a', waf: { mode: 'block' } }] },
    {},
  ],
  'a route below a site with exclusions keeps these, and gains none of its listener': [
    {
      listener: { waf: excluding(1) },
      route: { hosts: ['shop.test'], waf: excluding(3) },
      site: { servers: undefined, waf: { ...excluding(2), mode: 'detect' } },
    },
    { route: { hosts: ['shop.test'], waf: excluding(3, 2), clear: ['waf.exclusions'] } },
  ],
  'a route for all hosts keeps the exclusions of a site only for its hosts': [
    {
      listener: { waf: excluding(1) },
      route: { hosts: [], waf: {} },
      site: { waf: { ...excluding(2), mode: 'detect' } },
    },
    {
      route: {
        hosts: [],
        waf: { mode: 'block', exclusions: [{ rule: 2, host: 'shop.test' }] },
        clear: ['waf.exclusions'],
      },
    },
  ],
  'a path keeps the exclusions of its site, and gains none of its route': [
    {
      route: { hosts: ['shop.test'], waf: excluding(1) },
      site: { servers: undefined, waf: excluding(2) },
      paths: [{ path: '/a', waf: excluding(3) }],
    },
    { paths: [{ path: '/a', waf: excluding(3, 2), clear: ['waf.exclusions'] }] },
  ],
  'a path does not clear the exclusions of a listener that its site has cleared': [
    { listener: { waf: excluding(1) }, site: { waf: excluding(2) }, paths: [{ path: '/a', waf: excluding(3) }] },
    { site: { waf: excluding(2), clear: ['waf.exclusions'] } },
  ],
  'the claims of the same provider hold again': [
    { listener: { auth: { provider: 'staff', claims } }, route: { auth: { provider: 'staff' } } },
    {},
  ],
  'a route in maintenance admits nobody new': [
    { listener: { maintenance: { allow: ['10.0.0.0/8'] } }, route: { maintenance: {} } },
    { route: { maintenance: { allow: [] } } },
  ],
  'the servers of a path get nothing from a shorter path': [
    { site: { retries: 1 }, paths: [own('/a', 'a:80', { retries: 5, slowStart: '1m' }), own('/a/b', 'b:80')] },
    {
      paths: [
        own('/a', 'a:80', { retries: 5, slowStart: '1m' }),
        own('/a/b', 'b:80', { retries: 1, clear: ['slowStart'] }),
      ],
    },
  ],
  'the servers of a path keep their own cookie': [
    {
      site: { persistence: { type: 'cookie', cookieName: 'S', cookie: { path: '/x' } } },
      paths: [own('/a', 'a:80', { persistence: { type: 'cookie' } })],
    },
    {
      paths: [
        own('/a', 'a:80', {
          persistence: { type: 'cookie', cookie: { path: '/' } },
          clear: ['persistence.cookieName'],
        }),
      ],
    },
  ],
}

for (const [title, [given, changed]] of Object.entries(cases))
  test(`0.8.0: ${title}`, (t) => {
    const migrated = loaded(withFilledDefaults(documentOf(given)))
    t.deepEqual(migrated, documentOf({ ...given, ...changed }))
    t.deepEqual(newerFields(migrated, 11), [], 'it can be changed during the upgrade')
    t.notRegex(canonicalText(storedForm(migrated, true)), /"clear"|"format"/)
    for (const isUpgrading of [true, false]) t.deepEqual(loaded(storedForm(migrated, isUpgrading)), migrated)
    t.deepEqual(loaded(storedForm(documentOf(given), false)), documentOf(given), 'a new document is not migrated')
  })

test('a `clear` that 0.8.0 cannot follow needs a finished upgrade', (t) => {
  const listener = { cors: { origins }, waf: { ruleSet: 'own' } }
  for (const site of [{ clear: ['cors'] }, { waf: {}, clear: ['waf.ruleSet'] }])
    t.deepEqual(newerFields(documentOf({ listener, site }), 11), [{ field: '/sites/0/clear', level: 12 }])
})
