/**
 * Notes what a test has made outside its process, so that the runner can remove it after a crash or a timeout. The
 * notes go to a file at once, because a killed process cannot report.
 */
import { appendFileSync } from 'node:fs'

/** The variable that names the file. Outside the runner it is not set, and nothing is noted. */
export const ledgerVariable: string = 'TEST_LEDGER'

/** `directory`: its absolute path; it may be a cgroup, or have mounts below it. `namespace`: a name in /run/netns. */
export type LedgerEntry = readonly [kind: 'directory' | 'namespace', name: string]

/** Only for what the caller has made itself, or is about to make. */
export function noteInLedger(...entry: LedgerEntry): void {
  const file = process.env[ledgerVariable]
  try {
    if (file !== undefined) appendFileSync(file, `${JSON.stringify(entry)}\n`)
  } catch {
    // The test has given up its privileges.
  }
}
