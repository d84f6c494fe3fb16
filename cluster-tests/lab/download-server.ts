/**
 * A member that serves one large file.
 *
 *   node download-server.ts FILE PORT
 *
 *   GET /file       the file
 *   GET /held       its first half, then a trickle until POST /release, then the rest
 *   other requests  `ok`
 */
import { readFileSync } from 'node:fs'
import { createServer, type ServerResponse } from 'node:http'

const file = readFileSync(process.argv[2]!)
const trickleBytes = 1000
const releases: (() => void)[] = []

function hold(response: ServerResponse): void {
  let sent = file.length >> 1
  response.writeHead(200, { 'Content-Length': file.length })
  response.write(file.subarray(0, sent))
  const timer = setInterval(() => response.write(file.subarray(sent, (sent += trickleBytes))), 20)
  response.on('close', () => clearInterval(timer))
  releases.push(() => {
    clearInterval(timer)
    response.end(file.subarray(sent))
  })
}

createServer(({ url }, response) => {
  if (url === '/held') return hold(response)
  if (url === '/release') for (const release of releases.splice(0)) release()
  response.end(url === '/file' ? file : 'ok')
}).listen(Number(process.argv[3]))
