/** Requests to one CA: its directory, nonces and signed POSTs (RFC 8555 §6). */
import { parseJson } from '../../../../base/json/parse.ts'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import { failure, failureOf, malformed, retryTime } from './failures.ts'
import { quoted, send, type HttpRequest, type HttpResponse } from './http.ts'
import { stringOf } from './json.ts'
import { signRequest, type Signer } from './jws.ts'
import { readDirectory, urlOf } from './resources.ts'
import type { ClientSettings, Directory, Result } from './types.ts'

const directoryLifetimeMs = 3_600_000
const maxNonceAttempts = 10

export class Transport {
  readonly #settings: ClientSettings
  #directory: { readonly value: Directory; readonly expiresMs: number } | undefined
  #nonce: string | undefined

  constructor(settings: ClientSettings) {
    this.#settings = settings
  }

  async directory(): Promise<Result<Directory>> {
    if (this.#directory !== undefined && performance.now() < this.#directory.expiresMs)
      return { ok: true, value: this.#directory.value }
    const response = await this.get(this.#settings.directoryUrl)
    if (!response.ok) return response.kind === 'notFound' ? { ...response, kind: 'rejected' } : response
    const read = readDirectory(parseJson(response.value.body))
    if (read.ok) this.#directory = { value: read.value, expiresMs: performance.now() + directoryLifetimeMs }
    return read
  }

  get(url: string): Promise<Result<HttpResponse>> {
    return this.#send(url, { method: 'GET' })
  }

  /** Without a payload it is a POST-as-GET. Only `badNonce` is retried: the CA has not acted on such a request. */
  async post(signer: Signer, url: string, payload?: object, accept = '*/*'): Promise<Result<HttpResponse>> {
    const directory = await this.directory()
    if (!directory.ok) return directory
    for (let attempt = 1; ; attempt++) {
      const nonce = await this.#takeNonce(directory.value)
      if (!nonce.ok) return nonce
      const body = JSON.stringify(await signRequest(signer, url, nonce.value, payload))
      const headers = { 'content-type': 'application/jose+json', accept }
      const response = await this.#send(url, { method: 'POST', headers, body })
      if (response.ok || response.type !== 'badNonce' || attempt >= maxNonceAttempts) return response
    }
  }

  /** The nonce of the last response, else a new one. Each is used once, also by concurrent requests. */
  async #takeNonce({ newNonce }: Directory): Promise<Result<string>> {
    let nonce = this.#nonce
    this.#nonce = undefined
    if (nonce === undefined) {
      const response = await this.#send(newNonce, { method: 'HEAD' })
      if (!response.ok) return response.kind === 'notFound' ? { ...response, kind: 'temporary' } : response
      nonce = nonceOf(response.value)
    }
    return nonce === undefined ? malformed('Replay-Nonce') : { ok: true, value: nonce }
  }

  async #send(url: string, request: Omit<HttpRequest, 'url'>): Promise<Result<HttpResponse>> {
    const result = await this.#exchange(url, request)
    if (this.#settings.signal?.aborted !== true) this.#settings.onResult?.(result)
    return result
  }

  async #exchange(url: string, request: Omit<HttpRequest, 'url'>): Promise<Result<HttpResponse>> {
    if (urlOf(url) === undefined) return failure('rejected', acmeProtocolMessages.notHttps({ url: quoted(url) }))
    const target = new URL(url)
    if (!this.#isListed(target)) return failure('rejected', acmeProtocolMessages.foreignUrl({ url: quoted(url) }))
    const response = await send({ ...request, url: target }, this.#settings)
    if (!response.ok) return { ...failure('temporary', response.reason), isCutOff: response.isCutOff }
    if (request.method === 'POST') this.#nonce = nonceOf(response)
    if (response.status < 200 || response.status > 299) return failureOf(response, Date.now())
    const retryAtEpochMs = retryTime(response.headers, Date.now())
    return { ok: true, value: response, ...(retryAtEpochMs === undefined ? {} : { retryAtEpochMs }) }
  }

  #isListed({ origin }: URL): boolean {
    const { newNonce, newAccount, newOrder, renewalInfo } = this.#directory?.value ?? {}
    return [this.#settings.directoryUrl, newNonce, newAccount, newOrder, renewalInfo].some(
      (url) => url !== undefined && URL.parse(url)?.origin === origin,
    )
  }
}

function nonceOf({ headers }: HttpResponse): string | undefined {
  return /^[\w-]+$/.exec(stringOf(headers['replay-nonce']))?.[0]
}
