/** The guard of OIDC login: it admits requests with a session, and sends browsers without one to the provider. */
import type { Exchange } from '../../http/exchange.ts'
import type { LocalReply } from '../../http/message/errors.ts'
import type { Head } from '../../http/message/head.ts'
import { unavailableGuard, type Gate, type GuardFactory } from '../auth/core/gate.ts'
import { isNavigation, originOf, redirectTo, returnTargetOf, usesHttps } from './browser.ts'
import type { OidcPlan } from './channel.ts'
import { removeLoginCookies } from './cookies.ts'
import { Logins } from './logins.ts'
import { Providers } from './providers.ts'

/** A 401 needs a challenge (RFC 9110 §15.5.2). Browsers do not know this scheme, so they show no password prompt. */
export function unauthorized(gate: Gate, fields = ''): LocalReply {
  return gate.reply('missing', `WWW-Authenticate: Cookie realm="${gate.provider}"\r\n${fields}`)
}

export const oidcGuard: GuardFactory = ({ runtime }, gate) => {
  const providers = Providers.of(runtime)
  const provider = providers.get(gate.provider)
  if (provider === undefined) return unavailableGuard(gate)
  let refusal: LocalReply | undefined

  // Apart from the hook, whose requests would otherwise each allocate the context of this closure.
  const beginAfterDiscovery = (exchange: Exchange, origin: string): number =>
    providers.ask(exchange, gate, undefined, (_outcome, head) => begin(exchange, head, gate, provider.plan, origin))

  return {
    onRequestHead(exchange, head) {
      const { plan, sessions } = provider
      const identity = sessions.find(head, usesHttps(head, exchange.client), plan.lifetimeMs, Date.now())
      if (identity !== undefined) {
        removeLoginCookies(head)
        return gate.allow(exchange, head, identity)
      }
      const origin = isNavigation(head) ? originOf(head, exchange.client) : undefined
      if (origin === undefined) return gate.deny(exchange, 'missing', (refusal ??= unauthorized(gate)))
      if (plan.authorizationUrl === undefined) return beginAfterDiscovery(exchange, origin)
      return begin(exchange, head, gate, plan, origin)
    },
  }
}

/** Replies with an authorization request (OpenID Connect Core §3.1.2.1). */
function begin(exchange: Exchange, head: Head, gate: Gate, plan: OidcPlan, origin: string): number {
  if (plan.authorizationUrl === undefined) return gate.deny(exchange, 'unavailable')
  const logins = new Logins(gate.provider, plan.loginKey, head, usesHttps(head, exchange.client))
  const { parameters, cookies } = logins.begin(returnTargetOf(head), Date.now())
  const redirectUri = encodeURIComponent(origin + plan.callbackPath)
  const location = `${plan.authorizationUrl}&redirect_uri=${redirectUri}&${parameters}`
  return gate.deny(exchange, 'missing', redirectTo(location, cookies))
}
