/** The record of a forward auth service, from counters that the workers share. */
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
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
  readonly #budget: Budget
  #failedMs = -Infinity
  #isProbeAllowed = false

  constructor(provider: ForwardProvider, budgets: Budgets) {
    this.provider = provider
    this.#budget = budgets.of({
      service: `forward-auth ${provider.name}`,
      scope: 'node',
      intervalMs: 1000,
      minIntervalMs: 1000,
      // Well below `failureLastsMs`, or the finding would end between two probes.
      maxBackoffMs: 10_000,
    })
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
    this.#allowProbe(hasVerdict)
    if (hasVerdict) this.#record.succeeded(Date.now())
    else if (fault !== undefined) {
      this.#failedMs = performance.now()
      this.#record.failed(Date.now(), loginMessages.subrequestsFail({ pool: this.provider.pool, cause: fault }))
    }
  }

  /** The probes back off until a client's subrequest gets a verdict. */
  #allowProbe(hasVerdict: boolean): void {
    const isUnused = Atomics.exchange(this.counters, ForwardCounter.mayProbe, 0) === 1
    if (hasVerdict) this.#budget.record({ result: 'ok' })
    else if (this.#isProbeAllowed && !isUnused) this.#budget.record({ result: 'failed' })
    this.#isProbeAllowed = this.#budget.waitMs === 0
    Atomics.store(this.counters, ForwardCounter.mayProbe, Number(this.#isProbeAllowed))
  }
}
