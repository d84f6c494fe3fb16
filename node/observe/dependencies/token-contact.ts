/**
 * The record of an OpenID provider's token endpoint, for the login of sites and of the console. Real logins and
 * refreshes judge it. A check is needed only after a failure that a visitor could have caused.
 *
 * The budget limits only the checks. A provider does not lock a client as a directory locks an account, so holding
 * back logins would only keep visitors out after a repair.
 */
import type { Reason } from '../../../messages/reason.ts'
import type { TokenFault } from '../../base/http-client/token-endpoint.ts'
import type { Budget, Budgets } from '../budget/budget.ts'
import type { Outcome } from '../budget/outcome.ts'
import { combineContacts } from './combine.ts'
import type { Contact } from './dependency.ts'

/** The result of a token request that has nothing from a visitor. */
export interface TokenCheck {
  /** `refused`: the client's credential. `responded`: with anything else. */
  readonly result: 'refused' | 'unreachable' | 'responded'
  readonly status: number
  readonly cause: Reason
  readonly retryAfterMs?: number | undefined
}

interface Client {
  readonly issuer: string
  readonly clientId: string
  readonly clientSecret: string | undefined
}

/** Further ones only cost a check when a login fails. */
const maxRedirectUris = 1000

export class TokenContact implements Contact {
  lastSuccessEpochMs: number | undefined
  lastFailure: Contact['lastFailure']
  isFailing = false
  #budget: Budget | undefined
  #needsCheck = false
  #hasFailed = false
  /** Entra ID reads the grant before the secret, so a check that passes does not disprove what a login has seen. */
  #isRefusedAtLogin = false
  /** Those of successful logins, which the provider has therefore registered. */
  readonly #redirectUris = new Set<string>()

  /** The record of the whole provider. Its metadata needs no credential, so reading that is no success. */
  withMetadata(metadata: Contact): Contact {
    return { ...combineContacts([metadata, this]), lastSuccessEpochMs: this.lastSuccessEpochMs }
  }

  /** @param redirectUri undefined for a refresh */
  succeeded(redirectUri?: string): void {
    this.lastSuccessEpochMs = Date.now()
    this.isFailing = this.#needsCheck = this.#hasFailed = this.#isRefusedAtLogin = false
    if (this.#budget?.isRefused === true) this.#budget.record({ result: 'ok' })
    if (redirectUri !== undefined && this.#redirectUris.size < maxRedirectUris) this.#redirectUris.add(redirectUri)
  }

  /** A login or refresh has failed. @param redirectUri follows from the visitor's Host header; undefined for a refresh */
  failed(fault: TokenFault, cause: Reason, redirectUri?: string): void {
    const isRegistered = redirectUri === undefined || this.#redirectUris.has(redirectUri)
    const isKnown = this.#budget?.isRefused === true
    if (fault === 'refused' || (fault === 'ambiguous' && (isRegistered || isKnown))) {
      if (!isKnown) this.#budget?.record({ result: 'refused' })
      this.#isRefusedAtLogin = true
      this.#needsCheck = false
      this.#fail(cause, true)
    } else this.#needsCheck = true
  }

  /** A failure stays until the check that this causes has passed. */
  configure(budgets: Budgets, name: string, client: Client | undefined): void {
    this.#budget =
      client &&
      budgets.of({
        service: client.issuer,
        task: `token check ${name}`,
        scope: 'node',
        intervalMs: 5000,
        minIntervalMs: 5000,
        maxBackoffMs: 60_000,
        credential: JSON.stringify([client.clientId, client.clientSecret]),
      })
    this.#isRefusedAtLogin = false
    this.#redirectUris.clear()
    this.#needsCheck ||= this.#hasFailed
  }

  /** Call once a second. @returns undefined if no check has started */
  checkIfNeeded(check: () => Promise<TokenCheck>): Promise<unknown> | undefined {
    const budget = this.#budget
    if (!this.#needsCheck) return undefined
    return budget?.runIfDue(async () => {
      const result = await check()
      return budget === this.#budget ? this.#checked(result) : { result: 'failed' }
    })
  }

  #checked({ result, status, cause, retryAfterMs }: TokenCheck): Outcome {
    if (result !== 'responded' || status >= 500 || status === 404) {
      this.#fail(cause, result === 'refused')
      return result === 'refused' ? { result } : { result: 'failed', retryAfterMs }
    }
    // Clients can use up the provider's rate limit.
    if (status === 429) return { result: 'failed', retryAfterMs }
    this.#needsCheck = false
    if (this.#isRefusedAtLogin) return { result: 'failed' }
    // Another node would take a success for the repair of a refusal that its logins have seen.
    if (this.isFailing) this.succeeded()
    this.#hasFailed = false
    return { result: 'ok' }
  }

  /** A refusal causes a finding at once, and any other failure when it is the second in a row. */
  #fail(cause: Reason, isRefusal: boolean): void {
    this.lastFailure = { atEpochMs: Date.now(), cause }
    this.isFailing = isRefusal || this.#hasFailed
    this.#hasFailed = true
  }
}
