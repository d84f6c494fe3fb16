/**
 * The callback and logout paths of OIDC login. The filter runs on every route of a listener that uses an OIDC provider,
 * because these paths may match any route. It also keeps the login's cookies from the members of the other routes.
 */
import { inherit } from '../../../config/inheritance/inherit.ts'
import { regexOf, type Regex } from '../../../config/values/regex.ts'
import {
  Verdict,
  type FilterContext,
  type FilterExchange,
  type FilterFactory,
} from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { localReply } from '../../../traffic/proxy/http/message/errors.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { hostNameIn } from '../../../traffic/proxy/route/matcher.ts'
import { pathEndOf } from '../../../traffic/proxy/route/path.ts'
import type { RoutePlan } from '../../../traffic/proxy/route/plan.ts'
import { same } from '../../../traffic/proxy/route/rules.ts'
import { Gate, requirementsOf } from '../../auth/filter/exports.ts'
import { isCrossSite, redirectTo, usesHttps } from './browser.ts'
import { serveCallback, type Candidate } from './callback.ts'
import { originalRequest, removeLoginCookies } from './cookies.ts'
import { Providers } from './providers.ts'
import { deleteSessionCookies } from './session-cookies.ts'
import { partsOf } from '../../../config/sites/policy.ts'
import { filtersNamed } from '../../../config/filters/resolve.ts'

const releasing = {
  onFinish(exchange: FilterExchange): void {
    originalRequest.get(exchange)?.release()
    originalRequest.set(exchange, undefined)
  },
}

export const loginEndpoints: FilterFactory = (context) => {
  const { plan } = context.listener
  const names = plan.auth?.providers.filter(({ type }) => type === 'oidc').map(({ name }) => name) ?? []
  if (names.length === 0 || (plan.redirectToHttps > 0 && plan.filters.clientAddress === undefined)) return undefined
  const providers = Providers.of(context.runtime)
  const plans = names.flatMap((name) => providers.get(name)?.plan ?? [])
  const paths = [...new Set(plans.flatMap(({ callbackPath, logoutPath }) => [callbackPath, logoutPath]))].map(ascii)
  // The guard still needs the cookies, and removes them itself.
  const guards = [...requirementsOf(context).keys()].filter((name) => names.includes(name)).length
  const isGuarded = guards > 0
  const { route, applied } = context
  const hasScripts = filtersNamed(applied, 'scripts').length > 0
  // A second guard, or that of the next route, comes after the cookies were removed.
  const keepsOriginal = guards > 1 || route?.rewrite?.last === true || route?.rules !== undefined || hasScripts
  return {
    ...(keepsOriginal && { ...releasing, onReroute: () => releasing }),
    onRequestHead(exchange, head) {
      if (plan.redirectToHttps > 0 && !exchange.client.secure) return Verdict.continue
      const pathEnd = pathEndOf(head.buffer, head.targetStart, head.targetEnd)
      // The listener's rules may have rewritten every path.
      const arrived =
        exchange.reroutes === 0 && head.originalTarget !== undefined ? ascii(head.originalTarget) : undefined
      for (let i = 0; i < paths.length; i++) {
        const wasAsked = arrived !== undefined && same(arrived, 0, pathEndOf(arrived, 0, arrived.length), paths[i]!)
        if (!wasAsked && !same(head.buffer, head.targetStart, pathEnd, paths[i]!)) continue
        const verdict = serve(context, exchange, head, names, paths[i]!.toString('latin1'))
        if (verdict !== Verdict.continue) return verdict
      }
      if (keepsOriginal && exchange.reroutes === 0) originalRequest.set(exchange, head.retain())
      if (!isGuarded) removeLoginCookies(head)
      return Verdict.continue
    },
  }
}

/** Whether a request to this host can need a login at the provider. On other hosts, its paths are the application's. */
function guardsHost({ listener, policy }: FilterContext, provider: string, host: string): boolean {
  const { settings, routes } = listener.plan
  const uses = ({ auth }: Partial<RoutePlan['settings']>): boolean =>
    auth?.provider === provider && auth.enabled !== false
  if (policy?.layers.some(({ site }) => partsOf(site).some(uses)) === true) return true
  const authOf = (route: RoutePlan) => ({ auth: inherit<typeof settings.auth>('auth', [settings, route.settings]) })
  return uses(settings) || routes.some((route) => uses(authOf(route)) && matchesHost(route, host))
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

/** One request to a callback or logout path, which several providers may share. @returns one of `Verdict` */
function serve(
  context: FilterContext,
  exchange: FilterExchange,
  head: Head,
  names: readonly string[],
  path: string,
): number {
  const candidates = names.flatMap((name) => {
    const provider = Providers.of(context.runtime).get(name)
    if (provider === undefined || !guardsHost(context, name, hostNameIn(head))) return []
    const guard = filtersNamed(context.applied, 'auth').find(({ settings }) => settings.provider === name)
    return [{ provider, gate: new Gate({ ...context, guard }, name, []) }]
  })
  const callbacks = candidates.filter(({ provider }) => provider.plan.callbackPath === path)
  if (callbacks.length > 0) return serveCallback(context, exchange, head, callbacks)
  const logouts = candidates.filter(({ provider }) => provider.plan.logoutPath === path)
  return logouts.length > 0 ? logOut(context, exchange, head, logouts) : Verdict.continue
}

function logOut(
  { runtime }: FilterContext,
  exchange: FilterExchange,
  head: Head,
  candidates: readonly Candidate[],
): number {
  const secure = usesHttps(head, exchange.client)
  const sessions = candidates.map(({ provider }) => provider.sessions.find(head, secure, provider.plan, Date.now()))
  const { provider, gate } = candidates.find((_, i) => sessions[i] !== undefined) ?? candidates[0]!
  if (isCrossSite(head)) return gate.deny(exchange, 'forbidden')
  for (const [i, session] of sessions.entries())
    if (session !== undefined) Providers.of(runtime).logOut(candidates[i]!.gate.provider, session)
  const cookies = candidates.map((candidate) => deleteSessionCookies(candidate.gate.provider, head, secure)).join('')
  const { logoutUrl } = provider.plan
  exchange.reply(
    logoutUrl === undefined
      ? localReply(200, 'text/plain', 'You are logged out.\n', `Cache-Control: no-store\r\n${cookies}`)
      : redirectTo(logoutUrl, cookies),
  )
  return Verdict.replied
}
