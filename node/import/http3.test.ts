/** The QUIC settings of HAProxy and nginx become `http3` of listeners, and their Alt-Svc headers are left to Haechi. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { noFiles } from './draft/files.ts'
import { convert } from './import.ts'

/** @returns the listeners as text, the Alt-Svc values that they set, and the notes */
function imported(text: string, format: 'haproxy' | 'nginx'): { listeners: string; altSvc: string[]; notes: string } {
  const result = convert(text, format, noFiles)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const { listeners } = result.document as ConfigurationDocument
  const headers = listeners.flatMap((one) => [one, ...one.routes]).flatMap((one) => one.headers?.setResponse ?? [])
  return {
    listeners: listeners.map(({ address, port, http3 }) => `${address} ${port}${http3 === true ? ' h3' : ''}`).join(),
    altSvc: headers.filter(({ name }) => name.toLowerCase() === 'alt-svc').map(({ value }) => value),
    notes: result.notes.map(({ kind, why }) => `${kind}: ${why}`).join('\n'),
  }
}

const haproxy = (lines: readonly string[], global = '', mode = 'http'): ReturnType<typeof imported> =>
  imported(
    `global\n ${global}\nlisten f\n mode ${mode}\n option forwardfor\n ${lines.join('\n ')}\n server s 10.0.0.1:80\n`,
    'haproxy',
  )

const nginx = (...servers: readonly string[]): ReturnType<typeof imported> =>
  imported(
    servers
      .map((inside) => `server { ssl_certificate /a.pem; ${inside} location / { proxy_pass http://10.0.0.1; } }`)
      .join('\n'),
    'nginx',
  )

const ssl = 'ssl crt /a.pem'
const [tcp, quic] = [`bind :443 ${ssl}`, `bind quic4@:443 ${ssl} alpn h3`]

test('HAProxy: the usual HTTP/3 frontend is translated without a loss', (t) => {
  const { listeners, altSvc, notes } = haproxy(
    [
      'bind :80',
      `${tcp} alpn h2,http/1.1`,
      `${quic} quic-cc-algo cubic quic-force-retry`,
      'http-after-response add-header alt-svc \'h3=":443"; ma=900\'',
    ],
    'limited-quic',
  )
  t.is(listeners, '0.0.0.0 80,0.0.0.0 443 h3')
  t.deepEqual(altSvc, [])
  t.regex(notes, /needless: .* sends Alt-Svc itself/)
  t.notRegex(notes, /skipped|differs: HTTP/)
})

for (const [lines, expected, note] of [
  [[`bind quic4@:443 ${ssl}`, tcp], '0.0.0.0 443 h3'],
  [[tcp, `bind :::443 ${ssl}`, quic], ':: 443 h3'],
  [[`bind [::1]:443 ${ssl}`, `bind quic6@[::1]:443 ${ssl}`, `bind :444 ${ssl}`], '::1 443 h3,0.0.0.0 444'],
  [[tcp, 'bind quic4@:443 ssl crt /b.pem'], '0.0.0.0 443 h3', /differs: .* options of the TCP bind \(line 6\)/],
  [[`bind :444 ${ssl}`, quic], '0.0.0.0 444', /skipped: HTTP.3 is served only beside HTTPS/],
  [['bind :443', quic], '0.0.0.0 443', /skipped: HTTP.3 is served only beside HTTPS/],
  [[`${tcp} accept-proxy`, quic], '0.0.0.0 443', /skipped: .* PROXY protocol/],
  [[`bind :443-444 ${ssl}`, quic], '0.0.0.0 443', /skipped: .* port range/],
  [[tcp, `bind quic4@:443 ${ssl} alpn hq-interop`], '0.0.0.0 443', /skipped: .*`alpn hq-interop`/],
  [[tcp, `${quic} interface eth1`], '0.0.0.0 443', /skipped: .*`interface eth1`/],
] as const) {
  test(`HAProxy: ${lines.join('; ')}`, (t) => {
    const { listeners, notes } = haproxy(lines)
    t.is(listeners, expected)
    if (note === undefined) t.notRegex(notes, /skipped|differs: HTTP/)
    else t.regex(notes, note)
  })
}

test('HAProxy: no-quic and TCP mode leave HTTP/3 off, and it is not advertised', (t) => {
  const off = haproxy([tcp, quic, 'http-response set-header alt-svc "h3=\\":%fp\\";ma=900;"'], 'no-quic')
  t.like(off, { listeners: '0.0.0.0 443' })
  t.deepEqual(off.altSvc, [])
  t.regex(off.notes, /skipped: the header advertises HTTP.3/)
  t.is(haproxy([tcp, quic], '', 'tcp').listeners, '0.0.0.0 443')
})

test('an Alt-Svc header for another port, host or protocol is kept', (t) => {
  for (const value of ['h3=":8443"', 'h3="alt.test:443"', 'h3=":443", h2=":444"', 'clear']) {
    t.deepEqual(haproxy([tcp, quic, `http-response set-header alt-svc '${value}'`]).altSvc, [value])
    t.deepEqual(nginx(`listen 443 ssl; listen 443 quic; add_header Alt-Svc '${value}';`).altSvc, [value])
  }
})

test('nginx: the usual HTTP/3 server is translated without a loss', (t) => {
  const { listeners, altSvc, notes } = nginx(`listen 443 quic reuseport; listen 443 ssl;
    listen [::]:443 quic reuseport; listen [::]:443 ssl; http3 on; quic_retry on; quic_gso on;
    add_header Alt-Svc 'h3=":$server_port"; ma=86400, h3-29=":443", quic=":443"; v="46,43"' always;`)
  t.is(listeners, ':: 443 h3')
  t.deepEqual(altSvc, [])
  t.regex(notes, /needless: .* sends Alt-Svc itself/)
  t.notRegex(notes, /skipped|HTTP.3 is on for all/)
})

for (const [servers, expected, note] of [
  [['listen 443 ssl; listen 443 quic; http3 off;'], '0.0.0.0 443', /needless: `http3 off`/],
  [['listen 443 ssl; listen 8443 quic;'], '0.0.0.0 443', /skipped: HTTP.3 is served only beside HTTPS/],
  [['listen 443; listen 443 quic;'], '0.0.0.0 443', /skipped: HTTP.3 is served only beside HTTPS/],
  [['listen 443 ssl proxy_protocol; listen 443 quic;'], '0.0.0.0 443', /skipped: HTTP.3 .* PROXY protocol/],
  [['listen 443 ssl;', 'server_name b; listen 443; listen 443 quic;'], '0.0.0.0 443 h3', /differs: HTTP.3 is on for/],
] as const) {
  test(`nginx: ${servers.join(' | ')}`, (t) => {
    const { listeners, notes } = nginx(...servers)
    t.is(listeners, expected)
    t.regex(notes, note)
  })
}
