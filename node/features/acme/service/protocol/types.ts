/** An ACME client's steps (RFC 8555, RFC 9773). Inputs and results are plain data, so another node can resume. */
import type { Message } from '../../../../../messages/message.ts'
import type { ResponderRule } from '../../../../base/http-client/responder-address.ts'

export interface ClientSettings {
  /** An `https` URL. Requests go to its origin and to the origins that the directory lists, and nowhere else. */
  readonly directoryUrl: string
  /** PEM of the authorities that sign a private CA's HTTPS certificate. Left out: the public ones. */
  readonly authorities?: string | undefined
  /** The addresses that may be called. */
  readonly allowed: ResponderRule
  /** For each HTTP request. Left out: 30 s. */
  readonly timeoutMs?: number | undefined
  /** Ends the requests in flight and fails all later ones, for example when the node stops leading. */
  readonly signal?: AbortSignal | undefined
  /** Gets the result of each request to the CA. */
  readonly onResult?: ((result: Result<unknown>) => void) | undefined
}

/**
 * - `temporary`: a network error, a server error or a malformed response. Repeat the same step later.
 * - `rateLimited`: repeat the same step, but not before `retryAtEpochMs`.
 * - `accountUnknown`: the CA does not know the account URL. Register again.
 * - `notFound`: the order, authorization or certificate is gone, or has not reached the CA's read replicas yet.
 * - `rejected`: the CA refuses the request as it is.
 */
export type FailureKind = 'temporary' | 'rateLimited' | 'accountUnknown' | 'notFound' | 'rejected'

/** A problem document (RFC 8555 §6.7). */
export interface Problem {
  /** Without `urn:ietf:params:acme:error:`, such as `orderNotReady`. Empty if the CA named none. */
  readonly type: string
  /** For the user: the CA's own text with its subproblems, of bounded length. */
  readonly reason: Message
}

export interface Failure extends Problem {
  readonly ok: false
  readonly kind: FailureKind
  /** Of the CA's error response, if there was one. */
  readonly status?: number
  /** The request timed out, or its connection broke. */
  readonly isCutOff?: boolean
  /** From `Retry-After`. A `rateLimited` failure always has it. */
  readonly retryAtEpochMs?: number
}

export interface Success<T> {
  readonly ok: true
  readonly value: T
  /** From `Retry-After`: do not poll before this time. */
  readonly retryAtEpochMs?: number
}

export type Result<T> = Success<T> | Failure

export interface Directory {
  readonly newNonce: string
  readonly newAccount: string
  readonly newOrder: string
  readonly renewalInfo?: string
  readonly termsOfService?: string
  /** The names of the certificate profiles (draft-ietf-acme-profiles). */
  readonly profiles?: readonly string[]
  readonly externalAccountRequired: boolean
}

export interface Account {
  /** PKCS#8 PEM. */
  readonly keyPem: string
  readonly url: string
}

export interface Registration {
  /** PKCS#8 PEM. */
  readonly keyPem: string
  readonly email?: string | undefined
  readonly agreeToTerms: boolean
  /** `hmacKey` is base64url, as CAs give it out. */
  readonly externalAccount?: { readonly keyId: string; readonly hmacKey: string } | undefined
}

export interface Order {
  readonly url: string
  readonly status: 'pending' | 'ready' | 'processing' | 'valid' | 'invalid'
  readonly expiresEpochMs?: number
  /** URLs. */
  readonly authorizations: readonly string[]
  readonly finalizeUrl: string
  /** Present when the order is `valid`. */
  readonly certificateUrl?: string
  /** An `invalid` order often has none: its authorizations have the reason. */
  readonly error?: Problem
}

export type ChallengeType = 'http-01' | 'tls-alpn-01' | 'dns-01'

export interface Challenge {
  readonly type: ChallengeType
  readonly url: string
  readonly status: 'pending' | 'processing' | 'valid' | 'invalid'
  /** Only base64url characters. */
  readonly token: string
  readonly error?: Problem
}

export interface Authorization {
  readonly url: string
  readonly status: 'pending' | 'valid' | 'invalid' | 'deactivated' | 'expired' | 'revoked'
  /** Lower case. For a wildcard, the name without `*.`. */
  readonly host: string
  readonly wildcard: boolean
  /** Challenges of other types are left out. */
  readonly challenges: readonly Challenge[]
  /** The error of the challenge that failed. */
  readonly error?: Problem
}

export interface IssuedChain {
  /** Only certificates, the leaf first. */
  readonly chainPem: string
  readonly notBeforeEpochMs: number
  readonly notAfterEpochMs: number
  /** For `renewalInfo` and `replaces` (RFC 9773 §4.1). Absent if the leaf has no authority key identifier. */
  readonly certificateId?: string
}

export interface RenewalWindow {
  readonly startEpochMs: number
  readonly endEpochMs: number
  readonly explanationUrl?: string
}

/** No method rejects or waits for the CA to make progress. A client caches only the directory and a nonce. */
export interface AcmeClient {
  directory(): Promise<Result<Directory>>
  /** Creates the account of this key or finds it, and updates its contact if that differs. Safe to repeat. */
  register(registration: Registration): Promise<Result<Account>>
  /** `replaces`: a `certificateId`. It is dropped if the CA has no ARI or refuses it. */
  newOrder(account: Account, hosts: readonly string[], replaces?: string, profile?: string): Promise<Result<Order>>
  order(account: Account, url: string): Promise<Result<Order>>
  authorization(account: Account, url: string): Promise<Result<Authorization>>
  /** Asks the CA to validate. Call it only for a `pending` challenge: some CAs refuse a second call. */
  respond(account: Account, challengeUrl: string): Promise<Result<Challenge>>
  /**
   * Sends a CSR for a `ready` order. Store the certificate's key first. After a failure or a failover, read the order
   * again: only if it is still `ready` did the CSR not arrive.
   */
  finalize(
    account: Account,
    order: Pick<Order, 'url' | 'finalizeUrl'>,
    hosts: readonly string[],
    certificateKeyPem: string,
  ): Promise<Result<Order>>
  /** Fails as `rejected` if the leaf is not for this key or lacks one of the hosts. */
  downloadChain(
    account: Account,
    certificateUrl: string,
    hosts: readonly string[],
    certificateKeyPem: string,
  ): Promise<Result<IssuedChain>>
  /**
   * The value is undefined if the CA has no ARI. A success always has `retryAtEpochMs`: when to ask again. A failure is
   * `temporary` only in the sense of RFC 9773 §4.3.3: a timeout, a broken connection or a server error.
   */
  renewalInfo(certificateId: string): Promise<Result<RenewalWindow | undefined>>
}
