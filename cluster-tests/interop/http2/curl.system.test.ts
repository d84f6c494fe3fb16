/** curl and h2load as HTTP/2 clients of Haechi, with HTTP/1.1 members. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { apacheNeeds, startApache } from '../apache.ts'
import { runHaechi, testOnTransports } from '../haechi.ts'
import { scratchDirectory } from '../programs.ts'
import { h2load, openSession } from './clients.ts'
import { report, sha256, startMember } from './member.ts'
import { h2c, https, startSites, writeCertificates } from './sites.ts'
import { freePort } from '../../../testing/ports.ts'

/** Runs curl in a directory that has `root.ca.pem`. */
function curlIn(cwd: string, env: NodeJS.ProcessEnv = {}): (...args: string[]) => Promise<string> {
  const always = ['--silent', '--show-error', '--max-time', '30', '--cacert', 'root.ca.pem']
  return async (...args) => (await promisify(execFile)('curl', [...always, ...args], { cwd, env })).stdout
}

testOnTransports(['curl'], 'curl: ALPN, prior knowledge, HEAD, and uploads with Expect', async (t, transport) => {
  const member = await startMember(t, (request, response) => {
    if (request.url === '/file') response.writeHead(200, { 'content-length': 5 }).end('hello')
    else report(request, response)
  })
  const members = [member.port]
  const sites = await startSites(t, transport, {
    secure: { members, listener: https },
    off: { members, listener: { ...https, http2: { enabled: false } } },
    clear: { members, listener: h2c },
    plain: { members, listener: {} },
  })
  const directory = writeCertificates(t)
  const curl = curlIn(directory)
  const get = (origin: string, ...args: string[]): Promise<string> =>
    curl('--write-out', ' %{http_version}', ...args, `${origin}/file`)

  t.is(await get(sites.secure), 'hello 2')
  t.is(await get(sites.secure, '--tls-max', '1.2'), 'hello 2')
  t.is(await get(sites.secure, '--http1.1'), 'hello 1.1')
  t.is(await get(sites.secure, '--no-alpn'), 'hello 1.1')
  t.is(await get(sites.off), 'hello 1.1')
  t.is(await get(sites.clear, '--http2-prior-knowledge'), 'hello 2')
  t.is(await get(sites.clear), 'hello 1.1')
  // RFC 9113 §3.1 deprecates `Upgrade: h2c`.
  t.is(await get(sites.clear, '--http2'), 'hello 1.1')
  await t.throwsAsync(get(sites.plain, '--http2-prior-knowledge'))

  const head = await curl('--head', `${sites.secure}/file`)
  t.regex(head, /^HTTP\/2 200/)
  t.regex(head, /^content-length: 5\r$/m)
  t.notRegex(head, /^(connection|keep-alive):/im)

  const upload = randomBytes(3_000_000)
  writeFileSync(join(directory, 'upload'), upload)
  // Without the interim response, curl would wait beyond its time limit.
  const expect = ['--header', 'Expect: 100-continue', '--expect100-timeout', '60', '--upload-file', 'upload']
  for (const target of [[`${sites.secure}/in`], ['--http2-prior-knowledge', `${sites.clear}/in`]]) {
    const [interim, final, body] = (await curl('--include', ...expect, ...target)).split('\r\n\r\n')
    t.regex(interim!, /^HTTP\/2 100/)
    t.regex(final!, /^HTTP\/2 200/)
    t.like(JSON.parse(body!), { version: '1.1', bytes: upload.length, sha256: sha256(upload) })
  }
})

testOnTransports(['curl'], 'curl sees a response that comes before the end of its upload', async (t, transport) => {
  const member = await startMember(t, (_request, response) => void response.writeHead(401).end('who?'))
  const members = [member.port]
  const sites = await startSites(t, transport, {
    limited: { members, listener: { ...https, maxRequestBodyBytes: 1000 } },
    guarded: { members, listener: https },
  })
  const directory = writeCertificates(t)
  const curl = curlIn(directory)
  for (const bytes of [2_000_000, 20_000_000]) {
    writeFileSync(join(directory, 'upload'), Buffer.alloc(bytes))
    const statusOf = (origin: string): Promise<string> =>
      curl('--upload-file', 'upload', '--output', '/dev/null', '--write-out', '%{http_code}', `${origin}/in`)
    t.deepEqual(await Promise.all([statusOf(sites.limited), statusOf(sites.guarded)]), ['413', '401'])
  }
})

testOnTransports(apacheNeeds, 'curl falls back to HTTP/1.1 to sign in by Negotiate or NTLM', async (t, transport) => {
  const directory = writeCertificates(t)
  const users = join(directory, 'users')
  writeFileSync(users, 'EXAMPLE:user1:test-password\n')
  const members = [await startApache(t, users), await startApache(t, users)]
  const { secure } = await startSites(t, transport, { secure: { members, listener: https } })
  const curl = curlIn(directory, { NTLM_USER_FILE: users })
  const each = ['--output', '/dev/null', `${secure}/page`]
  const twice = (format: string, ...args: string[]): Promise<string> =>
    curl('--http2', '--write-out', `${format};`, ...args, ...each, ...each)

  t.is(
    await twice('%{http_version} %{http_code} %header{x-user}', '--negotiate', '--user', ':'),
    '1.1 200 EXAMPLE\\user1;'.repeat(2),
  )
  t.is(await twice('%{http_version} %{http_code}'), '2 401;2 401;')
  // This Apache rejects curl's own NTLM messages even without a proxy, so only the fallback shows.
  t.is(await twice('%{http_version}', '--ntlm', '--user', 'EXAMPLE\\user1:test-password'), '1.1;1.1;')
})

testOnTransports(['curl'], 'curl gets its response from a Haechi that shuts down', async (t, transport) => {
  const member = await startMember(t, () => undefined)
  const directory = writeCertificates(t)
  const port = await freePort()
  const pools = [
    { name: 'web', members: [{ name: 'm0', address: '127.0.0.1', port: member.port }], healthCheck: { type: 'none' } },
  ]
  const listeners = [{ name: 'front', address: '127.0.0.1', port, pool: 'web', ...https }]
  const haechi = await runHaechi(t, transport, { pools, listeners }, ['--certificates', directory])
  const idle = openSession(t, `https://127.0.0.1:${port}`)
  await once(idle, 'remoteSettings')
  const output = curlIn(directory)('--write-out', ' %{http_version}', `https://127.0.0.1:${port}/`)
  const [, response] = await once(member.server, 'request')
  const stopped = haechi.stop()
  // By the time that this connection is closed, curl has had its GOAWAY too.
  await once(idle, 'close')
  response.end('late')
  t.is(await output, 'late 2')
  await stopped
})

testOnTransports(['h2load'], 'h2load: many streams, small windows, uploads, no HPACK table', async (t, transport) => {
  let uploaded = 0
  const member = await startMember(t, (request, response) => {
    request.on('data', (data: Buffer) => (uploaded += data.length))
    request.on('end', () => response.end(Buffer.alloc(Number(request.url?.slice(1)))))
  })
  const members = [member.port]
  const sites = await startSites(t, transport, {
    secure: { members, listener: https },
    clear: { members, listener: h2c },
  })
  const file = join(scratchDirectory(t), 'upload')
  writeFileSync(file, randomBytes(200_000))

  for (const [origin, protocol] of [
    [sites.secure, 'h2'],
    [sites.clear, 'h2c'],
  ] as const) {
    const run = async (count: number, bytes: number, ...args: string[]): Promise<void> => {
      const result = await h2load(`${origin}/${bytes}`, `-n${count}`, ...args)
      t.deepEqual(result, { protocol, ok: count, failed: 0, bodyBytes: count * bytes }, args.join(' '))
    }
    await run(1600, 100, '-c16', '-m8')
    await run(300, 100, '-c1', '-m100', '--header-table-size=0')
    await run(20, 300_000, '-c2', '-m5', '--window-bits=12', '--connection-window-bits=16')
    uploaded = 0
    await run(60, 10, '-c2', '-m15', '--data', file)
    t.is(uploaded, 60 * 200_000)
  }
})
