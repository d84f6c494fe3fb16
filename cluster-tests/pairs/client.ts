/** The requests of the pair test. Users share their connections, as they do behind a trusted proxy. */
import { once } from 'node:events'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { connect, type ClientHttp2Session } from 'node:http2'
import { Agent, request } from 'node:https'
import type { Readable } from 'node:stream'
import { gunzipSync } from 'node:zlib'

/** The only host: where client certificates are asked for, an HTTP/2 connection serves no second one. */
export const host = 'www.pairs.test'

export const users = {
  alice: { network: '2001:db8:a', country: 'KR' },
  bobby: { network: '2001:db8:b', country: 'NO' },
} as const
export type User = keyof typeof users
export const userNames = Object.keys(users) as User[]

export interface Request {
  readonly version: 1 | 2
  readonly port: number
  readonly path: string
  /** A /48. The client's address is in its /64 of the number `subnet`; left out: in an unused one. */
  readonly network: string
  readonly subnet?: number
  readonly headers: Readonly<Record<string, string>>
  readonly certificate?: User | undefined
  /** With it, the method is POST. */
  readonly body?: string
}

export interface Response {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  /** The headers as `name=value`, and the decoded body. */
  readonly text: string
}

/** For each listener and certificate, so that requests reach both workers. */
const sessionCount = 3
const timeoutMs = 60_000

export class Client {
  readonly #tlsOf: (user: User | undefined) => object
  readonly #agents = new Map<User | undefined, Agent>()
  readonly #sessions = new Map<string, ClientHttp2Session>()
  #subnets = 0

  constructor(tlsOf: (user: User | undefined) => object) {
    this.#tlsOf = tlsOf
  }

  unusedSubnet(): number {
    return ++this.#subnets
  }

  send(sent: Request): Promise<Response> {
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error(`no response over HTTP/${sent.version}`)), timeoutMs)
      void this.#exchange(sent)
        .then(resolve, reject)
        .finally(() => clearTimeout(timer))
    })
  }

  async #exchange(sent: Request): Promise<Response> {
    const { port, path, network, subnet = this.unusedSubnet(), certificate, body } = sent
    const method = body === undefined ? 'GET' : 'POST'
    const headers = {
      'x-real-ip': `${network}:${subnet.toString(16)}::1`,
      ...(body !== undefined && { 'content-length': body.length, 'content-type': 'application/x-www-form-urlencoded' }),
      ...sent.headers,
    }
    if (sent.version === 1) {
      const agent =
        this.#agents.get(certificate) ?? new Agent({ keepAlive: true, maxSockets: 12, ...this.#tlsOf(certificate) })
      this.#agents.set(certificate, agent)
      const outgoing = request({ agent, host: '127.0.0.1', port, method, path, headers: { ...headers, host } })
      const [incoming] = (await once(outgoing.end(body), 'response')) as [IncomingMessage]
      return read(incoming.statusCode!, incoming.headers, incoming)
    }
    const key = `${port} ${certificate} ${subnet % sessionCount}`
    let session = this.#sessions.get(key)
    if (session === undefined || session.closed || session.destroyed)
      this.#sessions.set(key, (session = connect(`https://127.0.0.1:${port}`, this.#tlsOf(certificate))))
    const stream = session.request({ ':method': method, ':authority': host, ':path': path, ...headers })
    // Reading starts in the handler: a stream without a body may end before a promise is resolved.
    return new Promise((resolve, reject) => {
      stream.on('response', (received) => resolve(read(received[':status']!, received, stream)))
      stream.on('error', reject).end(body)
    })
  }

  close(): void {
    for (const open of [...this.#agents.values(), ...this.#sessions.values()]) open.destroy()
  }
}

async function read(status: number, headers: IncomingHttpHeaders, stream: Readable): Promise<Response> {
  const chunks: Buffer[] = []
  stream.on('data', (chunk: Buffer) => chunks.push(chunk))
  await once(stream, 'end')
  const body = headers['content-encoding'] === 'gzip' ? gunzipSync(Buffer.concat(chunks)) : Buffer.concat(chunks)
  const lines = Object.entries(headers).map(([name, value]) => `${name}=${String(value)}`)
  return { status, headers, text: [...lines, body.toString().trimEnd()].join('\n') }
}
