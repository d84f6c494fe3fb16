/** The keys of one JWKS URL: fetched regularly and for unknown keys, and kept for a while if it is unreachable. */
import { causeOf, textOf } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { JwtProvider } from '../schema.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { sendRequest } from '../../../base/http-client/request.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { VerificationKey } from '../filter/channel.ts'
import { authMessages } from '../messages/en.ts'
import { readKeySet } from './keys.ts'

/** Between two fetches that clients cause, and after a failure. */
export const refetchMs = 10_000
const timeoutMs = 5000
const maxBytes = 256 * 1024

export interface KeySetOptions {
  readonly log: Log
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
  #fetching: Promise<void> | undefined
  #triedMs = -Infinity
  #fetchedMs = -Infinity
  #refetchedMs = -Infinity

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
    if (nowMs >= (this.#fault === '' && this.keys.length > 0 ? dueMs : this.#triedMs + refetchMs)) await this.#fetch()
  }

  /** The CAs have changed, which may end a failure. */
  retry(): void {
    this.#triedMs = -Infinity
  }

  /** For a token with an unknown key. @returns how long further calls will not fetch, in milliseconds */
  async refetch(): Promise<number> {
    if (this.#fetching === undefined && this.#options.nowMs() >= this.#refetchedMs + refetchMs) {
      this.#refetchedMs = this.#options.nowMs()
      await this.#fetch()
    } else await this.#fetching
    return Math.max(0, this.#refetchedMs + refetchMs - this.#options.nowMs())
  }

  stop(): void {
    this.#abort.abort()
  }

  #fetch(): Promise<void> {
    return (this.#fetching ??= this.#download()
      .then((text) => this.#succeed(text))
      .catch((error: unknown) => this.#fail(causeOf(error)))
      .finally(() => {
        this.#triedMs = this.#options.nowMs()
        this.#fetching = undefined
      }))
  }

  async #download(): Promise<string> {
    const { jwksUrl, authority } = this.provider
    const ca = authority === undefined ? undefined : this.#options.authority(authority)
    if (authority !== undefined && ca === undefined) throw new Error(`there is no CA named ${authority}`)
    const { origin, pathname, search } = new URL(jwksUrl!)
    const headers = { accept: 'application/jwk-set+json, application/json' }
    const request = { path: pathname + search, headers, signal: this.#abort.signal, timeoutMs, maxBytes }
    const response = await sendRequest({ url: origin, ca, isOutbound: true }, request)
    const text = await response.text()
    if (response.status !== 200) throw new Error(`the response has status ${response.status}`)
    return text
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
