/** A node's connection to one OpenID provider: it keeps the metadata current, and bounds the token exchanges. */
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Contact } from '../../../observe/dependencies/dependency.ts'
import { TokenContact } from '../../../observe/dependencies/token-contact.ts'
import type { Callback, Refresh } from '../filter/channel.ts'
import type { Access, OidcClient, Redeemed, Refreshed } from './client.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importClient = waitingDisk.lazy(() => import('./client.ts'))

/** Time between discoveries while the provider is reachable, and while it is not. */
const refreshMs = 300_000
const retryMs = 5000
/** Logins cause no discovery sooner than this after the last one. */
const minPauseMs = 1000

/** Concurrent token exchanges. Anybody can cause one with a made-up code, so one address cannot take them all. */
const maxExchanges = 64
const maxExchangesPerClient = 16
/** Concurrent refreshes and revocations. Only a session can cause one. */
const maxTokenRequests = 128
const tooManyTokenRequests = 'too many token requests are in progress'

export class Connection {
  readonly access: Access | string
  /** From the last successful discovery. */
  client: OidcClient | undefined
  /** Why the last discovery failed; empty if it did not. */
  failure = ''
  readonly #metadata: ContactRecord
  readonly #tokens: TokenContact
  readonly #onChange: () => void
  readonly #closed = new AbortController()
  /** The client address of each exchange in progress. */
  readonly #exchanges: string[] = []
  #tokenRequests = 0
  #discovery: Promise<void> | undefined
  #discoveredMs = -Infinity

  /**
   * @param access a text says why the provider cannot be used
   * @param onChange called after each discovery
   * @param before the connection under the previous settings, whose records continue
   */
  constructor(access: Access | string, onChange: () => void, before?: Connection) {
    this.access = access
    this.#onChange = onChange
    this.#metadata = before === undefined ? new ContactRecord() : before.#metadata
    this.#tokens = before === undefined ? new TokenContact() : before.#tokens
    this.#tokens.settingsChanged()
  }

  get contact(): Contact {
    return this.#tokens.withMetadata(this.#metadata)
  }

  get isUp(): boolean {
    return this.client !== undefined && this.failure === ''
  }

  /** Begins a discovery or a check of the token endpoint, if one is due. */
  poll(): void {
    if (performance.now() - this.#discoveredMs >= (this.isUp ? refreshMs : retryMs)) void this.discover()
    if (!this.isUp) return
    this.#tokens.checkIfDue(async () => {
      const check = await this.client!.check()
      if (!this.#closed.signal.aborted) this.#tokens.checked(check)
    })
  }

  /** Concurrent calls share one discovery. Never rejects. */
  async discover(): Promise<void> {
    if (performance.now() - this.#discoveredMs >= minPauseMs) this.#discovery ??= this.#readMetadata()
    await this.#discovery
  }

  /** Never rejects. @param wanted names of the claims that the settings use */
  async redeem(callback: Callback, wanted: readonly string[]): Promise<Redeemed> {
    const exchanges = this.#exchanges
    const ofClient = exchanges.filter((address) => address === callback.client).length
    if (exchanges.length >= maxExchanges || ofClient >= maxExchangesPerClient)
      return { result: 'unavailable', cause: 'too many token exchanges are in progress' }
    exchanges.push(callback.client)
    if (this.client === undefined) await this.discover()
    const redeemed = await this.client?.redeem(callback, wanted)
    exchanges.splice(exchanges.indexOf(callback.client), 1)
    if (redeemed !== undefined) this.#record(redeemed)
    return redeemed ?? { result: 'unavailable', cause: this.failure }
  }

  /** Never rejects. While the provider is known to be down, it fails at once. */
  async refresh(refresh: Refresh, wanted: readonly string[]): Promise<Refreshed> {
    if (this.client === undefined && this.failure === '') await this.discover()
    if (!this.isUp) return { result: 'unavailable', cause: this.failure }
    if (this.#tokenRequests >= maxTokenRequests) return { result: 'unavailable', cause: tooManyTokenRequests }
    this.#tokenRequests++
    const refreshed = await this.client!.refresh(refresh, wanted)
    this.#tokenRequests--
    this.#record(refreshed)
    return refreshed
  }

  /** Never rejects. @returns why it failed, if it did */
  async revoke(token: string): Promise<string | undefined> {
    if (this.client === undefined) await this.discover()
    if (this.client === undefined) return this.failure
    if (this.#tokenRequests >= maxTokenRequests) return tooManyTokenRequests
    this.#tokenRequests++
    return this.client.revoke(token).finally(() => this.#tokenRequests--)
  }

  close(): void {
    this.#closed.abort()
  }

  #record(outcome: Redeemed | Refreshed): void {
    if (this.#closed.signal.aborted) return
    if (outcome.result === 'allowed') this.#tokens.succeeded()
    else if (outcome.isClientRefused === true) this.#tokens.refused(outcome.cause)
    else if (outcome.result === 'unavailable') {
      this.#tokens.checkSoon()
      void this.discover()
    }
  }

  async #readMetadata(): Promise<void> {
    const { signal } = this.#closed
    const found = await discoverWith(this.access, signal).catch((error: unknown) => ({ cause: String(error) }))
    this.#discovery = undefined
    this.#discoveredMs = performance.now()
    this.failure = 'cause' in found ? found.cause : ''
    if (!('cause' in found)) this.client = found
    if (signal.aborted) return
    if ('cause' in found) this.#metadata.failed(Date.now(), found.cause)
    else this.#metadata.succeeded(Date.now())
    this.#onChange()
  }
}

async function discoverWith(access: Access | string, signal: AbortSignal): Promise<OidcClient | { cause: string }> {
  if (typeof access === 'string') return { cause: access }
  const { OidcClient } = await importClient()
  return OidcClient.discover(access, signal)
}
