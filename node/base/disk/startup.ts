/** Synchronous file access, for as long as the process serves nothing. */
import * as fs from 'node:fs'

export type StartupFiles = Pick<
  typeof fs,
  'closeSync' | 'existsSync' | 'fstatSync' | 'openSync' | 'readFileSync' | 'readSync'
>

let onLateUse: ((stack: string | undefined) => void) | undefined

/** Runs `read` at once. After `endStartup` that is a bug, which is reported, but does not stop the node. */
export function atStartup<Result>(read: (files: StartupFiles) => Result): Result {
  onLateUse?.(new Error('late file access').stack)
  return read(fs)
}

/** From now on, the first use of `atStartup` is logged. */
export function endStartup(
  log: (level: 'error', message: string, fields: { stack: string | undefined }) => void,
): void {
  onLateUse = (stack) => {
    onLateUse = undefined
    log('error', 'a file was read synchronously after startup, so a stalled disk can stop this node', { stack })
  }
}
