/** Reads the `bypass` of a request, which accepts the hard effects about some guards. Pure. */
import { routeNameIn } from '../../../config/expansion/path-routes.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { nameLike } from '../../../config/sites/route-hosts.ts'
import type { SiteDraft } from './draft.ts'
import { ownEntries, lowerPrefixOf } from './entries.ts'

/** The name by which a user confirms that a refused path opens, such as `shop-example-com-admin`. */
export const refusalName = ({ hosts }: Pick<SiteDraft, 'hosts'>, path: string): string =>
  nameLike(hosts[0] + lowerPrefixOf(path))

/** The owners of the confirmed guards, as effects name them. A route of the entry may be named as it is written there. */
export function bypassedOwners({ original, bypass: { confirmed: names } }: SiteDraft): string[] {
  const ownersIn = ({ name: site, routes = [], paths = [] }: SiteEntry): string[] => [
    ...routes.filter(({ name }) => names.includes(name)).map(({ name }) => routeNameIn(site, name)),
    ...paths
      .filter(({ path, deny }) => deny === true && names.includes(refusalName(original, path)))
      .map(({ path }) => site + path),
  ]
  return [...names, ...ownEntries(original).flatMap(ownersIn)]
}
