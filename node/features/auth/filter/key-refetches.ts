/** Holds requests whose token names an unknown key while the main thread fetches the key set again. */
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { AuthChannel } from './channel.ts'
import { CheckQueue, type Waiting } from './waiting.ts'

export class KeyRefetches {
  readonly #channel: WorkerChannel<AuthChannel>
  /** By provider, while a refetch is under way. */
  readonly #waiting = new Map<string, CheckQueue<Waiting>>()
  /** By provider: the main thread would refuse a refetch before this `performance.now()`. */
  readonly #notBeforeMs = new Map<string, number>()

  constructor(channel: WorkerChannel<AuthChannel>) {
    this.#channel = channel
  }

  isAllowed(provider: string): boolean {
    return performance.now() >= (this.#notBeforeMs.get(provider) ?? 0)
  }

  /** @returns false: too many requests are waiting */
  enqueue(provider: string, request: Waiting): boolean {
    let queue = this.#waiting.get(provider)
    if (queue === undefined) {
      this.#waiting.set(provider, (queue = new CheckQueue()))
      this.#channel.post({ type: 'refetch', provider })
    }
    return queue.add(request)
  }

  receive(provider: string, waitMs: number): void {
    const queue = this.#waiting.get(provider)
    this.#waiting.delete(provider)
    this.#notBeforeMs.set(provider, performance.now() + waitMs)
    for (let request = queue?.next(); request !== undefined; request = queue?.next()) request.proceed()
  }

  /** The providers have changed, and one may have another URL now. */
  forget(): void {
    this.#notBeforeMs.clear()
  }
}
