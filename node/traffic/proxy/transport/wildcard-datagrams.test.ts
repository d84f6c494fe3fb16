/** Wildcard sockets on loopback. cluster-tests/interop/udp-wildcard.system.test.ts has IPv6, VIPs and broadcasts. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import test from 'ava'
import { isOpen, until } from '../testing/proxy.ts'
import { bindWildcard } from './datagrams.ts'
import { freePort } from '../../../../testing/ports.ts'

const echo = `
const { parentPort, workerData: { url, port } } = require('node:worker_threads')
import(url).then(async ({ bindWildcard }) => {
  const socket = await bindWildcard('0.0.0.0', port, { received: (data, from) => socket.send(data, from), failed() {} })
  parentPort.postMessage('bound')
})`

test('replies come from the address that the client sent to, and a worker that is ended under load frees the port', async (t) => {
  const port = await freePort()
  const workerData = { url: new URL('./datagrams.ts', import.meta.url).href, port }
  for (let round = 0; round < 3; round++) {
    const worker = new Worker(echo, { eval: true, workerData })
    await once(worker, 'message')
    const client = createSocket('udp4')
    const sources = new Set<string>()
    client.on('message', (data, { address }) => {
      sources.add(`${data.toString()} from ${address}`)
      client.send(data, port, address)
    })
    for (let i = 0; i < 64; i++) client.send(String(i % 2), port, `127.0.0.5${i % 2}`)
    await until('both have replied', () => sources.size >= 2)
    await worker.terminate()
    client.close()
    t.deepEqual([...sources].toSorted(), ['0 from 127.0.0.50', '1 from 127.0.0.51'])
    // Without SO_REUSEPORT, this fails if the worker's descriptor is still open.
    const next = createSocket('udp4')
    await once(next.bind(port, '127.0.0.50'), 'listening')
    next.close()
  }
})

test('a port that is taken is refused with the name of the error, and closing frees a port at once', async (t) => {
  const owner = { received: () => undefined, failed: () => undefined }
  const taken = createSocket('udp4')
  await once(taken.bind(0, '127.0.0.1'), 'listening')
  const { port } = taken.address()
  await t.throwsAsync(bindWildcard('0.0.0.0', port, owner), { code: 'EADDRINUSE' })
  taken.close()
  const socket = await bindWildcard('0.0.0.0', port, owner)
  t.true(isOpen('udp', port))
  socket.close()
  t.false(isOpen('udp', port))
})
