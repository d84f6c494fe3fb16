/** Handles a user's return from the provider: starts a session, restarts the login, or shows a page with a link. */
import { Verdict, type FilterContext, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Gate } from '../../auth/filter/exports.ts'
import { isNavigation, originOf, redirectTo, targetOf, usesHttps } from './browser.ts'
import type { SessionData } from './channel.ts'
import { decodeState, encodeState, type ReturnedState } from './login-state.ts'
import { loginLifetimeMs, Logins, type Login } from './logins.ts'
import { Providers, type Provider } from './providers.ts'
import { challengeOf, failurePage, statusOf, type LoginFailure } from './replies.ts'
import { hostOf } from './seal.ts'
import { sessionCookies, sessionTooLarge } from './session-cookies.ts'
import { errorPagesOf } from '../../../traffic/proxy/http/error-pages.ts'

/** Of one login. Browsers follow 20 redirects, and a pass through the provider takes up to four. */
const maxRestarts = 3

/** A provider that a request to a shared path may be meant for. */
export interface Candidate {
  readonly provider: Provider
  readonly gate: Gate
}

/** @param candidates at least one. @returns one of `Verdict` */
export function serveCallback(
  context: FilterContext,
  exchange: FilterExchange,
  head: Head,
  candidates: readonly Candidate[],
): number {
  const origin = originOf(head, exchange.client)
  const { gate } = candidates[0]!
  if (origin === undefined || head.method !== Method.get)
    return gate.deny(exchange, 'invalid', gate.reply('invalid', challengeOf(gate)))
  const url = new URL(origin + targetOf(head))
  const callbacks = candidates.map((candidate) => new Callback(context, exchange, head, candidate, url))
  const callback =
    callbacks.find(({ login }) => login !== undefined) ??
    callbacks.find(({ state }) => state !== undefined) ??
    callbacks.find(({ hasSession }) => hasSession) ??
    callbacks[0]!
  return callback.serve()
}

/** A callback, as one provider reads it. */
class Callback {
  readonly state: ReturnedState | undefined
  /** Undefined: the browser has no cookie of this login. */
  readonly login: Login | undefined
  readonly #context: FilterContext
  readonly #exchange: FilterExchange
  readonly #provider: Provider
  readonly #gate: Gate
  readonly #url: URL
  readonly #logins: Logins
  readonly #secure: boolean
  /** The page that the user asked for. After the origin, even a target like `//other.example` is a local path. */
  readonly #target: string
  /** The Set-Cookie line that deletes the login's cookie. */
  readonly #endLogin: string
  #head: Head

  constructor(context: FilterContext, exchange: FilterExchange, head: Head, { provider, gate }: Candidate, url: URL) {
    this.#context = context
    this.#exchange = exchange
    this.#head = head
    this.#provider = provider
    this.#gate = gate
    this.#url = url
    this.#secure = usesHttps(head, exchange.client)
    this.#logins = new Logins(gate.provider, provider.plan, head, this.#secure)
    this.state = decodeState(provider.plan.loginKey, hostOf(head), url.searchParams.get('state') ?? '')
    this.login = this.state === undefined ? undefined : this.#logins.find(this.state.id)
    this.#target = (this.login ?? this.state)?.target ?? '/'
    this.#endLogin = this.login === undefined ? '' : this.#logins.end(this.state!.id)
  }

  get hasSession(): boolean {
    const { sessions, plan } = this.#provider
    const session = sessions.find(this.#head, this.#secure, plan, Date.now())
    return session !== undefined && Date.now() < session.confirmedEpochMs + plan.lifetimeMs
  }

  serve(): number {
    const { login } = this
    const error = this.#url.searchParams.get('error')
    // Keycloak reports an expired login page in this way, and expects a new authorization request.
    const expiredAtProvider = error === 'temporarily_unavailable'
    if (login !== undefined && Date.now() < login.expiresEpochMs && !expiredAtProvider) return this.#redeem(login)
    // Another tab has logged in, or the user has gone back to a finished login.
    if (this.hasSession) return this.#redirect(this.#target, this.#endLogin)
    if (error === 'access_denied') return this.#fail('forbidden')
    return this.#mayRestart() ? this.#restart() : this.#fail('invalid')
  }

  #mayRestart(): boolean {
    const { state } = this
    if (state === undefined || !isNavigation(this.#head)) return false
    // A browser that returns in time without any login cookie probably refuses cookies.
    const lostCookies = Date.now() < state.beganEpochMs + loginLifetimeMs && this.#logins.isEmpty
    return state.restarts < (lostCookies ? 1 : maxRestarts)
  }

  #restart(): number {
    const restarts = this.state!.restarts + 1
    const login = { origin: this.#url.origin, target: this.#target, restarts, cookies: this.#endLogin }
    return Providers.of(this.#context.runtime).beginLogin(this.#exchange, this.#head, this.#gate, login)
  }

  #redeem({ nonce, verifier }: Login): number {
    const exchange = this.#exchange
    const client = Buffer.from(exchange.client.address).toString('latin1')
    const callback = { url: this.#url.href, state: this.#url.searchParams.get('state')!, nonce, verifier, client }
    const providers = Providers.of(this.#context.runtime)
    return providers.ask(exchange, this.#gate, { type: 'redeem', callback }, (outcome, head) => {
      this.#head = head
      if (outcome.result === 'allowed') this.#createSession(outcome.session)
      // The login's cookie stays, so that reloading the page tries again.
      else if (outcome.result === 'unavailable') this.#gate.deny(exchange, 'unavailable')
      else this.#fail(outcome.result === 'invalid' ? 'unconfirmed' : 'forbidden')
    })
  }

  #createSession(session: SessionData): number {
    const { plan } = this.#provider
    const name = this.#gate.provider
    const cookies = sessionCookies(name, plan, this.#exchange, this.#head, session)
    if (cookies === undefined) {
      this.#context.runtime.failures.add(sessionTooLarge(name))
      return this.#fail('forbidden')
    }
    if (cookies.count === 1) return this.#redirect(this.#target, this.#endLogin + cookies.lines)
    // A client that drops some of the cookies would log in again forever. Return here first, with no restart left.
    const check = { id: this.state!.id, target: this.#target, restarts: maxRestarts }
    const state = encodeState(plan.loginKey, hostOf(this.#head), check, Date.now(), Infinity)
    return this.#redirect(`${plan.callbackPath}?state=${state}`, this.#endLogin + cookies.lines)
  }

  #redirect(target: string, cookies: string): number {
    this.#exchange.reply(redirectTo(this.#url.origin + target, cookies))
    return Verdict.replied
  }

  #fail(failure: LoginFailure): number {
    const gate = this.#gate
    const refusal = failure === 'forbidden' ? 'forbidden' : 'invalid'
    const fields = (refusal === 'invalid' ? challengeOf(gate) : '') + this.#endLogin
    const hasOwnPage = errorPagesOf(this.#context).customPage(statusOf(failure)) !== undefined
    const page = hasOwnPage
      ? gate.reply(refusal, fields)
      : failurePage(failure, this.#url.origin + this.#target, fields)
    return gate.deny(this.#exchange, refusal, page)
  }
}
