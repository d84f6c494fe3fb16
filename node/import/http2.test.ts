/** The HTTP/2 and gRPC settings of HAProxy and nginx become `http2` of listeners and `protocol` of pools. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { noFiles } from './draft/files.ts'
import { convert } from './import.ts'

type Imported = ConfigurationDocument & { readonly notes: string }

function imported(text: string, format: 'haproxy' | 'nginx'): Imported {
  const result = convert(text, format, noFiles)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return { ...(result.document as ConfigurationDocument), notes: JSON.stringify(result.notes) }
}

function haproxy({ global = '', mode = 'http', bind = '', frontend = '', server = '' }): Imported {
  return imported(
    `global\n ${global}\ndefaults\n mode ${mode}\nfrontend f\n bind :8443 ${bind}\n ${frontend}\n default_backend b\n` +
      `backend b\n server s 127.0.0.2:80 ${server}\n`,
    'haproxy',
  )
}

const ssl = 'ssl crt /a.pem'
const streams = 'tune.h2.max-concurrent-streams'

for (const [parts, expected] of [
  [{ bind: ssl }, undefined],
  [{ bind: `${ssl} alpn h2,http/1.1` }, undefined],
  [{ bind: `${ssl} alpn http/1.1` }, { enabled: false }],
  [{ bind: `${ssl} no-alpn` }, { enabled: false }],
  [{ bind: `${ssl} proto h1` }, { enabled: false }],
  [{ bind: ssl, global: 'ssl-default-bind-options no-alpn' }, { enabled: false }],
  [{ bind: `${ssl} alpn h2`, global: 'ssl-default-bind-options no-alpn' }, undefined],
  [{ bind: ssl, global: `${streams} 50` }, { maxConcurrentStreams: 50 }],
  [{ bind: ssl, global: `${streams} 0` }, { maxConcurrentStreams: 1000 }],
  [{ bind: ssl, global: `tune.h2.fe.max-concurrent-streams 20\n ${streams} 50` }, { maxConcurrentStreams: 20 }],
  [{ global: `${streams} 50` }, undefined],
  [
    { bind: 'proto h2', global: `${streams} 50` },
    { cleartext: true, maxConcurrentStreams: 50 },
  ],
  [{ server: 'proto h2' }, { cleartext: true }],
  [{ server: 'proto h2', bind: 'proto h1' }, undefined],
  [{ server: 'proto h2', frontend: 'option disable-h2-upgrade' }, undefined],
] as const) {
  test(`HAProxy listener: ${JSON.stringify(parts)}`, (t) => {
    const { listeners, notes } = haproxy(parts)
    t.deepEqual(listeners[0]!.http2, expected)
    t.notRegex(notes, /skipped/)
  })
}

for (const [server, expected] of [
  ['proto h2', 'http2'],
  ['proto h1', undefined],
  ['alpn h2,http/1.1', undefined],
  ['ssl verify none alpn h2', 'http2'],
  ['ssl verify none alpn h2,http/1.1', 'auto'],
  ['ssl verify none alpn h2,http/1.1 proto h1', undefined],
  ['ssl verify none alpn http/1.1', undefined],
] as const) {
  test(`HAProxy server: ${server}`, (t) => {
    t.is(haproxy({ server }).pools[0]!.protocol, expected)
  })
}

test('HAProxy in TCP mode keeps ALPN as it is', (t) => {
  const { listeners, pools } = haproxy({ mode: 'tcp', bind: `${ssl} alpn h2`, server: 'ssl verify none alpn h2' })
  t.like(listeners[0], { http2: undefined, tls: { alpn: ['h2'] } })
  t.like(pools[0], { protocol: undefined, tls: { alpn: ['h2'] } })
})

test('HAProxy: an HTTP/2 setting that is not translated exactly gets a note', (t) => {
  t.regex(haproxy({ bind: 'proto h2' }).notes, /accepts HTTP.1.1 as well/)
  t.regex(haproxy({ bind: `${ssl} alpn http/1.1,h2` }).notes, /offers both versions/)
  t.regex(haproxy({ server: 'proto fcgi' }).notes, /does not translate `proto fcgi`/)
  t.regex(haproxy({ server: 'proto h2\n server t 127.0.0.3:80' }).notes, /HTTP version of the server in line 10/)
})

const nginx = (...servers: string[]): Imported =>
  imported(
    `upstream up { server 10.0.0.1:50051; }\n${servers.map((inside) => `server { ssl_certificate /a.pem; ${inside} }`).join('\n')}`,
    'nginx',
  )
const pass = 'location / { proxy_pass http://up; }'

for (const [server, expected] of [
  ['listen 443 ssl http2;', undefined],
  ['listen 443 ssl; http2 on; http2_max_concurrent_streams 64;', { maxConcurrentStreams: 64 }],
  ['listen 443 ssl; http2 off;', { enabled: false }],
  ['listen 80 http2;', { cleartext: true }],
  ['listen 80; http2 on; http2_max_concurrent_streams 5000;', { cleartext: true, maxConcurrentStreams: 1000 }],
  ['listen 80; http2 off; http2_max_concurrent_streams 64;', undefined],
] as const) {
  test(`nginx listener: ${server}`, (t) => {
    const { listeners, notes } = nginx(`${server} ${pass}`)
    t.deepEqual(listeners[0]!.http2, expected)
    t.notRegex(notes, /skipped/)
  })
}

test('nginx: servers of one listener share its HTTP/2 settings', (t) => {
  const { listeners, notes } = nginx(
    `listen 443 ssl; http2 on; ${pass}`,
    `listen 443 ssl; server_name b.test; http2 off; http2_max_concurrent_streams 8; ${pass}`,
  )
  t.is(listeners[0]!.http2, undefined)
  t.regex(notes, /HTTP.2 is on for all servers/)
  t.regex(notes, /the stream limit is taken from the default server/)
})

test('nginx: grpc_pass takes the grpc_* settings, and proxy_pass the proxy_* ones', (t) => {
  const { listeners, pools, notes } = nginx(`listen 80 http2;
    proxy_set_header X-Web 1; proxy_read_timeout 5s; proxy_connect_timeout 1s;
    grpc_set_header X-Client $remote_addr; grpc_read_timeout 1h; grpc_send_timeout 1h; grpc_connect_timeout 2s;
    grpc_next_upstream off; grpc_hide_header X-Debug;
    location /shop.Orders { grpc_pass grpc://up; } ${pass}`)
  const [, grpc, web] = listeners[0]!.routes
  t.like(grpc, {
    rewrite: { host: 'up' },
    headers: { setRequest: [{ name: 'X-Client', value: '$client_ip' }], removeResponse: ['x-debug'] },
    timeouts: { serverIdle: '1h' },
    rewriteResponse: undefined,
  })
  t.like(web, { headers: { setRequest: [{ name: 'X-Web' }] }, timeouts: { serverIdle: '5s' } })
  const poolOf = (route: typeof grpc): unknown => pools.find(({ name }) => name === route!.pool)
  t.like(poolOf(grpc), { protocol: 'http2', connectTimeout: '2s', retries: 0, tls: undefined })
  t.like(poolOf(web), { protocol: undefined, connectTimeout: '1s' })
  t.notRegex(notes, /skipped/)
})

test('nginx: grpcs:// has TLS, and an address without a scheme has none', (t) => {
  const { pools } = nginx(`listen 80 http2; grpc_ssl_verify on; grpc_ssl_trusted_certificate /ca.pem;
    grpc_ssl_name orders.test; grpc_ssl_certificate /client.pem; grpc_ssl_certificate_key /client.key;
    location /a { grpc_pass grpcs://up; } location /b { grpc_pass 10.0.0.2:9000; }`)
  t.like(
    pools.find(({ name }) => name === 'up'),
    {
      protocol: 'http2',
      tls: { verify: true, authority: 'ca-authority', serverName: 'orders.test', certificate: 'client' },
    },
  )
  t.like(
    pools.find(({ name }) => name !== 'up'),
    { protocol: 'http2', tls: undefined, members: [{ address: '10.0.0.2', port: 9000 }] },
  )
})

test('nginx: a revocation list for gRPC members cannot be translated and locks the location', (t) => {
  const { listeners } = nginx('listen 80 http2; location / { grpc_pass grpcs://up; grpc_ssl_crl /crl.pem; }')
  t.like(listeners[0]!.routes[0], { respond: { status: 403 } })
})
