/** The kinds of work of the surge benchmark. Each costs the proxy milliseconds, and the client a fraction of that. */
import { connect, constants, type ClientHttp2Session } from 'node:http2'
import { createConnection } from 'node:net'
import { ports } from '../proxy/systems.ts'
import { subnet } from '../traffic/members.ts'
import { Client, closingRequest, getRequest, keepAliveRequest, type Outcome, type Target } from './client.ts'
import type { Setup } from './testbed.ts'
import { fullHello } from './tls-session.ts'

export interface SurgeCase {
  readonly name: string
  readonly text: string
  readonly setup: Setup
  /** Whether HAProxy gets the same load. */
  readonly hasPeer?: boolean
  /** @returns a function that makes the proxy do one unit of the work */
  caller(host: string, timeoutMs: number): () => Promise<Outcome>
}

let connectionCount = 0

/** The load comes from many addresses, so that the proxy cannot treat it as one client that takes too much. */
function targetOf(host: string, port: number): Target {
  return { host, port, localAddress: `${subnet}.${50 + (connectionCount++ % 200)}` }
}

/** Uses an idle connection if there is one, and otherwise opens another. */
function keepAliveCaller(request: Buffer): SurgeCase['caller'] {
  return (host, timeoutMs) => {
    const idle: Client[] = []
    return async () => {
      while (idle.at(-1)?.isOpen === false) idle.pop()
      const client = idle.pop() ?? new Client(targetOf(host, ports.http))
      const outcome = await client.send(request, timeoutMs)
      if (outcome === 200) idle.push(client)
      else client.close()
      return outcome
    }
  }
}

const http2Connections = 50

/** Uses its connections in turn, and cancels a stream at the timeout. */
function http2Caller(host: string, timeoutMs: number): () => Promise<Outcome> {
  const sessions: ClientHttp2Session[] = []
  const options = { createConnection: () => createConnection(targetOf(host, ports.http)) }
  let count = 0
  return () => {
    const index = count++ % http2Connections
    let session = sessions[index]
    if (session === undefined || session.closed || session.destroyed)
      session = sessions[index] = connect(`http://${host}`, options).on('error', () => undefined)
    return sendOnStream(session, timeoutMs)
  }
}

function sendOnStream(session: ClientHttp2Session, timeoutMs: number): Promise<Outcome> {
  return new Promise((resolve) => {
    const stream = session.request({ ':path': '/' }).resume()
    let outcome: Outcome = 'closed'
    const timer = setTimeout(() => {
      resolve('timeout')
      stream.close(constants.NGHTTP2_CANCEL)
    }, timeoutMs)
    stream.on('response', (headers) => (outcome = headers[':status']!))
    stream.on('error', () => (outcome = 'closed'))
    stream.on('close', () => {
      clearTimeout(timer)
      resolve(outcome)
    })
  })
}

const source = `export function onRequest(request: ProxyRequest): void {
  let sum = 0
  for (let i = 0; i < 30000; i++) sum ^= i
  request.headers.set('x-sum', String(sum))
}`
const query = Array.from({ length: 12 }, (_, index) => `item${index}=wooden+garden+chair`).join('&')

export const surgeCases: SurgeCase[] = [
  {
    name: 'handshakes',
    text: 'a full handshake with RSA 4096, and one request',
    setup: { rsaBits: 4096 },
    hasPeer: true,
    caller: (host, timeoutMs) => () => new Client(targetOf(host, ports.tls), fullHello).send(closingRequest, timeoutMs),
  },
  {
    name: 'requests',
    text: 'a request for which a script computes in the worker',
    setup: { plainListener: { scripts: ['costly'] }, document: { scripts: [{ name: 'costly', source }] } },
    caller: keepAliveCaller(keepAliveRequest),
  },
  {
    name: 'http2',
    text: 'an HTTP/2 request for which a script computes in the worker',
    setup: {
      plainListener: { scripts: ['costly'], http2: { cleartext: true } },
      document: { scripts: [{ name: 'costly', source }] },
    },
    caller: http2Caller,
  },
  {
    name: 'waf',
    text: 'a request with 12 arguments, inspected by one engine without the screen',
    setup: { plainListener: { waf: {} }, document: { wafEngine: { screen: false, processes: 1 } } },
    caller: keepAliveCaller(getRequest(`/search?${query}`, 'User-Agent: bench\r\nAccept: */*\r\n')),
  },
]
