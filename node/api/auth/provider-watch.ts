/** Records how the console's identity provider responds, and checks it while nobody signs in. */
import { CheckedContact } from '../../observe/dependencies/checked-contact.ts'
import type { Dependency } from '../../observe/dependencies/dependency.ts'
import { TokenContact } from '../../observe/dependencies/token-contact.ts'
import type { ClusterServiceContext, Service } from '../../services/context.ts'
import type { StoredProvider } from '../../state/types.ts'
import { same } from '../../config/values/same.ts'
import { type Access, providerAccessOf } from './provider-access.ts'
import { settingsOf } from './provider-claims.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const importProviderClient = waitingDisk.lazy(() => import('./provider-client.ts'))

const metadataEveryMs = 300_000

export class ProviderWatch implements Service {
  readonly metadata = new CheckedContact(metadataEveryMs)
  readonly tokens = new TokenContact()
  readonly #context: ClusterServiceContext
  #stored: StoredProvider | undefined

  constructor(context: ClusterServiceContext) {
    this.#context = context
  }

  everySecond(): void {
    const { cluster, sealer } = this.#context
    const state = cluster.accessState()
    const stored = state.provider
    if (!same(stored, this.#stored)) for (const contact of [this.metadata, this.tokens]) contact.settingsChanged()
    this.#stored = stored
    if (stored === undefined || state.isPassive) return
    const open = (): Access => providerAccessOf(settingsOf(stored)!, state, sealer)
    const isCurrent = (): boolean => same(cluster.accessState().provider, stored)
    this.metadata.checkIfDue(async () => {
      const cause = await (await importProviderClient()).checkMetadata(open)
      if (!isCurrent()) return
      if (cause === undefined) this.metadata.succeeded()
      else this.metadata.failed(cause)
    })
    if (this.metadata.isFailing) return
    this.tokens.checkIfDue(async () => {
      const check = await (await importProviderClient()).checkTokenEndpoint(open)
      if (isCurrent()) this.tokens.checked(check)
    })
  }

  dependencies(): Dependency[] {
    if (this.#stored === undefined) return []
    const url = settingsOf(this.#stored)?.issuer
    return [{ kind: 'console-oidc', name: 'console', url, contact: this.tokens.withMetadata(this.metadata) }]
  }
}
