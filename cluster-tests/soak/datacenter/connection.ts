/** One TLS connection of a visitor, with HTTP/1.1 or HTTP/2. It verifies the site's certificate. */
import { once } from 'node:events'
import { request, type IncomingHttpHeaders, type IncomingMessage } from 'node:http'
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2'
import type { Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { connect, type SecureContext, type TLSSocket } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import type { Site } from './sites.ts'

export interface Request {
  readonly method: 'GET' | 'POST'
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

export interface Response {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

/** Cheaper than `buffer` of `node:stream/consumers`, which copies through a Blob. */
async function readAll(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = []
  await finished(
    stream.on('data', (chunk: Buffer) => chunks.push(chunk)),
    { writable: false },
  )
  return Buffer.concat(chunks)
}

export class Connection {
  requests = 0
  readonly #host: string
  readonly #socket: TLSSocket
  readonly #session: ClientHttp2Session | undefined

  constructor({ host, address }: Site, secureContext: SecureContext, usesHttp2: boolean) {
    const ALPNProtocols = [usesHttp2 ? 'h2' : 'http/1.1']
    this.#host = host
    this.#socket = connect({ host: address, port: 443, servername: host, secureContext, ALPNProtocols })
    this.#socket.setNoDelay().on('error', () => undefined)
    if (usesHttp2)
      this.#session = connectHttp2(`https://${host}`, { createConnection: () => this.#socket }).on(
        'error',
        () => undefined,
      )
  }

  get isOpen(): boolean {
    return this.#session === undefined ? this.#socket.writable : !this.#session.closed && !this.#session.destroyed
  }

  get #phase(): string {
    if (this.#socket.connecting) return 'while connecting'
    return this.#socket.authorized ? `in request ${this.requests} of the connection` : 'in the TLS handshake'
  }

  close(error?: Error): void {
    ;(this.#session ?? this.#socket).destroy(error)
  }

  /** @throws Error if no whole response arrives within `timeoutMs`; the connection is closed then */
  async send(message: Request, timeoutMs: number): Promise<Response> {
    this.requests++
    const timer = setTimeout(() => this.close(new Error(`timeout ${this.#phase}`)), timeoutMs)
    try {
      const [status, headers, bytes] = await (this.#session ? this.#sendHttp2(message) : this.#sendHttp1(message))
      if (headers.connection === 'close') this.close()
      return { status, headers, body: (headers['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes).toString() }
    } catch (error) {
      this.close()
      throw error
    } finally {
      clearTimeout(timer)
    }
  }

  async #sendHttp1({ body, headers, ...line }: Request): Promise<[number, IncomingHttpHeaders, Buffer]> {
    const all = { ...headers, host: this.#host, connection: 'keep-alive' }
    const outgoing = request({ ...line, headers: all, createConnection: () => this.#socket })
    const [response] = (await once(outgoing.on('error', () => undefined).end(body), 'response')) as [IncomingMessage]
    return [response.statusCode!, response.headers, await readAll(response)]
  }

  async #sendHttp2({ method, path, headers, body }: Request): Promise<[number, IncomingHttpHeaders, Buffer]> {
    const length = body === '' ? {} : { 'content-length': Buffer.byteLength(body) }
    const stream = this.#session!.request({ ':method': method, ':path': path, ...headers, ...length })
    let head: IncomingHttpHeaders | undefined
    stream.once('response', (received) => (head = received))
    if (body !== '') stream.end(body)
    const bytes = await readAll(stream)
    if (head === undefined || stream.rstCode !== 0) throw new Error('the stream was reset')
    return [Number(head[':status']), head, bytes]
  }
}
