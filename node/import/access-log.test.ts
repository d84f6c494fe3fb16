/** HAProxy's captures and nginx's `log_format` as further fields. `interop/log-fields.system.test.ts` compares the lines. */
import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { convert } from './import.ts'

function imported(format: 'haproxy' | 'nginx', text: string) {
  const result = convert(text, format)
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  const { listeners, maps } = result.document as ConfigurationDocument
  const [listener] = listeners
  const fields = Object.fromEntries(listener!.accessLog?.fields?.map(({ name, value }) => [name, value]) ?? [])
  return { ...listener!, maps, fields, notes: result.notes.map(({ line, why }) => `${line}: ${why}`).join('\n') }
}

const haproxy = (...lines: string[]) =>
  imported('haproxy', ['listen a', 'mode http', 'bind :80', 'server a 10.0.0.1:80', ...lines].join('\n'))
const nginx = (format: string, inside = '') =>
  imported(
    'nginx',
    `http { log_format own ${format};
    access_log /var/log/a.log own; server { listen 80; location / { proxy_pass http://10.0.0.1; } ${inside} } }`,
  )

test('nginx: `access_log off` stays off, although sites log by default', (t) => {
  t.is(nginx('$status', 'access_log off;').accessLog?.format, 'off')
})

test('HAProxy: captures become fields in the order of their slots, and the format stays', (t) => {
  const { accessLog, fields, notes } = haproxy(
    'capture response header X-Cache len 10',
    'declare capture request len 20',
    'capture request header Host len 40',
    'http-request capture req.fhdr(X-Tenant) id 0',
    'http-request capture ssl_c_s_dn(cn) len 64',
    'capture request header X-Cache len 10',
    'option httplog',
  )
  t.is(accessLog?.format, 'haproxy')
  t.deepEqual(Object.entries(fields), [
    ['X-Tenant', '${header.x-tenant}'],
    ['Host', '${http_host}'],
    ['cn', '${client_cert_cn}'],
    ['X-Cache', '${header.x-cache}'],
    ['X-Cache-2', '${response.x-cache}'],
  ])
  t.regex(notes, /^7: the value is in `accessLog.fields`/m)
  t.is(notes.match(/^7: /gm)?.length, 1)
})

test('HAProxy: secrets and values without a variable are left out and reported', (t) => {
  const secrets = ['req.cook(sid)', 'hdr(Authorization)', 'urlp(token)', 'req.fhdr(cookie),field(1,;)']
  const captures = [...secrets, 'ssl_fc_cipher'].map((expression) => `http-request capture ${expression} len 9`)
  const { accessLog, maps, notes } = haproxy('option httplog', ...captures)
  t.is(accessLog?.fields, undefined)
  t.is(maps, undefined)
  t.is(notes.match(/can hold a secret/g)?.length, secrets.length)
  t.regex(notes, /ssl_fc_cipher is left out of the access log, which has no variable/)
})

test('HAProxy: a capture turns no log on, and the 17th is reported', (t) => {
  const captures = Array.from({ length: 17 }, (_, at) => `capture request header X-${at} len 9`)
  t.is(haproxy(...captures).accessLog, undefined)
  const { accessLog, notes } = haproxy('log-format %hr', ...captures)
  t.like(accessLog, { format: 'json', fields: { length: 16 } })
  t.regex(notes, /X-16\) is left out .* at most 16/)
})

test('nginx: the variables of a format that JSON lines lack become fields, without secrets', (t) => {
  const { accessLog, requestId, fields, notes } = nginx(
    `escape=json '$remote_addr $status "$http_x_forwarded_for" $request_id $sent_http_x_cache '
    '$ssl_client_s_dn $cookie_sid $http_authorization $arg_token $upstream_http_set_cookie $pid'`,
  )
  t.is(accessLog?.format, 'json')
  t.deepEqual(fields, {
    http_x_forwarded_for: '${header.x-forwarded-for}',
    request_id: '$request_id',
    sent_http_x_cache: '${response.x-cache}',
    ssl_client_s_dn: '$client_cert_subject',
  })
  t.not(requestId, undefined)
  t.is(notes.match(/can hold a secret/g)?.length, 4)
  t.regex(notes, /\$pid is left out/)
})

test('nginx: a format with only the variables of the combined one stays combined', (t) => {
  t.like(nginx(`'$remote_addr [$time_local] "$request" $status'`), { accessLog: { format: 'combined' }, fields: {} })
})

test('nginx: an error page keeps $status and $request_id', (t) => {
  const page = (body: string) =>
    nginx('$status', `error_page 502 @error; location @error { default_type application/json; return 502 '${body}'; }`)
  const body = '{"status":$status,"id":"${request_id}"}'
  t.like(page(body), { errorPages: [{ body, variables: true }], requestId: { trust: false } })
  t.is(page('$status_text').errorPages, undefined)
})
