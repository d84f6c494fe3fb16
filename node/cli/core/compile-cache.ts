/** Keeps the compiled code of commands in the user's cache directory. That code is executed, so it must be private. */
import { existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { enableCompileCache } from 'node:module'
import { dirname, isAbsolute, join } from 'node:path'

const writableByOthers = 0o022
const sticky = 0o1000

/** Whether only this user and root can change a directory, or replace it or one above it. */
function isProtected(path: string, isAbove = false): boolean {
  const stats = lstatSync(path)
  // In a sticky directory such as /tmp, others cannot replace an entry that is not theirs.
  const isClosed = (stats.mode & writableByOthers) === 0 || (isAbove && (stats.mode & sticky) !== 0)
  const isOwned = stats.uid === process.geteuid?.() || (isAbove && stats.uid === 0)
  return stats.isDirectory() && isOwned && isClosed && (path === '/' || isProtected(dirname(path), true))
}

/** Creates a directory in a protected one, and returns its path without links. @throws Error if it is not protected */
function subdirectory(parent: string, name: string): string {
  // Checked first, so that `sudo` with the caller's HOME leaves nothing there.
  if (!isProtected(parent)) throw new Error(`${parent} is not private`)
  if (!existsSync(join(parent, name))) mkdirSync(join(parent, name), { mode: 0o700 })
  return realpathSync(join(parent, name))
}

/** Creates the cache directory of this version, and removes those of others. Undefined if there is no safe place. */
export function compileCacheDirectory(env: NodeJS.ProcessEnv, version: string): string | undefined {
  const { XDG_CACHE_HOME: cacheHome = '', HOME: home = '' } = env
  if (!isAbsolute(cacheHome) && !isAbsolute(home)) return undefined
  try {
    const base = isAbsolute(cacheHome) ? realpathSync(cacheHome) : subdirectory(realpathSync(home), '.cache')
    const own = subdirectory(base, 'haechi')
    const name = `compiled-${version}`
    const directory = subdirectory(own, name)
    // Node creates its files with the umask, so others must not be able to enter.
    if (!isProtected(directory) || (lstatSync(directory).mode & 0o077) !== 0) return undefined
    for (const other of readdirSync(own))
      if (other.startsWith('compiled-') && other !== name) rmSync(join(own, other), { recursive: true, force: true })
    return directory
  } catch {
    // A missing, foreign or read-only home directory only makes the command slower.
    return undefined
  }
}

/** Applies to modules that are loaded afterwards. Node's own variables take precedence. */
export function useCompileCache(env: NodeJS.ProcessEnv, version: string): void {
  if (env['NODE_COMPILE_CACHE'] !== undefined || env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return
  const directory = compileCacheDirectory(env, version)
  if (directory !== undefined) enableCompileCache(directory)
}
