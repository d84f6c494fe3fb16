/** A client keeps its server and its SNAT address across pools, protocols and workers. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { Server, Socket } from 'node:net'
import test from 'ava'
import { startText } from './example.ts'

const servers = ['127.16.62.11', '127.16.62.12', '127.16.62.13']
const sources = ['127.16.62.51', '127.16.62.52', '127.16.62.53']
const services = [
  { name: 'http1', protocol: 'http', pool: {} },
  { name: 'http2', protocol: 'http', pool: { protocol: 'http2' } },
  { name: 'tcp', protocol: 'tcp', pool: { sourceAddresses: sources.toReversed() } },
  { name: 'one-idle', protocol: 'http', pool: { maxIdleConnections: 1 } },
]
const document = {
  haechi: 1,
  pools: services.map(({ name, pool }, at) => ({
    name,
    balance: 'hash',
    hash: { memberKey: 'address' },
    healthCheck: { type: 'none' },
    sourceAddresses: sources,
    members: servers.map((address, index) => ({ name: `${name}-${index}`, address, port: 9001 + at })),
    ...pool,
  })),
  listeners: services.map(({ name, protocol }, at) => ({
    name,
    protocol,
    address: '127.16.62.1',
    port: 8080 + at,
    pool: name,
  })),
}

function respond({ socket }: { socket: Socket }, response: { end(text: string): unknown }): void {
  response.end(`${socket.remoteAddress} to ${socket.localAddress}`)
}

test('pools on different ports give a client one server and one SNAT address, and still reuse connections', async (t) => {
  const connections = services.map(() => 0)
  for (const [at, { name, members }] of document.pools.entries())
    for (const { address, port } of members) {
      const server: Server =
        name === 'http2' ? createHttp2Server(respond) : createServer({ keepAliveTimeout: 0 }, respond)
      server.on('connection', () => connections[at]!++)
      t.teardown(() => void server.close())
      await once(server.listen(port, address), 'listening')
    }
  const workers = 2
  const example = await startText(t, 'affinity', JSON.stringify(document), { members: false, workers })
  const paths = new Set<string>()
  for (let client = 100; client < 160; client++) {
    const from = `127.16.62.${client}`
    const responses = await Promise.all(services.map(({ name }) => example.request({ listener: name, from })))
    for (const response of responses) t.like(response, { status: 200, text: responses[0]!.text })
    paths.add(responses[0]!.text)
  }
  t.is(paths.size, sources.length * servers.length)
  for (const count of connections.slice(0, 2)) t.true(count <= workers * paths.size, `${count} connections`)
})
