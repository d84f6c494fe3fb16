/** Reduces exclusions to the fewest that cover them all. */
import type { Steps } from '../../../base/slices/steps.ts'
import { isScript, patternCovers, scopeOf } from '../generalize.ts'
import type { WafExclusion } from '../schema.ts'

const patternOf = ({ path, pathPattern }: WafExclusion): string => pathPattern ?? path ?? '/'

const purposeOf = ({ rule, tag, target, profile, freeText, files }: WafExclusion): string =>
  [rule, tag, target, profile, freeText, files].join(' ')

/** A stored `path` can have `*`, which is no wildcard there. */
export const covers = (outer: WafExclusion, inner: WafExclusion): boolean =>
  purposeOf(outer) === purposeOf(inner) &&
  !outer.path?.includes('*') &&
  patternCovers(patternOf(outer), patternOf(inner))

export function* fewest(needs: readonly WafExclusion[]): Steps<WafExclusion[]> {
  const merged: WafExclusion[] = []
  for (const same of Map.groupBy(needs, purposeOf).values()) {
    const { path: _path, pathPattern: _pattern, ...purpose } = same[0]!
    const patterns = yield* withSiblingsJoined([...new Set(same.map(patternOf))])
    for (const pattern of patterns) {
      if (!patterns.some((other) => other !== pattern && patternCovers(other, pattern)))
        merged.push(pattern === '/' ? purpose : { ...purpose, ...scopeOf(pattern) })
      yield
    }
  }
  return merged
}

/** Paths that differ in one segment have a name there. At the end of a path, two could also be different actions. */
function* withSiblingsJoined(paths: readonly string[]): Steps<string[]> {
  let patterns = paths.map((path) => path.split('/'))
  for (let i = Math.max(...patterns.map(({ length }) => length)) - 1; i > 0; i--) {
    const joined = (segments: string[]): string =>
      (segments[i] && !isScript(segments[i]!) ? segments.with(i, '*') : segments).join('/')
    patterns = [...Map.groupBy(patterns, joined)].flatMap(([pattern, siblings]) => {
      const hasLiteralAfter = /[^*]/.test(siblings[0]!.slice(i + 1).join(''))
      return siblings.length >= (hasLiteralAfter ? 2 : 3) && /[^/*]/.test(pattern) ? [pattern.split('/')] : siblings
    })
    yield
  }
  return patterns.map((segments) => segments.join('/'))
}
