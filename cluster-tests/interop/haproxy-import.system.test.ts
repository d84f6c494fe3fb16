/** HAProxy and the import of the same file get requests that are derived from the file's rules, and must agree. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { testOnTransports } from './haechi.ts'
import { startCompared, type Probe } from './haproxy-compared.ts'
import { scratchDirectory } from './programs.ts'

/** The hash of the password `secret`. */
const hash = '$5$Example1$HQH3DGUCYctOhlQI.XKTA6TxL.gx7BChSQ0PHCe/1p/'

/** Its value cannot be translated. */
const lostMark = 'http-request add-header X-Verdict %[req.fhdr(X-Verdict,-1),base64]bad unless { path /shop }'

/** `@name` is a port: of a frontend in `bind`, otherwise of a member. `LIST` is a file with one address. */
const file = String.raw`
defaults
  mode http
  timeout connect 30s
  timeout client 30s
  timeout server 30s
userlist staff
  user ann password ${hash}
  user bob insecure-password secret
frontend login
  bind 127.0.0.1:@login
  option forwardfor
  http-request auth realm Staff unless { http_auth(staff) } or { src 127.0.0.2 }
  default_backend web
frontend access
  bind 127.0.0.1:@access
  option forwardfor
  acl office src -f LIST
  acl admin path_beg -i /admin
  http-request allow if { src 127.0.0.3 } { path_beg /private }
  http-request deny if admin !office
  http-request deny deny_status 405 unless METH_GET or { path_beg /api/ }
  http-request return status 200 content-type text/plain string pong if { path /ping }
  http-request deny if { path_beg /private }
  redirect location https://example.com/new code 301 if { path /old }
  use_backend api if { path_beg /api/ }
  use_backend static if { path_end -i .css }
  http-request deny if { path /api/late }
  default_backend web
frontend headers
  bind 127.0.0.1:@headers
  option forwardfor header X-Client
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Site %[req.hdr(host)]-%[ssl_fc]
  http-request set-header X-Zone office if { src 127.0.0.2 }
  http-request del-header X-Tags unless { src 127.0.0.3 }
  http-request redirect prefix https://www.example.com code 308 if { hdr_beg(host) old.site }
  http-response set-header X-Served front
  http-response add-header Set-Cookie front=1
  use_backend api if { hdr(X-Group) -i beta }
  use_backend static if { hdr(host) -i static.test } !{ hdr_beg(X-Role) edit }
  use_backend closed if { hdr(host) closed.test }
  default_backend web
frontend marks
  bind 127.0.0.1:@marks
  http-request set-header X-Verdict bad unless { path /shop }
  default_backend to-inner
frontend lostmark
  bind 127.0.0.1:@lostmark
  ${lostMark}
  default_backend to-inner
frontend inner
  bind 127.0.0.1:@inner
  http-request deny if { req.fhdr(X-Verdict) -m found }
  default_backend api
frontend layer4
  mode tcp
  bind 127.0.0.1:@layer4
  tcp-request connection accept if { src 127.0.0.2 }
  tcp-request connection reject if { src 127.0.0.2/31 }
  default_backend api
backend to-inner
  server inner 127.0.0.1:@inner
backend web
  server web 127.0.0.1:@web
backend api
  http-request set-header X-Forwarded-For %[src]
  http-request deny if { path_beg /api/internal } !{ src 127.0.0.2 }
  http-request set-header X-Zone api
  http-request set-path %[path,regsub(^/api/,/v2/)]
  http-response set-header X-Served api
  server api 127.0.0.1:@api
backend static
  http-request set-header Host files.test
  http-response set-header Set-Cookie static=1
  server static 127.0.0.1:@static
backend closed
  http-request deny deny_status 410
`

/** Every combination of the values that a frontend and the backends test for, and of near misses. */
function probesOf(frontend: string): Probe[] {
  const sections = file.split(/^(?=frontend|backend)/m)
  const own = sections.find((section) => section.startsWith(`frontend ${frontend}`))!
  const rules = own + sections.filter((section) => section.startsWith('backend')).join('')
  const paths = [...rules.matchAll(/path(?:_beg|_end)? (?:-i )?(\S+)/g)]
    .map(([, value]) => value!)
    .filter((value) => /^[/.]/.test(value))
    .flatMap((value) => (value.startsWith('/') ? [value, `${value}x.CSS?q=1`, value.toUpperCase()] : [`/a${value}`]))
  const headers = [...own.matchAll(/\{ hdr\w*\(([\w-]+)\) (?:-i )?(\S+)/g)].flatMap(([, name, value]) =>
    (name === 'host' ? [value, `${value}x`] : [value, `a, ${value}`, `${value}x`, `x${value}`]).map((one) => ({
      [name!]: one,
    })),
  )
  if (own.includes('http_auth')) {
    const logins = ['ann:secret', 'bob:secret', 'ann:wrong', 'eve:secret']
    headers.push(...logins.map((login) => ({ authorization: `Basic ${btoa(login)}` })))
  }
  const methods = own.includes('METH_') ? ['GET', 'DELETE'] : ['GET']
  return [...new Set(['/', ...paths])].flatMap((path) =>
    methods.flatMap((method) =>
      ['127.0.0.1', '127.0.0.2', '127.0.0.3'].flatMap((localAddress) =>
        [{}, ...headers].map((more) => ({
          path,
          method,
          localAddress,
          headers: { host: 'static.test', 'x-tags': 'a', ...more },
        })),
      ),
    ),
  )
}

testOnTransports(
  ['haproxy'],
  'an imported file gives the status, member and headers that HAProxy gives',
  async (t, transport) => {
    const directory = scratchDirectory(t)
    const list = join(directory, 'office.lst')
    writeFileSync(list, '# The office\n127.0.0.2\n')
    const frontends = ['login', 'access', 'headers', 'marks', 'lostmark', 'inner', 'layer4']
    const { skipped, askBoth } = await startCompared(t, transport, file.replace('LIST', list), frontends)
    t.deepEqual(skipped, [[lostMark, true]])

    const statuses = new Set<unknown>()
    for (const name of frontends) {
      for (const probe of probesOf(name)) {
        const [expected, actual] = await askBoth(name, probe)
        t.deepEqual(actual, expected, `${name}: ${JSON.stringify(probe)}`)
        statuses.add((expected as { status: unknown }).status)
      }
    }
    t.is(
      [...statuses].map(String).sort().join(),
      '200,301,308,401,403,405,410,closed',
      'the requests reach every kind of rule',
    )
  },
)
