/**
 * Signs directory users in, and checks them again at intervals. Every node checks for itself, so that a removed user
 * also loses access on a node without a quorum.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Message, textOf } from '../../../../messages/message.ts'
import { usersMessages } from '../../../../messages/en/users.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ExternalAccounts, SignInResult } from '../../../services/accounts.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ClusterServiceContext, Service } from '../../../services/context.ts'
import type { StoredUser } from '../../../state/types.ts'
import { directoryMessages } from '../messages/en.ts'
import { accountOf, userNameOf } from '../names.ts'
import type { Directory } from '../schema.ts'
import { failuresOf, type Step } from './check.ts'
import { DirectoryContact } from './contact.ts'
import { identityConflict } from './identity.ts'
import { type Authentication, externalPrefix, Source } from './source.ts'
import { matches, storeUser } from './users.ts'

const maxConcurrentSignIns = 16

export class DirectoryService implements Service, ExternalAccounts {
  readonly #context: ClusterServiceContext
  readonly #signIns = { accepted: 0, rejected: 0, unavailable: 0 }
  readonly #budgets: Budgets
  readonly #contacts: Readonly<Record<'ldap' | 'radius', DirectoryContact>>
  #source: Source | undefined
  #pendingSignIns = 0
  #isRechecking = false
  #wasFailing = false
  #rechecks: Budget | undefined
  #recheckVersion = 0
  /** When LDAP last gave a result for every user. Before the first check, when the node started. */
  #verifiedMs = performance.now()
  /** When LDAP last gave a result for each user, if that was after `#verifiedMs`. */
  readonly #userVerifiedMs = new Map<string, number>()
  #failure: Message | undefined
  /** The generation of each user whose suspension or new role is not stored yet. */
  readonly #outdated = new Map<string, number>()

  constructor(context: ClusterServiceContext) {
    const { budgets } = context.services.get(BudgetService)
    this.#context = context
    this.#budgets = budgets
    this.#contacts = {
      ldap: new DirectoryContact('ldap', budgets, 'console'),
      radius: new DirectoryContact('radius', budgets, 'console'),
    }
  }

  accounts(): ExternalAccounts {
    return this
  }

  nameOf(typed: string): string | undefined {
    const settings = this.#currentSource()?.settings
    return settings && userNameOf(accountOf(typed, settings))
  }

  async signIn(name: string, password: string, from: string): Promise<SignInResult> {
    if (this.#pendingSignIns >= maxConcurrentSignIns)
      return { result: 'unavailable', cause: usersMessages.tooManyAtOnce(), wasTried: false }
    this.#pendingSignIns++
    const outcome = await this.#signIn(name, password, from).finally(() => this.#pendingSignIns--)
    this.#signIns[outcome.result]++
    return outcome
  }

  refusal(user: StoredUser, signedInEpochMs: number | undefined): Message | undefined {
    if (user.external?.startsWith(externalPrefix) !== true) return undefined
    const source = this.#currentSource()
    if (user.suspended === true || source?.manages(user) !== true || this.#outdated.get(user.name) === user.generation)
      return directoryMessages.unverified()
    const { ldap, maxUnverifiedTime } = source.settings
    if (ldap === undefined && signedInEpochMs === undefined) return directoryMessages.noRadiusTokens()
    const verifiedMs = this.#userVerifiedMs.get(user.name) ?? this.#verifiedMs
    const sinceRecheckMs = ldap === undefined ? Infinity : performance.now() - verifiedMs
    const unverifiedMs = Math.min(sinceRecheckMs, Date.now() - (signedInEpochMs ?? 0))
    return unverifiedMs < durationMs(maxUnverifiedTime) ? undefined : directoryMessages.unverified()
  }

  /** Tries a sign-in with any settings, and stores no user. It also sends a password that was refused. */
  test(settings: Directory, name: string, password: string): Promise<Authentication> {
    const source = new Source(settings, this.#caOf(settings), this.#context.sealer, this.#budgets)
    return source.authenticate(name, password, 'operator')
  }

  everySecond(): void {
    const source = this.#currentSource()
    if (source !== undefined && !this.#context.cluster.state().isPassive)
      this.#contactOf(source).checkIfDue(source.account, () => source.probe())
    if (source?.settings.ldap === undefined || this.#isRechecking) return
    const { isFailing } = this.#contacts.ldap
    if (this.#wasFailing && !isFailing) this.#recheckSoon()
    this.#wasFailing = isFailing
    if (!source.account.allows('background')) return
    const intervalMs = durationMs(source.settings.recheckInterval)
    const task = `recheck ${this.#recheckVersion}`
    this.#rechecks ??= this.#budgets.of({ service: 'ldap console', task, scope: 'node', intervalMs, minIntervalMs: 0 })
    void this.#rechecks.runIfDue(async () => {
      const startedMs = performance.now()
      this.#isRechecking = true
      await this.#recheck(source)
        .catch((error: unknown) => this.#context.log('error', 'directory users could not be checked', { error }))
        .finally(() => (this.#isRechecking = false))
      // Sessions end unless their users are confirmed in time, so neither a failure nor a slow check slows the pace.
      return { result: 'ok', nextInMs: intervalMs - (performance.now() - startedMs) }
    })
  }

  /** A directory that fails altogether has a finding of its own. */
  problems(): readonly Message[] {
    return this.#failure === undefined || this.#contacts.ldap.isFailing ? [] : [this.#failure]
  }

  dependencies(): Dependency[] {
    if (this.#source === undefined) return []
    const kind = this.#source.settings.ldap === undefined ? 'radius' : 'console-ldap'
    return [{ kind, name: 'console', contact: this.#contactOf(this.#source) }]
  }

  metrics(page: Page): void {
    if (this.#source === undefined) return
    page.counter(
      'haechi_directory_sign_ins_total',
      'Password checks of directory users, by result.',
      Object.entries(this.#signIns).map(([result, count]) => [{ result }, count]),
    )
    if (this.#source.settings.ldap === undefined) return
    page.gauge(
      'haechi_directory_suspended_users',
      'Users whom the directory no longer confirms.',
      this.#context.cluster.accessState().users.filter(({ suspended }) => suspended).length,
    )
    page.gauge(
      'haechi_directory_unverified_seconds',
      'Time since all directory users were last checked.',
      Math.round((performance.now() - this.#verifiedMs) / 1000),
    )
  }

  async #signIn(name: string, password: string, from: string): Promise<SignInResult> {
    const { cluster, log, nodeId } = this.#context
    const source = this.#currentSource()
    if (source === undefined) return { result: 'rejected' }
    const record = this.#contactOf(source).recorder()
    const authentication = await source.authenticate(name, password, 'user')
    record(authentication)
    const { result, steps, grant } = authentication
    if (result === 'unavailable' || source !== this.#currentSource()) {
      log('warn', 'the directory is unavailable', { reason: textOf(failuresOf(steps)) })
      const wasTried = steps.some(({ step }) => step === 'password' || step === 'request')
      return { result: 'unavailable', cause: directoryMessages.unavailable(), wasTried }
    }
    if (grant === undefined)
      return { result: 'rejected', cause: directoryMessages.refused({ step: steps.at(-1)!.step }) }
    const known = cluster.accessState().user(grant.name)
    const cause = identityConflict(cluster.accessState(), source, grant)
    if (cause !== undefined) return { result: 'rejected', cause }
    const failure = await storeUser(cluster, { name: grant.name, from, node: nodeId }, known, grant)
    // A concurrent sign-in may have stored the same.
    const user = cluster.accessState().user(grant.name)
    if (user === undefined || !matches(user, grant))
      return { result: 'unavailable', cause: directoryMessages.notStored({ cause: failure ?? '' }), wasTried: true }
    this.#outdated.delete(user.name)
    this.#userVerifiedMs.set(user.name, performance.now())
    return { result: 'accepted', user }
  }

  async #recheck(source: Source): Promise<void> {
    const { cluster } = this.#context
    const users = cluster.accessState().users.filter((user) => source.manages(user))
    const steps: Step[] = []
    const grants = await source.lookUp(users, steps)
    if (source !== this.#currentSource()) return
    const isComplete = grants.size === users.length
    if (grants.size > 0) this.#contacts.ldap.succeeded()
    else if (!isComplete) this.#contacts.ldap.recorder()({ result: 'unavailable', steps })
    this.#failure = isComplete ? undefined : directoryMessages.recheckFailed({ cause: failuresOf(steps) })
    for (const { name } of grants.keys()) {
      this.#userVerifiedMs.set(name, performance.now())
      this.#outdated.delete(name)
    }
    if (isComplete) {
      this.#verifiedMs = performance.now()
      this.#outdated.clear()
      this.#userVerifiedMs.clear()
    }
    const changes = [...grants].filter(([user, grant]) => !matches(user, grant))
    for (const [{ name, generation }] of changes) this.#outdated.set(name, generation)
    for (const [user, grant] of changes) {
      if (!cluster.isCurrent() || cluster.accessState().user(user.name)?.generation !== user.generation) continue
      // The next check tries again.
      if ((await storeUser(cluster, cluster.systemActor, user, grant)) !== undefined) return
    }
  }

  /** New settings are followed by a check of all users. */
  #currentSource(): Source | undefined {
    const settings = this.#context.cluster.accessState().document.directory
    const ca = settings && this.#caOf(settings)
    if (ca !== this.#source?.ca || !isDeepStrictEqual(settings, this.#source?.settings)) {
      const { sealer, cluster } = this.#context
      this.#source = settings && new Source(settings, ca, sealer, this.#budgets, () => cluster.accessState().grants)
      this.#recheckSoon()
      for (const contact of Object.values(this.#contacts)) contact.settingsChanged()
    }
    return this.#source
  }

  #recheckSoon(): void {
    this.#rechecks = undefined
    this.#recheckVersion++
    this.#failure = undefined
  }

  #contactOf({ settings }: Source): DirectoryContact {
    return this.#contacts[settings.ldap === undefined ? 'radius' : 'ldap']
  }

  #caOf({ ldap }: Directory): string | undefined {
    const stored = this.#context.cluster.accessState().certificate(ldap?.authority ?? '')
    return stored?.kind === 'authority' ? stored.certificates : undefined
  }
}
