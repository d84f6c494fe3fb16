/** POST /compare, over mutual TLS: a machine whose stream is refused sends its history, and learns whether it differs. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { request, type RequestOptions } from 'node:https'

export const comparisonPath = '/compare'

/** Enough for all checkpoints of a log. */
const maxBodyLength = 64 * 1024
const timeoutMs = 2500
const statusCodes = { same: 204, differs: 409 } as const

/** Whether the peer's history differs. Undefined if it gives no verdict. Never rejects. */
export function requestComparison(
  connection: RequestOptions,
  clusterId: string,
  report: unknown,
): Promise<boolean | undefined> {
  return new Promise((resolve) => {
    const options = { ...connection, method: 'POST', path: comparisonPath, signal: AbortSignal.timeout(timeoutMs) }
    const outgoing = request(options, (response) => {
      const { statusCode } = response.destroy()
      resolve(statusCode === statusCodes.differs ? true : statusCode === statusCodes.same ? false : undefined)
    })
    outgoing.on('error', () => resolve(undefined)).end(JSON.stringify({ clusterId, report }))
  })
}

/** Rejects if the body is too long or not JSON. Another generation gets no verdict: an operator has chosen already. */
export async function serveComparison(
  incoming: IncomingMessage,
  response: ServerResponse,
  ownClusterId: string,
  differs: (report: unknown) => boolean | undefined,
): Promise<void> {
  let text = ''
  for await (const part of incoming.setEncoding('utf8')) {
    text += part
    if (text.length > maxBodyLength) throw new Error('the request is too long')
  }
  const { clusterId, report } = JSON.parse(text) as Record<string, unknown>
  const verdict = clusterId === ownClusterId ? differs(report) : undefined
  response.writeHead(verdict === undefined ? 400 : statusCodes[verdict ? 'differs' : 'same']).end()
}
