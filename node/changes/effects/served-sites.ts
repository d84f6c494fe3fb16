/** The sites that a document serves, as an operator counts them, and whether a file removes most of them. Pure. */
import { writersMessages } from '../../../messages/en/writers.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { routesWithDefault } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { RouteServers } from '../../config/sites/route-servers.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { pathList } from './managed-objects.ts'

/** The routes for one host name, or those for all hosts that lead to the same servers. */
interface ServedSite {
  /** Its first host, or else its first listener. */
  readonly name: string
  readonly isNamed: boolean
  /** What its clients ask for: hosts, or else ports with their paths. */
  readonly places: Set<string>
  readonly servers: Set<string>
}

/** Returns a function that gives the servers of a route. The name of a pool counts only if it lists no member. */
export function serversIn(document: ExpandedDocument): (route: Route) => readonly string[] {
  const servers = new RouteServers(document)
  return (route) => {
    const all = servers.ofAllHosts(route)
    const members = all.filter((server) => !server.startsWith('pool '))
    return members.length > 0 ? members : all
  }
}

export const endpointsOf = (listener: Listener, document: ExpandedDocument): string[] =>
  addressesOf(listener, document).map((address) => `${address} ${listener.port} ${listener.protocol === 'udp'}`)

/** Those of controllers are left out, because no user's change removes them. */
function* servedSites(document: ExpandedDocument): Steps<ServedSite[]> {
  const serversOf = serversIn(document)
  const sites = new Map<string, ServedSite>()
  for (const listener of document.listeners.filter(({ managedBy }) => managedBy === undefined))
    for (const [at, route] of routesWithDefault(listener).entries()) {
      if (at % 64 === 0) yield
      const [hosts, servers] = [namesOf(route), serversOf(route)]
      if (servers.length === 0) continue
      const isNamed = hosts.length > 0
      const site = sites.getOrInsertComputed(hosts[0]?.replace(/^www\./, '') ?? servers.toSorted().join(), () => ({
        name: hosts[0] ?? listener.name,
        isNamed,
        places: new Set(),
        servers: new Set(),
      }))
      const places = isNamed ? hosts : endpointsOf(listener, document).map((one) => `${one} ${route.paths.join()}`)
      for (const place of places) site.places.add(place)
      for (const server of servers) site.servers.add(server)
    }
  return [...sites.values()]
}

const allOf = (sites: readonly ServedSite[], part: 'places' | 'servers'): Set<string> =>
  new Set(sites.flatMap((site) => [...site[part]]))

/**
 * Reports a complete file that looks like a part: it removes most sites, or the only one for something else. A site
 * stays if its host or port does, or if its servers get another one.
 */
export function* removedSites(before: ExpandedDocument, after: ExpandedDocument): Steps<Hazard[]> {
  const [old, next] = [yield* servedSites(before), yield* servedSites(after)]
  const [oldPlaces, places] = [allOf(old, 'places'), allOf(next, 'places')]
  yield
  const successors = next.filter((site) => !site.isNamed || site.places.isDisjointFrom(oldPlaces))
  const named = old.filter(({ isNamed }) => isNamed)
  const [inherited, ofNamed] = [allOf(successors, 'servers'), allOf(named, 'servers')]
  // A default pool that leads to the servers of a named site is no further site.
  const sites = old.filter(({ isNamed, servers }) => isNamed || servers.isDisjointFrom(ofNamed))
  const removed = sites.filter((site) => site.places.isDisjointFrom(places) && site.servers.isDisjointFrom(inherited))
  const kept = sites.length - removed.length
  const isEmptied = after.pools.length === 0 && next.length === 0
  if (removed.length <= kept || (removed.length === 1 && isEmptied)) return []
  const names = removed.map(({ name }) => name)
  const message = writersMessages.sitesRemoved({ removed: names.length, total: sites.length, names: pathList(names) })
  return [{ kind: 'sites-removed', object: '', isHard: true, identity: names.toSorted().join(), message }]
}
