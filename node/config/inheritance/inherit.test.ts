/** Inheritance in whole documents: the faults of 0.8.0, `clear`, and the validation of inherited values. */
import test from 'ava'
import { resolveFilter } from '../filters/resolve.ts'
import { usesOf } from '../schema/filter-settings.ts'
import { layersOf } from '../sites/policy.ts'
import { validateInput } from '../typed.ts'
import { parseYaml, toYaml } from '../yaml/yaml.ts'
import { inherit } from './inherit.ts'
import { withSetting } from './write.ts'

const origins = ['https://a.test']

const validated = (listener, site, more = []) =>
  validateInput({
    pools: [{ name: 'web' }],
    listeners: [{ name: 'web', address: '0.0.0.0', port: 80, pool: 'web', ...listener }, ...more],
    sites: [{ name: 'shop', hosts: ['shop.test'], ...site }],
  })

function settingsAt(name, listener, site) {
  const { listeners, sites } = validated(listener, site).document
  const matches = (sites[0].paths ?? []).map((path) => ({ path, isExact: true }))
  return resolveFilter(name, listeners[0], undefined, layersOf(sites[0], matches, false))[0]?.settings
}

test('bug: `waf: {mode: block}` on a site keeps the rules and the tuning of its listener', (t) => {
  const tuning = { ruleSet: 'own', paranoiaLevel: 3, exclusions: [{ rule: 1 }] }
  for (const mode of ['block', 'detect'])
    t.like(settingsAt('waf', { waf: { mode, ...tuning } }, { waf: { mode: 'block' } }), { mode: 'block', ...tuning })
})

test('bug: the `cookieDomain` of a path keeps the cookie flags of its site, and named cookies merge by name', (t) => {
  const cookieDomain = [{ from: 'app', to: 'shop.test' }]
  const site = {
    rewriteResponse: {
      cookieSecure: true,
      cookieFlags: [
        { name: 'a', secure: true },
        { name: 'b', secure: true },
      ],
    },
    paths: [{ path: '/a', rewriteResponse: { cookieDomain, cookieFlags: [{ name: 'a', httpOnly: true }] } }],
  }
  t.like(settingsAt('rewriteResponse', {}, site), {
    cookieSecure: true,
    cookieDomain,
    cookieFlags: [
      { name: 'a', secure: true, httpOnly: true },
      { name: 'b', secure: true },
    ],
  })
})

test('a path turns on a filter that its site has turned off, and `clear` removes a whole filter', (t) => {
  const listener = { cors: { origins } }
  t.like(settingsAt('cors', listener, { cors: false, paths: [{ path: '/a', cors: {} }] }), { origins })
  t.is(settingsAt('cors', listener, { clear: ['cors'] }), undefined)
})

test('`clear` refuses a guard, an unknown field, and a field that is not inherited there', (t) => {
  for (const [name, message] of [
    ['waf', /is a guard/],
    ['cors.origin', /cors\.origins/],
    ['rewrite.host', /not a setting that is inherited here/],
  ]) {
    const [problem] = validated({}, { clear: [name] }).problems
    t.is(problem.field, '/sites/0/clear/0')
    t.regex(problem.message, message)
  }
})

test('a setting is validated with what it inherits, on the listeners that serve its site', (t) => {
  const site = { cors: { credentials: true } }
  const redirecting = { name: 'old', address: '0.0.0.0', port: 81, redirectToHttps: 443 }
  t.true(validated({ cors: { origins } }, site, [redirecting]).ok)
  t.like(validated({ cors: { origins: ['*'] } }, site).problems, [{ field: '/sites/0/cors/origins/0' }])
  t.like(validated({}, site).problems, [{ field: '/sites/0/cors/origins' }])
})

test('a site uses the rule set of each listener that serves it', (t) => {
  const other = { name: 'other', address: '0.0.0.0', port: 81, pool: 'web' }
  const { document } = validated({ waf: { ruleSet: 'own' } }, { waf: {} }, [other])
  const ofSite = usesOf(document, 'waf').filter(({ site }) => site !== undefined)
  t.deepEqual(
    ofSite.map(({ settings }) => settings.ruleSet),
    ['own', undefined],
  )
})

test('an export keeps `clear`, and a default that a level has written', (t) => {
  const site = { cors: { credentials: false }, clear: ['cors.methods'] }
  const { document } = validated({ cors: { origins, credentials: true } }, site)
  t.like(parseYaml(toYaml(document, { omitDefaults: true })).document.sites[0], site)
})

test('an edit of an inherited setting stores only the fields that differ', (t) => {
  const listener = { waf: { ruleSet: 'own', paranoiaLevel: 2, exclusions: [{ rule: 1 }] } }
  const edited = (fields) => withSetting({}, 'waf', { ...inherit('waf', [listener]), ...fields }, [[listener]])
  t.deepEqual(edited({}), {})
  t.deepEqual(edited({ paranoiaLevel: 1 }), { waf: { paranoiaLevel: 1 } })
  t.deepEqual(edited({ exclusions: [{ rule: 1 }, { rule: 2 }] }), { waf: { exclusions: [{ rule: 2 }] } })
  t.deepEqual(edited({ exclusions: [] }), { waf: {}, clear: ['waf.exclusions'] })
})
