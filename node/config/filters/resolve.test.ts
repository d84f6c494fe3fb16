/** Whose settings apply to a request, and in which order. */
import test from 'ava'
import { filterNames } from '../schema/filter-settings.ts'
import type { SitePath, SitePolicy } from '../schema/site.ts'
import { layersOf, type Layer } from '../sites/policy.ts'
import { resolveFilter, resolveFilters, type FilterOwner, type Owner } from './resolve.ts'

function layersWith(ofSite: object, ofPath?: object, isExact = true): Layer[] {
  const paths = ofPath === undefined ? [] : [{ path: '/a', ...ofPath } as SitePath]
  const site = { name: 'shop', hosts: ['shop.test'], ...ofSite, paths } as SitePolicy
  const matches = paths.map((path) => ({ path, isExact }))
  return layersOf(site, matches, false)
}

const nameOf = (owner: Owner): string => (typeof owner === 'string' ? owner : owner.path ? 'path' : 'site')

const wafOf = (listener: FilterOwner, route: FilterOwner | undefined, layers: Layer[]) =>
  resolveFilter('waf', listener, route, layers)[0]?.settings

test('every filter of the schema is resolved', (t) => {
  const listener = Object.fromEntries(filterNames.map((name) => [name, name === 'scripts' ? ['check'] : {}]))
  const names = resolveFilters(listener, undefined, []).map(({ name }) => name)
  t.deepEqual(names.toSorted(), filterNames.toSorted())
})

test('guards run for each owner, the narrowest rate limit comes first, and other filters run once', (t) => {
  const all = { cache: {}, rateLimit: { requests: 1 }, auth: { provider: 'staff' } }
  t.deepEqual(
    resolveFilters(all, all, layersWith(all, all)).map(({ name, owner }) => `${nameOf(owner)}.${name}`),
    [
      'path.rateLimit',
      'route.rateLimit',
      'site.rateLimit',
      'listener.rateLimit',
      'site.auth',
      'path.auth',
      'route.auth',
      'path.cache',
    ],
  )
})

test('bug: a site that sets the WAF to block keeps the rule set of the listener', (t) => {
  const listener = { waf: { mode: 'detect', ruleSet: 'own' } }
  const layers = layersWith({ waf: { mode: 'block' } })
  for (const route of [undefined, { waf: { enabled: false } }])
    t.like(wafOf(listener, route, layers), { mode: 'block', ruleSet: 'own' })
})

test('a site that only detects cannot end the blocking of the listener, but a route can', (t) => {
  const listener = { waf: { mode: 'block' } }
  const layers = layersWith({ waf: { mode: 'detect', anomalyThreshold: 100 } })
  for (const route of [undefined, { waf: { paranoiaLevel: 2 } }])
    t.like(wafOf(listener, route, layers), { mode: 'block', anomalyThreshold: 5 })
  t.like(wafOf(listener, { waf: { mode: 'detect' } }, layers), { mode: 'detect' })
})

test('another spelling of a path gets its stricter WAF settings, and none of its exclusions', (t) => {
  const ofPath = { waf: { paranoiaLevel: 3, anomalyThreshold: 50, exclusions: [{ rule: 7 }] } }
  const waf = wafOf({}, undefined, layersWith({ waf: {} }, ofPath, false))
  t.deepEqual([waf?.paranoiaLevel, waf?.anomalyThreshold, waf?.exclusions], [3, 5, []])
})
