/** A visitor's browser: cookies, a connection that it keeps, and Chromium's rules for retries. */
import { Agent, request, type IncomingHttpHeaders } from 'node:http'
import { connect as connectHttp2, constants, type ClientHttp2Session } from 'node:http2'
import { Agent as TlsAgent } from 'node:https'
import { connect as connectTls, type ConnectionOptions } from 'node:tls'
import { hasTls, vip, type Site } from './sites.ts'

export interface Reply {
  /** 0: no complete response. */
  readonly status: number
  readonly server: string
}

/** A user gives up after this time. It exceeds every event, and TCP's back-off after it. */
export const patienceMs: number = 20_000
export const noReply: Reply = { status: 0, server: '' }
/** Chromium repeats a refused HTTP/2 stream twice. */
const maxHttp2Attempts: number = 3

interface Request {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
  readonly signal: AbortSignal
}

export class Browser {
  readonly #site: Site
  readonly #usesHttp2: boolean
  readonly #options: ConnectionOptions & { readonly localAddress: string }
  readonly #agent: Agent
  readonly #cookies = new Map<string, string>()
  #session: ClientHttp2Session | undefined

  /** It uses HTTP/2 if it offers it, and the site has TLS. */
  constructor(site: Site, localAddress: string, offersHttp2: boolean) {
    this.#site = site
    this.#usesHttp2 = offersHttp2 && hasTls(site)
    // The lab's certificate is self-signed.
    this.#options = { localAddress, servername: site.host, rejectUnauthorized: false }
    this.#agent = new (hasTls(site) ? TlsAgent : Agent)({ ...this.#options, keepAlive: true, maxSockets: 6 })
  }

  /**
   * Repeats a request, also a POST, only if a reused connection closes without any byte of a response, or if its HTTP/2
   * stream is refused.
   */
  async fetch(path: string, form?: string): Promise<Reply> {
    const headers: Record<string, string> = {}
    if (this.#cookies.size > 0) headers['cookie'] = [...this.#cookies.values()].join('; ')
    if (form !== undefined) {
      headers['content-type'] = 'application/x-www-form-urlencoded'
      headers['content-length'] = String(form.length)
    }
    const method = form === undefined ? 'GET' : 'POST'
    const wanted: Request = { method, path, headers, body: form, signal: AbortSignal.timeout(patienceMs) }
    for (let attempt = 1; !wanted.signal.aborted && (!this.#usesHttp2 || attempt <= maxHttp2Attempts); attempt++) {
      const reply = await (this.#usesHttp2 ? this.#sendHttp2(wanted) : this.#sendHttp1(wanted))
      if (reply !== 'retry') return reply
    }
    return noReply
  }

  close(): void {
    this.#agent.destroy()
    this.#session?.destroy()
  }

  #readHead(status: number, headers: IncomingHttpHeaders): Reply {
    for (const line of headers['set-cookie'] ?? []) this.#cookies.set(line.split('=')[0]!, line.split(';')[0]!)
    return { status, server: String(headers['x-server'] ?? '') }
  }

  #sendHttp1({ body, headers, ...wanted }: Request): Promise<Reply | 'retry'> {
    const { host, port } = this.#site
    const protocol = hasTls(this.#site) ? 'https:' : 'http:'
    const options = { ...wanted, protocol, host: vip, port, headers: { host, ...headers }, agent: this.#agent }
    return new Promise((resolve) => {
      const outgoing = request(options, (response) => {
        const reply = this.#readHead(response.statusCode!, response.headers)
        response.resume().on('close', () => resolve(response.complete ? reply : noReply))
      })
      let bytesBefore = 0
      outgoing.on('socket', (socket) => (bytesBefore = socket.bytesRead))
      outgoing.on('error', () => {
        const isStale = outgoing.reusedSocket && outgoing.socket?.bytesRead === bytesBefore
        resolve(isStale ? 'retry' : noReply)
      })
      outgoing.end(body)
    })
  }

  #sendHttp2({ method, path, headers, body, signal }: Request): Promise<Reply | 'retry'> {
    const { host, port } = this.#site
    const isReused = this.#session !== undefined && !this.#session.closed && !this.#session.destroyed
    if (!isReused) {
      const createConnection = () => connectTls({ ...this.#options, host: vip, port, ALPNProtocols: ['h2'] })
      this.#session = connectHttp2(`https://${host}`, { createConnection }).on('error', () => {})
    }
    const session = this.#session!
    return new Promise((resolve) => {
      const stream = session.request({ ':method': method, ':path': path, ...headers }, { signal })
      let reply: Reply | undefined
      stream.on('response', (head) => (reply = this.#readHead(head[':status']!, head)))
      stream.on('error', () => {})
      stream.resume().on('close', () => {
        if (reply !== undefined) return resolve(stream.rstCode === constants.NGHTTP2_NO_ERROR ? reply : noReply)
        const isRefused = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM
        resolve(isRefused || (isReused && session.destroyed) ? 'retry' : noReply)
      })
      if (body !== undefined) stream.end(body)
    })
  }
}
