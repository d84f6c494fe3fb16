/** Rules whose order matters: HAProxy and the import must agree. */
import { isDeepStrictEqual } from 'node:util'
import { testOnTransports } from './haechi.ts'
import { startCompared } from './haproxy-compared.ts'

/** For each frontend: its rules, and those of the backend that it selects for `/api`. */
const sections: Record<string, [frontend: string, backend: string]> = {
  subpath: ['', String.raw`http-request replace-path /api\/?(.*) \/\1`],
  renamed: [
    String.raw`http-request deny if { path_beg /api/private }
    http-request replace-path ^/old(/.*)?$ /api\1
    http-request redirect prefix /new set-cookie seen=1 if { url_sub page= }`,
    `http-request set-path %[path,regsub(^/api/?,/)]
    http-request deny deny_status 404 if { path_beg /private } !{ src 127.0.0.2 }
    http-request set-header X-Target %[url]`,
  ],
  // The ACL no longer holds when `use_backend` tests it.
  stripped: [String.raw`http-request replace-path ^/api(/.*)?$ /gateway\1 if { path_beg /api }`, ''],
  targets: [
    `http-request replace-uri ^/old/a$ /api/fixed
    http-request deny if { path_sub // } !{ hdr_cnt(x-zone) eq 1 }
    http-request redirect location %[url,regsub(^/old,/new,)] if { path_beg /old }`,
    'http-request set-uri %[url,regsub(^/api/,/v2/,)]',
  ],
  allowed: [
    `http-request allow if { src 127.0.0.2 }
    http-request set-header X-Zone public
    redirect location /login if { path /old }`,
    `http-request allow if { hdr(x-zone) office }
    http-request set-query a=1&%[query]&b=2
    http-request return status 204 hdr X-Served %[query] if { path_end /a } { url_sub a=1 } or { path /api } !{ hdr(x-zone) public }`,
  ],
  login: [
    String.raw`http-request auth if { path_beg /old } !{ http_auth(staff) }
    http-request del-header Authorization if { path_beg /old/a }
    http-request return status 200 if { path /old }
    http-request replace-path ^/old(.*) /api\1`,
    `http-request return status 204 if { path /api }
    http-request auth if { path_beg /api/private } !{ http_auth(staff) }
    http-request set-uri /v2%[url]
    http-request deny if { path /v2/api/a }`,
  ],
  headers: [
    String.raw`http-request set-header X-Forwarded-Proto http
    http-request set-header X-Forwarded-Host %[hdr(host)]
    http-request replace-header Host ^(.*)\.test$ \1.internal
    http-request del-header x-z -m beg
    http-request set-header X-Zone own if { path_beg /old }`,
    `http-request redirect scheme https if { hdr(x-forwarded-proto) http } { path /api }
    http-request set-header X-Real-IP %[src] if { hdr(host) a.internal }`,
  ],
  responses: [
    String.raw`http-response set-header X-Served front-%[var(txn.path)]-%[status]
    http-response replace-header Set-Cookie '(^((?!(?i)httponly).)*$)' '\1; HttpOnly'
    http-response replace-header Set-Cookie '^(sid=.*)' '\1; Secure'`,
    String.raw`http-request set-var(txn.path) path
    http-response deny if { status 404 } !{ src 127.0.0.2 }
    http-response add-header Set-Cookie sid=1 unless { res.hdr(x-none) -m found }
    http-after-response replace-header X-Served (.*) \1-after`,
  ],
}

const file = `defaults
  mode http
  option forwardfor
  timeout connect 30s
  timeout client 30s
  timeout server 30s
userlist staff
  user ann insecure-password secret
backend web
  server web 127.0.0.1:@web
${Object.entries(sections)
  .map(
    ([name, [frontend, backend]]) => `frontend ${name}
  bind 127.0.0.1:@${name}
  ${frontend}
  use_backend ${name}-api if { path_beg /api }
  default_backend web
backend ${name}-api
  ${backend}
  server api 127.0.0.1:@api
`,
  )
  .join('')}`

const paths = ['/api', '/old'].flatMap((start) =>
  ['', '/a', '/private/a', '/a?page=2', '/a%2Fb//c%20d;e'].map((end) => start + end),
)
const extras = [{}, { authorization: `Basic ${btoa('ann:secret')}` }, { 'x-zone': 'office', 'x-status': '404' }]

testOnTransports(['haproxy'], 'each rule sees the result of the rules before it', async (t, transport) => {
  const { skipped, askBoth } = await startCompared(t, transport, file, Object.keys(sections))
  t.deepEqual(skipped, [])
  const differences: string[] = []
  for (const name of Object.keys(sections))
    for (const path of paths)
      for (const more of extras)
        for (const localAddress of ['127.0.0.1', '127.0.0.2']) {
          const probe = { path, method: 'GET', localAddress, headers: { host: 'a.test', ...more } }
          const [expected, actual] = await askBoth(name, probe)
          if (!isDeepStrictEqual(expected, actual)) differences.push(JSON.stringify({ name, probe, expected, actual }))
        }
  t.deepEqual(differences, [])

  // Other spellings pass neither a denial nor a login that precedes a rewrite.
  const guarded = {
    renamed: ['/%61pi/private', '/api%2Fprivate', '/old/%70rivate', '/old//private'],
    login: ['/%6Fld/b', '//old/b', '/;x/old/b', '/%2Fold/b'],
  }
  for (const [name, list] of Object.entries(guarded))
    for (const path of list) {
      const [, actual] = await askBoth(name, {
        path,
        method: 'GET',
        localAddress: '127.0.0.1',
        headers: { host: 'a.test' },
      })
      t.regex(JSON.stringify(actual), /"status":40[0134]/, path)
    }
})
