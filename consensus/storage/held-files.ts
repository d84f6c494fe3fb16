/** Caches files of the data directory that rarely change, so that requests need no disk access. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const held = new Map<string, string>()

/** Reads the files and caches them until the process ends. Throws like `readFileSync`. */
export function holdFiles(directory: string, names: readonly string[]): void {
  for (const name of names) held.set(join(directory, name), readFileSync(join(directory, name), 'utf8'))
}

/** Updates the cache after another process has replaced the file. */
export function holdText(directory: string, name: string, text: string): void {
  held.set(join(directory, name), text)
}

/** Undefined unless this process has cached the file. */
export function heldText(directory: string, name: string): string | undefined {
  return held.get(join(directory, name))
}

/** Reads a file from the cache, or else from disk. Throws like `readFileSync`. */
export function readHeld(directory: string, name: string): string {
  return heldText(directory, name) ?? readFileSync(join(directory, name), 'utf8')
}

/** Like `readHeld`, but returns undefined if the file does not exist. */
export function readHeldIfPresent(directory: string, name: string): string | undefined {
  try {
    return readHeld(directory, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
