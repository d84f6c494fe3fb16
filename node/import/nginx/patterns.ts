/** PCRE patterns of nginx as patterns of the document, and their intersection with location prefixes. Pure. */
import { encodeNonAsciiInPattern } from '../../config/values/path.ts'
import { compilePattern } from '../../config/values/pattern.ts'
import { Regex } from '../../config/values/regex.ts'
import { patternFault } from '../draft/draft.ts'
import { and, literal, type RouteMatch } from '../draft/route-match.ts'

/** An escape, a character class, the start of a group, a counted quantifier, or one character. */
const token = /\\x[0-9a-fA-F]{2}|\\[^]|\[\^?\]?(?:\\[^]|[^\]\\])*\]|\(\?(?:i\)|<?[=!]|:)|\{\d+,?\d*\}|[^]/g
const tokensOf = (pattern: string): string[] => pattern.slice(0, 2000).match(token) ?? []
const isQuantifier = (text: string | undefined): boolean => /^[?*+{]/.test(text ?? '')
const flagOf = (pattern: string): string => (pattern.startsWith('(?i)') ? '(?i)' : '')
const bare = (pattern: string): string => pattern.slice(flagOf(pattern).length)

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

function withoutFlag(pattern: string): string {
  if (flagOf(pattern) === '') return pattern
  return tokensOf(bare(pattern))
    .map((part) => {
      if (/^[a-z]$/i.test(part)) return `[${part.toLowerCase()}${part.toUpperCase()}]`
      if (!part.startsWith('[')) return part
      return part.replace(/\\.|[a-z](?:-[a-z])?/gi, (text) =>
        text[0] === '\\' ? text : text.toLowerCase() + text.toUpperCase(),
      )
    })
    .join('')
}

/** The paths that start with `prefix` and match `pattern`; undefined: no single rule expresses that. */
function underPrefix(prefix: string, pattern: string): RouteMatch | 'never' | undefined {
  const tokens = tokensOf(bare(pattern).replace(/^\^?\.\*(?![?+])/, ''))
  let depth = 0
  for (const part of tokens) {
    depth += part.startsWith('(') ? 1 : part === ')' ? -1 : 0
    if (part === '|' && depth === 0) return undefined
  }
  const isAnchored = tokens[0] === '^'
  const body = tokens.slice(isAnchored ? 1 : 0)
  const stop = body.findIndex(
    (part, index) => !/^(?:\\\W|[^\\.^$()[|?*+{])$/.test(part) || isQuantifier(body[index + 1]),
  )
  const fold = (text: string): string => (flagOf(pattern) === '' ? text : text.toLowerCase())
  const head = fold((stop < 0 ? body : body.slice(0, stop)).map((part) => part.at(-1)).join(''))
  const tail = stop < 0 ? '' : body.slice(stop).join('')
  const start = fold(prefix)
  if (start.startsWith(head) && /^(?:(?:\/\?)?\(?\/?\.\*\)?\$?)?$/.test(tail) && !/^\(?\/\./.test(tail)) {
    return { prefixes: [prefix] }
  }
  const fits = (text: string): boolean => text.startsWith(head) || head.startsWith(text)
  const rest = withoutFlag(flagOf(pattern) + body.join(''))
  if (isAnchored) {
    if (!fits(start)) return 'never'
    const words = /^\((?:\?:)?([\w/|-]+)\)(?![?*{])/
      .exec(tail)?.[1]
      ?.split('|')
      .map((word) => head + fold(word))
    if (words?.every((word) => !word.startsWith(start) && !start.startsWith(word))) return 'never'
    if (!head.startsWith(start)) return undefined
    const after = withoutFlag(flagOf(pattern) + body.slice(prefix.length).join(''))
    return { pathRegex: flagOf(pattern) === '' ? pattern : `^${literal(prefix)}${after}` }
  }
  // A match that begins inside the prefix is only expressible at its final slash.
  const overlaps = [...start].map((_, index) => index).filter((index) => fits(start.slice(index)))
  if (overlaps.length === 0) return { pathRegex: `^${literal(prefix)}.*${rest}` }
  const isAtSlash = overlaps[0] === prefix.length - 1 && prefix.endsWith('/') && head.startsWith('/')
  return isAtSlash ? { pathRegex: `^${literal(prefix.slice(0, -1))}(?:/.*)?${rest}` } : undefined
}

/** `and`, which also joins one prefix with a pattern. */
export function intersect(a: RouteMatch, b: RouteMatch): RouteMatch | 'never' | undefined {
  const direct = and(a, b)
  const { prefixes, ...outer } = a
  const { pathRegex, ...inner } = b
  if (direct !== undefined || prefixes?.length !== 1 || pathRegex === undefined) return direct
  const path = underPrefix(prefixes[0]!, pathRegex)
  if (path === undefined || path === 'never') return path
  if (path.pathRegex !== undefined && patternFault(path.pathRegex) !== undefined) return undefined
  return and({ ...outer, ...path }, inner)
}
