/** Compares a change with a viewer's grants. Every field that is not named here must stay as it is. */
import { grantMessages } from '../../../messages/en/grants.ts'
import type { Message } from '../../../messages/message.ts'
import { withoutManaged } from '../../config/change/managed.ts'
import { poolNameOf, type ServerOwner } from '../../config/expansion/own-pools.ts'
import { isLeaving, statesOf, withoutMarks } from '../../config/operational/states.ts'
import type { ConfigurationDocument, Pool, Route } from '../../config/schema/document.ts'
import type { EntryPath, SiteEntry, SitePolicy } from '../../config/schema/site.ts'
import { aliasesOf } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { without, type Fields } from '../../config/values/fields.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { same } from '../../config/values/same.ts'
import type { GrantContent, Right } from '../../state/types.ts'
import { anyHost, hostsOfRoute, type Scope, scopeOf, usageOf } from './grant-scope.ts'
import { foreignEntrance } from './unknown-hosts.ts'
import type { Revision } from '../../config/revision/revision.ts'
import { pathKey } from '../../config/values/site-path.ts'

/** What one difference needs: a right on a pool or on all hosts of a route. Without `right`, no grant allows it. */
type Need = { readonly path: string } & (
  | { readonly right?: undefined }
  | { readonly right: Right; readonly pool: string }
  | { readonly right: Right; readonly hosts: readonly string[] }
)

const memberFields: ReadonlySet<string> = new Set(['state', 'disableAt', 'weight', 'overrides'])

/** The cluster makes the marks itself. */
const usersPart = (document: ConfigurationDocument): ConfigurationDocument => withoutManaged(withoutMarks(document))

/** The first difference between two revisions that `grants` do not allow; undefined if there is none. */
export function ungrantedChange(
  grants: readonly GrantContent[],
  active: Revision,
  draft: Revision,
): Message | undefined {
  const [before, after] = [active.stored, draft.stored]
  const scopes: Partial<Record<Right, Scope>> = {}
  // A user's document may omit the managed objects. Validation keeps them unchanged.
  for (const need of [
    ...documentNeeds(usersPart(before), usersPart(after), active),
    ...retiredServers(before, after),
  ]) {
    if (need.right === undefined) return grantMessages.notGrantable({ path: need.path })
    const { right, path } = need
    const { sites, pools } = (scopes[right] ??= scopeOf(grants, right, active))
    if ('pool' in need) {
      if (!pools.has(need.pool)) return grantMessages.notOnPool({ right, pool: need.pool })
      continue
    }
    const site = need.hosts.find((host) => !sites.has(host))
    if (site === anyHost) return grantMessages.notASite({ path })
    if (site !== undefined) return grantMessages.notOnSite({ right, site })
  }
  for (const site of after.sites?.filter((one) => startsMaintenance(one, before)) ?? []) {
    const entrance = foreignEntrance(draft.effective, hostsUnderSite(site, active))
    if (entrance !== undefined) return grantMessages.closesOthers({ site: site.name, ...entrance })
  }
  return undefined
}

/** A file that omits a draining server removes it from its pool, although only the server's mark shows that. */
function retiredServers(before: ConfigurationDocument, after: ConfigurationDocument): Need[] {
  const leaving = statesOf(after).filter(isLeaving)
  if (leaving.length === 0) return []
  const known = new Set(
    statesOf(before)
      .filter(isLeaving)
      .map(({ mark }) => mark.name),
  )
  return leaving.flatMap(({ mark: { name } }) => (known.has(name) ? [] : { path: name.replace(/\/[^/]+\/state$/, '') }))
}

function startsMaintenance(site: SitePolicy, before: ConfigurationDocument): boolean {
  const closedPaths = (one: SitePolicy): string[] =>
    [{ ...one, path: '' }, ...(one.paths ?? [])].flatMap((part) => (isEnabled(part.maintenance) ? pathKey(part) : []))
  const old = siteIndexOf(before.sites).byName.get(site.name)
  return old !== site && !new Set(closedPaths(site)).isSubsetOf(new Set(old && closedPaths(old)))
}

/** @param active the revision of `before` */
function documentNeeds(before: ConfigurationDocument, after: ConfigurationDocument, active: Revision): Need[] {
  return changedKeys(before, after).flatMap((key) => {
    if (key === 'pools') return listNeeds(key, before.pools, after.pools, poolNeeds)
    if (key === 'sites') return siteNeeds(before.sites, after.sites, active)
    if (key !== 'listeners') return [{ path: key }]
    return listNeeds(key, before.listeners, after.listeners, (path, field, listener, { routes }) =>
      field === 'routes'
        ? listNeeds(path, listener.routes, routes, (inner, name, old, next) =>
            routeNeeds(inner, name, old, next, hostsOfRoute(listener, old)),
          )
        : [{ path }],
    )
  })
}

/** An entry with nothing but `maintenance` may also be added and removed. */
function siteNeeds(
  before: readonly SiteEntry[] | undefined,
  after: readonly SiteEntry[] | undefined,
  active: Revision,
): Need[] {
  const split = (sites: readonly SiteEntry[] = [], others: readonly SiteEntry[] = []) => {
    const names = new Set(others.map(({ name }) => name))
    return Object.groupBy(sites, (site) => (!names.has(site.name) && isOnlyMaintenance(site) ? 'single' : 'paired'))
  }
  const [old, next] = [split(before, after), split(after, before)]
  // The names of an entry share their grants, so a new one must not join sites.
  const joinsSites = (site: SitePolicy): boolean => {
    const [first = '', ...others] = namesOf(site)
    return !new Set(others).isSubsetOf(new Set(aliasesOf(active.expanded, first)))
  }
  return [
    ...(next.single ?? []).filter(joinsSites).map(({ name }) => ({ path: `sites/${name}/hosts` })),
    ...[...(old.single ?? []), ...(next.single ?? [])].map((site) => maintenanceNeed(site, active)),
    ...listNeeds('sites', old.paired ?? [], next.paired ?? [], (path, key, site, changed) =>
      entryNeeds(path, key, site, changed, active),
    ),
  ]
}

const maintenanceNeed = (site: SitePolicy, active: Revision): Need => ({
  path: `sites/${site.name}/maintenance`,
  right: 'maintenance',
  hosts: hostsUnderSite(site, active),
})

/** The needs of one changed field of a site. */
function entryNeeds(path: string, key: string, site: SiteEntry, next: SiteEntry, active: Revision): Need[] {
  const hosts = namesOf(site)
  const targetNeeds = (inner: string, field: string, old: ServerOwner, changed: ServerOwner): Need[] => {
    const pool = poolNameOf(site, old)
    const [from, to] = [old, changed].map((owner) => ('canary' in owner ? owner.canary : undefined))
    if (field === 'canary' && from !== undefined && to !== undefined)
      return changedKeys(from, to).flatMap((name) => targetNeeds(`${inner}/${name}`, name, from, to))
    if (field === 'percent') return [{ path: inner, right: 'canary', hosts }]
    if (field === 'pools') return routeNeeds(inner, field, old as EntryPath, changed as EntryPath, hosts)
    if (pool === undefined || old.servers === undefined || changed.servers === undefined) return [{ path: inner }]
    if (field === 'poolMaintenance') return [{ path: inner, right: 'maintenance', pool }]
    return field === 'servers' ? memberNeeds(inner, pool, old.servers, changed.servers) : [{ path: inner }]
  }
  if (key === 'maintenance') return [maintenanceNeed(site, active)]
  if (key === 'routes')
    return listNeeds(path, site.routes ?? [], next.routes ?? [], (...change) => routeNeeds(...change, hosts))
  if (key !== 'paths') return targetNeeds(path, key, site, next)
  const others = listNeeds(path, otherPathSettings(site), otherPathSettings(next), targetNeeds)
  const closedPaths = ({ paths = [] }: SiteEntry): unknown =>
    paths.flatMap((one) => (one.maintenance === undefined ? [] : [[one.path, one.exact, one.match, one.maintenance]]))
  const isMaintenance = others.length === 0 || !same(closedPaths(site), closedPaths(next))
  return isMaintenance ? [...others, maintenanceNeed(site, active)] : others
}

/** A site's paths without `maintenance`, and without those that have nothing else. */
const otherPathSettings = ({ paths = [] }: SiteEntry): (EntryPath & { readonly name: string })[] =>
  paths
    .map((path) => without(path, 'maintenance'))
    .filter((path) => Object.keys(without(path, 'path', 'exact', 'match')).length > 0)
    .map((path) => ({ ...path, name: pathKey(path) }))

const isOnlyMaintenance = (site: SitePolicy): boolean =>
  same(Object.keys(site).sort(), ['hosts', 'maintenance', 'name'])

/** Unlike a route, a wildcard site also applies to the names below it that have routes or sites of their own. */
const hostsUnderSite = (site: SitePolicy, active: Revision): string[] =>
  namesOf(site).flatMap((host) =>
    host.startsWith('*')
      ? [host, ...[...usageOf(active).sites.keys()].filter((name) => routeHostCovers(host, name))]
      : [host],
  )

function poolNeeds(path: string, key: string, before: Pool, after: Pool): Need[] {
  const pool = before.name
  if (key === 'maintenance') return [{ path, right: 'maintenance', pool }]
  if (key !== 'members' && key !== 'discover') return [{ path }]
  return memberNeeds(path, pool, before[key] ?? [], after[key] ?? [])
}

type Named = { readonly name: string }

const memberNeeds = (path: string, pool: string, before: readonly Named[], after: readonly Named[]): Need[] =>
  listNeeds(path, before, after, (inner, field) => [
    memberFields.has(field) ? { path: inner, right: 'members', pool } : { path: inner },
  ])

function routeNeeds(
  path: string,
  field: string,
  before: Pick<Route, 'pools'>,
  after: Pick<Route, 'pools'>,
  hosts: readonly string[],
): Need[] {
  if (field === 'maintenance') return [{ path, right: 'maintenance', hosts }]
  const [from, to] = [before, after].map(({ pools }) => pools?.map((share) => ({ ...share, weight: 0 })))
  return [field === 'pools' && same(from, to) ? { path, right: 'canary', hosts } : { path }]
}

/** The needs of each changed field of a list's items. No grant allows adding, removing, renaming or moving an item. */
function listNeeds<Item extends Named>(
  path: string,
  before: readonly Item[],
  after: readonly Item[],
  fieldNeeds: (path: string, key: string, before: Item, after: Item) => Need[],
): Need[] {
  if (before.length !== after.length || before.some(({ name }, at) => name !== after[at]!.name)) return [{ path }]
  return before.flatMap((item, at) =>
    changedKeys(item, after[at]!).flatMap((key) => fieldNeeds(`${path}/${item.name}/${key}`, key, item, after[at]!)),
  )
}

function changedKeys(before: object, after: object): string[] {
  if (before === after) return []
  return Object.keys({ ...before, ...after }).filter((key) => !same((before as Fields)[key], (after as Fields)[key]))
}
