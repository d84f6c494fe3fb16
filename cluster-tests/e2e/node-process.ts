/** One run of `haechi start` on loopback, from any checkout. It ends with the process that started it. */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { defaultWorkers, hasRealTiming, timingEnvironment } from '../lab/node-defaults.ts'
import { signal, signalTree } from '../lab/processes.ts'

/** The entry point of the `haechi` command in this checkout. */
export const cli: string = join(import.meta.dirname, '../../node/cli/main.ts')
const stopLimitMs: number = 60_000

export interface NodeProcessOptions {
  /** The Node.js executable. Default: the caller's. */
  readonly node?: string
  /** The entry point of the `haechi` command. Default: the source. */
  readonly program?: string
  /** Default: `defaultWorkers`. */
  readonly workers?: number
  /** Added to the caller's environment. `undefined` removes a variable. */
  readonly env?: NodeJS.ProcessEnv
  /** The node runs in the caller's session, whose priority it leaves alone. Default: unless `hasRealTiming()`. */
  readonly sharesSession?: boolean
}

export class NodeProcess {
  /** Resolves when the control process has ended. */
  readonly exited: Promise<unknown>
  readonly #child: ChildProcessWithoutNullStreams
  readonly #sharesSession: boolean

  /** Starts the node or witness of a data directory. */
  constructor(directory: string, onOutput: (text: string) => void, options: NodeProcessOptions = {}) {
    const { node = process.execPath, program = cli, workers = defaultWorkers } = options
    this.#sharesSession = options.sharesSession ?? !hasRealTiming()
    const args = [program, 'start', '--dir', directory, '--workers', String(workers), '--stop-on-stdin-end']
    this.#child = spawn(node, args, {
      detached: !this.#sharesSession,
      env: { ...process.env, ...timingEnvironment(), ...options.env, HAECHI_LOG: 'plain' },
    })
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream.setEncoding('utf8').on('data', onOutput)
    this.exited = once(this.#child, 'exit')
  }

  /** The process id of the control process. */
  get pid(): number {
    return this.#child.pid!
  }

  hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null
  }

  /** Signals all processes of the node, unless it has ended. */
  signalAll(name: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): void {
    if (this.hasEnded()) return
    if (this.#sharesSession) signalTree(this.pid, name)
    else signal(-this.pid, name)
  }

  /** Like a power failure. */
  async kill(): Promise<void> {
    this.signalAll('SIGKILL')
    await this.exited
  }

  /** A clean stop. Rejects if the node has to be killed after a minute. */
  async stop(): Promise<void> {
    let isLate = false
    const timer = setTimeout(() => {
      isLate = true
      this.signalAll('SIGKILL')
    }, stopLimitMs)
    this.#child.kill('SIGTERM')
    await this.exited
    clearTimeout(timer)
    if (isLate) throw new Error(`the node did not stop within ${stopLimitMs} ms of SIGTERM`)
  }
}
