/** PCRE patterns of nginx as patterns of the document, and the paths and locations that they select. Pure. */
import { encodeNonAsciiInPattern } from '../../config/values/path.ts'
import { compilePattern } from '../../config/values/pattern.ts'
import { Regex } from '../../config/values/regex.ts'
import { patternFault } from '../draft/draft.ts'
import { and, ignoringCase, literal, oneOf, type RouteMatch } from '../draft/route-match.ts'
import { headOf, type Directive } from './lines.ts'

/** An escape, a character class, the start of a group, a counted quantifier, or one character. */
const token = /\\x[0-9a-fA-F]{2}|\\[^]|\[\^?\]?(?:\\[^]|[^\]\\])*\]|\(\?(?:i\)|<?[=!]|:)|\{\d+,?\d*\}|[^]/g
const tokensOf = (pattern: string): string[] => pattern.slice(0, 2000).match(token) ?? []

/** nginx's `$uri` as a template. */
export const decodedPath = '$decoded_path'

/** The same pattern without named groups, and without a final negative look-ahead for fixed words. */
export function portable(pattern: string): string {
  if (pattern.length > 512) return pattern
  const plain = pattern.replace(/\(\?P?<\w+>/g, '(')
  const [, before, words, rest] = /^(.*)\(\?!((?:[\w/|-]|\\[./-])+)\)(?:\.([*+])\$?)?$/.exec(plain) ?? []
  return words === undefined
    ? plain
    : `${before}${notStartingWith(words.replaceAll('\\', '').split('|'), rest !== '+')}`
}

function notStartingWith(words: readonly string[], mayBeEmpty = true): string {
  const byFirst = Map.groupBy(words, (word) => word.slice(0, 1))
  const others = `[^${[...byFirst.keys()].join('').replace('-', '\\-')}]`
  const longer = [...byFirst]
    .filter(([, group]) => group.every((word) => word.length > 1))
    .map(([first, group]) => `${literal(first)}${notStartingWith(group.map((word) => word.slice(1)))}`)
  return `(?:${[...(mayBeEmpty ? ['$'] : []), others, ...longer].join('|')})`
}

/** A supported pattern that matches at least what an unsupported one does; undefined: only "everything" is safe. */
export function widened(pattern: string): string | undefined {
  if (pattern.length > 512) return undefined
  let skipped = 0
  const kept = tokensOf(pattern)
    .filter((part) => {
      if (skipped === 0 && !/^\(\?<?[=!]$/.test(part)) return part !== '\\b' && part !== '\\B'
      skipped += part.startsWith('(') ? 1 : part === ')' ? -1 : 0
      return false
    })
    .join('')
  return patternFault(kept) === undefined ? kept : undefined
}

/** Whether a supported pattern matches a text; in linear time. */
export function matches(pattern: string, text: string): boolean {
  const compiled = compilePattern(pattern)
  const bytes = new TextEncoder().encode(text)
  return compiled.ok && new Regex(compiled.pattern).test(bytes, 0, bytes.length)
}

/** A path of nginx as it is sent: spaces and other characters are percent-encoded. */
export function encodedPath(path: string): string {
  return path.replace(/[^!"$&->@-~]/gu, (character) => encodeURIComponent(character.toWellFormed()))
}

/** Characters that nginx decodes before it matches, and that stay encoded in the canonical path of a route. */
const stillEncoded = [...'%#? \t\r\n']

/** `portable` for a pattern that nginx applies to the decoded path. */
export function pathPattern(pattern: string): string {
  if (pattern.length > 512) return pattern
  const encoded = tokensOf(portable(pattern)).map((part) => {
    if (/^\\?[%#]$|^\\\?$/.test(part)) return `(?:${encodeURIComponent(part.at(-1)!)})`
    if (!/^\\[strn]$|^\[[^^]/.test(part)) return part
    const escapes = stillEncoded.filter((character) => matches(part, character)).map(encodeURIComponent)
    return escapes.length === 0 ? part : `(?:${[...escapes, part].join('|')})`
  })
  return encodeNonAsciiInPattern(encoded.join(''))
}

/** The text that every match of a pattern begins with. */
function startOf(pattern: string): string {
  const hasAlternatives = pattern
    .replace(/\\.|\[[^\]]*\]/g, '')
    .replace(/\([^()]*\)/g, '')
    .includes('|')
  return hasAlternatives ? '' : (/^\^((?:(?:[\w/-]|\\[./-])(?![?*{]))*)/.exec(pattern)?.[1] ?? '').replaceAll('\\', '')
}

/** The same requests, with the prefix or pattern of the path as a condition on nginx's reading of it. */
export function pathAsValue({ prefixes, pathRegex, values = [], ...others }: RouteMatch): RouteMatch {
  const test = prefixes === undefined ? pathRegex && { regex: pathRegex } : { prefix: prefixes[0] }
  const all = test ? [...values, { value: decodedPath, ...test }] : values
  return all.length === 0 ? others : { ...others, values: all }
}

/** `and`, also for two conditions on the path or the host, of which a route has only one. */
export function intersect(a: RouteMatch, b: RouteMatch): RouteMatch | 'never' | undefined {
  const direct = and(a, b)
  if (direct !== undefined) return direct
  const { hosts, hostRegex = hosts && `^${oneOf(hosts)}$`, values = [], ...rest } = b
  if (hostRegex !== undefined)
    return intersect(a, { ...rest, values: [...values, { value: '$host', regex: hostRegex }] })
  const [outer = '', inner = ''] = [a, b].map(({ prefixes, pathRegex = '' }) => prefixes?.[0] ?? startOf(pathRegex))
  if (!outer.startsWith(inner) && !inner.startsWith(outer)) return 'never'
  const { prefixes, ...others } = a
  return and(prefixes !== undefined && inner.startsWith(outer) ? others : pathAsValue(a), b)
}

export const isRegex = ({ modifier }: { readonly modifier: string }): boolean => modifier.startsWith('~')

/** The location that nginx chooses for a path, after those around it. An unsupported pattern counts as a match. */
export function locate(uri: string, block: readonly Directive[] = []): Directive[] {
  const heads = block
    .filter(({ name }) => name === 'location')
    .map((directive) => ({ directive, ...headOf(directive) }))
  const exact = heads.find(({ modifier, path }) => modifier === '=' && path === uri)
  if (exact !== undefined) return [exact.directive]
  const [prefix] = heads
    .filter((one) => !isRegex(one) && one.modifier !== '=' && uri.startsWith(one.path))
    .toSorted((a, b) => b.path.length - a.path.length)
  const found = prefix === undefined ? [] : [prefix.directive, ...locate(uri, prefix.directive.block)]
  if (prefix?.modifier === '^~' || found.some((one) => /^[=~]/.test(headOf(one).modifier))) return found
  const regex = heads.filter(isRegex).find(({ modifier, path }) => {
    const pattern = widened(modifier === '~*' ? ignoringCase(pathPattern(path)) : pathPattern(path))
    return pattern === undefined || matches(pattern, encodedPath(uri))
  })
  return regex === undefined ? found : [regex.directive, ...locate(uri, regex.directive.block)]
}
