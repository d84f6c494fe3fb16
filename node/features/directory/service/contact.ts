/**
 * The record of an LDAP or RADIUS directory, and its checks without a user. Nothing that a user types counts against
 * the directory: a failure that a user could have caused only brings a check forward.
 */
import { clauses } from '../../../../messages/en/common.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { Budget, Budgets } from '../../../observe/budget/budget.ts'
import type { Contact } from '../../../observe/dependencies/dependency.ts'
import { directoryMessages } from '../messages/en.ts'
import { radiusMessages } from '../messages/radius-en.ts'
import type { Account } from './account.ts'
import { type Check, failuresOf, isRefusedBind, type Step } from './check.ts'

/** A RADIUS server logs each check as a failed login, so it is checked only for a reason. */
const checkEveryMs = { ldap: 300_000, radius: Infinity } as const
const firstCheckMs = 60_000
/** These come before a server has seen anything of the user. */
const ownSteps: ReadonlySet<Step['step']> = new Set(['connect', 'tls', 'bind'])

export class DirectoryContact implements Contact {
  lastSuccessEpochMs: number | undefined
  lastFailure: Contact['lastFailure']
  isFailing = false
  readonly #protocol: keyof typeof checkEveryMs
  readonly #budgets: Budgets
  readonly #name: string
  #version = 0
  #checks!: Budget
  #hasFailed = false
  #needsCheck = false

  /** @param name unique on this node */
  constructor(protocol: keyof typeof checkEveryMs, budgets: Budgets, name: string) {
    this.#protocol = protocol
    this.#budgets = budgets
    this.#name = name
    this.settingsChanged()
  }

  /** A failure stays until the check that this causes has passed. */
  settingsChanged(): void {
    this.#checks = this.#budgets.of({
      service: `${this.#protocol} ${this.#name}`,
      task: `check ${++this.#version}`,
      scope: 'node',
      intervalMs: checkEveryMs[this.#protocol],
      minIntervalMs: 5000,
      maxBackoffMs: 60_000,
    })
    if (!this.#hasFailed) this.#checks.record({ result: 'ok', nextInMs: firstCheckMs })
  }

  /** Call once a second. @param probe its last step tells the result; undefined: it has called `failed` */
  checkIfDue(account: Account, probe: () => Promise<readonly Step[] | undefined>): void {
    // Another node or provider has had the refusal, or this node before its restart.
    if (account.isRefused && !this.isFailing)
      this.#refused(this.#protocol === 'ldap' ? directoryMessages.accountRefused() : radiusMessages.timeout())
    if (!account.allows('background')) return
    const version = this.#version
    void this.#checks.runIfDue(
      async () => {
        this.#needsCheck = false
        const steps = await probe()
        if (steps === undefined || version !== this.#version) return { result: 'failed' }
        const isOk = steps.at(-1)?.ok === true
        // A RADIUS server refuses a shared secret by not responding.
        if (this.#protocol === 'radius' && !isOk) account.record('refused')
        if (isOk) this.#succeeded()
        else this.#failedAt(steps)
        return { result: isOk ? 'ok' : 'failed' }
      },
      this.#needsCheck ? 'early' : undefined,
    )
  }

  /** For a sign-in that begins now. Its result is dropped if the settings have changed by then. */
  recorder(): (check: Check) => void {
    const version = this.#version
    return (check) => void (version === this.#version && this.#signedIn(check))
  }

  /** Real use has succeeded, which postpones the next check. */
  succeeded(): void {
    this.#succeeded()
    this.#checks.record({ result: 'ok' })
  }

  /** The second failure in a row causes a finding. */
  failed(cause: Reason): void {
    this.lastFailure = { atEpochMs: Date.now(), cause }
    this.isFailing = this.#hasFailed
    this.#hasFailed = this.#needsCheck = true
  }

  #succeeded(): void {
    this.lastSuccessEpochMs = Date.now()
    this.isFailing = this.#hasFailed = this.#needsCheck = false
  }

  #refused(cause: Reason): void {
    this.#hasFailed = true
    this.failed(cause)
  }

  #signedIn({ result, steps }: Check): void {
    const responded = (name: Step['step']): boolean => steps.some(({ step, ok }) => ok && step === name)
    if (result === 'accepted' || responded('request')) this.succeeded()
    else if (result === 'rejected') this.#needsCheck ||= responded('bind') && this.isFailing
    else if (!responded('bind') && steps.every(({ step }) => ownSteps.has(step))) this.#failedAt(steps)
    else this.#needsCheck = true
  }

  #failedAt(steps: readonly Step[]): void {
    const cause = clauses(failuresOf(steps))
    if (this.#protocol === 'radius' || steps.some(isRefusedBind)) this.#refused(cause)
    else this.failed(cause)
  }
}
