import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { makeCertificate } from '../../../traffic/certificates/testing/chain.ts'
import { sendViaProxy } from './via-proxy.ts'

/** A proxy that is also the destination. It has its own thread, so that it responds while the client is blocked. */
const proxyAndServer = `
  const { parentPort, workerData } = require('node:worker_threads')
  const secure = require('node:https').createServer(workerData, (request, response) => request.pipe(response))
  const proxy = require('node:http').createServer().on('connect', (_request, socket) => {
    socket.write('HTTP/1.1 200 OK\\r\\n\\r\\n', () => secure.emit('connection', socket))
  })
  proxy.listen(0, '127.0.0.1', () => parentPort.postMessage(proxy.address().port))`

test.serial('bug: a destination whose handshake arrives before the request has started is reached', async (t) => {
  const issuer = await makeCertificate('ca', { ca: true })
  const leaf = await makeCertificate('server', { issuer, names: ['server.test'] })
  const worker = new Worker(proxyAndServer, { eval: true, workerData: { cert: leaf.pem, key: leaf.keyPem } })
  t.teardown(() => worker.terminate())
  const [port] = await once(worker, 'message')
  const block = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
  subscribe('http.client.request.created', block)
  t.teardown(() => void unsubscribe('http.client.request.created', block))
  const proxy = { url: new URL(`http://127.0.0.1:${port}`), headers: {}, allowUnresolved: true, onAccepted: () => {} }
  const body = 'x'.repeat(20_000)
  const send = (ca: string) =>
    sendViaProxy(proxy, new URL('https://server.test/'), { allowed: 'any', method: 'POST', body, ca })
  t.is(await text((await send(issuer.pem)).body), body)
  const other = await makeCertificate('other', { ca: true })
  await t.throwsAsync(send(other.pem), { message: /unable to verify/ })
})
