/** Haechi in front of a real nginx. */
import { readFileSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { proxyTo, testOnTransports } from './haechi.ts'
import { startNginx } from './nginx.ts'

/** One request on a connection of its own. The body is not decompressed. */
function send(url, options = {}, body = undefined) {
  return new Promise((resolve, reject) => {
    request(url, { agent: false, ...options }, (response) => {
      buffer(response).then(
        (bytes) => resolve({ status: response.statusCode, headers: response.headers, bytes }),
        reject,
      )
    })
      .on('error', reject)
      .end(body)
  })
}

testOnTransports(
  ['nginx'],
  'nginx compresses as it does without a proxy, and rewrites apply to its redirects',
  async (t, transport) => {
    const nginx = await startNginx(
      t,
      `root .; gzip on; default_type text/html;
    location /old { add_header Set-Cookie "id=1; Path=/"; return 302 /new; }
    location /echo { return 200 "$http_x_real_ip $http_x_forwarded_host"; }`,
    )
    writeFileSync(join(nginx.directory, 'page'), Array.from({ length: 5000 }, (_, n) => n).join('\n'))
    const { url, port } = await proxyTo(t, transport, [nginx.port], {
      listener: {
        headers: {
          setRequest: [
            { name: 'X-Real-IP', value: '$client_ip', variables: true },
            { name: 'X-Forwarded-Host', value: '$host:$port', variables: true },
          ],
        },
        rewriteResponse: {
          location: [{ from: `http://$host:${nginx.port}/`, to: '$scheme://$http_host/' }],
          cookieSecure: true,
        },
      },
    })
    const [direct, proxied] = await Promise.all(
      [`http://127.0.0.1:${nginx.port}`, url].map((base) =>
        send(`${base}/page`, { headers: { 'accept-encoding': 'gzip' } }),
      ),
    )
    t.is(proxied.headers['content-encoding'], 'gzip')
    t.deepEqual(proxied.bytes, direct.bytes)
    t.false('via' in proxied.headers)
    t.like((await send(`${url}/old`)).headers, { location: `${url}/new`, 'set-cookie': ['id=1; Path=/; Secure'] })
    t.is(String((await send(`${url}/echo`, { localAddress: '127.0.0.9' })).bytes), `127.0.0.9 127.0.0.1:${port}`)
  },
)

testOnTransports(['nginx'], 'graceful reloads of nginx lose no POST', async (t, transport) => {
  const nginx = await startNginx(t, 'return 200 $pid;')
  const { url } = await proxyTo(t, transport, [nginx.port])
  const master = Number(readFileSync(join(nginx.directory, 'nginx.pid'), 'utf8'))
  const workers = new Set()
  const statuses = new Set()
  const stop = new AbortController()
  const clients = Array.from({ length: 16 }, async () => {
    while (!stop.signal.aborted) {
      const { status, bytes } = await send(url, { method: 'POST' }, 'a=1')
      statuses.add(status)
      if (status === 200) workers.add(String(bytes))
    }
  })
  try {
    for (let reloads = 0; reloads < 15; reloads++) {
      await nginx.until('a new worker responds', () => workers.size > reloads)
      process.kill(master, 'SIGHUP')
    }
  } finally {
    stop.abort()
    await Promise.all(clients)
  }
  t.deepEqual([...statuses], [200])
})
