/**
 * The scheduling priority of programs that share the cores with nodes. With autogroups (sched(7)), only the priority of
 * a session counts against a node, whose session has 28 times the default weight.
 */
import { writeFileSync } from 'node:fs'
import { setPriority } from 'node:os'
import { heartPriority } from '../../node/cluster/control-process/priority.ts'

export function setSessionPriority(pid: number, priority: number): void {
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(priority))
  } catch {
    // Without root or without autogroups, a node cannot raise its session's priority either.
  }
}

/** Gives a process the priority of a node's control process. The process must lead its own session. */
export function matchNodePriority(pid: number): void {
  setSessionPriority(pid, heartPriority)
  try {
    setPriority(pid, heartPriority)
  } catch {
    // Not permitted.
  }
}
