/** The routes that a site shares with other hosts, and the copies that its own filters need. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { conditionsOf } from '../../../config/sites/reach.ts'
import { isNamedAfter, listsAny, listsOnly, matchesAllPaths } from '../../../config/sites/route-hosts.ts'
import type { SiteSettings } from '../api-schemas.ts'
import type { SiteDraft } from './draft.ts'
import { copierFor, nestedSites } from './split.ts'

type Inherited = NonNullable<SiteSettings['inherited']>[number]

const namesChallenges = (json: string): boolean => /acme\\*-challenge|well\\*-known[\\/]*"/.test(json)

/** Whether a route only forwards the challenges of another ACME client. */
export const servesChallenges = (route: Route): boolean =>
  isServing(route) && route.paths.length <= 1 && !matchesAllPaths(route) && namesChallenges(conditionsOf(route))

/**
 * The part of a route that gets a site's filters, if any. Filters must not block ACME challenges, so their paths are
 * left out, unless the route matches all paths.
 */
function filteredPart(route: Route): Route | undefined {
  if (!isServing(route) || route.passthrough === true) return undefined
  if (matchesAllPaths(route) || !namesChallenges(conditionsOf(route))) return route
  const part = { ...route, paths: route.paths.filter((path) => !namesChallenges(JSON.stringify(path))) }
  return part.paths.length === 0 || namesChallenges(conditionsOf(part)) ? undefined : part
}

export function inheritedOf(draft: SiteDraft): Inherited[] {
  const reached = draft.routes.filter(({ hosts }) => hosts.length > 0)
  return [...Map.groupBy(reached, ({ listener }) => listener)].flatMap(([listener, placed]) => {
    const copy = copierFor(listener)
    const nested = nestedSites(listener, draft.hosts)
    // Of routes with equal conditions, only the first gets requests. It may be an earlier copy of the second.
    const groups = Map.groupBy(
      placed,
      ({ route, hosts }) => conditionsOf(filteredPart(route) ?? route) + hosts.toSorted().join(),
    )
    return [...groups.values()].flatMap(([first, second]): Inherited[] => {
      const own = first!.route
      const isCopied = second !== undefined && listsOnly(own, draft.hosts) && isNamedAfter(own, second.route)
      const { route, hosts } = isCopied ? second : first!
      if (listsAny(route, [draft.host])) return []
      const inherited = { listener: listener.name, route: listener.routes.includes(route) ? route.name : null }
      const part = filteredPart(route)
      if (part === undefined || listener.managedBy !== undefined) return [inherited]
      const copies = isCopied ? [own] : [...copy(route, nested.get(route) ?? []), ...copy(route, hosts)]
      const paths = part === route ? {} : { paths: [...part.paths] }
      return [{ ...inherited, ...paths, copies: copies.map((one) => ({ name: one.name, hosts: [...one.hosts] })) }]
    })
  })
}
