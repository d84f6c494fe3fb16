/** Which sites an import may give a cluster as entries. The API uses it without loading the importers. Pure. */
import { hasRouting } from '../config/expansion/site-routes.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { siteNames } from '../config/sites/reach.ts'
import { Revision } from '../config/revision/revision.ts'

export interface EntryOffer {
  /** The hosts that stay in routes. */
  readonly except?: readonly string[]
  /** The cluster's entries. An import replaces one only if it has all these listeners, as a later import of its file does. */
  readonly present?: readonly { readonly hosts: readonly string[]; readonly listeners: readonly string[] }[]
}

/**
 * A site that the cluster has in routes stays there. An entry would collide with the pools and the policy that an
 * earlier import of the same file has left.
 * @param document the cluster's configuration; undefined if it is not known
 */
export function entryOfferFor(document: ConfigurationDocument | undefined): EntryOffer {
  if (document === undefined) return {}
  const policies = document.sites?.filter((site) => !hasRouting(site)) ?? []
  const present = [...new Revision(document).expansion.sites.values()].map(({ site, homes }) => ({
    hosts: site.entry.hosts,
    listeners: homes.map(({ listener }) => listener.name),
  }))
  const inRoutes = siteNames(new Revision({ ...document, sites: policies }).expanded)
  return { except: [...inRoutes, ...policies.flatMap(({ hosts }) => hosts)], present }
}
