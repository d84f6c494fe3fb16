/** The leader's loop: starts a job for each certificate that needs one, and ends jobs that are out of date. */
import { recordLimits } from '../../../state/records.ts'
import { Accounts } from './accounts.ts'
import { hasWork, runJob } from './job.ts'
import { plansOf, type Plan } from './plan.ts'
import { Rotation } from './rotation.ts'
import { commit, commitRecords, Interrupted, Session, type Environment } from './session.ts'
import { supersededCertificate } from './succession.ts'

/** Certificates that are worked on at once. */
export const maxJobs = 4
/** The pause after a job that could not store its result, so that it does not call the CA in a loop. */
const interruptedPauseMs = 1000
const errorPauseMs = 5 * 60_000

interface Job {
  readonly plan: Plan | undefined
  readonly abort: AbortController
}

export class AcmeManager {
  readonly #environment: Environment
  readonly #accounts: Accounts
  readonly #jobs = new Map<string, Job>()
  /** By certificate: no job starts before this time. */
  readonly #pauses = new Map<string, number>()
  readonly #rotation: Rotation<string>
  #isSweeping = false

  constructor(environment: Environment) {
    this.#environment = environment
    this.#accounts = new Accounts(environment)
    const { records } = environment
    this.#rotation = new Rotation(
      () => new Set([...plansOf(records.state().active).keys(), ...records.names('certificate')]),
    )
  }

  get isIdle(): boolean {
    return this.#jobs.size === 0 && !this.#isSweeping
  }

  /** Call every second, on every node. Never waits for a CA. */
  tick(): void {
    const { records, leads, nowEpochMs } = this.#environment
    const plans = plansOf(records.state().active)
    for (const [name, { plan, abort }] of this.#jobs)
      if (!leads() || plan?.settingsDigest !== plans.get(name)?.settingsDigest) abort.abort()
    if (!leads()) return
    for (const [name, untilEpochMs] of this.#pauses) if (untilEpochMs <= nowEpochMs()) this.#pauses.delete(name)
    this.#startJobs(records.names('request'), plans)
    this.#startJobs(this.#rotation.take(), plans)
    if (!this.#isSweeping) void this.#sweep()
  }

  /** Takes no more names than it can start jobs for. */
  #startJobs(names: Iterable<string>, plans: ReadonlyMap<string, Plan>): void {
    const { records, nowEpochMs } = this.#environment
    if (this.#jobs.size >= maxJobs) return
    for (const name of names) {
      const plan = plans.get(name)
      if (this.#jobs.has(name) || this.#pauses.has(name) || !hasWork(name, plan, records, nowEpochMs())) continue
      if (!this.#sharesHost(plan)) void this.#run(name, plan)
      if (this.#jobs.size >= maxJobs) return
    }
  }

  /** Orders for one host run in sequence: they can share an authorization and the TLS-ALPN-01 certificate. */
  #sharesHost(plan: Plan | undefined): boolean {
    return [...this.#jobs.values()].some((job) => job.plan?.hosts.some((host) => plan?.hosts.includes(host)))
  }

  async #run(name: string, plan: Plan | undefined): Promise<void> {
    const abort = new AbortController()
    this.#jobs.set(name, { plan, abort })
    try {
      await runJob(new Session(this.#environment, name, abort.signal), plan, this.#accounts)
    } catch (error) {
      const isInterrupted = error instanceof Interrupted
      this.#pauses.set(name, this.#environment.nowEpochMs() + (isInterrupted ? interruptedPauseMs : errorPauseMs))
      if (!isInterrupted) this.#environment.log('error', `ACME: certificate ${name}: ${String(error)}`)
    } finally {
      this.#jobs.delete(name)
    }
  }

  async #sweep(): Promise<void> {
    const writes = this.#accounts.sweep().slice(0, recordLimits.writes)
    const { actor } = this.#environment
    const superseded = supersededCertificate(this.#environment)
    if (writes.length === 0 && superseded === undefined) return
    this.#isSweeping = true
    // The next tick tries again.
    if (writes.length > 0) await commitRecords(this.#environment, writes).catch(() => undefined)
    if (superseded !== undefined) {
      const removal = { kind: 'certificate-remove', actor, name: superseded.name, expect: superseded.index } as const
      await commit(this.#environment, removal).catch(() => undefined)
    }
    this.#isSweeping = false
  }
}
