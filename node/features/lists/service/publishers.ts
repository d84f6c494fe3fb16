/**
 * The leader's requests to the URLs of all sources. Each URL has one budget, whichever sources name it. Its last
 * response is kept until the next request is allowed, so that a second source or a corrected `select` needs none.
 */
import { MessageError } from '../../../../messages/message.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import { listsMessages } from '../messages/en.ts'
import type { ListSource } from '../schema.ts'
import { type Download, DownloadFailure } from './download.ts'

export const firstRetryMs = 5000
export const maxRetryMs = 300_000
/** Spamhaus blocks clients that download more often. */
const addressGapMs = 3_600_000
/** A CA may publish only when its list expires, so it has to be asked again soon. */
const revocationGapMs = 60_000
const maxKeptBytes = 64 * 1024 * 1024

export const intervalOf = (source: ListSource): number => durationMs(source.refreshInterval ?? '1h')

/** The least time between two requests that reach the server. A shorter `refreshInterval` overrides it. */
function gapMsOf(source: ListSource, graceMs: number): number {
  if (source.accessList !== undefined) return Math.min(intervalOf(source), addressGapMs)
  // Several requests must fit into the grace period of a CRL that is valid for only a few minutes.
  return Math.min(intervalOf(source), revocationGapMs, Math.max(firstRetryMs, graceMs / 4))
}

/** A source that names a CA gets no response that another CA has verified. */
const keyOf = ({ urls, serverAuthority = '' }: ListSource, at: number): string => `${urls[at]} ${serverAuthority}`

interface Response {
  readonly result: Promise<Download>
  /** Undefined while the request runs. */
  bytes?: number
}

export class Publishers {
  readonly #budgets: Budgets
  #budgetsByKey = new Map<string, Budget>()
  /** Oldest first. */
  readonly #responses = new Map<string, Response>()

  constructor(budgets: Budgets) {
    this.#budgets = budgets
  }

  /**
   * Forgets the responses of other URLs. A node that does not lead has no sources.
   * @param graceMsOf the shortest grace period of a source's CRLs
   */
  use(sources: readonly ListSource[], graceMsOf: (source: ListSource) => number): void {
    const gapOf = (source: ListSource): number => gapMsOf(source, graceMsOf(source))
    this.#budgetsByKey = new Map()
    // Of several sources for one URL, that with the shortest gap is last.
    for (const source of sources.toSorted((one, other) => gapOf(other) - gapOf(one)))
      for (const [at, url] of source.urls.entries()) {
        const intervalMs = gapOf(source)
        const budget = this.#budgets.of({
          service: URL.parse(url)?.href ?? url,
          task: source.serverAuthority,
          scope: 'cluster',
          intervalMs,
          minIntervalMs: Math.min(intervalMs, firstRetryMs),
          maxBackoffMs: Math.min(intervalMs, maxRetryMs),
        })
        this.#budgetsByKey.set(keyOf(source, at), budget)
      }
    this.removeOld()
  }

  removeOld(): void {
    let keptBytes = 0
    for (const [key, { bytes }] of [...this.#responses].reverse()) {
      const budget = this.#budgetsByKey.get(key)
      const isOld = bytes !== undefined && (budget?.waitMs === 0 || (keptBytes += bytes) > maxKeptBytes)
      if (budget === undefined || isOld) this.#responses.delete(key)
    }
  }

  /** What `get` would return: a new response, one that is kept, or nothing. */
  peek(source: ListSource, at: number): 'due' | Promise<Download> | undefined {
    const key = keyOf(source, at)
    const kept = this.#responses.get(key)
    const isRunning = kept !== undefined && kept.bytes === undefined
    return !isRunning && this.#budgetsByKey.get(key)?.waitMs === 0 ? 'due' : kept?.result
  }

  /** Calls `request` if the budget allows it. Otherwise the result is that of the last request, or `notAllowed`. */
  get(source: ListSource, at: number, request: () => Promise<Download>): Promise<Download> {
    const key = keyOf(source, at)
    const budget = this.#budgetsByKey.get(key)
    void budget?.runIfDue(async () => {
      // If this node ends during the request, the next leader must assume that the server has got it.
      budget.record({ result: 'ok' })
      const response: Response = { result: request() }
      this.#responses.delete(key)
      this.#responses.set(key, response)
      try {
        response.bytes = (await response.result).body.length
      } catch (error) {
        response.bytes = 0
        if (!(error instanceof DownloadFailure) || !error.wasSent) return { result: 'failed' }
        if (error.retryAfterMs !== undefined) budget.record({ result: 'failed', retryAfterMs: error.retryAfterMs })
      }
      // The publisher counts a request whatever its response.
      return { result: 'ok' }
    })
    return this.#responses.get(key)?.result ?? Promise.reject(this.notAllowed(source, at))
  }

  notAllowed(source: ListSource, at: number): MessageError {
    const waitMs = this.#budgetsByKey.get(keyOf(source, at))?.waitMs ?? 0
    return new MessageError(
      listsMessages.notAllowed({ time: new Date(Date.now() + waitMs).toISOString().replace(/\.\d+/, '') }),
    )
  }
}
