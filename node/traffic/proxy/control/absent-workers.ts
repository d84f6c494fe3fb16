/**
 * Tracks dead workers whose replacements have no table yet. A worker that returns at once is not reported while others
 * serve. Pure: times are arguments, in milliseconds.
 */
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import type { Message } from '../../../../messages/message.ts'

/** A worker that has not been replaced after this time is reported as absent. */
const comesBackMs = 2000

export class AbsentWorkers {
  readonly #count: number
  readonly #sinceMs = new Map<number, number>()

  /** @param count the configured number of workers; all are serving initially */
  constructor(count: number) {
    this.#count = count
  }

  ended(worker: number, nowMs: number): void {
    if (!this.#sinceMs.has(worker)) this.#sinceMs.set(worker, nowMs)
  }

  /** Its clients have been waiting already, so it is reported at once. */
  hangs(worker: number): void {
    this.#sinceMs.set(worker, -Infinity)
  }

  serves(worker: number): void {
    this.#sinceMs.delete(worker)
  }

  /** The problem that clients notice, if there is one. */
  problem(nowMs: number): Message | undefined {
    if (this.#sinceMs.size === this.#count) return proxyMessages.noWorkers()
    const away = [...this.#sinceMs].filter(([, sinceMs]) => nowMs - sinceMs >= comesBackMs)
    if (away.length === 0) return undefined
    return proxyMessages.workersMissing({ count: away.length, total: this.#count })
  }
}
