/**
 * Divides a worker's time for scripts between clients. The requests of a client that has used its slice wait in the
 * worker's queue, which paces them, notices an overload, and drops abandoned ones. Nothing is refused.
 */
import { WorkQueue, type WorkScheduler } from '../../../traffic/proxy/runtime/work-queue.ts'
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import { scriptLimits } from '../limits.ts'

const sliceMs = 10

interface Client {
  readonly addressText: string
}

export class CpuShares {
  readonly queue: WorkQueue
  /** By client. Empty while all scripts together take less than a slice of each turn of the event loop. */
  readonly #usedMs = new Map<string, number>()
  #turnMs = 0
  #isScheduled = false

  constructor(scheduler: WorkScheduler) {
    this.queue = new WorkQueue(scheduler)
  }

  /** Records the duration of one call. */
  charge(client: Client, elapsedMs: number): void {
    this.#schedule()
    if ((this.#turnMs += elapsedMs) < sliceMs && this.#usedMs.size === 0) return
    const name = clientNameOf(client.addressText)
    // A longer call has waited for a CPU, which is not the client's doing.
    this.#usedMs.set(name, (this.#usedMs.get(name) ?? 0) + Math.min(elapsedMs, scriptLimits.hardCpuMs))
  }

  mustWait(client: Client): boolean {
    return this.#usedMs.size > 0 && (this.#usedMs.get(clientNameOf(client.addressText)) ?? 0) >= sliceMs
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(this.#beginTurn)
  }

  readonly #beginTurn = (): void => {
    this.#isScheduled = false
    this.#turnMs = 0
    for (const [name, usedMs] of this.#usedMs) {
      if (usedMs > sliceMs) this.#usedMs.set(name, usedMs - sliceMs)
      else this.#usedMs.delete(name)
    }
    if (this.#usedMs.size > 0) this.#schedule()
  }
}
