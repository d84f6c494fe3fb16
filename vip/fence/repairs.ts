/** Counts and logs repairs of the fence. */
import type { ForeignChange } from './monitor.ts'

/** A program that keeps changing the tables is logged once in this time; the count includes every repair. */
const logEveryMs = 10_000

/** For a transaction that failed before a notification named the cause. */
export const missingObject: ForeignChange = { certain: true, removed: true, cause: 'a table or set is missing' }

type Log = (level: 'debug' | 'error', message: string, fields?: Record<string, unknown>) => void

export class Repairs {
  readonly #log: Log
  #count = 0
  #loggedMs = -Infinity

  constructor(log: Log) {
    this.#log = log
  }

  /** The part of `VipStatus` that reports repairs. */
  get status(): { readonly fenceRepairs?: number } {
    return this.#count === 0 ? {} : { fenceRepairs: this.#count }
  }

  /** `error`: why the tables could not be restored, or empty. */
  record({ certain, removed, cause }: ForeignChange, error: string): void {
    const restored = error === ''
    if (restored && !certain) return this.#log('debug', `the fence was rebuilt as a precaution: ${cause}`)
    if (restored) this.#count++
    const now = performance.now()
    if (restored && now - this.#loggedMs < logEveryMs) return
    this.#loggedMs = now
    const message = `the fence was ${removed ? 'removed' : 'changed'} by another program: ${cause}`
    this.#log('error', message, { restored, error, repairs: this.#count })
  }
}
