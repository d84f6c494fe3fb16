/** The listeners with which a site's TLS settings must agree. Pure. */
import type { ExpandedDocument, Listener } from '../schema/document.ts'
import type { SitePolicy } from '../schema/site.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import { coveringRoutes, namesOn } from './reach.ts'
import { holdsOn } from './site-index.ts'

/** Those of a controller are left out, because a site must not keep it from changing them. */
export const usersHttpsListeners = ({ listeners }: ExpandedDocument): Listener[] =>
  listeners.filter(({ protocol, managedBy }) => protocol === 'https' && managedBy === undefined)

/** Whether the site holds on a listener that has a route or default pool for one of its hosts. */
export function servesSite(listener: Listener, site: SitePolicy): boolean {
  const serves = (host: string): boolean =>
    coveringRoutes(listener, host).length > 0 ||
    (host.startsWith('*') && namesOn(listener).some((name) => routeHostCovers(host, name)))
  return holdsOn(site, listener.name) && site.hosts.some((host) => serves(host.toLowerCase()))
}
