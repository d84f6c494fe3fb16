/** Where `haechi run`, which has no data directory, keeps large files. `/tmp` is often a small tmpfs. */
import { homedir } from 'node:os'
import { join } from 'node:path'

export function standaloneCacheDirectory(): string {
  const { CACHE_DIRECTORY, XDG_CACHE_HOME } = process.env
  try {
    return CACHE_DIRECTORY?.split(':')[0] || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'haechi')
  } catch {
    // The user has no home directory.
    return '/var/cache/haechi'
  }
}
