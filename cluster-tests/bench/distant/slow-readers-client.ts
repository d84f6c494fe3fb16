/**
 * `slow-readers-client.ts HOST PORT COUNT`: HTTP/1.1 clients that each read 8 KiB of a download per second. Prints
 * `reading` once all have a response, and fails if one is cut.
 */
import { connect, type Socket } from 'node:net'

const [host, port, count] = [process.argv[2]!, Number(process.argv[3]), Number(process.argv[4])]
const buffer = Buffer.alloc(8192)
/** A busy member accepts slowly. So only this many requests wait at once, and reading begins after the last one. */
const openingAtOnce = 80
const sockets: Socket[] = []

/** Resolves at the first bytes of the response, with the socket paused. */
function open(): Promise<void> {
  return new Promise((resolve) => {
    let hasResponse = false
    const callback = (length: number): boolean => {
      if (hasResponse) setTimeout(() => socket.resume(), (1000 * length) / buffer.length)
      else if (buffer.toString('latin1', 9, 12) === '200') resolve()
      else throw new Error(buffer.toString('latin1', 0, length))
      hasResponse = true
      return false
    }
    const socket = connect({ host, port, onread: { buffer, callback } })
    socket.on('end', () => socket.destroy(new Error('a download was cut')))
    socket.write('GET /bytes/1000000000 HTTP/1.1\r\nHost: bench.example\r\n\r\n')
    sockets.push(socket)
  })
}

async function openInTurn(): Promise<void> {
  while (sockets.length < count) await open()
}

await Promise.all(Array.from({ length: openingAtOnce }, openInTurn))
for (const [index, socket] of sockets.entries()) setTimeout(() => socket.resume(), (1000 * index) / count)
console.log('reading')
