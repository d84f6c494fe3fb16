/**
 * The callback and logout paths of OIDC login. The filter runs on every route of a listener that uses an OIDC provider,
 * because these paths may match any route. It also keeps the login's cookies from the members of the other routes.
 */
import { regexOf, type Regex } from '../../../config/values/regex.ts'
import type { Exchange } from '../../http/exchange.ts'
import { Verdict, type FilterContext, type FilterFactory } from '../../http/filter.ts'
import { ascii } from '../../http/message/bytes.ts'
import { localReply } from '../../http/message/errors.ts'
import { Method, type Head } from '../../http/message/head.ts'
import { pathEndOf } from '../../route/path.ts'
import type { RoutePlan } from '../../route/plan.ts'
import { same } from '../../route/rules.ts'
import type { ListenerPlan } from '../../route/table.ts'
import { Gate } from '../auth/core/gate.ts'
import { settingsOf } from '../core/settings.ts'
import { isCrossSite, originOf, redirectTo, targetOf, usesHttps } from './browser.ts'
import { removeLoginCookies } from './cookies.ts'
import { Logins, type Login } from './logins.ts'
import { unauthorized } from './oidc.ts'
import { Providers, type Provider } from './providers.ts'
import { hostOf } from './seal.ts'

export const loginEndpoints: FilterFactory = (context) => {
  const { plan } = context.listener
  const names = plan.auth?.providers.filter(({ type }) => type === 'oidc').map(({ name }) => name) ?? []
  if (names.length === 0 || plan.redirectToHttps > 0) return undefined
  const providers = Providers.of(context.runtime)
  const plans = names.flatMap((name) => providers.get(name)?.plan ?? [])
  const paths = [...new Set(plans.flatMap(({ callbackPath, logoutPath }) => [callbackPath, logoutPath]))].map(ascii)
  // The guard still needs the cookies, and removes them itself.
  const isGuarded = names.includes(settingsOf(context, 'auth')?.provider ?? '')
  return {
    onRequestHead(exchange, head) {
      const pathEnd = pathEndOf(head.buffer, head.targetStart, head.targetEnd)
      for (let i = 0; i < paths.length; i++) {
        if (!same(head.buffer, head.targetStart, pathEnd, paths[i]!)) continue
        const verdict = new EndpointRequest(context, exchange, head).serve(names, paths[i]!.toString('latin1'))
        if (verdict !== Verdict.continue) return verdict
      }
      if (!isGuarded) removeLoginCookies(head)
      return Verdict.continue
    },
  }
}

/** Whether a request to this host can need a login at the provider. On other hosts, its paths are the application's. */
function guardsHost({ settings, routes }: ListenerPlan, provider: string, host: string): boolean {
  const uses = ({ auth }: RoutePlan['settings']): boolean => auth?.provider === provider && auth.enabled !== false
  return uses(settings) || routes.some((route) => uses(route.settings) && matchesHost(route, host))
}

const hostRegexes = new WeakMap<RoutePlan, Regex>()

function matchesHost(route: RoutePlan, host: string): boolean {
  const { exactHosts, hostSuffixes, hostRegex } = route
  if (exactHosts.includes(host) || hostSuffixes.some((suffix) => host.endsWith(suffix))) return true
  if (hostRegex === '') return exactHosts.length + hostSuffixes.length === 0
  const regex = hostRegexes.get(route) ?? regexOf(hostRegex, true)
  hostRegexes.set(route, regex)
  return regex.test(ascii(host), 0, host.length)
}

interface Candidate {
  readonly provider: Provider
  readonly gate: Gate
}

/** One request to a callback or logout path. Several providers may share the path: the cookies tell which is meant. */
class EndpointRequest {
  readonly #context: FilterContext
  readonly #exchange: Exchange
  readonly #head: Head
  readonly #host: string
  readonly #secure: boolean

  constructor(context: FilterContext, exchange: Exchange, head: Head) {
    this.#context = context
    this.#exchange = exchange
    this.#head = head
    this.#host = hostOf(head)
    this.#secure = usesHttps(head, exchange.client)
  }

  /** @returns one of `Verdict` */
  serve(names: readonly string[], path: string): number {
    const context = this.#context
    const candidates = names.flatMap((name) => {
      const provider = Providers.of(context.runtime).get(name)
      if (provider === undefined || !guardsHost(context.listener.plan, name, this.#host)) return []
      return [{ provider, gate: new Gate(context, name, []) }]
    })
    const callbacks = candidates.filter(({ provider }) => provider.plan.callbackPath === path)
    if (callbacks.length > 0) return this.#callback(callbacks)
    const logouts = candidates.filter(({ provider }) => provider.plan.logoutPath === path)
    return logouts.length > 0 ? this.#logout(logouts) : Verdict.continue
  }

  #withSession(candidates: readonly Candidate[]): Candidate | undefined {
    return candidates.find(
      ({ provider: { sessions, plan } }) =>
        sessions.find(this.#head, this.#secure, plan.lifetimeMs, Date.now()) !== undefined,
    )
  }

  #callback(candidates: readonly Candidate[]): number {
    const head = this.#head
    const exchange = this.#exchange
    const origin = originOf(head, exchange.client)
    const { gate } = candidates[0]!
    if (origin === undefined || head.method !== Method.get) return gate.deny(exchange, 'invalid', unauthorized(gate))
    const url = new URL(origin + targetOf(head))
    for (const candidate of candidates) {
      const logins = new Logins(candidate.gate.provider, candidate.provider.plan.loginKey, head, this.#secure)
      const login = logins.find(url.searchParams.get('state') ?? '', Date.now())
      if (login !== undefined) return this.#redeem(candidate, login, url, logins.end(login))
    }
    // Without a session, a redirect would loop forever in a browser that refuses cookies.
    if (this.#withSession(candidates) === undefined) return gate.deny(exchange, 'invalid', unauthorized(gate))
    // The user has gone back to a finished login.
    exchange.reply(redirectTo(`${origin}/`))
    return Verdict.replied
  }

  #redeem({ provider, gate }: Candidate, { target, ...secrets }: Login, url: URL, endLogin: string): number {
    const exchange = this.#exchange
    const callback = { ...secrets, url: url.href, client: Buffer.from(exchange.client.address).toString('latin1') }
    return Providers.of(this.#context.runtime).ask(exchange, gate, callback, (outcome) => {
      if (outcome.result === 'allowed') {
        const { sessions, plan } = provider
        const session = sessions.create(this.#host, this.#secure, outcome.session, plan.lifetimeMs, Date.now())
        // After the origin, even a target like `//other.example` is a local path.
        exchange.reply(redirectTo(url.origin + target, endLogin + session))
      } else if (outcome.result === 'invalid') gate.deny(exchange, 'invalid', unauthorized(gate, endLogin))
      else if (outcome.result === 'forbidden') gate.deny(exchange, 'forbidden', gate.reply('forbidden', endLogin))
      // The login's cookie stays, so that reloading the page tries again.
      else gate.deny(exchange, 'unavailable')
    })
  }

  #logout(candidates: readonly Candidate[]): number {
    const exchange = this.#exchange
    const { provider, gate } = this.#withSession(candidates) ?? candidates[0]!
    if (isCrossSite(this.#head)) return gate.deny(exchange, 'forbidden')
    const cookies = candidates.map((candidate) => candidate.provider.sessions.end(this.#secure)).join('')
    const { logoutUrl } = provider.plan
    exchange.reply(
      logoutUrl === undefined
        ? localReply(200, 'text/plain', 'You are logged out.\n', `Cache-Control: no-store\r\n${cookies}`)
        : redirectTo(logoutUrl, cookies),
    )
    return Verdict.replied
  }
}
