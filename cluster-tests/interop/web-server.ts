/** A small HTTP member that responds with its own `address:port`. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { ExecutionContext } from 'ava'

export interface WebServer {
  /** Responses to `/hold`, which wait until the test ends them. */
  readonly held: readonly ServerResponse[]
  /** Whether `/health` responds with 200 instead of 503. */
  isHealthy: boolean
  /** Requests for `/health` so far. */
  checks: number
}

export async function startWebServer(t: ExecutionContext, address: string, port: number): Promise<WebServer> {
  const state = { held: [] as ServerResponse[], isHealthy: true, checks: 0 }
  const server = createServer((request, response) => {
    if (request.url === '/health') state.checks++
    if (request.url === '/hold') state.held.push(response)
    else response.writeHead(state.isHealthy ? 200 : 503).end(`${address}:${port}`)
    request.resume()
  }).listen(port, address)
  await once(server, 'listening')
  t.teardown(async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  })
  return state
}
