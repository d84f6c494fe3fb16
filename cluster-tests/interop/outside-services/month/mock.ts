/** What the mock servers share: the count of their requests, and the form of their settings. */
import { once } from 'node:events'
import { createServer as createHttp, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttps } from 'node:https'
import type { AddressInfo, Server, Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { Keys } from '../../../../node/operations/alarms/testing/receivers.ts'
import type { Owner } from '../../programs.ts'
import type { Node } from './cluster.ts'

export const minuteMs = 60_000
export const hourMs = 60 * minuteMs
export const dayMs = 24 * hourMs

/** The requests that one service has received, by their times. */
export class Requests {
  readonly all: number[] = []
  readonly refused: number[] = []
  isCredentialWrong = false

  /** @returns whether the service accepts the request */
  count(hasCredential = true): boolean {
    const isRefused = hasCredential && this.isCredentialWrong
    this.all.push(Date.now())
    if (isRefused) this.refused.push(Date.now())
    return !isRefused
  }
}

export interface Setting extends Owner {
  readonly requests: Requests
  /** For TLS servers. The authority `mocks` has their CA. */
  readonly keys: Keys
}

export interface Started {
  /** Merged into the document. */
  readonly settings?: object
  /** Routes of the first listener. */
  readonly routes?: readonly object[]
  /** Entries of the certificate store, by name. */
  readonly certificates?: Readonly<Record<string, object>>
  /** Runs once the document is applied. */
  readonly prepare?: (node: Node) => Promise<unknown>
  /** What a user does, such as a login. @returns whether it has worked */
  readonly use?: (node: Node) => Promise<boolean>
  /** Makes Haechi need a credential that it uses less than once a day. */
  readonly needCredential?: (node: Node) => Promise<unknown>
  /** Shortens the steps around the times at which the service does something on its own schedule. */
  readonly maxStepMs?: () => number
}

export interface Mock {
  readonly name: string
  /** Matches the code, object and cause of the finding for a wrong credential. Undefined: it has no credential. */
  readonly finding?: RegExp
  /** The most requests that it may get on one day. */
  readonly maxPerDay: number
  /** The most refusals in 4 hours, if not 3. */
  readonly maxRefusals?: number
  /** Only the registration needs it, so it must be wrong from the start. */
  readonly isCredentialUsedOnce?: true
  start(setting: Setting): Promise<Started>
}

export async function listen(owner: Owner, server: Server, host = '127.0.0.1'): Promise<number> {
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket))
  })
  await once(server.listen(0, host), 'listening')
  owner.teardown(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  return (server.address() as AddressInfo).port
}

type Serve = (url: URL, body: Buffer, response: ServerResponse, request: IncomingMessage) => unknown

/** @returns the server's origin */
export async function serveHttp(owner: Owner, serve: Serve, host = '127.0.0.1', keys?: Keys): Promise<string> {
  // The server's own timeouts would follow the real clock.
  const options = { keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 }
  const server = keys === undefined ? createHttp(options) : createHttps({ ...options, ...keys })
  const origin = `${keys === undefined ? 'http' : 'https'}://${host}:${await listen(owner, server, host)}`
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const body = request.method === 'GET' ? Buffer.alloc(0) : await buffer(request)
    await serve(new URL(request.url!, origin), body, response, request)
  }
  // A mock that throws ends the test with an unhandled rejection.
  server.on('request', (request: IncomingMessage, response: ServerResponse) => void respond(request, response))
  return origin
}

export function sendJson(response: ServerResponse, status: number, body: unknown, headers: object = {}): void {
  response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body))
}

/** An API request that must succeed. */
export async function change(node: Node, method: 'PUT' | 'POST', path: string, body?: object): Promise<void> {
  const { etag } = method === 'PUT' ? (await node.call('GET', path)).headers : { etag: undefined }
  const response = await node.call(method, path, body, etag === undefined ? {} : { 'if-match': String(etag) })
  if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${response.body}`)
}
