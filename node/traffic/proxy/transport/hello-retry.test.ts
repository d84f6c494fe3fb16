import { once } from 'node:events'
import { createServer } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { pairs } from '../testing/tls.ts'
import { secureServer } from './tls.ts'

/** Its first key share is for a group that the server lacks. */
const client = `
  const { parentPort, workerData: port } = require('node:worker_threads')
  const options = { host: '127.0.0.1', port, ecdhCurve: 'X448:X25519', requestOCSP: true, rejectUnauthorized: false }
  require('node:tls').connect(options)
    .on('OCSPResponse', (response) => parentPort.postMessage(response?.toString('hex')))
    .on('error', ({ code }) => parentPort.postMessage(code))`

/** The shortest OCSP response, with the status `tryLater`. */
const response = '30030a0103'

test('a client that responds to a HelloRetryRequest within one turn gets the OCSP response', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const worker = new Worker(client, { eval: true, workerData: server.address().port })
  const [raw] = await once(server, 'connection')
  t.teardown(() => (raw.destroy(), server.close(), worker.terminate()))
  const [hello] = await once(raw, 'data')
  raw.pause()
  await nextTurn()
  const context = createSecureContext({ cert: pairs.one.chain, key: pairs.one.key, ecdhCurve: 'X25519' })
  const ocspResponse = Buffer.from(response, 'hex')
  const tls = { default: { context, ocspResponse }, needsName: false, clientCertificate: 'none', alpn: [] }
  secureServer(raw, tls, hello, { secured() {}, failed() {} }, undefined)
  // Like a busy worker, so that the second ClientHello is there at the next poll.
  process.nextTick(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100))
  t.deepEqual(await once(worker, 'message'), [response])
})
