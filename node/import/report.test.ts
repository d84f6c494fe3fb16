import test from 'ava'
import { bigipMessages as bigip } from '../../messages/en/bigip.ts'
import { haproxyMessages as haproxy } from '../../messages/en/haproxy.ts'
import { importsMessages as imports } from '../../messages/en/imports.ts'
import { keepalivedMessages as keepalived } from '../../messages/en/keepalived.ts'
import { ltmPoolsMessages as ltmPools } from '../../messages/en/ltm-pools.ts'
import { nginxMessages as nginx } from '../../messages/en/nginx.ts'
import { consequenceByCode } from '../../messages/import-report/consequences.ts'
import { needsReview, reportOf } from '../../messages/import-report/report.ts'
import { Draft } from './draft/draft.ts'
import { convert } from './import.ts'

test('every classified code is a message', (t) => {
  const codes = Object.entries({ bigip, haproxy, imports, keepalived, ltmPools, nginx }).flatMap(([area, catalog]) =>
    Object.keys(catalog).map((name) => `${area}.${name}`),
  )
  t.deepEqual(
    [...consequenceByCode.keys()].filter((code) => !codes.includes(code)),
    [],
  )
})

test('the report has each cause once, the worst first, and hides no unclassified or blocking note', (t) => {
  const draft = new Draft()
  draft.note('differs', { line: 1, text: 'a' }, haproxy.defaultLogLine())
  draft.note('differs', { line: 2, text: 'b' }, haproxy.defaultLogLine().text.toUpperCase())
  for (const line of [9, 3, 4, 5]) draft.note('differs', { line, text: `c ${line}` }, haproxy.observe())
  draft.note('differs', { line: 3, text: 'd 1', file: 'other' }, haproxy.observe())
  draft.note('differs', { line: 6, text: 'e' }, imports.insecureTls())
  draft.block({ line: 7, text: 'f' }, haproxy.defaultLogLine())
  t.deepEqual(
    reportOf(draft.notes, 'main').map(({ consequence, places, directives }) => [consequence, places, directives]),
    [
      ['refuses', 'main:7', 'f'],
      ['protection', 'main:6', 'e'],
      ['failure', 'main:3-5,9 other:3', 'c 9, d'],
      ['other', 'main:2', 'b'],
      ['minor', 'main:1', 'a'],
    ],
  )
})

const proxied = (lines: string): string => `server { listen 80; location / { proxy_pass http://10.0.0.1; ${lines} } }`
const balanced = (line: string): string => `upstream a { server 10.0.0.1; ${line} } server { listen 80;
  location / { proxy_pass http://a; } location /b { proxy_pass http://a; proxy_connect_timeout 1s; } }`
const listen = 'listen a\n bind :80\n server a 10.0.0.1:80'
const appended =
  'proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto $scheme;'
const master = 'vrrp_instance a {\n state MASTER\n virtual_ipaddress {\n 10.0.0.9\n }\n}'

for (const [difference, format, text, expected] of [
  ['forwarding headers that nginx passes on by default', 'nginx', proxied(''), /own X-Forwarded-For/],
  ['an X-Forwarded-For that is replaced instead of extended', 'nginx', proxied(appended), /X-Forwarded-For/],
  ['the letter case of $host', 'nginx', proxied('proxy_set_header Host $host;'), /letter case/],
  ['relative redirects to a directory', 'nginx', 'server { listen 80; root /srv/www; }', /are relative/],
  ['the headers of the cache', 'nginx', proxied('proxy_cache pages;'), /Cache-Status/],
  ['new values of a sticky cookie', 'haproxy', `${listen} cookie a\n mode http\n cookie ID insert`, /new cookie/],
  ['a missing welcome page', 'nginx', 'server { listen 80; location /a { return 204; } }', /welcome page/],
  ['a missing Expires header', 'nginx', proxied('expires 1d;'), /Expires/],
  [
    'a statistics port that closes',
    'haproxy',
    `${listen}\nlisten s\n bind :81\n mode http\n stats enable`,
    /statistics/,
  ],
  ['a check that waits longer than its interval', 'haproxy', `${listen} check inter 100`, /dead member/],
  ['sessions that end with `cookie rewrite`', 'haproxy', `${listen}\n mode http\n cookie ID rewrite`, /sessions end/],
  ['a server without a cookie prefix', 'haproxy', `${listen}\n mode http\n cookie ID prefix`, /name is the prefix/],
  [
    'persistent clients of a failing server',
    'haproxy',
    `${listen} maxconn 5\n server b 10.0.0.2:80\n stick on src`,
    /failed connection/,
  ],
  ['sessions that end with ip_hash', 'nginx', balanced('ip_hash;'), /cut-over/],
  ['sessions that end with hash', 'nginx', balanced('hash $cookie_id;'), /cut-over/],
  ['sessions that end with sticky cookie', 'nginx', balanced('sticky cookie id;'), /cut-over/],
  ['max_conns that two pools count', 'nginx', balanced('server 10.0.0.2 max_conns=5;'), /max_conns/],
  ['a status page that monitors lose', 'nginx', proxied('stub_status;'), /status page/],
  ['the letter case of cookie names', 'nginx', proxied('proxy_set_header X-Id $cookie_id;'), /cookie name/],
  ['encoded values in a redirect', 'nginx', proxied('return 302 /?to=$http_referer;'), /percent-encoded/],
  ['the headers of an index file', 'nginx', 'root /srv; location = /index.html { expires -1; }', /index file/],
  ['a long send_timeout', 'nginx', proxied('send_timeout 10m;'), /clientIdleTimeout/],
  ['a long proxy_send_timeout', 'nginx', proxied('proxy_send_timeout 10m;'), /serverIdle/],
  ['hash keys that move', 'haproxy', `${listen}\n balance source`, /different members/],
  ['a bandwidth limit from a variable', 'nginx', proxied('limit_rate $arg_a;'), /variable/],
  ['the delay before preemption', 'keepalived', `global_defs {\n router_id lb1\n}\n${master}`, /preemptDelay/],
] as const) {
  test(`the default report states ${difference}`, (t) => {
    const result = convert(text, format)
    if (typeof result === 'string') return t.fail(result)
    const shown = reportOf(result.notes).filter(({ consequence }) => consequence !== 'minor')
    t.regex(
      shown.map((entry) => (needsReview(entry) ? entry.note.why : imports.generalDifferences().text)).join('\n'),
      expected,
    )
  })
}

test('bug: a certificate on a bind line without ssl needs no upload', (t) => {
  const result = convert('listen a\n bind :80 crt /a.pem\n server a 192.0.2.1:80', 'haproxy')
  t.deepEqual(result.certificates, [])
  t.true(result.notes.some(({ whyCoded }) => whyCoded?.code === 'haproxy.certificateNeedsSsl'))
})

test('an ordinary file has nothing to review', (t) => {
  const suites = 'global\n ssl-default-bind-ciphersuites TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256'
  const results = [
    convert(`${suites}\n${listen}\n mode http\n option forwardfor\n retries 3`, 'haproxy'),
    convert(proxied(`proxy_set_header Host $host; limit_rate 1m; ${appended}`), 'nginx'),
  ]
  for (const { notes } of results) t.deepEqual(reportOf(notes).filter(needsReview), [])
})
