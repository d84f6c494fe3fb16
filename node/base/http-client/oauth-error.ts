/** Describes an identity provider's OAuth error (RFC 6749 §4.1.2.1, §5.2) for the log. */
import * as oidc from 'openid-client'

const maxQuoteLength: number = 300
const remedies: ReadonlyMap<string, string> = new Map([
  ['invalid_client', 'check `clientId` and `clientSecret`'],
  ['unauthorized_client', 'check `clientSecret`, and the grant types that the provider allows this client'],
  ['invalid_scope', 'check `scopes`'],
])

/**
 * The error's code, description and remedy, on one line. Undefined: it is no OAuth error.
 * @param secrets what the request carried; some providers quote it in the description
 */
export function describeOAuthError(
  error: unknown,
  secrets: readonly (string | null | undefined)[],
): string | undefined {
  const { error: code, error_description: description } = oauthFieldsOf(error)
  if (typeof code !== 'string') return undefined
  let text = typeof description === 'string' ? `${code}: ${description}` : code
  for (const secret of secrets)
    if (secret) text = text.replaceAll(secret, '…').replaceAll(encodeURIComponent(secret.toWellFormed()), '…')
  const quote = text
    .replaceAll(/[\p{Cc}\p{Cf}\s]+/gu, ' ')
    .slice(0, maxQuoteLength)
    .toWellFormed()
  return remedies.has(code) ? `${quote}; ${remedies.get(code)}` : quote
}

export function oauthFieldsOf(error: unknown): { readonly error?: unknown; readonly error_description?: unknown } {
  if (error instanceof oidc.ResponseBodyError || error instanceof oidc.AuthorizationResponseError) return error
  if (!(error instanceof oidc.WWWAuthenticateChallengeError)) return {}
  const [challenge] = error.cause
  // A Basic challenge rejects the client's credentials, and need not repeat the code.
  return { ...(challenge?.scheme === 'basic' ? { error: 'invalid_client' } : {}), ...challenge?.parameters }
}
