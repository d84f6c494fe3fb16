/** Clients that post a form, and tell when a browser would send it again. */
import { connect } from 'node:http2'
import { Agent, request } from 'node:https'

/** `repeat`: a failure after which a browser sends the request again. */
export type Outcome = number | 'repeat' | 'failed'

export interface Browser {
  post(path: string): Promise<Outcome>
  close(): void
}

/** Chromium repeats a refused stream twice. */
export const maxRepeats = 2

export function http1Browser(origin: string): Browser {
  const agent = new Agent({ keepAlive: true, rejectUnauthorized: false })
  return {
    post: (path) =>
      new Promise((resolve) => {
        const sent = request(origin + path, { method: 'POST', agent }, (response) =>
          response.resume().on('close', () => resolve(response.statusCode!)),
        )
        sent.on('error', () => resolve(sent.reusedSocket ? 'repeat' : 'failed')).end('a=b')
      }),
    close: () => agent.destroy(),
  }
}

export function http2Browser(origin: string): Browser {
  const session = connect(origin, { rejectUnauthorized: false })
  const refusedStream = 7
  return {
    post: (path) =>
      new Promise((resolve) => {
        const stream = session.request({ ':method': 'POST', ':path': path, 'content-length': 3 })
        stream.on('response', (headers) => resolve(headers[':status']!))
        stream.on('close', () => resolve(stream.rstCode === refusedStream ? 'repeat' : 'failed'))
        stream.on('error', () => undefined)
        stream.resume().end('a=b')
      }),
    close: () => session.destroy(),
  }
}
