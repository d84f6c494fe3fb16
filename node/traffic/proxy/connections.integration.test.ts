/** Misbehaving clients on real sockets must neither crash the worker nor exhaust its memory. */
import { connect } from 'node:net'
import test from 'ava'
import { Backend, TestProxy, until } from './testing/proxy.ts'

for (const protocol of ['http', 'tcp']) {
  test(`bug: ${protocol}: the worker survives a client that resets before accept, when members get a PROXY header`, async (t) => {
    const backend = await Backend.answering('ok')
    const failures: string[] = []
    const proxy = await TestProxy.start(1, {
      log: (level, message) => void (level === 'error' && failures.push(message)),
    })
    try {
      await proxy.apply(proxy.document([backend.port], { pool: { sendProxyProtocol: 'v1' }, listener: { protocol } }))
      // Each reset races with the worker's accept, so try many times.
      for (let round = 0; round < 5; round++) {
        let open = 40
        for (let i = 0; i < 40; i++) {
          const socket = connect(proxy.port, '127.0.0.1', () => {
            socket.write('GET /lost HTTP/1.1\r\nHost: a\r\n\r\n')
            socket.resetAndDestroy()
          })
          socket.on('error', () => undefined)
          socket.on('close', () => open--)
        }
        await until('all have gone', () => open === 0)
      }
      const client = proxy.client()
      client.send('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
      await client.gets('ok')
      client.close()
      t.deepEqual(failures, [])
      // No PROXY header names the wrong client.
      for (const received of backend.received) t.regex(received, /^(PROXY TCP4 127\.0\.0\.1 [^]*)?$/)
    } finally {
      await proxy.stop()
      await backend.close()
    }
  })
}

test('a 1 GiB response to a client that does not read is paused at the member, and aborted when the client leaves', async (t) => {
  const length = 1024 ** 3
  const piece = Buffer.alloc(256 * 1024)
  let sent = 0
  const backend = await Backend.start((socket) => {
    const more = (): void => {
      while (!socket.destroyed && sent < length && socket.write(piece)) sent += piece.length
    }
    socket.on('drain', more)
    socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${length}\r\n\r\n`)
    more()
  })
  const proxy = await TestProxy.start()
  try {
    await proxy.apply(proxy.document([backend.port]))
    const before = process.memoryUsage().rss
    const socket = connect(proxy.port, '127.0.0.1')
    socket.pause()
    socket.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n')
    let last = -1
    await until('the member waits', async () => {
      const same = sent > 0 && last === sent
      last = sent
      await new Promise((resolve) => setTimeout(resolve, 200))
      return same
    })
    // Allows for the socket buffers between member, proxy and client.
    t.true(sent < 64 * 1024 ** 2, `${sent} bytes went on`)
    const grown = process.memoryUsage().rss - before
    t.true(grown < 64 * 1024 ** 2, `${grown} bytes more memory`)
    socket.destroy()
    await until('the member is let go', () => backend.sockets.size === 0)
  } finally {
    await proxy.stop()
    await backend.close()
  }
})
