/** The protocol with one OpenID provider, by `openid-client`. Only a node with an OIDC provider loads this file. */
import * as oidc from 'openid-client'
import { MessageError } from '../../../../messages/message.ts'
import type { OidcProvider } from '../schema.ts'
import { secretAuthentication } from '../../../base/http-client/client-secret.ts'
import { sendRequest } from '../../../base/http-client/request.ts'
import { satisfies, type Claims } from '../../auth/filter/exports.ts'
import type { Callback, Refresh } from '../filter/channel.ts'
import { describeOAuthError } from '../../../base/http-client/oauth-error.ts'
import {
  headersOf,
  refreshUnknownToken,
  refusesClient,
  statusOf,
  type TokenFault,
  tokenFaultOf,
} from '../../../base/http-client/token-endpoint.ts'
import { retryAfterOf } from '../../../observe/budget/outcome.ts'
import type { TokenCheck } from '../../../observe/dependencies/token-contact.ts'
import type { Grant } from './grants.ts'

/** Of each request to the provider. */
const timeoutMs = 10_000
const maxResponseBytes = 1024 * 1024
/** Of the authorization and logout URLs, which go into redirects. */
const maxUrlBytes = 12 * 1024

/** What a client depends on, with the secrets in clear. */
export interface Access extends Pick<OidcProvider, 'issuer' | 'clientId' | 'scopes'> {
  readonly clientSecret: string | undefined
  readonly postLogoutUrl: string | undefined
  /** PEM of the CAs to trust instead of the public ones. */
  readonly ca: string | undefined
}

export interface DiscoveryFailure {
  readonly cause: string
  readonly retryAfterMs?: number | undefined
}

interface Refused {
  readonly result: 'invalid' | 'forbidden' | 'unavailable'
  readonly cause: string
  /** What the failure shows about the provider or about Haechi's own credential. */
  readonly fault?: TokenFault | undefined
}

export type Redeemed = Refused | (Grant & { readonly result: 'allowed'; readonly claims: Claims })

/** @property claims undefined: the provider has not stated them again */
export type Refreshed = Refused | (Grant & { readonly result: 'allowed'; readonly claims: Claims | undefined })

export class OidcClient {
  /** With the parameters that all logins share. */
  readonly authorizationUrl: string
  /** Undefined: the provider has no RP-initiated logout. */
  readonly logoutUrl: string | undefined
  readonly #configuration: oidc.Configuration
  readonly #secret: string | undefined

  /** Reads the provider's metadata (OpenID Connect Discovery §4). @param signal ends all requests of the client */
  static async discover(access: Access, signal: AbortSignal): Promise<OidcClient | DiscoveryFailure> {
    const { issuer, clientId, clientSecret, ca } = access
    const authentication = clientSecret === undefined ? oidc.None() : secretAuthentication(clientSecret)
    try {
      const configuration = await oidc.discovery(new URL(issuer), clientId, undefined, authentication, {
        [oidc.customFetch]: fetchTrusting(ca, signal),
        // The rules of the configuration allow http on loopback only.
        execute: issuer.startsWith('http:') ? [oidc.allowInsecureRequests] : [],
      })
      return new OidcClient(configuration, access)
    } catch (error) {
      return { cause: describe(error), retryAfterMs: retryAfterOf(headersOf(error), Date.now()) }
    }
  }

  private constructor(configuration: oidc.Configuration, { scopes, postLogoutUrl, clientSecret }: Access) {
    this.#secret = clientSecret
    this.#configuration = configuration
    const scope = [...new Set(['openid', ...scopes])].join(' ')
    this.authorizationUrl = locationOf(oidc.buildAuthorizationUrl(configuration, { scope }))
    const logout = postLogoutUrl === undefined ? {} : { post_logout_redirect_uri: postLogoutUrl }
    this.logoutUrl =
      configuration.serverMetadata().end_session_endpoint === undefined
        ? undefined
        : locationOf(oidc.buildEndSessionUrl(configuration, logout))
  }

  /** Exchanges the code for tokens, and validates them. @param wanted names of the claims that the settings use */
  async redeem({ url, state, nonce, verifier }: Callback, wanted: readonly string[]): Promise<Redeemed> {
    const secrets = [this.#secret, verifier, URL.parse(url)?.searchParams.get('code') ?? undefined]
    try {
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true }
      const tokens = await oidc.authorizationCodeGrant(this.#configuration, new URL(url), checks)
      secrets.push(tokens.access_token)
      const claims = tokens.claims()!
      const more = hasAll(claims, wanted) ? {} : await this.#userInfo(tokens.access_token, claims.sub)
      return { result: 'allowed', claims: { ...more, ...claims }, ...grantOf(tokens) }
    } catch (error) {
      return { result: refusalOf(error), cause: describe(error, secrets), fault: tokenFaultOf(error) }
    }
  }

  /** Uses a refresh token (OpenID Connect Core §12). @param wanted names of the claims that the settings use */
  async refresh({ token, subject, claimNames }: Refresh, wanted: readonly string[]): Promise<Refreshed> {
    try {
      const tokens = await oidc.refreshTokenGrant(this.#configuration, token)
      const stated = tokens.claims()
      if (stated !== undefined && stated.sub !== subject)
        return { result: 'invalid', cause: 'the ID token is of another user' }
      const known = stated ?? { sub: subject }
      // The old token may be spent, so the new one must survive a failure here.
      const more = hasAll(known, wanted)
        ? {}
        : await this.#userInfo(tokens.access_token, subject).catch(() => undefined)
      const claims = { ...more, ...known }
      // Without an ID token, a claim that has gone may be one that only ID tokens have.
      const isCurrent = more !== undefined && (stated !== undefined || hasAll(claims, claimNames))
      return { result: 'allowed', claims: isCurrent ? claims : undefined, ...grantOf(tokens) }
    } catch (error) {
      // A response without an OAuth error, such as a 404 from the provider's proxy, is no verdict on the user.
      const isVerdict = isOAuthError(error) || statusOf(error) === 0
      const cause = describe(error, [this.#secret, token])
      return { result: isVerdict ? refusalOf(error) : 'unavailable', cause, fault: tokenFaultOf(error) }
    }
  }

  /** Asks the token endpoint without a user. Never rejects. */
  async check(): Promise<TokenCheck> {
    const error = await refreshUnknownToken(this.#configuration)
    const result = refusesClient(error) ? 'refused' : isUnreachable(error) ? 'unreachable' : 'responded'
    const retryAfterMs = retryAfterOf(headersOf(error), Date.now())
    return { result, status: statusOf(error), cause: describe(error, [this.#secret]), retryAfterMs }
  }

  /** Revokes a refresh token, if the provider can (RFC 7009). @returns why it failed, if it did */
  async revoke(token: string): Promise<string | undefined> {
    if (this.#configuration.serverMetadata().revocation_endpoint === undefined) return undefined
    const hint = { token_type_hint: 'refresh_token' }
    return oidc.tokenRevocation(this.#configuration, token, hint).then(
      () => undefined,
      (error: unknown) => describe(error, [this.#secret, token]),
    )
  }

  async #userInfo(accessToken: string, subject: string): Promise<Claims> {
    if (this.#configuration.serverMetadata().userinfo_endpoint === undefined) return {}
    try {
      return await oidc.fetchUserInfo(this.#configuration, accessToken, subject)
    } catch (error) {
      // Some providers refuse their own access tokens there. The claims are then absent, which grants nothing.
      if (statusOf(error) === 401 || statusOf(error) === 403) return {}
      throw error
    }
  }
}

const hasAll = (claims: Claims, names: readonly string[]): boolean =>
  names.every((name) => satisfies(claims, [{ name, values: [] }]))

/** Some providers send `expires_in: 0` for a token that does not expire. */
function grantOf({ refresh_token: refreshToken, expires_in: seconds }: oidc.TokenEndpointResponse): Grant {
  return { refreshToken, lifetimeMs: seconds ? seconds * 1000 : undefined }
}

function locationOf(url: URL): string {
  url.hash = ''
  if (url.href.length > maxUrlBytes) throw new Error(`an endpoint URL is longer than ${maxUrlBytes} bytes`)
  return url.href
}

/** The error and its causes, the outermost first. */
function chainOf(error: unknown): Error[] {
  return error instanceof Error ? [error, ...chainOf(error.cause)] : []
}

const isOAuthError = (error: unknown): error is oidc.ResponseBodyError | oidc.WWWAuthenticateChallengeError =>
  error instanceof oidc.ResponseBodyError || error instanceof oidc.WWWAuthenticateChallengeError

const isUnreachable = (error: unknown): boolean => chainOf(error).some((cause) => cause instanceof MessageError)

function refusalOf(error: unknown): 'invalid' | 'forbidden' | 'unavailable' {
  if (error instanceof oidc.AuthorizationResponseError) return error.error === 'access_denied' ? 'forbidden' : 'invalid'
  const status = statusOf(error)
  return isUnreachable(error) || refusesClient(error) || status >= 500 || status === 429 ? 'unavailable' : 'invalid'
}

/** For the log. Of a response body, which may hold tokens, it quotes only the OAuth error. */
function describe(error: unknown, secrets: readonly (string | undefined)[] = []): string {
  const chain = chainOf(error)
  const { message } = chain.find((cause) => cause instanceof MessageError) ?? chain.at(-1) ?? { message: String(error) }
  const refusal = describeOAuthError(error, secrets)
  const status = statusOf(error)
  return `${refusal ?? message}${status === 0 ? '' : ` (status ${status})`}`
}

/** Unlike `fetch`, it takes a private CA, limits the response, and refuses link-local and metadata addresses. */
function fetchTrusting(ca: string | undefined, signal: AbortSignal): oidc.CustomFetch {
  return async (url, { method, headers, body }) => {
    const { origin, pathname, search } = new URL(url)
    const form = body === undefined || body === null ? {} : { body: String(body) }
    const request = { path: pathname + search, method, headers, ...form, signal, timeoutMs, maxBytes: maxResponseBytes }
    const response = await sendRequest({ url: origin, ca, isOutbound: true }, request)
    const text = await response.text()
    const fields = Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)])
    return new Response(text === '' ? null : text, { status: response.status, headers: fields })
  }
}
