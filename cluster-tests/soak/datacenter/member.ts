/** The members on one host: `node member.ts NAME`. Paths below /shared/ may be cached, and all others are personal. */
import { randomUUID } from 'node:crypto'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { contentOf } from './content.ts'
import { appCookie, memberPorts, userHeader } from './sites.ts'

function respond({ url = '', headers, socket }: IncomingMessage, upload: string, response: ServerResponse): void {
  // Only health checks ask for the front page.
  if (url === '/') return void response.end('ok')
  const isShared = url.startsWith('/shared/')
  response.setHeader('content-type', 'text/html')
  response.setHeader('cache-control', isShared ? 'public, max-age=20' : 'private')
  response.setHeader('x-member', `${process.argv[2]}-${socket.localPort}`)
  if (!isShared && headers.cookie?.includes(`${appCookie}=`) !== true)
    response.setHeader('set-cookie', `${appCookie}=${randomUUID()}; Path=/`)
  response.end(contentOf(String(headers['x-site']), url, isShared ? '' : String(headers[userHeader]), upload))
}

for (const port of memberPorts) {
  const server = createServer((request, response) => {
    let upload = ''
    request
      .on('data', (data: Buffer) => (upload += data.toString()))
      .on('end', () => respond(request, upload, response))
  })
  // Longer than the proxy keeps an idle connection.
  server.keepAliveTimeout = 120_000
  server.listen(port)
}
