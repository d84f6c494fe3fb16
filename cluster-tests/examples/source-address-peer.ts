/**
 * The peers of the SNAT lab. `member` responds with the source address that it sees. `tcp|udp HOST PORT…` opens one
 * connection or session per port, keeps them open, and prints how often each address was seen. `load HOST PORT…`
 * sends requests without retries until SIGTERM. It then completes one request per port that it began at its start.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'

const [role, host = '', ...ports] = process.argv.slice(2)
const plain = (address = ''): string => address.replace('::ffff:', '')

function serve(): void {
  for (const port of [8000, 8001, 8002, 8003]) {
    createServer((request, response) => {
      const { url, socket } = request
      if (url === '/upload') return void request.resume().on('end', () => response.end(plain(socket.remoteAddress)))
      response.write(plain(socket.remoteAddress))
      if (url !== '/hold') response.end()
    }).listen(port)
  }
  createHttp2Server(({ socket }, response) => response.end(plain(socket.remoteAddress))).listen(8004)
  const udp = createSocket('udp4')
  udp.on('message', (_data, { address, port }) => udp.send(address, port, address))
  udp.bind(8000, () => process.stdout.write('ready\n'))
}

async function addressSeen(port: number): Promise<string> {
  if (role === 'udp') {
    const socket = createSocket('udp4')
    socket.send('hello', port, host)
    return String((await once(socket, 'message'))[0])
  }
  return new Promise((resolve) => {
    get({ host, port, path: '/hold', agent: false }, (response) => {
      response.once('data', (data) => resolve(response.statusCode === 200 ? String(data) : 'failed'))
    }).on('error', () => resolve('failed'))
  })
}

/** Sends a request without its last byte. The result sends that, and resolves with the address or the failure. */
function begin(port: string, request = 'GET / HTTP/1.0\r\n\r\n'): () => Promise<string> {
  const socket = connect(Number(port), host)
  const response = text(socket).catch(String)
  socket.write(request.slice(0, -1))
  return async () => {
    socket.setTimeout(10_000, () => socket.destroy(new Error('timeout'))).write(request.slice(-1))
    return (await response).replace(/^HTTP\/1.1 200 .*\r\n\r\n/s, '')
  }
}

async function load(): Promise<void> {
  const late = ports.map((port) => begin(port))
  const upload = begin(ports[0]!, 'POST /upload HTTP/1.0\r\nContent-Length: 2\r\n\r\nab')
  const seen: Record<string, number> = {}
  await Promise.all(ports.map((port) => begin(port)()))
  const stopped = new AbortController()
  process.once('SIGTERM', () => stopped.abort())
  const loops = [...ports, ...ports].map(async (port) => {
    while (!stopped.signal.aborted) {
      const complete = begin(port)
      await delay(10)
      const address = await complete()
      seen[address] = (seen[address] ?? 0) + 1
    }
  })
  process.stdout.write('ready\n')
  await Promise.all(loops)
  process.stdout.write(
    JSON.stringify({ seen, late: await Promise.all(late.map((end) => end())), upload: await upload() }),
  )
}

if (role === 'member') serve()
else if (role === 'load') await load()
else {
  const counts: Record<string, number> = {}
  for (const port of ports) {
    const address = await addressSeen(Number(port))
    counts[address] = (counts[address] ?? 0) + 1
  }
  process.stdout.write(JSON.stringify(counts), () => process.exit(0))
}
