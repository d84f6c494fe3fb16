/** OpenID provider client: authorization code flow with PKCE, state and nonce (OpenID Connect Core §3.1, RFC 7636). */
import * as oidc from 'openid-client'
import { usersMessages } from '../../../messages/en/users.ts'
import { MessageError, textOf } from '../../../messages/message.ts'
import { secretAuthentication } from '../../base/http-client/client-secret.ts'
import { isComplete, isRoleClaimOmitted, userNameOf } from './provider-claims.ts'
import { type Access, reasonOf } from './provider-access.ts'
import { sendOutbound } from '../../base/http-client/outbound.ts'
import { readBody } from '../../base/http-client/send.ts'
import { describeOAuthError } from '../../base/http-client/oauth-error.ts'
import {
  headersOf,
  refreshUnknownToken,
  refusesClient,
  statusOf,
  type TokenFault,
  tokenFaultOf,
} from '../../base/http-client/token-endpoint.ts'
import { retryAfterOf } from '../../observe/budget/outcome.ts'
import type { TokenCheck } from '../../observe/dependencies/token-contact.ts'

/** The timeout of one request to the provider. */
const timeoutS = 10
const maxResponseBytes = 1024 * 1024
/** How long the provider's metadata is cached. */
const metadataCacheMs = 3600_000

/** The values of an authorization request that the callback must match. */
export interface PendingSignIn {
  readonly state: string
  readonly nonce: string
  readonly verifier: string
  readonly redirectUri: string
}

/** A token request has failed, perhaps because of the provider or of Haechi's own credential. */
export class TokenFailure extends Error {
  readonly fault: TokenFault

  constructor(fault: TokenFault, message: string) {
    super(message)
    this.fault = fault
  }
}

export class ProviderClient {
  #known:
    | { readonly key: string; readonly untilMs: number; readonly configuration: Promise<oidc.Configuration> }
    | undefined

  /** Returns the authorization URL for the browser. Rejects if OpenID discovery fails. */
  async begin(access: Access, redirectUri: string): Promise<{ readonly url: string; readonly pending: PendingSignIn }> {
    const configuration = await this.#configuration(access)
    const pending = {
      state: oidc.randomState(),
      nonce: oidc.randomNonce(),
      verifier: oidc.randomPKCECodeVerifier(),
      redirectUri,
    }
    const url = oidc.buildAuthorizationUrl(configuration, {
      redirect_uri: redirectUri,
      scope: access.settings.scopes,
      state: pending.state,
      nonce: pending.nonce,
      code_challenge: await oidc.calculatePKCECodeChallenge(pending.verifier),
      code_challenge_method: 'S256',
    })
    return { url: url.href, pending }
  }

  /** Exchanges the callback's `query` for the user's claims. Rejects if any check fails. */
  async finish(
    access: Access,
    { state, nonce, verifier, redirectUri }: PendingSignIn,
    query: string,
  ): Promise<Readonly<Record<string, unknown>> & { readonly iss: string; readonly sub: string }> {
    const configuration = await this.#configuration(access)
    const tokens = await oidc
      .authorizationCodeGrant(configuration, new URL(`${redirectUri}?${query}`), {
        pkceCodeVerifier: verifier,
        expectedState: state,
        expectedNonce: nonce,
        idTokenExpected: true,
      })
      .catch((error: unknown) => {
        const refusal = describeOAuthError(error, [access.secret, verifier, new URLSearchParams(query).get('code')])
        const fault = tokenFaultOf(error)
        if (fault !== undefined) throw new TokenFailure(fault, refusal ?? textOf(reasonOf(error)))
        throw refusal === undefined ? error : new Error(refusal)
      })
    const claims = tokens.claims()
    if (claims === undefined) throw new Error('the provider gave no ID token')
    const { settings } = access
    // Userinfo only fills gaps in the ID token, and some providers refuse their own access tokens there.
    if (isComplete(claims, settings) || configuration.serverMetadata().userinfo_endpoint === undefined) return claims
    try {
      return { ...(await oidc.fetchUserInfo(configuration, tokens.access_token, claims.sub)), ...claims }
    } catch (error) {
      const hasName = userNameOf(claims, settings) !== undefined
      // The token itself explains the missing role claim, and the caller reports that.
      if (hasName && isRoleClaimOmitted(claims, settings)) return claims
      const claim = hasName ? settings.roleClaim : settings.nameClaim
      throw new Error(`the ID token has no usable claim ${claim}, and the userinfo request failed`, { cause: error })
    }
  }

  #configuration(access: Access): Promise<oidc.Configuration> {
    const key = JSON.stringify(access)
    if (this.#known?.key === key && this.#known.untilMs > performance.now()) return this.#known.configuration
    const configuration = discover(access)
    const known = { key, untilMs: performance.now() + metadataCacheMs, configuration }
    this.#known = known
    // Do not cache a failed discovery.
    configuration.catch(() => {
      if (this.#known === known) this.#known = undefined
    })
    return configuration
  }
}

/** Why the provider's metadata cannot be read, if it cannot. Never rejects. @param open may throw */
export async function checkMetadata(
  open: () => Access,
): Promise<Pick<TokenCheck, 'cause' | 'retryAfterMs'> | undefined> {
  try {
    await discover(open())
    return undefined
  } catch (error) {
    return { cause: reasonOf(error), retryAfterMs: retryAfterOf(headersOf(error), Date.now()) }
  }
}

/** Asks the token endpoint without a user. Never rejects. @param open may throw */
export async function checkTokenEndpoint(open: () => Access): Promise<TokenCheck> {
  try {
    const access = open()
    const error = await refreshUnknownToken(await discover(access))
    const status = statusOf(error)
    const cause = describeOAuthError(error, [access.secret]) ?? reasonOf(error)
    if (refusesClient(error)) return { result: 'refused', status, cause }
    const retryAfterMs = retryAfterOf(headersOf(error), Date.now())
    return { result: error !== undefined && status === 0 ? 'unreachable' : 'responded', status, cause, retryAfterMs }
  } catch (error) {
    return { result: 'unreachable', status: 0, cause: reasonOf(error) }
  }
}

async function discover({ settings, secret, authorities }: Access): Promise<oidc.Configuration> {
  const issuer = new URL(settings.issuer)
  return await oidc.discovery(
    issuer,
    settings.clientId,
    undefined,
    secret === '' ? oidc.None() : secretAuthentication(secret),
    {
      [oidc.customFetch]: fetchTrusting(authorities),
      timeout: timeoutS,
      // `isIssuer` lets http through on loopback only.
      execute: issuer.protocol === 'http:' ? [oidc.allowInsecureRequests] : [],
    },
  )
}

/** Whether the URL is allowed as an issuer: https, or http on loopback. */
export function isIssuer(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, hostname, search, hash, username } = new URL(text)
  return (
    search === '' &&
    hash === '' &&
    username === '' &&
    (protocol === 'https:' || (protocol === 'http:' && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname)))
  )
}

/** Replaces `fetch`, which has no option for custom CA certificates. */
function fetchTrusting(authorities: string | undefined): oidc.CustomFetch {
  return async (url, { method, headers, body, signal }) => {
    const response = await sendOutbound(new URL(url), {
      method,
      headers: { ...headers, connection: 'close' },
      // openid-client sends only forms.
      body: body === undefined || body === null ? undefined : String(body),
      allowed: 'any',
      signal,
      ca: authorities,
    })
    const tooLarge = (): Error => new MessageError(usersMessages.providerResponseTooLarge())
    const bytes = await readBody(response.body, maxResponseBytes, tooLarge)
    const { status } = response
    const fields = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)])
    return new Response([204, 205, 304].includes(status) ? null : new Uint8Array(bytes), { status, headers: fields })
  }
}
