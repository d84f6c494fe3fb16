/** The hosts that entries of `sites` put into maintenance. Pure. */
import type { ExpandedDocument, Sections } from '../schema/document.ts'
import { isEnabled } from '../values/guards.ts'
import { siteNames } from './reach.ts'
import { siteIndexOf } from './site-index.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import type { SitePolicy } from '../schema/site.ts'

type Routing = Sections<ExpandedDocument, 'listeners' | 'sites'>

const openHosts = new WeakMap<Routing['listeners'], WeakMap<SitePolicy, string[]>>()

/**
 * The other sites below a wildcard that has routes of its own. Its maintenance concerns its own servers, and leaves them
 * open. A wildcard without routes is a policy for all its names.
 */
export function openHostsOf(document: Routing, site: SitePolicy): string[] {
  const wildcards = site.hosts.filter((host) => host.startsWith('*.'))
  if (wildcards.length === 0) return []
  return openHosts
    .getOrInsertComputed(document.listeners, () => new WeakMap())
    .getOrInsertComputed(site, () => {
      const names = siteNames(document)
      const served = wildcards.filter((host) => names.includes(host))
      return names.filter((name) => !site.hosts.includes(name) && served.some((host) => routeHostCovers(host, name)))
    })
}

/** The entries of `sites` that have a host in maintenance on a listener. */
export const closingSites = (document: Routing, host: string, listener: string): SitePolicy[] =>
  siteIndexOf(document.sites)
    .covering(host, listener)
    .filter((site) => isEnabled(site.maintenance) && !openHostsOf(document, site).includes(host))

export const isSiteInMaintenance = (document: Routing, host: string, listener: string): boolean =>
  closingSites(document, host, listener).length > 0
