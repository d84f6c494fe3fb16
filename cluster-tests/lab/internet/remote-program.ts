/** Starts the programs that stand for other machines: the users and their member. */
import { join } from 'node:path'
import { matchNodePriority } from '../priority.ts'
import { scratchDirectory, startProgram, type Owner, type Program } from '../program.ts'

/** Runs a file of this folder in a scratch directory, with the nodes' priority, and waits until it prints `ready`. */
export async function startRemote(owner: Owner, file: string, argument: string, namespace?: string): Promise<Program> {
  // It has its own session, so the terminal's signals do not reach it.
  const args = ['--pdeathsig', 'KILL', process.execPath, join(import.meta.dirname, file), argument]
  const program = startProgram(owner, 'setpriv', args, { namespace, cwd: scratchDirectory(owner), detached: true })
  owner.teardown(() => program.stop('SIGKILL'))
  await program.until(`${file} starts`, () => /^ready$/m.test(program.output()))
  matchNodePriority(program.process.pid!)
  return program
}
