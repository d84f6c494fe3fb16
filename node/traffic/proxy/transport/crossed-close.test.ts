/** What the kernel shows when a peer closes around a write. */
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import test from 'ava'
import { until } from '../../../../testing/until.ts'
import { isUnacknowledged, markOutput, NoMark, takeResetAfterFin } from './crossed-close.ts'
import { descriptorOf } from './endpoints.ts'

async function connectPair(t, path?: string) {
  const server = createServer({ allowHalfOpen: true }).listen(path ?? { port: 0, host: '127.0.0.1' })
  await once(server, 'listening')
  const target = path === undefined ? { port: server.address().port, host: '127.0.0.1' } : { path }
  const socket = connect({ ...target, allowHalfOpen: true }).on('error', () => undefined)
  const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
  t.teardown(() => (socket.destroy(), peer.destroy(), server.close()))
  const connection = { descriptor: descriptorOf(socket) }
  return { socket, peer, connection, mark: markOutput(connection) }
}

test('bytes that follow a close are never acknowledged, and cause a reset after the FIN', async (t) => {
  const { socket, peer, connection, mark } = await connectPair(t)
  peer.destroy()
  await once(socket.resume(), 'end')
  t.is(markOutput(connection), NoMark.closed)
  socket.write('pay')
  await until('the reset arrives', () => takeResetAfterFin(connection))
  t.true(isUnacknowledged(connection, mark))
})

test('a peer that reads and then closes has acknowledged the bytes', async (t) => {
  const { socket, peer, connection, mark } = await connectPair(t)
  socket.write('pay')
  await once(peer, 'data')
  peer.destroy()
  await once(socket.resume(), 'end')
  t.deepEqual([isUnacknowledged(connection, mark), takeResetAfterFin(connection)], [false, false])
})

test('a peer that half-closes can still read, and sends no reset', async (t) => {
  const { socket, peer, connection } = await connectPair(t)
  peer.end()
  await once(socket.resume(), 'end')
  socket.write('pay')
  await once(peer, 'data')
  t.false(takeResetAfterFin(connection))
})

test('a bare reset is no proof', async (t) => {
  const { peer, connection } = await connectPair(t)
  peer.resetAndDestroy()
  t.false(takeResetAfterFin(connection))
})

test('a Unix socket gives no proof, but shows a close that has arrived', async (t) => {
  const { socket, peer, connection, mark } = await connectPair(t, `\0haechi-test-${process.pid}`)
  t.false(isUnacknowledged(connection, mark))
  peer.destroy()
  await once(socket.resume(), 'end')
  t.is(markOutput(connection), NoMark.closed)
})
