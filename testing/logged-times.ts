/** Times that a test measures but does not assert. `npm run bench -- reaction` reads them and applies their limits. */
import type { ExecutionContext } from 'ava'

/** Writes a time to the test's log. */
export function logTime(t: ExecutionContext, what: string, ms: number): void {
  t.log(`measured ${what}: ${Math.round(ms)} ms`)
}

/** The times in the output of a test run. */
export function loggedTimes(output: string): { readonly what: string; readonly ms: number }[] {
  return [...output.matchAll(/# measured (.+): (-?\d+) ms$/gm)].map(([, what, ms]) => ({ what: what!, ms: Number(ms) }))
}
