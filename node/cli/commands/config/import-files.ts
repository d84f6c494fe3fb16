/** Reads an imported file, its includes and its list files from disk. */
import { existsSync, globSync, lstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import type { Files, IncludedFile } from '../../../import/draft/files.ts'
import { decodeImported } from '../../../import/draft/text.ts'

/** Total limits for one import, which also stop recursive includes. */
const maxFiles = 2000
const maxBytes = 32 * 1024 * 1024
const wildcard = /[*?[{]/
/** Directories of fragments, whose paths start at the directory above. */
const fragments = /^(?:sites-(?:available|enabled)|(?:conf|http|stream)\.d|snippets)$/

/** Throws an error that names the line which is in no known encoding. */
export function importedText(bytes: Uint8Array): string {
  const decoded = decodeImported(bytes)
  if (!decoded.ok) throw new Error(`line ${decoded.line}: ${decoded.message}`)
  return decoded.text
}

/** @param directory of the imported file. @param cwd paths in the report are relative to it */
export function diskFiles(directory: string, cwd: string): Files {
  const root = fragments.test(basename(directory)) ? dirname(directory) : directory
  let files = 0
  let bytes = 0
  const readOne = (path: string): IncludedFile => {
    // The links of a copied sites-enabled still point into /etc.
    const target = lstatSync(path).isSymbolicLink() ? inCopy(readlinkSync(path), root) : undefined
    const real = target === undefined ? path : join(root, target)
    const stats = statSync(real)
    if (!stats.isFile()) throw new Error(`${path} is not a regular file`)
    if (++files > maxFiles || (bytes += stats.size) > maxBytes)
      throw new Error(`an import reads at most ${maxFiles} files and ${maxBytes} bytes`)
    const name = relative(cwd, path)
    try {
      return { path: name, text: importedText(readFileSync(real)) }
    } catch (error) {
      throw new Error(`${name}: ${(error as Error).message}`, { cause: error })
    }
  }
  return {
    list: (path) => fileNamesIn(resolve(root, inCopy(path, root) ?? path)),
    read: (pattern, from) => {
      const inside = inCopy(pattern, root)
      const starts =
        inside !== undefined ? [root] : from === undefined ? [directory, root] : [dirname(resolve(cwd, from))]
      try {
        for (const start of starts) {
          const paths = find(inside ?? pattern, start)
          if (paths !== undefined) return paths.map(readOne)
        }
        return `${pattern} does not exist`
      } catch (error) {
        return (error as Error).message
      }
    },
  }
}

function fileNamesIn(directory: string): string[] | undefined {
  try {
    const names = readdirSync(directory, { withFileTypes: true }).flatMap((entry) =>
      entry.isDirectory() ? [] : entry.name,
    )
    return names.length > maxFiles ? undefined : names.sort()
  } catch {
    return undefined
  }
}

/** Undefined when the file, or the directory of a pattern, does not exist. */
function find(pattern: string, start: string): string[] | undefined {
  if (!wildcard.test(pattern)) return existsSync(resolve(start, pattern)) ? [resolve(start, pattern)] : undefined
  if (!existsSync(resolve(start, dirname(`${pattern.split(wildcard, 1)[0]!}x`)))) return undefined
  const paths = globSync(pattern, { cwd: start }).map((path) => resolve(start, path))
  return paths.filter((path) => statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true).sort()
}

/**
 * A configuration is often imported from a copy of its directory. So /etc/nginx/proxy_params is looked for in that
 * copy, and not in this machine's own /etc/nginx, which may belong to another configuration.
 * @returns the path within the copy; undefined when the path is to be taken as it is
 */
function inCopy(path: string, root: string): string | undefined {
  const [, home, inside] = /^((?:\/usr\/local)?\/etc\/(?:nginx|haproxy|keepalived))\/(.+)$/.exec(path) ?? []
  return home === undefined || `${root}/`.startsWith(`${home}/`) ? undefined : inside
}
