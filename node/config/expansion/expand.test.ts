import test from 'ava'
import { parseYaml, toYaml } from '../yaml/yaml.ts'
import { checkDocument } from '../validate.ts'
import { withExpandedEdits } from './write-back.ts'
import { storedPointer } from './origins.ts'
import { effectiveOf, expandedOf, revisionOf } from '../testing/revisions.ts'

const vips = 'vips: [{name: main, address: 192.0.2.100}, {name: main6, address: "2001:db8::100"}]\n'

function read(text) {
  const result = parseYaml(text.includes('vips:') ? text : vips + text)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}
function problemsOf(text) {
  const result = parseYaml(vips + text)
  return result.ok ? [] : result.problems.map(({ field, message }) => `${field}: ${message}`)
}
const listenerOf = (document, name) => expandedOf(document).listeners.find((one) => one.name === name)
const poolOf = (document, name) => expandedOf(document).pools.find((one) => one.name === name)
const targets = (document, name = 'https') =>
  listenerOf(document, name).routes.map(
    ({ hosts, paths, pool, pools, redirect, respond }) =>
      `${hosts.join() || '*'}${paths.join()} ${pool ?? pools?.map((one) => `${one.pool}=${one.weight}`).join() ?? redirect?.status ?? respond.status}`,
  )

const shop = `
sites:
  - name: shop
    hosts: [shop.test, www.shop.test]
    certificate: shop
    servers: [10.0.0.21:8080, 10.0.0.22:8080]
    persistence: {type: cookie}
    redirectFrom: [old.test]
    paths:
      - {path: /api, servers: [10.0.0.31:9000], rewrite: {prefix: /}}
      - {path: /api/upload, timeouts: {serverIdle: 5m}}
      - {path: /api/big, maxRequestBodyBytes: 50000000}
      - {path: /.git, deny: true}
`

test('an entry gives listeners on 443 and 80 of the first VIP, routes and pools, and stores none of them', (t) => {
  const document = read(shop)
  t.deepEqual([document.listeners, document.pools], [[], []])
  t.deepEqual(
    expandedOf(document).listeners.map(({ name, vip, port, tls }) => [name, vip, port, tls?.certificates]),
    [
      ['https', 'main', 443, ['shop']],
      ['http', 'main', 80, undefined],
    ],
  )
  t.deepEqual(targets(document), [
    'shop.test,www.shop.test/api/upload shop-api',
    'shop.test,www.shop.test/api shop-api',
    'shop.test,www.shop.test shop',
    'old.test 301',
  ])
  t.deepEqual(targets(document, 'http'), ['shop.test,www.shop.test 308', 'old.test 301'])
})

test('the expanded document is what validation makes of it, so it is valid for nodes that know no entries', (t) => {
  const expanded = expandedOf(read(`${shop}    canary: {servers: [10.0.0.41:8080], percent: 0.5}\n`))
  const checked = checkDocument(JSON.parse(JSON.stringify(expanded)))
  t.is(
    JSON.stringify([checked.document.pools, checked.document.listeners]),
    JSON.stringify([expanded.pools, expanded.listeners]),
  )
  t.is(expandedOf(expanded), expanded)
})

test('a path without a target follows its parent, and its servers get the same path as without it', (t) => {
  const [upload, api] = listenerOf(read(shop), 'https').routes
  t.deepEqual(
    [api.rewrite, upload.rewrite, upload.timeouts],
    [{ prefix: '/' }, { prefix: '/upload' }, { serverIdle: '5m' }],
  )
  t.deepEqual(upload.rewriteResponse, api.rewriteResponse)
  t.true(api.rewriteResponse.location.some(({ from, to }) => from === '/' && to === '/api/'))
})

test('servers get the defaults of publishing; a path inherits sticky sessions, but not the health path or TLS', (t) => {
  const document = read(`${shop}    healthCheck: {path: /healthz}\n    serverTls: {verify: false}\n`)
  t.like(poolOf(document, 'shop'), {
    healthCheck: { type: 'https', host: 'shop.test', path: '/healthz', expectStatus: '200-399', interval: '2s' },
    passiveHealth: { failures: 10, minimumClients: 3 },
    retries: 3,
    serveWhenSlow: true,
  })
  t.like(poolOf(document, 'shop-api'), {
    healthCheck: { type: 'http', path: '/', expectStatus: '200-499' },
    persistence: { type: 'cookie' },
    tls: undefined,
  })
})

for (const [servers, expected] of [
  ['[app.internal]', ['app.internal:80', undefined]],
  ['["https://app.internal"]', ['app.internal:443', true]],
  ['[10.0.0.1:443]', ['10.0.0.1:443', true]],
  ['["http://10.0.0.1:443"]', ['10.0.0.1:443', undefined]],
  ['"[2001:db8::1]:8080"', ['2001:db8::1:8080', undefined]],
  ['10.0.0.1:80, 10.0.0.2:80', ['10.0.0.1:80,10.0.0.2:80', undefined]],
])
  test(`servers: ${servers} is read, and an export of it is read as the same site`, (t) => {
    const document = read(`sites:\n- name: a\n  hosts: [a.test]\n  servers: ${servers}\n`)
    const { members, tls } = poolOf(document, 'a')
    t.deepEqual([members.map(({ address, port }) => `${address}:${port}`).join(), tls?.enabled], expected)
    t.deepEqual(read(toYaml(document, { omitDefaults: true })), document)
  })

test('a site with HTTPS, two servers and sticky sessions is exported as six lines', (t) => {
  const text = toYaml(read(shop.split('    redirectFrom')[0]), { omitDefaults: true })
  t.is(text.slice(text.indexOf('sites:')).trimEnd().split('\n').length, 6)
})

test('a declared listener is used as it is: its narrower routes stay in front, and its catch-all behind', (t) => {
  const document = read(`
pools: [{name: rest, members: [10.0.0.9:80]}]
listeners:
  - name: web
    address: 0.0.0.0
    port: 80
    accessLog: {}
    routes: [{name: git, paths: [/.git], respond: {status: 403}}, {name: all, pool: rest}]
sites:
  - {name: any, hosts: ['*.test'], servers: [10.0.0.1:80]}
  - {name: deep, hosts: ['*.deep.test', x.test], servers: [10.0.0.2:80]}
  - {name: one, hosts: [one.deep.test], servers: [10.0.0.3:80]}
`)
  t.deepEqual(targets(document, 'web'), [
    '*/.git 403',
    'x.test deep',
    'one.deep.test one',
    '*.deep.test deep',
    '*.test any',
    '* rest',
  ])
  t.is(expandedOf(document).listeners.length, 1)
})

test('an https listener without certificates waits for its first site', (t) => {
  const base = 'listeners: [{name: front, vip: main, port: 443, protocol: https, accessLog: {}}]\n'
  t.deepEqual(effectiveOf(read(base)).listeners, [])
  t.like(listenerOf(read(base + shop), 'front'), { tls: { certificates: ['shop'] } })
})

test('listen names further addresses and ports, and each HTTP port redirects to its own HTTPS port', (t) => {
  const document = read(`${shop}    listen: [main, {vip: main6, httpsPort: 8443, httpPort: 8080}]\n`)
  t.deepEqual(
    expandedOf(document).listeners.map(({ name, routes }) => [
      name,
      routes.find((one) => one.name === 'shop').redirect?.port,
    ]),
    [
      ['https', undefined],
      ['http', undefined],
      ['https-main6-8443', undefined],
      ['http-main6-8080', 8443],
    ],
  )
})

test('certificate: auto orders the hosts, and the redirected names apart from them', (t) => {
  const acme = 'acme: {accounts: [{name: main, agreeToTerms: true}]}\n'
  const document = read(acme + shop.replace('certificate: shop', 'certificate: auto'))
  t.deepEqual(
    expandedOf(document).acme.certificates.map(({ name, hosts, challenge }) => [name, hosts.join(), challenge]),
    [
      ['shop', 'shop.test,www.shop.test', 'http-01'],
      ['shop-from', 'old.test', 'http-01'],
    ],
  )
  t.regex(
    problemsOf(shop.replace('certificate: shop', 'certificate: auto'))[0],
    /^\/sites\/0\/certificate: .*acme\.accounts/,
  )
})

test('bug: a canary shows the outage page of its site, and stays in service during the maintenance of that pool', (t) => {
  const canary = '    canary: {servers: [10.0.0.41:8080], percent: 1}\n'
  const { pools } = expandedOf(read(`${shop}    poolMaintenance: {enabled: true, body: Back soon}\n${canary}`))
  t.like(pools.find(({ name }) => name === 'shop-next').maintenance, { enabled: false, body: 'Back soon' })
})

test('a canary shares the requests of the site and of the paths that follow it, with the same settings', (t) => {
  const document = read(
    `${shop}      - {path: /slow, timeouts: {serverIdle: 5m}}\n    canary: {servers: [10.0.0.41:8080], percent: 99.9}\n`,
  )
  t.deepEqual(
    targets(document).filter((text) => text.includes('next')),
    ['shop.test,www.shop.test/slow shop=1,shop-next=999', 'shop.test,www.shop.test shop=1,shop-next=999'],
  )
  t.deepEqual(
    { ...poolOf(document, 'shop-next'), name: '', members: [] },
    { ...poolOf(document, 'shop'), name: '', members: [] },
  )
})

for (const [title, text, expected] of [
  ['an unknown pool', 'sites: [{name: a, hosts: [a.test], pool: no}]', /^\/sites\/0\/pool: .*no pool/],
  [
    'a server twice',
    'sites: [{name: a, hosts: [a.test], paths: [{path: /x, servers: [10.0.0.1:80, 10.0.0.1:80]}]}]',
    /^\/sites\/0\/paths\/0\/servers\/1\/address: /,
  ],
  [
    'a server with a path',
    'sites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80/app]}]',
    /^\/sites\/0\/servers\/0: .*has a path/,
  ],
  [
    'an HTTPS canary for the servers that a path inherits',
    "sites: [{name: a, hosts: [a.test], servers: [b:80], paths: [{path: /x, canary: {servers: ['https://c'], percent: 1}}]}]",
    /^\/sites\/0\/paths\/0\/canary\/servers\/0: write only the host and port/,
  ],
  ['servers and a pool', 'sites: [{name: a, hosts: [a.test], pool: b, servers: [10.0.0.1:80]}]', /^\/sites\/0\/pool: /],
  [
    'sticky sessions without servers',
    'sites: [{name: a, hosts: [a.test], persistence: {type: cookie}}]',
    /^\/sites\/0\/persistence: has no effect/,
  ],
  [
    'a pool name that is taken',
    'pools: [{name: a}]\nsites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80]}]',
    /^\/sites\/0\/servers: .*poolName/,
  ],
  [
    'an unknown VIP',
    'sites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80], listen: mian}]',
    /^\/sites\/0\/listen\/0: .*did you mean "main"/,
  ],
  [
    'a TCP listener on its port',
    'pools: [{name: p}]\nlisteners: [{name: t, vip: main, port: 80, protocol: tcp, pool: p}]\nsites: [{name: a, hosts: [a.test], pool: p}]',
    /^\/sites\/0: port 80 belongs to the tcp listener t/,
  ],
  [
    'a host that a route serves',
    'pools: [{name: p}]\nlisteners: [{name: w, vip: main, port: 80, routes: [{name: r, hosts: [a.test], pool: p}]}]\nsites: [{name: a, hosts: [a.test], pool: p}]',
    /^\/sites\/0\/hosts\/0: route r of listener w/,
  ],
  [
    'a redirected name that is served',
    'sites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80], redirectFrom: [b.test]}, {name: b, hosts: [b.test], pool: a}]',
    /^\/sites\/0\/redirectFrom\/0: /,
  ],
  [
    'a path behind a refusing route',
    'sites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80], routes: [{name: no, paths: [/admin], respond: {status: 403}}], paths: [{path: /admin/x, pool: a}]}]',
    /^\/sites\/0\/paths\/0: route a-no responds/,
  ],
  [
    'a server that is the site itself',
    'sites: [{name: a, hosts: [a.test], servers: [192.0.2.100:80]}]',
    /^\/sites\/0\/servers\/0\/address: /,
  ],
])
  test(`a site with ${title} is refused at its own field`, (t) => {
    const problems = problemsOf(text)
    t.is(problems.length, 1, problems.join('\n'))
    t.regex(problems[0], expected)
  })

test('a change of one site keeps the objects of all others, and a change of its policy keeps its own', (t) => {
  const sites = Array.from({ length: 20 }, (_, at) => ({
    name: `s${at}`,
    hosts: [`s${at}.test`],
    certificate: 'all',
    pool: undefined,
    servers: [{ name: 'a', address: '10.0.0.1', port: 8000 + at }],
  }))
  const first = checkDocument({ vips: read(vips).vips, sites }, revisionOf(read(vips))).document
  const edit = (change) =>
    checkDocument({ ...first, sites: first.sites.with(3, { ...first.sites[3], ...change }) }, revisionOf(first))
      .document
  const [before, moved, guarded] = [
    first,
    edit({ servers: [{ name: 'b', address: '10.0.0.2', port: 80 }] }),
    edit({ compression: {} }),
  ].map(expandedOf)
  t.deepEqual(
    moved.pools.flatMap((pool, at) => (pool === before.pools[at] ? [] : at)),
    [3],
  )
  t.true(moved.listeners.every((listener, at) => listener === before.listeners[at]))
  t.true(guarded.pools.every((pool, at) => pool === before.pools[at]))
  t.true(guarded.listeners.every((listener, at) => listener === before.listeners[at]))
  t.deepEqual(effectiveOf(first).sites, [])
})

function edited(document, change) {
  const result = withExpandedEdits(revisionOf(document).expansion, change(structuredClone(expandedOf(document))))
  if (!result.ok) return result.problems.map(({ field, message }) => `${field}: ${message}`)
  const checked = checkDocument(result.document)
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return checked.document
}

test('an unedited expansion is stored as the same document', (t) => {
  t.deepEqual(
    edited(read(shop), (expanded) => expanded),
    read(shop),
  )
})

test('an edit of a site’s pool becomes settings of the site', (t) => {
  const document = edited(read(shop), (expanded) => {
    expanded.pools[0].healthCheck.interval = '9s'
    expanded.pools[1].members[0].state = 'drain'
    return expanded
  })
  t.deepEqual([document.pools, document.sites[0].healthCheck], [[], { interval: '9s' }])
  t.is(document.sites[0].paths[0].servers[0].state, 'drain')
})

test('a pool that no settings of a site give becomes a pool of the document, and the other pools stay as they are', (t) => {
  const before = read(shop)
  const document = edited(before, (expanded) => {
    delete expanded.pools[0].passiveHealth
    return expanded
  })
  t.deepEqual([document.pools.map(({ name }) => name), document.sites[0].pool], [['shop'], 'shop'])
  t.deepEqual(poolOf(document, 'shop-api'), poolOf(before, 'shop-api'))
})

test('an edited implicit listener is declared, without the routes and certificates of sites', (t) => {
  const document = edited(read(shop), (expanded) => {
    expanded.listeners[0].maxConnections = 5
    return expanded
  })
  t.like(document.listeners, [{ name: 'https', maxConnections: 5, routes: [], tls: undefined }])
  t.deepEqual(targets(document), targets(read(shop)))
})

test('an edit of a route or pool that a site needs is refused, and names the site', (t) => {
  const without = (list) => (expanded) => (list(expanded).shift(), expanded)
  t.regex(
    edited(
      read(shop),
      without((one) => one.pools),
    )[0],
    /^\/sites\/0: pool shop is made from the servers of site shop/,
  )
  t.regex(
    edited(
      read(shop),
      without((one) => one.listeners[0].routes),
    )[0],
    /^\/sites\/0\/paths\/1: route shop-api-upload/,
  )
  t.regex(
    edited(
      read(shop),
      without((one) => one.listeners),
    )[0],
    /site shop needs listener https/,
  )
})

test('bug: the routes of a site have their origin when the revision before had equal routes', (t) => {
  const first = checkDocument(JSON.parse(JSON.stringify(expandedOf(read(shop)))), revisionOf(read(''))).document
  const { document } = checkDocument(read(shop), revisionOf(first))
  t.is(storedPointer(revisionOf(document).expansion, '/listeners/0/routes/1/rewrite'), '/sites/0/paths/0/rewrite')
})

test('an inherited setting of a pool has its pointer in the site', (t) => {
  const document = read(`${shop}    canary: {servers: [10.0.0.41:8080], percent: 1}\n`)
  for (const pool of [0, 1, 2])
    t.is(storedPointer(revisionOf(document).expansion, `/pools/${pool}/persistence`), '/sites/0/persistence')
})

test('a site does not follow the VIP of a controller', (t) => {
  const vip = { name: 'k8s', address: '192.0.2.9', managedBy: 'kubernetes/a/b' }
  const document = { ...read('vips: []\nsites: [{name: a, hosts: [a.test], servers: [10.0.0.1:80]}]'), vips: [vip] }
  t.like(listenerOf(document, 'http'), { address: '0.0.0.0' })
})

test('a change of servers keeps all listeners, and their routes keep their origin', (t) => {
  const first = checkDocument(read(shop), revisionOf(read(''))).document
  const next = checkDocument(read(shop.replace('10.0.0.31', '10.0.0.32')), revisionOf(first)).document
  t.is(expandedOf(next).listeners, expandedOf(first).listeners)
  t.is(poolOf(next, 'shop-api').members[0].address, '10.0.0.32')
  t.is(storedPointer(revisionOf(next).expansion, '/listeners/0/routes/1/rewrite'), '/sites/0/paths/0/rewrite')
})

test('bug: the check of a site’s servers sends the Host that its requests get from `rewrite.host`', (t) => {
  const hostsOf = (fields) =>
    expandedOf(read(`sites: [{name: shop, hosts: [shop.test], servers: [10.0.0.21:80], ${fields}}]`)).pools.map(
      ({ healthCheck }) => healthCheck.host,
    )
  t.deepEqual(hostsOf('rewrite: {host: "app.internal:8080"}'), ['app.internal:8080'])
  t.deepEqual(hostsOf('rewrite: {host: $host.internal}'), ['shop.test.internal'])
  t.deepEqual(hostsOf('rewrite: {host: "${header.tenant}.internal"}'), ['shop.test'])
  t.deepEqual(hostsOf('rewrite: {host: app.internal}, healthCheck: {host: own.test}'), ['own.test'])
  t.deepEqual(hostsOf('routes: [{name: all, rewrite: {host: app.internal}}]'), ['app.internal'])
  const paths = '{path: /a, servers: [10.0.0.31:80]}, {path: /b, servers: [10.0.0.32:80], rewrite: {host: b.internal}}'
  t.deepEqual(hostsOf(`rewrite: {host: app.internal}, paths: [${paths}]`), ['app.internal', 'shop.test', 'b.internal'])
})
