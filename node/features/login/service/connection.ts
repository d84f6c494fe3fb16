/** A node's connection to one OpenID provider: it keeps the metadata current, and bounds the token exchanges. */
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import type { Outcome } from '../../../observe/budget/outcome.ts'
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Contact } from '../../../observe/dependencies/dependency.ts'
import { metadataBudget } from '../../../observe/dependencies/metadata-budget.ts'
import { TokenContact } from '../../../observe/dependencies/token-contact.ts'
import type { Callback, Refresh } from '../filter/channel.ts'
import type { Access, DiscoveryFailure, OidcClient, Redeemed, Refreshed } from './client.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importClient = waitingDisk.lazy(() => import('./client.ts'))

/** Visitors do not wait for the budget, but cause no discovery sooner than this after the last one. */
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
  readonly #budget: Budget
  readonly #onChange: () => void
  readonly #closed = new AbortController()
  /** The client address of each exchange in progress. */
  readonly #exchanges: string[] = []
  #tokenRequests = 0
  #discovery: Promise<Outcome> | undefined
  #discoveredMs = -Infinity

  /**
   * @param access a text says why the provider cannot be used
   * @param onChange called after each discovery
   * @param before the connection under the previous settings, whose records continue
   */
  constructor(name: string, access: Access | string, budgets: Budgets, onChange: () => void, before?: Connection) {
    this.access = access
    this.#onChange = onChange
    this.#metadata = before === undefined ? new ContactRecord() : before.#metadata
    this.#tokens = before === undefined ? new TokenContact() : before.#tokens
    const usable = typeof access === 'string' ? undefined : access
    this.#tokens.configure(budgets, name, usable)
    this.#budget = metadataBudget(budgets, usable?.issuer ?? '', [name, access])
  }

  get contact(): Contact {
    return this.#tokens.withMetadata(this.#metadata)
  }

  get isUp(): boolean {
    return this.client !== undefined && this.failure === ''
  }

  /** Begins a discovery or a check of the token endpoint, if one is due. */
  poll(): void {
    void this.#budget.runIfDue(() => (this.#discovery ??= this.#readMetadata()), this.isUp ? undefined : 'early')
    if (this.isUp) void this.#tokens.checkIfNeeded(() => this.client!.check())
  }

  /** Concurrent calls share one discovery. Never rejects. */
  async discover(): Promise<void> {
    if (this.#discovery === undefined && performance.now() - this.#discoveredMs >= minPauseMs)
      this.#budget.record(await (this.#discovery = this.#readMetadata()))
    else await this.#discovery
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
    if (redeemed !== undefined) this.#record(redeemed, callback.url.split('?')[0])
    return redeemed ?? { result: 'unavailable', cause: this.failure }
  }

  /** Never rejects. While the provider is known to be down, it fails at once. */
  async refresh(refresh: Refresh, wanted: readonly string[]): Promise<Refreshed> {
    if (this.client === undefined && this.failure === '') await this.discover()
    if (!this.isUp) {
      void this.discover()
      return { result: 'unavailable', cause: this.failure }
    }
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

  #record(outcome: Redeemed | Refreshed, redirectUri?: string): void {
    if (this.#closed.signal.aborted) return
    if (outcome.result === 'allowed') return this.#tokens.succeeded(redirectUri)
    if (outcome.fault !== undefined) this.#tokens.failed(outcome.fault, outcome.cause, redirectUri)
    if (outcome.result === 'unavailable' && outcome.fault === 'unavailable') void this.discover()
  }

  async #readMetadata(): Promise<Outcome> {
    const { signal } = this.#closed
    const found: OidcClient | DiscoveryFailure = await discoverWith(this.access, signal).catch((error: unknown) => ({
      cause: String(error),
    }))
    this.#discovery = undefined
    this.#discoveredMs = performance.now()
    this.failure = 'cause' in found ? found.cause : ''
    if (!('cause' in found)) this.client = found
    if (signal.aborted) return { result: 'failed' }
    if ('cause' in found) this.#metadata.failed(Date.now(), found.cause)
    else this.#metadata.succeeded(Date.now())
    this.#onChange()
    return 'cause' in found ? { result: 'failed', retryAfterMs: found.retryAfterMs } : { result: 'ok' }
  }
}

async function discoverWith(access: Access | string, signal: AbortSignal): Promise<OidcClient | DiscoveryFailure> {
  if (typeof access === 'string') return { cause: access }
  const { OidcClient } = await importClient()
  return OidcClient.discover(access, signal)
}
