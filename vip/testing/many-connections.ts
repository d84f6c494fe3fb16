/**
 * Without arguments: an echo server. With addresses: a client with one connection to each, which prints for every input
 * line how many of them echo a byte.
 */
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

const port = 4000
const addresses = process.argv.slice(2)
const ignore = (): void => undefined

if (addresses.length === 0) {
  createServer((socket) => socket.on('error', ignore).pipe(socket)).listen({ port, backlog: 4096 }, () =>
    console.log('listening'),
  )
} else {
  const sockets: Socket[] = []
  for (const address of addresses) {
    sockets.push(connect(port, address).on('error', ignore))
    await once(sockets.at(-1)!, 'connect')
  }
  for await (const _ of createInterface(process.stdin)) {
    for (const socket of sockets) socket.write('x')
    const echoes = await Promise.allSettled(
      sockets.map((socket) => once(socket, 'data', { signal: AbortSignal.timeout(20_000) })),
    )
    console.log(String(echoes.filter(({ status }) => status === 'fulfilled').length))
  }
  for (const socket of sockets) socket.end()
}
