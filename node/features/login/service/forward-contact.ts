/** The record of a forward auth service, from counters that the workers share. */
import { ContactRecord } from '../../../observe/dependencies/contact.ts'
import type { Contact } from '../../../observe/dependencies/dependency.ts'
import { ForwardCounter, forwardFaults } from '../filter/channel.ts'
import { loginMessages } from '../messages/en.ts'
import type { ForwardProvider } from '../schema.ts'

/** Only requests show a repair, so a failure ends after this long without one. The pool's health checks go on. */
const failureLastsMs = 60_000

export class ForwardContact {
  readonly counters = new Uint32Array(new SharedArrayBuffer(4 * Object.keys(ForwardCounter).length))
  provider: ForwardProvider
  readonly #record = new ContactRecord()
  #failedMs = -Infinity

  constructor(provider: ForwardProvider) {
    this.provider = provider
  }

  get contact(): Contact {
    const { lastSuccessEpochMs, lastFailure, isFailing } = this.#record
    return {
      lastSuccessEpochMs,
      lastFailure,
      isFailing: isFailing && performance.now() - this.#failedMs < failureLastsMs,
    }
  }

  /** Call once a second. A second in which the service has given any verdict is a success. */
  collect(): void {
    const hasVerdict = Atomics.exchange(this.counters, ForwardCounter.hasVerdict, 0) === 1
    const code = Atomics.exchange(this.counters, ForwardCounter.lastFault, 0)
    const fault = code >= 500 ? `status ${code}` : forwardFaults[code - 1]
    Atomics.store(this.counters, ForwardCounter.mayProbe, Number(!hasVerdict))
    if (hasVerdict) this.#record.succeeded(Date.now())
    else if (fault !== undefined) {
      this.#failedMs = performance.now()
      this.#record.failed(Date.now(), loginMessages.subrequestsFail({ pool: this.provider.pool, cause: fault }))
    }
  }
}
