import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { validateDocument } from '../../config/validate.ts'
import { explainRoute } from '../../traffic/proxy/control/explain.ts'
import type { Draft } from '../draft/draft.ts'
import type { Files } from '../draft/files.ts'
import { convert } from '../import.ts'
import { importHaproxy } from './haproxy.ts'
import { revisionOf } from '../../config/testing/revisions.ts'

interface Imported extends ConfigurationDocument {
  readonly draft: Draft
  /** Lines of the notes that block. */
  readonly blocks: number[]
  /** The pool that a request to the first listener is routed to, or the status of its local reply. */
  to(target: string, more?: { source?: string; host?: string }): string
}

function imported(text: string, disk: Record<string, string> = {}): Imported {
  const files: Files = { read: (path) => (disk[path] === undefined ? 'no such file' : [{ path, text: disk[path] }]) }
  const draft = importHaproxy(text, files)
  const result = validateDocument(draft.document())
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const { document } = result
  const to: Imported['to'] = (target, more) => {
    const listener = document.listeners[0]!
    const view = explainRoute(revisionOf(document), listener, {
      method: 'GET',
      target,
      host: 'a.test',
      headers: [],
      source: '192.0.2.1',
      ...more,
    })
    const route = listener.routes.find(({ name }) => name === view.route)
    return route === undefined
      ? listener.pool!
      : (route.pool ?? String((route.respond ?? route.redirect)?.status ?? view.pools[0]?.pool))
  }
  return {
    ...document,
    draft,
    to,
    blocks: [...new Set(draft.notes.filter(({ blocks }) => blocks).map(({ line }) => line))],
  }
}

/** The rules begin in line 5. */
const web = (rules: string, disk: Record<string, string> = {}): Imported =>
  imported(
    `defaults\n mode http\nfrontend f\n bind :8080\n${rules}\n default_backend a\n` +
      'backend a\n server s 127.0.0.2:80\nbackend b\n server s 127.0.0.3:80\n',
    disk,
  )
const tcp = (lines: string): Imported => imported(`listen l\n bind :90\n${lines}\n`)
const listsOf = ({ accessLists = [] }: Imported): object =>
  Object.fromEntries(accessLists.map(({ name, prefixes }) => [name, prefixes]))

for (const rule of [
  'http-request auth if { path_beg /x } !{ http_auth(staff) }',
  'http-request deny if { path_beg /x } !{ src -f missing.lst }',
  'http-request deny if { path_beg /x } !{ src "${OFFICE}" }',
  'http-request deny unless !{ path_beg /x } or { ssl_c_s_dn(CN) admin }',
  'http-request lua.check if { path_beg /x }',
  'http-request send-spoe-group waf all if { path_beg /x }',
  'http-request silent-drop if { path_beg /x } { sc_http_err_rate(0) gt 5 }',
  'http-request redirect location /login?to=%[path,base64] if { path_beg /x }',
  'http-request return status 200 if { path_beg /x } { var(txn.flag) -m bool }',
  'http-request set-path %[var(txn.path)] if { path_beg /x }',
  'use_backend b if { path_beg /x } { rand(2) 0 }',
  'use_backend %[var(txn.backend)] if { path_beg /x }',
  'reqideny ^Secret if { path_beg /x }',
]) {
  test(`an untranslated rule refuses only the requests that it may guard: ${rule}`, (t) => {
    const { to, blocks } = web(rule)
    t.deepEqual([to('/x/1'), to('/y'), blocks], ['403', 'a', [5]])
  })
}

for (const rule of [
  'filter spoe engine waf config waf.conf',
  'new-directive on',
  '.if defined(OPEN)',
  'http-response lua.check',
]) {
  test(`an untranslated rule refuses every request: ${rule}`, (t) => {
    const { to, blocks } = web(rule)
    t.deepEqual([to('/'), blocks], ['403', [5]])
  })
}

test('the report of an SPOE agent names the setting that replaces it', (t) => {
  for (const rule of ['filter spoe engine waf config waf.conf', 'http-request send-spoe-group waf all'])
    t.regex(
      JSON.stringify(importHaproxy(`frontend web\n  mode http\n  bind :80\n  ${rule}\n`)),
      /SPOE agents are not supported; for ModSecurity or Coraza, set `waf` on the listener/,
    )
})

test('an untranslated allow rule exempts no request from a later deny', (t) => {
  t.is(web('http-request allow if { ssl_c_s_dn(CN) admin }\nhttp-request deny').to('/'), '403')
})

test('a condition after a rewrite tests the rewritten path', (t) => {
  const { to, blocks } = web('http-request replace-path /v1(.*) \\1\nhttp-request deny if { path_beg /admin }')
  t.deepEqual([to('/v1/admin'), to('/v1/shop'), blocks], ['403', 'a', []])
})

test('a header whose value cannot be translated is removed, so that a client cannot supply it', (t) => {
  t.deepEqual(web('http-request set-header X-User %[ssl_c_s_dn]').listeners[0]!.headers?.removeRequest, ['X-User'])
})

test('a bind with an untranslated restriction denies every address', (t) => {
  for (const options of [
    'interface eth1',
    'ssl crt a.pem verify required',
    'ssl crt a.pem ca-file c.pem verify required crl-file r.pem',
    'ssl crt-list l',
  ]) {
    const result = imported(`listen l\n bind :90 ${options}\n server s 127.0.0.1:91\n`)
    t.deepEqual(
      [listsOf(result), result.listeners[0]!.deny, result.blocks],
      [{ 'l-deny-all': ['0.0.0.0/0', '::/0'] }, ['l-deny-all'], [2]],
      options,
    )
  }
})

test('ordered accept and reject rules become exact lists, also those of a backend', (t) => {
  const rules =
    'tcp-request content accept if { src 10.0.0.0/9 }\ntcp-request content reject if { src 10.0.0.0/255.0.0.0 }'
  t.deepEqual(listsOf(tcp(`${rules}\nserver s 127.0.0.1:91`)), { 'l-deny': ['10.128.0.0/9'] })
  const guarded = tcp(
    'default_backend b\nbackend b\ntcp-request content reject unless { src 10.0.0.0/8 }\nserver s 127.0.0.1:91',
  )
  t.deepEqual(listsOf(guarded), { 'l-allow': ['10.0.0.0/8'] })
})

test('a test for TLS is not taken as true on a TCP listener', (t) => {
  const result = tcp(
    'use_backend b if { req.ssl_hello_type 1 }\nserver s 127.0.0.1:91\nbackend b\nserver s 127.0.0.1:92',
  )
  t.deepEqual(result.blocks, [])
  t.like(result.listeners[0], {
    protocol: 'tls-passthrough',
    pool: 'b',
    routes: [{ match: { notTls: true }, pool: 'l' }],
  })
})

test('an untranslated role check disables the members', (t) => {
  for (const check of [
    'option external-check',
    'option tcp-check\ntcp-check expect ! string slave',
    'default-server agent-check',
  ]) {
    const { pools, blocks } = tcp(`${check}\nserver s 127.0.0.1:91 check`)
    t.deepEqual([pools[0]!.members[0]!.state, blocks.length], ['disabled', 1], check)
  }
})

test('checks keep their HTTP version', (t) => {
  const protocolOf = (rule: string, options: string): unknown => {
    const { pools, blocks } = tcp(`option httpchk\n${rule}\nserver s 127.0.0.1:91 check ${options}`)
    t.deepEqual(blocks, [])
    return pools[0]!.healthCheck.protocol
  }
  t.is(protocolOf('', 'check-proto h2'), 'http2')
  t.is(protocolOf('', 'proto h2 port 92'), 'http2')
  t.is(protocolOf('', 'check-ssl verify none check-alpn h2'), 'http2')
  t.is(protocolOf('', 'check-ssl verify none check-alpn h2,http/1.1'), 'auto')
  t.is(protocolOf('', 'check-alpn h2,http/1.1'), undefined)
  t.is(protocolOf('http-check connect proto h2', ''), 'http2')
  t.is(protocolOf('http-check connect default proto h2', 'check-proto h1'), 'http2')
  t.is(protocolOf('http-check connect ssl alpn h2,http/1.1', 'verify none'), 'auto')
  t.is(protocolOf('http-check connect port 92', 'check-proto h2'), undefined)
  t.is(tcp('server s 127.0.0.1:91 check check-proto h2').pools[0]!.healthCheck.protocol, undefined)
})

test('checks keep their TLS, port, steps and statuses', (t) => {
  const checkOf = (lines: string): unknown => tcp(lines).pools[0]!.healthCheck
  t.like(checkOf('option httpchk GET /r\nserver s 127.0.0.1:91 check check-ssl verify none'), {
    type: 'https',
    path: '/r',
    verify: undefined,
  })
  t.like(checkOf('option httpchk\nserver s 127.0.0.1:91 ssl verify none check port 92'), { type: 'http', port: 92 })
  t.like(
    checkOf(
      'option httpchk\nhttp-check connect ssl port 92\nhttp-check expect ! rstatus ^5\nserver s 127.0.0.1:91 check',
    ),
    { type: 'https', port: 92, expectStatus: '200-499' },
  )
  t.like(checkOf('option pgsql-check user probe\nserver s 127.0.0.1:91 check'), { type: 'postgresql', user: 'probe' })
  t.like(
    checkOf(
      'option tcp-check\ntcp-check send A\\r\\n\ntcp-check expect string B\ntcp-check send-binary 00ff\nserver s 127.0.0.1:91 check',
    ),
    { steps: [{ send: 'A\\r\\n', contains: 'B' }, { send: '\\x00\\xff' }] },
  )
  t.deepEqual(
    tcp('server a 127.0.0.1:91 check port 1\nserver b 127.0.0.1:92 check port 2').pools[0]!.members.map(
      ({ checkPort }) => checkPort,
    ),
    [1, 2],
  )
})

test('DNS members, server templates, members without a port, resolvers and connection options are imported', (t) => {
  const {
    pools: [pool],
    dns,
  } = tcp(`mode http\nhttp-reuse never\ndefault-server on-marked-down shutdown-sessions resolvers r
    server a App.test:80\nserver-template t 5 _http._tcp.app.test\nserver c 192.0.2.2\nresolvers r\nnameserver n 127.0.0.53:5353`)
  t.deepEqual(
    pool!.members.map(({ address, port }) => `${address} ${port}`),
    ['app.test 80', '_http._tcp.app.test 0', '192.0.2.2 0'],
  )
  t.like(pool, { connectionReuse: 'never', closeOnDown: true })
  t.deepEqual(dns?.resolvers, [{ address: '127.0.0.53', port: 5353 }])
})

test('a server template over the DNS interface of Consul stays a DNS name', (t) => {
  const { pools, dns } = tcp(`server-template web 10 _web._tcp.service.consul resolvers consul init-addr none
    resolvers consul\nnameserver agent 127.0.0.1:8600\nhold obsolete 30000`)
  t.is(dns?.holdObsolete, '30s')
  t.like(pools[0], { members: [{ address: '_web._tcp.service.consul', port: 0 }], discover: undefined })
  t.deepEqual(dns?.resolvers, [{ address: '127.0.0.1', port: 8600 }])
})

test('TCP keepalive is imported for clients and servers separately, with times in seconds', (t) => {
  const { listeners, pools, draft } = imported(`defaults\noption tcpka\nclitcpka-idle 45\nsrvtcpka-intvl 2m
    listen a\nbind :81\nclitcpka-cnt 500\nno option srvtcpka\nserver s 192.0.2.1:80
    defaults\nlisten b\nbind :82\noption clitcpka\nserver s 192.0.2.1:80`)
  t.deepEqual(
    [...listeners, ...pools].map(({ tcpKeepalive }) => tcpKeepalive),
    [{ idle: '45s', count: 127 }, undefined, { enabled: false, interval: '2m' }, undefined],
  )
  t.true(draft.notes.some(({ line }) => line === 7))
})

test('global settings, an address in a section header, time units and backend timeouts are imported', (t) => {
  const {
    listeners: [listener],
    pools: [pool],
    draft,
  } = imported(`global\nmaxconn 50000\ncrt-base /ssl\nssl-default-bind-options ssl-min-ver TLSv1.3
    frontend f 127.0.0.1:90 ssl crt site.pem\ntimeout client 1s\ndefault_backend b
    backend b\ntimeout server 15min\ntimeout tunnel 8h\nstick on src\nstick-table type ip size 1k expire 8h\nserver s 127.0.0.1:91`)
  t.like(listener, {
    port: 90,
    maxConnections: 50_000,
    connectionQueueTimeout: '10m',
    tunnelTimeout: '8h',
    tls: { profile: 'modern' },
  })
  t.like(pool, { serverIdleTimeout: '15m', persistence: { ttl: '8h' } })
  t.is(draft.certificates.get('site')?.file, '/ssl/site.pem')
})

test('list files, map files, variables and error files are followed', (t) => {
  const many = Array.from({ length: 600 }, (_, i) => `10.0.${i >> 8}.${i & 255}`).join('\r\n')
  const { to, listeners, blocks } = web(
    `http-request set-var(txn.p) path\nhttp-request deny if { var(txn.p) -m beg /x } !{ src -f office }
    use_backend %[req.hdr(host),lower,map(hosts)]\nerrorfile 503 page`,
    {
      office: `# offices\n${many}`,
      hosts: 'b.test b\n',
      page: 'HTTP/1.0 503 Down\r\nContent-Type: text/plain\r\n\r\nlater',
    },
  )
  t.deepEqual([to('/x'), to('/x', { source: '10.0.2.80' }), to('/', { host: 'b.test' }), blocks], ['403', 'a', 'b', []])
  t.deepEqual(listeners[0]!.errorPages, [{ statuses: [503], contentType: 'text/plain', body: 'later' }])
})

test('the error page of the only backend becomes that of the listener', (t) => {
  const text = 'defaults\nmode http\nfrontend f\nbind :90\ndefault_backend b\nbackend b\nerrorfile 502 p\n'
  const { listeners } = imported(`${text}server s 127.0.0.1:91`, { p: 'HTTP/1.0 502 Bad\n\nsorry' })
  t.like(listeners[0]!.errorPages, [{ statuses: [502], body: 'sorry' }])
})

test('a backend for CONNECT is reported', (t) => {
  const { notes } = web('use_backend b if METH_CONNECT').draft
  t.deepEqual(
    notes.filter(({ kind }) => kind === 'skipped').map(({ line }) => line),
    [5],
  )
})

test('a rate limit applies only to tracked requests, and a size rule becomes a body limit', (t) => {
  const [listener] =
    web(`stick-table type ip size 1k store http_req_rate(1m)\nhttp-request track-sc0 src if { path_beg /login }
    http-request deny if { sc_http_req_rate(0) gt 3 } or { req.hdr_val(content-length) gt 1000 }`).listeners
  t.like(listener, { rateLimit: undefined, maxRequestBodyBytes: 1000, pool: 'a' })
  t.like(listener!.routes, [{ match: { pathRegex: '^/login' }, rateLimit: { requests: 3, per: '1m' } }])
})

test('another X-Forwarded-Proto is reported, unless its requests are redirected', (t) => {
  const skipped = (rules: string): number[] =>
    web(rules)
      .draft.notes.filter(({ kind }) => kind === 'skipped')
      .map(({ line }) => line)
  t.deepEqual(skipped('http-request set-header X-Forwarded-Proto https'), [5])
  t.deepEqual(skipped('http-request redirect scheme https\nhttp-request set-header X-Forwarded-Proto https'), [])
})

test('denials with too many combinations for routes become one rule each', (t) => {
  const rules = Array.from(
    { length: 300 },
    (_, i) => `http-request deny if { hdr(x${i}) a } !{ src 10.0.0.${i % 256} } !{ method PUT }`,
  )
  const draft = importHaproxy(`listen l\nmode http\nbind :80\n${rules.join('\n')}\nserver s 127.0.0.1:81`)
  t.false(draft.notes.some(({ blocks }) => blocks))
  t.is((draft.listeners[0]!['rules'] as unknown[]).length, 300)
})

test('a variable is missing until its rule has run', (t) => {
  const { to, blocks } =
    web(`http-request deny if { var(txn.a) -m found }\nhttp-request set-var(txn.a) int(1) if { path /a }
    http-request deny unless { var(txn.a) -m found }`)
  t.deepEqual([to('/a'), to('/b'), blocks], ['a', '403', []])
})

test('a section with too many rules refuses traffic', (t) => {
  const { to, blocks } = web('http-request add-header A b\n'.repeat(3000))
  t.deepEqual([to('/'), blocks.length], ['403', 1])
})

test('a file in which order does not matter gets no rules', (t) => {
  const [listener] = web(`http-request set-var(txn.host) hdr(host)\nhttp-request deny if { path /x }
    http-request set-header X-Real-IP %[src]\nuse_backend b if { var(txn.host) -m str -i b.test }`).listeners
  t.like(listener, {
    rules: undefined,
    headers: { setRequest: [{ name: 'X-Real-IP' }] },
    routes: [{ respond: { status: 403 } }, { hosts: ['b.test'], pool: 'b' }],
  })
})

test('a login that tests a path which its backend has rewritten blocks', (t) => {
  const { to, blocks } = web(`default_backend c\nuserlist staff\nuser ann insecure-password secret\nbackend c
    http-request set-path /admin%[path]\nhttp-request auth if { path_beg /admin } !{ http_auth(staff) }
    server s 127.0.0.4:80`)
  t.deepEqual([to('/'), blocks], ['403', [10]])
})

test('a connection rule behind accept-proxy tests the peer, which access lists cannot, so it blocks', (t) => {
  const { blocks } = imported(
    'listen l\n bind :90 accept-proxy\n tcp-request connection reject unless { src 10.0.0.0/8 }\n server s 127.0.0.2:80\n',
  )
  t.deepEqual(blocks, [3])
})

test('a fragment without any mode does not lose its deny rule', (t) => {
  const { blocks, listeners } = tcp(' http-request deny unless { src 10.0.0.0/8 }\n server s 127.0.0.2:80')
  t.deepEqual(blocks, [3])
  t.true(listeners[0].deny.length > 0)
})

test('access rules are not approximated: a url suffix, an SNI name, the port of Host', (t) => {
  t.is(web(' http-request deny if { url_end .sql }').to('/get?f=dump.sql'), '403')
  t.is(web(' http-request deny unless { hdr(host) -i a.test:8443 }').to('/'), '403')
  t.is(web(' http-request deny unless { hdr(host) -i a.test:8443 }').to('/', { host: 'a.test:8443' }), 'a')
  const bySni = imported(
    'listen l\n mode http\n bind :443 ssl crt a.pem\n http-request deny if { ssl_fc_sni admin.test } !{ src 10.0.0.0/8 }\n server s 127.0.0.2:80\n',
  )
  t.deepEqual([bySni.to('/'), bySni.to('/', { source: '10.0.0.1' })], ['403', 'l'])
})

for (const setter of [
  'set-var(txn.bad) int(1) if { rand(2) 0 }',
  'set-var(txn.bad) rand(2)',
  'set-var(txn.bad,ifnotset) int(1)',
  'set-var(txn.bad) int(0)\nhttp-request set-var(txn.other) int(1),set-var(txn.bad)',
  'set-var(txn.bad) path,map_str_int(missing)',
]) {
  test(`a variable of unknown value locks the rule that tests it: ${setter}`, (t) => {
    const { to } = web(`http-request ${setter}\nhttp-request deny if { path /x } { var(txn.bad) -m bool }`)
    t.deepEqual([to('/x'), to('/y')], ['403', 'a'])
  })
}

test('a variable of a content rule reaches the HTTP rules', (t) => {
  const { to, blocks } = web(`tcp-request content set-var(txn.bad) int(1) if { src 10.0.0.0/8 }
    http-request deny if { var(txn.bad) -m int gt 0 }`)
  t.deepEqual([to('/', { source: '10.0.0.1' }), to('/'), blocks], ['403', 'a', []])
})

test('a header that an earlier rule replaced is not read from the client', (t) => {
  const { to, blocks } = web('http-request set-header X-Pool b\nuse_backend %[req.fhdr(x-pool)]')
  t.deepEqual([to('/'), blocks], ['b', []])
})

test('another spelling of a host or path does not pass a deny rule with an expression', (t) => {
  const { to } = web(
    `http-request deny if { hdr(host),map(private) -m found } or { capture.req.uri -m beg /admin }
    use_backend b if { hdr(host) b.test } or { path_beg /admin }`,
    { private: 'b.test 1' },
  )
  t.deepEqual([to('/', { host: 'B.test.:80' }), to('/%61dmin'), to('/')], ['403', '403', 'a'])
})

test('a map with more hosts than a listener has routes becomes one route', (t) => {
  const hosts = Array.from({ length: 2000 }, (_, i) => `h${i}.test ${'ab'[i % 2]}`).join('\n')
  const { listeners, blocks, maps } = web('use_backend %[hdr(host),map(hosts)]', { hosts })
  t.deepEqual(
    [listeners[0]!.routes.map(({ poolMap }) => poolMap), maps![0]!.entries.length, blocks],
    [['pools'], 2000, []],
  )
})

test('environment variables come from the caller and the file, never from the process', (t) => {
  const { listeners, pools, accessLists, notes } = importHaproxy(
    `global\npresetenv PORT 1\nsetenv APP "192.0.2.1:$PORT"\nlisten l\nbind :$PORT\nserver s "$APP"
    tcp-request connection reject if { src "\${BAD[*]}" }\nserver t "$PATH"`,
    { read: () => [], environment: { PORT: '81', BAD: '10.0.0.1 10.0.0.2' } },
  )
  t.like(listeners, [{ port: 81 }])
  t.deepEqual(pools[0]!['members'], [{ name: 's', address: '192.0.2.1', port: 81 }])
  t.like(accessLists, [{ prefixes: ['10.0.0.1', '10.0.0.2'] }])
  t.true(notes.some(({ line, why }) => line === 8 && why.includes('--env')))
})

test('an environment variable that doubles itself ends as an unknown one', (t) => {
  const { notes } = importHaproxy(`global\nsetenv A a\n${'setenv A "$A$A"\n'.repeat(40)}`)
  t.true(notes.some(({ why }) => why.includes('--env')))
})

test('set-src is not moved in front of a rule that tests the address of the connection', (t) => {
  const rule = 'http-request set-src hdr(x-client) if { src 10.0.0.0/8 }'
  t.like(web(rule).listeners[0]!.clientAddress, { header: 'x-client', trusted: ['10.0.0.0/8'], recursive: false })
  t.is(web(`http-request deny if { src 10.0.0.9 }\n${rule}`).listeners[0]!.clientAddress, undefined)
})

test('set-src that depends on a variable trusts no header', (t) => {
  const { listeners } = web(`http-request set-var(txn.a) int(1) if { path /a }
    http-request set-src hdr(x-client) unless { var(txn.a) -m found }`)
  t.is(listeners[0]!.clientAddress, undefined)
})

test('port ranges, a connection rate, and a specific bind beside the wildcard are imported', (t) => {
  const { listeners, blocks } = web(`bind :9000-9003\nbind 127.0.0.1:8080\nuse_backend b if { dst_port gt 9001 }
    stick-table type ip size 1k store conn_rate(3s)\ntcp-request connection track-sc0 src
    tcp-request connection reject if { src_conn_rate gt 20 }`)
  t.deepEqual(blocks, [])
  t.like(listeners, [
    { connectionRateLimit: { connections: 20, per: '3s' } },
    { routes: [{ match: { ports: [9002, 9003] }, pool: 'b' }] },
    { address: '127.0.0.1', port: 8080 },
  ])
})

test('a socket lies in the chroot, and a certificate name is verified only if one is given', (t) => {
  t.like(tcp('server s unix@/a.sock check\nglobal\nchroot /jail').pools, [
    { members: [{ address: 'unix:/jail/a.sock' }], healthCheck: { type: 'tcp' } },
  ])
  const verifyName = (options: string): unknown =>
    tcp(`server s 192.0.2.1:1 ssl verify required ca-file c.pem ${options}`).pools[0]!.tls?.verifyName
  t.deepEqual(['', 'verifyhost a.test', 'sni req.hdr(host)'].map(verifyName), [false, undefined, undefined])
})

test('reqirep of the Host header sets the host', (t) => {
  t.like(web('reqirep ^Host:.* Host:\\ app.test').listeners[0]!.rules, [
    { setHeader: { name: 'Host', value: 'app.test' } },
  ])
})

test('a path after the port of a server is ignored', (t) => {
  t.like(tcp('server s 192.0.2.1:81/app').pools[0]!.members, [{ address: '192.0.2.1', port: 81 }])
})

test('retries are paced as in HAProxy', (t) => {
  const pool = (line: string) =>
    convert(`listen web\n bind :80\n ${line}\n server a 192.0.2.1:80\n`, 'haproxy').document.pools[0]
  t.like(pool(''), { retries: 3, retryDelay: '1s' })
  t.like(pool('timeout connect 300ms'), { retryDelay: '300ms' })
  t.like(pool('timeout connect 5'), { retryDelay: '100ms' })
  t.like(pool('retries 0'), { retries: 0, retryDelay: undefined })
})

test('bug: an HTTP backend with a backup server retries on no backup', (t) => {
  const outcome = (lines: string): unknown[] => {
    const text = `listen web\n bind :80\n server a 192.0.2.1:80\n ${lines}\n`
    const { document, notes, problems } = convert(text, 'haproxy')
    const { retryOnBackup } = document.pools[0] as { retryOnBackup?: boolean }
    return [retryOnBackup, JSON.stringify(notes).includes('retryOnBackup'), problems.length]
  }
  const backup = 'server b 192.0.2.2:80 backup'
  t.deepEqual(outcome(`mode http\n${backup}`), [false, false, 0])
  t.deepEqual(outcome(`mode http\n${backup}\nserver c 192.0.2.3:80 backup`), [false, false, 0])
  t.deepEqual(outcome(`mode tcp\n${backup}`), [undefined, false, 0])
  t.deepEqual(outcome('mode http'), [undefined, false, 0])
})
