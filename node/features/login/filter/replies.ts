/** The replies of OIDC login to a request without a session. */
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { localReply, referencePlaceholder, type LocalReply } from '../../../traffic/proxy/http/message/errors.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { Gate } from '../../auth/filter/exports.ts'
import { redirectTo, usesHttps } from './browser.ts'
import type { OidcPlan } from './channel.ts'
import type { LoginState } from './login-state.ts'
import { Logins } from './logins.ts'

/** A 401 needs a challenge (RFC 9110 §15.5.2). Browsers do not know this scheme, so they show no password prompt. */
export const challengeOf = (gate: Gate): string => `WWW-Authenticate: Cookie realm="${gate.provider}"\r\n`

export interface NewLogin extends Omit<LoginState, 'id'> {
  readonly origin: string
  /** Further Set-Cookie lines. */
  readonly cookies?: string
}

/** Replies with an authorization request (OpenID Connect Core §3.1.2.1). @returns `Verdict.replied` */
export function redirectToProvider(
  exchange: FilterExchange,
  head: Head,
  gate: Gate,
  plan: OidcPlan,
  login: NewLogin,
): number {
  if (plan.authorizationUrl === undefined) return gate.deny(exchange, 'unavailable')
  const logins = new Logins(gate.provider, plan, head, usesHttps(head, exchange.client))
  const { parameters, cookies } = logins.begin(login.target, login.restarts, Date.now())
  const redirectUri = encodeURIComponent(login.origin + plan.callbackPath)
  const location = `${plan.authorizationUrl}&redirect_uri=${redirectUri}&${parameters}`
  return gate.deny(exchange, 'missing', redirectTo(location, cookies + (login.cookies ?? '')))
}

const failures = {
  invalid: {
    status: 401,
    code: 'auth-required',
    text: 'The login could not be completed. Check that your browser accepts cookies from this site.',
  },
  unconfirmed: {
    status: 401,
    code: 'auth-required',
    text: 'The identity provider did not confirm the login. If this happens again, tell the operator of this site.',
  },
  forbidden: {
    status: 403,
    code: 'auth-forbidden',
    text: 'The login was cancelled, or your account has no access to this site.',
  },
} as const

export type LoginFailure = keyof typeof failures

export const statusOf = (failure: LoginFailure): number => failures[failure].status

/** The page of a failed login. @param url of its link. @param fields further lines of `name: value` and CRLF */
export function failurePage(failure: LoginFailure, url: string, fields: string): LocalReply {
  const { status, code, text } = failures[failure]
  const href = url.replace(/["&'<>]/g, (character) => `&#${character.charCodeAt(0)};`)
  const body = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Login failed</title>
<h1>Login failed</h1>
<p>${text}</p>
<p><a href="${href}">Try again</a></p>
<p><small>Reference: ${referencePlaceholder}</small></p>
</html>
`
  // The page's own URL holds an authorization code.
  const policies = `Referrer-Policy: no-referrer\r\nContent-Security-Policy: default-src 'none'\r\n`
  const own = `X-Haechi-Error: ${code}\r\nCache-Control: no-store\r\n${policies}`
  return localReply(status, 'text/html; charset=utf-8', body, own + fields)
}
