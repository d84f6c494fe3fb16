/** Paths that are valid but do not match what their author means, such as `/api/*`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Problem, Route } from '../schema/document.ts'
import { entriesWhere } from '../values/per-part.ts'
import { dotSegment } from '../values/path.ts'
import { conditionsOf, rulesOf } from '../schema/rule-parts.ts'

/**
 * A problem for each path with a wildcard, a query, a fragment or a dot segment.
 * @param current the applied document; what it has already does not block other changes
 */
export function pathProblems(document: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const known = new Set(current === undefined ? [] : misleadingPaths(current).map(({ key }) => key))
  return misleadingPaths(document)
    .filter(({ key }) => !known.has(key))
    .slice(0, ProblemList.limit)
    .map(({ field, path }) => ({ field, ...coded('message', causeOf(path)) }))
}

function causeOf(path: string): Message {
  if (path.includes('*')) return rulesMessages.pathWildcard()
  return /[?#]/.test(path) ? rulesMessages.pathQuery() : rulesMessages.pathDotSegment()
}

interface MisleadingPath {
  readonly key: string
  readonly field: string
  readonly path: string
}

const isSuspect = (path: string): boolean => /[*?#]/.test(path) || dotSegment.test(path)
const suspectRoutes = entriesWhere((route: Route) => suspectPaths(route, '').length > 0)

/** Those of a route, and of the rules of a route or listener. */
function suspectPaths(owner: Listener | Route, at: string): Omit<MisleadingPath, 'key'>[] {
  const conditions = rulesOf(owner, at).flatMap(conditionsOf)
  if ('paths' in owner) conditions.unshift([owner, at])
  const found: Omit<MisleadingPath, 'key'>[] = []
  for (const [{ paths, match }, field] of conditions) {
    for (const [index, path] of paths?.entries() ?? [])
      if (isSuspect(path)) found.push({ field: `${field}/paths/${index}`, path })
    for (const [index, path] of match?.pathsExact?.entries() ?? [])
      if (isSuspect(path)) found.push({ field: `${field}/match/pathsExact/${index}`, path })
  }
  return found
}

function misleadingPaths({ listeners }: ExpandedDocument): MisleadingPath[] {
  return listeners.flatMap((listener, i) => {
    const pathsOf = (route: Route | undefined, at: string): MisleadingPath[] =>
      suspectPaths(route ?? listener, at)
        .filter(({ path }) => listener.normalizePath !== 'off' || /[*?#]/.test(path))
        .map(({ field, path }) => ({ key: `${listener.name} ${route?.name ?? ''} ${path}`, field, path }))
    return [
      ...pathsOf(undefined, `/listeners/${i}`),
      ...suspectRoutes(listener.routes).flatMap(([j, route]) => pathsOf(route, `/listeners/${i}/routes/${j}`)),
    ]
  })
}
