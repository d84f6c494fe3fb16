import test from 'ava'
import type { ConfigurationDocument } from '../schema/document.ts'
import { submissionErrors, warningsOf } from '../submission/submission.ts'
import { validateInput } from '../typed.ts'
import { checkDocument } from '../validate.ts'
import { frozen } from '../values/frozen.ts'
import { countPatterns } from './pattern-count.ts'
import { revisionOf } from '../testing/revisions.ts'

const written = (listener: object, rest: object = {}): object => ({
  pools: [{ name: 'web' }],
  listeners: [{ name: 'front', address: '192.0.2.1', port: 80, pool: 'web', ...listener }],
  ...rest,
})

function valid(listener: object, rest?: object): ConfigurationDocument {
  const result = validateInput(written(listener, rest))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const fieldsOf = (problems: readonly { field: string }[]): string[] =>
  problems.map(({ field }) => field.replace('/listeners/0/', ''))

function refused(listener: object, rest?: object): string[] {
  const result = validateInput(written(listener, rest))
  return fieldsOf(result.ok ? submissionErrors(revisionOf(result.document)) : result.problems)
}

const onRoute = (route: object): object => ({ routes: [{ name: 'a', pool: 'web', ...route }] })
const deny = { respond: { status: 403 } }
const header = (value: string, name: string = 'X-A') => ({ setHeader: { name, value } })
const setsA = { setVariable: { name: 'a', value: '1' } }
const testsA = { match: { values: [{ value: '${var.a}' }] } }

const faults: Record<string, [rule: object, field: string]> = {
  'no action': [{ stop: false }, ''],
  'two actions': [{ removeHeader: 'A', stop: true }, '/stop'],
  '`next` after `stop`': [{ stop: true, next: 'stop' }, '/next'],
  'an empty `anyOf`': [{ anyOf: [], ...deny }, '/anyOf'],
  'an empty condition': [{ allOf: [{ not: true, match: {} }], ...deny }, '/allOf/0'],
  'an invalid pattern': [{ anyOf: [{ match: { pathRegex: '(' } }], ...deny }, '/anyOf/0/match/pathRegex'],
  'a wildcard in a path': [{ anyOf: [{ paths: ['/a/*'] }], ...deny }, '/anyOf/0/paths/0'],
  'an ALPN condition': [{ match: { alpn: ['h2'] }, ...deny }, '/match/alpn'],
  'another port': [{ match: { ports: [81] }, ...deny }, '/match/ports/0'],
  'a country without a database': [{ allOf: [{ match: { countries: ['KR'] } }], ...deny }, '/allOf/0/match/countries'],
  'an unknown pool': [{ match: { poolHealth: [{ pool: 'no' }] }, ...deny }, '/match/poolHealth/0/pool'],
  'an unknown map': [header('${map.no}'), '/setHeader/value'],
  'a variable that is never set': [{ ...testsA, ...deny }, '/match/values/0/value'],
  'a group without a pattern': [header('$1'), '/setHeader/value'],
  'a request id that is off': [header('$request_id'), '/setHeader/value'],
  'a framing header': [header('1', 'Content_Length'), '/setHeader/name'],
  'an open redirect': [{ redirect: { location: 'https://${query.to}/' } }, '/redirect/location'],
}

for (const [title, [rule, field]] of Object.entries(faults)) {
  test(`a rule with ${title} is refused in every list`, (t) => {
    for (const list of ['rules', 'responseRules']) {
      t.deepEqual(refused({ [list]: [rule] }), [`${list}/0${field}`])
      t.deepEqual(refused(onRoute({ [list]: [rule] })), [`routes/0/${list}/0${field}`])
    }
  })
}

test('a rule can replace Host, but cannot remove it', (t) => {
  t.deepEqual(refused({ rules: [header('a.test', 'Host'), { removeHeader: 'host' }] }), ['rules/1/removeHeader'])
})

test('only response rules read the response', (t) => {
  const rules = [header('$status ${response.etag}')]
  t.deepEqual(refused({ rules, responseRules: rules }), ['rules/0/setHeader/value'])
})

test('groups come from the action, then the rule, then the route', (t) => {
  const rules = [
    header('$2'),
    { match: { pathRegex: '(a)' }, ...header('$2') },
    { setPath: { regex: '(a)(b)(c)', value: '/$3' } },
  ]
  t.deepEqual(refused(onRoute({ match: { pathRegex: '(a)(b)' }, rules })), ['routes/0/rules/1/setHeader/value'])
})

test('a route cannot match on a variable that is set only after routing', (t) => {
  t.deepEqual(refused(onRoute({ ...testsA, rules: [setsA] })), ['routes/0/match/values/0/value'])
  t.deepEqual(refused({ rules: [setsA], ...onRoute(testsA) }), [])
})

test('removing the rule that sets a variable is refused for an unchanged route or map', (t) => {
  const rest = { maps: [{ name: 'm', key: '${var.a}' }] }
  const result = checkDocument(
    written(onRoute(testsA), rest),
    revisionOf(frozen(valid({ rules: [setsA], ...onRoute(testsA) }, rest))),
  )
  t.deepEqual(result.ok || fieldsOf(result.problems), ['routes/0/match/values/0/value', '/maps/0/key'])
})

test('a listener can set 256 variables', (t) => {
  const rules = Array.from({ length: 257 }, (_, at) => ({ setVariable: { name: `v${at}`, value: '' } }))
  t.deepEqual([refused({ rules }), refused({ rules: rules.slice(1) })], [['/listeners/0'], []])
})

test('a route needs no pool if its rules end every request', (t) => {
  t.deepEqual(refused({ routes: [{ name: 'a', rules: [deny] }] }), [])
  t.deepEqual(refused({ routes: [{ name: 'a', rules: [{ paths: ['/a'], stop: true }, deny] }] }), ['routes/0/pool'])
})

test('rules are refused where no request is parsed', (t) => {
  const tls = { certificates: ['site'] }
  for (const listener of [{ protocol: 'tcp', tls }, { protocol: 'tls-passthrough' }]) {
    t.deepEqual(refused({ ...listener, rules: [deny] }), ['rules'])
    t.deepEqual(refused({ ...listener, ...onRoute({ hosts: ['a.test'], rules: [deny] }) }), ['routes/0/rules'])
  }
  const passing = { protocol: 'https', tls, ...onRoute({ hosts: ['a.test'], passthrough: true }) }
  t.deepEqual(refused({ ...passing, rules: [deny] }), ['routes/0/passthrough'])
  t.deepEqual(refused({ ...passing, rules: [{ hosts: ['b.test'], ...deny }] }), [])
})

test('an unreachable rule and a reroute loop get warnings', (t) => {
  const rules = [{ setPath: { value: '/a/b' }, next: 'reroute' }]
  t.deepEqual(refused({ rules }), ['rules/0/next'])
  const document = valid({ rules: [{ stop: true }, deny], ...onRoute({ paths: ['/a'], rules }) })
  t.deepEqual(fieldsOf(warningsOf(revisionOf(document))), ['rules/1', 'routes/0/rules'])
})

test('a rule cannot change an identity header of its authentication', (t) => {
  const authProviders = { forward: [{ name: 'sso', pool: 'web', identityHeaders: ['X-User'] }] }
  const [auth, route] = [{ provider: 'sso' }, onRoute({ hosts: ['a.test'], rules: [header('root', 'x_user')] })]
  const onSite = (host: string): string[] =>
    refused(route, { authProviders, sites: [{ name: 's', hosts: [host], auth }] })
  t.deepEqual(refused({ auth, ...route }, { authProviders }), ['routes/0/rules/0/setHeader/name'])
  t.deepEqual(refused({ rules: [header('root', 'X-User')], ...onRoute({ auth }) }, { authProviders }), [
    'rules/0/setHeader/name',
  ])
  t.deepEqual([onSite('*.test'), onSite('b.test')], [['routes/0/rules/0/setHeader/name'], []])
})

test('the patterns of rules count toward the limit', (t) => {
  const rules = [{ anyOf: [{ match: { hostRegex: 'a' } }], setPath: { regex: 'b', value: '/' } }]
  const responseRules = [{ responseHeaders: [{ name: 'A', regex: 'c' }], stop: true }]
  t.is(countPatterns(valid({ rules, ...onRoute({ rules, responseRules }) })), 5)
})
