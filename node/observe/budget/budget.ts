/** Decides when Haechi may contact an outside service. See `../../services/budget/README.md`. */
import { createHmac, randomBytes } from 'node:crypto'
import { backoff } from '../../../libc/backoff.ts'
import { Ledger } from './ledger.ts'
import { maxRetryAfterMs, type Outcome } from './outcome.ts'

export interface BudgetRules {
  /** Names the service, usually by URL. Budgets with the same name share `Retry-After` and refused credentials. */
  readonly service: string
  /** Tells the jobs at one service apart. Each has its own schedule, and a new one is due at once. */
  readonly task?: string | undefined
  /** `cluster`: one schedule, which survives restarts. `node`: each node has its own, in memory. */
  readonly scope: 'cluster' | 'node'
  /** From a success to the next attempt. */
  readonly intervalMs: number
  /** The least time between two attempts, and the first back-off. */
  readonly minIntervalMs: number
  /** The back-off doubles up to this. Left out: `intervalMs`. */
  readonly maxBackoffMs?: number | undefined
  /** The account and the secret in clear. Only a keyed fingerprint is kept. */
  readonly credential?: string | undefined
  /** When `allowsUserRequest` permits another attempt, after one and after two refusals. Left out: as for logins. */
  readonly retriesMs?: readonly [number, number] | undefined
  /** A success restores all attempts of the credential, so that several short faults do not add up to hours. */
  readonly resetsOnSuccess?: boolean | undefined
}

export interface BudgetsOptions {
  readonly nodeId?: string
  readonly otherNodes?: () => readonly string[]
  /** For the fingerprints; the same on all nodes. */
  readonly key?: Uint8Array
}

export const refusalPauseMs: number = 4 * 3600_000
/** When a user's request may try a refused credential again, after one and after two refusals within the pause. */
const userRetriesMs: readonly number[] = [3 * 60_000, 3600_000]
/** Nodes try a doubtful credential this far apart, so that each hears the result of the one before. */
const turnMs = 2000

/** The budgets of one node. Without options, they are shared with nobody. */
export class Budgets {
  readonly shared: Ledger = new Ledger()
  readonly local: Ledger = new Ledger()
  readonly running: Set<string> = new Set()
  readonly nodeId: string
  /** While the node reads what it and the others knew before its start, nothing is due. */
  isLoading: boolean = false
  readonly #otherNodes: () => readonly string[]
  readonly #key: Uint8Array

  constructor({ nodeId = '', otherNodes = () => [], key = randomBytes(32) }: BudgetsOptions = {}) {
    this.nodeId = nodeId
    this.#otherNodes = otherNodes
    this.#key = key
  }

  /** The result has no state of its own: the same rules always lead to the same budget. */
  of(rules: BudgetRules): Budget {
    return new Budget(this, rules)
  }

  get nodes(): string[] {
    return [this.nodeId, ...this.#otherNodes()].sort()
  }

  fingerprint(...parts: readonly (string | undefined)[]): string {
    return createHmac('sha256', this.#key).update(JSON.stringify(parts)).digest('base64url').slice(0, 22)
  }
}

export class Budget {
  readonly #budgets: Budgets
  readonly #rules: BudgetRules
  readonly #schedules: Ledger
  readonly #taskKey: string
  readonly #serviceKey: string
  /** With the name of a node appended, the key of the refusals that this node has had. */
  readonly #credentialKey: string | undefined

  constructor(budgets: Budgets, rules: BudgetRules) {
    const { service, task, scope, credential } = rules
    this.#budgets = budgets
    this.#rules = rules
    this.#schedules = scope === 'cluster' ? budgets.shared : budgets.local
    this.#taskKey = budgets.fingerprint('task', service, task, credential)
    this.#serviceKey = budgets.fingerprint('service', service)
    this.#credentialKey = credential === undefined ? undefined : budgets.fingerprint('credential', service, credential)
  }

  /** Until the next background attempt; 0: it is due. */
  get waitMs(): number {
    return this.#waitMs(false)
  }

  /** Some node has had the credential refused, and none has had it accepted since. */
  get isRefused(): boolean {
    return this.#credentialKey !== undefined && this.#isRefused(this.#credentialKey)
  }

  /** Whether a user's request may send the credential. No back-off or `Retry-After` applies to it. */
  get allowsUserRequest(): boolean {
    if (!this.isRefused) return true
    const nowMs = Date.now()
    const recent = this.#refusalsMs().filter((ms) => nowMs - ms <= refusalPauseMs + this.#turnMs())
    return (
      recent.length === 0 ||
      nowMs >=
        recent.at(-1)! + ((this.#rules.retriesMs ?? userRetriesMs)[recent.length - 1] ?? Infinity) + this.#turnMs()
    )
  }

  /**
   * Runs `attempt` if it is due and not running. A rejection counts as a failure.
   * @param when `early`: there is a reason not to wait for the interval. All other limits apply.
   * @returns undefined if it was not started; otherwise a promise that never rejects
   */
  runIfDue(attempt: () => Promise<Outcome>, when?: 'early'): Promise<Outcome> | undefined {
    const { running, isLoading } = this.#budgets
    if (isLoading || running.has(this.#taskKey) || this.#waitMs(when === 'early') > 0) return undefined
    running.add(this.#taskKey)
    // The attempt counts as failed until it ends, in case this node ends first.
    const failures = this.#failures() + 1
    this.#write(this.#schedules, this.#taskKey, failures)
    return (async () => attempt())()
      .catch((): Outcome => ({ result: 'failed' }))
      .then((outcome) => {
        running.delete(this.#taskKey)
        this.#record(outcome, failures)
        return outcome
      })
  }

  /** For an attempt outside `runIfDue`: a user's request, an operator's command, or the end of a stream. */
  record(outcome: Outcome): void {
    this.#record(outcome, this.#failures() + 1)
  }

  #record(outcome: Outcome, failures: number): void {
    const { shared, nodeId, nodes } = this.#budgets
    const nowMs = Date.now()
    const key = this.#credentialKey
    if (outcome.result === 'ok') {
      this.#write(this.#schedules, this.#taskKey, 0, outcome.nextInMs)
      if (!this.isRefused) return
      // The times stay, so that a credential that works now and then gets no more attempts.
      const reset = this.#rules.resetsOnSuccess === true ? { epochsMs: [nowMs - 2 * refusalPauseMs] } : {}
      for (const node of nodes) {
        const entry = shared.read(`${key} ${node}`, nowMs)
        if (entry !== undefined) shared.write(`${key} ${node}`, { ...entry, ...reset, failures: 0 }, nowMs)
      }
      return
    }
    this.#write(this.#schedules, this.#taskKey, failures)
    if (outcome.result === 'failed') {
      const waitMs = Math.min(outcome.retryAfterMs ?? 0, maxRetryAfterMs)
      if (waitMs > 0) this.#write(shared, this.#serviceKey, 0, waitMs)
    } else if (key !== undefined) {
      const earlier = shared.read(`${key} ${nodeId}`, nowMs)?.epochsMs.slice(-userRetriesMs.length) ?? []
      shared.write(`${key} ${nodeId}`, { epochsMs: [...earlier, nowMs], failures: 1 }, nowMs)
    }
  }

  #waitMs(isEarly: boolean): number {
    const nowMs = Date.now()
    const deferral = this.#budgets.shared.read(this.#serviceKey, nowMs)
    const deferredUntilMs = deferral === undefined ? 0 : deferral.epochsMs[0]! + (deferral.waitMs ?? 0)
    const refusedUntilMs = this.isRefused ? this.#refusalsMs().at(-1)! + refusalPauseMs + this.#turnMs() : 0
    return Math.max(nowMs, this.#scheduledMs(isEarly, nowMs), deferredUntilMs, refusedUntilMs) - nowMs
  }

  #scheduledMs(isEarly: boolean, nowMs: number): number {
    const { scope, intervalMs, minIntervalMs, maxBackoffMs = intervalMs } = this.#rules
    const last = this.#schedules.read(this.#taskKey, nowMs)
    if (last === undefined) return scope === 'node' && this.#credentialKey !== undefined ? this.#firstTurnMs(nowMs) : 0
    const backoffMs = backoff(minIntervalMs, last.failures - 1, maxBackoffMs)
    const pauseMs = last.failures > 0 ? backoffMs : isEarly ? 0 : (last.waitMs ?? intervalMs)
    return last.epochsMs[0]! + Math.max(minIntervalMs, pauseMs)
  }

  /** All nodes get a new credential at the same moment. */
  #firstTurnMs(nowMs: number): number {
    const { local } = this.#budgets
    const key = `${this.#taskKey} seen`
    if (local.read(key, nowMs) === undefined) this.#write(local, key, 0)
    return Math.min(nowMs, local.read(key, nowMs)!.epochsMs[0]!) + this.#turnMs()
  }

  #turnMs(): number {
    return this.#budgets.nodes.indexOf(this.#budgets.nodeId) * turnMs
  }

  #failures(): number {
    return this.#schedules.entries.get(this.#taskKey)?.failures ?? 0
  }

  #isRefused(key: string): boolean {
    const { shared, nodes } = this.#budgets
    return nodes.some((node) => (shared.entries.get(`${key} ${node}`)?.failures ?? 0) > 0)
  }

  /** Of all nodes, oldest first. */
  #refusalsMs(): number[] {
    const { shared, nodes } = this.#budgets
    return nodes
      .flatMap((node) => shared.read(`${this.#credentialKey} ${node}`, Date.now())?.epochsMs ?? [])
      .sort((a, b) => a - b)
  }

  #write(ledger: Ledger, key: string, failures: number, waitMs?: number): void {
    const nowMs = Date.now()
    ledger.write(key, { epochsMs: [nowMs], failures, ...(Number.isFinite(waitMs) ? { waitMs } : {}) }, nowMs)
  }
}
