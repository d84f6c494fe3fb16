/** Lets `gtlsclient` send a request field of the test's choice, even an invalid one. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { scratchDirectory } from '../programs.ts'

/** @returns a `prefix` for `gtlsclient` */
export function withField(t: ExecutionContext, name: string, value: string): string[] {
  const library = join(scratchDirectory(t), 'with-field.so')
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, join(import.meta.dirname, 'with-field.c')])
  return ['env', `LD_PRELOAD=${library}`, `FIELD_NAME=${name}`, `FIELD_VALUE=${value}`]
}
