/**
 * `slow-readers-client.ts HOST PORT COUNT`: HTTP/1.1 clients that each read 8 KiB of a download per second. Prints
 * `reading` once all have a response, and fails if one is cut.
 */
import { EventEmitter, once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

const [host, port, count] = [process.argv[2]!, Number(process.argv[3]), Number(process.argv[4])]
const buffer = Buffer.alloc(8192)
const responses = new EventEmitter()
let reading = 0

function read(): void {
  let hasResponse = false
  const callback = (length: number): boolean => {
    if (!hasResponse && buffer.toString('latin1', 9, 12) !== '200')
      throw new Error(buffer.toString('latin1', 0, length))
    if (!hasResponse && ++reading === count) console.log('reading')
    if (!hasResponse) responses.emit('response')
    hasResponse = true
    setTimeout(() => socket.resume(), (1000 * length) / buffer.length)
    return false
  }
  const socket = connect({ host, port, onread: { buffer, callback } })
  socket.on('end', () => socket.destroy(new Error('a download was cut')))
  socket.write('GET /bytes/1000000000 HTTP/1.1\r\nHost: bench.example\r\n\r\n')
}

for (let started = 1; started <= count; started++) {
  read()
  if (started % 10 === 0) await sleep(30)
  // A busy member accepts slowly, and a proxy's connect timeout must not end the run.
  if (started - reading >= 100) await once(responses, 'response')
}
