/** An open-loop HTTP/1.1 client: it sends each request at its scheduled time, however many are still unanswered. */
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Arrival } from './workload.ts'

export interface Outcome {
  readonly arrival: Arrival
  /** 0: no response, because the connection broke or the timeout passed. */
  readonly status: number
  /** From the scheduled time, so a client that falls behind hides no delay. */
  readonly latencyMs: number
}

export interface ClientOptions {
  readonly host: string
  readonly port: number
  readonly arrivals: readonly Arrival[]
  /** The start of the run, by `performance.now()`. */
  readonly startMs: number
  /** The client closes the connection of a request that takes longer. */
  readonly timeoutMs: number
  /** Further header lines of a request, each with its CRLF. */
  readonly headers?: (index: number) => string
}

interface Connection {
  readonly socket: Socket
  onEnd: ((status: number) => void) | undefined
}

/** Responses must have a Content-Length. @returns the outcomes in the order of `arrivals` */
export async function runOpenLoop(options: ClientOptions): Promise<Outcome[]> {
  const { host, port, arrivals, startMs, timeoutMs, headers } = options
  const idle: Connection[] = []
  const open = (): Connection => {
    const socket = connect({ host, port, noDelay: true })
    const connection: Connection = { socket, onEnd: undefined }
    let text = ''
    socket.on('error', () => socket.destroy())
    socket.on('close', () => connection.onEnd?.(0))
    socket.on('data', (bytes: Buffer) => {
      text += bytes.toString('latin1')
      const headEnd = text.indexOf('\r\n\r\n')
      if (headEnd < 0 || text.length < headEnd + 4 + Number(/content-length: *(\d+)/i.exec(text)?.[1] ?? 0)) return
      connection.onEnd?.(Number(text.slice(9, 12)))
      if (/connection: *close/i.test(text)) socket.destroy()
      else idle.push(connection)
      text = ''
    })
    return connection
  }
  const send = (arrival: Arrival, index: number): Promise<Outcome> =>
    new Promise((resolve) => {
      while (idle.at(-1)?.socket.writable === false) idle.pop()
      const connection = idle.pop() ?? open()
      const timer = setTimeout(() => connection.socket.destroy(), timeoutMs)
      connection.onEnd = (status) => {
        clearTimeout(timer)
        connection.onEnd = undefined
        resolve({ arrival, status, latencyMs: performance.now() - startMs - arrival.atMs })
      }
      connection.socket.write(
        `GET /${arrival.costMs.toFixed(1)} HTTP/1.1\r\nHost: bench\r\n${headers?.(index) ?? ''}\r\n`,
      )
    })
  const pending: Promise<Outcome>[] = []
  for (const [index, arrival] of arrivals.entries()) {
    const waitMs = startMs + arrival.atMs - performance.now()
    if (waitMs > 0) await sleep(Math.ceil(waitMs))
    pending.push(send(arrival, index))
  }
  const outcomes = await Promise.all(pending)
  for (const { socket } of idle) socket.destroy()
  return outcomes
}
