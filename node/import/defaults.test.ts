/** What files leave unsaid, proxies in front, and routing by the first bytes of a connection. */
import test from 'ava'
import { Pool, type ConfigurationDocument } from '../config/schema/document.ts'
import { validateDocument } from '../config/validate.ts'
import { explainRoute } from '../traffic/proxy/control/explain.ts'
import { FakeProxy } from '../traffic/proxy/testing/fake-transport.ts'
import { noFiles } from './draft/files.ts'
import { formatOf } from './conversion.ts'
import { convert } from './import.ts'
import { revisionOf } from '../config/testing/revisions.ts'

function imported(text: string, files = noFiles) {
  const made = convert(text, formatOf(text)!, files)
  if (typeof made === 'string' || made.problems.length > 0) throw new Error(JSON.stringify(made))
  const document = made.document as ConfigurationDocument
  const codes = made.notes.map(({ whyCoded }) => whyCoded?.code)
  return { ...made, document, codes, pool: document.pools[0]!, listener: document.listeners[0]! }
}

const web = (...lines: string[]): string =>
  `listen web\nmode http\nbind :80\n${lines.join('\n')}\nserver a 192.0.2.1:80 check`

test('`timeout check` does not lengthen the wait for a connection', (t) => {
  t.like(imported(web('timeout check 10s')).pool.healthCheck, { timeout: '2s', connectTimeout: undefined })
  const text = web('timeout check 10s', 'timeout connect 3s', 'option httpchk', 'default-server inter 5s fastinter 1s')
  t.like(imported(text).pool.healthCheck, { timeout: '10s', connectTimeout: '3s', fastInterval: '1s' })
})

test('without timeouts, slow responses and idle tunnels are not cut, and `log 127.0.0.1` is no collector', (t) => {
  t.like(imported(web('log 127.0.0.1 local2')), {
    pool: { serverIdleTimeout: '576h' },
    listener: { tunnelTimeout: '576h' },
    document: { syslog: undefined },
  })
})

test('`timeout server` of a TCP backend limits idle connections, and leaves no pool field without effect', (t) => {
  t.like(imported('listen db\nmode tcp\nbind :5432\ntimeout server 5m\nserver a 192.0.2.1:5432'), {
    pool: { serverIdleTimeout: Pool.properties.serverIdleTimeout.default },
    listener: { tunnelTimeout: '5m' },
  })
})

test('keepalived retries a failed check after its default delay, and ends connections unless it inhibits', (t) => {
  const pool = (checker: string, line = '') =>
    imported(`virtual_server 192.0.2.1 80 {\n${line}\nreal_server 192.0.2.2 80 {\n${checker} {\n}\n}\n}`).pool
  t.like(pool('TCP_CHECK'), { closeOnDown: true, healthCheck: { interval: '1m', fastInterval: '1s' } })
  t.like(pool('HTTP_GET', 'inhibit_on_failure'), { closeOnDown: undefined, healthCheck: { fastInterval: '3s' } })
  t.is(pool('HTTP_GET', 'delay_before_retry 7').healthCheck.fastInterval, '7s')
})

test('a directory after `crt` gives its certificates with their keys', (t) => {
  const files = { ...noFiles, list: () => ['.old', 'a.pem', 'a.pem.ocsp', 'b.crt', 'b.crt.key'] }
  const { certificates } = imported(web('bind :443 ssl crt /certs/'), files)
  t.deepEqual(
    certificates.flatMap(({ file, keyFile }) => [file, keyFile]),
    ['/certs/a.pem', undefined, '/certs/b.crt', '/certs/b.crt.key'],
  )
})

test('the headers of a proxy in front are kept, unless that would weaken a rule', (t) => {
  for (const line of [
    'option forwardfor if-none',
    'redirect scheme https if { hdr(X-Forwarded-Proto) http }',
    'http-request set-header X-Forwarded-Proto http unless { hdr(X-Forwarded-Proto) -m found }',
  ]) {
    t.is(imported(web(line)).listener.forwardedHeaders, 'append', line)
    t.is(imported(web(line, 'http-request del-header X-Forwarded-For')).listener.forwardedHeaders, 'replace', line)
  }
  const except = 'option forwardfor except 10.0.0.0/8'
  t.deepEqual(imported(web(except)).listener.clientAddress?.trusted, ['10.0.0.0/8'])
  t.is(imported(web(except, 'http-request deny if { src 10.0.0.9 }')).listener.clientAddress, undefined)
})

/** The pools for a TLS client, one that offers h2, and one without TLS. */
function destinations(text: string): string {
  const { document, listener } = imported(text)
  const question = { method: 'GET', target: '/', host: 'a.test', headers: [], source: '192.0.2.9' }
  return [{}, { alpn: ['x', 'h2'] }, { notTls: true }]
    .map((client) => explainRoute(revisionOf(document), listener, { ...question, ...client }).pools[0]?.pool ?? '-')
    .join(' ')
}

test('HAProxy routes TCP by ALPN and by the use of TLS', (t) => {
  const backends = 'default_backend a\nbackend a\nserver s 192.0.2.1:1\nbackend b\nserver s 192.0.2.2:1'
  for (const [rules, expected] of [
    ['\nuse_backend b if { req.ssl_alpn h2 }', 'a b a'],
    ['\nuse_backend b if { req.ssl_sni a.test } !{ req.ssl_alpn h2 }', 'b a a'],
    ['\nuse_backend b if { req.ssl_hello_type 1 }', 'b b a'],
    ['\nuse_backend b unless { req.ssl_ver gt 0 }', 'a a b'],
    ['\nuse_backend b if { payload(0,7) -m bin 5353482d322e30 }', 'a a b'],
    ['\ntcp-request content accept if { req.ssl_hello_type 1 }\ntcp-request content reject', 'a a -'],
    ['ssl crt a.pem alpn h2\nuse_backend b if { ssl_fc_alpn -i h2 }', 'a b -'],
  ] as const)
    t.is(destinations(`frontend f\nbind :443 ${rules}\n${backends}`), expected, rules)
})

test('nginx routes streams by ALPN and by the use of TLS', (t) => {
  const stream = (variable: string, entries: string): string => `stream {
    upstream a { server 192.0.2.1:1; } upstream b { server 192.0.2.2:1; }
    map $ssl_preread_${variable} $to { default a; ${entries} } server { listen 443; ssl_preread on; proxy_pass $to; } }`
  t.is(destinations(stream('protocol', '"" b;')), 'a a b')
  t.is(destinations(stream('protocol', 'TLSv1.2 b; TLSv1.3 b;')), 'b b a')
  t.is(destinations(stream('alpn_protocols', '~\\bh2\\b b;')), 'a b a')
  t.true(imported(stream('protocol', 'TLSv1.3 b;')).notes[0]?.blocks)
})

test('`match.alpn` and `match.notTls` are refused where they cannot work', (t) => {
  for (const [protocol, match, field] of [
    ['http', { alpn: ['h2'] }, 'alpn'],
    ['tcp', { alpn: ['h2'] }, 'alpn'],
    ['tcp', { notTls: true }, 'notTls'],
    ['tls-passthrough', { notTls: true, alpn: ['h2'] }, 'notTls'],
    ['tls-passthrough', { notTls: true, methods: ['GET'] }, 'methods'],
  ] as const) {
    const listener = { name: 'l', address: '127.0.0.1', port: 1, protocol, routes: [{ name: 'r', pool: 'p', match }] }
    t.like(validateDocument({ haechi: 1, pools: [{ name: 'p' }], listeners: [listener] }), {
      problems: [{ field: `/listeners/0/routes/0/match/${field}` }],
    })
  }
})

const streamBy = (variable: string, key: string): string => `stream {
  upstream a { server 192.0.2.1:1; } upstream b { server 192.0.2.2:1; }
  map $ssl_preread_${variable} $to { default a; ${key} b; } server { listen 443; ssl_preread on; proxy_pass $to; } }`

test('bug: a client without TLS gets the default of an nginx map by server name', (t) => {
  t.is(destinations(streamBy('server_name', 'a.test')), 'b b a')
})

test('bug: `monitor-uri` leaves a request with a query to the members', (t) => {
  for (const [fail, status] of [
    ['', '200'],
    ['monitor fail if TRUE', '503'],
  ] as const) {
    const { document } = imported(web('monitor-uri /up', fail).replace(/ check$/, ''))
    const localStatuses = ['/up', '/up?full=1'].map((target) => {
      const client = new FakeProxy(document).client()
      client.receives(`GET ${target} HTTP/1.1\r\nHost: a.test\r\n\r\n`)
      return client.sent.slice(9, 12)
    })
    t.deepEqual(localStatuses, [status, ''])
  }
})

test('HAProxy’s log lines and syslog header are kept, and a line that changes is reported', (t) => {
  const text = web('option httplog', 'log 192.0.2.9 local0', 'log 192.0.2.8 format rfc5424 local0')
  const { listener, document } = imported(text)
  t.is(listener.accessLog?.format, 'haproxy')
  t.like(document.syslog, { collectors: [{ format: 'haproxy' }, { format: undefined }] })
  for (const option of ['httplog clf', 'httpslog', 'tcplog'])
    t.true(imported(web(`option ${option}`)).codes.includes('haproxy.otherLogLine'), option)
})
