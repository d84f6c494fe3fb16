/**
 * Starts, observes and stops a worker thread. The caller names the entry point by a literal relative URL, which the
 * bundler rewrites, and lists it in `nodePrograms` (`appliance-image/build/bundle.ts`).
 */
import { type Transferable, Worker, type WorkerOptions } from 'node:worker_threads'
import { BindingGate } from '../../../libc/binding-gate.ts'

interface ThreadOptions<In> extends WorkerOptions {
  readonly onMessage?: (message: In) => void
  /** Gets an uncaught error of the thread. `onExit` follows. */
  readonly onError?: (error: Error) => void
  readonly onExit?: (code: number, error: Error | undefined) => void
}

/** The gates of the threads that this thread's exit would terminate. */
const runningGates = new Set<BindingGate>()
process.on('exit', () => {
  for (const gate of [...runningGates].filter((running) => running.close())) gate.waitUntilEmptied()
})

/** `Out` and `In` are the messages to and from the thread. An error in the thread never crashes the process. */
export class Thread<Out = never, In = never> {
  readonly exited: Promise<unknown>
  readonly #worker: Worker
  readonly #gate = new BindingGate()
  #isStopped = false

  constructor(script: URL | string, { onMessage, onError, onExit, ...options }: ThreadOptions<In>) {
    let failure: Error | undefined
    this.#worker = this.#gate.handTo(() => new Worker(script, options))
    runningGates.add(this.#gate)
    this.#worker.once('exit', () => runningGates.delete(this.#gate))
    if (onMessage !== undefined) this.#worker.on('message', (message: In) => this.#isStopped || onMessage(message))
    this.#worker.on('error', (error: Error) => {
      failure = error
      if (!this.#isStopped) onError?.(error)
    })
    this.#worker.on('exit', (code) => this.#isStopped || onExit?.(code, failure))
    this.exited = new Promise((resolve) => this.#worker.once('exit', resolve))
  }

  get worker(): Omit<Worker, 'terminate'> {
    return this.#worker
  }

  /** Does nothing once the thread has exited. */
  post(message: Out, transfer?: readonly Transferable[]): void {
    this.#worker.postMessage(message, transfer)
  }

  /** For a watchdog: unlike `stop`, this leads to `onExit`. */
  async terminate(): Promise<void> {
    if (this.#gate.close()) await this.#gate.emptied()
    runningGates.delete(this.#gate)
    await this.#worker.terminate()
  }

  /** Terminates the thread. No handler is called from now on, so a successor can start at once. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.terminate()
  }

  /** Posts the message that makes the thread exit, and terminates it after `limitMs`. The handlers stay active. */
  async finish(message: Out, limitMs: number): Promise<void> {
    const timer = setTimeout(() => void this.terminate(), limitMs)
    this.post(message)
    await this.exited
    clearTimeout(timer)
  }
}
