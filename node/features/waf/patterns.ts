/** Which paths, field names and content types an exclusion covers. Pure. */
import { canonicalPath } from '../../config/values/path.ts'
import type { WafExclusion } from './schema.ts'

/** A member could resolve such a path to one outside the excluded prefix. */
export const dotSegment = /(?:\.|%2e){2}|%25/i

/** One segment for every member: not `.`, and without anything that some take as a separator or as the path's end. */
const anySegment = String.raw`(?!\.(?:/|$))(?:(?!%(?:2[Ff3]|5[Cc]|3[BbFf]|00))[^/\\;#])+`
/** A script gets the rest of the path as PATH_INFO, so a later segment would limit nothing. */
const notScript = String.raw`(?![^/]*\.(?:[Pp][Hh][Pp]\d?|[Jj][Ss][Pp]|[Aa][Ss][PpHhMm][Xx]?|[Cc][Gg][Ii])/)`
/** An array index, a number, or at least 8 characters that are hexadecimal or include a digit. */
const idSyntax = /^(?:(?:array_|-)?\d{1,20}|[\da-f-]{8,64}|(?=\D*\d)[\w-]{8,64})$/i
const nameSeparator = /([.[\]])/

const literal = (text: string): string => text.replace(/[^\w%]/g, '\\$&')

/** @returns a test for the path of a request, as it was sent and without the query */
export function pathMatcher(scope: Pick<WafExclusion, 'path' | 'pathPattern'>): (path: string) => boolean {
  const prefix = scope.pathPattern ?? scope.path
  if (prefix === undefined) return () => true
  const base = canonicalPath(prefix)
  const segments = base.split('/').map((one, i, all) => {
    if (one !== '*' || scope.path !== undefined) return literal(one)
    return i < all.length - 1 ? notScript + anySegment : anySegment
  })
  const pattern = new RegExp(`^${segments.join('/')}${base.endsWith('/') ? '' : '(?:/|$)'}`)
  return (path) => {
    const canonical = canonicalPath(path)
    return pattern.test(canonical) && !dotSegment.test(canonical)
  }
}

/**
 * @param pattern a name such as `arg:json.cells.*.source`, where `*` is one array index or id
 * @returns a test for a target such as `arg:json.cells.array_3.source`. Letter case counts, except for headers.
 */
export function fieldMatcher(pattern: string): (target: string) => boolean {
  const text = pattern.startsWith('header:') ? pattern.toLowerCase() : pattern
  if (!text.includes('*')) return (target) => target === text
  const expected = text.split(nameSeparator).map((part) => part.split('*'))
  return (target) => {
    const parts = target.split(nameSeparator, expected.length + 1)
    return parts.length === expected.length && parts.every((part, i) => partMatches(expected[i]!, part))
  }
}

function partMatches([before = '', after]: readonly string[], part: string): boolean {
  if (after === undefined) return part === before
  const id = part.slice(before.length, part.length - after.length)
  return part.startsWith(before) && part.endsWith(after) && idSyntax.test(id)
}

/** @returns a test for the value of Content-Type, which is empty if there is none */
export function typeMatcher(contentType: string | undefined): (header: string) => boolean {
  if (contentType === undefined) return () => true
  if (contentType === 'none') return (header) => header === ''
  const type = contentType
    .split('*')
    .map(literal)
    .join(String.raw`[\w.+-]+`)
  // Some members look for a type anywhere in the header, or take the last of a list.
  const pattern = new RegExp(String.raw`^${type}(?:[ \t]*;[^,/]*)?$`, 'i')
  return (header) => pattern.test(header)
}
