/** The disk, as the data plane provides it to this folder. Its event loop must not wait for a file. */
import type { spawn } from 'node:child_process'
import type * as fs from 'node:fs/promises'

/** A part of `node/base/disk/disk.ts`, which documents it. */
export interface Disk extends Pick<typeof fs, 'access' | 'chown' | 'mkdir' | 'readFile' | 'rm'> {
  run<Result>(path: string, operation: () => Promise<Result>): Promise<Result>
  prepareProgram(program: string, env?: NodeJS.ProcessEnv): Promise<{ readonly spawn: typeof spawn }>
}

/** Waits for `work`, but for at most `limitMs`. The work goes on after that. */
export async function waitAtMost(limitMs: number, work: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  await Promise.race([work, new Promise((resolve) => (timer = setTimeout(resolve, limitMs)))]).finally(() =>
    clearTimeout(timer),
  )
}
