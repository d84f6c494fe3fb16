/** The client for one version of the settings. It turns the directory's responses into names and roles. */
import { createHash } from 'node:crypto'
import type { Message } from '../../../../messages/message.ts'
import { roleName } from '../../../../messages/en/audit.ts'
import type { Budgets } from '../../../observe/budget/budget.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { Sealer } from '../../../traffic/certificates/seal.ts'
import type { Grant as TeamGrant, StoredUser } from '../../../state/types.ts'
import { directoryMessages } from '../messages/en.ts'
import { accountOf, isAmong, roleOf, userNameOf } from '../names.ts'
import type { Directory } from '../schema.ts'
import { type Account, ldapAccount, radiusAccount, type Sender } from './account.ts'
import type { Check, DirectoryUser, Step } from './check.ts'
import { LdapDirectory } from './ldap-directory.ts'
import { RadiusDirectory } from './radius-client.ts'
import { grantedGroups } from '../../../state/accounts/grants.ts'

/** Begins `external` of every directory user. That of an OpenID user begins with a URL. */
export const externalPrefix = 'directory '

/** What the directory grants a person. */
export type Grant = Required<Pick<StoredUser, 'name' | 'role' | 'external'>> & Pick<StoredUser, 'groups'>

export type Authentication = Check & { readonly grant?: Grant }

const failed = (step: Step['step'], detail: Message): Step => ({ server: '', step, ok: false, detail })

export class Source {
  readonly settings: Directory
  readonly ca: string | undefined
  readonly account: Account
  /** A step says why there is no client. */
  readonly #client: LdapDirectory | RadiusDirectory | Step
  readonly #prefix: string
  readonly #teamGrants: () => readonly TeamGrant[]

  /** @param ca PEM of `ldap.authority`; undefined if there is none */
  constructor(
    settings: Directory,
    ca: string | undefined,
    sealer: Sealer,
    budgets: Budgets,
    teamGrants: () => readonly TeamGrant[] = () => [],
  ) {
    const { ldap, radius } = settings
    this.settings = settings
    this.ca = ca
    this.#teamGrants = teamGrants
    this.#prefix = `${externalPrefix}${ldap === undefined ? 'radius' : 'ldap'} `
    const secret = openPassword(ldap?.bindPassword ?? radius?.secret ?? '', sealer, 'directory-secret')
    this.account = ldap === undefined ? radiusAccount(budgets, radius!, secret) : ldapAccount(budgets, ldap, secret)
    if (secret === undefined) this.#client = failed('bind', directoryMessages.secretUnreadable())
    else if (ldap === undefined) this.#client = new RadiusDirectory(radius!, secret, () => this.account.record('ok'))
    else if (ldap.authority !== undefined && ca === undefined)
      this.#client = failed('tls', directoryMessages.unknownAuthority({ name: ldap.authority }))
    else this.#client = new LdapDirectory(ldap, { account: this.account, bindPassword: secret, ca })
  }

  /** Whether the user has signed in by this protocol. */
  manages({ external }: StoredUser): boolean {
    return external?.startsWith(this.#prefix) === true
  }

  /** The user may sign in only if the result has a `grant`. */
  async authenticate(typed: string, password: string, sender: Sender): Promise<Authentication> {
    if ('step' in this.#client) return { result: 'unavailable', steps: [this.#client] }
    const account = accountOf(typed, this.settings)
    if (userNameOf(account) === undefined)
      return { result: 'rejected', steps: [failed('search', directoryMessages.invalidName())] }
    const check = await this.#client.check(account.toLowerCase(), password, sender)
    if (check.result !== 'accepted') return check
    const grant = this.#grantOf(check.user)
    if (grant !== undefined) {
      const step: Step = { server: '', step: 'role', ok: true, detail: roleName(grant.role) }
      return { ...check, grant, steps: [...check.steps, step] }
    }
    const hasName = userNameOf(check.user.name) !== undefined
    const cause = hasName ? directoryMessages.noRole() : directoryMessages.invalidName()
    return { ...check, steps: [...check.steps, failed('role', cause)] }
  }

  /** Checks the directory without a user. Never rejects. The last step tells the result. */
  async probe(): Promise<Step[]> {
    return 'step' in this.#client ? [this.#client] : this.#client.probe()
  }

  /** The current grants; undefined: no access. A user for whom LDAP gave no result is missing, and `steps` says why. */
  async lookUp(users: readonly StoredUser[], steps: Step[]): Promise<Map<StoredUser, Grant | undefined>> {
    const grants = new Map<StoredUser, Grant | undefined>()
    if ('step' in this.#client) steps.push(this.#client)
    if (!(this.#client instanceof LdapDirectory) || users.length === 0) return grants
    const byAccount = new Map(users.map((user) => [accountOf(user.name, this.settings), user]))
    for (const [account, found] of await this.#client.lookUp([...byAccount.keys()], steps)) {
      const user = byAccount.get(account)!
      const grant = found === null ? undefined : this.#grantOf(found)
      grants.set(user, grant?.name === user.name && grant.external === user.external ? grant : undefined)
    }
    return grants
  }

  #grantOf(user: DirectoryUser): Grant | undefined {
    const name = userNameOf(user.name)
    const role = roleOf(user.groups, this.settings)
    if (name === undefined || role === undefined) return undefined
    const groups = grantedGroups(this.#teamGrants(), role, (group) => isAmong(group, user.groups, this.settings))
    return { name, role, external: this.#prefix + createHash('sha256').update(user.id).digest('base64url'), ...groups }
  }
}
