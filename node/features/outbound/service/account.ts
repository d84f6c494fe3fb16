/**
 * Guards the proxy's user, which may be an account of a directory that repeated refusals would lock. All requests
 * through the proxy carry its password, so all of them share its budget.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'

/** A proxy refuses a password sooner than this. A longer trial waits for its destination, and holds nobody up. */
const trialMs = 3000

export class ProxyAccount {
  readonly #budget: Budget
  /** Nodes try a new password one after the other. */
  readonly #turn: Promise<void> | undefined
  #isAccepted: boolean
  #trial: PromiseWithResolvers<void> | undefined

  /** @param credential the user and the password; undefined if there are none */
  constructor(budgets: Budgets, url: string, credential: string | undefined) {
    const budget = budgets.of({ service: url, scope: 'node', intervalMs: 0, minIntervalMs: 0, credential })
    this.#budget = budget
    this.#isAccepted = credential === undefined
    this.#turn = budget.isRefused || budget.waitMs === 0 ? undefined : sleep(budget.waitMs)
  }

  /** Whether a request of Haechi's own may test the proxy. */
  get allowsCheck(): boolean {
    return !this.#budget.isRefused || this.#budget.waitMs === 0
  }

  /** Whether a request may send the password. While that is in doubt, one request goes first. */
  async admit(): Promise<boolean> {
    if (this.#isAccepted && !this.#budget.isRefused) return true
    await this.#turn
    if (this.#trial !== undefined) {
      await this.#trial.promise
      return this.#budget.allowsUserRequest
    }
    if (!this.#budget.allowsUserRequest) return false
    const trial = (this.#trial = Promise.withResolvers())
    setTimeout(() => this.#trial === trial && this.endTrial(), trialMs).unref()
    return true
  }

  record(result: 'ok' | 'refused'): void {
    this.#isAccepted ||= result === 'ok'
    this.#budget.record({ result })
    this.endTrial()
  }

  endTrial(): void {
    this.#trial?.resolve()
    this.#trial = undefined
  }
}
