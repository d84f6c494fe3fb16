/** Sends a worker's password checks to the main thread, one at a time. The others wait in a bounded queue. */
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { AuthChannel, PasswordResult } from './channel.ts'
import { CheckQueue, type Waiting } from './waiting.ts'

export class PasswordChecks {
  readonly #channel: WorkerChannel<AuthChannel>
  readonly #name: string
  readonly #queue = new CheckQueue<Waiting>()
  #onResult: ((result: PasswordResult) => void) | undefined

  constructor(channel: WorkerChannel<AuthChannel>, name: string) {
    this.#name = name
    this.#channel = channel
  }

  get isIdle(): boolean {
    return this.#onResult === undefined && this.#queue.size === 0
  }

  /** When it is the request's turn, its check may call `send`. @returns false: too many requests are waiting */
  enqueue(request: Waiting): boolean {
    if (this.#onResult === undefined) queueMicrotask(() => this.#serve())
    return this.#queue.add(request)
  }

  send(provider: string, credentials: string, onResult: (result: PasswordResult) => void): void {
    this.#onResult = onResult
    this.#channel.post({ type: 'password', queue: this.#name, provider, credentials })
  }

  receive(result: PasswordResult): void {
    const onResult = this.#onResult
    this.#onResult = undefined
    onResult?.(result)
    this.#serve()
  }

  #serve(): void {
    while (this.#onResult === undefined && this.#queue.size > 0) this.#queue.next()?.proceed()
  }
}
