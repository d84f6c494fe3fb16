/** Paths that are valid but do not match what their author means, such as `/api/*`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, Problem, Route } from '../schema/document.ts'
import { entriesWhere } from '../values/per-part.ts'
import { dotSegment } from '../values/path.ts'

/**
 * A problem for each path with a wildcard, a query, a fragment or a dot segment.
 * @param current the applied document; what it has already does not block other changes
 */
export function pathProblems(document: ConfigurationDocument, current?: ConfigurationDocument): Problem[] {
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
const suspectRoutes = entriesWhere(
  ({ paths, match }: Route) => paths.some(isSuspect) || match?.pathsExact?.some(isSuspect) === true,
)

function misleadingPaths({ listeners }: ConfigurationDocument): MisleadingPath[] {
  const found: MisleadingPath[] = []
  for (const [listenerIndex, listener] of listeners.entries()) {
    for (const [routeIndex, route] of suspectRoutes(listener.routes)) {
      const lists = { paths: route.paths, 'match/pathsExact': route.match?.pathsExact ?? [] }
      for (const [list, paths] of Object.entries(lists)) {
        for (const [index, path] of paths.entries()) {
          if (!/[*?#]/.test(path) && (listener.normalizePath === 'off' || !dotSegment.test(path))) continue
          const field = `/listeners/${listenerIndex}/routes/${routeIndex}/${list}/${index}`
          found.push({ key: `${listener.name} ${route.name} ${path}`, field, path })
        }
      }
    }
  }
  return found
}
