/**
 * Compares the paths of routes. Every path condition becomes terms of three kinds: the prefix `/a` is the exact path
 * `/a` and the start `/a/`. Pure.
 */
import { isDenyRoute } from '../values/guards.ts'
import { canonicalPath, canonicalPathPattern, dotSegment, Reading } from '../values/path.ts'
import { compilePattern } from '../values/pattern.ts'
import { Regex } from '../values/regex.ts'
import { literalStarts, requiredStart, startOfAnyPath } from './pattern-starts.ts'
import type { RouteConditions } from './route-conditions.ts'

/** Which letters match in both cases: none, those of ASCII (`(?i)` in a pattern), or all (`ignoreCase`). */
const Folding = { none: 0, ascii: 1, all: 2 } as const

export interface PathTerm {
  readonly kind: 'exact' | 'start' | 'pattern'
  /** A path, the text with which paths begin, or a regular expression. */
  readonly text: string
  /** `text` with all letters in lower case. For a pattern, the start that it requires. */
  readonly folded: string
  readonly folding: number
}

const everyPath: PathTerm = { kind: 'start', text: '', folded: '', folding: Folding.all }
const separators = Reading.encodedSlash | Reading.backslash

/**
 * A path matches if one of the terms does.
 * @param isVerbatim the listener has `normalizePath: off`
 */
export function pathTermsOf(route: RouteConditions, isVerbatim: boolean): readonly PathTerm[] {
  const { pathsExact = [], pathRegex, ignoreCase = false } = route.match ?? {}
  const prefixes = (route.paths ?? []).map((path) => path.replace(/\/+$/, ''))
  if (prefixes.includes('') || (prefixes.length + pathsExact.length === 0 && pathRegex === undefined))
    return [everyPath]

  const reading = isVerbatim ? Reading.verbatim : 0
  const folding = ignoreCase ? Folding.all : Folding.none
  const readings = isDenyRoute(route) ? [reading, reading | separators] : [reading]
  const formsOf = (paths: readonly string[]): string[] => [
    ...new Set(paths.flatMap((path) => readings.map((one) => canonicalPath(path, one)))),
  ]
  const bases = formsOf(prefixes).map((prefix) => prefix.replace(/(?<=.)\/$/, ''))
  return [
    ...bases.map((base) => literalTerm('start', `${base}/`, folding, reading)),
    ...[...bases, ...formsOf(pathsExact)].map((path) => literalTerm('exact', path, folding, reading)),
    ...(pathRegex === undefined ? [] : patternTerms(pathRegex, ignoreCase, reading)),
  ]
}

function literalTerm(kind: 'exact' | 'start', text: string, folding: number, reading: number): PathTerm {
  const folded = text.includes('%') ? canonicalPath(text, reading | Reading.ignoreCase) : text.toLowerCase()
  return { kind, text, folded, folding }
}

function patternTerms(pattern: string, ignoreCase: boolean, reading: number): PathTerm[] {
  const ofAnyPath = startOfAnyPath(pattern)
  if (ofAnyPath !== undefined) return [literalTerm('start', ofAnyPath, Folding.all, reading)]
  const ownFolding = pattern.startsWith('(?i)') ? Folding.ascii : Folding.none
  const folding = ignoreCase ? Folding.all : ownFolding
  const starts = literalStarts(pattern)
  if (starts.length > 0)
    return starts.map((text) => literalTerm('start', canonicalPath(text, reading), folding, reading))
  return [{ kind: 'pattern', text: pattern, folded: requiredStart(pattern).toLowerCase(), folding }]
}

/** The term for exactly one path, or for all that begin with a text. */
export const termOf = (kind: 'exact' | 'start', text: string): PathTerm =>
  literalTerm(kind, canonicalPath(text), Folding.none, 0)

export function termCovers(wide: PathTerm, narrow: PathTerm): boolean {
  if (wide.kind === 'start' && wide.text === '') return true
  // Ignoring case does not only widen a pattern: `[^a-z]` then excludes `A` too.
  if (wide.kind === 'pattern')
    return narrow.kind === 'pattern' && narrow.text === wide.text && narrow.folding === wide.folding
  if (wide.folding < narrow.folding) return false
  const written = narrow.kind === 'pattern' ? requiredStart(narrow.text) : narrow.text
  const [outer, inner] = [
    [wide.text, written],
    [wide.text.toLowerCase(), written.toLowerCase()],
    [wide.folded, narrow.folded],
  ][wide.folding] as [string, string]
  return wide.kind === 'start' ? inner.startsWith(outer) : narrow.kind === 'exact' && inner === outer
}

/** What every server reads alike: the text before the first parameter, backslash or encoded slash. */
function certainPartOf({ kind, folded }: PathTerm): { readonly text: string; readonly isWhole: boolean } {
  if (dotSegment.test(folded)) return { text: '', isWhole: false }
  const text = folded.replace(/(;|\\|%2F).*/, '')
  return { text, isWhole: kind === 'exact' && text === folded }
}

export function termsMayOverlap(one: PathTerm, other: PathTerm): boolean {
  const [a, b] = [certainPartOf(one), certainPartOf(other)]
  return a.text === b.text || (!a.isWhole && b.text.startsWith(a.text)) || (!b.isWhole && a.text.startsWith(b.text))
}

/** Whether a term matches a path that is sent in canonical form. */
export function termMatches(term: PathTerm, path: string): boolean {
  const exact = termOf('exact', path)
  if (term.kind !== 'pattern') return termCovers(term, exact)
  const ignoreCase = term.folding === Folding.all
  const bytes = new TextEncoder().encode(ignoreCase ? exact.folded : exact.text)
  const patterns = new Set([term.text, canonicalPathPattern(term.text, ignoreCase ? Reading.ignoreCase : 0)])
  return [...patterns].some((pattern) => {
    const compiled = compilePattern(pattern, ignoreCase)
    return compiled.ok && new Regex(compiled.pattern).test(bytes, 0, bytes.length)
  })
}
