/** A client for a machine's API. It does not verify the cluster's private certificate, since the lab is isolated. */
import { createReadStream, statSync } from 'node:fs'
import { request } from 'node:https'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { addressOf, ports, type HostName } from './plan.ts'

export interface Answer {
  readonly status: number
  readonly body: unknown
  readonly bytes: Buffer
}

/** The request headers of a signed-in user. */
export type Headers = Readonly<Record<string, string>>

export interface Asked {
  readonly method?: string
  readonly body?: unknown
  /** Sent as it is, instead of `body`. */
  readonly file?: string
  readonly headers?: Headers
  readonly timeoutMs?: number
  /** Aborts the request. A powered-off machine sends no reset. */
  readonly signal?: AbortSignal | undefined
}

const maxAnswerBytes = 64 * 1024 * 1024

/** One request below `/api/v1`. Returns any status. @throws Error if there is no response */
export function ask(
  host: HostName,
  path: string,
  { method = 'GET', body, file, headers = {}, timeoutMs = 30_000, signal }: Asked = {},
): Promise<Answer> {
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body))
  return new Promise((resolve, reject) => {
    const outgoing = request(
      {
        host: addressOf(host),
        port: ports.api,
        path: `/api/v1${path}`,
        method,
        agent: false,
        rejectUnauthorized: false,
        ...(signal === undefined ? {} : { signal }),
        headers: {
          Accept: 'application/json',
          ...headers,
          ...(payload === undefined
            ? {}
            : { 'Content-Type': 'application/json', 'Content-Length': String(payload.length) }),
          ...(file === undefined
            ? {}
            : { 'Content-Type': 'application/octet-stream', 'Content-Length': String(statSync(file).size) }),
        },
      },
      (incoming) => {
        const parts: Buffer[] = []
        let size = 0
        incoming.on('data', (part: Buffer) => {
          size += part.length
          if (size > maxAnswerBytes) outgoing.destroy(new Error(`${path}: the response is too long`))
          else parts.push(part)
        })
        incoming.on('error', reject)
        incoming.on('end', () => {
          clearTimeout(timer)
          const bytes = Buffer.concat(parts)
          const text = bytes.toString()
          const json = /json/.test(incoming.headers['content-type'] ?? '') && text !== ''
          resolve({ status: incoming.statusCode ?? 0, body: json ? JSON.parse(text) : text, bytes })
        })
      },
    )
    const timer = setTimeout(
      () => outgoing.destroy(new Error(`${method} ${path}: no answer in ${timeoutMs} ms`)),
      timeoutMs,
    )
    outgoing.on('error', (error) => {
      clearTimeout(timer)
      reject(error)
    })
    if (file === undefined) outgoing.end(payload)
    // The server may refuse the upload without reading all of it, so only its response matters.
    else createReadStream(file).pipe(outgoing)
  })
}

/** Signs in as `admin`; undefined when the password is another one. @throws Error when it cannot be tried. */
async function session(host: HostName, password: string): Promise<Headers | undefined> {
  const answer = await ask(host, '/session', { method: 'POST', body: { name: 'admin', password }, timeoutMs: 60_000 })
  const { token } = answer.body as { token?: string }
  if (answer.status === 401) return undefined
  if (answer.status !== 200 || token === undefined)
    throw new Error(`sign-in at ${host}: ${answer.status} ${JSON.stringify(answer.body)}`)
  return { Authorization: `Bearer ${token}` }
}

/**
 * Signs in as `admin` with the first password and changes it to `next`, unless that was done before. Gives the headers
 * for everything else.
 */
export async function signIn(host: HostName, first: string, next: string): Promise<Headers> {
  const headers = await session(host, first)
  if (headers !== undefined) {
    const changed = await ask(host, '/session/password', {
      method: 'POST',
      headers,
      body: { current: first, next },
      timeoutMs: 60_000,
    })
    if (changed.status >= 300)
      throw new Error(`new password at ${host}: ${changed.status} ${JSON.stringify(changed.body)}`)
  }
  const found = await session(host, next)
  if (found === undefined) throw new Error(`${host} accepts neither the initial password nor the changed one`)
  return found
}

/** The cluster status from a node. @throws Error if the request fails */
export async function overview(host: HostName, headers: Headers): Promise<ClusterOverview> {
  const answer = await ask(host, '/status', { headers })
  if (answer.status !== 200)
    throw new Error(`status of ${host}: ${answer.status} ${JSON.stringify(answer.body).slice(0, 300)}`)
  return answer.body as ClusterOverview
}
