/** nginx's implicit defaults, health checks and forwarding headers, and the form of the imported routes. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { parseYaml } from '../../config/yaml/yaml.ts'
import { explainRoute } from '../../traffic/proxy/control/explain.ts'
import { convert } from '../import.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

const upstream = 'upstream a { server 10.0.0.1; server 10.0.0.2; server 10.0.0.3; server 10.0.0.4; }'
const pass = 'proxy_pass http://a;'

function imported(server: string, outside = '') {
  const result = convert(`${upstream} server { ${server} } ${outside}`, 'nginx')
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const listener = document.listeners[0]!
  const codes = result.notes.map(({ whyCoded }) => whyCoded?.code)
  return { document, listener, routes: listener.routes.slice(1), pool: document.pools[0]!, codes, yaml: result.yaml }
}

test('unset timeouts and retries get the defaults of nginx', (t) => {
  t.like(imported(`location / { ${pass} }`), {
    listener: { clientKeepAlive: '75s', requestHeadTimeout: '1m' },
    pool: { connectTimeout: '1m', retries: 3, passiveHealth: { failures: 1, ejectionTime: '10s' } },
    routes: [{ retries: { attempts: 3, after: ['connect-failure', 'reset', 'timeout'] } }],
  })
})

test('proxy_next_upstream sets the retried statuses, which also count as failures', (t) => {
  const of = (lines: string) => imported(`proxy_next_upstream ${lines}; location / { ${pass} }`)
  t.like(of('error http_503 http_404; proxy_next_upstream_tries 2'), {
    pool: { passiveHealth: { statuses: '503' } },
    routes: [{ retries: { attempts: 1, statuses: [503] } }],
    codes: ['nginx.forwardedNotPassed', 'nginx.retryConditionsLost'],
  })
  t.like(of('off'), { pool: { retries: 0 }, routes: [{ retries: undefined }] })
})

test('health checks apply to their upstream, also from a named location, and a lost test is reported', (t) => {
  const { pool, codes } = imported(
    `location / { ${pass} proxy_connect_timeout 2s; health_check; }
    location @check { ${pass} proxy_set_header Host a.test; health_check uri=/up?a=1 fails=3 port=81 match=up; }`,
    'match up { status ! 500 301-303; body ~ "^ok"; header X-Up; }',
  )
  t.like(pool, {
    healthCheck: { type: 'http', host: 'a', interval: '5s', timeout: '1m', connectTimeout: '2s', rise: 1, fall: 1 },
    additionalChecks: [
      {
        path: '/up?a=1',
        host: 'a.test',
        fall: 3,
        port: 81,
        expectStatus: '200-300,304-499,501-599',
        expectBodyPattern: '^ok',
      },
    ],
  })
  t.deepEqual(codes, ['nginx.forwardedNotPassed', 'nginx.checkTestLost'])
})

test('stream and gRPC health checks keep their protocol', (t) => {
  const of = (tests: string, udp = '') =>
    imported(`listen 90 ${udp}; proxy_pass a; health_check ${udp} match=m;`, `match m { ${tests} }`).pool.healthCheck
  t.like(of('send "PING\\r\\n"; expect \\x2bPONG;'), { type: 'tcp', send: 'PING\\r\\n', expect: '\\x2bPONG' })
  t.like(of('send "GET /up HTTP/1.0\\r\\n\\r\\n"; expect ~ "200 OK";'), { type: 'http', path: '/up' })
  t.like(of('', 'udp'), { type: 'udp', timeout: '5s' })
  t.is(imported('location / { grpc_pass a; health_check type=grpc; }').pool.healthCheck.type, 'grpc')
})

test('incoming forwarding headers are kept unless a location of the listener overwrites one', (t) => {
  const modeWith = (header: string): string =>
    imported(`location / { proxy_set_header X-Forwarded-Proto $http_x_forwarded_proto; ${pass} }
      location /x { proxy_set_header ${header}; ${pass} }`).listener.forwardedHeaders
  t.is(modeWith('X-Forwarded-For $proxy_add_x_forwarded_for'), 'append')
  for (const header of ['X-Forwarded-For $remote_addr', 'X-Forwarded-Proto $scheme', 'X-Client-Cert-Subject ""'])
    t.is(modeWith(header), 'replace', header)
})

test('the user of auth_request reaches the header that a named location sets', (t) => {
  const { document, routes } = imported(`auth_request /check; auth_request_set $who $upstream_http_x_login;
    location = /check { internal; ${pass} } location / { try_files $uri @app; }
    location @app { proxy_set_header X-Who $who; ${pass} }`)
  t.deepEqual(document.authProviders!.forward[0]!.renamedHeaders, [{ from: 'x-login', to: 'X-Who' }])
  t.deepEqual(routes.at(-1)!.headers!.removeRequest, ['upgrade'])
})

test('the default server keeps its names, and the same route serves other hosts', (t) => {
  const { document, listener, routes } = imported(`server_name a.test; location / { ${pass} }`)
  t.deepEqual(
    routes.map(({ hosts }) => hosts),
    [['a.test']],
  )
  for (const host of ['a.test', 'other.test', '[::1]:80']) {
    const request = { method: 'GET', target: '/', host, headers: [], source: '192.0.2.1' }
    t.is(explainRoute(revisionOf(document), listener, request).route, routes[0]!.name, host)
  }
})

test('a prefix becomes `paths` only where that matches the same requests', (t) => {
  const { routes } = imported(`location /api/ { ${pass} } location /no/ { deny all; } location /v { ${pass} }`)
  t.deepEqual(
    routes.flatMap(({ paths, match }) => match?.pathRegex ?? paths),
    ['/api', '^/no/', '^/v'],
  )
})

test('an `if` that sets a variable repeats no route', (t) => {
  const { routes } = imported(`set $v 0; if ($http_x = 1) { set $v 1; } location / { ${pass} }
    location /other { ${pass} } location /v/admin { deny all; } location /v { return 200 $v; }`)
  t.is(routes.length, 4)
})

test('the routes of two ports are written once, and the YAML gives the same document', (t) => {
  const { yaml, document } = imported(`listen 80; listen 81; add_header X "a, b: [c] #d"; deny fe80::1;
    location /api/ { ${pass} } location / { ${pass} }`)
  t.regex(yaml, /routes: &routes\n[^]*routes: \*routes\n/)
  t.deepEqual(parseYaml(yaml), { ok: true, document })
})
