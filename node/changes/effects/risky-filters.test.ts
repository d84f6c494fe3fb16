import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { riskyFilters } from './risky-filters.ts'

const authProviders = { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] }

function documentOf(listeners: object[], sites?: object[]) {
  const result = validateDocument({
    haechi: 1,
    authProviders,
    pools: [{ name: 'a' }, { name: 'b' }],
    listeners: listeners.map((one, at) => ({ name: `l${at}`, address: '192.0.2.1', port: 80 + at, pool: 'a', ...one })),
    ...(sites && { sites }),
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const fields = (listeners: object[], sites?: object[], active = documentOf([])): string[] =>
  atOnce(riskyFilters(active, documentOf(listeners, sites))).map(({ field }) => field)

const hosts = ['shop.example']
const https = { protocol: 'https', tls: { certificates: ['shop'] } }
const toHttps = { name: 'r', hosts, redirect: { scheme: 'https' } }

test('passwords over plain HTTP are reported, unless the listener redirects, is local or is behind a proxy', (t) => {
  const auth = { provider: 'staff' }
  const sites = [{ name: 'shop', hosts, auth }]
  const shop = { routes: [{ name: 'r', hosts, pool: 'a' }] }
  t.deepEqual(fields([{ auth }]), ['/listeners/0/auth'])
  t.deepEqual(fields([{}], sites), ['/sites/0/auth'])
  t.deepEqual(fields([shop, { ...shop, ...https }], sites), ['/sites/0/auth'])
  t.deepEqual(fields([{ routes: [toHttps] }, { ...shop, ...https }], sites), [])
  const clientAddress = { header: 'X-Forwarded-For', trusted: ['192.0.2.9'] }
  for (const safe of [https, { redirectToHttps: 443 }, { address: '127.0.0.1' }, { clientAddress }, { enabled: false }])
    t.deepEqual(fields([{ auth, ...safe }]), [])
})

test('a risk is not hard, and a later change or a rename does not report it again', (t) => {
  const auth = { provider: 'staff' }
  const active = documentOf([{ auth }])
  t.like(atOnce(riskyFilters(documentOf([{}]), active)), [{ kind: 'risky-setting', isHard: false, object: 'l0' }])
  t.deepEqual(fields([{ auth, name: 'renamed', pool: 'b' }], undefined, active), [])
})

test('a cache lifetime for every path is reported, but not one for some paths, for errors or by cookie', (t) => {
  const cache = { ttl: [{ freshFor: '1h' }] }
  t.deepEqual(fields([{ cache }]), ['/listeners/0/cache/ttl'])
  t.deepEqual(fields([{}], [{ name: 'shop', hosts, cache }]), ['/sites/0/cache/ttl'])
  t.deepEqual(fields([{ routes: [{ name: 'r', paths: ['/assets'], pool: 'a', cache }] }]), [])
  for (const safe of [{}, { ttl: [{ statuses: '404', freshFor: '1m' }] }, { ...cache, key: { cookies: ['session'] } }])
    t.deepEqual(fields([{ cache: safe }]), [])
})
