/**
 * The agent's HTTP server, on two sockets. The `console` socket serves the machine's own screen and has more rights.
 * Bodies are JSON, and unknown fields are rejected. Every refusal has a cause and advice.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { coded } from '../../messages/message.ts'
import { printWarning } from '../../node/observe/node-log/journal.ts'
import { Refusal } from './refusal.ts'

export interface Answer {
  readonly status?: number
  /** JSON; left out: there is no body. */
  readonly body?: unknown
  readonly stream?: Readable
  readonly bytes?: number
  readonly headers?: Readonly<Record<string, string>>
}

/** The type and default of each body field. A field without a default is required. */
export type Fields = Readonly<
  Record<
    string,
    { readonly type: 'string' | 'boolean' | 'number'; readonly default?: string | boolean; readonly pattern?: RegExp }
  >
>

export interface Route {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly path: string
  /** Allowed only on the console socket. */
  readonly console?: true
  /** The allowed body fields. Omitted for a route without a body. */
  readonly fields?: Fields
  /** The body is left to `run`: a stream, or JSON of any form (`json`). */
  readonly raw?: 'stream' | 'json'
  run(request: {
    readonly body: Readonly<Record<string, unknown>>
    readonly stream: IncomingMessage
    readonly bytes: number
  }): Answer | Promise<Answer>
}

/** Settings may hold a whole configuration. */
const maxBodyBytes = 8 * 1024 * 1024

export function createAgentServer(routes: readonly Route[], isConsole: boolean, log: (text: string) => void): Server {
  const server = createServer(
    { requestTimeout: 0, headersTimeout: 10_000, keepAliveTimeout: 1000, maxHeaderSize: 8192 },
    (request, response) => {
      void answer(routes, isConsole, request)
        .catch((error: Error): Answer => {
          if (error instanceof Refusal) {
            return {
              status: error.status,
              body: { code: error.code, ...coded('message', error.coded), problems: error.problems },
            }
          }
          printWarning(`${request.method} ${request.url}: ${error.stack ?? error.message}`)
          return {
            status: 500,
            body: { code: 'failed', message: `The agent of this machine failed: ${error.message}` },
          }
        })
        .then(async (result) => {
          const { method, url } = request
          if (method !== 'GET' || (result.status ?? 200) >= 400)
            log(`${isConsole ? 'console' : 'node'}: ${method} ${url} ${result.status ?? 200}`)
          await send(request, response, result)
        })
        .catch((error: Error) => {
          printWarning(`a response was aborted: ${error.message}`)
          response.destroy()
        })
    },
  )
  server.maxConnections = 64
  return server
}

async function send(
  request: IncomingMessage,
  response: ServerResponse,
  { status = 200, body, stream, bytes, headers = {} }: Answer,
): Promise<void> {
  // A client that is still sending would miss the response after a close, so discard the rest of its request.
  if (!request.complete) request.resume()
  if (stream !== undefined) {
    response.writeHead(status, {
      'content-type': 'application/octet-stream',
      ...headers,
      ...(bytes === undefined ? {} : { 'content-length': bytes }),
    })
    return pipeline(stream, response)
  }
  const text = body === undefined ? '' : JSON.stringify(body)
  response.writeHead(body === undefined && status === 200 ? 204 : status, {
    ...headers,
    ...(text === '' ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) }),
  })
  response.end(text)
}

async function answer(routes: readonly Route[], isConsole: boolean, request: IncomingMessage): Promise<Answer> {
  const here = routes.filter(({ path, console: isFor }) => path === request.url && (isFor !== true || isConsole))
  if (here.length === 0) {
    const isForConsole = routes.some(({ path }) => path === request.url)
    throw new Refusal(
      'not-found',
      isForConsole
        ? 'This is done on the screen or the serial port of the machine only.'
        : `The agent has no ${request.url}.`,
    )
  }
  const route = here.find(({ method }) => method === request.method)
  if (route === undefined)
    throw new Refusal('invalid-request', `${request.url} takes ${here.map(({ method }) => method).join(' and ')}.`)
  if (route.raw === 'stream') {
    const bytes = Number(request.headers['content-length'])
    if (!Number.isSafeInteger(bytes) || bytes <= 0)
      throw new Refusal('invalid-request', 'A Content-Length header is required.')
    return route.run({ body: {}, stream: request, bytes })
  }
  const value = await readJson(request)
  if (route.raw === 'json')
    return route.run({ body: value as Readonly<Record<string, unknown>>, stream: request, bytes: 0 })
  return route.run({ body: checked(value ?? {}, route.fields ?? {}), stream: request, bytes: 0 })
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  const pieces: Buffer[] = []
  let length = 0
  for await (const piece of request as AsyncIterable<Buffer>) {
    length += piece.length
    if (length > maxBodyBytes) throw new Refusal('too-large', `A body has at most ${maxBodyBytes} bytes here.`)
    pieces.push(piece)
  }
  if (length === 0) return undefined
  try {
    return JSON.parse(Buffer.concat(pieces).toString('utf8')) as unknown
  } catch (error) {
    throw new Refusal('invalid-request', `The body is not valid JSON: ${(error as Error).message}`)
  }
}

function checked(value: unknown, fields: Fields): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new Refusal('invalid-request', 'The body must be a JSON object.')
  const unknown = Object.keys(value).find((name) => !Object.hasOwn(fields, name))
  if (unknown !== undefined)
    throw new Refusal('invalid-request', `The field ${unknown.slice(0, 64)} is not known here.`)
  return Object.fromEntries(
    Object.entries(fields).map(([name, { type, default: otherwise, pattern }]) => {
      const given = Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : otherwise
      if (typeof given !== type || (pattern !== undefined && given !== otherwise && !pattern.test(given as string)))
        throw new Refusal(
          'invalid-request',
          `The field ${name} must be a ${type}${pattern === undefined ? '' : ' of the right form'}.`,
        )
      return [name, given]
    }),
  )
}
