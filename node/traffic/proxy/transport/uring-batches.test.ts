/** The ring's batching of system calls and packets must not lose or mix bytes. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { freePort } from '../../../../testing/ports.ts'
import { skipIf } from '../testing/prerequisites.ts'
import { until } from '../testing/proxy.ts'
import { plain } from '../testing/transport-contract.ts'
import { noOwner } from './accepted.ts'
import type { Connection } from './transport.ts'
import { threadRing } from './uring/ring.ts'
import { createRingTransport } from './uring.ts'

let missing = ''
try {
  createRingTransport()
} catch (error) {
  missing = (error as Error).message
}
const onRing = skipIf(test.serial, missing)

/** Each client has sent its message, and its connection is paused. */
async function acceptPaused(
  t: ExecutionContext,
  messages: readonly string[],
): Promise<{ client: Socket; connection: Connection }[]> {
  const port = await freePort()
  let accepted: (connection: Connection) => void
  const acceptor = await plain.listen(createRingTransport(), port, (connection) => {
    connection.pause()
    accepted(connection)
  })
  t.teardown(() => acceptor.close())
  const pairs = []
  for (const message of messages) {
    const client = connect(port, '127.0.0.1').on('error', () => undefined)
    const connection = await new Promise<Connection>((resolve) => (accepted = resolve))
    await new Promise((resolve) => client.write(message, resolve))
    t.teardown(() => {
      client.destroy()
      connection.close()
    })
    pairs.push({ client, connection })
  }
  return pairs
}

onRing('each connection gets its own bytes when more are readable than the kernel has buffers', async (t) => {
  const messages = Array.from({ length: 100 }, (_, index) => `${index},`.repeat(index % 10 === 0 ? 12_000 : 10))
  const received = messages.map(() => '')
  for (const [index, { connection }] of (await acceptPaused(t, messages)).entries()) {
    connection.owner = {
      ...noOwner,
      received: (_own, bytes, start, end) => void (received[index] += bytes.toString('latin1', start, end)),
    }
    connection.resume()
  }
  await until('all has arrived', () => received.every((text, index) => text.length >= messages[index]!.length))
  t.deepEqual(received, messages)
})

onRing('the buffers of a burst are released when traffic is light again', async (t) => {
  const { native, received } = threadRing()
  // Released memory reads as zeros.
  const usedBuffers = (): number =>
    Array.from({ length: 1024 }, (_, index) => received[index * 65_536]).filter((byte) => byte !== 0).length
  const pairs = await acceptPaused(t, 'x'.repeat(100).split(''))
  for (const { connection } of pairs) connection.resume()
  await until('the burst is read', () => usedBuffers() > 64)
  const byte = Buffer.from('x')
  for (const { client, connection } of pairs.slice(0, 4)) {
    // It takes some 10,000 reads, for which the socket's stream is too slow.
    const { _handle: handle } = client as unknown as { readonly _handle: { readonly fd: number } }
    connection.owner = { ...noOwner, received: () => void native.write(handle.fd, byte, 0, 1) }
    client.setNoDelay().write(byte)
  }
  await t.notThrowsAsync(until('the buffers are released', () => usedBuffers() <= 40, 60_000))
})

onRing('the last response arrives when a connection is closed with unread input', async (t) => {
  const { client, connection } = (await acceptPaused(t, ['unread']))[0]!
  connection.write(Buffer.from('response'))
  connection.close()
  t.is(String(await once(client, 'data')), 'response')
})

onRing('a series of slow batches does not keep timers and other sockets of the thread waiting', async (t) => {
  const { native } = threadRing()
  const { client, connection } = (await acceptPaused(t, ['x']))[0]!
  const { _handle: handle } = client.setNoDelay() as unknown as { readonly _handle: { readonly fd: number } }
  let batches = 0
  const received = (): void => {
    if (++batches < 40) native.write(handle.fd, Buffer.from('x'), 0, 1)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5)
  }
  connection.owner = { ...noOwner, received }
  connection.resume()
  const perLoopIteration = []
  for (let before = 0; before < 40; before = batches) {
    await setImmediate()
    perLoopIteration.push(batches - before)
  }
  // One before the event loop polls, and one after.
  t.true(Math.max(...perLoopIteration) <= 2, String(perLoopIteration))
})

onRing('bug: a handshake that starts in the batch of its close leaves no TLS state in the slot', async (t) => {
  const [first, second] = (await acceptPaused(t, ['a', 'b'])).map(({ connection }) => connection)
  const { slot } = second
  const tls = { default: { context: createSecureContext() }, needsName: false, clientCertificate: 'none', alpn: [] }
  let failures = 0
  const closed = () => createRingTransport().secure(second, tls, undefined, { secured() {}, failed: () => failures++ })
  first.owner = { ...noOwner, closed }
  first.close()
  second.close()
  await until('both are released', () => first.slot < 0 && second.slot < 0)
  t.is(threadRing().native.facts(slot, ''), undefined)
  t.is(failures, 1)
})
