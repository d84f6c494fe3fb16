/** Authentication, WAF, countries, bans, cache and compression: what is translated, and that the rest fails closed. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { explainRoute } from '../traffic/proxy/control/explain.ts'
import type { Files } from './draft/files.ts'
import type { Format } from './conversion.ts'
import { convert } from './import.ts'
import { revisionOf } from '../config/testing/revisions.ts'

const hash = '$apr1$Example1$0123456789abcdefghijk.'
const disk: Record<string, string> = {
  users: `# staff\r\nann:${hash}:Ann\r\nold:{SHA}hunter2=\r\nhunter2\r\n`,
  '/k.pem':
    '-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VwAyEAcv02YFxO5dxIIDqJzEFAt5gu1vakXxcqI7EkgJWP5Sk=\n-----END PUBLIC KEY-----\n',
  jwks: '{"keys":[{"kty":"OKP","crv":"Ed25519","kid":"a","x":"cv02YFxO5dxIIDqJzEFAt5gu1vakXxcqI7EkgJWP5Sk"}]}',
  'main.conf': 'SecRuleEngine On\nInclude /usr/share/modsecurity-crs/rules/*.conf\n',
}
const files: Files = { read: (path) => (disk[path] === undefined ? 'no such file' : [{ path, text: disk[path] }]) }

function imported(text: string, format: Format) {
  const result = convert(text, format, files)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const listener = document.listeners[0]!
  const at = (target: string, source = '192.0.2.1') => {
    const { route } = explainRoute(revisionOf(document), listener, {
      method: 'GET',
      target,
      host: 'a.test',
      headers: [],
      source,
    })
    return listener.routes.find(({ name }) => name === route)
  }
  const isBlocked = result.notes.some(({ blocks }) => blocks)
  return { ...document, listener, at, isBlocked, report: JSON.stringify(result.notes) }
}

const haproxy = (rules: string, sections = '') =>
  imported(
    `${sections}\ndefaults\n mode http\nfrontend f\n bind :80\n${rules}\n default_backend a\nbackend a\n server s 10.0.0.1:80`,
    'haproxy',
  )
const pass = 'proxy_pass http://10.0.0.1;'
const nginx = (server: string, http = '') =>
  imported(`http {\n${http}\nserver { listen 80; location / { ${pass} }\n${server} } }`, 'nginx')

const userlist = `userlist staff\n group admins users ann\n user ann password ${hash}\n user bob insecure-password hunter2
  user old password hunter2\n user env insecure-password "\${X}hunter2"`

test('HAProxy: a userlist guards the paths of its rules, and no secret is in the report', (t) => {
  const { at, authProviders, report, isBlocked } = haproxy(
    `acl ok http_auth(staff)\nhttp-request allow if { src 10.0.0.0/8 }\nstats auth admin:hunter2
    http-request auth realm Staff if { path_beg /in } !ok
    http-request auth realm Staff if { path_beg /in/admin } !{ http_auth_group(staff) admins }`,
    userlist,
  )
  t.false(isBlocked)
  t.deepEqual(authProviders!.basic[0]!.users, [
    { name: 'ann', passwordHash: hash, groups: ['admins'] },
    { name: 'bob', password: 'hunter2', groups: [] },
  ])
  t.like(at('/in'), { auth: { provider: 'staff', claims: [] } })
  t.like(at('/in/admin'), { auth: { claims: [{ name: 'groups', values: ['admins'] }] } })
  t.deepEqual([at('/')?.auth, at('/in', '10.1.1.1')?.auth], [undefined, undefined])
  t.notRegex(report, /hunter2|apr1/)
})

const jwtRules = `http-request set-var(txn.alg) http_auth_bearer,jwt_header_query('$.alg')
  http-request set-var(txn.iss) http_auth_bearer,jwt_payload_query('$.iss')
  http-request set-var(txn.exp) http_auth_bearer,jwt_payload_query('$.exp','int')
  http-request deny unless { var(txn.alg) -m str RS256 }
  http-request deny unless { var(txn.iss) -m str https://id.test/ }
  http-request deny unless { http_auth_bearer,jwt_verify(txn.alg,"/k.pem") -m int 1 }
  http-request set-var(txn.now) date()
  http-request deny if { var(txn.exp),sub(txn.now) -m int lt 0 }`

test('HAProxy: the usual JWT rules become a provider', (t) => {
  const { at, authProviders, isBlocked } = haproxy(jwtRules)
  t.false(isBlocked)
  t.like(authProviders, { jwt: [{ algorithms: ['RS256'], issuer: 'https://id.test/' }] })
  t.like(at('/'), { pool: 'a', auth: { provider: 'f' } })
})

const table = 'stick-table type ip size 1m expire 30m store gpc0,http_req_rate(10s),http_err_rate(10s)'

for (const [title, rules] of Object.entries({
  'an unknown userlist': 'http-request auth unless { http_auth(other) }',
  'a condition that cannot be read': 'http-request auth if { rand(2) 0 } !{ http_auth(staff) }',
  'a further JWT claim': `${jwtRules}\nhttp-request deny unless { var(txn.scope) -m sub write }`,
  'a JWT secret': jwtRules.replace('/k.pem', 'hunter2'),
  'a flag that something else sets': `${table}\nhttp-request track-sc0 src\nhttp-request sc-inc-gpc0(0) if { path /trap }
    http-request deny if { sc0_get_gpc0 gt 0 }`,
})) {
  test(`HAProxy: ${title} blocks`, (t) => {
    const { at, isBlocked, report } = haproxy(rules, userlist)
    t.deepEqual([at('/')?.respond?.status, isBlocked], [403, true])
    t.notRegex(report, /hunter2/)
  })
}

test('HAProxy: error rates and flags become a ban', (t) => {
  const { listener, isBlocked } = haproxy(`${table}\ntcp-request connection track-sc0 src
    tcp-request connection reject if { src_get_gpc0 gt 0 }
    acl abuse sc0_http_req_rate gt 100\nacl flag sc0_inc_gpc0 gt 0\nhttp-request deny if abuse flag
    http-request deny if { sc_http_err_rate(0) ge 11 }`)
  t.false(isBlocked)
  t.like(listener.ban, { requests: 100, errors: 10, per: '10s', banTime: '30m' })
})

test('HAProxy: cache and compression are imported, and an untranslated condition turns caching off', (t) => {
  const of = (use: string, store: string) =>
    haproxy(
      `filter cache c\nfilter compression\ncompression algo gzip\ncompression type text/ application/json
      http-request cache-use c ${use}\nhttp-response cache-store c ${store}`,
      'cache c\n total-max-size 64\n max-object-size 10000',
    )
  const { at, cacheStore } = of('if { path_beg /s }', '')
  t.deepEqual(cacheStore, { maxBytes: 64 * 2 ** 20, maxObjectBytes: 10_000 })
  t.deepEqual([at('/s')?.cache?.staleIfError, at('/')?.cache], ['0s', undefined])
  t.like(at('/'), { compression: { encodings: ['gzip'], types: ['text/*', 'application/json'] } })
  for (const lost of [of('if { rand(2) 0 }', ''), of('', 'if { status 200 }')]) {
    t.deepEqual([lost.at('/')?.cache, lost.isBlocked], [undefined, false])
    t.regex(lost.report, /not cached/)
  }
})

test('nginx: auth_basic is inherited until it is off, and no secret is in the report', (t) => {
  const { at, authProviders, report } = nginx(
    `location /open { auth_basic off; ${pass} }\nsecure_link_md5 "$uri hunter2";`,
    'auth_basic "Staff only"; auth_basic_user_file users;',
  )
  t.deepEqual(authProviders!.basic[0]!.users, [{ name: 'ann', passwordHash: hash, groups: [] }])
  t.deepEqual([at('/')?.auth?.provider, at('/open')?.auth], ['staff-only', undefined])
  t.notRegex(report, /hunter2|apr1/)
})

const service = (more = '') =>
  `location /oauth2/ { proxy_pass http://10.0.0.2:4180; proxy_set_header Host $host; ${more} }`

test('nginx: the oauth2-proxy recipe becomes forward auth', (t) => {
  const { at, authProviders, isBlocked } = nginx(`${service()}
    location /app/ { auth_request /oauth2/auth;\nerror_page 401 =403 /oauth2/sign_in;
      auth_request_set $user $upstream_http_x_user; proxy_set_header X-User $user; ${pass} }`)
  t.false(isBlocked)
  t.like(authProviders, {
    forward: [{ path: '/oauth2/auth', identityHeaders: ['x-user'], signInUrl: '/oauth2/sign_in' }],
  })
  t.is(at('/app/')?.auth?.provider, authProviders!.forward[0]!.name)
  t.deepEqual(at('/app/')?.headers?.removeRequest, ['upgrade'])
  t.is(at('/app%2Fx'), at('/app/'))
})

test('nginx: auth_jwt, ModSecurity and country rules become filters', (t) => {
  const { at, isBlocked, authProviders } = nginx(
    `if ($allowed = no) { return 403; }\nlocation /api { auth_jwt api; auth_jwt_key_file jwks; modsecurity off; ${pass} }`,
    `modsecurity on; modsecurity_rules_file main.conf; geoip2 c.mmdb { $country default=US country iso_code; }
    map $country $allowed { default no; KR yes; jp yes; }`,
  )
  t.false(isBlocked)
  t.like(at('/'), { waf: { mode: 'block' }, geo: { allowCountries: ['JP', 'KR'] } })
  t.like(at('/api'), { waf: undefined, auth: { provider: 'api' }, geo: { allowCountries: ['JP', 'KR'] } })
  t.like(authProviders, { jwt: [{ publicKeys: [{ id: 'a', pem: disk['/k.pem'] }] }] })
})

for (const guard of [
  'auth_basic $realm; auth_basic_user_file users;',
  'auth_basic x; auth_basic_user_file users; auth_jwt y; auth_jwt_key_file jwks;',
  'auth_jwt y; auth_jwt_key_file jwks; auth_jwt_require $admin;',
  'auth_request /oauth2/auth;',
  'modsecurity on; modsecurity_rules_file main.conf;',
  'if ($country = KR) { return 403; }',
]) {
  test(`nginx: locks ${guard}`, (t) => {
    const { at, isBlocked } = nginx(
      `${service('proxy_set_header X-Original-URI $uri;')} location /x { ${guard} ${pass} }`,
      `modsecurity_rules 'SecRule ARGS x "id:1,deny"'; geoip2 c.mmdb { $country source=$http_x_ip country iso_code; }`,
    )
    t.deepEqual([at('/x')?.respond?.status, at('/')?.respond, isBlocked], [403, undefined, true])
  })
}

test('nginx: cache and compression are inherited; a condition or an unknown key turns caching off', (t) => {
  const others = [
    'proxy_cache off;',
    'proxy_no_cache $a;',
    'proxy_cache_bypass $a;',
    'proxy_cache_key $uri$remote_addr;',
  ]
  const { at, cacheStore } = nginx(
    others.map((line, index) => `location /${index} { gzip off; ${line} ${pass} }`).join('\n'),
    `proxy_cache_path /c keys_zone=z:10m max_size=512M min_free=1g inactive=7d; proxy_cache z; proxy_cache_valid 200 404 10m;
    proxy_cache_key "$host$request_uri $cookie_user"; proxy_cache_use_stale error updating; proxy_cache_lock on;
    gzip on; gzip_types text/css; gzip_min_length 1k; gzip_comp_level 5;`,
  )
  t.deepEqual(cacheStore, { disk: { maxBytes: 512 * 2 ** 20, minFreeBytes: 2 ** 30 } })
  t.like(at('/'), {
    cache: {
      key: { cookies: ['user'] },
      ttl: [{ statuses: '200,404', freshFor: '10m' }, { freshFor: '0s' }],
      staleIfError: '168h',
      staleWhileRevalidate: '168h',
    },
    compression: { encodings: ['gzip'], types: ['text/html', 'text/css'], minBytes: 1024, gzipLevel: 5 },
  })
  for (const index of others.keys()) t.like(at(`/${index}`), { cache: undefined, compression: undefined })
})
