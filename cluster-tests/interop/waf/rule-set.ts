/** The Core Rule Set that the daily jobs and the screen's differential tests use instead of the installed one. */
import { execFileSync } from 'node:child_process'

/** An archive of the unpacked release that HAECHI_CRS names. Undefined without the variable. */
export function chosenRuleSet(): Buffer | undefined {
  const folder = process.env['HAECHI_CRS']
  if (!folder) return undefined
  const args = ['--create', '--gzip', '--exclude=./tests', '--exclude=./.git', '--directory', folder, '.']
  return execFileSync('tar', args, { maxBuffer: 64 * 2 ** 20 })
}
