/** Replaces the ids in paths and field names with `*`, so that an exclusion also holds for the next object. Pure. */
import { canonicalPath } from '../../config/values/path.ts'
import type { WafExclusion } from './schema.ts'

/** A number, an array index, a UUID or a hexadecimal digest. */
const id = /^(?:(?:array_)?\d+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{16,})$/i
const script = /\.(?:php\d?|aspx?|ashx|asmx|jsp|cgi|pl|do|action)$/i
const apiVersion = /^v\d+(?:\.\d+|(?:alpha|beta)\d+)*$/

export const isScript = (segment: string): boolean => script.test(segment)

/** Whether a segment is an id or a generated name, such as `sha256:9f86…` or `report-2031`. */
function isIdSegment(segment: string): boolean {
  if (id.test(segment)) return true
  const digits = segment.replace(/%..|\D/g, '').length
  return segment.length >= 8 && digits >= 2 && !isScript(segment) && !apiVersion.test(segment)
}

/** @returns undefined if no exclusion can be limited to this path */
export function pathPatternOf(path: string, method: string): string | undefined {
  if (!/^\/[!-~]{0,510}$/.test(path)) return undefined
  const canonical = canonicalPath(path)
  if (canonical.length > 512 || /[#*]|(?:\.|%2e){2}|%25/i.test(canonical)) return undefined
  const segments = canonical.split('/')
  const last = segments.at(-1)!
  // The client chooses the name of a file that it writes.
  const isFileName = method !== 'GET' && segments.length > 2 && /.\.\w{1,8}$/.test(last) && !isScript(last)
  const general = segments.map((segment) => (isIdSegment(segment) ? '*' : segment))
  if (isFileName) general[general.length - 1] = '*'
  // Wildcards alone would cover the whole site.
  if (!/[^/*]/.test(general.join(''))) general[1] = segments[1]!
  return general.join('/')
}

/** Returns `arg:json.cells.*.source` for `arg:json.cells.array_3.source`. */
export const fieldPatternOf = (target: string): string =>
  target.replace(/(?<=[.[])[^.[\]]+/g, (part) => (id.test(part) ? '*' : part))

export const scopeOf = (pattern: string): Pick<WafExclusion, 'path' | 'pathPattern'> =>
  pattern.includes('*') ? { pathPattern: pattern } : { path: pattern }

/** Whether everything at and below the pattern `inner` is at or below `outer`. */
export function patternCovers(outer: string, inner: string): boolean {
  const [wanted, given] = [outer.split('/'), inner.split('/')]
  const isAny = (i: number): boolean => given[i] !== '' && (i === wanted.length - 1 || !isScript(given[i]!))
  return (
    wanted.length <= given.length &&
    wanted.every((segment, i) => segment === given[i] || segment === '' || (segment === '*' && isAny(i)))
  )
}
