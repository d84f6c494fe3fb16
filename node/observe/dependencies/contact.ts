/** Records the attempts to use one outside service. Pure. */
import type { Reason } from '../../../messages/reason.ts'
import type { Contact } from './dependency.ts'

export class ContactRecord implements Contact {
  lastSuccessEpochMs: number | undefined
  lastFailure: Contact['lastFailure']
  readonly #tolerated: number
  #failures = 0

  /** @param tolerated how many failures in a row cause no finding */
  constructor(tolerated = 1) {
    this.#tolerated = tolerated
  }

  get isFailing(): boolean {
    return this.#failures > this.#tolerated
  }

  succeeded(nowEpochMs: number): void {
    this.lastSuccessEpochMs = nowEpochMs
    this.#failures = 0
  }

  /** Only for faults of the service or of Haechi's credential, never for what a user sent. */
  failed(nowEpochMs: number, cause: Reason): void {
    this.lastFailure = { atEpochMs: nowEpochMs, cause }
    this.#failures++
  }

  /** The service has refused Haechi's credential, which causes a finding at once. */
  refused(nowEpochMs: number, cause: Reason): void {
    this.#failures = Math.max(this.#failures, this.#tolerated)
    this.failed(nowEpochMs, cause)
  }
}
