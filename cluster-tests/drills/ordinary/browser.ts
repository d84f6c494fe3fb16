/** A visitor's browser: keep-alive, cookies, and Chromium's rule for retries. */
import { Agent, request } from 'node:http'
import { vip, type Site } from './sites.ts'

export interface Reply {
  /** 0: no complete response. */
  readonly status: number
  readonly server: string
}

/** A user gives up after this time. It exceeds every event, and TCP's back-off after it. */
export const patienceMs: number = 20_000
export const noReply: Reply = { status: 0, server: '' }

export class Browser {
  readonly #site: Site
  readonly #agent: Agent
  readonly #cookies = new Map<string, string>()

  constructor(site: Site, localAddress: string) {
    this.#site = site
    this.#agent = new Agent({ keepAlive: true, maxSockets: 6, localAddress })
  }

  /** Repeats a request, also a POST, only if a reused connection closes without any byte of a response. */
  async fetch(path: string, form?: string): Promise<Reply> {
    const signal = AbortSignal.timeout(patienceMs)
    for (;;) {
      const reply = await this.#attempt(path, form, signal)
      if (reply !== 'retry') return reply
    }
  }

  close(): void {
    this.#agent.destroy()
  }

  #attempt(path: string, form: string | undefined, signal: AbortSignal): Promise<Reply | 'retry'> {
    const { host, port } = this.#site
    const headers: Record<string, string> = { Host: host }
    if (this.#cookies.size > 0) headers['Cookie'] = [...this.#cookies.values()].join('; ')
    if (form !== undefined) headers['Content-Type'] = 'application/x-www-form-urlencoded'
    const method = form === undefined ? 'GET' : 'POST'
    return new Promise((resolve) => {
      const outgoing = request({ host: vip, port, path, method, headers, agent: this.#agent, signal }, (response) => {
        for (const line of response.headers['set-cookie'] ?? [])
          this.#cookies.set(line.split('=')[0]!, line.split(';')[0]!)
        const reply: Reply = { status: response.statusCode!, server: String(response.headers['x-server'] ?? '') }
        response.resume().on('close', () => resolve(response.complete ? reply : noReply))
      })
      let bytesBefore = 0
      outgoing.on('socket', (socket) => (bytesBefore = socket.bytesRead))
      outgoing.on('error', () => {
        const isStale = outgoing.reusedSocket && outgoing.socket?.bytesRead === bytesBefore && !signal.aborted
        resolve(isStale ? 'retry' : noReply)
      })
      outgoing.end(form)
    })
  }
}
