/**
 * The record of a service that only users' logins reach, with the schedule of Haechi's own checks. A client can make
 * its own request fail, so such a failure only brings a check forward. Checks also find a fault while nobody logs in,
 * and its repair.
 */
import type { Reason } from '../../../messages/reason.ts'
import type { Contact } from './dependency.ts'

const firstCheckMs = 60_000
/** Clients cause no check sooner than this after the last one. */
const minPauseMs = 5000
const maxRetryMs = 60_000

export class CheckedContact implements Contact {
  lastSuccessEpochMs: number | undefined
  lastFailure: Contact['lastFailure']
  isFailing = false
  readonly #intervalMs: number
  #hasFailed = false
  #isChecking = false
  #checkedMs = -Infinity
  #dueMs = performance.now() + firstCheckMs
  #retryMs = minPauseMs

  /** @param intervalMs from a success to the next check */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs
  }

  succeeded(): void {
    this.lastSuccessEpochMs = Date.now()
    this.isFailing = this.#hasFailed = false
    this.#dueMs = performance.now() + this.#intervalMs
    this.#retryMs = minPauseMs
  }

  /** The second failure in a row causes a finding. */
  failed(cause: Reason): void {
    this.lastFailure = { atEpochMs: Date.now(), cause }
    this.isFailing = this.#hasFailed
    this.#hasFailed = true
    this.#dueMs = Math.min(this.#dueMs, performance.now() + this.#retryMs)
  }

  /** The service has refused Haechi's credential. @param pauseMs for an account that further attempts could lock */
  refused(cause: Reason, pauseMs?: number): void {
    this.#hasFailed = true
    this.failed(cause)
    if (pauseMs !== undefined) this.#dueMs = performance.now() + pauseMs
  }

  /** A request has failed, perhaps because of what its client sent. */
  checkSoon(): void {
    this.#dueMs = Math.min(this.#dueMs, this.#checkedMs + minPauseMs)
  }

  /** After a change of the settings. A failure stays until the check that this causes has passed. */
  settingsChanged(): void {
    const nowMs = performance.now()
    this.#dueMs = this.#hasFailed ? nowMs : Math.min(this.#dueMs, nowMs + firstCheckMs)
    this.#retryMs = minPauseMs
  }

  /** Call once a second. @param check records its result here; a rejection counts as a failure */
  checkIfDue(check: () => Promise<void>): void {
    if (this.#isChecking || performance.now() < this.#dueMs) return
    this.#isChecking = true
    this.#checkedMs = performance.now()
    this.#dueMs = this.#checkedMs + (this.#hasFailed ? maxRetryMs : this.#intervalMs)
    if (this.#hasFailed) this.#retryMs = Math.min(maxRetryMs, 2 * this.#retryMs)
    void check()
      .catch((error: unknown) => this.failed(String(error)))
      .finally(() => (this.#isChecking = false))
  }
}
