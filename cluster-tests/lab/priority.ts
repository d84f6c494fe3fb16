/** The scheduling priority of programs that share the cores with nodes. */
import { writeFileSync } from 'node:fs'
import { setPriority } from 'node:os'

/**
 * Gives a process the priority of a node's control process. The process must lead its own session: with autogroups
 * (sched(7)), only the session's priority counts against a node, whose session has 28 times the default weight.
 */
export function matchNodePriority(pid: number): void {
  try {
    setPriority(pid, -15)
    writeFileSync(`/proc/${pid}/autogroup`, '-15')
  } catch {
    // Without root or without autogroups, a node cannot raise these priorities either.
  }
}
