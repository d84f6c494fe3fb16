/** Runs `hash-thread.ts` while passwords are being checked. Each proxy worker has at most one job here. */
import { Thread } from '../../../base/threads/thread.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { HashJob } from './hash-thread.ts'

const idleMs = 60_000
/** After a failure of the thread. */
const restartMs = 10_000

export class Hasher {
  readonly #log: Log
  #thread: Thread<HashJob, string | undefined> | undefined
  /** In the order of the jobs. */
  readonly #pending: ((hash: string | undefined) => void)[] = []
  #usedMs = 0
  #failedMs = -Infinity

  constructor(log: Log) {
    this.#log = log
  }

  /** Undefined: the hash cannot be computed. */
  hash(job: HashJob): Promise<string | undefined> {
    this.#usedMs = performance.now()
    if (this.#usedMs - this.#failedMs < restartMs) return Promise.resolve(undefined)
    return new Promise((resolve) => {
      this.#pending.push(resolve)
      this.#thread ??= this.#start()
      this.#thread.post(job)
    })
  }

  stopIfIdle(): void {
    if (this.#pending.length === 0 && performance.now() - this.#usedMs > idleMs) void this.stop()
  }

  async stop(): Promise<void> {
    const thread = this.#thread
    this.#thread = undefined
    for (const resolve of this.#pending.splice(0)) resolve(undefined)
    await thread?.stop()
  }

  #start(): Thread<HashJob, string | undefined> {
    return new Thread(new URL('./hash-thread.ts', import.meta.url), {
      name: 'password-hash',
      onMessage: (hash) => this.#pending.shift()?.(hash),
      onError: (error) => this.#log('error', 'passwords cannot be checked', { cause: error.message }),
      onExit: () => {
        this.#failedMs = performance.now()
        void this.stop()
      },
    })
  }
}
