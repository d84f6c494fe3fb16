/**
 * Removes what a test that crashed or timed out has left, which would otherwise take the CPU, the ports and the disk of
 * later tests. Its programs have lost their parent and may have their own session, so an inherited variable identifies
 * them. That variable names the ledger (`testing/ledger.ts`), which lists everything else.
 */
import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ledgerVariable, type LedgerEntry } from '../../testing/ledger.ts'
import { removeNamespace } from '../../testing/namespaces.ts'
import { isCgroup, removeCgroup } from '../lab/cpu-quota.ts'
import { unmountBelow } from '../lab/network.ts'
import { signalTree } from '../lab/processes.ts'
import { cacheFolder } from './paths.ts'

export class Leftovers {
  readonly #ledger: string = join(cacheFolder, `ledger-${randomUUID()}`)
  /** For the environment of the process that runs the tests. */
  readonly env: NodeJS.ProcessEnv = { [ledgerVariable]: this.#ledger }

  constructor() {
    mkdirSync(cacheFolder, { recursive: true })
  }

  /** Returns the errors of what could not be removed. */
  async remove(): Promise<string[]> {
    const pids = existsSync('/proc') ? readdirSync('/proc').map(Number).filter(Number.isInteger) : []
    for (const pid of pids) if (this.#isOfBatch(pid)) signalTree(pid, 'SIGKILL')
    const lines = existsSync(this.#ledger) ? readFileSync(this.#ledger, 'utf8').split('\n').slice(0, -1) : []
    const entries = lines.map((line) => JSON.parse(line) as LedgerEntry)
    const namesOf = (wanted: LedgerEntry[0]): string[] =>
      entries.flatMap(([kind, name]) => (kind === wanted ? [name] : []))
    const errors: string[] = []
    const keepError = (error: Error): void => void errors.push(`not removed: ${error.message}`)
    // Namespaces and cgroups go first: their programs may lack the variable, and would still write to the directories.
    for (const name of namesOf('namespace')) await removeNamespace(name).catch(keepError)
    for (const path of namesOf('directory').filter(isCgroup)) await removeCgroup(path).catch(keepError)
    for (const path of namesOf('directory')) await removeDirectory(path).catch(keepError)
    this.forget()
    return errors
  }

  /** For a batch whose tests have cleaned up themselves. */
  forget(): void {
    rmSync(this.#ledger, { force: true })
  }

  #isOfBatch(pid: number): boolean {
    try {
      return readFileSync(`/proc/${pid}/environ`).includes(this.#ledger)
    } catch {
      // The process has ended, or belongs to another user.
      return false
    }
  }
}

/** Deletes nothing if a mount stays, because its files may belong to the machine. */
async function removeDirectory(path: string): Promise<void> {
  if (!existsSync(path)) return
  await unmountBelow(realpathSync(path))
  rmSync(path, { recursive: true, force: true, maxRetries: 5 })
}
