/** What the login filters and their service on the main thread (`node/edge/login/`) exchange. */
import type { ForwardProvider } from '../../../config/schema/filters/login.ts'
import type { Claims } from '../auth/core/claims.ts'

export interface OidcPlan {
  readonly callbackPath: string
  readonly logoutPath: string
  readonly lifetimeMs: number
  /** Seals the cookies of logins in progress. */
  readonly loginKey: Uint8Array
  /** Seals sessions. It changes with every setting that their content depends on. */
  readonly sessionKey: Uint8Array
  /** With the parameters that all logins share. Undefined while the provider is unreachable. */
  readonly authorizationUrl: string | undefined
  /** Where a logout leads; undefined: nowhere. */
  readonly logoutUrl: string | undefined
}

/** What a session holds. */
export interface SessionContent {
  /** The identity headers. */
  readonly lines: string
  /** Only those that routes require. */
  readonly claims: Claims
}

/** Of `SessionContent` as JSON. Sealed and with the longest name, it stays below the 4096 bytes that browsers keep. */
export const maxSessionBytes = 2900

/** The return of a user from the provider, and the secrets of that login. */
export interface Callback {
  /** The redirect URI with the query that the provider has added. */
  readonly url: string
  readonly state: string
  readonly nonce: string
  readonly verifier: string
  /** Address of the client. */
  readonly client: string
}

export type Outcome =
  /** @property session `SessionContent` as JSON; empty after a discovery */
  | { readonly result: 'allowed'; readonly session: string }
  | { readonly result: 'invalid' | 'forbidden' | 'unavailable' }

export interface LoginChannel {
  /** By the name of the provider. */
  readonly state: {
    readonly forward: ReadonlyMap<string, ForwardProvider>
    readonly oidc: ReadonlyMap<string, OidcPlan>
  }
  /** Without a callback, it asks for a discovery. Each message gets exactly one outcome. */
  readonly toService: { readonly ticket: string; readonly provider: string; readonly callback: Callback | undefined }
  readonly toWorker: { readonly ticket: string; readonly outcome: Outcome }
}
export const loginChannel = 'login'
