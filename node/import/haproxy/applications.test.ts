/** Forms that deployment guides, pfSense and OPNsense use. */
import test from 'ava'
import { validateDocument } from '../../config/validate.ts'
import { importHaproxy } from './haproxy.ts'

function imported(lines: string, bind = '') {
  const draft = importHaproxy(`listen l\n mode http\n bind :8080 ${bind}\n${lines}
    server a a.test:80 check\n server b 192.0.2.2:80 check`)
  const result = validateDocument(draft.document())
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return { ...result.document, isBlocked: draft.notes.some(({ blocks }) => blocks) }
}

test('a check keeps its Host in every notation', (t) => {
  const lines = String.raw`option httpchk GET /up HTTP/1.1\r\nHost:\ www.test:81
    option httpchk GET /up HTTP/1.1\r\nhost:www.test:81\r\nAccept:\ */*
    option httpchk GET /up "HTTP/1.1\r\nHost: www.test:81"
    option httpchk GET /up HTTP/1.1 www.test:81
    option httpchk GET http://www.test:81/up
    http-check send meth GET uri /up ver HTTP/1.1\r\nHost:\ www.test:81
    http-check send meth GET uri /up ver HTTP/1.1 hdr Host www.test:81
    http-check send meth GET uri /up ver HTTP/2 hdr Host www.test:81
    http-check send hdr host "www.test:81" uri http://other.test/up`
  for (const line of lines.split('\n'))
    t.like(
      imported(`option httpchk\n${line}`),
      { isBlocked: false, pools: [{ healthCheck: { host: 'www.test:81', path: '/up' } }] },
      line,
    )
})

test('`balance url_param` hashes the parameter', (t) => {
  for (const how of ['url_param Doc', 'url_param Doc check_post', 'hash urlp(Doc)'])
    t.like(imported(`balance ${how}`).pools[0], { balance: 'hash', hash: { on: 'value', value: '${query.Doc}' } })
})

test('`use-server` selects a pool that follows the backend, also by SNI or source', (t) => {
  for (const lines of [
    'use-server a if { path /a }',
    'mode tcp\nuse-server a if { req.ssl_sni a.test }',
    'mode tcp\nuse-server a if { src 192.0.2.9 }',
  ])
    t.like(imported(lines), {
      isBlocked: false,
      listeners: [{ routes: [{ pool: 'l-a' }], pool: 'l' }],
      pools: [{ name: 'l' }, { trackPool: 'l' }],
    })
})

test('an untranslated choice of server, or a test of a header that a pattern removed, blocks', (t) => {
  for (const lines of [
    'use-server %[hdr(server)] if TRUE',
    'use-server a if { rand(2) 1 }',
    'http-request del-header x- -m beg\nhttp-request deny unless { hdr(X-Admin) 1 }',
    'http-request del-header x- -m beg\nhttp-request set-header Role %[req.fhdr(X-Admin)]',
    'http-request del-header x(?!y) -m reg',
  ])
    t.true(imported(lines).isBlocked, lines)
})

test('a client’s forwarding headers are kept only if no rule overwrites them', (t) => {
  const adds = 'http-request add-header X-Forwarded-Host a unless { hdr(x-forwarded-host) -m found }\n'
  t.is(imported(adds).listeners[0]!.forwardedHeaders, 'append')
  t.is(imported(`${adds}http-request set-header X-Forwarded-For %[src]`).listeners[0]!.forwardedHeaders, 'replace')
})

test('`option forwarded` and an optional client certificate become headers', (t) => {
  const { listeners, maps } = imported(
    'option forwarded\nhttp-request set-header Client-Cert :%[ssl_c_der,base64]: if { ssl_c_used }',
    'ssl crt a.pem ca-file ca.pem verify optional',
  )
  t.like(listeners[0], {
    headers: { setRequest: [{ name: 'Forwarded', value: 'proto=${scheme};for=${map.forwarded-node}' }] },
    rules: [{ match: { values: [{ equals: 'SUCCESS' }] }, setHeader: { value: ':${client_cert_der}:' } }],
  })
  t.like(maps![0], { default: '${client_ip}', entries: [{ value: '"[${client_ip}]"' }] })
})
