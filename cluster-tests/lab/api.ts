/** A client of a node's API over its unix socket: what stands in for the operator in labs and drills. */
import { request } from 'node:http'
import { staging } from './staging.ts'

export interface ApiAnswer<T = unknown> {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  /** Parsed when the response is JSON, else the text. */
  readonly body: T
}

export interface ApiRequestOptions {
  readonly headers?: Readonly<Record<string, string>>
  /** Default 10 s. */
  readonly timeoutMs?: number
}

/** Whether a node's API has started. It may still lack a quorum. @throws Error if there is no response */
export async function isApiReady(socketPath: string): Promise<boolean> {
  return (await apiRequest(socketPath, 'GET', '/status')).status === 200
}

/** More than this in one answer is refused. */
const maxAnswerBytes = 64 * 1024 * 1024

/**
 * One request over a Unix socket, on a new connection. `path` is below `/api/v1` unless it begins with `/api`. Returns
 * any status, and accepts hard effects as `staging` does.
 *
 * @throws Error if there is no response (no socket, refused, timed out).
 */
export function apiRequest<T = unknown>(
  socketPath: string,
  method: string,
  path: string,
  body?: unknown,
  options: ApiRequestOptions = {},
): Promise<ApiAnswer<T>> {
  return staging(path, (target) => requestOnce<T>(socketPath, method, target, body, options))
}

function requestOnce<T>(
  socketPath: string,
  method: string,
  path: string,
  body: unknown,
  options: ApiRequestOptions,
): Promise<ApiAnswer<T>> {
  const payload = body === undefined ? undefined : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body))
  const timeoutMs = options.timeoutMs ?? 10_000
  return new Promise((resolve, reject) => {
    const headers: Record<string, string> = { Accept: 'application/json', Host: 'localhost', ...options.headers }
    if (payload !== undefined) {
      headers['Content-Type'] ??= 'application/json'
      headers['Content-Length'] = String(payload.length)
    }
    const target = path.startsWith('/api') ? path : `/api/v1${path}`
    const fail = (error: Error): void => {
      clearTimeout(timer)
      error.message = `${method} ${target}: ${error.message}`
      reject(error)
    }
    // No connection pool: a pooled connection to a killed process would fail in the next run.
    const outgoing = request({ socketPath, method, path: target, headers, agent: false }, (incoming) => {
      const parts: Buffer[] = []
      let size = 0
      incoming.on('data', (part: Buffer) => {
        size += part.length
        if (size > maxAnswerBytes) outgoing.destroy(new Error(`answer exceeds ${maxAnswerBytes} bytes`))
        else parts.push(part)
      })
      incoming.on('error', fail)
      incoming.on('end', () => {
        clearTimeout(timer)
        const text = Buffer.concat(parts).toString('utf8')
        const json = /^application\/([a-z0-9.+-]*\+)?json/.test(incoming.headers['content-type'] ?? '')
        try {
          resolve({
            status: incoming.statusCode ?? 0,
            headers: incoming.headers,
            body: json && text !== '' ? JSON.parse(text) : text,
          })
        } catch {
          fail(new Error('the response is not valid JSON'))
        }
      })
    })
    const timer = setTimeout(() => outgoing.destroy(new Error(`no answer in ${timeoutMs} ms`)), timeoutMs)
    outgoing.on('error', fail)
    outgoing.end(payload)
  })
}
