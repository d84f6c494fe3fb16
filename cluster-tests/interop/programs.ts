/** Tests that need real programs. */
import test, { type ExecutionContext } from 'ava'
import { findProgram } from '../../testing/find-program.ts'

export { accepts, scratchDirectory, startProgram, type Owner, type Program } from '../lab/program.ts'

type Implementation = (t: ExecutionContext) => Promise<void>

/** Declares serial tests that need these programs or files. Where one is missing, they are skipped with its name. */
export function testWith(...needed: readonly string[]): (title: string, implementation: Implementation) => void {
  const missing = needed.filter((name) => findProgram(name) === undefined)
  return (title, implementation) => {
    if (missing.length === 0) test.serial(title, implementation)
    else test.serial.skip(`${title} (needs ${missing.join(', ')})`, implementation)
  }
}
