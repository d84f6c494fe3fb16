/** Reads the includes and list files of an imported file from disk. */
import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import type { Files } from './import/files.ts'

/** Of all reads of one import together, so that includes that include themselves end. */
const maxFiles = 2000
const maxBytes = 32 * 1024 * 1024

/** @param directory of the imported file. @param cwd paths in the report are relative to it */
export function diskFiles(directory: string, cwd: string): Files {
  let files = 0
  let bytes = 0
  const readOne = (path: string): string => {
    const stats = statSync(path)
    if (!stats.isFile()) throw new Error(`${path} is not a regular file`)
    if (++files > maxFiles || (bytes += stats.size) > maxBytes) throw new Error(`an import reads at most ${maxFiles} files and ${maxBytes} bytes`)
    return readFileSync(path, 'utf8')
  }
  return {
    read: (pattern) => {
      const full = locate(pattern, directory)
      if (full === undefined) return `${pattern} does not exist`
      try {
        return (/[*?[]/.test(full) ? globSync(full).sort() : [full]).map((path) => ({ path: relative(cwd, path), text: readOne(path) }))
      } catch (error) {
        return (error as Error).message
      }
    },
  }
}

/**
 * A configuration is often imported from a copy of its directory. So /etc/nginx/proxy_params is looked for beside the
 * imported file, and not in this machine's own /etc/nginx, which may belong to another configuration.
 */
function locate(pattern: string, directory: string): string | undefined {
  const [, home, inside] = /^((?:\/usr\/local)?\/etc\/(?:nginx|haproxy|keepalived))\/(.+)$/.exec(pattern) ?? []
  const path = home === undefined || `${directory}/`.startsWith(`${home}/`) ? resolve(directory, pattern) : join(directory, inside!)
  return existsSync(/[*?[]/.test(path) ? dirname(`${path.split(/[*?[]/, 1)[0]!}x`) : path) ? path : undefined
}
