import test from 'ava'
import type { ConfigurationDocument } from '../../../../api/contract/types.ts'
import { blankAt } from '../../../../../webui/src/draft/model/filters.ts'
import { featuresInUse, routesOf, turnedOff, turnedOn, type SiteRoute } from './model.ts'

const waf = { name: 'waf', initial: { mode: 'detect' } }
const blocking = blankAt('/listeners/[]/waf')

function routeWith(own: unknown, inherited?: unknown): SiteRoute {
  const routes = [{ name: 'shop', hosts: ['Shop.test'], waf: own }]
  const document = { listeners: [{ name: 'web', protocol: 'http', routes, waf: inherited }] }
  return routesOf(document as unknown as ConfigurationDocument, 'shop.test')[0]!
}

test('a new WAF starts in detect, and leaves nothing behind when it is turned off', (t) => {
  const own = turnedOn(routeWith(undefined), waf)
  t.like(own, { mode: 'detect' })
  t.is(turnedOff(routeWith(own), waf, true), undefined)
})

test('a blocking WAF still blocks after it is turned off and on, whether own or inherited', (t) => {
  for (const [own, inherited] of [
    [blocking, undefined],
    [undefined, blocking],
    [blocking, { ...blocking, mode: 'detect' }],
    [blocking, { ...blocking, mode: 'detect', enabled: false }],
  ]) {
    const off = turnedOff(routeWith(own, inherited), waf, true)
    t.like(off, { enabled: false })
    t.deepEqual(turnedOn(routeWith(off, inherited), waf), own)
  }
})

test('a route that lacks the filter gets the settings of another route of the site', (t) => {
  t.is(turnedOn(routeWith(undefined), waf, blocking), blocking)
})

test('a feature gets a chart only if it is on, or has counts in the range', (t) => {
  const totals = { wafBlocks: 0, rateLimited: 0, cacheHits: 0, cacheMisses: 0, compressionSavedBytes: 0 }
  const off = [routeWith({ enabled: false }, blocking)]
  t.deepEqual(featuresInUse(off, totals), { waf: false, rateLimit: false, cache: false, compression: false })
  t.true(featuresInUse([routeWith(undefined, blocking)], totals).waf)
  t.true(featuresInUse(off, { ...totals, wafBlocks: 1 }).waf)
})
