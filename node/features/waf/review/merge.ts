/** Reduces exclusions to the fewest that cover them all. */
import type { Steps } from '../../../base/slices/steps.ts'
import { isScript, patternCovers, scopeOf } from '../generalize.ts'
import type { WafExclusion } from '../schema.ts'

const patternOf = ({ path, pathPattern }: WafExclusion): string => pathPattern ?? path ?? '/'

const purposeOf = ({ rule, tag, target, profile, freeText, files, maxInspectedBytes }: WafExclusion): string =>
  [rule, tag, target, profile, freeText, files, maxInspectedBytes !== undefined].join(' ')

const limitOf = ({ maxInspectedBytes = 0 }: WafExclusion): number => maxInspectedBytes

/** A stored `path` can have `*`, which is no wildcard there. */
export const covers = (outer: WafExclusion, inner: WafExclusion): boolean =>
  purposeOf(outer) === purposeOf(inner) &&
  limitOf(outer) >= limitOf(inner) &&
  (outer.method === undefined || outer.method === inner.method) &&
  (outer.contentType === undefined || outer.contentType === inner.contentType) &&
  !outer.path?.includes('*') &&
  patternCovers(patternOf(outer), patternOf(inner))

export function* fewest(needs: readonly WafExclusion[]): Steps<WafExclusion[]> {
  const merged: WafExclusion[] = []
  for (const same of Map.groupBy(needs, (one) => [purposeOf(one), one.method, one.contentType].join(' ')).values()) {
    const highest = same.reduce((most, one) => (limitOf(one) > limitOf(most) ? one : most))
    const { path: _path, pathPattern: _pattern, ...purpose } = highest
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
