/** Where the requests of a site go, and which guards they meet, with exact paths and conditions. */
import test from 'ava'
import { atOnce } from '../../../base/slices/steps.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'
import { parseYaml } from '../../../config/yaml/yaml.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { assumedClient } from '../route/assumed-client.ts'
import { Walker } from './walk.ts'

const pools = `pools: [${['a', 'b', 'c', 'd'].map((name, at) => `{name: ${name}, members: ['192.0.2.1:${at + 1}']}`)}]`
const parsed = (fields: string, paths: readonly string[]) =>
  parseYaml(`${pools}\nsites: [{name: www, hosts: [example.com], ${fields}, paths: [${paths.join(', ')}]}]`)
const problemsOf = (fields: string, ...paths: string[]): string =>
  parsed(fields, paths)
    .problems?.map(({ field, message }) => `${field}: ${message}`)
    .join('\n') ?? ''

/** A request is its first line without the version, and then its headers. */
function siteWith(fields: string, ...paths: string[]) {
  const result = parsed(fields, paths)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const { effective } = revisionOf(result.document)
  const [listener] = effective.listeners
  const walker = atOnce(Walker.of(effective, listener))
  const walk = (line: string, ...headers: string[]) => {
    const bytes = ascii([`${line} HTTP/1.1`, 'Host: example.com', ...headers, '', ''].join('\r\n'))
    const head = new Head()
    if (head.parseRequest(bytes, 0, bytes.length, 100) !== 0) throw new Error(`cannot parse ${line}`)
    const source = headers.find((one) => one.startsWith('From: '))?.slice(6) ?? '198.51.100.1'
    return walker.walk(head, assumedClient(listener, source, 'example.com'))
  }
  const routeOf = (...request: [string, ...string[]]) => walk(...request).passes.at(-1).route
  const resultOf = (...request: [string, ...string[]]): string => {
    const { end, passes } = walk(...request)
    if (end.kind !== 'forward') return `${end.status} ${end.location ?? ''}`.trim()
    const { route, filters } = passes.at(-1)
    const target =
      route.static?.archive ?? end.pools.map(({ pool, weight }) => (route.pools ? `${pool}=${weight}` : pool))
    return [target, ...filters.map(({ name }) => name).filter((name) => name !== 'rewriteResponse')].join(' ')
  }
  return Object.assign(resultOf, { routeOf, targetOf: (line: string) => walk(line).end.rewrite().target })
}

const post = 'match: {methods: [POST]}'
const beta = 'match: {headers: [{name: X-Beta, equals: "1"}]}'
const limit = 'rateLimit: {requests: 10}'

test('files, an exact redirect, a fixed response, a canary and a limit for one method are one site', (t) => {
  const paths = [
    '{path: /, exact: true, redirect: {location: /app/}}',
    '{path: /v0, respond: {status: 410, body: Gone}}',
    "{path: /v2, servers: ['10.0.0.24:9002'], canary: {servers: ['10.0.0.26:9002'], percent: 10}}",
    `{path: /v2, ${post}, ${limit}}`,
  ]
  for (const order of [paths, paths.toReversed()]) {
    const at = siteWith('static: {archive: www, fallback: /index.html}', ...order)
    t.deepEqual(
      ['GET /', 'GET /app/', 'GET /v0/a', 'GET /V0', 'GET /v2/a', 'POST /v2/a', 'POST /app'].map((line) => at(line)),
      ['302 /app/', 'www', '410', '410', 'www-v2=90,www-v2-next=10', 'www-v2=90,www-v2-next=10 rateLimit', 'www'],
    )
  }
})

const actions = {
  'pool: b': 'b',
  'pools: [{pool: b}, {pool: c}]': 'b=1,c=1',
  'static: {archive: www}': 'www',
  'respond: {status: 410}': '410',
  "redirect: {location: 'https://b.test/'}": '302 https://b.test/',
}

test('bug: a path with any action comes before the site, whatever the action of the site is', (t) => {
  const ofPaths = {
    ...actions,
    'pool: d': 'd',
    'respond: {status: 200}': '200',
    'rules: [{respond: {status: 451}}]': '451',
  }
  for (const [ofSite, usual] of Object.entries(actions))
    for (const [ofPath, own] of Object.entries(ofPaths))
      for (const more of ['', 'exact: true, ', `${post}, `].filter((one) => !(one.includes('match') && own === '451')))
        for (const certificate of ['', ', certificate: www']) {
          const at = siteWith(ofSite + certificate, `{path: /a, ${more}${ofPath}}`)
          t.deepEqual([at('POST /a'), at('POST /b')], [own, usual], `${ofSite}${certificate}; ${more}${ofPath}`)
        }
})

test('a redirect beside the servers of a site takes its paths too', (t) => {
  const at = siteWith('pool: a, redirect: {host: b.test}', '{path: /a, pool: b}')
  t.deepEqual([at('GET /a'), at('GET /b')], ['302 http://b.test/a', '302 http://b.test/b'])
})

test('an exact path comes first, then the longest prefix, then conditions in their written order', (t) => {
  const conditional = [`{path: /a, ${post}, pool: b}`, `{path: /a, ${beta}, pool: c}`]
  const others = ['{path: /a, pool: a}', '{path: /a/b, pool: d}', '{path: /a/x, exact: true, respond: {}}']
  const at = siteWith('respond: {status: 404}', ...others, ...conditional)
  t.deepEqual(
    [at('GET /a'), at('POST /a'), at('GET /a', 'X-Beta: 1'), at('POST /a', 'X-Beta: 1'), at('POST /a/b'), at('GET /b')],
    ['a', 'b', 'c', 'b', 'd', '404'],
  )
  t.deepEqual([at('POST /a/x'), at('POST /a/x/'), at('POST /a/x/y')], ['200', 'b', 'b'])
  t.is(siteWith('pool: a', ...conditional.toReversed(), ...others)('POST /a', 'X-Beta: 1'), 'c')
})

test('a path without a target changes the settings of a request, and never where it goes', (t) => {
  const at = siteWith(
    'pool: a, retries: {statuses: [503]}',
    `{path: /a, ${post}, priority: low}`,
    `{path: /a, ${beta}, pool: b}`,
    '{path: /a/b, timeouts: {request: 5m}, retries: {attempts: 3}}',
  )
  t.like(at.routeOf('POST /a'), { pool: 'a', priority: 'low', retries: { attempts: 1, statuses: [503] } })
  t.like(at.routeOf('POST /a', 'X-Beta: 1'), { pool: 'b', priority: 'low' })
  t.like(at.routeOf('GET /a', 'X-Beta: 1'), { pool: 'b', priority: undefined })
  const longer = { timeouts: { request: '5m' }, retries: { attempts: 3, statuses: [503] } }
  t.like(at.routeOf('GET /a/b'), { pool: 'a', priority: undefined, ...longer })
  t.like(at.routeOf('POST /a/b', 'X-Beta: 1'), { pool: 'b', priority: 'low', ...longer })
})

test('settings for some networks hold within the networks that have other servers', (t) => {
  const at = siteWith(
    'pool: a',
    '{path: /, match: {sources: [10.1.0.0/16, 172.16.0.0/12]}, priority: high}',
    '{path: /, match: {sources: [10.0.0.0/8]}, pool: b}',
  )
  const routes = ['10.1.0.1', '10.2.0.1', '172.16.0.1', '192.0.2.9'].map((from) => at.routeOf('GET /', `From: ${from}`))
  t.deepEqual(
    routes.map(({ pool, priority = '' }) => pool + priority),
    ['bhigh', 'b', 'ahigh', 'a'],
  )
})

test('an exact path replaces its prefix as a longer path would', (t) => {
  const at = siteWith(
    'pool: a',
    '{path: /api, pool: b, rewrite: {prefix: /v$1}}',
    '{path: /api/slow/, exact: true, timeouts: {request: 5m}}',
    '{path: /old, exact: true, redirect: {prefix: /new}}',
  )
  t.like(at.routeOf('GET /api/slow/'), { pool: 'b', timeouts: { request: '5m' } })
  t.deepEqual(['GET /api/slow/?a=1', 'GET /api/slow/a'].map(at.targetOf), ['/v$1/slow/?a=1', '/v$1/slow/a'])
  t.deepEqual([at('GET /old?a=1'), at('GET /old/a')], ['302 http://example.com/new?a=1', 'a'])
})

test('a canary on a path without servers takes its share of those that the path inherits', (t) => {
  const at = siteWith('pool: a', "{path: /beta, canary: {servers: ['10.0.0.9:80'], percent: 100}}")
  t.deepEqual([at('GET /'), at('GET /beta')], ['a', 'a=0,www-beta-next=100'])
  t.true(at.routeOf('GET /beta').keepsSessions)
})

test('the rules of a site hold for all its paths and routes, before their own', (t) => {
  const at = siteWith(
    `pool: a, rules: [{${beta}, respond: {status: 403}}], routes: [{name: php, match: {pathRegex: ^/a.php}, pool: c}]`,
    '{path: /b, pool: b, rules: [{paths: [/b/x], respond: {status: 451}}]}',
    '{path: /old, redirect: {location: /new}}',
  )
  for (const path of ['/', '/b/x', '/old', '/a.php']) t.is(at(`GET ${path}`, 'X-Beta: 1'), '403', path)
  t.deepEqual([at('GET /b/x'), at('GET /b'), at('GET /a.php')], ['451', 'b', 'c'])
})

for (const refusal of ['deny: true', 'respond: {status: 403}'])
  test(`an exact path with ${refusal} is refused in every spelling, and nothing below it is`, (t) => {
    const at = siteWith('pool: a', `{path: /admin, exact: true, ${refusal}}`)
    for (const path of [
      '/admin',
      '/admin/',
      '/Admin',
      '//admin',
      '/%61dmin',
      '/admin;a',
      '/admin/.',
      '/admin?a',
      '/admin%2F',
    ])
      t.regex(at(`GET ${path}`), /^40[03]$/, path)
    for (const path of ['/admin/a', '/administration', '/']) t.is(at(`GET ${path}`), 'a', path)
  })

test('an exact exception holds only for its own spelling', (t) => {
  const at = siteWith('pool: a', '{path: /, deny: true}', '{path: /health, exact: true, except: [deny]}')
  t.deepEqual([at('GET /health'), at('GET /health?full')], ['a', 'a'])
  for (const path of ['/health/', '/health/a', '/Health', '/health;a', '/%68ealth'])
    t.is(at(`GET ${path}`), '403', path)
})

test('a guard for a method holds for every request that servers take for that method', (t) => {
  const at = siteWith('pool: a', '{path: /a, match: {methods: [GET, DELETE]}, deny: true}')
  for (const request of [
    ['DELETE /a'],
    ['DELETE /A/b'],
    ['delete /a'],
    ['HEAD /a'],
    ['POST /a?_method=delete'],
    ['POST /a', 'X-HTTP-Method-Override: DELETE'],
    ['POST /a', 'X_HTTP_Method: DELETE'],
    ['POST /a', 'X-Method-Override: PUT', 'X-Method-Override: DELETE'],
    ['DELETE /a', 'X-HTTP-Method-Override: PUT'],
  ])
    t.is(at(...request), '403', request.join())
  t.deepEqual([at('POST /a'), at('POST /a', 'X-HTTP-Method-Override: PUT'), at('DELETE /b')], ['a', 'a', 'a'])
})

test('an exception for a method ends when the request names another one', (t) => {
  const at = siteWith('pool: a', '{path: /a, deny: true}', '{path: /a, match: {methods: [GET]}, except: [deny]}')
  t.deepEqual([at('GET /a'), at('POST /a'), at('GET /A'), at('GET /a?_method=PUT')], ['a', '403', '403', '403'])
})

for (const [kind, requestOf] of Object.entries({
  headers: (values: string[]) => ['GET /a', ...values.map((value) => `Mode: ${value}`)],
  cookies: (values: string[]) => ['GET /a', `Cookie: ${values.map((value) => `Mode=${value}`).join('; ')}`],
  query: (values: string[]) => [`GET /a?${values.map((value) => `Mode=${value}`).join('&')}`],
}))
  test(`${kind}: a repeated value meets a guard if any reading does, and an exception only if all do`, (t) => {
    const match = (more = '') => `match: {${kind}: [{name: Mode, equals: safe${more}}]}`
    const cases = [['safe'], ['raw'], ['safe', 'raw'], ['raw', 'safe'], ['raw', 'other']]
    const results = (...paths: string[]) => cases.map((values) => siteWith('pool: a', ...paths)(...requestOf(values)))
    t.deepEqual(results(`{path: /a, ${match()}, deny: true}`), ['403', 'a', '403', '403', 'a'])
    t.deepEqual(results(`{path: /a, ${match(', not: true')}, deny: true}`), ['a', '403', '403', '403', '403'])
    t.deepEqual(results('{path: /a, deny: true}', `{path: /a, ${match()}, except: [deny]}`), [
      'a',
      '403',
      '403',
      '403',
      '403',
    ])
  })

test('a guard with conditions holds whichever other path serves the request, and after a rewrite', (t) => {
  const at = siteWith(
    'pool: a',
    `{path: /a, ${beta}, pool: b}`,
    `{path: /a, ${post}, deny: true}`,
    '{path: /a/b, pool: c}',
    '{path: /a/x, exact: true, pool: d}',
    '{path: /short, rewrite: {prefix: /a}}',
    '{path: /, match: {query: [{name: debug}]}, deny: true}',
    "{path: /trace, rewrite: {target: '/run?debug=1'}}",
  )
  for (const path of ['/a', '/a/b', '/a/x', '/short']) t.is(at(`POST ${path}`, 'X-Beta: 1'), '403', path)
  t.deepEqual([at('GET /short'), at('GET /trace'), at('GET /?debug')], ['a', '403', '403'])
})

test('bug: a path in another spelling does not take the requests that a path refuses', (t) => {
  const slow = 'timeouts: {request: 5m}'
  for (const refusal of ['respond: {status: 403}', 'rules: [{respond: {status: 403}}]'])
    for (const [other, own, request] of [
      [`{path: /Admin, ${slow}}`, 'path: /admin/secret', 'GET /admin/secret'],
      [`{path: /Admin, ${slow}}`, 'path: /admin', 'GET /admin'],
      [`{path: /Admin/a, ${slow}}`, 'path: /admin', 'GET /admin/a'],
      [`{path: /admin/, exact: true, ${slow}}`, 'path: /admin, exact: true', 'GET /admin/'],
    ])
      for (const paths of [
        [other, `{${own}, ${refusal}}`],
        [`{${own}, ${refusal}}`, other],
      ]) {
        const at = siteWith('pool: a', ...paths)
        t.deepEqual([at(request), at('GET /b')], ['403', 'a'], paths.join())
      }
  t.is(siteWith('pool: a', `{path: /Api, ${slow}}`, '{path: /api/v2, pool: b}')('GET /api/v2'), 'b')
})

test('bug: a refusal that another path or a pattern would skip is not accepted', (t) => {
  const php = "pool: a, routes: [{name: php, match: {pathRegex: '[.]php$'}, pool: b}]"
  t.regex(problemsOf(php, '{path: /admin, respond: {status: 403}}'), /^\/sites\/0\/paths\/0: another route/)
  t.regex(problemsOf('pool: a', `{path: /a, ${post}, pool: a, rules: [{respond: {status: 403}}]}`), /0\/match: /)
  for (const path of [
    'path: /, respond: {status: 404}',
    'path: /a.ico, exact: true, respond: {status: 404}',
    'path: /a, deny: true',
  ])
    t.is(problemsOf(php, `{${path}}`), '', path)
})

test('bug: a response that refuses GET also refuses HEAD', (t) => {
  const at = siteWith('pool: a', '{path: /a, match: {methods: [GET]}, respond: {status: 403}}')
  t.deepEqual([at('GET /a'), at('HEAD /a'), at('POST /a')], ['403', '403', 'a'])
})

test('paths that match the same requests, and settings that could have no effect, are refused', (t) => {
  const twice = problemsOf(
    'pool: a',
    '{path: /a, match: {methods: [PUT, POST]}, pool: b}',
    '{path: /a/, match: {methods: [POST, PUT]}, deny: true}',
  )
  t.regex(twice, /^\/sites\/0\/paths\/1\/path: matches the same requests as \/a methods=POST,PUT;/)
  const key = (value: string) => `{path: /a, match: {headers: [{name: X-Api-Key, equals: ${value}}]}, pool: b}`
  t.regex(problemsOf('pool: a', key('one'), key('two')), /differs from \/a headers=X-Api-Key=\* only in a credential/)
  t.is(
    problemsOf(
      'pool: a',
      '{path: /a, exact: true, pool: b}',
      '{path: /a/, exact: true, pool: c}',
      '{path: /a, pool: d}',
    ),
    '',
  )
  for (const [fields, paths, expected] of [
    ['pool: a, respond: {}', [], '/respond'],
    ['static: {archive: www}, retries: {}', [], '/retries'],
    ['static: {archive: www}', ['{path: /a, priority: low}'], '/paths/0/priority'],
    ['static: {archive: www}', ['{path: /a, canary: {pool: b, percent: 1}}'], '/paths/0/canary'],
    ['pool: a', ['{path: /a, static: {archive: www}, redirect: {location: /b}}'], '/paths/0/redirect'],
    ['pool: a', ['{path: /a, mirror: {percent: 5}}'], '/paths/0/mirror'],
    [
      'pool: a',
      ['{path: /a, match: {headers: [{name: A, regex: "("}]}, deny: true}'],
      '/paths/0/match/headers/0/regex',
    ],
    ['pool: a', ['{path: /a, match: {countries: [KR]}, deny: true}'], '/paths/0/match/countries'],
    ['pool: a', [`{path: /a, ${post}, rules: [{respond: {status: 403}}]}`], '/paths/0/match'],
    [`pool: a, rules: [{${beta}, stop: true}]`, ['{path: /a, rules: [{respond: {status: 403}}]}'], '/paths/0/rules'],
    [
      'pool: a, routes: [{name: php, match: {pathRegex: php}, pool: c}]',
      ['{path: /a, rules: [{respond: {status: 403}}]}'],
      '/paths/0',
    ],
    ['description: none', ['{path: /a, pool: a}', '{path: /b, priority: low}'], '/paths/1/priority'],
    ['pool: a, mirror: {pool: none}', ['{path: /a, priority: low}'], '/mirror/pool'],
    [
      'pool: a, rules: [{removeHeader: A}]',
      ['{path: /a, rules: [{removeHeader: Connection}]}'],
      '/paths/0/rules/0/removeHeader',
    ],
  ] as const)
    t.deepEqual(problemsOf(fields, ...paths).match(/^[^:]*/gm), [`/sites/0${expected}`], `${fields} ${paths}`)
  t.is(problemsOf('static: {archive: www}, retries: {}', '{path: /a, pool: a}'), '')
  t.is(
    problemsOf('pool: a, routes: [{name: b, paths: [/b], pool: c}]', '{path: /a, rules: [{respond: {status: 403}}]}'),
    '',
  )
})
