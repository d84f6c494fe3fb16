/** Files of the data directory that never change while a node runs, kept in memory so that no request needs the disk. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const held = new Map<string, string>()

/** Reads the files now, for the life of this process. Throws as `readFileSync` does. */
export function holdFiles(directory: string, names: readonly string[]): void {
  for (const name of names) held.set(join(directory, name), readFileSync(join(directory, name), 'utf8'))
}

/** The text of a file, from memory if it is held. Throws as `readFileSync` does. */
export function readHeld(directory: string, name: string): string {
  const path = join(directory, name)
  return held.get(path) ?? readFileSync(path, 'utf8')
}

/** The same; undefined when the file does not exist. */
export function readHeldIfPresent(directory: string, name: string): string | undefined {
  try {
    return readHeld(directory, name)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
