/** HAProxy and the import of a file with variables, maps and log-format strings must agree. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { testOnTransports } from './haechi.ts'
import { startCompared } from './haproxy-compared.ts'
import { scratchDirectory } from './programs.ts'

const maps = {
  sites: 'a.test api\nb.test static\nc.test staff\nd.test missing\ne.test socket\nF.test api\na.test static',
  moved: '/old https://example.com/new?from=old\n/older /newer',
  words: '/a short\n/a/b long\nb last\nx/b longer\n^/u/([0-9]+)$ user-\\1\ntest domain',
  tiers: 'static static\nstaff staff\napi api\nnone missing',
  ends: 'b last\nx/b longer',
  levels: '127.0.0.0/8 1\n127.0.0.2 5',
}

const file = String.raw`
global
  setenv STAGE blue
defaults
  mode http
  timeout connect 30s
  timeout client 30s
  timeout server 30s
  option forwardfor
frontend variables
  bind 127.0.0.1:@variables
  http-request set-var(txn.path) path
  http-request set-var(txn.tier) str(web)
  http-request allow if { path /early }
  http-request set-var(txn.tier) str(api) if { path_beg /api /early }
  http-request set-var(txn.tier) req.hdr(x-tier),map(MAPS/tiers)
  http-request set-var(txn.office) bool(true) if { src 127.0.0.2 }
  http-request unset-var(txn.office) if { path_end .key }
  http-request set-path /v2%[path]
  http-request deny if { var(txn.path) -m beg /admin } !{ var(txn.office) -m bool }
  http-response set-header X-Served %[var(txn.path)] if { var(txn.path) -m end .css }
  use_backend %[var(txn.tier)]
  default_backend web
frontend maps
  bind 127.0.0.1:@maps
  http-request redirect location %[path,map(MAPS/moved)] code 301 if { path,map(MAPS/moved) -m found }
  http-request deny if { path /high } { src,map_ip_int(MAPS/levels,0) lt 3 }
  http-request set-header X-Ends %[path,map_beg(MAPS/words,none)]:%[path,map_end(MAPS/ends)]
  http-request set-header X-Parts %[path,map_sub(MAPS/words)]:%[path,map_dir(MAPS/words)]:%[hdr(host),map_dom(MAPS/words)]
  http-request set-header X-Patterns %[path,map_reg(MAPS/words)]:%[path,map_regm(MAPS/words)]
  http-request set-header X-Site :%[req.fhdr(x-name),map(MAPS/sites,other)]
  use_backend %[req.hdr(host),lower,map(MAPS/sites)] unless { path /a }
  use_backend static if TRUE
  default_backend web
frontend formats
  bind 127.0.0.1:@formats
  capture request header Origin len 100
  http-request redirect location /login?to=%[path] if { path_beg /private }
  http-request redirect prefix / drop-query append-slash code 301 if { path_beg /docs } !{ hdr(x-stay) -m found }
  http-request redirect prefix /en set-cookie lang=en if { path /home }
  http-request redirect prefix https://%[hdr(host),regsub(^www\.,,i)] if { hdr_beg(host) www. }
  http-request redirect location /new/%[path,field(3,/)] if { path_beg /old/ }
  http-request return status 200 content-type text/plain lf-string "%[method] %ci %[urlp(q)] \$5" if { path /who }
  http-request add-header X-Tags "$STAGE-%[req.cook(id)]-%[hdr(x-list)]-%[path,word(1,/)]"
  http-request set-header X-Pair one
  http-request add-header X-Pair two
  http-response set-header X-Served %[capture.req.hdr(0)] if { capture.req.hdr(0) -m end .test }
  http-response set-header X-Served failed if { status ge 500 }
  http-response add-header Set-Cookie missing=1 if { status 404 410 }
  use_backend by-host if { path_beg /files }
  use_backend by-query if { path_beg /find }
  default_backend web
frontend cdn
  bind 127.0.0.1:@cdn
  http-request set-src hdr(x-client) if { src 127.0.0.2 }
  http-request deny if { path /admin } !{ src 192.0.2.0/24 }
  http-request set-header X-Real-IP %[src]
  default_backend web
backend web
  server web 127.0.0.1:@web
backend api
  server api 127.0.0.1:@api
backend static
  server static 127.0.0.1:@static
backend socket
  server socket @socket
backend staff
  http-request deny unless { src 127.0.0.2 }
  server api 127.0.0.1:@api
backend by-host
  http-request set-path /%[hdr(host)]%[path]
  server static 127.0.0.1:@static
backend by-query
  http-request set-query via=proxy&%[query]
  server api 127.0.0.1:@api
`

/** For each frontend, its paths and the headers that each is requested with. */
const probes: Record<string, [string, Record<string, string>[]]> = {
  variables: [
    '/ /api/x /early /admin/a.css /admin/a.key',
    ['static', 'staff', 'api, none'].map((tier) => ({ 'x-tier': tier })),
  ],
  maps: [
    '/old /older?x /high /a /a/b/c /x/b /u/42',
    [...[...'bCdef'].map((label) => ({ host: `${label}.test` })), { 'x-name': 'b.test' }, { 'x-name': 'z' }],
  ],
  formats: [
    '/ /private/a /docs?x=1 /docs/ /home?x=1 /old/a%20b/c /who?q=a%20b /files/a?b=c /find?q=a%20b&r=1',
    [
      { host: 'www.a.test' },
      { cookie: 'a=b; id=7', 'x-list': 'a, b', 'x-tags': 'own', 'x-pair': 'own' },
      ...['200', '404', '503'].map((status) => ({ origin: 'https://b.test', 'x-status': status })),
    ],
  ],
  cdn: ['/ /admin', ['192.0.2.1', '192.0.2.1, 198.51.100.1'].map((client) => ({ 'x-client': client }))],
}

testOnTransports(
  ['haproxy'],
  'variables, maps and log-format strings give the results of HAProxy',
  async (t, transport) => {
    const directory = scratchDirectory(t)
    for (const [name, text] of Object.entries(maps)) writeFileSync(join(directory, name), `${text}\n`)
    const { skipped, askBoth } = await startCompared(
      t,
      transport,
      file.replaceAll('MAPS', directory),
      Object.keys(probes),
    )
    t.deepEqual(skipped, [])
    const differences: string[] = []
    for (const [name, [paths, headers]] of Object.entries(probes)) {
      for (const path of paths.split(' ')) {
        for (const more of [{}, ...headers]) {
          for (const localAddress of ['127.0.0.1', '127.0.0.2']) {
            const probe = { path, method: 'GET', localAddress, headers: { host: 'a.test', ...more } }
            const [expected, actual] = await askBoth(name, probe)
            // Haechi removes the address header of an untrusted source, and the import says so.
            if (localAddress === '127.0.0.1')
              delete (expected as { headers?: Record<string, string> }).headers?.['x-client']
            if (!isDeepStrictEqual(expected, actual))
              differences.push(JSON.stringify({ name, probe, expected, actual }))
          }
        }
      }
    }
    t.deepEqual(differences, [])
  },
)
