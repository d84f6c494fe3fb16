/** Runs programs with their own files in place of the machine's. */
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'

/** Maps a path of the machine to the file or directory that replaces it. */
export type Mounts = Readonly<Record<string, string>>

/** Runs a command to its end, and returns its standard output. */
export async function run(
  [program, ...args]: readonly string[],
  options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv } = {},
): Promise<string> {
  return (await promisify(execFile)(program!, args, { timeout: 180_000, ...options })).stdout
}

/** The command line that runs `command` in a mount namespace of its own. */
export function withMounts(mounts: Mounts, command: readonly string[]): [string, ...string[]] {
  const script = 'while [ "$1" != -- ]; do mount --bind "$2" "$1"; shift 2; done; shift; exec "$@"'
  return ['unshare', '--mount', 'sh', '-ec', script, 'sh', ...Object.entries(mounts).flat(), '--', ...command]
}

/** Writes a file, with its parent directories, and returns its path. */
export function writeInto(directory: string, name: string, content: string | Buffer): string {
  const path = join(directory, name)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  return path
}
