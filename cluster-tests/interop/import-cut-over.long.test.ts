/** Prefix cookies, error files and bandwidth limits: an import beside the real HAProxy and nginx. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { connect } from 'node:http2'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { convert } from '../../node/import/import.ts'
import { freePort } from '../../testing/ports.ts'
import { proxyTo, runHaechi, testOnTransports } from './haechi.ts'
import { startNginx } from './nginx.ts'
import { accepts, scratchDirectory, startProgram } from './programs.ts'

async function startMember(t, respond) {
  const server = createServer(respond).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  return server.address().port
}

/** Knows only the sessions that it has created. */
function application() {
  const sessions = new Set()
  return ({ url, headers }, response) => {
    const id = randomBytes(8).toString('hex')
    const cookie = { '/plain': `ID=${id}`, '/quoted': `ID="${id}"`, '/tilde': `ID=a~${id}`, '/logout': 'ID=' }[url]
    if (cookie === undefined) return response.end(sessions.has(headers.cookie) ? 'known' : `unknown: ${headers.cookie}`)
    sessions.add(`a=1; ${cookie}; b=~`)
    response.setHeader('Set-Cookie', `${cookie}; Path=/; Secure; HttpOnly; SameSite=None`).end()
  }
}

const get = (port, path, headers = {}) => fetch(`http://127.0.0.1:${port}${path}`, { headers })

testOnTransports(
  ['haproxy'],
  'prefix cookies work in both directions, and error files keep headers',
  async (t, transport) => {
    const directory = scratchDirectory(t)
    const fields = { 'retry-after': '120', 'cache-control': 'no-cache', 'access-control-allow-origin': '*' }
    const lines = Object.entries(fields)
      .map((field) => `${field.join(': ')}\r\n`)
      .join('')
    for (const status of [403, 502, 503])
      writeFileSync(join(directory, `${status}`), `HTTP/1.0 ${status} No\r\nConnection: close\r\n${lines}\r\nsorry`)
    const members = await Promise.all([1, 2, 3].map(() => startMember(t, application())))
    const broken = await startMember(t, ({ socket }) => socket.end('nonsense\r\n\r\n'))
    const file = (port) => `global
  maxconn 100
defaults
  mode http
frontend front
  bind 127.0.0.1:${port}
  errorfile 403 ${directory}/403
  errorfile 502 ${directory}/502
  http-request deny if { path /403 }
  use_backend broken if { path /502 }
  use_backend down if { path /503 }
  default_backend app
backend app
  balance roundrobin
  cookie ID prefix nocache httponly
${members.map((member, at) => `  server web${at} 127.0.0.1:${member} cookie S${at}`).join('\n')}
backend broken
  server a 127.0.0.1:${broken}
backend down
  errorfile 503 ${directory}/503
  server a 127.0.0.1:${broken} disabled
`
    const ports = [await freePort(), await freePort()]
    writeFileSync(join(directory, 'haproxy.cfg'), file(ports[0]))
    const haproxy = startProgram(t, 'haproxy', ['-db', '-f', join(directory, 'haproxy.cfg')])
    const files = { read: (path) => [{ path, text: readFileSync(path, 'utf8') }] }
    await runHaechi(t, transport, convert(file(ports[1]), 'haproxy', files).document)
    await haproxy.until('HAProxy listens', () => accepts(ports[0]))

    for (const issuer of ports) {
      for (const path of ['/plain', '/quoted', '/tilde', '/logout']) {
        const { headers } = await get(issuer, path)
        t.regex(headers.get('set-cookie'), /^ID=S\d~[^;]*; Path=\/; Secure; HttpOnly; SameSite=None$/)
        t.is(headers.get('cache-control'), null)
        const cookie = `a=1; ${headers.get('set-cookie').split(';')[0]}; b=~`
        for (const port of [...ports, ...ports, ...ports])
          t.is(await (await get(port, '/', { cookie })).text(), 'known')
      }
      t.is(await (await get(issuer, '/', { cookie: 'ID=gone~1; ID=S1~2' })).text(), 'unknown: ID=1; ID=2')
      for (const status of [403, 502, 503]) {
        const response = await get(issuer, `/${status}`)
        t.deepEqual([response.status, await response.text()], [status, 'sorry'])
        t.like(Object.fromEntries(response.headers), fields)
      }
    }
  },
)

testOnTransports(['nginx'], 'limit_rate slows plain, compressed and cached responses', async (t, transport) => {
  const body = randomBytes(1_500_000).toString('base64')
  const headers = { 'Content-Type': 'text/html', 'Cache-Control': 'max-age=600' }
  const member = await startMember(t, (_, response) => response.writeHead(200, headers).end(body))
  const pass = `proxy_pass http://127.0.0.1:${member}; proxy_max_temp_file_size 0;`
  const directives = `limit_rate 400k; limit_rate_after 200k; location / { ${pass} } location /gzip { gzip on; ${pass} }`
  const nginx = await startNginx(t, directives)
  const port = await freePort()
  const { document } = convert(`server { listen 127.0.0.1:${port}; ${directives} }`, 'nginx')
  const listeners = [{ ...document.listeners[0], cache: {}, http2: { cleartext: true } }]
  await runHaechi(t, transport, { ...document, listeners })
  const session = connect(`http://127.0.0.1:${port}`).on('error', () => undefined)
  t.teardown(() => session.destroy())

  const check = async (name, download) => {
    const startedMs = performance.now()
    t.true((await download()) === body, name)
    const ms = Math.round(performance.now() - startedMs)
    t.log(`${name}: ${ms} ms`)
    t.true(ms > 2000, name)
  }
  const both = (name, at) =>
    ['/', '/gzip'].map((path) => check(`${name} ${path}`, async () => (await get(at, path)).text()))
  const http2 = check('HTTP/2', () => text(session.request({ ':path': '/', authorization: 'uncached' })))
  await Promise.all([...both('nginx', nginx.port), ...both('miss', port), http2])
  await Promise.all(both('hit', port))
})

testOnTransports([], 'bug: a cookie from the 304 of a cache revalidation gets its prefix', async (t, transport) => {
  const member = await startMember(t, ({ headers }, response) => {
    if (headers['if-none-match'] !== undefined) response.writeHead(304, { ETag: '"a"', 'Set-Cookie': 'ID=1' }).end()
    else response.writeHead(200, { ETag: '"a"', 'Cache-Control': 'public, max-age=0' }).end('page')
  })
  const pool = { persistence: { type: 'prefix-cookie', cookieName: 'ID' } }
  const { port } = await proxyTo(t, transport, [member], { pool, listener: { cache: {} } })
  await (await get(port, '/')).text()
  const response = await get(port, '/')
  t.deepEqual([await response.text(), response.headers.get('set-cookie')], ['page', 'ID=m0~1'])
})
