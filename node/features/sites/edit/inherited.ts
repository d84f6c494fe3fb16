/** The routes that a site shares with other hosts, and the copies that its own filters need. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { conditionsOf } from '../../../config/sites/reach.ts'
import { listsAny } from '../../../config/sites/route-hosts.ts'
import type { SiteSettings } from '../api-schemas.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { copierFor, nestedSites } from './split.ts'

type Inherited = NonNullable<SiteSettings['inherited']>[number]

/** A site's filter must not keep a certificate authority from the ACME client that all sites share. */
const takesFilters = (route: Route): boolean =>
  isServing(route) && route.passthrough !== true && !/acme\\*-challenge/.test(conditionsOf(route))

export function inheritedOf(draft: SiteDraft): Inherited[] {
  const reached = draft.routes.filter(({ hosts }) => hosts.length > 0)
  return [...Map.groupBy(reached, ({ listener }) => listener)].flatMap(([listener, placed]) => {
    const copy = copierFor(listener)
    const nested = nestedSites(listener, draft.hosts)
    const copiesOf = ({ route, hosts }: PlacedRoute): NonNullable<Inherited['copies']> =>
      [...copy(route, nested.get(route) ?? []), ...copy(route, hosts)].map((one) => ({
        name: one.name,
        hosts: [...one.hosts],
      }))
    // Of routes with equal conditions, only the first gets requests.
    return [...Map.groupBy(placed, ({ route, hosts }) => conditionsOf(route) + hosts.toSorted().join()).values()]
      .map(([first]) => first!)
      .filter(({ route }) => !listsAny(route, [draft.host]))
      .map((one) => ({
        listener: listener.name,
        route: listener.routes.includes(one.route) ? one.route.name : null,
        ...(takesFilters(one.route) && listener.managedBy === undefined && { copies: copiesOf(one) }),
      }))
  })
}
