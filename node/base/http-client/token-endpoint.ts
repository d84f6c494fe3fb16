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

/** Redeems a code that does not exist. It concerns no user, and gets no token. @returns the error, if any */
export function redeemUnknownCode(configuration: oidc.Configuration): Promise<unknown> {
  const parameters = {
    code: `haechi-check-${randomBytes(16).toString('hex')}`,
    code_verifier: oidc.randomPKCECodeVerifier(),
    redirect_uri: 'https://haechi.invalid/',
  }
  return oidc.genericGrantRequest(configuration, 'authorization_code', parameters).then(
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
