/** What is not translated locks its scope, unless it is known to be harmless. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { explainRoute } from '../proxy/control/explain.ts'
import { convert, type Format } from './import.ts'

function imported(text: string, format: Format) {
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const listener = document.listeners[0]!
  const at = (target: string) => {
    const request = { method: 'GET', target, host: 'a.test', headers: [], source: '192.0.2.1' }
    const { route } = explainRoute(document, listener, request)
    return listener.routes.find(({ name }) => name === route)
  }
  const isBlocked = result.notes.some(({ blocks }) => blocks)
  return { ...result, at, isBlocked, report: result.notes.map(({ why }) => why).join('\n') }
}

const pass = 'proxy_pass http://10.0.0.1;'
const zones = `limit_req_zone $binary_remote_addr zone=fast:1m rate=10r/s;
  limit_req_zone $binary_remote_addr zone=slow:1m rate=30r/m; limit_req_zone $http_x_key zone=key:1m rate=1r/s;
  limit_req_zone $server_name zone=all:1m rate=1r/s; limit_conn_zone $binary_remote_addr zone=c:1m;`
const nginx = (inside: string) => imported(`${zones}\nserver { location / { ${pass} }\n${inside} }`, 'nginx')
const haproxy = (rules: string, before = '') =>
  imported(`${before}\nlisten f\nmode http\nbind :80\n${rules}\nserver s 10.0.0.1:80`, 'haproxy')

for (const inside of [
  'rewrite ^/x/(.*)$ /public/$1 break;',
  'location ~ ^/x/(?<!a)1 { proxy_pass http://10.0.0.2; }',
  'location /x/ { proxy_pass http://10.0.0.2/info?short=1; }',
  'location /x/ { proxy_pass "http://10.0.0.2/a b/"; }',
  ...[
    'set $args "";',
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
  ['http-request replace-header Cookie admin=.* x'],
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

test('nginx: Server and X-Accel-Redirect are hidden, and a replaced header is reported', (t) => {
  const { at, report } = nginx(`location /files { internal; }
    location /a { proxy_pass_header Server; add_header Content-Security-Policy x always; ${pass} }`)
  t.deepEqual(at('/')?.headers?.removeResponse, ['server', 'x-accel-redirect'])
  t.deepEqual(at('/a')?.headers?.removeResponse, ['x-accel-redirect'])
  t.regex(report, /X-Accel-Redirect is not supported/)
  t.regex(report, /Content-Security-Policy header from the member is replaced/)
})

test('a main service without members, or one that is locked, is unusable', (t) => {
  const site = (location: string) =>
    imported(`server { location /old { return 301 /new; } location / { ${location} } }`, 'nginx')
  t.regex(site('proxy_pass http://unix:/run/app.sock;').unusable!, /no members/)
  t.regex(site(`some_rule on; ${pass}`).unusable!, /unusable/)
  t.regex(imported('listen f\nmode http\nbind :80\nserver s unix@/a.sock', 'haproxy').unusable!, /no members/)
})
