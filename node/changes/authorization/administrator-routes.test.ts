/** Which changes of routing an operator may make beside scripts, Unix sockets and monitors with secrets. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { administratorPools } from './administrator-references.ts'
import { authorize } from './authorize.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const pool = (name: string, member: object) => ({ name, members: [{ name: 'a', ...member }] })
const poolsWith = (member: object = {}, other: object = {}) => [
  pool('app', { address: '192.0.2.1', port: 80, ...member }),
  pool('other', { address: '192.0.2.2', port: 80, ...other }),
  pool('socket', { address: 'unix:/nonexistent/app.sock' }),
]
const mapTo = (value: string) => ({ maps: [{ name: 'm', key: '$host', entries: [{ exact: 'shop.test', value }] }] })
const shop = { name: 'shop', hosts: ['shop.test'], pool: 'app' }
const added = (route: object = {}) => ({ name: 'added', pool: 'other', ...route })
const blog = added({ hosts: ['blog.test'] })

function site(routes: object[], listener: object = {}, rest: object = {}, ...more: object[]): ConfigurationDocument {
  const checked = validateDocument({
    haechi: 1,
    vips: [{ name: 'main', address: '192.0.2.100' }],
    scripts: [{ name: 'check', source: 'export function onRequest() {}' }],
    pools: poolsWith(),
    listeners: [{ name: 'web', vip: 'main', port: 80, routes, ...listener }, ...more],
    ...rest,
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

const refusal = (before: ConfigurationDocument, after: ConfigurationDocument): string =>
  authorize({ role: 'operator' }, revisionOf(before), revisionOf(after))?.forbidden.text ?? ''

const scripted = { ...shop, paths: ['/admin'], scripts: ['check'] }

test('an operator cannot put an overlapping route before one with a script', (t) => {
  for (const route of [
    {},
    { hosts: ['*.test'] },
    { hosts: ['blog.test'], match: { hostRegex: 'shop' } },
    { paths: ['/admin/users'] },
    { paths: ['/%61dmin'] },
    { paths: ['/ADMIN'], match: { ignoreCase: true } },
    { paths: ['/open'], match: { pathRegex: 'admin' } },
    { paths: ['/open'], rewrite: { prefix: '/admin' } },
  ])
    for (const before of [[scripted], [scripted, added(route)], [blog, scripted]])
      t.regex(refusal(site(before), site([added(route), scripted])), /web\/added.*routes\/1\/scripts/)
})

test('an operator cannot narrow a route with a script, directly or through a map or the listener', (t) => {
  t.regex(refusal(site([scripted]), site([{ ...scripted, match: { methods: ['PUT'] } }])), /scripts/)
  t.regex(refusal(site([scripted]), site([scripted], { normalizePath: 'off' })), /scripts/)
  const routes = [{ ...scripted, match: { values: [{ value: '${map.m}', equals: 'on' }] } }]
  t.regex(refusal(site(routes, {}, mapTo('on')), site(routes, {}, mapTo('off'))), /scripts/)
})

test('an operator can add later and unrelated routes beside a script, and change pools', (t) => {
  for (const routes of [
    [scripted, added()],
    [blog, scripted],
    [added({ paths: ['/administration'] }), scripted],
    [{ ...scripted, pool: 'other' }],
  ])
    t.is(refusal(site([scripted]), site(routes)), '')
})

test('an operator cannot reach a Unix socket by a default pool, route, split, mirror or map', (t) => {
  const mapped = [{ ...shop, poolMap: 'm' }]
  for (const after of [
    site([], { pool: 'socket' }),
    site([{ ...shop, pool: 'socket' }]),
    site([
      {
        name: 'shop',
        pools: [
          { pool: 'app', weight: 1 },
          { pool: 'socket', weight: 1 },
        ],
      },
    ]),
    site([{ ...shop, mirror: { pool: 'socket' } }]),
    site(mapped, {}, mapTo('socket')),
  ])
    t.regex(refusal(site(mapped, {}, mapTo('app')), after), /socket.*pools\/2\/members/)
})

test('an operator can keep or remove a route to a Unix socket, but cannot widen it', (t) => {
  const deny = { name: 'deny', paths: ['/status/private'], respond: { status: 403 } }
  const route = { ...shop, paths: ['/status'], pool: 'socket' }
  const before = site([deny, route])
  for (const after of [
    site([route]),
    site([deny, { ...route, paths: [] }]),
    site([deny, { ...route, rewrite: { prefix: '/' } }]),
    site([deny, route], { port: 81 }),
  ])
    t.regex(refusal(before, after), /socket/)
  for (const after of [site([blog, deny, route]), site([deny])]) t.is(refusal(before, after), '')
})

test('an operator cannot use rules to avoid a script or to widen a route to a Unix socket', (t) => {
  const rules = [{ setPath: { value: '/admin' } }]
  t.regex(refusal(site([scripted]), site([scripted], { rules })), /scripts/)
  t.regex(refusal(site([scripted]), site([added({ paths: ['/open'], rules }), scripted])), /scripts/)
  t.is(refusal(site([scripted]), site([{ ...blog, rules }, scripted])), '')
  const route = { ...shop, paths: ['/status'], pool: 'socket' }
  const denying = { rules: [{ paths: ['/status/private'], respond: { status: 403 } }] }
  const rerouting = { ...blog, rules: [{ setPath: { value: '/status/private' }, next: 'reroute' }] }
  for (const after of [site([route]), site([{ ...route, rules }], denying), site([route, rerouting], denying)])
    t.regex(refusal(site([route], denying), after), /socket/)
})

test('a monitor protects the route that a rule for the Host header leads to', (t) => {
  const listener = { rules: [{ setHeader: { name: 'Host', value: 'blog.test' } }] }
  const to = (name: string) => site([shop, { ...blog, pool: name }], listener, monitorOn({ listener: 'web' }))
  t.regex(refusal(to('app'), to('other')), /monitors\/0\/secrets/)
})

const monitorOn = (listener: object) => ({
  monitors: [
    { name: 'login', url: 'http://shop.test/', secrets: [{ name: 'word', secret: 'a password' }], ...listener },
  ],
})

for (const [kind, rest] of Object.entries({ with: monitorOn({ listener: 'web' }), without: monitorOn({}) })) {
  test(`an operator cannot divert or log the secret of a monitor ${kind} a listener`, (t) => {
    for (const after of [
      site([{ ...shop, pool: 'other' }], {}, rest),
      site([{ ...shop, mirror: { pool: 'other' } }], {}, rest),
      site([added({ paths: ['/login'] }), shop], {}, rest),
      site([], { pool: 'other' }, rest),
      site([shop], { headers: { setRequest: [{ name: 'Referer', value: '${header.authorization}' }] } }, rest),
      site([shop], {}, { ...rest, vips: [{ name: 'main', address: '192.0.2.9' }] }),
      site([shop], {}, { ...rest, pools: poolsWith({ port: 81 }) }),
      site([shop], {}, rest, { name: 'between', address: '192.0.2.1', port: 80, pool: 'other' }),
    ])
      t.regex(refusal(site([shop], {}, rest), after), /monitors\/0\/secrets/)
    const mapped = (to: string) => site([{ ...shop, poolMap: 'm' }], {}, { ...rest, ...mapTo(to) })
    t.regex(refusal(mapped('app'), mapped('other')), /monitors\/0\/secrets/)
    t.true(administratorPools(expandedOf(site([shop], {}, rest))).has('app'), 'no server can register')
  })

  test(`an operator can drain members and change other sites beside a monitor ${kind} a listener`, (t) => {
    const after = site([blog, shop], { pool: 'other' }, { ...rest, pools: poolsWith({ state: 'drain' }, { port: 81 }) })
    t.is(refusal(site([shop], {}, rest), after), '')
  })
}

test('a monitor without a listener does not protect listeners that do not serve its host', (t) => {
  t.is(refusal(site([blog], {}, monitorOn({})), site([blog], { normalizePath: 'forward' }, monitorOn({}))), '')
})
