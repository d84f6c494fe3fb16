/**
 * Ends the programs of a test that crashed or timed out, which would otherwise take the CPU and the ports of later
 * tests. They have lost their parent and may have their own session, so an inherited variable identifies them.
 */
import { randomUUID } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { signalTree } from '../lab/processes.ts'

export class Leftovers {
  readonly #id: string = randomUUID()
  /** For the environment of the process that runs the tests. */
  readonly env: NodeJS.ProcessEnv = { TEST_BATCH_ID: this.#id }

  kill(): void {
    const pids = existsSync('/proc') ? readdirSync('/proc').map(Number).filter(Number.isInteger) : []
    for (const pid of pids) if (this.#hasId(pid)) signalTree(pid, 'SIGKILL')
  }

  #hasId(pid: number): boolean {
    try {
      return readFileSync(`/proc/${pid}/environ`).includes(this.#id)
    } catch {
      // The process has ended, or belongs to another user.
      return false
    }
  }
}
