/** Each port of the range maps to the same server port, and open connections drain when the listener moves. */
import { connect, createServer, type Socket } from 'node:net'
import test from 'ava'
import { startExample, until } from './example.ts'

test('l4-port-range: each listener port reaches the same port of the member', async (t) => {
  for (const port of [7000, 7003, 7009]) {
    const server = createServer((socket) => {
      socket.on('error', () => undefined)
      socket.write(String(port))
      socket.on('data', (data) => (data.toString() === 'end' ? socket.end() : socket.write(data)))
    })
    await new Promise<void>((resolve) => server.listen(port, '127.15.0.31', resolve))
    t.teardown(() => server.close())
  }
  const example = await startExample(t, 'l4-port-range', {
    members: false,
    changes: { 'drainTimeout: 10m': 'drainTimeout: 3s' },
  })
  t.regex(example.log(), /listener media: tcp on 127\.15\.0\.1:7000-7009/)
  const transfer = (port: number): { socket: Socket; text: () => string } => {
    let text = ''
    const socket = connect(port, '127.15.0.1')
    t.teardown(() => socket.destroy())
    socket.on('data', (data) => (text += data.toString()))
    socket.on('error', () => undefined)
    return { socket, text: () => text }
  }
  for (const port of [7009, 7000, 7003]) {
    const { socket, text } = transfer(port)
    await until(`${port} answers`, () => text() === String(port))
    socket.end('end')
  }

  const { socket, text } = transfer(7003)
  await until('it is under way', () => text() === '7003')
  await example.change({ 'address: 127.15.0.1\n': 'address: 127.15.0.2\n' })
  const late = connect(7003, '127.15.0.1')
  t.is(
    await new Promise<string | undefined>((resolve) =>
      late
        .once('error', ({ code }: NodeJS.ErrnoException) => resolve(code))
        .once('connect', () => resolve('connected')),
    ),
    'ECONNREFUSED',
  )
  socket.write(' goes on')
  await until('it goes on', () => text() === '7003 goes on')
  await new Promise((resolve) => socket.once('close', resolve))
})
