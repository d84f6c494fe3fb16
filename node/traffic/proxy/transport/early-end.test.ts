/** A half-close directly after the handshake, as for a TLS-ALPN-01 challenge. */
import { once } from 'node:events'
import { createServer } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { pairs } from '../testing/tls.ts'
import { secureServer } from './tls.ts'

/** It has its keys just before it sends its Finished message. */
const client = `
  const { parentPort, workerData: { port, hasReplied } } = require('node:worker_threads')
  const socket = require('node:tls').connect({ host: '127.0.0.1', port, maxVersion: 'TLSv1.2', rejectUnauthorized: false })
  socket.on('keylog', () => setImmediate(() => (Atomics.store(hasReplied, 0, 1), Atomics.notify(hasReplied, 0))))
  socket.on('secureConnect', () => parentPort.postMessage('secured')).on('error', ({ code }) => parentPort.postMessage(code))`

test('bug: a half-close does not overtake the Finished message if the client replies within one turn', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const hasReplied = new Int32Array(new SharedArrayBuffer(4))
  const worker = new Worker(client, { eval: true, workerData: { port: server.address().port, hasReplied } })
  const [raw] = await once(server, 'connection')
  t.teardown(() => (raw.destroy(), server.close(), worker.terminate()))
  const [hello] = await once(raw, 'data')
  raw.pause()
  await nextTurn()
  const context = createSecureContext({ cert: pairs.one.chain, key: pairs.one.key })
  const tls = { default: { context }, needsName: false, clientCertificate: 'none', alpn: [] }
  secureServer(
    raw,
    tls,
    hello,
    { secured: (connection) => connection.end(), failed: (error) => t.fail(error) },
    undefined,
  )
  process.nextTick(() => Atomics.wait(hasReplied, 0, 0, 10_000))
  t.deepEqual(await once(worker, 'message'), ['secured'])
})
