/** The record of an OpenID provider's token endpoint, for the login of sites and of the console. */
import type { Reason } from '../../../messages/reason.ts'
import { CheckedContact } from './checked-contact.ts'
import { combineContacts } from './combine.ts'
import type { Contact } from './dependency.ts'

/** The result of redeeming a code that does not exist. */
export interface TokenCheck {
  /** `refused`: the client's credential. `responded`: with anything else. */
  readonly result: 'refused' | 'unreachable' | 'responded'
  readonly status: number
  readonly cause: Reason
}

/** Providers log each check as a failed request. */
const checkEveryMs = 3600_000

export class TokenContact extends CheckedContact {
  /**
   * Who has seen the credential refused. Entra ID reads the code before the secret, so a check that passes does not
   * disprove a refusal that only logins have seen.
   */
  #refusalSeenBy: 'login' | 'check' | undefined
  /** Some providers respond to every unknown code with 500. */
  #rejectsUnknownCodes = false

  constructor() {
    super(checkEveryMs)
  }

  /** The record of the whole provider. Its metadata needs no credential, so reading that is no success. */
  withMetadata(metadata: Contact): Contact {
    return { ...combineContacts([metadata, this]), lastSuccessEpochMs: this.lastSuccessEpochMs }
  }

  override succeeded(): void {
    this.#refusalSeenBy = undefined
    super.succeeded()
  }

  override refused(cause: Reason): void {
    this.#refusalSeenBy ??= 'login'
    super.refused(cause)
  }

  override settingsChanged(): void {
    this.#refusalSeenBy = undefined
    super.settingsChanged()
  }

  checked({ result, status, cause }: TokenCheck): void {
    if (result === 'refused') {
      this.#refusalSeenBy = 'check'
      return super.refused(cause)
    }
    const isBroken = status > 500 || status === 404 || (status === 500 && this.#rejectsUnknownCodes)
    if (result === 'unreachable' || isBroken) return this.failed(cause)
    // Clients can use up the provider's rate limit.
    if (status === 429) return
    this.#rejectsUnknownCodes = status !== 500
    if (this.#refusalSeenBy === 'login') return
    const { lastSuccessEpochMs, isFailing } = this
    this.succeeded()
    // Another node would take this success for the repair of a refusal that its logins have seen.
    if (!isFailing) this.lastSuccessEpochMs = lastSuccessEpochMs
  }
}
