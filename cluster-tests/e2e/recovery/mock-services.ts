/** A program that stands in for servers on the TCP and UDP ports in its arguments. It prints `PORT SOURCE` for each contact. */
import { createSocket } from 'node:dgram'
import { createServer } from 'node:http'

for (const port of process.argv.slice(2).map(Number)) {
  createServer((request, response) => request.resume().on('end', () => response.end('{}')))
    .on('connection', ({ remoteAddress }) => console.log(`${port} ${remoteAddress}`))
    .listen(port, '0.0.0.0')
  createSocket('udp4', (_data, { address }) => console.log(`${port} ${address}`)).bind(port)
}
