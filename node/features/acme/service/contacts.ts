/** How the CAs and DNS providers respond to this node. `acme-failing` reports the certificates that they hold up. */
import { ContactRecords } from '../../../observe/dependencies/contact-records.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { DnsResult } from './dns/types.ts'
import { type Plan, plansOf } from './plan.ts'
import type { Result } from './protocol/types.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** Other refusals concern one order, such as its names or its rate limit. */
const accountProblems: ReadonlySet<string> = new Set(['unauthorized', 'externalAccountRequired', 'userActionRequired'])
const routineProblems: ReadonlySet<string> = new Set(['badNonce', 'orderNotReady'])

export class AcmeContacts {
  readonly #accounts = new ContactRecords()
  readonly #providers = new ContactRecords()

  caResponded(account: string, result: Result<unknown>): void {
    const contact = this.#accounts.of(account)
    if (result.ok) contact.succeeded(Date.now())
    else if (result.kind === 'temporary' ? !routineProblems.has(result.type) : accountProblems.has(result.type))
      contact.failed(Date.now(), result.reason)
  }

  providerResponded(provider: string, result: DnsResult): void {
    if (result.ok) this.#providers.of(provider).succeeded(Date.now())
    else this.#providers.of(provider).failed(Date.now(), result.reason)
  }

  dependencies(revision: Revision): Dependency[] {
    const entries = (
      kind: Dependency['kind'],
      records: ContactRecords,
      list: readonly { readonly name: string }[] | undefined,
      nameIn: (plan: Plan) => string | undefined,
    ): Dependency[] => {
      const names = list?.map(({ name }) => name) ?? []
      records.retain(names)
      const sitesOf = (name: string): string[] =>
        [...plansOf(revision).values()].flatMap((plan) => (nameIn(plan) === name ? plan.hosts : []))
      return names.map((name) => ({
        kind,
        name,
        contact: records.of(name),
        ownFinding: 'acme-failing',
        affects: () => ({ sites: sitesOf(name) }),
      }))
    }
    return [
      ...entries('acme', this.#accounts, revision.stored.acme?.accounts, ({ account }) => account.name),
      ...entries('dns-provider', this.#providers, revision.stored.acme?.dnsProviders, ({ provider }) => provider?.name),
    ]
  }
}
