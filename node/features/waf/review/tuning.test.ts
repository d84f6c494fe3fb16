/** Where a review stores its result, checked with the route tester. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { explainRequest } from '../../../traffic/proxy/control/explain-filters.ts'
import { withSite } from '../event-site.ts'
import { findSite } from './site.ts'
import { tuned } from './tuning.ts'
import { expandedOf, revisionOf } from '../../../config/testing/revisions.ts'

const waf = { mode: 'detect' }
const route = (name: string, more = {}) => ({ name, hosts: [`${name}.test`], pool: 'web', ...more })
const shop = (more: object) => ({ name: 'shop', hosts: ['shop.test'], ...more })

function valid(input: object) {
  const result = validateDocument(JSON.parse(JSON.stringify(input)))
  if (!result.ok) throw new Error(JSON.stringify([input, result.problems]))
  return result.document
}

function blocked(listener: object, { sites, host = 'shop.test' } = {}) {
  const listeners = [{ name: 'front', address: '127.0.0.1', port: 80, pool: 'web', ...listener }]
  const document = valid({ pools: [{ name: 'web' }], listeners, sites })
  return tuned(revisionOf(document), findSite(expandedOf(document), { host }), {
    exclusions: [{ rule: 1 }],
    block: true,
  })
}

/** The mode and the excluded rules at each URL. */
function modes(input: object, ...urls: string[]): Promise<string[]> {
  const document = valid(input)
  const [listener] = document.listeners
  return Promise.all(
    urls.map(async (url) => {
      const { host, pathname: target } = new URL(`http://${url}`)
      const { filters } = await explainRequest(revisionOf(document), listener, {
        method: 'GET',
        target,
        host,
        headers: [],
        source: '192.0.2.1',
      })
      const [filter] = filters
      return filter?.settings.map(({ value }) => value).join(' ') ?? 'off'
    }),
  )
}

test('bug: a site blocks on its shared routes too', async (t) => {
  const routes = [route('api', { hosts: [], paths: ['/api'] }), route('shop', { paths: ['/app'] }), route('blog')]
  const listener = { routes, waf: { ...waf, exclusions: [{ rule: 7 }] } }
  t.deepEqual(
    await modes(blocked(listener), 'shop.test/', 'shop.test/app', 'shop.test/api', 'blog.test/', 'blog.test/api'),
    ['block 7, 1', 'block 7, 1', 'block 7, 1', 'detect 7', 'detect 7'],
  )
})

test('a listener that names the site without a WAF is covered', async (t) => {
  const listeners = [{}, { waf }].map((more, at) => ({
    name: `l${at}`,
    address: '127.0.0.1',
    port: 80 + at,
    routes: [route('shop')],
    ...more,
  }))
  const document = valid({ pools: [{ name: 'web' }], listeners })
  t.deepEqual(
    await modes(
      tuned(revisionOf(document), findSite(expandedOf(document), { host: 'shop.test' }), {
        exclusions: [],
        block: true,
      }),
      'shop.test/',
    ),
    ['block'],
  )
})

test('a WAF on a site or path is switched in place, and keeps its exceptions', async (t) => {
  const paths = [
    { path: '/admin', waf },
    { path: '/hook', except: ['waf'] },
  ]
  const urls = ['shop.test/', 'shop.test/hook']
  const whole = blocked({}, { sites: [shop({ waf, paths })] })
  t.deepEqual(await modes(whole, ...urls), ['block 1', 'off'])
  t.deepEqual(await modes(blocked({}, { sites: [shop({ paths: paths.slice(0, 1) })] }), ...urls, 'shop.test/admin'), [
    'off',
    'off',
    'block 1',
  ])
  const siteOf = (path: string) => withSite({ listener: 'front', route: '', host: 'Shop.test:80', path }, whole).site
  t.deepEqual(['/', '/hook', '/Hook'].map(siteOf), ['shop', undefined, 'shop'])
})

test('all names of an entry switch, but sites below a wildcard keep their mode', async (t) => {
  const routes = [route('shop'), route('blog'), route('rest', { hosts: ['*.test'] })]
  for (const [mode, ...hosts] of [
    ['block 1', 'shop.test', 'blog.test'],
    ['detect', '*.test'],
  ])
    t.deepEqual(await modes(blocked({ routes }, { sites: [shop({ hosts, waf })] }), 'shop.test/', 'blog.test/'), [
      'block 1',
      mode,
    ])
  t.deepEqual(await modes(blocked({ routes, waf }, { host: '*.test' }), 'a.test/', 'blog.test/'), ['block', 'detect'])
})

test('a route that turns the WAF off stays open', async (t) => {
  const routes = [route('shop', { name: 'upload', paths: ['/up'], waf: { enabled: false } }), route('shop')]
  t.deepEqual(await modes(blocked({ routes, waf }), 'shop.test/', 'shop.test/up'), ['block', 'off'])
})
