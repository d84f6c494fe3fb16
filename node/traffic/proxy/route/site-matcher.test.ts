/** Which guards of `sites` a request gets: by name, by path, after a rewrite, and as an unknown host. */
import test from 'ava'
import { atOnce } from '../../../base/slices/steps.ts'
import { derivedGuardsOf, maxDerivedSites } from '../../../config/sites/derived-guards.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { validateDocument } from '../../../config/validate.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { assumedClient } from './assumed-client.ts'
import { Matcher } from './matcher.ts'
import { routePlanOf } from './plan.ts'
import { SiteMatcher } from './site-matcher.ts'

const access = { allowSources: ['10.0.0.0/8'] }
const shop = { name: 'shop', hosts: ['shop.test'] }
const shopRoute = { ...shop, pool: 'shop' }
const blogRoute = { name: 'blog', hosts: ['blog.test'], pool: 'blog' }
const pools = Object.entries({ shop: 1, copy: 1, blog: 2, api: 3 }).map(([name, port]) => ({
  name,
  members: [{ name: 'a', address: '192.0.2.1', port }],
}))

/** Returns a function that lists the settings for a URL on the last listener. */
function policies(sites: object[], listeners: object[], more = {}) {
  const placed = listeners.map((one, at) => ({ name: `l${at}`, address: `127.0.0.${at + 1}`, port: 80, ...one }))
  const checked = validateDocument({ pools, sites, listeners: placed, ...more })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  const { document } = checked
  const listener = document.listeners.at(-1)!
  const plan = {
    name: listener.name,
    routes: listener.routes.map((route) => routePlanOf(route, 0, new Map())),
    normalizePath: listener.normalizePath ?? 'match',
    derivedGuards: atOnce(derivedGuardsOf(document)).byListener.get(listener.name),
  }
  const matcher = new Matcher(plan, ascii)
  const siteMatcher = new SiteMatcher(plan, siteIndexOf(document.sites))
  return (host: string, path = '/'): string => {
    const bytes = ascii(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
    const head = new Head()
    head.parseRequest(bytes, 0, bytes.length, 100)
    const client = assumedClient(listener, '192.0.2.9', host)
    const policy = siteMatcher.match(head, matcher, matcher.match(head, bytes, client.address, client), client)
    if (typeof policy !== 'object') return policy ?? ''
    return policy.layers.flatMap(({ settings }) => Object.keys(settings)).join()
  }
}

test('a guarded path matches in every letter case and spelling, whatever the listener normalizes', (t) => {
  for (const normalizePath of ['match', 'forward', 'off']) {
    const at = policies([{ ...shop, paths: [{ path: '/admin/', access }] }], [{ routes: [shopRoute], normalizePath }])
    for (const path of ['/admin', '/Admin/a', '//admin', '/%41dmin', '/admin;a', '/admin%2Fa', '/;a/admin', '/admin?a'])
      t.is(at('SHOP.test.:80', path), 'access', `${normalizePath} ${path}`)
    t.is(at('shop.test', '/a/../admin'), normalizePath === 'forward' ? 'access' : 'bad-request')
    t.is(at('shop.test', '/administration'), '')
  }
})

test('a guarded path matches whatever its first character is', (t) => {
  const requests = { '/': '/a', '/.git': '/.GIT', '/Zone': '/zone', '/%61': '/A', '/~a': '/~a', '/_a': '/_A' }
  for (const [path, request] of Object.entries(requests))
    t.is(
      policies([{ ...shop, paths: [{ path, access }] }], [{ routes: [shopRoute] }])('shop.test', request),
      'access',
      path,
    )
})

test('an exception holds only for its exact spelling, and only in its own site', (t) => {
  const own = { ...shop, access, paths: [{ path: '/hooks', except: ['access'] }] }
  const listener = { routes: [shopRoute], normalizePath: 'forward' }
  const at = policies([own], [listener])
  t.is(at('shop.test', '/hooks/a%20b'), '')
  for (const path of ['/Hooks', '/%68ooks', '//hooks', '/hooks;a', '/hooks%2Fa', '/hooks/../a'])
    t.is(at('shop.test', path), 'access', path)
  t.is(policies([own, { name: 'all', hosts: ['*.test'], access }], [listener])('shop.test', '/hooks'), 'access')
})

test('a rewrite adds the guards of the new path, and gains no exception', (t) => {
  const paths = [
    { path: '/admin', deny: true },
    { path: '/hooks', except: ['access'] },
  ]
  const rewriting = { ...shopRoute, name: 'v1', paths: ['/v1'], rewrite: { prefix: '/' } }
  const at = policies([{ ...shop, access, paths }], [{ routes: [rewriting, shopRoute] }])
  t.is(at('shop.test', '/v1/Admin'), 'access,deny')
  t.is(at('shop.test', '/v1/hooks'), 'access')
})

test('unknown hosts get the guards of a site only where they reach its servers', (t) => {
  const sites = [{ ...shop, access, compression: {} }]
  const named = { routes: [shopRoute, blogRoute] }
  const at = policies(sites, [named, { pool: 'copy' }])
  t.is(at('127.0.0.2'), 'access')
  t.is(at('blog.test'), 'access', 'the name of a site with other servers')
  t.is(policies(sites, [named, { pool: 'blog' }])('127.0.0.2'), '')
  t.is(policies(sites, [{ pool: 'shop' }])('127.0.0.1'), 'access', 'a site that only the default pool serves')
})

test('another site on the same servers keeps its own policy', (t) => {
  const at = policies(
    [{ ...shop, access }],
    [{ routes: [shopRoute, { ...blogRoute, pool: 'shop' }] }, { pool: 'shop' }],
  )
  t.is(at('blog.test'), '')
  t.is(at('other.test'), 'access')
})

test('a path for all hosts closes for unknown hosts once every site guards it', (t) => {
  const api = { name: 'api', paths: ['/api'], pool: 'api' }
  t.is(policies([{ ...shop, access }], [{ routes: [api, shopRoute] }])('127.0.0.1', '/api'), 'access')
  t.is(policies([{ ...shop, access }], [{ routes: [api, shopRoute, blogRoute] }])('127.0.0.1', '/api'), '')
})

test('the hosts of a pool map are not unknown', (t) => {
  const entries = ['shop', 'blog'].map((name) => ({ exact: `${name}.test`, value: name }))
  const maps = [{ name: 'hosts', key: '$host', default: 'shop', entries }]
  const at = policies([{ ...shop, access }], [{ routes: [{ name: 'all', poolMap: 'hosts' }] }], { maps })
  t.is(at('blog.test'), '')
  t.is(at('127.0.0.1'), 'access')
})

test('unknown hosts are refused where too many different policies share the servers', (t) => {
  const withSites = (length: number, requests: (at: number) => number): string => {
    const names = Array.from({ length }, (_, at) => ({ name: `s${at}`, hosts: [`s${at}.test`] }))
    const sites = names.map((one, at) => ({ ...one, rateLimit: { requests: requests(at) } }))
    return policies(sites, [{ pool: 'shop', routes: names.map((one) => ({ ...one, pool: 'shop' })) }])('127.0.0.1')
  }
  t.is(
    withSites(maxDerivedSites + 1, (at) => at + 1),
    'deny',
  )
  t.is(
    withSites(maxDerivedSites + 1, () => 1),
    'rateLimit',
  )
})
