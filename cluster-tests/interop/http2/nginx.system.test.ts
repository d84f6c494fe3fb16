/** nginx as an HTTP/2 member. */
import { randomBytes } from 'node:crypto'
import { chmodSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { testOnTransports } from '../haechi.ts'
import { startNginx, type Nginx } from '../nginx.ts'
import { scratchDirectory } from '../programs.ts'
import { h2load, openSession, send } from './clients.ts'
import { sha256, startMember } from './member.ts'
import { h2c, memberTls, startSites, writeCertificates } from './sites.ts'

const http2 = { protocol: 'http2' }

testOnTransports(['nginx'], 'nginx gets HTTP/2 in cleartext, over TLS, and by ALPN', async (t, transport) => {
  const pem = join(writeCertificates(t), 'local.pem')
  const files = scratchDirectory(t)
  chmodSync(files, 0o777)
  const directives = `ssl_certificate ${pem}; ssl_certificate_key ${pem};
    root ${files}; dav_methods PUT; client_max_body_size 0;
    location /version { return 200 "$server_protocol $host $http_cookie"; }
    location /trailer { add_trailer x-sum 42; return 200 body; }`
  const [clear, secure, old] = await Promise.all([
    startNginx(t, directives, { listen: 'http2' }),
    startNginx(t, directives, { listen: 'ssl http2' }),
    startNginx(t, directives, { listen: 'ssl' }),
  ])
  const sites = await startSites(t, transport, {
    clear: { members: [clear.port], pool: http2, listener: h2c },
    secure: { members: [secure.port], pool: { ...http2, ...memberTls }, listener: h2c },
    mixed: { members: [secure.port, old.port], pool: { protocol: 'auto', ...memberTls }, listener: h2c },
  })

  for (const [name, origin] of Object.entries(sites)) {
    const session = openSession(t, origin)
    const headers = { ':path': '/version', ':authority': 'shop.test', cookie: ['a=1', 'b=2'] }
    const replies = await Promise.all(Array.from({ length: 20 }, () => send(session, headers)))
    const versions = name === 'mixed' ? ['1.1', '2.0'] : ['2.0', '2.0']
    t.deepEqual(
      replies.map(({ body }) => String(body)).sort(),
      versions.flatMap((version) => Array<string>(10).fill(`HTTP/${version} shop.test a=1; b=2`)),
      name,
    )

    // Each kind of client writes a file and the other reads it. Twice, to reach both members of the mixed pool.
    for (let round = 0; round < 2; round++) {
      const [one, two] = [randomBytes(2_000_000), randomBytes(2_000_000)]
      const [first, second] = [`/${name}-${round}-1`, `/${name}-${round}-2`]
      t.is((await send(session, { ':method': 'PUT', ':path': first }, one)).status, 201)
      t.is(sha256(await (await fetch(origin + first)).bytes()), sha256(one))
      t.is((await fetch(origin + second, { method: 'PUT', body: two })).status, 201)
      t.is(sha256((await send(session, { ':path': second })).body), sha256(two))
      t.is((await send(session, { ':path': '/trailer' })).fields['x-sum'], '42')
    }
  }
})

/** An HTTP/2 nginx that passes requests on, so that each one that it processes is counted once. */
async function startCountingNginx(t: ExecutionContext, directives: string): Promise<Nginx & { bodies: string[] }> {
  const bodies: string[] = []
  const { port } = await startMember(t, (request, response) => {
    let body = ''
    request.on('data', (data: Buffer) => (body += String(data)))
    request.on('end', () => {
      bodies.push(body)
      response.end('ok')
    })
  })
  const location = `location / { proxy_pass http://127.0.0.1:${port}; add_header x-pid $pid; }`
  return { ...(await startNginx(t, `${directives} ${location}`, { listen: 'http2' })), bodies }
}

testOnTransports(['nginx', 'h2load'], 'GOAWAY and a low stream limit lose and repeat no POST', async (t, transport) => {
  const members = {
    goaway: await startCountingNginx(t, 'keepalive_requests 20;'),
    narrow: await startCountingNginx(t, 'http2_max_concurrent_streams 2;'),
  }
  const sites = await startSites(t, transport, {
    goaway: { members: [members.goaway.port], pool: http2, listener: h2c },
    narrow: { members: [members.narrow.port], pool: http2, listener: h2c },
  })
  // More than the first window of a stream.
  const body = 'a'.repeat(100_000)
  const file = join(scratchDirectory(t), 'body')
  writeFileSync(file, body)
  for (const name of ['goaway', 'narrow'] as const) {
    for (const client of [
      ['-c4', '-m16'],
      ['--h1', '-c32'],
    ]) {
      t.like(
        await h2load(sites[name], '-n200', '--data', file, ...client),
        { ok: 200, failed: 0 },
        `${name} ${client[0]}`,
      )
      const bodies = members[name].bodies.splice(0)
      t.deepEqual([bodies.length, new Set(bodies)], [200, new Set([body])])
    }
  }
})

testOnTransports(['nginx'], 'graceful reloads of an HTTP/2 nginx lose and repeat no POST', async (t, transport) => {
  const nginx = await startCountingNginx(t, '')
  const { front } = await startSites(t, transport, { front: { members: [nginx.port], pool: http2, listener: h2c } })
  const master = Number(readFileSync(join(nginx.directory, 'nginx.pid'), 'utf8'))
  const session = openSession(t, front)
  const workers = new Set<unknown>()
  const statuses = new Set<number>()
  const sent: string[] = []
  const stop = new AbortController()
  const clients = Array.from({ length: 16 }, async () => {
    while (!stop.signal.aborted) {
      const body = `n=${sent.length}`
      sent.push(body)
      const { status, fields } = await send(session, { ':method': 'POST' }, Buffer.from(body))
      statuses.add(status)
      if (status === 200) workers.add(fields['x-pid'])
    }
  })
  try {
    for (let reloads = 0; reloads <= 6; reloads++) {
      await nginx.until('a new worker responds', () => workers.size > reloads)
      if (reloads < 6) process.kill(master, 'SIGHUP')
    }
  } finally {
    stop.abort()
    await Promise.all(clients)
  }
  t.deepEqual(statuses, new Set([200]))
  t.deepEqual(nginx.bodies.sort(), sent.sort())
})
