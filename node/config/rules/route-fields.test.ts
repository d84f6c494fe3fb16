/** Each field of a route says where it applies, and validation and the proxy agree with that. */
import test from 'ava'
import { FakeProxy } from '../../traffic/proxy/testing/fake-transport.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { Route } from '../schema/route.ts'
import { warningsOf } from '../submission/submission.ts'
import { validateDocument } from '../validate.ts'
import { revisionOf } from '../testing/revisions.ts'

const redirect = { redirect: { host: 'new.example' } }
const respond = { respond: { contentType: 'text/html', body: 'Some text that repeats. '.repeat(600) } }
const ruleResponse = { rules: [respond] }
const edit = [{ setHeader: { name: 'X-A', value: 'b' } }]
const auth = { auth: { provider: 'tokens' } }
const refusedByAuth = /^X-Haechi-Error: auth-/m
const https = { protocol: 'https', tls: { certificates: ['site'] } }

const documentWith = (route: object, listener: object = {}): object => ({
  pools: [{ name: 'web', members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
  authProviders: { jwt: [{ name: 'tokens', secret: 'a secret that only this test ever uses' }] },
  listeners: [
    {
      name: 'web',
      address: '127.0.0.1',
      port: 80,
      routes: [{ name: 'r', hosts: ['a.example'], ...route }],
      ...listener,
    },
  ],
})

/** The errors or else the warnings, each with its field below the route. */
function verdictOf(route: object, listener?: object): string {
  const result = validateDocument(documentWith(route, listener))
  const problems = result.ok ? warningsOf(revisionOf(result.document)) : result.problems
  return problems
    .map(({ field, message }) => `${result.ok ? 'warning' : 'error'} ${field.split('/routes/0/')[1]}: ${message}`)
    .join('\n')
}

/** What the proxy sends at once for a request without credentials. */
function responseOf(route: object): string {
  const client = new FakeProxy(documentWith(route)).client()
  client.receives('GET / HTTP/1.1\r\nHost: a.example\r\nAccept-Encoding: gzip\r\n\r\n')
  return client.sent.replace(/^date: .*\r\n/im, '')
}

test('every field of a route, also that of a feature, says where it applies', (t) => {
  const undecided = Object.entries(Route.properties).filter(
    ([, schema]) => !annotationsOf(schema).appliesToRoutes?.length,
  )
  t.deepEqual(
    undecided.map(([name]) => name),
    ['name', 'description', 'enabled', 'hosts'],
    'only these apply to all routes; give a new field the annotation `appliesToRoutes`',
  )
})

test('bug: compression and responseRate on a redirect or a fixed response get a warning', (t) => {
  for (const filter of [{ compression: {} }, { responseRate: { bytesPerSecond: 1024 } }]) {
    const [name] = Object.keys(filter)
    for (const action of [redirect, respond, ruleResponse]) {
      const cause = `has no effect with \`${Object.keys(action)[0]}\`: the response comes from neither a member nor a file`
      t.is(verdictOf({ ...action, ...filter }), `warning ${name}: \`${name}\` ${cause}`)
      t.is(responseOf({ ...action, ...filter }), responseOf(action))
    }
    t.is(verdictOf({ pool: 'web', ...filter }), '')
    t.is(verdictOf({ static: { archive: 'site' }, ...filter }), '')
  }
})

test('bug: a guard that comes after the redirect of its route gets a warning', (t) => {
  for (const guard of [auth, { waf: {} }, { challenge: {} }]) {
    t.regex(verdictOf({ ...redirect, ...guard }), /^warning (\w+): `\1` has no effect .* the redirect is sent first.*$/)
    t.regex(responseOf({ ...redirect, ...guard }), /^HTTP\/1.1 302/)
  }
  t.regex(
    verdictOf({ ...redirect, wafExclusions: [{ rule: 942_100 }] }, { waf: {} }),
    /^warning wafExclusions: .* first/,
  )
})

test('a redirect with rules passes the guards of its route, but one with an empty list does not', (t) => {
  t.is(verdictOf({ ...redirect, ...auth, rules: edit }), '')
  t.regex(responseOf({ ...redirect, ...auth, rules: edit }), refusedByAuth)
  t.regex(verdictOf({ ...redirect, ...auth, rules: [] }), /^warning auth: /)
  t.regex(responseOf({ ...redirect, ...auth, rules: [] }), /^HTTP\/1.1 302/)
})

test('a guard that refuses requests before a local reply or a reroute gets no warning', (t) => {
  const access = { access: { denySources: ['0.0.0.0/0', '::/0'] } }
  const reroute = { rewrite: { target: '/other', last: true } }
  for (const action of [respond, ruleResponse, reroute]) {
    t.is(verdictOf({ ...action, ...auth }), '')
    t.regex(responseOf({ ...action, ...auth }), refusedByAuth)
  }
  t.is(verdictOf({ ...redirect, ...access }), '')
  t.regex(responseOf({ ...redirect, ...access }), /^HTTP\/1.1 403/)
})

test('bug: cache, replace and requestBuffering get a warning on a route whose rules end every request', (t) => {
  for (const filter of [
    { cache: {} },
    { replace: { rules: [{ find: 'text', with: 'x' }] } },
    { requestBuffering: {} },
  ]) {
    t.regex(verdictOf({ ...ruleResponse, ...filter }), /^warning (\w+): `\1` has no effect with `rules`.*$/)
    t.is(responseOf({ ...ruleResponse, ...filter }), responseOf(ruleResponse))
    t.regex(verdictOf({ ...respond, ...filter }), /^error [^\n]*$/)
  }
})

test('a pool and its settings get a warning if a rewrite takes every request to another route', (t) => {
  const rewrite = { target: '/other', last: true }
  const settings = { pool: 'web', retries: {} }
  t.regex(verdictOf({ rewrite, ...settings }), /^warning pool: .*`rewrite.last`.*\nwarning retries: .*$/)
  t.is(verdictOf({ rewrite: { ...rewrite, regex: '^/old' }, ...settings }), '')
})

test('the warning about a guard is not crowded out by the limit of 100 warnings', (t) => {
  const routes = Array.from({ length: 120 }, (_, i) => ({
    name: `r${i}`,
    paths: [`/${i}`],
    ...redirect,
    compression: {},
  }))
  const result = validateDocument(
    documentWith({}, { routes: [...routes, { name: 'last', hosts: ['a.example'], ...redirect, ...auth }] }),
  )
  t.is(result.ok && warningsOf(revisionOf(result.document))[0]!.field, '/listeners/0/routes/120/auth')
})

test('a filter that is turned off gets no warning', (t) => {
  t.is(verdictOf({ ...redirect, compression: { enabled: false }, waf: { enabled: false }, scripts: [] }), '')
})

// `tcp/passthrough.integration.test.ts` shows that the priority orders the queue.
test('priority applies on a tls-passthrough listener, and is refused on a passthrough route of an https listener', (t) => {
  const route = { pool: 'web', priority: 'high' }
  t.is(verdictOf(route, { protocol: 'tls-passthrough' }), '')
  t.is(verdictOf(route, { ...https, protocol: 'tcp' }), '')
  t.regex(verdictOf({ ...route, passthrough: true }, https), /^error priority: .*`passthrough`.*$/)
})

test('every guard of requests is refused on a route that sees none', (t) => {
  for (const guard of [auth, { waf: {} }, { challenge: {} }, { access: {} }, { maxRequestBodyBytes: 1 }]) {
    const [route, refused] = [{ pool: 'web', ...guard }, new RegExp(`^error ${Object.keys(guard)[0]}: `)]
    t.regex(verdictOf(route, { protocol: 'tls-passthrough' }), refused)
    t.regex(verdictOf(route, { ...https, protocol: 'tcp' }), refused)
    t.regex(verdictOf({ ...route, passthrough: true }, https), refused)
  }
})
