/** The main-thread part of JWT, Basic authentication and signed URLs, and all providers' counters. See README.md. */
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import { providersOf } from '../schema-providers.ts'
import type { BasicProvider, JwtProvider, LdapProvider, SignedUrlProvider } from '../schema.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import {
  authChannel,
  type AuthChannel,
  type BasicState,
  type JwtState,
  type SignedUrlState,
} from '../filter/channel.ts'
import { resultsChannel } from '../filter/core/results.ts'
import type { TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import { providerDependency } from './dependency.ts'
import { Hasher } from './hasher.ts'
import { KeySet, refetchMs } from './key-set.ts'
import { LdapUsers } from './ldap-users.ts'
import { basicState, jwtState, ldapState, signedUrlState, type StateContext } from './provider-states.ts'
import { ResultCounters } from './result-counters.ts'
import { Users } from './users.ts'

/** Added to each failed password check, so that cheap ones cannot keep the main thread busy. */
const failureDelayMs = 5

interface Entry<Provider, State> {
  readonly provider: Provider
  state: State
}
type JwtEntry = Entry<JwtProvider, JwtState> & { readonly keySet: KeySet | undefined }
type BasicEntry = Entry<BasicProvider, BasicState> & { readonly users: Users }
type LdapEntry = Entry<LdapProvider, BasicState> & { readonly users: LdapUsers }

/** The entries for a new provider list. An unchanged provider keeps its entry, and workers their cached verdicts. */
function reconcile<Provider extends { readonly name: string }, Item extends { readonly provider: Provider }>(
  before: ReadonlyMap<string, Item>,
  providers: readonly Provider[] | undefined,
  create: (provider: Provider) => Item,
): Map<string, Item> {
  return new Map(
    providers?.map((provider) => {
      const old = before.get(provider.name)
      return [provider.name, old !== undefined && isDeepStrictEqual(old.provider, provider) ? old : create(provider)]
    }),
  )
}

const statesOf = <State>(entries: ReadonlyMap<string, Entry<unknown, State>>): Map<string, State> =>
  new Map([...entries].map(([name, { state }]) => [name, state]))

export class AuthService implements Service {
  readonly #context: ServiceContext
  readonly #channel: ServiceChannel<AuthChannel>
  readonly #counters: ResultCounters
  readonly #hasher: Hasher
  /** By worker index. The successor of a worker must not get the result of a check that it did not ask for. */
  readonly #generations = new Map<number, number>()
  #document: EffectiveDocument | undefined
  #providers: ConfigurationDocument['authProviders']
  #jwt = new Map<string, JwtEntry>()
  #basic = new Map<string, BasicEntry>()
  #ldap = new Map<string, LdapEntry>()
  #signedUrl = new Map<string, Entry<SignedUrlProvider, SignedUrlState>>()
  #authorities: TlsMaterial['authorities'] = []
  #version = 0

  constructor(context: ServiceContext) {
    this.#context = context
    this.#counters = new ResultCounters(context.channels.get(resultsChannel))
    this.#hasher = new Hasher(context.log)
    this.#channel = context.channels.get(authChannel)
    this.#channel.onWorkerEnded = (worker) => this.#generations.set(worker, (this.#generations.get(worker) ?? 0) + 1)
    this.#channel.onMessage = (worker, message) => {
      const generation = this.#generations.get(worker)
      void this.#respond(message).then((response) => {
        if (this.#generations.get(worker) === generation) this.#channel.send(worker, response)
      })
    }
  }

  configure(document: EffectiveDocument): void {
    const { authProviders: providers } = document
    this.#document = document
    if (providers === this.#providers) return
    this.#providers = providers
    this.#counters.configure(providersOf(document))
    const keySets = this.#keySets()
    this.#jwt = reconcile(this.#jwt, providers?.jwt, (provider) => this.#jwtEntry(provider))
    this.#basic = reconcile(this.#basic, providers?.basic, (provider) => this.#basicEntry(provider))
    this.#ldap = reconcile(this.#ldap, providers?.ldap, (provider) => this.#ldapEntry(provider))
    this.#signedUrl = reconcile(this.#signedUrl, providers?.signedUrl, (provider) => ({
      provider,
      state: signedUrlState(provider, this.#stateContext(provider.name)),
    }))
    this.#publish()
    const kept = this.#keySets()
    for (const keySet of keySets) if (!kept.includes(keySet)) keySet.stop()
    for (const keySet of kept) void keySet.tick()
  }

  useCertificates({ authorities }: TlsMaterial): void {
    this.#authorities = authorities
  }

  everySecond(): void {
    this.#counters.collect()
    this.#hasher.stopIfIdle()
    for (const keySet of this.#keySets()) void keySet.tick()
    for (const { users } of this.#ldap.values()) users.checkIfDue()
  }

  dependencies(): Dependency[] {
    return [
      ...this.#keySets().map(({ provider, contact }) =>
        providerDependency(this.#document!, 'jwks', provider.name, contact),
      ),
      ...[...this.#ldap].map(([name, { users }]) => providerDependency(this.#document!, 'ldap', name, users.contact)),
    ]
  }

  metrics(page: Page): void {
    this.#counters.metrics(page)
    page.gauge(
      'haechi_auth_jwt_keys',
      'Usable keys of a JWT provider. With none, it refuses all tokens.',
      [...this.#jwt].map(([provider, { state }]) => [{ provider }, state.keys.length]),
    )
    page.counter(
      'haechi_auth_jwks_fetches_total',
      'Fetches of the key set of a JWT provider, by result.',
      this.#keySets().flatMap(({ provider, fetches }) =>
        Object.entries(fetches).map(([result, count]) => [{ provider: provider.name, result }, count] as const),
      ),
    )
    page.counter(
      'haechi_auth_ldap_checks_total',
      'Password checks that an LDAP provider has sent to its directory, by result.',
      [...this.#ldap].flatMap(([provider, { users }]) =>
        Object.entries(users.checks).map(([result, count]) => [{ provider, result }, count] as const),
      ),
    )
  }

  async stop(): Promise<void> {
    for (const keySet of this.#keySets()) keySet.stop()
    await this.#hasher.stop()
  }

  async #respond(message: AuthChannel['toService']): Promise<AuthChannel['toWorker']> {
    const { type, provider } = message
    if (type === 'refetch')
      return { type, provider, waitMs: (await this.#jwt.get(provider)?.keySet?.refetch()) ?? refetchMs }
    const entry = this.#basic.get(provider) ?? this.#ldap.get(provider)
    const result = (await entry?.users.check(message.credentials)) ?? 'unavailable'
    if (typeof result === 'string') await sleep(failureDelayMs)
    return { type, queue: message.queue, result }
  }

  #keySets(): KeySet[] {
    return [...this.#jwt.values()].flatMap(({ keySet }) => keySet ?? [])
  }

  #stateContext(name: string): StateContext {
    const { sealer, log } = this.#context
    return {
      version: ++this.#version,
      open: (secret) => openPassword(secret, sealer, 'auth-secret'),
      complain: (problem) => log('error', `authentication provider ${name}: ${problem}`),
    }
  }

  #jwtEntry(provider: JwtProvider): JwtEntry {
    const { name, jwksUrl, authority } = provider
    let keySet = this.#jwt.get(name)?.keySet
    if (jwksUrl === undefined) keySet = undefined
    else if (keySet?.provider.jwksUrl === jwksUrl && keySet.provider.authority === authority) keySet.provider = provider
    else {
      keySet = new KeySet(provider, {
        budgets: this.#context.services.get(BudgetService).budgets,
        log: this.#context.log,
        nowMs: () => performance.now(),
        authority: (wanted) => this.#authority(wanted),
        onChange: () => this.#keysChanged(name),
      })
    }
    return { provider, keySet, state: jwtState(provider, keySet?.keys, this.#stateContext(name)) }
  }

  #keysChanged(name: string): void {
    const entry = this.#jwt.get(name)
    if (entry === undefined) return
    entry.state = jwtState(entry.provider, entry.keySet?.keys, this.#stateContext(name))
    this.#publish()
  }

  #basicEntry(provider: BasicProvider): BasicEntry {
    const context = this.#stateContext(provider.name)
    const options = { hasher: this.#hasher, decoyKey: this.#context.key('basic decoy'), open: context.open }
    return { provider, state: basicState(provider, context), users: new Users(provider.users, options) }
  }

  #ldapEntry(provider: LdapProvider): LdapEntry {
    const context = this.#stateContext(provider.name)
    const contact = this.#ldap.get(provider.name)?.users.contact
    const { budgets } = this.#context.services.get(BudgetService)
    const users = new LdapUsers(provider, { ...context, budgets, authority: (name) => this.#authority(name) }, contact)
    return { provider, state: ldapState(provider, context), users }
  }

  #authority(name: string): string | undefined {
    return this.#authorities.find((one) => one.name === name)?.certificates
  }

  #publish(): void {
    const basic = new Map([...statesOf(this.#basic), ...statesOf(this.#ldap)])
    const state = { jwt: statesOf(this.#jwt), basic, signedUrl: statesOf(this.#signedUrl) }
    this.#channel.publish(this.#providers === undefined ? undefined : state)
  }
}
