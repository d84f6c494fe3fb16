/**
 * The nginx importer fails closed, follows includes, and keeps values. `interop/import-nginx.system.test.ts` compares it with
 * nginx.
 */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { explainRoute } from '../../traffic/proxy/control/explain.ts'
import type { ImportNote } from '../draft/draft.ts'
import type { Files } from '../draft/files.ts'
import { formatOf } from '../conversion.ts'
import { convert, tryConvert } from '../import.ts'
import { nginxBytes, nginxMs } from './lines.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

interface Imported extends ConfigurationDocument {
  readonly notes: readonly ImportNote[]
  readonly blocks: number
  /** The pool that a request is routed to, or the status of its local reply. */
  at(target: string, source?: string, host?: string): string
}

function imported(text: string, others: Readonly<Record<string, string>> = {}): Imported {
  const files: Files = {
    read: (path) => (others[path] === undefined ? 'no such file' : [{ path, text: others[path] }]),
  }
  const result = convert(text, 'nginx', files)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const document = result.document as ConfigurationDocument
  const at: Imported['at'] = (target, source = '192.0.2.1', host = 'a.test') => {
    const listener = document.listeners[0]!
    const { route: name } = explainRoute(revisionOf(document), listener, {
      method: 'GET',
      target,
      host,
      headers: [],
      source,
    })
    const route = listener.routes.find((one) => one.name === name)!
    if (route.static !== undefined) return `files ${route.static.fallback ?? ''}`.trim()
    return route.pool ?? String(route.respond?.status ?? route.redirect?.status)
  }
  return { ...document, notes: result.notes, blocks: result.notes.filter(({ blocks }) => blocks).length, at }
}

const upstreams = 'upstream a { server 10.0.0.1; } upstream b { server 10.0.0.2; }'
const pass = 'proxy_pass http://a;'
const site = (inside: string, others?: Readonly<Record<string, string>>): Imported =>
  imported(`${upstreams}\nserver { listen 80; location / { proxy_pass http://b; }\n${inside} }`, others)

for (const guard of [
  'auth_basic staff;',
  'auth_request /check/$arg_user;',
  'access_by_lua_block { ngx.exit(403) }',
  'some_module_rule on;',
  'include missing.conf;',
  'allow office.test; deny all;',
  'if ($invalid_referer) { return 403; }',
  'if ($request ~ "token=") { return 403; }',
  'if ($time_local) { set $no 1; } if ($no) { return 403; }',
  'return 302 /login?next=$time_local;',
  'set_real_ip_from 10.0.0.0/8; deny 198.51.100.1;',
  'limit_except POST { auth_basic staff; }',
  'rewrite ^ /search?q=$msec break;',
]) {
  test(`an untranslated rule locks its location alone: ${guard}`, (t) => {
    const { at, notes, listeners } = site(`location /x/ { ${guard} ${pass} }`)
    t.deepEqual(
      ['/x/1', '/x%2F1', '/y'].map((path) => at(path)),
      ['403', '403', 'b'],
    )
    t.like(notes[0], { blocks: true, line: 3 })
    t.true(listeners[0]!.routes.some(({ name }) => name === 'locked-x'))
  })
}

test('a guard is inherited, also by nested and named locations, until it is turned off', (t) => {
  const { at } = site(`auth_basic x; location /open { auth_basic off; ${pass} location /open/in { ${pass} } }
    location /try { auth_basic off; try_files $uri @n; } location @n { ${pass} } location /ok { return 200; }`)
  t.deepEqual(
    ['/', '/open', '/open/in', '/try', '/ok'].map((path) => at(path)),
    ['403', 'a', 'a', '403', '200'],
  )
})

test('satisfy any admits the allowed addresses without authentication; satisfy all admits no client', (t) => {
  const of = (mode: string): string[] => {
    const { at } = site(`satisfy ${mode}; allow 10.0.0.0/8; deny all; auth_basic x;`)
    return [at('/', '10.1.1.1'), at('/')]
  }
  t.deepEqual(
    [of('any'), of('all')],
    [
      ['b', '403'],
      ['403', '403'],
    ],
  )
})

test('an unsupported pattern in a deny rule is replaced by a broader one', (t) => {
  const { at, blocks } = site('location ~ (?<!ok)\\.bak$ { deny all; }')
  t.deepEqual([at('/x.bak'), at('/x'), blocks], ['403', 'b', 1])
})

test('a rewrite cannot lead around an access rule', (t) => {
  const { at } = site(`location /alias { rewrite ^/alias(.*) /admin$1 last; ${pass} } location /admin { deny all; }`)
  t.is(at('/alias/x'), '403')
})

test('an internal location is not reachable', (t) => {
  const { at, blocks } = site(`location /files { internal; ${pass} }`)
  t.deepEqual([at('/files/x'), blocks], ['404', 1])
})

test('a server whose client certificates the listener does not check is locked', (t) => {
  const server = (name: string, more: string): string =>
    `server { listen 443 ssl; server_name ${name}; ${more} location / { ${pass} } }`
  const verify = 'ssl_verify_client on; ssl_client_certificate ca.pem;'
  const second = imported(`${upstreams} ssl_certificate s.pem; ${server('a.test', '')} ${server('admin.test', verify)}`)
  t.deepEqual([second.at('/'), second.at('/', undefined, 'admin.test'), second.blocks], ['a', '403', 1])
  const alone = (more: string): Imported => imported(`${upstreams} ssl_certificate s.pem; ${server('a.test', more)}`)
  t.like(alone(verify), { blocks: 0, listeners: [{ tls: { clientAuth: { mode: 'required' } } }] })
  for (const more of ['ssl_verify_client on;', `${verify} ssl_crl crl.pem;`]) t.is(alone(more).at('/'), '403', more)
})

test('includes are followed, reported under their own name, and cannot loop', (t) => {
  const { at, notes } = site('include one;', { one: 'location /x { include two; }', two: 'deny all;\nssi on;' })
  t.is(at('/x'), '403')
  t.like(
    notes.find(({ text }) => text === 'ssi on;'),
    { file: 'two', line: 2 },
  )
  t.is(site('include loop;', { loop: 'include loop; include loop;' }).at('/'), '403')
  t.is(site('include broken;', { broken: 'deny all' }).at('/'), '403')
  t.like(site('include proxy_params;').listeners[0]!.routes[1]!.headers!.setRequest, [
    { name: 'X-Real-IP', value: '$client_ip' },
  ])
})

test('a TLS listener without a certificate gets a placeholder', (t) => {
  t.deepEqual(imported('server { listen 443 ssl; include tls.conf; }').listeners[0]!.tls?.certificates, ['placeholder'])
})

test('a stream snippet is recognized, and an untranslated rule denies everybody', (t) => {
  const stream = (more: string): Imported =>
    imported(`${upstreams} server { listen 90; listen [::]:90; ${more} proxy_pass a; }`)
  t.like(stream(''), { blocks: 0, listeners: [{ protocol: 'tcp', pool: 'a', deny: undefined }] })
  for (const more of ['js_access check;', 'include rules;', 'deny office.test;']) {
    t.like(
      stream(more),
      { blocks: 1, listeners: [{ deny: ['locked-tcp-90'] }], accessLists: [{ prefixes: ['0.0.0.0/0', '::/0'] }] },
      more,
    )
  }
})

test('servers on different addresses of one port keep their own clients', (t) => {
  const two = (first: string, second: string): Imported =>
    imported(
      `${upstreams} server { listen ${first}; location / { ${pass} } }
      server { listen ${second}; location / { proxy_pass http://b; } }`,
    )
  const families = two('81', '[::]:81')
  t.deepEqual([families.at('/'), families.at('/', '2001:db8::1')], ['a', 'b'])
  t.deepEqual(
    two('81', '192.0.2.9:81').listeners.map(({ address, routes }) => `${address} ${routes[1]!.pool}`),
    ['0.0.0.0 a', '192.0.2.9 b'],
  )
})

test('a header that cannot be set is removed, so that a client cannot forge it', (t) => {
  t.deepEqual(site('proxy_set_header X-User $ssl_client_s_dn;').listeners[0]!.routes[1]!.headers!.removeRequest, [
    'x-user',
    'upgrade',
  ])
})

test('body limits, tunnel timeouts, cookie flags, request ids and error pages are imported', (t) => {
  const route = (inside: string): unknown => site(inside).listeners[0]!.routes[1]
  t.like(route(''), { maxRequestBodyBytes: 1_048_576 })
  t.like(route('client_max_body_size 0;'), { maxRequestBodyBytes: undefined })
  t.like(route('proxy_set_header Upgrade $http_upgrade; proxy_read_timeout 1d;'), {
    timeouts: { serverIdle: '24h', tunnel: '24h' },
  })
  t.like(route('proxy_cookie_path / "/; Secure; SameSite=Lax";'), {
    rewriteResponse: { cookieSecure: true, cookieSameSite: 'lax' },
  })
  t.like(route('add_header X-Id $request_id always;'), {
    headers: { setResponse: [{ value: '$request_id', variables: true }] },
  })
  t.like(route('proxy_set_header X-Request-ID $request_id;'), { headers: { setRequest: [{ value: '$request_id' }] } })
  const { listeners } = site('error_page 500 502 /50x.html; location = /50x.html { root /www; }', {
    '/www/50x.html': 'sorry',
  })
  t.like(listeners[0]!.errorPages, [{ statuses: [502], body: 'sorry' }])
})

test('members keep their DNS names and the ratios of their weights', (t) => {
  const { pools } = imported(
    `upstream a { server App_1:81 weight=1000; server app2 weight=500; server 0.0.0.0:82 weight=500; }
    server { location / { ${pass} } }`,
  )
  t.like(pools[0]!.members, [
    { address: 'app_1', port: 81, weight: 2 },
    { address: 'app2', port: 80, weight: 1 },
    { address: '127.0.0.1' },
  ])
})

test('units are converted, and invalid or out-of-range values are reported', (t) => {
  t.deepEqual(['1h 30m', '1m30', '1M', '1y', '1.5s'].map(nginxMs), [
    5_400_000,
    90_000,
    2_592_000_000,
    31_536_000_000,
    undefined,
  ])
  t.deepEqual(['10', '8K', '2m', '1G', '1mb'].map(nginxBytes), [10, 8192, 2 * 1024 ** 2, 1024 ** 3, undefined])
  for (const line of ['proxy_read_timeout 1y;', 'proxy_connect_timeout soon;', 'merge_slashes off;']) {
    t.true(
      site(line).notes.some(({ kind, line: number }) => number === 3 && kind !== 'needless'),
      line,
    )
  }
})

test('conditions with too many combinations of settings lock their location', (t) => {
  const steps = Array.from({ length: 60 }, (_, n) => `if ($http_x${n}) { add_header X ${n}; }`)
  const result = convert(`server { location / { ${steps.join(' ')} return 204; } }`, 'nginx')
  t.true(typeof result !== 'string' && result.notes[0]!.blocks)
})

test('a final negative look-ahead for fixed words is translated', (t) => {
  const { at, blocks } = site('location ~ /\\.(?!well-known/|ok).+ { return 410; }')
  const paths = ['/.git', '/.well-known/x', '/.well', '/.okay', '/a/.o']
  t.deepEqual([...paths.map((path) => at(path)), blocks], ['410', 'b', '410', 'b', '410', 0])
})

test('a condition on a map needs one route', (t) => {
  const map = 'map $request_method $no { default 1; GET 0; post 0; }'
  const { listeners } = imported(`${upstreams} ${map} server { if ($no) { return 405; } location / { ${pass} } }`)
  t.like(listeners[0]!.routes.slice(1), [
    { match: { values: [{ value: '${map.no}' }] }, respond: { status: 405 } },
    { pool: 'a' },
  ])
})

test('bug: `localhost` stays a name, since its server may listen only on ::1', (t) => {
  const { pools } = imported('server { location / { proxy_pass http://localhost:3000; } }')
  t.like(pools, [{ members: [{ address: 'localhost', port: 3000 }] }])
})

test('a Unix socket becomes a member', (t) => {
  const { pools, listeners, notes } = imported('server { location / { proxy_pass http://unix:/run/app.sock:/v1/; } }')
  t.like(listeners[0]!.routes.slice(1), [{ pool: pools[0]!.name, rewrite: { replacement: '/v1/', host: 'localhost' } }])
  t.deepEqual(
    [pools[0]!.members.map(({ address }) => address), notes.map(({ whyCoded }) => whyCoded?.code)],
    [['unix:/run/app.sock'], ['nginx.forwardedNotPassed']],
  )
})

test('a rewrite does not get past a deny that other locations inherit', (t) => {
  const { at } = site(`allow 10.0.0.0/8; deny all; location /pub/ { allow all; rewrite ^/pub/(.*)$ /$1 last; ${pass} }`)
  t.is(at('/pub/admin'), '403')
})

test('a nested location does not outrank a longer sibling of its parent', (t) => {
  const { at } = imported(
    `${upstreams} server { listen 80; location / { ${pass} location /admin/pub { ${pass} } } location /admin { deny all; } }`,
  )
  t.deepEqual([at('/admin/pub'), at('/x')], ['403', 'a'])
})

test('the OpenTelemetry directives point to `tracing`, and block nothing', (t) => {
  const { notes, blocks } = imported(`http { otel_exporter { endpoint collector:4317; }
    server { listen 80; otel_trace on; location / { proxy_pass http://192.0.2.1; } } }`)
  t.deepEqual(
    notes.filter(({ why }) => why.includes('`tracing`')).map(({ line }) => line),
    [1, 2],
  )
  t.is(blocks, 0)
})

test('notes and syntax errors carry a code with its parameters', (t) => {
  const { notes } = imported('server { listen 81; location / { allow nowhere; proxy_pass http://127.0.0.2:80; } }')
  t.like(notes.find(({ blocks }) => blocks)!.whyCoded, {
    code: 'imports.ruleBlocked',
    params: { why: { code: 'nginx.notAnAddress', params: { source: 'nowhere' } } },
  })
  t.like(tryConvert('\nserver {', 'nginx'), {
    cause: { code: 'nginx.blockNotClosed', params: { line: 2, name: 'server' } },
  })
})

test('HTTP pools get abortOnClose, unless their location has proxy_ignore_client_abort', (t) => {
  const { pools } = imported(`http { ${upstreams}
      server { listen 81; location / { ${pass} } }
      server { listen 82; proxy_ignore_client_abort on; location / { ${pass} } } }
    stream { server { listen 83; proxy_pass 10.0.0.3:80; } }`)
  t.deepEqual(
    pools.map(({ abortOnClose }) => abortOnClose),
    [true, undefined, undefined],
  )
})

test('so_keepalive and proxy_socket_keepalive become tcpKeepalive', (t) => {
  const { listeners, pools } = imported(`http { ${upstreams}
      server { listen 81 so_keepalive=30m::10; location / { ${pass} proxy_socket_keepalive off; } }
      server { listen 82 so_keepalive=on; location / { proxy_pass http://b; proxy_socket_keepalive on; } } }
    stream { server { listen 83 so_keepalive=off; listen 84 so_keepalive=:5; proxy_pass 10.0.0.3:80; } }`)
  t.deepEqual(
    listeners.map(({ tcpKeepalive }) => tcpKeepalive),
    [{ idle: '30m', count: 10 }, undefined, { enabled: false }, { interval: '5s' }],
  )
  t.deepEqual(
    pools.map(({ tcpKeepalive }) => tcpKeepalive),
    [{ enabled: false }, undefined, undefined],
  )
})

test('files that nginx runs or withholds are not served', (t) => {
  const at = (inside: string): string => site(`root /www; location /x/ { ${inside} }`).at('/x/a.php')
  t.is(at(''), 'files')
  for (const inside of [
    'try_files $uri =404; fastcgi_pass php:9000;',
    'uwsgi_pass app:9000; limit_except POST { allow all; }',
    'if ($time_local) { fastcgi_pass php:9000; }',
    'if ($time_local) { root /other; }',
    'if (-f $request_filename) { return 403; }',
    `try_files $uri =404; ${pass}`,
    'root /www/$host;',
    'ssi on;',
    'internal;',
  ]) {
    t.regex(at(inside), /^40[34]$/, inside)
  }
})

test('a fallback file is served only if its own location serves it', (t) => {
  const at = (inside: string): string =>
    site(`root /www; location /x/ { try_files $uri /index.php?$args; } location ~ \\.php$ { ${inside} }`).at('/x/a')
  t.deepEqual(['', 'fastcgi_pass php:9000;', 'deny all;', 'root /other;', 'some_rule on;'].map(at), [
    'files /index.php',
    'files',
    'files',
    'files',
    '403',
  ])
})

test('the location after a rewrite sees the variables of the one before', (t) => {
  const { at, blocks } = site(`set $guest 0; location /x { set $guest 1; rewrite ^ /y last; }
    location /y { if ($guest) { return 403; } ${pass} }`)
  t.deepEqual([at('/x'), at('/y'), blocks], ['403', 'a', 0])
})

test('a map that refuses paths also covers encoded slashes, and locks if it is invalid', (t) => {
  const of = (entries: string): string[] => {
    const { at } = imported(`${upstreams} map $host$uri $no { ${entries} }
      server { if ($no) { return 410; } location / { ${pass} } }`)
    return ['/a/b', '/a%2fb', '/c'].map((path) => at(path, undefined, 'A.test.'))
  }
  t.deepEqual(of('~^a.test/a/b 1;'), ['410', '410', 'a'])
  t.deepEqual(of('~^a.test/a/b "1\\n";'), ['403', '403', '403'])
})

test('a fragment of locations is read, with the given environment variables', (t) => {
  const text = 'location / { proxy_set_header X-Site $host; proxy_pass http://${APP}:$APP_PORT; }'
  t.is(formatOf(text), 'nginx')
  t.like(convert(text, 'nginx', { read: () => [], environment: { APP: 'shop', APP_PORT: '81' } }), {
    document: { pools: [{ members: [{ address: 'shop', port: 81 }] }], listeners: [{ port: 80 }] },
  })
  t.true(imported(text).notes.some(({ why }) => why.includes('--env APP_PORT=')))
})

test('X-Original-URI, limit keys with variables, and expires are imported', (t) => {
  const { authProviders, listeners } = imported(`${upstreams} limit_req_zone $host$cookie_ID zone=z:1m rate=1r/s;
    server { location / { auth_request /check; limit_req zone=z; expires 1h; ${pass} }
      location = /check { internal; proxy_set_header X-Original-URI $request_uri; proxy_pass http://my_sso; } }
    upstream my_sso { server 10.0.0.3; }`)
  t.like(authProviders!.forward, [{ pool: 'my-sso', originalHeaders: true }])
  t.like(listeners[0]!.routes.at(-1), {
    rateLimit: { key: 'value', value: '$host${cookie.ID}' },
    headers: { setResponse: [{ name: 'Cache-Control', value: 'max-age=3600' }] },
  })
})

test('a pattern of alternatives locks only the prefixes that it can match', (t) => {
  const nested = `${pass} location ~ \\.css$ { return 410; }`
  const { at } = site(`location /x/ { ${nested} } location /up/ { ${nested} } location ~ ^/(up|down) { deny all; }`)
  t.deepEqual([at('/x/1'), at('/up/1'), at('/down')], ['a', '403', '403'])
})

test('an upstream name with an underscore is the default Host', (t) => {
  const { listeners } = imported(
    'upstream my_app { server 10.0.0.1; } server { location / { proxy_pass http://my_app; } }',
  )
  t.is(listeners[0]!.routes[1]!.rewrite?.host, 'my_app')
})

const dumpOf = (files: Readonly<Record<string, string>>): string =>
  Object.entries(files)
    .map(([path, text]) => `# configuration file /etc/nginx/${path}:\n${text}\n\n`)
    .join('')

test('the output of nginx -T is read with its includes, in their order and with their lines', (t) => {
  const text = dumpOf({
    'nginx.conf': `http { ${upstreams} include conf.d/*.conf; include /etc/nginx/sites/*; }`,
    'sites/a': `server { location / { ${pass} }\nlocation /x { include acl/2; }\nlocation /y { include acl/[0-9]; ${pass} }\nlocation /z { include cut; } }`,
    'acl/2': '\n# configuration file /old/acl:\ndeny all;',
    'acl/1': '# configuration file /etc/nginx/sites/b:\nallow 192.0.2.7;',
  })
  const checked = 'nginx: configuration file /etc/nginx/nginx.conf test is successful\n'
  for (const saved of [text, `$ nginx -T\n${checked}${text}`, text + checked, text.replaceAll('\n', '\r\n')]) {
    const { at, notes, blocks } = imported(saved)
    t.deepEqual(
      [at('/'), at('/x'), at('/y'), at('/y', '192.0.2.7'), at('/z'), blocks],
      ['a', '403', '403', 'a', '403', 1],
    )
    t.like(notes[0], { file: '/etc/nginx/sites/a', line: 4 })
  }
})

test('an absent conf.d locks and names the remedies, also in a file that was copied from a dump', (t) => {
  const text = `http { ${upstreams} include conf.d/*.conf; server { location / { ${pass} } } }`
  for (const { at, notes } of [imported(text), imported(dumpOf({ 'nginx.conf': text }))]) {
    t.is(at('/'), '403')
    t.regex(notes[0]!.why, /nginx -T.*copy their directory.*remove this line/)
  }
})

test('a file test that refuses clients locks, and a maintenance file is reported', (t) => {
  t.is(site('if (-f /banned/$remote_addr) { return 403; }').at('/'), '403')
  const { at, notes } = site('if (-f $document_root/offline) { return 503; }')
  t.is(at('/'), 'b')
  t.true(notes.some(({ why }) => why.includes('`maintenance`')))
})

test('a rewrite to a doubled slash locks if a pattern may take its result', (t) => {
  const rule = 'location /x { rewrite (.*) /$1 last; }'
  t.deepEqual([site(rule).at('/x'), site(`${rule} location ~ secret { deny all; }`).at('/x')], ['b', '403'])
})

test('a default server that only refuses clients leaves the error pages to the site', (t) => {
  const { listeners } = imported(
    `${upstreams} server { return 444; } server { server_name a.test; root /www; error_page 502 /e.html; location /x { ${pass} } }`,
    { '/www/e.html': 'Sorry' },
  )
  t.like(listeners[0]!.errorPages, [{ statuses: [502], body: 'Sorry' }])
})

test('Host $host:$server_port has the port even if the client sent none', (t) => {
  const { listeners } = imported(
    `${upstreams} server { listen 81; location / { proxy_set_header Host $host:$server_port; ${pass} } }`,
  )
  t.is(listeners[0]!.routes.at(-1)!.rewrite?.host, '$host:81')
})

test('limit_req delays its burst, unless nodelay or delay= covers it', (t) => {
  const delays = ['burst=5', 'burst=5 delay=2', 'burst=5 delay=5', 'burst=5 nodelay', ''].map((options) => {
    const { listeners } = imported(`${upstreams} limit_req_zone $binary_remote_addr zone=z:1m rate=1r/s;
      server { listen 80; location / { limit_req zone=z ${options}; ${pass} } }`)
    return listeners[0]!.routes.find(({ rateLimit }) => rateLimit !== undefined)!.rateLimit!.delayAfter
  })
  t.deepEqual(delays, [1, 3, undefined, undefined, undefined])
})
