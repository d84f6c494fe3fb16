/** The main thread's part of login: it gives the workers their settings and keys, and talks to the OpenID providers. */
import { createHmac } from 'node:crypto'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { impliedMaxSessionLifetime, type OidcProvider } from '../schema.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { Budgets } from '../../../observe/budget/budget.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import { type LoginChannel, loginChannel, type OidcPlan, type Outcome, type Question } from '../filter/channel.ts'
import { allocateNotices, Notices } from '../../../traffic/proxy/shared/notices.ts'
import { FailureLog } from '../../../traffic/proxy/telemetry/failure-log.ts'
import type { TlsMaterial } from '../../../traffic/proxy/tls/material.ts'
import { BudgetService } from '../../../services/budget/service.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import { providerDependency } from '../../auth/service/exports.ts'
import type { Access } from './client.ts'
import { Connection } from './connection.ts'
import { ForwardContact } from './forward-contact.ts'
import { ProviderSessions, type Counters, type ProviderParts } from './provider-sessions.ts'
import { Refresher } from './refresher.ts'
import { policyOf } from './session-policy.ts'
import { StoredLogouts } from './stored-logouts.ts'

/** How long a request waits for a refresh without which its session is not valid. */
const requiredWaitMs = 30_000

const newCounters = (): Counters => ({ allowed: 0, invalid: 0, forbidden: 0, unavailable: 0 })

interface Provider extends ProviderParts {
  readonly settings: OidcProvider
  connection: Connection
  /** The failure of discovery that was logged last. */
  logged: string
}

export class LoginService implements Service {
  readonly #context: ServiceContext
  readonly #budgets: Budgets
  readonly #channel: ServiceChannel<LoginChannel>
  readonly #failures = new FailureLog()
  /** Holds more ids than a worker keeps, although both the worker and the service write a logout. */
  readonly #ended = new Notices(allocateNotices(65_536, 30))
  readonly #refresher: Refresher
  readonly #logouts: StoredLogouts
  readonly #optionalWaitMs: number
  #document: EffectiveDocument | undefined
  #forward = new Map<string, ForwardContact>()
  #oidc = new Map<string, Provider>()
  #authorities: TlsMaterial['authorities'] = []

  /** @param optionalWaitMs how long a request waits for a refresh while its session is valid without one */
  constructor(context: ServiceContext, optionalWaitMs: number = 2000) {
    this.#optionalWaitMs = optionalWaitMs
    this.#context = context
    this.#budgets = context.services.get(BudgetService).budgets
    const channel = (this.#channel = context.channels.get<LoginChannel>(loginChannel))
    this.#refresher = new Refresher(context.nodeId, context.peers, (id) => this.#ended.write(id))
    this.#logouts = new StoredLogouts(context, (id) => this.#refresher.end(id))
    channel.onMessage = (worker, message) => {
      const provider = this.#oidc.get(message.provider)
      if ('ticket' in message) {
        const { ticket, question } = message
        void this.#answer(provider, question).then((outcome) => channel.send(worker, { ticket, outcome }))
      } else if (provider !== undefined) {
        this.#refresher.logOut(message.logout, this.#sessionsOf(provider))
        this.#logouts.add(message.logout.id, message.logout.untilEpochMs)
      }
    }
  }

  configure(document: EffectiveDocument): void {
    const before = this.#oidc
    this.#document = document
    this.#forward = new Map(
      document.authProviders?.forward.map((provider) => {
        const known = this.#forward.get(provider.name) ?? new ForwardContact(provider, this.#budgets)
        known.provider = provider
        return [provider.name, known]
      }),
    )
    this.#oidc = new Map()
    for (const settings of document.authProviders?.oidc ?? []) {
      const old = before.get(settings.name)
      before.delete(settings.name)
      this.#oidc.set(settings.name, {
        name: settings.name,
        settings,
        lifetimeMs: durationMs(settings.sessionLifetime),
        policy: policyOf(settings, document),
        logins: old?.logins ?? newCounters(),
        refreshes: old?.refreshes ?? newCounters(),
        connection: this.#connect(settings, old?.connection),
        logged: old?.logged ?? '',
      })
    }
    for (const { connection } of before.values()) connection.close()
    // Before the workers get the keys with which they would accept these sessions.
    if (this.#oidc.size > 0) this.#logouts.load()
    this.#publish()
  }

  useCertificates({ authorities }: TlsMaterial): void {
    this.#authorities = authorities
    for (const provider of this.#oidc.values())
      provider.connection = this.#connect(provider.settings, provider.connection)
    this.#publish()
  }

  stateChanged(): void {
    if (this.#oidc.size > 0) this.#logouts.load()
  }

  everySecond(): void {
    for (const { connection } of this.#oidc.values()) connection.poll()
    for (const forward of this.#forward.values()) forward.collect()
    void this.#logouts.write()
    this.#failures.flush(performance.now(), ({ text, count }) => this.#context.log('warn', text, { count }))
  }

  dependencies(): Dependency[] {
    return [
      ...[...this.#oidc].map(([name, { connection }]) =>
        providerDependency(this.#document!, 'oidc', name, connection.contact),
      ),
      ...[...this.#forward].map(([name, { contact, provider }]) =>
        providerDependency(this.#document!, 'forward-auth', name, contact, provider.pool),
      ),
    ]
  }

  metrics(page: Page): void {
    const providers = [...this.#oidc]
    page.gauge(
      'haechi_oidc_provider_up',
      '1 when the last discovery at the OpenID provider succeeded, else 0.',
      providers.map(([provider, { connection }]) => [{ provider }, connection.isUp ? 1 : 0]),
    )
    const samplesOf = (counters: 'logins' | 'refreshes') =>
      providers.flatMap(([provider, parts]) =>
        Object.entries(parts[counters]).map(([result, count]) => [{ provider, result }, count] as const),
      )
    page.counter(
      'haechi_oidc_logins_total',
      'Returns of users from the OpenID provider, by result.',
      samplesOf('logins'),
    )
    page.counter('haechi_oidc_refreshes_total', 'Attempts to use a refresh token, by result.', samplesOf('refreshes'))
  }

  stop(): void {
    if (this.#context.kept !== undefined) void this.#logouts.write()
    for (const { connection } of this.#oidc.values()) connection.close()
  }

  /** Keeps a connection whose settings have not changed. */
  #connect(settings: OidcProvider, before: Connection | undefined): Connection {
    const access = this.#accessOf(settings)
    if (before !== undefined && JSON.stringify(before.access) === JSON.stringify(access)) return before
    before?.close()
    return new Connection(settings.name, access, this.#budgets, () => this.#discovered(settings.name), before)
  }

  /** @returns a text if the provider cannot be used */
  #accessOf(settings: OidcProvider): Access | string {
    const { issuer, clientId, scopes, postLogoutUrl, authority } = settings
    const clientSecret = this.#secretOf(settings)
    if (settings.clientSecret !== undefined && clientSecret === undefined)
      return 'the client secret was encrypted by another cluster'
    const ca = this.#authorities.find(({ name }) => name === authority)?.certificates
    if (authority !== undefined && ca === undefined) return `there is no CA named ${authority}`
    return { issuer, clientId, clientSecret, scopes, postLogoutUrl, ca }
  }

  #secretOf({ clientSecret }: OidcProvider): string | undefined {
    return clientSecret === undefined ? undefined : openPassword(clientSecret, this.#context.sealer, 'auth-secret')
  }

  #discovered(name: string): void {
    const provider = this.#oidc.get(name)!
    const { failure } = provider.connection
    if (failure !== provider.logged) {
      if (failure === '') this.#context.log('info', `OIDC provider ${name} is available`)
      else this.#context.log('warn', `OIDC provider ${name} is unavailable: ${failure}`)
    }
    provider.logged = failure
    this.#publish()
  }

  #publish(): void {
    const forward = new Map(
      [...this.#forward].map(([name, { provider, counters }]) => [name, { ...provider, counters }]),
    )
    const oidc = new Map([...this.#oidc].map(([name, provider]) => [name, this.#planOf(provider)]))
    this.#channel.publish(forward.size + oidc.size === 0 ? undefined : { forward, oidc, ended: this.#ended.memory })
  }

  #planOf({ settings, policy, lifetimeMs, connection }: Provider): OidcPlan {
    const { name, issuer, clientId, callbackPath, logoutPath } = settings
    const keyOf = (...parts: unknown[]): Uint8Array => {
      const hmac = createHmac('sha256', this.#context.key('login'))
      return new Uint8Array(hmac.update(JSON.stringify([name, issuer, clientId, ...parts])).digest())
    }
    return {
      terms: { issuer, required: policy.required },
      callbackPath,
      logoutPath,
      lifetimeMs,
      maxLifetimeMs: Math.max(lifetimeMs, durationMs(settings.maxSessionLifetime ?? impliedMaxSessionLifetime)),
      refreshes: settings.useRefreshTokens !== false,
      loginKey: keyOf('login'),
      sessionKey: keyOf('session', this.#secretOf(settings), policy),
      authorizationUrl: connection.isUp ? connection.client?.authorizationUrl : undefined,
      logoutUrl: connection.client?.logoutUrl ?? settings.postLogoutUrl,
    }
  }

  #sessionsOf(provider: Provider): ProviderSessions {
    return new ProviderSessions({ ...provider }, (text) => this.#failures.add(text))
  }

  /** Never rejects. */
  async #answer(provider: Provider | undefined, question: Question): Promise<Outcome> {
    if (provider === undefined) return { result: 'unavailable' }
    const { name, settings, connection, policy, lifetimeMs } = provider
    switch (question.type) {
      case 'discover':
        await connection.discover()
        return { result: 'unavailable' }
      case 'redeem':
        return this.#sessionsOf(provider).logIn(question.callback, settings.useRefreshTokens !== false, () => {
          const current = this.#oidc.get(name)
          return current?.connection === connection && JSON.stringify(current.policy) === JSON.stringify(policy)
        })
      case 'refresh': {
        const { session } = question
        const waitMs = Date.now() < session.confirmedEpochMs + lifetimeMs ? this.#optionalWaitMs : requiredWaitMs
        return this.#refresher.refresh(session, this.#sessionsOf(provider), waitMs)
      }
    }
  }
}
