/** Where a stored document has its pools: in `pools`, or as the `servers` of a site, a path or a canary. Pure. */
import { poolNameOf, type ServerOwner } from '../expansion/own-pools.ts'
import type { ConfigurationDocument, Member, Pool } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { valueAt, type Path } from './paths.ts'

export type PoolPlace = Pick<Pool, 'name' | 'members' | 'discover'> & { readonly path: Path }

/** Undefined: the object at this path has no servers. */
export function placeAt(document: ConfigurationDocument, path: Path): PoolPlace | undefined {
  const owner = valueAt(document, path)
  if (owner === undefined) return undefined
  if (path[0] === 'pools') return { ...(owner as Pool), path }
  const { servers } = owner as ServerOwner
  return (
    servers && { name: poolNameOf(document.sites![path[1] as number]!, owner as ServerOwner)!, members: servers, path }
  )
}

/** The pool that a field belongs to, and the steps from there to the field's owner. */
export function placeOfField(
  document: ConfigurationDocument,
  owner: Path,
  field: string,
): { readonly place: PoolPlace; readonly rest: Path } | undefined {
  const inSite = field === 'poolMaintenance' ? owner.length : owner.indexOf('servers')
  const depth = owner[0] === 'pools' ? 2 : owner[0] === 'sites' ? inSite : -1
  const place = depth < 0 ? undefined : placeAt(document, owner.slice(0, depth))
  return place && { place, rest: owner.slice(depth).map((step) => (step === 'servers' ? 'members' : step)) }
}

export function placesOfSite(document: ConfigurationDocument, index: number): PoolPlace[] {
  const { paths = [] }: SiteEntry = document.sites![index]!
  const owners = [[], ...paths.map((_, at) => ['paths', at])]
  return [...owners, ...owners.map((steps) => [...steps, 'canary'])].flatMap(
    (steps) => placeAt(document, ['sites', index, ...steps]) ?? [],
  )
}

const known = new WeakMap<ConfigurationDocument, readonly PoolPlace[]>()

export const poolPlaces = (document: ConfigurationDocument): readonly PoolPlace[] =>
  known.getOrInsertComputed(document, () => [
    ...document.pools.map(({ name, members, discover }, at) => ({
      name,
      members,
      ...(discover && { discover }),
      path: ['pools', at],
    })),
    ...(document.sites ?? []).flatMap((_, index) => placesOfSite(document, index)),
  ])

/** Whether a list holds the members of a pool, or the servers of a site. */
export const isMemberList = (list: Path): boolean =>
  list.at(-1) === 'members' || (list[0] === 'sites' && list.at(-1) === 'servers')

export const isSameServer = (a: Partial<Member>, b: Partial<Member>): boolean =>
  a.address === b.address && a.port === b.port
