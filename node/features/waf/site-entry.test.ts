/** Exclusions and reviews for a site whose routes come from its entry. */
import test from 'ava'
import { validateInput } from '../../config/typed.ts'
import { withExclusion } from './add-exclusion.ts'
import { exclusionLists } from './exclusion-lists.ts'
import { findSite } from './review/site.ts'
import { tuned } from './review/tuning.ts'
import { expandedOf, revisionOf } from '../../config/testing/revisions.ts'

const servers = ['192.0.2.1:80']
const shop = { name: 'shop', hosts: ['shop.test', 'www.shop.test'], servers, paths: [{ path: '/api', servers }] }
const blog = { name: 'blog', hosts: ['blog.test', '*.blog.test'], servers }
const front = (more: object) => [{ name: 'http', address: '0.0.0.0', port: 80, ...more }]

function valid(input: object) {
  const result = validateInput(JSON.parse(JSON.stringify(input)))
  if (!result.ok) throw new Error(JSON.stringify([input, result.problems]))
  return result.document
}

const exclusion = { rule: 1, path: '/api/a' }
const ofEvent = { ...exclusion, host: 'www.shop.test' }

for (const place of [{ site: 'shop' }, { listener: 'http', route: 'shop-api' }, { listener: 'http' }]) {
  test(`an exclusion for ${JSON.stringify(place)} and one name goes into the site’s WAF, for all names`, (t) => {
    const document = valid({ sites: [{ ...shop, waf: {} }, blog] })
    const next = valid(withExclusion(revisionOf(document), { ...place, exclusion: ofEvent }))
    t.deepEqual(next, valid({ sites: [{ ...shop, waf: { exclusions: [exclusion] } }, blog] }))
    t.deepEqual(withExclusion(revisionOf(next), { ...place, exclusion: ofEvent }), next)
  })

  test(`with the listener’s WAF, an exclusion for ${JSON.stringify(place)} goes into the site alone`, (t) => {
    const listeners = front({ waf: {} })
    const next = valid(
      withExclusion(revisionOf(valid({ listeners, sites: [shop, blog] })), { ...place, exclusion: ofEvent }),
    )
    t.deepEqual(next, valid({ listeners, sites: [{ ...shop, wafExclusions: [exclusion] }, blog] }))
    const lists = exclusionLists(expandedOf(next)).filter(({ exclusions }) => exclusions.length > 0)
    t.deepEqual(
      lists.map(({ route }) => route.name),
      ['shop-api', 'shop'],
    )
  })
}

test('an exclusion keeps a host below a wildcard, and one that is given instead of the site', (t) => {
  const document = valid({ sites: [shop, blog].map((site) => ({ ...site, waf: {} })) })
  const tenant = { ...exclusion, host: 'a.blog.test' }
  t.deepEqual(withExclusion(revisionOf(document), { site: 'blog', exclusion: tenant }).sites[1].waf.exclusions, [
    tenant,
  ])
  t.deepEqual(withExclusion(revisionOf(document), { site: 'www.shop.test', exclusion }).sites[0].waf.exclusions, [
    ofEvent,
  ])
})

test('an exclusion for a whole route does not spread to the other routes of its site', (t) => {
  const routes = [{ name: 'posts', match: { methods: ['POST'] } }]
  const document = valid({
    listeners: front({ waf: {} }),
    sites: [
      { ...shop, routes },
      { ...blog, hosts: ['b.test'] },
    ],
  })
  const add = (route: string) =>
    withExclusion(revisionOf(document), { listener: 'http', route, exclusion: { rule: 1 } })
  t.regex(add('shop-api').message, /made from site shop/)
  t.deepEqual(add('shop-posts').sites[0].routes[0].wafExclusions, [{ rule: 1 }])
  t.deepEqual(add('blog').sites[1].wafExclusions, [{ rule: 1 }])
})

test('an exclusion for a site without any WAF is refused', (t) => {
  const document = valid({ sites: [shop] })
  for (const place of [{ site: 'shop' }, { listener: 'http', route: 'shop' }, { listener: 'http' }])
    t.regex(withExclusion(revisionOf(document), { ...place, exclusion: ofEvent }).message, /not enabled|no WAF|is off/i)
})

test('a review under the listener’s WAF changes only the entry of its site', (t) => {
  const listeners = front({ waf: { mode: 'detect' } })
  const document = valid({ listeners, sites: [shop, blog] })
  const accept = (block: boolean) =>
    valid(
      tuned(revisionOf(document), findSite(expandedOf(document), { host: 'shop.test' }), {
        exclusions: [exclusion],
        block,
      }),
    )
  t.deepEqual(accept(false), valid({ listeners, sites: [{ ...shop, wafExclusions: [exclusion] }, blog] }))
  t.deepEqual(
    accept(true),
    valid({ listeners, sites: [{ ...shop, waf: { mode: 'block', exclusions: [exclusion] } }, blog] }),
  )
})

test('a listener does not begin to block for a site that only detects', (t) => {
  const pools = [{ name: 'web' }]
  const accept = (site: object) => {
    const document = valid({ pools, listeners: front({ pool: 'web', waf: { mode: 'detect' } }), sites: [site] })
    return tuned(revisionOf(document), findSite(expandedOf(document), { listener: 'http' }), {
      exclusions: [],
      block: true,
    })
  }
  t.regex(accept(shop).message, /site shop.*block/)
  t.like(accept({ ...shop, waf: { mode: 'block' } }).listeners, [{ waf: { mode: 'block' }, routes: [] }])
})
