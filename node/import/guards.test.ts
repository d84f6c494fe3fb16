/** What is not translated locks its scope, unless it is known to be harmless. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { explainRoute } from '../traffic/proxy/control/explain.ts'
import type { Format } from './conversion.ts'
import { convert } from './import.ts'
import { submissionErrors } from '../config/submission/submission.ts'
import { revisionOf } from '../config/testing/revisions.ts'

function imported(text: string, format: Format) {
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const listener = document.listeners[0]!
  const at = (target: string) => {
    const request = { method: 'GET', target, host: 'a.test', headers: [], source: '192.0.2.1' }
    const { route } = explainRoute(revisionOf(document), listener, request)
    return listener.routes.find(({ name }) => name === route)
  }
  const isBlocked = result.notes.some(({ blocks }) => blocks)
  return { ...result, document, at, isBlocked, report: result.notes.map(({ why }) => why).join('\n') }
}

const pass = 'proxy_pass http://10.0.0.1;'
const zones = `limit_req_zone $binary_remote_addr zone=fast:1m rate=10r/s;
  limit_req_zone $binary_remote_addr zone=slow:1m rate=30r/m; limit_req_zone $http_x_key zone=key:1m rate=1r/s;
  limit_req_zone $server_name zone=all:1m rate=1r/s; limit_conn_zone $binary_remote_addr zone=c:1m;`
const nginx = (inside: string) => imported(`${zones}\nserver { location / { ${pass} }\n${inside} }`, 'nginx')
const haproxy = (rules: string, before = '') =>
  imported(`${before}\nlisten f\nmode http\nbind :80\n${rules}\nserver s 10.0.0.1:80`, 'haproxy')

for (const inside of [
  'rewrite ^/x/(.*)$ /x/$msec/$1 break;',
  'location ~ ^/x/(?<!a)1 { proxy_pass http://10.0.0.2; }',
  'location /x/ { proxy_pass http://10.0.0.2/info?short=1; }',
  'location /x/ { proxy_pass "http://10.0.0.2/a b/"; }',
  ...[
    'set $args $msec;',
    'proxy_method GET;',
    'proxy_pass_request_headers off;',
    'some_module_public off;',
    'proxy_set_header X-Verdict $verdict;',
    'proxy_set_header Host $tenant;',
    'limit_req zone=missing;',
    'limit_req zone=all;',
    'limit_req zone=fast; limit_req zone=key;',
    'limit_conn c 3;',
  ].map((line) => `location /x/ { ${line} ${pass} }`),
]) {
  test(`nginx locks only the scope of: ${inside}`, (t) => {
    const { at, isBlocked, unusable } = nginx(inside)
    t.deepEqual(
      [at('/x/1')?.respond?.status, at('/y')?.respond, isBlocked, unusable],
      [403, undefined, true, undefined],
    )
  })
}

for (const [rules, before] of [
  ['http-request add-header X-Verdict %[req.fhdr(X-Verdict,-1)]bad unless { path /shop }'],
  ['http-request set-header X-Verdict bad if { rand(2) 0 }'],
  ['http-request set-header X-User %[ssl_c_s_dn]', 'backend b\nhttp-request deny if { hdr(x-user) eve }'],
  ['http-request replace-header Cookie admin=(?!0) x'],
  ['http-request add-acl(bad.lst) %[src] if { path /trap }\nhttp-request deny if { src -f bad.lst }'],
  ['rate-limit sessions 10'],
  ['', 'global\nnew-setting on'],
]) {
  test(`HAProxy blocks: ${rules} ${before ?? ''}`.replaceAll('\n', '; '), (t) => {
    const { at, isBlocked } = haproxy(rules!, before)
    t.deepEqual([at('/admin')?.respond?.status, isBlocked], [403, true])
  })
}

test('tuning, logging and descriptive headers lock nothing', (t) => {
  const { isBlocked, report } = nginx(`ssl_stapling on; health_check; ssl_conf_command Options KTLS; send_lowat 1k;
    proxy_set_header X-Start "t=$msec";
    location /a { auth_basic x; return 204; }`)
  t.false(isBlocked)
  t.regex(report, /staples them automatically/)
  t.regex(report, /`pools\[\]\.healthCheck`/)
  t.regex(report, /no request reaches this authentication/)
  t.false(haproxy('http-request set-header X-Start t=%Ts', 'global\nlua-load a.lua\nssl-provider fips').isBlocked)
})

test('nginx: several rate limits become the strictest, also through try_files, and a dry run has none', (t) => {
  const { at } = nginx(`location @app { ${pass} }
    location /a { limit_req zone=fast burst=2; limit_req zone=slow burst=9; try_files $uri @app; }
    location /b { limit_req zone=fast; limit_req_dry_run on; ${pass} }`)
  t.like(at('/a'), { rateLimit: { requests: 30, per: '1m', burst: 3 } })
  t.like(at('/b'), { rateLimit: undefined, respond: undefined })
})

test('nginx: the SecRuleEngine of a location replaces that of its server', (t) => {
  const { at } = nginx(`modsecurity on; modsecurity_rules 'SecRuleEngine On\nInclude /crs/*.conf';
    location /a { modsecurity_rules 'SecRuleEngine Off'; ${pass} }
    location /b { modsecurity_rules 'SecRuleEngine DetectionOnly'; ${pass} }`)
  t.deepEqual([at('/')?.waf?.mode, at('/a')?.waf, at('/b')?.waf?.mode], ['block', undefined, 'detect'])
})

test('nginx: the switch of a CRS application profile becomes a profile', (t) => {
  const rules = 'SecAction "id:900130,phase:1,nolog,pass,setvar:tx.crs_exclusions_wordpress=1"\nInclude /crs/*.conf'
  const { at } = nginx(`modsecurity on; modsecurity_rules '${rules}';`)
  t.deepEqual(at('/')?.waf?.exclusions, [{ profile: 'wordpress' }])
})

test('nginx: Server and X-Accel-Redirect are hidden', (t) => {
  const { at, report } = nginx(`location /files { internal; }
    location /a { proxy_pass_header Server; ${pass} }`)
  t.deepEqual(at('/')?.headers?.removeResponse, ['server', 'x-accel-redirect'])
  t.deepEqual(at('/a')?.headers?.removeResponse, ['x-accel-redirect'])
  t.regex(report, /X-Accel-Redirect is not supported/)
})

test('a main service without members, or one that is locked, is unusable', (t) => {
  const site = (location: string) =>
    imported(`server { location /old { return 301 /new; } location / { ${location} } }`, 'nginx')
  t.regex(site('proxy_pass http://unix:app.sock;').unusable!, /no members/)
  t.regex(site(`some_rule on; ${pass}`).unusable!, /unusable/)
  t.regex(
    imported(`server { location = /up { return 200; } location / { some_rule on; ${pass} } }`, 'nginx').unusable!,
    /unusable/,
  )
  t.regex(imported('listen f\nmode http\nbind :80\nserver s abns@app', 'haproxy').unusable!, /no members/)
})

test('add_header and http-response add-header keep the header of the member, unless it is hidden', (t) => {
  const { at } = nginx(
    `add_header Link a always; add_header Link b always; location /hidden { proxy_hide_header Link; ${pass} }`,
  )
  const [a, b] = ['a', 'b'].map((value) => ({ name: 'Link', value, append: true }))
  t.deepEqual(at('/')?.headers?.setResponse, [a, b])
  t.like(at('/hidden')?.headers, { setResponse: [a, b], removeResponse: ['link'] })
  const { document } = haproxy('http-response add-header Link a\nhttp-response add-header Link b')
  t.deepEqual(
    document.listeners[0]!.headers?.setResponse,
    [a, b].map((header) => ({ ...header, membersOnly: true })),
  )
})

test('nginx: an unknown directive at the main level locks every server', (t) => {
  const file = (line: string) =>
    imported(
      `${line}\nhttp { server { location / { ${pass} } } }\nstream { server { listen 53; proxy_pass 10.0.0.1:53; } }`,
      'nginx',
    )
  const { at, document, notes, unusable } = file('some_firewall on;')
  t.deepEqual([at('/')?.respond?.status, document.listeners[1]!.deny], [403, ['locked-tcp-53']])
  t.like(notes[0], { line: 1, blocks: true })
  t.truthy(unusable)
  t.false(
    file('user www; include /etc/nginx/modules-enabled/*.conf; events {} mail { server { listen 25; } }').isBlocked,
  )
})

test('nginx: an unknown line in an upstream disables the members that it applies to', (t) => {
  const states = (line: string) => {
    const text = `upstream u { server 10.0.0.1; ${line} }\nserver { location / { proxy_pass http://u; } }`
    const { document, isBlocked } = imported(text, 'nginx')
    return [isBlocked, ...document.pools[0]!.members.map(({ state }) => state === 'disabled')]
  }
  t.deepEqual(states('balancer_by_lua_file pick.lua; server 10.0.0.2;'), [true, true, true])
  t.deepEqual(states('server 10.0.0.2 staff_only drain;'), [true, false, true])
  t.deepEqual(states('ntlm; fair; check interval=3000; resolver 10.0.0.53; server 10.0.0.2 route=b;'), [
    false,
    false,
    false,
  ])
})

test('nginx: a pattern matches the characters that stay encoded in a route', (t) => {
  const { at, isBlocked } = nginx('location ~ "#.*#$|[?\\s]x|100%|é" { deny all; }')
  const statuses = ['/%23a%23', '/%3fx', '/%20x', '/100%25', '/%c3%a9', '/100%20'].map(
    (path) => at(path)?.respond?.status,
  )
  t.deepEqual([isBlocked, ...statuses], [false, 403, 403, 403, 403, 403, undefined])
})

test('a case-insensitive guard gets ignoreCase, and a route that admits requests does not', (t) => {
  for (const { at } of [
    nginx(`location ~* ^/open { proxy_pass http://10.0.0.2; } location ~* ^/secret { deny all; }`),
    haproxy('http-request return status 200 if { path_beg -i /open }\nhttp-request deny if { path_beg -i /secret }'),
  ]) {
    t.like(at('/SECRET'), { match: { pathRegex: '^/secret', ignoreCase: true }, respond: { status: 403 } })
    t.is(at('/%C5%BFecret'), at('/secret'))
    t.like(at('/OPEN'), { match: { pathRegex: '(?i)^/open', ignoreCase: undefined } })
  }
})

test('the result has no password or path that is refused on submission', (t) => {
  const { document, at, report } = haproxy(
    'http-request deny if { path /a* }\nhttp-request auth unless { http_auth(staff) }',
    "userlist staff\nuser a insecure-password $6$salt$hash\nuser b insecure-password '${SECRET}'\nuser c insecure-password secret",
  )
  t.deepEqual(submissionErrors(revisionOf(document)), [])
  t.deepEqual(
    document.authProviders!.basic[0]!.users.map(({ name }) => name),
    ['c'],
  )
  t.regex(report, /looks like a hash/)
  t.deepEqual([at('/a*')?.respond?.status, at('/ab')?.respond], [403, undefined])
})

test('nginx: a user with a {SHA} hash is kept', (t) => {
  const passwordHash = '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ='
  const text = `server { location / { auth_basic staff; auth_basic_user_file users; ${pass} } }`
  const result = convert(text, 'nginx', { read: (path) => [{ path, text: `ann:${passwordHash}\n` }] })
  t.like(result, { document: { authProviders: { basic: [{ users: [{ name: 'ann', passwordHash }] }] } } })
})

const moved = (url: string) => `try_files /none @moved; } location @moved { return 301 ${url}; }`
const behindLogin = (url: string) =>
  nginx(`location = /check { internal; ${pass} } location /a { auth_request /check; ${moved(url)}`).at('/a')
const login = (redirect: string) =>
  haproxy(`http-request auth unless { http_auth(u) }\n${redirect}`, 'userlist u\nuser kim insecure-password a').at('/a')

test('bug: a redirect that follows a login keeps the login', (t) => {
  for (const route of [behindLogin('/x'), login('http-request redirect location https://b.test/x code 301')]) {
    t.truthy(route?.auth)
    t.like(route, { redirect: undefined, rules: [{ redirect: { status: 301 } }] })
  }
})

test('bug: a redirect whose target a later rule changes keeps the login, and its target', (t) => {
  const edits = 'http-request set-path /new\nhttp-request set-header Host b.test'
  for (const [redirect, location] of [
    ['location /secret%[path]', '/secret/a'],
    ['prefix https://secret.test', 'https://secret.test/a?q'],
    ['location https://secret.test/x', 'https://secret.test/x'],
    ['scheme http', 'http://a.test/a?q'],
  ]) {
    const { document, isBlocked } = haproxy(
      `http-request auth unless { http_auth(u) }\nhttp-request redirect ${redirect} if { path /a }\n${edits}`,
      'userlist u\nuser kim insecure-password a',
    )
    const listener = document.listeners[0]!
    const explain = (target: string) =>
      explainRoute(revisionOf(document), listener, {
        method: 'GET',
        target,
        host: 'a.test',
        headers: [],
        source: '192.0.2.1',
      })
    t.false(isBlocked)
    t.false(listener.rules!.some((rule) => rule.redirect))
    t.like(explain('/a?q'), { status: 302, location })
    t.truthy(listener.routes.find(({ name }) => name === explain('/a?q').route)!.auth)
    t.like(explain('/b'), { location: '' })
  }
})

test('a redirect to HTTPS comes before the login, so that no password is sent in clear', (t) => {
  for (const route of [behindLogin('https://$host$request_uri'), login('redirect scheme https')])
    t.like(route, { redirect: { scheme: 'https' }, auth: undefined })
})

test('bug: a WAF that a redirect skips is reported, and left out of the route', (t) => {
  const waf = `modsecurity on; modsecurity_rules 'SecRuleEngine On\nInclude /crs/*.conf';`
  const { at, report } = nginx(`location /a { ${waf} ${moved('/x')}`)
  t.like(at('/a'), { redirect: { status: 301 }, waf: undefined })
  t.regex(report, /`waf` has no effect/)
})
