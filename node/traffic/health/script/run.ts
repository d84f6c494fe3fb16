/** What the health-check thread and the thread that starts programs share about one run of a program. */
import type { Message } from '../../../../messages/message.ts'

export interface Run {
  readonly id: number
  readonly directory: string
  readonly script: string
  readonly args: readonly string[]
  /** One shared cell: `notStarted`, the program's pid, or `ended`. */
  readonly process: Int32Array
}

export const notStarted = 0
export const ended = -1

export type Outcome =
  | { readonly code: number }
  | { readonly signal: string }
  /** The program could not be started. */
  | { readonly fault: Message }

export type FromLauncher = 'ready' | { readonly id: number; readonly outcome: Outcome }

/** Kills a program and its children. The id of a process group cannot be reused while any of them exists. */
export function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // They have already exited.
  }
}
