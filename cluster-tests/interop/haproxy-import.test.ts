/** HAProxy and the import of the same file get requests that are derived from the file's rules, and must agree. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, request, type OutgoingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import { importHaproxy } from '../../node/import/haproxy/haproxy.ts'
import { testOnTransports } from './haechi.ts'
import { accepts, scratchDirectory, startProgram } from './programs.ts'
import { freePort } from '../../testing/ports.ts'

/** Of `secret`. */
const hash = '$5$Example1$HQH3DGUCYctOhlQI.XKTA6TxL.gx7BChSQ0PHCe/1p/'

/** Its value cannot be translated. */
const lostMark = 'http-request add-header X-Verdict %[req.fhdr(X-Verdict,-1)]bad unless { path /shop }'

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

interface Probe {
  readonly path: string
  readonly method: string
  readonly localAddress: string
  readonly headers: OutgoingHttpHeaders
}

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

/** A member that responds with its name and what it received. */
async function startMember(t: ExecutionContext, member: string): Promise<number> {
  const server = createServer(({ url, headers }, response) => {
    // Haechi always adds X-Forwarded-Proto, and the import says so. HAProxy can add a second X-Forwarded-For.
    const { connection: _connection, 'x-forwarded-proto': _proto, 'x-forwarded-for': client, ...rest } = headers
    response.setHeader('set-cookie', 'member=1')
    response.end(JSON.stringify({ member, url, client: String(client).split(', ')[0], headers: rest }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

function ask(port: number, probe: Probe): Promise<object> {
  return new Promise((resolve) => {
    request({ host: '127.0.0.1', port, agent: false, ...probe }, async (response) => {
      const body = await text(response)
      const {
        statusCode: status,
        headers: { location },
      } = response
      if (!body.startsWith('{')) resolve({ status, location, body: status === 200 ? body : '' })
      else
        resolve({
          status,
          served: response.headers['x-served'],
          cookies: response.headers['set-cookie'],
          ...JSON.parse(body),
        })
    })
      .on('error', () => resolve({ status: 'closed' }))
      .end()
  })
}

testOnTransports(
  ['haproxy'],
  'an imported file gives the status, member and headers that HAProxy gives',
  async (t, transport) => {
    const directory = scratchDirectory(t)
    const list = join(directory, 'office.lst')
    writeFileSync(list, '# The office\n127.0.0.2\n')
    const frontends = ['login', 'access', 'headers', 'marks', 'lostmark', 'inner', 'layer4']
    const members: Record<string, number> = {}
    for (const name of ['web', 'api', 'static']) members[name] = await startMember(t, name)
    const [theirs, ours] = [{ ...members }, { ...members }]
    for (const ports of [theirs, ours]) for (const name of frontends) ports[name] = await freePort()
    const filled = (ports: Record<string, number>): string =>
      file.replace('LIST', list).replace(/@(\w+)/g, (_, name: string) => `${ports[name]}`)

    writeFileSync(join(directory, 'haproxy.cfg'), `global\n  maxconn 100\n${filled(theirs)}`)
    const haproxy = startProgram(t, 'haproxy', ['-db', '-f', join(directory, 'haproxy.cfg')])
    const draft = importHaproxy(filled(ours), { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] })
    t.deepEqual(
      draft.notes.filter(({ kind }) => kind === 'skipped').map((note) => [note.text, note.blocks]),
      [[lostMark, true]],
    )
    writeFileSync(join(directory, 'haechi.json'), JSON.stringify(draft.document()))
    const main = join(import.meta.dirname, '../../node/cli/main.ts')
    const haechi = startProgram(t, process.execPath, [
      main,
      'run',
      '--config',
      join(directory, 'haechi.json'),
      '--workers',
      '1',
      '--transport',
      transport,
    ])
    await haproxy.until('HAProxy listens', () => accepts(theirs['layer4']!))
    await haechi.until('Haechi listens', () =>
      frontends.every((name) => haechi.output().includes(`listener ${name}: `)),
    )

    const statuses = new Set<unknown>()
    for (const name of frontends) {
      for (const probe of probesOf(name)) {
        const [expected, actual] = await Promise.all([ask(theirs[name]!, probe), ask(ours[name]!, probe)])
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
