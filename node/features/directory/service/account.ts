/**
 * Haechi's own credential at a directory. The servers of one directory share the count that locks an account, so a
 * refusal by one counts for all of them, and for every provider that names one of them.
 */
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import { normalizeDn } from '../dn.ts'
import type { Directory, LdapSettings } from '../schema.ts'

/** Who wants to send the credential. An operator's test always may. */
export type Sender = 'background' | 'user' | 'operator'

/** The attempt that is in progress on a node, by the credential's fingerprint. */
const attemptsOf = new WeakMap<Budgets, Map<string, Promise<unknown>>>()

export class Account {
  readonly #budgets: readonly Budget[]
  readonly #attempts: Map<string, Promise<unknown>>
  readonly #key: string

  /** @param services none for anonymous access */
  constructor(budgets: Budgets, services: readonly string[], credential: string) {
    this.#budgets = [...new Set(services)].map((service) =>
      budgets.of({ service, credential, scope: 'node', intervalMs: 0, minIntervalMs: 0 }),
    )
    this.#attempts = attemptsOf.get(budgets) ?? new Map()
    attemptsOf.set(budgets, this.#attempts)
    this.#key = budgets.fingerprint(credential)
  }

  get isRefused(): boolean {
    return this.#budgets.some(({ isRefused }) => isRefused)
  }

  allows(sender: Sender): boolean {
    if (sender === 'operator') return true
    // Each budget is asked, because its first answer starts this node's wait for its turn.
    return !this.#budgets.map((one) => (sender === 'user' ? one.allowsUserRequest : one.waitMs === 0)).includes(false)
  }

  record(result: 'ok' | 'refused'): void {
    for (const budget of this.#budgets) budget.record({ result })
  }

  /**
   * Callers that come during an attempt wait for its result, so that a burst of logins causes one refusal.
   * @param attempt sends the credential, and records the result
   * @returns false if the credential may not be sent
   */
  async send(sender: Sender, attempt: () => Promise<void>): Promise<boolean> {
    const pending = this.#budgets.length === 0 ? undefined : this.#attempts.get(this.#key)
    if (pending !== undefined) await pending
    if (this.isRefused && !this.allows(sender)) return false
    const result = attempt()
    if (!this.#attempts.has(this.#key))
      this.#attempts.set(
        this.#key,
        Promise.allSettled([result]).then(() => this.#attempts.delete(this.#key)),
      )
    await result
    return true
  }
}

/** @param password in clear */
export function ldapAccount(budgets: Budgets, { servers, bindDn }: LdapSettings, password = ''): Account {
  const hosts =
    bindDn === undefined ? [] : servers.map((url) => `ldap ${URL.parse(url)?.hostname.toLowerCase() ?? url}`)
  return new Account(budgets, hosts, JSON.stringify([normalizeDn(bindDn ?? '') ?? bindDn?.toLowerCase(), password]))
}

/** @param secret in clear */
export const radiusAccount = (budgets: Budgets, { servers }: NonNullable<Directory['radius']>, secret = ''): Account =>
  new Account(budgets, [`radius ${JSON.stringify(servers)}`], secret)
