/** The main thread's part of login: it gives the workers their settings and keys, and talks to the OpenID providers. */
import { createHmac } from 'node:crypto'
import { openPassword } from '../../certificates/passwords.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { ForwardProvider, OidcProvider } from '../../config/schema/filters/login.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { Page } from '../../observe/metrics.ts'
import type { ServiceChannel } from '../../proxy/control/channels.ts'
import { satisfies } from '../../proxy/filters/auth/core/claims.ts'
import { loginChannel, maxSessionBytes } from '../../proxy/filters/login/channel.ts'
import type { Callback, LoginChannel, OidcPlan, Outcome } from '../../proxy/filters/login/channel.ts'
import { FailureLog } from '../../proxy/telemetry/failure-log.ts'
import type { TlsMaterial } from '../../proxy/tls/material.ts'
import type { EdgeContext, EdgeService } from '../core/context.ts'
import type { Access } from './client.ts'
import { Connection } from './connection.ts'
import { claimNamesOf, policyOf, sessionOf, type SessionPolicy } from './session-policy.ts'

interface Provider {
  readonly settings: OidcProvider
  readonly policy: SessionPolicy
  readonly logins: Record<Outcome['result'], number>
  connection: Connection
  /** The failure of discovery that was logged last. */
  logged: string
}

export class LoginService implements EdgeService {
  readonly #context: EdgeContext
  readonly #channel: ServiceChannel<LoginChannel>
  readonly #failures = new FailureLog()
  #forward: readonly ForwardProvider[] = []
  #oidc = new Map<string, Provider>()
  #authorities: TlsMaterial['authorities'] = []

  constructor(context: EdgeContext) {
    this.#context = context
    const channel = (this.#channel = context.channels.get<LoginChannel>(loginChannel))
    channel.onMessage = (worker, { ticket, provider, callback }) =>
      void this.#serve(provider, callback).then((outcome) => channel.send(worker, { ticket, outcome }))
  }

  configure(document: ConfigurationDocument): void {
    const before = this.#oidc
    this.#forward = document.authProviders?.forward ?? []
    this.#oidc = new Map()
    for (const settings of document.authProviders?.oidc ?? []) {
      const old = before.get(settings.name)
      before.delete(settings.name)
      this.#oidc.set(settings.name, {
        settings,
        policy: policyOf(settings, document),
        logins: old?.logins ?? { allowed: 0, invalid: 0, forbidden: 0, unavailable: 0 },
        connection: this.#connect(settings, old?.connection),
        logged: old?.logged ?? '',
      })
    }
    for (const { connection } of before.values()) connection.close()
    this.#publish()
  }

  useCertificates({ authorities }: TlsMaterial): void {
    this.#authorities = authorities
    for (const provider of this.#oidc.values())
      provider.connection = this.#connect(provider.settings, provider.connection)
    this.#publish()
  }

  everySecond(): void {
    for (const { connection } of this.#oidc.values()) connection.poll()
    this.#failures.flush(performance.now(), ({ text, count }) => this.#context.log('warn', text, { count }))
  }

  metrics(page: Page): void {
    const providers = [...this.#oidc]
    page.gauge(
      'haechi_oidc_provider_up',
      '1 when the last discovery at the OpenID provider succeeded, else 0.',
      providers.map(([provider, { connection }]) => [{ provider }, connection.isUp ? 1 : 0]),
    )
    page.counter(
      'haechi_oidc_logins_total',
      'Returns of users from the OpenID provider, by result.',
      providers.flatMap(([provider, { logins }]) =>
        Object.entries(logins).map(([result, count]) => [{ provider, result }, count] as const),
      ),
    )
  }

  stop(): void {
    for (const { connection } of this.#oidc.values()) connection.close()
  }

  /** Keeps a connection whose settings have not changed. */
  #connect(settings: OidcProvider, before: Connection | undefined): Connection {
    const access = this.#accessOf(settings)
    if (before !== undefined && JSON.stringify(before.access) === JSON.stringify(access)) return before
    before?.close()
    return new Connection(access, () => this.#discovered(settings.name))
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
    const forward = new Map(this.#forward.map((provider) => [provider.name, provider]))
    const oidc = new Map([...this.#oidc].map(([name, provider]) => [name, this.#planOf(provider)]))
    this.#channel.publish(forward.size + oidc.size === 0 ? undefined : { forward, oidc })
  }

  #planOf({ settings, policy, connection }: Provider): OidcPlan {
    const { name, issuer, clientId, callbackPath, logoutPath } = settings
    const keyOf = (...parts: unknown[]): Uint8Array => {
      const hmac = createHmac('sha256', this.#context.key('login'))
      return new Uint8Array(hmac.update(JSON.stringify([name, issuer, clientId, ...parts])).digest())
    }
    return {
      callbackPath,
      logoutPath,
      lifetimeMs: durationMs(settings.sessionLifetime),
      loginKey: keyOf('login'),
      sessionKey: keyOf('session', this.#secretOf(settings), policy),
      authorizationUrl: connection.isUp ? connection.client?.authorizationUrl : undefined,
      logoutUrl: connection.client?.logoutUrl ?? settings.postLogoutUrl,
    }
  }

  async #serve(name: string, callback: Callback | undefined): Promise<Outcome> {
    const provider = this.#oidc.get(name)
    if (provider === undefined) return { result: 'unavailable' }
    if (callback === undefined) {
      await provider.connection.discover()
      return provider.connection.isUp ? { result: 'allowed', session: '' } : { result: 'unavailable' }
    }
    // Claims that are nested deeply enough overflow the stack.
    const outcome = await this.#logIn(provider, callback).catch((error: unknown) =>
      this.#refuse(name, 'invalid', String(error)),
    )
    provider.logins[outcome.result]++
    return outcome
  }

  #refuse(name: string, result: Exclude<Outcome['result'], 'allowed'>, cause: string): Outcome {
    this.#failures.add(`login at OIDC provider ${name} failed: ${cause}`)
    return { result }
  }

  async #logIn({ settings: { name }, policy, connection }: Provider, callback: Callback): Promise<Outcome> {
    const redeemed = await connection.redeem(callback, claimNamesOf(policy))
    if (redeemed.result !== 'allowed') return this.#refuse(name, redeemed.result, redeemed.cause)
    // Workers seal with the newest key, which must not vouch for a login under older rules.
    const current = this.#oidc.get(name)
    if (current?.connection !== connection || JSON.stringify(current.policy) !== JSON.stringify(policy))
      return this.#refuse(name, 'invalid', 'the settings changed during the token exchange')
    const unmet = policy.required.find((rule) => !satisfies(redeemed.claims, [rule]))
    if (unmet !== undefined)
      return this.#refuse(name, 'forbidden', `the claim ${unmet.name} is missing or has no allowed value`)
    const session = JSON.stringify(sessionOf(redeemed.claims, policy))
    if (Buffer.byteLength(session) > maxSessionBytes)
      return this.#refuse(
        name,
        'forbidden',
        `the claims exceed the ${maxSessionBytes} bytes of a session; shorten claimHeaders`,
      )
    return { result: 'allowed', session }
  }
}
