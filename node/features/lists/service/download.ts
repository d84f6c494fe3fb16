/** Downloads one list through the outbound proxy. */
import { causeOf, MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import { sendOutbound } from '../../../base/http-client/outbound.ts'
import { collectorRule } from '../../../base/http-client/responder-address.ts'
import { readBody } from '../../../base/http-client/send.ts'
import { retryAfterOf } from '../../../observe/budget/outcome.ts'
import { listsMessages } from '../messages/en.ts'

const timeoutMs = 30_000
const connectTimeoutMs = 20_000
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

export class DownloadFailure extends Error {
  readonly reason: Reason
  /** False only if the server has certainly not got the request. */
  readonly wasSent: boolean
  readonly retryAfterMs: number | undefined

  constructor(error: unknown, { wasSent, retryAfterMs }: Progress) {
    super('the download failed', { cause: error })
    this.reason = (error instanceof MessageError ? undefined : explainConnectionError(error)) ?? causeOf(error)
    this.wasSent = wasSent || !isConnectionError(error)
    this.retryAfterMs = retryAfterMs
  }
}

interface Progress {
  wasSent: boolean
  retryAfterMs?: number | undefined
}

/** Before a response, the errors with a message are those of the outbound proxy, the address rule and the time limits. */
const isConnectionError = (error: unknown): boolean =>
  error instanceof MessageError ||
  error instanceof AggregateError ||
  (error as NodeJS.ErrnoException).syscall === 'connect' ||
  explainConnectionError(error) !== undefined

/** @throws DownloadFailure */
export async function download(url: URL, options: Options): Promise<Download> {
  const progress: Progress = { wasSent: false }
  try {
    return await follow(url, options, progress, 0)
  } catch (error) {
    throw new DownloadFailure(error, progress)
  }
}

async function follow(url: URL, options: Options, progress: Progress, redirects: number): Promise<Download> {
  const { maxBytes, ca, signal } = options
  const { status, headers, body } = await sendOutbound(url, {
    allowed: collectorRule,
    headers: { 'user-agent': 'haechi', 'accept-encoding': 'identity' },
    ...(ca !== undefined && { ca }),
    signal,
    timeoutMs,
    connectTimeoutMs,
    timeoutError: (ms) => {
      progress.wasSent ||= ms === timeoutMs
      return new MessageError(listsMessages.timeout({ seconds: ms / 1000 }))
    },
  })
  progress.wasSent = true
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
  if (next === null || !isSameServer || redirects === maxRedirects) {
    progress.retryAfterMs = retryAfterOf(headers, Date.now())
    throw new MessageError(listsMessages.status({ status }))
  }
  return follow(next, options, progress, redirects + 1)
}
