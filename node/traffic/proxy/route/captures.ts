/** The capture groups of host and path patterns. Routes are matched without them, so only templates pay for them. */
import { CanonicalPath, Reading } from '../../../config/values/path.ts'
import type { Regex } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import { otherReadings, PathPattern } from './path-rules.ts'
import type { PathMode } from './path.ts'
import type { ConditionPlan } from './plan.ts'

/**
 * The whole match and each group; undefined: no match.
 * @param canonical a form of `text` to match instead; the groups are still cut from `text`
 */
export function capturesOf(regex: Regex, text: string, canonical?: CanonicalPath): string[] | undefined {
  const groups = new Int32Array(2 * (regex.groups + 1)).fill(-1)
  if (!regex.exec(canonical?.bytes ?? ascii(text), 0, (canonical ?? text).length, groups)) return undefined
  const ends = canonical === undefined ? groups : groups.map((at) => (at <= 0 ? at : canonical.sourceLengths[at - 1]!))
  const captures: string[] = []
  for (let i = 0; i < ends.length; i += 2) captures.push(ends[i]! < 0 ? '' : text.slice(ends[i], ends[i + 1]))
  return captures
}

/** Finds the groups of a route's `pathRegex` in a normalized path, in any reading by which the route matches. */
export function pathGroups({ pathRegex, ignoreCase }: ConditionPlan, mode: PathMode): (path: string) => string[] {
  const base = (mode === 'off' ? Reading.verbatim : 0) | (ignoreCase ? Reading.ignoreCase : 0)
  const pattern = new PathPattern(pathRegex, base)
  return (path) => {
    let captures = capturesOf(pattern.asWritten, path)
    if (captures !== undefined) return captures
    const canonical = new CanonicalPath()
    for (let i = -1; i < otherReadings.length && captures === undefined; i++) {
      canonical.read(ascii(path), 0, path.length, base | (otherReadings[i] ?? 0))
      captures = capturesOf(pattern.canonical, path, canonical)
    }
    return captures ?? []
  }
}
