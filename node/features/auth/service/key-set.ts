/** The keys of one JWKS URL: fetched regularly and for unknown keys, and kept for a while if it is unreachable. */
import { causeOf, textOf } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { JwtProvider } from '../schema.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { sendRequest } from '../../../base/http-client/request.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import { type Outcome, retryAfterOf } from '../../../observe/budget/outcome.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { VerificationKey } from '../filter/channel.ts'
import { authMessages } from '../messages/en.ts'
import { readKeySet } from './keys.ts'

/** Between two fetches that clients cause, and after a first failure. */
export const refetchMs = 10_000
const maxBackoffMs = 60_000
const timeoutMs = 5000
const maxBytes = 256 * 1024

export interface KeySetOptions {
  readonly log: Log
  readonly budgets: Budgets
  /** Monotonic. */
  nowMs(): number
  /** PEM of a CA in the certificate store. */
  authority(name: string): string | undefined
  onChange(): void
}

export class KeySet {
  /** Its `jwksUrl` and `authority` never change. */
  provider: JwtProvider
  keys: readonly VerificationKey[] = []
  readonly fetches = { success: 0, failure: 0 }
  readonly contact = new ContactRecord()
  readonly #options: KeySetOptions
  readonly #abort = new AbortController()
  #text = ''
  #fault = ''
  #fetching: Promise<Outcome> | undefined
  #fetchedMs = -Infinity

  constructor(provider: JwtProvider, options: KeySetOptions) {
    this.provider = provider
    this.#options = options
  }

  /** Drops keys that are too old, and starts a fetch that is due. */
  async tick(): Promise<void> {
    const nowMs = this.#options.nowMs()
    const dueMs = this.#fetchedMs + durationMs(this.provider.jwksRefresh)
    if (this.#fault !== '' && this.keys.length > 0 && nowMs >= dueMs + durationMs(this.provider.jwksMaxStale)) {
      this.#options.log('error', `JWT provider ${this.provider.name}: the keys are too old, so tokens are refused`)
      this.#use('', [])
    }
    const budget = this.#budget('refresh', durationMs(this.provider.jwksRefresh), maxBackoffMs)
    await budget.runIfDue(() => this.#fetch(), this.#fault === '' && this.keys.length > 0 ? undefined : 'early')
  }

  /**
   * For a token with an unknown key. It does not back off, so that clients get in soon after a repair.
   * @returns how long further calls will not fetch, in milliseconds
   */
  async refetch(): Promise<number> {
    const budget = this.#budget('unknown key', refetchMs, refetchMs)
    // Without keys all clients are refused, which no `Retry-After` may prolong.
    const limit =
      this.keys.length > 0 ? budget : this.#budget('no key', refetchMs, refetchMs, 'JWKS for waiting clients')
    if (this.#fetching === undefined && limit.waitMs === 0) {
      const outcome = await this.#fetch()
      budget.record(outcome)
      if (limit !== budget) limit.record({ result: outcome.result })
    } else await this.#fetching
    return Math.min(refetchMs, limit.waitMs)
  }

  stop(): void {
    this.#abort.abort()
  }

  /** A change of the CA makes it due at once. */
  #budget(task: string, intervalMs: number, backoffMs: number, service = this.provider.jwksUrl!): Budget {
    const { name, jwksUrl } = this.provider
    return this.#options.budgets.of({
      service,
      task: JSON.stringify([task, name, jwksUrl, this.#ca()]),
      scope: 'node',
      intervalMs,
      minIntervalMs: Math.min(refetchMs, intervalMs),
      maxBackoffMs: backoffMs,
    })
  }

  #ca(): string | undefined {
    const { authority } = this.provider
    return authority === undefined ? undefined : this.#options.authority(authority)
  }

  #fetch(): Promise<Outcome> {
    return (this.#fetching ??= this.#download()
      .catch((error: unknown): Outcome => {
        this.#fail(causeOf(error))
        return { result: 'failed' }
      })
      .finally(() => (this.#fetching = undefined)))
  }

  async #download(): Promise<Outcome> {
    const { jwksUrl, authority } = this.provider
    const ca = this.#ca()
    if (authority !== undefined && ca === undefined) throw new Error(`there is no CA named ${authority}`)
    const { origin, pathname, search } = new URL(jwksUrl!)
    const headers = { accept: 'application/jwk-set+json, application/json' }
    const request = { path: pathname + search, headers, signal: this.#abort.signal, timeoutMs, maxBytes }
    const response = await sendRequest({ url: origin, ca, isOutbound: true }, request)
    const text = await response.text()
    if (response.status !== 200) {
      this.#fail(`the response has status ${response.status}`)
      return { result: 'failed', retryAfterMs: retryAfterOf(response.headers, Date.now()) }
    }
    this.#succeed(text)
    return { result: this.keys.length > 0 ? 'ok' : 'failed' }
  }

  #succeed(text: string): void {
    const { log, nowMs } = this.#options
    const { name } = this.provider
    if (text !== this.#text || text === '') {
      const causes: string[] = []
      this.#use(text, readKeySet(text, causes))
      const cause = causes.join('; ') || 'the key set is empty'
      if (this.keys.length === 0)
        log('error', `JWT provider ${name}: the key set has no usable signature key`, { cause })
    }
    if (this.#fault !== '') log('info', `JWT provider ${name}: the keys can be fetched again`)
    this.#fault = ''
    this.#fetchedMs = nowMs()
    this.fetches.success++
    if (this.keys.length > 0) this.contact.succeeded(Date.now())
    else this.contact.failed(Date.now(), authMessages.noUsableKey())
  }

  #fail(reason: Reason): void {
    if (this.#abort.signal.aborted) return
    this.contact.failed(Date.now(), reason)
    const cause = textOf(reason)
    if (cause !== this.#fault)
      this.#options.log('warn', `JWT provider ${this.provider.name}: the keys cannot be fetched`, { cause })
    this.#fault = cause
    this.fetches.failure++
  }

  #use(text: string, keys: readonly VerificationKey[]): void {
    this.#text = text
    this.keys = keys
    this.#options.onChange()
  }
}
