/** Checks the credentials of Basic authentication against the directory of an LDAP provider. */
import { isUtf8 } from 'node:buffer'
import type { Budgets } from '../../../observe/budget/budget.ts'
import { normalizeDn } from '../../directory/exports.ts'
import { type Account, DirectoryContact, ldapAccount, LdapDirectory } from '../../directory/service/exports.ts'
import type { PasswordResult } from '../filter/channel.ts'
import type { LdapProvider } from '../schema.ts'
import type { StateContext } from './provider-states.ts'
import { decodeCredentials } from './users.ts'

interface LdapContext extends Pick<StateContext, 'open' | 'complain'> {
  readonly budgets: Budgets
  /** The PEM of a CA in the store. */
  authority(name: string): string | undefined
}

const maxNameBytes = 256
const logIntervalMs = 10_000

export class LdapUsers {
  /** Counts of the directory's results. */
  readonly checks = { accepted: 0, rejected: 0, unavailable: 0 }
  readonly contact: DirectoryContact
  readonly #provider: LdapProvider
  readonly #context: LdapContext
  readonly #requiredGroups: ReadonlySet<string | undefined>
  readonly #bindPassword: string | undefined
  readonly #account: Account
  #client: { readonly ca: string | undefined; readonly directory: LdapDirectory } | undefined
  #loggedMs = -Infinity

  /** @param contact the record under the previous settings */
  constructor(provider: LdapProvider, context: LdapContext, contact?: DirectoryContact) {
    this.contact = contact ?? new DirectoryContact('ldap', context.budgets, `provider ${provider.name}`)
    this.#provider = provider
    this.#context = context
    this.#requiredGroups = new Set(provider.requiredGroups.map(normalizeDn))
    this.#bindPassword = provider.bindPassword === undefined ? undefined : context.open(provider.bindPassword)
    this.#account = ldapAccount(context.budgets, provider, this.#bindPassword)
    contact?.settingsChanged()
  }

  /** Call once a second. */
  checkIfDue(): void {
    this.contact.checkIfDue(this.#account, async () => this.#directory()?.probe())
  }

  /** @param credentials `USER:PASSWORD` in base64 */
  async check(credentials: string): Promise<PasswordResult> {
    const decoded = decodeCredentials(credentials)
    if (decoded === undefined) return 'invalid'
    const { name, password } = decoded
    if (name.length > maxNameBytes || ![name, password].every((part) => part.length > 0 && isUtf8(part)))
      return 'invalid'
    const record = this.contact.recorder()
    const check = await this.#directory()?.check(name.toString(), password.toString())
    if (check === undefined) return 'unavailable'
    record(check)
    this.checks[check.result]++
    if (check.result === 'accepted') {
      const { name: sub, groups } = check.user
      const isPermitted = this.#requiredGroups.size === 0 || groups.some((group) => this.#requiredGroups.has(group))
      return isPermitted ? { sub, groups } : 'forbidden'
    }
    if (check.result === 'rejected') return 'invalid'
    const failures = check.steps
      .filter(({ ok }) => !ok)
      .map(({ server, step, detail }) => `${server}: ${step}: ${typeof detail === 'string' ? detail : detail.text}`)
    this.#logFailure(failures.join('; '))
    return 'unavailable'
  }

  /** Undefined if the CA or the service account's password is missing: neither has a fallback. */
  #directory(): LdapDirectory | undefined {
    const { authority, bindPassword: sealed } = this.#provider
    const ca = authority === undefined ? undefined : this.#context.authority(authority)
    if (authority !== undefined && ca === undefined) return this.#unusable(`there is no CA named ${authority}`)
    if (this.#client !== undefined && this.#client.ca === ca) return this.#client.directory
    const bindPassword = this.#bindPassword
    if (sealed !== undefined && bindPassword === undefined)
      return this.#unusable('bindPassword was encrypted by another cluster; enter it again')
    this.#client = { ca, directory: new LdapDirectory(this.#provider, { account: this.#account, bindPassword, ca }) }
    return this.#client.directory
  }

  #unusable(problem: string): undefined {
    this.contact.failed(problem)
    this.#logFailure(problem)
  }

  #logFailure(problem: string): void {
    if (performance.now() - this.#loggedMs < logIntervalMs) return
    this.#loggedMs = performance.now()
    this.#context.complain(problem)
  }
}
