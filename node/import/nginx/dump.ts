/** Splits the output of `nginx -T` into the main file and the files that it includes. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { compilePattern } from '../../config/values/pattern.ts'
import { Regex } from '../../config/values/regex.ts'
import type { Files, IncludedFile } from '../draft/files.ts'
import { literal } from '../draft/route-match.ts'
import { maxFiles, wildcard } from './includes.ts'
import { descendants, readDirectives } from './lines.ts'

interface Dump {
  readonly main: IncludedFile
  /** For `include` only: a dump has no user files, keys or pages. */
  readonly includes: Files
}

const heading = /^# configuration file (.+):[ \t]*$/gm
const diagnostic = /^nginx: .*/gm

/** The paths that a glob names, in nginx's order. undefined: the glob is not supported. */
function matching(glob: string, paths: readonly string[]): string[] | undefined {
  if (!wildcard.test(glob)) return paths.includes(glob) ? [glob] : undefined
  const source = glob.replace(/\[[^\]]{1,100}\]|./gu, (part) => {
    if (part === '*' || part === '?') return part === '*' ? '[^/]*' : '[^/]'
    return /^\[./.test(part) ? part.replace('[!', '[^') : literal(part)
  })
  const compiled = compilePattern(`^${source}$`)
  if (!compiled.ok || glob.includes('[:')) return undefined
  const regex = new Regex(compiled.pattern)
  const start = glob.split(wildcard, 1)[0]!
  const segments = glob.split('/')
  const isHidden = (name: string, at: number): boolean => name.startsWith('.') && !segments[at]?.startsWith('.')
  return paths
    .filter((path) => {
      if (!path.startsWith(start) || path.split('/').some(isHidden)) return false
      const bytes = new TextEncoder().encode(path)
      return regex.test(bytes, 0, bytes.length)
    })
    .sort()
}

/** @returns undefined: the text is an ordinary file; a message: why the dump cannot be read */
export function readDump(saved: string): Dump | Message | undefined {
  const start = saved.search(heading)
  const preamble = saved.slice(0, start)
  if (start < 0 || /[;{}]/.test(preamble.replace(diagnostic, ''))) return undefined
  const text = preamble.replace(/.+/g, '') + saved.slice(start).replace(diagnostic, '')
  const all = readDirectives(text)
  if (!Array.isArray(all)) return all
  const headings = [...text.matchAll(heading)]
  const patterns = new Set(descendants(all).flatMap(({ name, args }) => (name === 'include' ? args : [])))
  if (Math.max(headings.length, patterns.size) > maxFiles) return nginxMessages.tooManyIncludes()
  const paths = headings.map(([, path]) => path!)
  const directory = paths[0]!.slice(0, paths[0]!.lastIndexOf('/') + 1)
  const absolute = (pattern: string): string => (pattern.startsWith('/') ? pattern : directory + pattern)
  // Files that were copied from an earlier dump still have its headings, which are only comments.
  const expected = new Set([paths[0]!, ...[...patterns].flatMap((one) => matching(absolute(one), paths) ?? [])])
  const endOf = (line: RegExpExecArray): number => line.index + line[0].length + 1
  const real = headings.filter(
    (line, at) => (at === 0 || line.index > endOf(headings[at - 1]!)) && expected.delete(line[1]!),
  )
  if (real.length === 1 && saved.search(diagnostic) < 0) return undefined
  const texts = new Map(real.map((line, at) => [line[1]!, text.slice(endOf(line), real[at + 1]?.index)]))
  const fileAt = (path: string): IncludedFile => ({ path, text: texts.get(path)! })
  const failure = nginxMessages.notInDump()
  const read: Files['read'] = (pattern) => matching(absolute(pattern), [...texts.keys()])?.map(fileAt) ?? failure.text
  return { main: fileAt(paths[0]!), includes: { read, failure } }
}
