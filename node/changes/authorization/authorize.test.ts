/** Roles, controllers and limited tokens against administrator-only settings and the objects that those depend on. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { administratorCertificates } from './administrator-references.ts'
import { administratorSections, changedSection } from './administrator-sections.ts'
import { authorize } from './authorize.ts'
import { hasRole, principalOfAuthor } from './principal.ts'
import { mapsReadBy, mayIntercept, mayRefuse } from './route-scope.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const roles = ['viewer', 'operator', 'administrator'] as const
const operator = { role: 'operator' } as const
const administrator = { role: 'administrator' } as const
const members = [{ name: 'a', address: '192.0.2.1', port: 80 }]

const checked = validateDocument({
  haechi: 1,
  vips: [{ name: 'main', address: '192.0.2.100' }],
  scripts: [{ name: 'check', source: 'export function onRequest() {}' }],
  authProviders: { forward: [{ name: 'sso', pool: 'sso' }] },
  pools: [
    { name: 'app', members },
    { name: 'sso', members, tls: { authority: 'sso-ca', certificate: 'sso-key' } },
    { name: 'socket', members: [{ name: 'a', address: 'unix:/nonexistent/app.sock' }] },
  ],
  listeners: [
    {
      name: 'web',
      vip: 'main',
      port: 80,
      pool: 'app',
      routes: [
        { name: 'deny', paths: ['/socket/admin'], respond: { status: 400 } },
        { name: 'socket', paths: ['/socket'], pool: 'socket' },
        { name: 'scripted', paths: ['/admin'], pool: 'app', scripts: ['check'] },
      ],
    },
  ],
})
if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
const before = checked.document

function edited(edit, document = before) {
  const after = structuredClone(document)
  edit(after)
  return after
}
const allows = (principal, edit, document = before) =>
  authorize(principal, revisionOf(document), revisionOf(edited(edit, document))) === undefined

test('a role includes exactly the lower ones', (t) => {
  t.deepEqual(
    roles.map((role) => roles.filter((least) => hasRole({ role }, least))),
    [roles.slice(0, 1), roles.slice(0, 2), [...roles]],
  )
})

test('the author of an earlier command has the role of today, and a deleted one that of a viewer', (t) => {
  const apiTokens = ['olga', 'gone'].map((owner) => ({
    owner,
    name: owner === 'olga' ? 'token' : 'olga',
    role: 'administrator',
  }))
  const state = { user: (name) => (name === 'olga' ? operator : undefined), apiTokens }
  t.deepEqual(
    ['local', 'olga', 'olga/token', 'gone', 'gone/olga', 'local/token', 'system'].map(
      (name) => principalOfAuthor({ name }, state).role,
    ),
    ['administrator', 'operator', 'operator', 'viewer', 'viewer', 'viewer', 'viewer'],
  )
})

test('these settings are administrator-only', (t) => {
  const paths = new Set(administratorSections.map(({ keys }) => keys.join('/')))
  const expected = [
    'acme/accounts',
    'acme/dnsProviders',
    'alarms',
    'authProviders',
    'backups',
    'cacheStore/disk/directory',
    'directory',
    'discovery',
    'gslb/previousSecret',
    'gslb/secret',
    'gslb/sites',
    'listSources',
    'listeners/[]/routes/[]/scripts',
    'listeners/[]/routes/[]/static',
    'listeners/[]/scripts',
    'monitors',
    'outboundProxy',
    'scripts',
    'snmp',
    'syslog',
    'tracing',
    'xds',
  ]
  t.deepEqual(
    expected.filter((path) => !paths.has(path)),
    [],
  )
})

const refused = {
  'a script': (next) => (next.scripts[0].source += '\n'),
  'the removal of a script from a route': (next) => delete next.listeners[0].routes[2].scripts,
  'the removal of a section': (next) => delete next.authProviders,
  'a disabled route with a script': (next) => (next.listeners[0].routes[2].enabled = false),
  'a script on a disabled listener': (next) =>
    next.listeners.push({ ...next.listeners[0], name: 'off', routes: [], enabled: false, scripts: ['check'] }),
  'the address of a called pool': (next) => (next.pools[1].members[0].address = '192.0.2.2'),
  'the TLS settings of a called pool': (next) => delete next.pools[1].tls,
  "a protected key pair in another pool's TLS": (next) => (next.pools[0].tls = { certificate: 'sso-key' }),
  'a protected key pair on a listener': (next) => (next.listeners[0].tls = { certificates: ['sso-key'] }),
  'a protected key pair on the console': (next) => (next.console = { certificate: 'sso-key' }),
  'a new Unix socket': (next) => (next.pools[0].members[0].address = 'unix:/nonexistent/other.sock'),
  'a new pool with a Unix socket': (next) => next.pools.push({ ...next.pools[2], name: 'new' }),
  'an address in place of a Unix socket': (next) => (next.pools[2].members[0].address = '192.0.2.2'),
  'further paths to a Unix socket': (next) => next.listeners[0].routes[1].paths.push('/more'),
  'a Unix socket as the default pool': (next) => (next.listeners[0].pool = 'socket'),
  'another port for a Unix socket': (next) => next.listeners[0].port++,
  'another VIP address for a Unix socket': (next) => (next.vips[0].address = '192.0.2.101'),
  'the removal of a denial before a Unix socket': (next) => next.listeners[0].routes.shift(),
  'a disabled denial before a Unix socket': (next) => (next.listeners[0].routes[0].enabled = false),
  'other paths for a route with a script': (next) => (next.listeners[0].routes[2].paths = ['/other']),
  'another source of client addresses for a script': (next) => (next.listeners[0].clientAddress = { header: 'x' }),
}
for (const [title, edit] of Object.entries(refused))
  test(`an operator is refused ${title}, also at the second attempt`, (t) => {
    const after = edited(edit)
    t.truthy(authorize(operator, revisionOf(before), revisionOf(after)))
    t.truthy(authorize(operator, revisionOf(before), revisionOf(after)))
    t.is(authorize(administrator, revisionOf(before), revisionOf(after)), undefined)
    t.truthy(authorize(operator, revisionOf(before), revisionOf(after)))
  })

for (const [title, edit] of Object.entries({
  'an ordinary pool': (next) => (next.pools[0].members[0].address = '192.0.2.2'),
  "the state of a called pool's member": (next) => (next.pools[1].members[0].state = 'draining'),
  "the weight of a called pool's member": (next) => next.pools[1].members[0].weight++,
  'an unprotected key pair': (next) => (next.console = { certificate: 'other' }),
}))
  test(`an operator may change ${title}`, (t) => void t.true(allows(operator, edit)))

test('an allowed change allows neither another result nor another starting point', (t) => {
  const harmless = edited((next) => next.pools[0].members[0].weight++)
  const harmful = edited(refused['a script'])
  t.is(authorize(operator, revisionOf(before), revisionOf(harmless)), undefined)
  t.truthy(authorize(operator, revisionOf(before), revisionOf(harmful)))
  t.truthy(authorize(operator, revisionOf(harmful), revisionOf(harmless)))
  t.truthy(authorize({ role: 'viewer' }, revisionOf(before), revisionOf(harmless)))
})

test('a grant never allows more than the operator role', (t) => {
  const document = edited((next) => (next.pools[1].maintenance = { enabled: false }))
  const principal = { role: 'viewer', grants: () => [{ rights: ['maintenance'], sites: [], pools: ['sso', 'app'] }] }
  t.true(allows(principal, (next) => (next.pools[0].maintenance = { enabled: true }), document))
  t.false(allows(principal, (next) => (next.pools[1].maintenance = { enabled: true }), document))
})

test('the authority and the key pair of a called pool are administrator-only', (t) => {
  t.deepEqual([...administratorCertificates(expandedOf(before)).keys()], ['sso-ca', 'sso-key'])
})

for (const [section, value] of Object.entries({ directory: { ldap: {} }, backups: [{ name: 'b' }] }))
  test(`an administrator's token with topics cannot change ${section}, which gives access`, (t) => {
    const edit = (next) => (next[section] = value)
    t.false(allows({ ...administrator, token: { topics: ['configuration'] } }, edit))
    t.true(allows({ ...administrator, token: { topics: ['configuration'] } }, refused['a script']))
    t.true(allows({ ...administrator, token: { topics: [] } }, edit))
  })

test('entries on the way to a protected field count by name, not by position', (t) => {
  const sections = [{ keys: ['list', '[]', 'secret'] }]
  const differs = (was, now) => changedSection(sections, { list: was }, { list: now }) !== undefined
  const [a, b] = [
    { name: 'a', secret: 1 },
    { name: 'b', secret: 2 },
  ]
  t.false(differs([a, b], [b, { name: 'plain' }, a]))
  t.false(differs(undefined, []))
  t.true(differs([a], [{ ...a, name: 'b' }]))
  t.true(differs([a, b], [a]))
  t.true(differs([a], [{ ...a, secret: 2 }]))
})

test("a controller changes its own objects, and neither a user's nor another controller's", (t) => {
  const add = (managedBy) => (next) => next.pools.push({ ...next.pools[0], name: 'new', managedBy })
  const controller = { controller: 'east' }
  t.true(allows(controller, add('kubernetes/east/shop')))
  t.false(allows(controller, add('kubernetes/west/shop')))
  t.false(allows(controller, add(undefined)))
  t.false(allows(controller, (next) => next.pools[0].members[0].weight++))
  t.false(allows(controller, (next) => (next.accessLists = [{ name: 'list' }])))
  t.false(allows(controller, (next) => (next.authProviders.forward[0].pool = 'app')))
  t.false(allows(controller, refused['a script']))
})

for (const [title, earlier, expected] of [
  ['another host', { hosts: ['blog.test'] }, false],
  ['another spelling of the host', { hosts: ['SHOP.test.'] }, true],
  ['a wildcard', { hosts: ['*.test'] }, true],
  ['a host pattern', { hosts: ['blog.test'], match: { hostRegex: '^SHOP' } }, true],
  ['a pattern for other hosts', { hosts: ['blog.test'], match: { hostRegex: '^www' } }, false],
  ['another path', { paths: ['/administration'] }, false],
  ['a shorter path', { paths: ['/'] }, true],
  ['a longer path', { paths: ['/Admin/users'] }, true],
  ['an exact path', { paths: ['/open'], match: { pathsExact: ['/admin'] } }, true],
  ['a dot segment', { paths: ['/open/..'] }, true],
] as const)
  test(`a route with ${title} ${expected ? 'may overlap' : 'cannot overlap'} shop.test/admin`, (t) => {
    const [a, b] = [
      { hosts: [], paths: [], ...earlier },
      { hosts: ['shop.test'], paths: ['/admin'] },
    ]
    t.deepEqual([mayIntercept(a, b), mayIntercept(b, a)], [expected, expected])
  })

test('bug: a deny route may refuse the requests that a route rewrites to its path', (t) => {
  const denying = { hosts: [], paths: ['/admin'] }
  t.false(mayRefuse(denying, { hosts: [], paths: ['/v1'] }))
  t.true(mayRefuse(denying, { hosts: [], paths: ['/v1'], rewrite: { prefix: '/' } }))
})

test('a map counts as read if a variable, the key of a read map or one of its values names it', (t) => {
  const maps = [
    { name: 'first', key: '${map.second}' },
    { name: 'second', key: '$host', variables: true, entries: [{ value: '${map.third}' }] },
    { name: 'third', key: '$host' },
    { name: 'other', key: '$host' },
  ]
  t.deepEqual(mapsReadBy('${map.first}', { maps }), maps.slice(0, 3))
  t.deepEqual(mapsReadBy('', { maps }, ['other']), maps.slice(3))
})

test('bug: the earlier command of a token has no more rights than the token, and none once it is revoked', (t) => {
  const state = { user: () => ({ role: 'administrator' }), apiTokens: [{ owner: 'kim', name: 'ci', role: 'operator' }] }
  const roles = ['kim/ci', 'kim/revoked'].map((name) => principalOfAuthor({ name }, state).role)
  t.deepEqual(roles, ['operator', 'viewer'])
})
