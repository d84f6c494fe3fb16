/**
 * A backend of the lab: a tiny HTTP server that responds with its own name, so that a client sees who served it.
 *
 *   node backend.ts --name NAME --listen ADDRESS:PORT
 *
 *   GET /            NAME and a line feed
 *   GET /health      200 `ok`, or 503 from POST /down until POST /up, which fails health checks;
 *                    either, at random, after POST /unsteady
 *   GET /drip?id=X   one `.` every 50 ms until POST /release?id=X, then `done` — a request that stays in flight
 *   GET /drips       ids of those requests, one a line
 *   GET /bytes?count=N  N bytes (at most a million)
 *   GET /slow?ms=N   responds after N milliseconds (at most 60 s)
 *   GET /wait?ms=N   the head of an event stream and one event, then nothing for N milliseconds (default: 10 minutes)
 *   POST, PUT        the body's length and NAME
 */
import { createServer, type ServerResponse } from 'node:http'
import { parseArgs } from 'node:util'

const { values } = parseArgs({ options: { name: { type: 'string' }, listen: { type: 'string' } } })
const name = values.name ?? 'backend'
const listen = values.listen ?? '127.0.0.1:0'
const colon = listen.lastIndexOf(':')

/** More unfinished `/drip` responds at once are refused. */
const maxDrips = 1000
const drips = new Map<string, { readonly response: ServerResponse; readonly timer: NodeJS.Timeout }>()
const healthyShares: Readonly<Record<string, number>> = { '/up': 1, '/unsteady': 0.5, '/down': 0 }
let healthyShare = 1

function text(response: ServerResponse, status: number, body: string): void {
  response.writeHead(status, {
    'Content-Type': 'text/plain',
    'Content-Length': Buffer.byteLength(body),
    'X-Backend': name,
  })
  response.end(body)
}

function drip(id: string, response: ServerResponse): void {
  if (drips.has(id) || drips.size >= maxDrips) return text(response, 409, 'in use\n')
  response.writeHead(200, { 'Content-Type': 'text/plain', 'X-Backend': name })
  response.write('.')
  const timer = setInterval(() => response.write('.'), 50)
  drips.set(id, { response, timer })
  response.on('close', () => {
    clearInterval(timer)
    drips.delete(id)
  })
}

const server = createServer((request, response) => {
  const url = new URL(request.url ?? '/', 'http://backend')
  if (request.method === 'POST' || request.method === 'PUT') {
    let length = 0
    request.on('data', (chunk: Buffer) => (length += chunk.length))
    request.on('end', () => {
      healthyShare = healthyShares[url.pathname] ?? healthyShare
      if (url.pathname === '/release') {
        const waiting = drips.get(url.searchParams.get('id') ?? '')
        if (waiting === undefined) return text(response, 404, 'none\n')
        clearInterval(waiting.timer)
        waiting.response.end('done')
      }
      text(response, 200, `${length} ${name}\n`)
    })
    return
  }
  if (url.pathname === '/health')
    return Math.random() < healthyShare ? text(response, 200, 'ok\n') : text(response, 503, 'down\n')
  if (url.pathname === '/bytes')
    return text(response, 200, ''.padEnd(Math.min(1e6, Number(url.searchParams.get('count'))), 'x'))
  if (url.pathname === '/drips') return text(response, 200, [...drips.keys()].map((id) => `${id}\n`).join(''))
  if (url.pathname === '/drip') return drip(url.searchParams.get('id') ?? '', response)
  if (url.pathname === '/wait') {
    response.writeHead(200, { 'Content-Type': 'text/event-stream' }).write(`retry: 100\ndata: ${name}\n\n`)
    const timer = setTimeout(() => response.destroy(), Number(url.searchParams.get('ms')) || 600_000)
    return void response.on('close', () => clearTimeout(timer))
  }
  if (url.pathname === '/slow') {
    const milliseconds = Math.min(60_000, Math.max(0, Number(url.searchParams.get('ms')) || 0))
    const timer = setTimeout(() => text(response, 200, `${name}\n`), milliseconds)
    response.on('close', () => clearTimeout(timer))
    return
  }
  text(response, 200, `${name}\n`)
})
// Longer than any proxy keeps an idle connection, so that the proxy is always the one that closes.
server.keepAliveTimeout = 120_000
server.listen(Number(listen.slice(colon + 1)), listen.slice(0, colon), () => {
  process.stdout.write(`${JSON.stringify({ listening: server.address() })}\n`)
})
for (const name of ['SIGTERM', 'SIGINT'] as const) process.on(name, () => process.exit(0))
