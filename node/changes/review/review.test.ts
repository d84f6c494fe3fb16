import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { GeoService } from '../../features/services.ts'
import { Locator } from '../../traffic/proxy/geo/locator.ts'
import { makeDatabase } from '../../traffic/proxy/testing/mmdb.ts'
import { Peers } from '../../services/peers.ts'
import { Services } from '../../services/services.ts'
import { testOptions } from '../../services/testing/context.ts'
import { reviewDraft } from './review.ts'
import { RequestSamples } from './sample/service.ts'
import { recorded } from './testing/requests.ts'
import { diffDocuments } from '../../config/change/diff.ts'

const member = { name: 'm', address: '192.0.2.80', port: 80 }
const pools = (a = {}) => [
  { name: 'a', members: [member], ...a },
  { name: 'b', members: [member] },
]

function site(listener = {}, sections = {}) {
  const listeners = [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'a', ...listener }]
  const result = validateDocument(JSON.parse(JSON.stringify({ haechi: 1, pools: pools(), listeners, ...sections })))
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

const traffic = [
  ...recorded(38, 'GET /admin/users?%64ebug=1', { client: '198.51.100.7', headers: ['Authorization: Basic eDp5'] }),
  ...recorded(50, 'GET /', { headers: ['Cookie: a=1; beta=yes'] }),
  ...recorded(12, 'POST /api', { headers: ['Content-Length: 5000'] }),
]

/** The hazards, without the words that all of them have. */
async function review(draft, active = site(), requests = traffic, services = new Services([], testOptions())) {
  services.get(RequestSamples).add(requests)
  const { hazards } = await reviewDraft(active, draft, services)
  return hazards.map(({ message }) =>
    message.text
      .replace(/^Listener web: (.*) of the last .*? requests/, '$1')
      .replace(' of the requests to listener web', ''),
  )
}

const route = (fields, listener = {}, sections = {}) =>
  site({ routes: [{ name: 'r', ...fields }], ...listener }, sections)
const respond = { status: 403 }
const split = (a: number, b: number, more = {}) =>
  route({
    pools: [
      { pool: 'a', weight: a },
      { pool: 'b', weight: b },
    ],
    ...more,
  })
const authProviders = { basic: [{ name: 'staff', users: [{ name: 'kim', password: 'correct horse' }] }] }
const accessLists = [{ name: 'office', prefixes: ['198.51.100.0/24'] }]

test('refusals, redirects and moves are reported with their shares', async (t) => {
  const cases = [
    [route({ paths: ['/admin'], respond }), '38 % would get 403 from route r.'],
    [route({ respond: { status: 200 } }), '100 % would get 200 from route r.'],
    [route({ match: { methods: ['POST'] }, pool: 'b' }), '12 % would move from pool a to pool b.'],
    [
      route({ paths: ['/api'], pool: 'a' }, { pool: undefined }),
      '88 % would get 404 from the listener (no route matches).',
    ],
    [
      route({ paths: ['/api'], redirect: { status: 301, prefix: '/v2' } }),
      '12 % would be redirected (301) by route r.',
    ],
    [route({ match: { query: [{ name: 'debug' }] }, respond }), '38 % would get 403 from route r.'],
    [route({ match: { cookies: [{ name: 'beta', not: true }] }, respond }), '50 % would get 403 from route r.'],
    [site({ access: { allowSources: ['198.51.100.0/24'] } }), '62 % would get 403 from the client restrictions.'],
    [site({ maxRequestBodyBytes: 2000 }), '12 % would get 413 from the limit on request bodies.'],
    [site({ allow: ['office'] }, { accessLists }), '62 % would be unable to connect because of access list office.'],
    [site({}, { listeners: [] }), '100 % would be unable to connect because of the closed port 80.'],
    [
      site({}, { pools: pools({ maintenance: { enabled: true } }) }),
      '100 % would get 503 from the maintenance mode of pool a.',
    ],
  ] as const
  for (const [draft, text] of cases) t.deepEqual(await review(draft), [text])
  t.deepEqual(await review(site(), cases[0][0]), ['38 % would reach pool a instead of being refused by route r.'])
  t.deepEqual(await review(split(7, 3), split(90, 10)), ['20 % would move from pool a to pool b.'])
})

test('a split between sticky pools is reported to move only clients without a session, unless a weight is 0', async (t) => {
  const sections = { pools: pools({ persistence: { type: 'cookie' } }) }
  const shares = (a, b) =>
    route(
      {
        pools: [
          { pool: 'a', weight: a },
          { pool: 'b', weight: b },
        ],
      },
      {},
      sections,
    )
  t.deepEqual(await review(shares(7, 3), shares(9, 1)), [
    '20 % would move from pool a to pool b, except for clients that have a session.',
  ])
  t.deepEqual(await review(shares(0, 1), shares(9, 1)), ['90 % would move from pool a to pool b.'])
})

test('other spellings of a denied path count as they do in the proxy', async (t) => {
  const requests = ['/%61dmin', '/x/../admin', '/admin;id=1/x', '/administrator'].flatMap((path) =>
    recorded(25, `GET ${path}`),
  )
  t.deepEqual(await review(route({ paths: ['/admin'], respond }), site(), requests), [
    '50 % would get 403 from route r.',
    '25 % would get 400 from the check for ambiguous paths.',
  ])
})

test('a change that was assessed and affects no request has no findings', async (t) => {
  const drafts = [
    route({ paths: ['/api'], pool: 'a' }),
    site({ waf: { mode: 'detect' } }),
    site({ rateLimit: { requests: 100, per: '1s' } }),
    site({}, { authProviders, accessLists }),
  ]
  for (const draft of drafts) t.deepEqual(await review(draft), [])
  t.deepEqual(await review(route({ name: 'renamed', respond }), route({ respond })), [])
  t.deepEqual(await review(split(1, 1), split(50, 50)), [])
})

test('bug: a blocking WAF, Basic authentication and a rate limit are not reported as harmless', async (t) => {
  const guards = { waf: {}, auth: { provider: 'staff' }, rateLimit: { requests: 5, per: '1m' } }
  t.deepEqual((await review(site(guards, { authProviders }))).toSorted(), [
    '5 % would get 401 from authentication provider staff.',
    '90 % would get 429 from the rate limit of listener web.',
    'Not assessed for 100 %: what the WAF blocks; its detect mode shows that without refusing requests.',
    'Not assessed for 38 %: whether authentication provider staff accepts them, because credentials are not recorded.',
  ])
})

test('changes that the replay cannot decide are reported as not assessed', async (t) => {
  const keyed = { requests: 100, per: '1s', key: 'header', header: 'Authorization' }
  const cases = [
    [site({ maxHeaders: 20 }), /^Not assessed: the changes to listeners\/web\/maxHeaders/],
    [site({ challenge: {} }), /100 %: the challenge, for clients that do not look like browsers/],
    [site({ protocol: 'tcp' }), /100 %: whether clients can use the new protocol/],
    [site({ name: 'renamed' }), /^Not assessed: new listeners/],
    [site({ rateLimit: keyed }), /38 %: the rate limit of listener web, whose key is a header/],
    [site({}, { pools: pools({ connectTimeout: '1s' }) }), /pools\/a\/connectTimeout/],
    [site({}, { pools: pools({ members: [{ ...member, port: 81 }] }) }), /addresses respond \(a\/m\)/],
    [route({ paths: ['/api'], pool: 'a', rewrite: { prefix: '/' } }), /12 %: the settings of route r \(rewrite\)/],
    [route({ paths: ['/nightly'], respond }), /no sampled request takes \(web\/r\)/],
    [
      route({ match: { cookies: [{ name: 'beta', equals: 'yes' }] }, respond }),
      /50 %: routes that match on the value of beta/,
    ],
  ] as const
  for (const [draft, pattern] of cases) t.regex((await review(draft))[0]!, pattern)
  const draft = route({ pool: 'a' })
  t.regex(String(await review(draft, site(), [])), /without a sampled request/)
  t.regex(String(await review(draft, site(), recorded(99, 'GET /'))), /sample is too small/)
  t.regex(
    String(await review(draft, site(), recorded(100, `GET /${'x'.repeat(300)}`))),
    /100 %: requests that are too large/,
  )
  t.regex(String(await review(site(), site({ deny: ['office'] }, { accessLists }))), /access lists of web refuse now/)
  t.regex(String(await review(site({ protocol: 'tcp', pool: 'b' }), site({ protocol: 'tcp' }))), /listeners\/web\/pool/)
  t.regex(String(await review(route({ pool: 'a', waf: { enabled: false } }, { waf: {} }), site({ waf: {} }))), /WAF/)
})

test('unchanged guards and rules on values add no findings to an unrelated change', async (t) => {
  const beta = { name: 'beta', match: { cookies: [{ name: 'beta', equals: 'yes' }] }, pool: 'b' }
  const draft = site({ waf: {}, routes: [beta, { name: 'r', paths: ['/api'], respond }] })
  t.deepEqual(await review(draft, site({ waf: {}, routes: [beta] })), ['12 % would get 403 from route r.'])
})

test('a thinned sample gives the rate of frequent clients, and does not blame rare ones', async (t) => {
  const rare = recorded(500, 'GET /', { weight: 100, gapMs: 1000 }).map((request, at) => ({
    ...request,
    client: `10.0.${at >> 8}.${at & 255}`,
  }))
  const requests = [...rare, ...recorded(500, 'GET /', { weight: 100, gapMs: 1000 })]
  const text = String(await review(site({ rateLimit: { requests: 20, per: '1s' } }), site(), requests))
  for (const part of [/40 % would get 429/, /50 %: .* too few samples/, /50 %: short bursts/]) t.regex(text, part)
})

test('a CORS preflight is not counted as refused by new authentication', async (t) => {
  const cors = { origins: ['https://app.example'] }
  const requests = recorded(100, 'OPTIONS /', {
    headers: ['Origin: https://app.example', 'Access-Control-Request-Method: PUT'],
  })
  t.deepEqual(
    await review(site({ cors, auth: { provider: 'staff' } }, { authProviders }), site({ cors }), requests),
    [],
  )
})

test('countries are looked up, unless the draft changes the database', async (t) => {
  const country = Uint8Array.from(makeDatabase({ '198.51.100.0/24': { country: { iso_code: 'KR' } } })).buffer
  const services = new Services([], testOptions())
  Object.assign(services.get(GeoService), { locator: new Locator({ state: { country } as never }) })
  const sections = { geoDatabases: { country: 'countries' } }
  for (const draft of [
    site({ geo: { denyCountries: ['KR'] } }, sections),
    route({ match: { countries: ['KR'] }, respond }, {}, sections),
  ]) {
    t.regex(String(await review(draft, site({}, sections), traffic, services)), /^38 % would get 403 [^,]*$/)
    t.regex(String(await review(draft)), /^Not assessed for 100 %: countries and ASNs/)
  }
})

test('a node replays the requests of the others, and names those that are silent', async (t) => {
  const near: Peers = new Peers({ otherNodes: () => ['far', 'dead'], broadcast: (data) => far.hear('near', data) })
  const far = new Peers({ otherNodes: () => ['near'], broadcast: (data) => near.hear('far', data) })
  new Services([], testOptions({ peers: far })).get(RequestSamples).add(traffic)
  const services = new Services([], testOptions({ peers: near, reports: () => [{ id: 'far' }] }))
  t.deepEqual(await review(route({ respond }), site(), [], services), [
    '100 % would get 403 from route r.',
    'Not assessed: the traffic of nodes that did not send their sample (dead).',
  ])
})

test('a condition on a variable is assessed only if its value is recorded', async (t) => {
  const deny = (value: string) => route({ match: { values: [{ value, equals: 'POST' }] }, respond })
  t.deepEqual(await review(deny('$method')), ['12 % would get 403 from route r.'])
  t.regex(String(await review(deny('${cookie.a}'))), /Not assessed for 100 %: routes and rules that use variables/)
})

test('a SPIFFE guard that is widened, removed or turned off for a route is reported', async (t) => {
  const tls = { certificates: ['front'], clientAuth: { mode: 'required', authority: 'mesh' } }
  const allowing = (...allow: string[]) => ({ protocol: 'https', tls, spiffe: { allow } })
  const strict = allowing('spiffe://td/a', 'spiffe://td/b')
  const findings = async (draft) => String(await review(draft, site(strict)))
  t.regex(await findings(site(allowing('spiffe://td'))), /100 %: .*SPIFFE id \(spiffe:\/\/td\)/)
  t.regex(await findings(site({ ...strict, spiffe: undefined })), /100 %: .*SPIFFE id/)
  t.regex(
    await findings(route({ paths: ['/admin'], pool: 'a', spiffe: { enabled: false } }, strict)),
    /38 %: .*SPIFFE id/,
  )
  t.notRegex(await findings(site(allowing('spiffe://td/b', 'spiffe://td/a'))), /SPIFFE/)
})

test('a request whose `poolMap` key is too long to be read is predicted to get 400', async (t) => {
  const maps = [
    { name: 'long', key: '$path', default: '', entries: [{ exact: '/api', value: 'x'.repeat(1000) }] },
    { name: 'longer', key: '$path', default: '${map.long}'.repeat(9), variables: true },
    { name: 'pools', key: '${map.longer}'.repeat(9), entries: [{ exact: 'b', value: 'b' }] },
  ]
  t.deepEqual(await review(route({ pool: 'a', poolMap: 'pools' }, {}, { maps }), site({}, { maps })), [
    'Not assessed for 100 %: the settings of route r (poolMap).',
    '12 % would get 400 from route r.',
  ])
})

const shop = (policy: object, sections = {}) =>
  site({}, { accessLists, sites: [{ name: 'shop', hosts: ['shop.example'], ...policy }], ...sections })

test('a change to `sites` alone is replayed', async (t) => {
  const access = { allowLists: ['office'] }
  const cases = [
    [{ paths: [{ path: '/Admin', deny: true, status: 404 }] }, '38 % would get 404 from path /Admin of site shop.'],
    [{ access }, '62 % would get 403 from the client restrictions (site shop).'],
    [
      { access, paths: [{ path: '/api', except: ['access'] }] },
      '50 % would get 403 from the client restrictions (site shop).',
    ],
    [{ maxRequestBodyBytes: 1000 }, '12 % would get 413 from the limit on request bodies.'],
    [
      { paths: [{ path: '/api', compression: {} }] },
      'Not assessed for 12 %: the setting compression of path /api of site shop.',
    ],
    [
      { paths: [{ path: '/.git', deny: true }] },
      'Not assessed: changed sites and paths that no sampled request matches (shop /.git).',
    ],
  ]
  for (const [policy, finding] of cases) t.deepEqual(await review(shop(policy)), [finding])
  t.deepEqual(await review(shop({ access }), site(), recorded(100, 'GET /', { host: '127.0.0.1' })), [
    '100 % would get 403 from the client restrictions (site shop).',
  ])
  t.regex((await review(site(), shop({ access }))).join(), /^62 % would reach pool a/)
})

test('a changed access list is replayed where a site or route names it', async (t) => {
  const access = { denyLists: ['office'] }
  const before = { accessLists: [{ name: 'office', prefixes: ['10.0.0.0/8'] }] }
  for (const make of [(lists) => shop({ access }, lists), (lists) => route({ pool: 'a', access }, {}, lists)])
    t.regex(
      (await review(make({ accessLists }), make(before))).join(),
      /^38 % would get 403 from the client restrictions/,
    )
})

test("a site's rate limit is one budget on all listeners, except for its exempt clients", async (t) => {
  const listeners = ['web', 'alt'].map((name, at) => ({ name, address: '127.0.0.1', port: 80 + at, pool: 'a' }))
  const later = recorded(100, 'GET /')
  const earlier = later.map((one) => ({ ...one, listener: 'alt', atMs: one.atMs - 10_000 }))
  const findings = async (more = {}) =>
    review(shop({ rateLimit: { requests: 150, per: '1h' }, ...more }, { listeners }), site({}, { listeners }), [
      ...earlier,
      ...later,
    ])
  t.regex((await findings()).join(), /^(49|50) % would get 429 from the rate limit of site shop\.$/)
  t.notRegex((await findings({ access: { limitExempt: ['192.0.2.1'] } })).join(), /429/)
})

test('a login callback below a denied path is not predicted to be refused', async (t) => {
  const authProviders = { oidc: [{ name: 'sso', issuer: 'https://id.test', clientId: 'app' }] }
  const [draft, active] = [[{ path: '/', deny: true }], []].map((paths) =>
    shop({ auth: { provider: 'sso' }, paths }, { authProviders }),
  )
  const requests = [...recorded(75, 'GET /.haechi/callback'), ...recorded(25, 'GET /')]
  t.regex((await review(draft, active, requests)).join(), /^25 % would get 403/)
})

test('ordered rules are replayed, and a header that a rule sets counts as unknown', async (t) => {
  const move = { setPath: { regex: '^/api', value: '/admin' } }
  const deny = { paths: ['/admin'], respond }
  const sites = [{ name: 'all', hosts: [traffic[0].host], paths: [{ path: '/admin', deny: true }] }]
  const rerouting = { name: 'old', paths: ['/api'], pool: 'a', rules: [{ ...move, next: 'reroute' }] }
  for (const [draft, expected] of [
    [site({ rules: [move, deny] }), /^50 % would get 403 from rule 2 of listener web/m],
    [route({ pool: 'a', rules: [deny, move] }), /^38 % would get 403 from rule 1 of route r/m],
    [route({ pool: 'a', rules: [move] }, {}, { sites }), /^50 % would get 403 from .*all/m],
    [site({ routes: [rerouting, { name: 'r', ...deny }] }), /^50 % would get 403 from route r/m],
  ])
    t.regex((await review(draft)).join('\n'), expected)
  const rules = [
    { setHeader: { name: 'X-Seen', value: '1' } },
    { match: { headers: [{ name: 'X-Seen', not: true }] }, respond },
  ]
  const findings = (await review(site({ rules }))).join('\n')
  t.regex(findings, /x-seen/i)
  t.notRegex(findings, /403/)
})

test('a challenge names the share of clients that are no browsers and not exempt', async (t) => {
  const requests = [
    ...recorded(70, 'GET /', { headers: ['Accept-Language: ko'] }),
    ...recorded(20, 'POST /hooks'),
    ...recorded(10, 'GET /health', { client: '198.51.100.7' }),
  ]
  const programs = async (challenge) =>
    (await review(site({ challenge }), site(), requests)).filter((text) => text.includes('403'))
  t.regex((await programs({ exempt: ['198.51.100.7'] })).join(), /^Not assessed for 20 %/)
  t.deepEqual(await programs({ requests: 100 }), [])
})

test('new bans and geo rules warn if most requests come through a proxy that is not trusted', async (t) => {
  const proxied = recorded(100, 'GET /', { headers: ['X-Forwarded-For: 203.0.113.9'] })
  const warnings = async (draft, active = site(), requests = proxied) =>
    (await review(draft, active, requests)).filter((text) => text.includes('X-Forwarded-For')).join()
  const ban = { errors: 20 }
  const clientAddress = { header: 'X-Forwarded-For', trusted: ['192.0.2.1'] }
  const sites = [{ name: 'shop', hosts: ['shop.example'], ban }]
  const geo = site({ geo: { denyCountries: ['KP'] } }, { geoDatabases: { country: 'countries' } })
  t.regex(await warnings(site({ ban })), /one ban would shut out all its clients/)
  t.regex(await warnings(site({}, { sites })), /one ban/)
  t.regex(await warnings(site({ ban }), site({ ban, clientAddress })), /one ban/)
  t.regex(await warnings(geo), /`geo` would judge its address/)
  t.is(await warnings(site({ ban, clientAddress })), '')
  t.is(await warnings(site({ ban: {} })), '')
  t.is(await warnings(site({ ban: { ...ban, exempt: ['192.0.2.1'] } })), '')
  t.is(await warnings(site({ ban: { errors: 30 } }), site({ ban })), '')
  t.is(await warnings(site({ ban }), site(), [...traffic, ...proxied.slice(0, 30)]), '')
})

test('bug: a renamed pool is described as renamed, and no request moves unless its servers change too', async (t) => {
  const renamed = (fields = {}) => site({ pool: 'c' }, { pools: pools({ name: 'c', ...fields }) })
  t.deepEqual(await review(renamed()), [])
  t.deepEqual(
    diffDocuments(site(), renamed()).map(({ text }) => text),
    ['pool a renamed to c', 'listener web: pool a → c'],
  )
  const moved = await review(renamed({ members: [{ ...member, port: 81 }] }))
  t.is(moved[0], '100 % would move from pool a to pool c.')
})

test('bug: the routes of a limit group share one budget in the replay', async (t) => {
  const requests = [...recorded(10, 'GET /a'), ...recorded(10, 'GET /b')]
  const limited = (access: object) =>
    site({
      routes: ['a', 'b'].map((name) => ({
        name,
        paths: [`/${name}`],
        pool: 'a',
        rateLimit: { requests: 10, per: '1h' },
        access,
      })),
    })
  t.notRegex((await review(limited({}), site(), requests)).join(), /429/)
  t.regex((await review(limited({ limitGroup: 'shared' }), site(), requests)).join(), /50 % would get 429/)
})
