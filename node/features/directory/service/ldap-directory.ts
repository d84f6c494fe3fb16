/** Checks passwords and looks up users on the first LDAP server that works. The library loads on first use. */
import { durationMs } from '../../../config/values/duration.ts'
import { refusalPauseMs } from '../../../observe/budget/budget.ts'
import { directoryMessages } from '../messages/en.ts'
import type { LdapSettings } from '../schema.ts'
import type { Account, Sender } from './account.ts'
import { type Check, type DirectoryUser, isRefusedBind, type Step, unknownUser } from './check.ts'
import type { LdapConnection } from './ldap-connection.ts'
import { disk } from '../../../base/disk/disk.ts'

const importLdapQueries = disk.lazy(() => import('./ldap-queries.ts'))
const importLdapConnection = disk.lazy(() => import('./ldap-connection.ts'))

/** For this long, a server that has failed is tried last. */
const deadTimeMs = 60_000
/** The result codes busy and unavailable: the server has not looked at the password. */
const notChecked: ReadonlySet<unknown> = new Set([51, 52])
/** Bounds the time of a check when a server accepts connections but responds to no search. */
const maxLookupPasses = 4

interface LdapAccess {
  readonly account: Account
  /** In clear. */
  readonly bindPassword?: string | undefined
  /** PEM; undefined: the system’s CAs. */
  readonly ca?: string | undefined
}

export class LdapDirectory {
  readonly #settings: LdapSettings
  readonly #access: LdapAccess
  readonly #failedMs = new Map<string, number>()
  /** When a user's lookup last timed out or broke the connection. These users are looked up last. */
  readonly #stalledMs = new Map<string, number>()

  constructor(settings: LdapSettings, access: LdapAccess) {
    this.#settings = settings
    this.#access = access
  }

  /** Never rejects. A password that may be wrong goes to one server only, because each attempt counts for a lockout. */
  async check(name: string, password: string, sender: Sender = 'user'): Promise<Check> {
    // A bind without a password succeeds as anonymous (RFC 4513 §5.1.2), and some servers stop reading at a NUL.
    if (password === '' || password.includes('\0')) {
      const detail = directoryMessages.emptyPassword()
      return { result: 'rejected', steps: [{ server: '', step: 'password', ok: false, detail }] }
    }
    const { findAccount, findGroups, Rejection } = await importLdapQueries()
    const steps: Step[] = []
    const check = await this.#withServer(steps, sender, async (connection, server): Promise<Check> => {
      const { client } = connection
      const readGroups = async (account: Parameters<typeof findGroups>[2]): Promise<string[]> => {
        await this.#bind(connection)
        return findGroups(client, this.#settings, account)
      }
      try {
        const account = await connection.step(
          'search',
          () => findAccount(client, this.#settings, name),
          ({ dn }) => dn,
        )
        await connection.step('password', () => client.bind(account.dn, password))
        const groups = await connection.step('groups', () => readGroups(account))
        return { result: 'accepted', user: { name: account.name, id: account.id, groups }, steps }
      } catch (error) {
        if (error instanceof Rejection) return { result: 'rejected', steps }
        const { code } = error as { readonly code?: unknown }
        if (steps.at(-1)?.step !== 'password' || notChecked.has(code)) throw error
        if (typeof code === 'number') return { result: 'rejected', steps }
        this.#failedMs.set(server, performance.now())
        return { result: 'unavailable', steps }
      }
    })
    return check ?? { result: 'unavailable', steps }
  }

  /** Runs the searches of a sign-in for a user who does not exist. Never rejects. The last step tells the result. */
  async probe(): Promise<Step[]> {
    const { findAccount, findGroups, Rejection } = await importLdapQueries()
    const steps: Step[] = []
    const account = { dn: `cn=${unknownUser},${this.#settings.baseDn}`, name: unknownUser, id: '', uids: [] }
    const allowRejection = (error: unknown): void => {
      if (!(error instanceof Rejection)) throw error
    }
    const search = async (connection: LdapConnection): Promise<void> => {
      const { client } = connection
      await connection.step('search', () => findAccount(client, this.#settings, unknownUser).catch(allowRejection))
      await connection.step('groups', () => findGroups(client, this.#settings, account))
    }
    await this.#withServer(steps, 'background', search)
    return steps
  }

  /**
   * Looks users up without their passwords. Never rejects.
   * @returns by name; null for a user who is gone or disabled. A name for which no server gave a result is missing.
   */
  async lookUp(names: readonly string[], steps: Step[]): Promise<Map<string, DirectoryUser | null>> {
    const users = new Map<string, DirectoryUser | null>()
    const startedMs = performance.now()
    const stalledMs = (name: string): number => this.#stalledMs.get(name) ?? 0
    let pending = names.toSorted((a, b) => stalledMs(a) - stalledMs(b))
    for (let pass = 0; pass < maxLookupPasses && pending.length > 0; pass++) {
      await this.#lookUpInto(users, pending, steps)
      if (pending.every((name) => stalledMs(name) < startedMs)) break
      pending = pending.filter((name) => !users.has(name) && stalledMs(name) < startedMs)
    }
    return users
  }

  /** Uses one connection to each server, until a lookup stalls. */
  async #lookUpInto(users: Map<string, DirectoryUser | null>, names: readonly string[], steps: Step[]): Promise<void> {
    const { findAccount, findGroups, Rejection } = await importLdapQueries()
    await this.#withServer(steps, 'background', async (connection) => {
      const { client } = connection
      let failure: unknown
      for (const name of names.filter((one) => !users.has(one))) {
        try {
          const account = await connection.step('search', () => findAccount(client, this.#settings, name))
          const groups = await connection.step('groups', () => findGroups(client, this.#settings, account))
          users.set(name, { name: account.name, id: account.id, groups })
        } catch (error) {
          if (error instanceof Rejection) users.set(name, null)
          // A result code for one user, such as a size limit, must not hide the removal of the next.
          else if (typeof (error as { readonly code?: unknown }).code === 'number') failure = error
          else {
            this.#stalledMs.set(name, performance.now())
            throw error
          }
        }
      }
      if (failure !== undefined) throw failure
    })
  }

  /** Tries the next server if `use` throws. Undefined: all have failed, and `steps` says why. */
  async #withServer<T>(
    steps: Step[],
    sender: Sender,
    use: (connection: LdapConnection, server: string) => Promise<T>,
  ): Promise<T | undefined> {
    const { account } = this.#access
    const withhold = (): undefined =>
      void steps.push({ server: '', step: 'bind', ok: false, detail: directoryMessages.accountRefused() })
    if (account.isRefused && !account.allows(sender)) return withhold()
    const connections = await importLdapConnection()
    const recentMs = performance.now() - deadTimeMs
    const rank = (server: string): number => Math.max(this.#failedMs.get(server) ?? recentMs, recentMs)
    for (const server of this.#settings.servers.toSorted((a, b) => rank(a) - rank(b))) {
      const connection = new connections.LdapConnection(server, durationMs(this.#settings.serverTimeout), steps)
      try {
        await connection.open(this.#access.ca)
        if (!(await account.send(sender, () => this.#bindAndRecord(connection, steps)))) return withhold()
        return await use(connection, server)
      } catch {
        const isRefused = steps.slice(-1).some(isRefusedBind)
        // It may be a replica that still has the old password, so the next attempt begins with another server.
        this.#failedMs.set(server, performance.now() + (isRefused ? refusalPauseMs : 0))
        // Each further server would add a wrong password to the count that locks the service account.
        if (isRefused) break
      } finally {
        connection.close()
      }
    }
    return undefined
  }

  async #bindAndRecord(connection: LdapConnection, steps: readonly Step[]): Promise<void> {
    try {
      await connection.step('bind', () => this.#bind(connection))
      this.#access.account.record('ok')
    } catch (error) {
      if (steps.slice(-1).some(isRefusedBind)) this.#access.account.record('refused')
      throw error
    }
  }

  #bind({ client }: LdapConnection): Promise<void> {
    return client.bind(this.#settings.bindDn ?? '', this.#access.bindPassword ?? '')
  }
}
