/** One HTTP/1.1 connection of a load generator, with or without TLS. */
import { connect, type Socket } from 'node:net'
import { serverName, TlsSession, type Hello } from './tls-session.ts'

export interface Target {
  readonly host: string
  readonly port: number
  readonly localAddress?: string
}

/** A status, the reason why none arrived, or `echo` for a WebSocket message that came back. */
export type Outcome = number | 'timeout' | 'closed' | 'echo'

/** @param headers lines that end with CRLF */
export function getRequest(path = '/', headers = ''): Buffer {
  return Buffer.from(`GET ${path} HTTP/1.1\r\nHost: ${serverName}\r\n${headers}\r\n`)
}

export const keepAliveRequest: Buffer = getRequest()
export const closingRequest: Buffer = getRequest('/', 'Connection: close\r\n')

const buffer = Buffer.allocUnsafe(65_536)

export class Client {
  readonly tls: TlsSession | undefined
  readonly #socket: Socket
  #text = ''
  #isUpgraded = false
  #settle: ((outcome: Outcome) => void) | undefined

  /** @param hello undefined for a connection without TLS */
  constructor(target: Target, hello?: Hello) {
    const callback = (length: number): boolean => {
      this.#receive(buffer.subarray(0, length))
      return true
    }
    const socket = (this.#socket = connect({ ...target, noDelay: true, onread: { buffer, callback } }))
    for (const event of ['end', 'error']) socket.on(event, () => this.close())
    this.tls = hello && new TlsSession(hello, (bytes) => socket.write(bytes))
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed
  }

  /** Sends one request at a time. The timeout includes connecting, and closes the connection. */
  send(request: Buffer, timeoutMs = 30_000): Promise<Outcome> {
    if (!this.isOpen) return Promise.resolve('closed')
    if (this.tls) this.tls.send(request)
    else this.#socket.write(request)
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.close('timeout'), timeoutMs)
      this.#settle = (outcome) => {
        clearTimeout(timer)
        this.#text = ''
        resolve(outcome)
      }
    })
  }

  close(outcome: Outcome = 'closed'): void {
    this.#socket.destroy()
    this.#settle?.(outcome)
  }

  #receive(chunk: Buffer): void {
    const text = (this.#text += this.tls?.receive(chunk) ?? chunk.toString('latin1'))
    if (this.#isUpgraded && text !== '') return this.#settle?.('echo')
    const headEnd = text.indexOf('\r\n\r\n')
    if (headEnd < 0 || text.length < headEnd + 4 + Number(/\ncontent-length: *(\d+)/i.exec(text)?.[1] ?? 0)) return
    const status = Number(text.slice(9, 12))
    this.#isUpgraded = status === 101
    this.#settle?.(status)
  }
}

/** Calls `task` `count` times, with so few calls at once that no server queues them. */
export async function repeat<T>(count: number, task: (index: number) => Promise<T>): Promise<T[]> {
  const results: T[] = []
  let next = 0
  const work = async (): Promise<void> => {
    while (next < count) results.push(await task(next++))
  }
  await Promise.all(Array.from({ length: 16 }, work))
  return results
}

/** Opens a connection and sends its first request. @throws Error unless the response has that status */
export async function establish(
  target: Target,
  hello: Hello,
  request = keepAliveRequest,
  status = 200,
): Promise<Client> {
  const client = new Client(target, hello)
  const outcome = await client.send(request)
  if (outcome !== status) throw new Error(`${target.host}:${target.port}: expected status ${status}, got ${outcome}`)
  return client
}
