/** Each timeout takes effect, and oversized headers are refused. */
import { createServer } from 'node:http'
import { connect } from 'node:net'
import test from 'ava'
import { startExample } from './example.ts'

test('limits-time: slow clients, silent servers and idle connections time out, and large heads are refused', async (t) => {
  const server = createServer((request, response) => {
    request.resume()
    if (request.url === '/') response.end('fine')
  })
  server.on('upgrade', (_request, socket) => {
    socket.on('error', () => undefined)
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nhello')
  })
  await new Promise<void>((resolve) => server.listen(9001, '127.17.6.11', resolve))
  t.teardown(() => {
    server.closeAllConnections()
    server.close()
  })
  await startExample(t, 'limits-time', {
    members: false,
    changes: {
      'requestHeadTimeout: 10s': 'requestHeadTimeout: 1s',
      'clientIdleTimeout: 15s': 'clientIdleTimeout: 1s',
      'clientKeepAlive: 45s': 'clientKeepAlive: 1s',
      'serverIdleTimeout: 30s': 'serverIdleTimeout: 2s',
      'serverIdle: 3s': 'serverIdle: 1s',
      'tunnel: 4h': 'tunnel: 1s',
    },
  })
  /** Returns everything received until Haechi closes the connection. */
  const answer = (text: string): Promise<string> =>
    new Promise((resolve) => {
      let got = ''
      const socket = connect(8080, '127.17.6.1', () => socket.write(text))
      t.teardown(() => socket.destroy())
      socket.on('data', (data) => (got += data.toString()))
      socket.on('error', () => undefined)
      socket.once('close', () => resolve(got))
    })
  const head = (path: string, more = ''): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n${more}\r\n`
  const [slowHead, slowBody, search, silent, idle, tunnel, large, many] = await Promise.all([
    answer('GET / HTTP/1.1\r\n'),
    answer('POST /upload HTTP/1.1\r\nHost: a\r\nContent-Length: 10\r\n\r\nhalf'),
    answer(head('/search')),
    answer(head('/other')),
    answer(head('/')),
    answer(head('/live', 'Connection: Upgrade\r\nUpgrade: echo\r\n')),
    answer(head('/', `X-Large: ${'x'.repeat(17_000)}\r\n`)),
    answer(head('/', Array.from({ length: 70 }, (_, i) => `X-${i}: 1\r\n`).join(''))),
  ])
  t.regex(slowHead, /^HTTP\/1\.1 408 [^]*X-Haechi-Error: request-timeout/)
  t.regex(slowBody, /^HTTP\/1\.1 408 [^]*X-Haechi-Error: client-timeout/)
  for (const one of [search, silent]) t.regex(one, /^HTTP\/1\.1 504 [^]*X-Haechi-Error: member-timeout/)
  t.regex(idle, /^HTTP\/1\.1 200 [^]*fine$/)
  t.regex(tunnel, /^HTTP\/1\.1 101 [^]*hello$/)
  for (const one of [large, many]) t.regex(one, /^HTTP\/1\.1 431 [^]*X-Haechi-Error: head-too-large/)
})
