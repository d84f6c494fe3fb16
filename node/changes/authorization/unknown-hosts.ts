/** A site's maintenance also closes the unknown hosts that reach its servers. A grant must close no other servers. Pure. */
import { atOnce } from '../../base/slices/steps.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { derivedGuardsOf, unknownHost, type DerivedGuard } from '../../config/sites/derived-guards.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { listenersOf, reachedRoutes, routesWithDefault } from '../../config/sites/reach.ts'
import { RouteServers } from '../../config/sites/route-servers.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'

/** The first listener on which the maintenance of these names closes unknown hosts that get a server of another site. */
export function foreignEntrance(
  document: EffectiveDocument,
  hosts: readonly string[],
): { readonly listener: string; readonly server: string } | undefined {
  const { byListener } = atOnce(derivedGuardsOf(document))
  const { byName } = siteIndexOf(document.sites)
  const isClosed = ({ owners, sites, refusesAll }: DerivedGuard): boolean =>
    hosts.some((host) => owners.has(host)) &&
    (refusesAll || sites.some((name) => partsOf(byName.get(name)!).some(({ maintenance }) => isEnabled(maintenance))))
  const servers = new RouteServers(document)
  const own = new Set(hosts.flatMap((host) => serversOfHost(document, servers, host)))
  for (const listener of document.listeners)
    for (const [name, guard] of byListener.get(listener.name) ?? []) {
      if (!isClosed(guard)) continue
      const route = name === '' ? routesWithDefault(listener).at(-1) : listener.routes.find((one) => one.name === name)
      // A pool counts by its members, unless it discovers them.
      const keys = [
        ...servers.poolsOf(route!, unknownHost).flatMap((pool) => {
          const isListed = !document.pools.find((one) => one.name === pool)?.discover?.length
          return servers.ofPool(pool).slice(Number(isListed))
        }),
        ...servers.of(route!, unknownHost).filter((key) => key.startsWith('files ')),
      ]
      const server = keys.find((key) => !own.has(key))
      if (server !== undefined) return { listener: listener.name, server }
    }
  return undefined
}

/** A route for all hosts leads to a site's own servers only if no route names the site. */
function serversOfHost(document: EffectiveDocument, servers: RouteServers, host: string): string[] {
  const routes = listenersOf(document, host).flatMap((listener) => reachedRoutes(listener, host))
  const named = routes.filter(({ hosts }) => hosts.length > 0).flatMap((route) => servers.of(route, host))
  return named.length > 0 ? named : routes.flatMap((route) => servers.of(route, host))
}
