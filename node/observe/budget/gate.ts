/**
 * Applies a service's budget to work that has a queue or a replicated schedule of its own: alarms, backups and ACME.
 * That work cannot wait 4 hours after one refusal, so it gets the attempts of a user's request.
 */
import { BoundedMap } from '../../../libc/bounded-map.ts'
import { clauses, commonMessages } from '../../../messages/en/common.ts'
import { type Message, MessageError } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Budget, Budgets } from './budget.ts'

/** The service has checked Haechi's credential and refused it. */
export class CredentialRefused extends MessageError {}

export interface GatedCall {
  readonly service: string
  /** The account and its secret. */
  readonly credential: string
  /** An operator asked for this attempt, so nothing holds it back. */
  readonly isOnDemand?: boolean | undefined
}

export interface GatedResult {
  readonly ok: boolean
  /** Why the service refused the credential, if it did. */
  readonly refusal?: Reason | undefined
  readonly retryAfterMs?: number | undefined
}

/** The service was not contacted. */
export interface Held {
  readonly ok: false
  readonly isHeld: true
  readonly reason: Message
}

/** The first retry outlasts a restart of the service, and the second a maintenance. The next follows 3 hours later. */
const retriesMs = [2 * 60_000, 3600_000] as const
/** With 1, a slow heartbeat would delay an alarm. With 3, the first refusals could use up all attempts at once. */
const maxConcurrent = 2
const maxRememberedRefusals = 1000

export class BudgetGate {
  readonly #budgets: Budgets
  readonly #running = new Map<string, Set<Promise<unknown>>>()
  /** The last refusal of each credential that this node has had. */
  readonly #refusals = new BoundedMap<string, Reason>(maxRememberedRefusals)

  constructor(budgets: Budgets) {
    this.#budgets = budgets
  }

  /** Runs `attempt` and records its result, unless the credential is refused or the service has asked for a pause. */
  async run<Result extends GatedResult>(call: GatedCall, attempt: () => Promise<Result>): Promise<Result | Held> {
    const { service, credential, isOnDemand = false } = call
    const rules = { service, scope: 'node', intervalMs: 0, minIntervalMs: 0 } as const
    const deferral = this.#budgets.of(rules)
    const budget = this.#budgets.of({ ...rules, credential, retriesMs, resetsOnSuccess: true })
    const key = this.#budgets.fingerprint(service, credential)
    if (!isOnDemand) {
      while ((this.#running.get(key)?.size ?? 0) >= (budget.isRefused ? 1 : maxConcurrent))
        await Promise.race(this.#running.get(key)!)
      if (!budget.allowsUserRequest) return held([this.#refusals.get(key) ?? '', commonMessages.credentialPaused()])
      const seconds = Math.ceil(deferral.waitMs / 1000)
      if (seconds > 0) return held([commonMessages.retryAfter({ seconds })])
    }
    const running = this.#running.get(key) ?? new Set()
    const result = attempt().then((value) => {
      // An operator's successful attempt shows that the pause is over. The later `Retry-After` replaces the earlier one.
      if (isOnDemand && value.ok && deferral.waitMs > 0) deferral.record({ result: 'failed', retryAfterMs: 1 })
      return this.#record(key, budget, value)
    })
    const ended: Promise<unknown> = Promise.allSettled([result]).then(() => {
      running.delete(ended)
      if (running.size === 0) this.#running.delete(key)
    })
    this.#running.set(key, running.add(ended))
    return result
  }

  #record<Result extends GatedResult>(key: string, budget: Budget, result: Result): Result {
    const { ok, refusal, retryAfterMs } = result
    if (refusal === undefined) {
      budget.record(ok ? { result: 'ok' } : { result: 'failed', retryAfterMs })
      return result
    }
    budget.record({ result: 'refused' })
    this.#refusals.set(key, refusal)
    return result
  }
}

const held = (parts: readonly Reason[]): Held => ({ ok: false, isHeld: true, reason: clauses(parts) })
