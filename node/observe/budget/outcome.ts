/** The result of one attempt to use an outside service. Pure. */

export type Outcome =
  /** `nextInMs` replaces the interval once, for data that says when it changes. */
  | { readonly result: 'ok'; readonly nextInMs?: number | undefined }
  | { readonly result: 'failed'; readonly retryAfterMs?: number | undefined }
  /** The service has checked Haechi's credential and refused it. */
  | { readonly result: 'refused' }

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>

export const maxRetryAfterMs: number = 24 * 3600_000

/** `Retry-After` (RFC 9110 §10.2.3), up to a day. A date counts from the response's `Date`, because clocks differ. */
export function retryAfterOf(headers: Headers, nowEpochMs: number): number | undefined {
  const value = String(headers['retry-after'] ?? '').trim()
  const sentEpochMs = httpDate(String(headers['date'] ?? '')) || nowEpochMs
  const waitMs = /^\d+$/.test(value) ? Number(value) * 1000 : httpDate(value) - sentEpochMs
  return Number.isNaN(waitMs) ? undefined : Math.min(Math.max(waitMs, 0), maxRetryAfterMs)
}

/** Only 401 refuses the credential: services also send 403 for a rate limit, or for one missing permission. */
export function outcomeOfResponse(status: number, headers: Headers, nowEpochMs: number): Outcome {
  if (status < 300 || status === 304) return { result: 'ok' }
  return status === 401 ? { result: 'refused' } : { result: 'failed', retryAfterMs: retryAfterOf(headers, nowEpochMs) }
}

/** NaN unless it is an HTTP date. All three forms start with the weekday, and asctime's is in GMT without saying so. */
function httpDate(text: string): number {
  if (!/^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/.test(text)) return NaN
  return Date.parse(text.endsWith('GMT') ? text : `${text} GMT`)
}
