/** What a failed token request says about an OpenID provider, and a request that asks the provider just that. */
import { randomBytes } from 'node:crypto'
import * as oidc from 'openid-client'
import { oauthFieldsOf } from './oauth-error.ts'

/**
 * Whether the provider has refused the client's own credential (RFC 6749 §5.2). Keycloak reports that as
 * `unauthorized_client`, and Auth0 as `access_denied`. Some providers use the same codes for a wrong redirect URI,
 * which follows from the user's Host header.
 */
export function refusesClient(error: unknown): boolean {
  // The user's browser delivers an authorization response, and can forge it.
  if (error instanceof oidc.AuthorizationResponseError) return false
  const { error: code, error_description: description = '' } = oauthFieldsOf(error)
  const text = String(description)
  if (/redirect|reply (address|url)/i.test(text)) return false
  if (code === 'unauthorized_client') return /secret|credentials/i.test(text)
  return code === 'invalid_client' || (code === 'access_denied' && text === 'Unauthorized')
}

/**
 * What a failed token request shows. `refused`: the client's credential. `ambiguous`: either that or the redirect URI,
 * for which authentik sends the same response. `unavailable`: no regular response, which a forged code can also cause.
 */
export type TokenFault = 'refused' | 'ambiguous' | 'unavailable'

/** Undefined: the failure concerns only this user's grant. */
export function tokenFaultOf(error: unknown): TokenFault | undefined {
  if (refusesClient(error)) {
    const { error: code, error_description: description } = oauthFieldsOf(error)
    return code === 'invalid_client' && !/\ssecret\b/i.test(String(description)) ? 'ambiguous' : 'refused'
  }
  const status = statusOf(error)
  if (status !== 0) return status >= 500 || status === 404 ? 'unavailable' : undefined
  const isInvalid = error instanceof oidc.ClientError && /^OAUTH_(INVALID_RESPONSE|JWT_)/.test(error.code ?? '')
  return isInvalid || error instanceof oidc.AuthorizationResponseError ? undefined : 'unavailable'
}

/**
 * Sends the client's credential with a refresh token that does not exist. Providers treat that like any expired
 * session, and the request has no redirect URI and nothing from a visitor. @returns the error, if any
 */
export function refreshUnknownToken(configuration: oidc.Configuration): Promise<unknown> {
  return oidc.refreshTokenGrant(configuration, `haechi-check-${randomBytes(16).toString('hex')}`).then(
    () => undefined,
    (error: unknown) => error,
  )
}

/** Of the provider's response; 0: the error has none. */
export function statusOf(error: unknown): number {
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.WWWAuthenticateChallengeError)
    return error.status
  if (error instanceof Response) return error.status
  return error instanceof Error ? statusOf(error.cause) : 0
}

/** Of the provider's response; empty if the error has none. */
export function headersOf(error: unknown): Record<string, string> {
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.WWWAuthenticateChallengeError)
    return headersOf(error.response)
  if (error instanceof Response) return Object.fromEntries(error.headers)
  return error instanceof Error ? headersOf(error.cause) : {}
}
