/** Downloads one list through the outbound proxy. */
import { MessageError } from '../../../../messages/message.ts'
import { sendOutbound } from '../../../base/http-client/outbound.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { readBody } from '../../../base/http-client/send.ts'
import { listsMessages } from '../messages/en.ts'

const timeoutMs = 30_000
const maxRedirects = 3

export interface Download {
  readonly body: Buffer
  /** 0: the server gave no plausible time. */
  readonly modifiedEpochMs: number
}

interface Options {
  readonly maxBytes: number
  /** PEM of the CAs to trust in place of the system's. */
  readonly ca: string | undefined
  readonly signal: AbortSignal
}

export async function download(url: URL, options: Options, redirects = 0): Promise<Download> {
  const { maxBytes, ca, signal } = options
  const { status, headers, body } = await sendOutbound(url, {
    allowed: collectorRule,
    headers: { 'user-agent': 'haechi', 'accept-encoding': 'identity' },
    ...(ca !== undefined && { ca }),
    signal,
    timeoutMs,
    timeoutError: (ms) => new MessageError(listsMessages.timeout({ seconds: ms / 1000 })),
  })
  if (status === 200) {
    const modifiedEpochMs = Date.parse(headers['last-modified'] ?? '')
    return {
      body: await readBody(body, maxBytes, () => new MessageError(listsMessages.tooLarge({ max: maxBytes }))),
      modifiedEpochMs: modifiedEpochMs <= Date.now() ? modifiedEpochMs : 0,
    }
  }
  body.destroy()
  const next = status >= 301 && status <= 308 && headers.location ? URL.parse(headers.location, url.href) : null
  // An administrator chose this server, so a redirect may lead to no other, and never from https to http.
  const isSameServer = next?.origin === url.origin || next?.origin === `https://${url.hostname}`
  if (next === null || !isSameServer || redirects === maxRedirects)
    throw new MessageError(listsMessages.status({ status }))
  return download(next, options, redirects + 1)
}
