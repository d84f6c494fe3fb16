/** Finds the configuration files that a command names, and reads the variables and files that they refer to. */
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { decodeText } from '../../config/values/text.ts'
import type { ReadReference } from '../../config/yaml/references.ts'
import { exit, Failure, type Terminal } from './terminal.ts'

export interface Source {
  /** As the user would name it; `-` is standard input. */
  readonly file: string
  readonly bytes: Uint8Array
}

/** Where relative paths begin, and the variables of `!env`. */
export type Surroundings = Pick<Terminal, 'cwd' | 'env'>

/** The most text that references can add to one configuration: as much as a document can have. */
const maxReferencedBytes = 12 * 1024 * 1024

/**
 * The files, and those of the directories with their subdirectories. Each counts once, however it is reached. Names that
 * begin with a dot are skipped, such as `.git`. Throws `Failure`.
 */
export function sourcesOf(paths: readonly string[], cwd: string): Source[] {
  const seen = new Set<string>()
  const sources: Source[] = []
  /** @returns whether the path has configuration, even if it was read before */
  const add = (file: string, isNamed: boolean): boolean => {
    const full = resolve(cwd, file)
    const isWanted = isNamed || /\.(ya?ml|json)$/i.test(file)
    try {
      const isDirectory = statSync(full, { throwIfNoEntry: isWanted })?.isDirectory() === true
      if (!isDirectory && !isWanted) return false
      // A pipe, as in `-f <(…)`, has no real path.
      const real = isDirectory || statSync(full).isFile() ? realpathSync(full) : full
      if (seen.has(real)) return isNamed || !isDirectory
      seen.add(real)
      if (!isDirectory) return sources.push({ file, bytes: readFileSync(full) }) > 0
      const names = readdirSync(full).filter((name) => !name.startsWith('.'))
      return names
        .toSorted()
        .map((name) => add(join(file, name), false))
        .includes(true)
    } catch (error) {
      throw error instanceof Failure ? error : new Failure(`${file} cannot be read: ${(error as Error).message}`)
    }
  }
  for (const path of paths)
    if (!add(path, true))
      throw new Failure(
        `${path} has no files`,
        exit.error,
        'The names of configuration files end in .yaml, .yml or .json.',
      )
  return sources
}

/** For each source, the reader of its references. A `!file` is relative to the source. No cause quotes a value. */
export function referenceReaders({ cwd, env }: Surroundings): (source: Source) => ReadReference {
  let leftBytes = maxReferencedBytes
  const tooLarge = { cause: 'the referenced values have more than 12 MiB in all' }
  const variable = (name: string): ReturnType<ReadReference> => {
    if (!/^[A-Za-z_]\w*$/.test(name)) return { cause: 'expected the name of one variable, such as !env SHOP_TOKEN' }
    const text = Object.hasOwn(env, name) ? env[name] : undefined
    if (text === undefined) return { cause: 'the environment variable is not set' }
    return (leftBytes -= Buffer.byteLength(text)) < 0 ? tooLarge : text
  }
  const content = (path: string): ReturnType<ReadReference> => {
    try {
      const stats = statSync(path)
      if (!stats.isFile()) return { cause: `${path} is not a regular file` }
      if ((leftBytes -= stats.size) < 0) return tooLarge
      const decoded = decodeText(readFileSync(path))
      return decoded.ok ? decoded.text : { cause: `line ${decoded.line}: ${decoded.message}` }
    } catch (error) {
      return { cause: `the file cannot be read: ${(error as Error).message}` }
    }
  }
  return ({ file }) =>
    ({ kind, name }) =>
      kind === 'env' ? variable(name) : content(resolve(cwd, dirname(file), name))
}
