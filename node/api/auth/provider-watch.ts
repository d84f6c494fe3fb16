/** Records how the console's identity provider responds, and reads its metadata while nobody signs in. */
import type { Budget, Budgets } from '../../observe/budget/budget.ts'
import { ContactRecord } from '../../observe/dependencies/contact.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import { metadataBudget } from '../../observe/dependencies/metadata-budget.ts'
import { TokenContact } from '../../observe/dependencies/token-contact.ts'
import { BudgetService } from '../../services/budget/service.ts'
import type { ClusterServiceContext, Service } from '../../services/context.ts'
import type { StoredProvider } from '../../state/types.ts'
import { same } from '../../config/values/same.ts'
import { type Access, providerAccessOf } from './provider-access.ts'
import { settingsOf } from './provider-claims.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const importProviderClient = waitingDisk.lazy(() => import('./provider-client.ts'))

export class ProviderWatch implements Service {
  readonly #metadata = new ContactRecord()
  readonly #tokens = new TokenContact()
  readonly #context: ClusterServiceContext
  readonly #budgets: Budgets
  #stored: StoredProvider | undefined
  #budget: Budget | undefined
  #isInDoubt = false

  constructor(context: ClusterServiceContext) {
    this.#context = context
    this.#budgets = context.services.get(BudgetService).budgets
  }

  /** The record for the current settings. */
  get tokens(): TokenContact {
    this.#followSettings()
    return this.#tokens
  }

  /** A sign-in could not begin. */
  readMetadataSoon(): void {
    this.#isInDoubt = true
  }

  everySecond(): void {
    this.#followSettings()
    const budget = this.#budget
    if (budget === undefined || this.#context.cluster.accessState().isPassive) return
    const open = (): Access => this.#open()
    void budget.runIfDue(
      async () => {
        this.#isInDoubt = false
        const failure = await (await importProviderClient()).checkMetadata(open)
        if (budget !== this.#budget) return { result: 'failed' }
        if (failure === undefined) this.#metadata.succeeded(Date.now())
        else this.#metadata.failed(Date.now(), failure.cause)
        return failure === undefined ? { result: 'ok' } : { result: 'failed', retryAfterMs: failure.retryAfterMs }
      },
      this.#isInDoubt || this.#metadata.isFailing ? 'early' : undefined,
    )
    if (this.#metadata.isFailing) return
    void this.#tokens.checkIfNeeded(async () => (await importProviderClient()).checkTokenEndpoint(open))
  }

  #followSettings(): void {
    const stored = this.#context.cluster.accessState().provider
    if (same(stored, this.#stored)) return
    this.#stored = stored
    const settings = settingsOf(stored)
    this.#budget = settings && metadataBudget(this.#budgets, settings.issuer, stored)
    this.#tokens.configure(this.#budgets, 'of the console', settings && { ...settings, clientSecret: this.#secret() })
  }

  /** Throws if the secret or the authority is unreadable. */
  #open(): Access {
    const state = this.#context.cluster.accessState()
    return providerAccessOf(settingsOf(state.provider)!, state, this.#context.sealer)
  }

  #secret(): string | undefined {
    try {
      return this.#open().secret || undefined
    } catch {
      // Reading the metadata reports the cause.
      return undefined
    }
  }

  dependencies(): Dependency[] {
    if (this.#stored === undefined) return []
    const url = settingsOf(this.#stored)?.issuer
    return [{ kind: 'console-oidc', name: 'console', url, contact: this.#tokens.withMetadata(this.#metadata) }]
  }
}
