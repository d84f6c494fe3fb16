/** Compares a change with a viewer's grants. Every field that is not named here must stay as it is. */
import { grantMessages } from '../../../messages/en/grants.ts'
import type { Message } from '../../../messages/message.ts'
import { withoutManaged } from '../../config/change/managed.ts'
import type { ConfigurationDocument, Listener, Pool, Route } from '../../config/schema/document.ts'
import { extensionOf, withoutExtensions } from '../../config/stored-copies/format/extensions.ts'
import { aliasesOf, listenersOf } from '../../config/sites/reach.ts'
import { withExtensions } from '../../config/stored-copies/unknown-hosts.ts'
import { sameValue } from '../../config/values/compare.ts'
import type { Fields } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'
import type { GrantContent, Right } from '../../state/types.ts'
import { anyHost, hostsOfRoute, type Scope, scopeOf, usageOf } from './grant-scope.ts'
import { pairedRoutes, routeGainingHost, routesWithout, splitHosts } from './split-routes.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { coversUnknownHosts, guardedEntrances } from './unknown-hosts.ts'
import { withoutMarks } from '../../config/operational/states.ts'

/** What one difference needs: a right on a pool or on all hosts of a route. Without `right`, no grant allows it. */
type Need = { readonly path: string } & (
  | { readonly right?: undefined }
  | { readonly right: Right; readonly pool: string }
  | { readonly right: Right; readonly hosts: readonly string[] }
)

/** The most names that one site can have. */
const maxSplitHosts = 256

const memberFields: ReadonlySet<string> = new Set(['state', 'disableAt', 'weight', 'overrides'])

/** The cluster makes the marks itself. */
const usersPart = (document: ConfigurationDocument): ConfigurationDocument => withoutManaged(withoutMarks(document))

/** The first difference that `grants` do not allow; undefined if there is none. */
export function ungrantedChange(
  grants: readonly GrantContent[],
  before: ConfigurationDocument,
  after: ConfigurationDocument,
): Message | undefined {
  const scopes: Partial<Record<Right, Scope>> = {}
  // A user's document may omit the managed objects. Validation keeps them unchanged.
  for (const need of documentNeeds(...withoutDerived(grants, usersPart(before), usersPart(after)))) {
    if (need.right === undefined) return grantMessages.notGrantable({ path: need.path })
    const { right, path } = need
    const { sites, pools } = (scopes[right] ??= scopeOf(grants, right, before))
    if ('pool' in need) {
      if (!pools.has(need.pool)) return grantMessages.notOnPool({ right, pool: need.pool })
      continue
    }
    const site = need.hosts.find((host) => !sites.has(host))
    if (site === anyHost) return grantMessages.notASite({ path })
    if (site !== undefined) return grantMessages.notOnSite({ right, site })
  }
  const path = unknownHostsChange(before, after)
  return path === undefined ? undefined : grantMessages.notASite({ path })
}

/** The first setting by which unknown hosts would gain or lose the guards of a site. */
function unknownHostsChange(before: ConfigurationDocument, after: ConfigurationDocument): string | undefined {
  const closing = after.sites?.find(
    (site) => startsMaintenance(site, before) && coversUnknownHosts(after, hostsUnderSite(site, before)),
  )
  if (closing !== undefined) return `sites/${closing.name}/maintenance`
  if (same(before.listeners, after.listeners)) return undefined
  return [...guardedEntrances(before).symmetricDifference(guardedEntrances(after))][0]
}

function startsMaintenance(site: SitePolicy, before: ConfigurationDocument): boolean {
  const closedPaths = (one: SitePolicy): string[] =>
    [{ ...one, path: '' }, ...(one.paths ?? [])].flatMap(({ path, maintenance }) =>
      isEnabled(maintenance) ? path : [],
    )
  const old = siteIndexOf(before.sites).byName.get(site.name)
  return old !== site && !new Set(closedPaths(site)).isSubsetOf(new Set(old && closedPaths(old)))
}

/** Leaves out the extensions for unknown hosts, if they are exactly those that an edit of the granted sites derives. */
function withoutDerived(
  grants: readonly GrantContent[],
  before: ConfigurationDocument,
  after: ConfigurationDocument,
): [ConfigurationDocument, ConfigurationDocument] {
  const [old, next] = [withoutExtensions(before), withoutExtensions(after)]
  if ((old === before && next === after) || same(before.listeners, after.listeners)) return [before, after]
  const { sites } = scopeOf(grants, 'maintenance', before)
  const owners = new Set(
    after.listeners.flatMap(({ routes }) => routes.flatMap((route) => extensionOf(route)?.host ?? [])),
  )
  const edited = [...owners].map((host) => ({
    host,
    formerHosts: aliasesOf(before, host),
    guards: sites.has(host) ? ['maintenance'] : [],
    isByGrant: true,
  }))
  return sameValue(withExtensions(before, after, edited).listeners, after.listeners) ? [old, next] : [before, after]
}

function documentNeeds(before: ConfigurationDocument, after: ConfigurationDocument): Need[] {
  return changedKeys(before, after).flatMap((key) => {
    if (key === 'pools') return listNeeds(key, before.pools, after.pools, poolNeeds)
    if (key === 'sites') return siteNeeds(before, after)
    if (key !== 'listeners') return [{ path: key }]
    return listNeeds(key, before.listeners, after.listeners, (path, field, old, next) =>
      field === 'routes' ? routeNeeds(path, before, old, next) : [{ path }],
    )
  })
}

/** An entry with nothing but `maintenance` may also be added and removed. */
function siteNeeds(before: ConfigurationDocument, after: ConfigurationDocument): Need[] {
  const needOf = (site: SitePolicy): Need => ({
    path: `sites/${site.name}/maintenance`,
    right: 'maintenance',
    hosts: hostsUnderSite(site, before),
  })
  const split = (sites: readonly SitePolicy[] = [], others: readonly SitePolicy[] = []) => {
    const names = new Set(others.map(({ name }) => name))
    return Object.groupBy(sites, (site) => (!names.has(site.name) && isOnlyMaintenance(site) ? 'single' : 'paired'))
  }
  const [old, next] = [split(before.sites, after.sites), split(after.sites, before.sites)]
  // The names of an entry share their grants, so a new one must not join sites.
  const joinsSites = (site: SitePolicy): boolean => {
    const [first = '', ...others] = namesOf(site)
    return !new Set(others).isSubsetOf(new Set(aliasesOf(before, first)))
  }
  return [
    ...(next.single ?? []).filter(joinsSites).map(({ name }) => ({ path: `sites/${name}/hosts` })),
    ...[...(old.single ?? []), ...(next.single ?? [])].map(needOf),
    ...listNeeds('sites', old.paired ?? [], next.paired ?? [], (path, key, site, changed) => [
      key === 'maintenance' || (key === 'paths' && same(otherPathSettings(site), otherPathSettings(changed)))
        ? needOf(site)
        : { path },
    ]),
  ]
}

/** A site's paths without `maintenance`, and without those that have nothing else. */
const otherPathSettings = ({ paths = [] }: SitePolicy): object[] =>
  paths.map(({ maintenance: _maintenance, ...path }) => path).filter((one) => Object.keys(one).length > 1)

const isOnlyMaintenance = (site: SitePolicy): boolean =>
  same(Object.keys(site).sort(), ['hosts', 'maintenance', 'name'])

/** Unlike a route, a wildcard site also applies to the names below it that have routes or sites of their own. */
const hostsUnderSite = (site: SitePolicy, document: ConfigurationDocument): string[] =>
  namesOf(site).flatMap((host) =>
    host.startsWith('*')
      ? [host, ...[...usageOf(document).sites.keys()].filter((name) => routeHostCovers(host, name))]
      : [host],
  )

function poolNeeds(path: string, key: string, before: Pool, after: Pool): Need[] {
  const pool = before.name
  if (key === 'maintenance') return [{ path, right: 'maintenance', pool }]
  if (key !== 'members' && key !== 'discover') return [{ path }]
  return listNeeds<{ readonly name: string }>(path, before[key] ?? [], after[key] ?? [], (inner, field) => [
    memberFields.has(field) ? { path: inner, right: 'members', pool } : { path: inner },
  ])
}

/** A site may get its own copies of shared routes, so that a change applies to it alone. */
function routeNeeds(path: string, document: ConfigurationDocument, before: Listener, after: Listener): Need[] {
  const hosts = splitHosts(before, after)
  if (hosts.length > maxSplitHosts) return [{ path }]
  const widened = routeGainingHost(before, after)
  if (widened !== undefined) return [{ path: `${path}/${widened.name}/hosts` }]
  const ofSplit = hosts.flatMap((host): Need[] => {
    const isServedHere = listenersOf(document, host).some(({ name }) => name === before.name)
    const pairs = isServedHere ? pairedRoutes(before, after, host, hosts) : undefined
    if (pairs === undefined) return [{ path }]
    const differs = (field: keyof Route): boolean => pairs.some(([old, next]) => !same(old[field], next[field]))
    const rights: Right[] = differs('pools') ? ['canary'] : []
    if (differs('maintenance') || rights.length === 0) rights.push('maintenance')
    return rights.map((right) => ({ path, right, hosts: [host] }))
  })
  return [...ofSplit, ...fieldNeedsOfRoutes(path, before, routesWithout(before, hosts), routesWithout(after, hosts))]
}

function fieldNeedsOfRoutes(path: string, listener: Listener, before: Route[], after: Route[]): Need[] {
  return listNeeds(path, before, after, (inner, field, old, next) => {
    const need = { path: inner, hosts: hostsOfRoute(listener, old) }
    if (field === 'maintenance') return [{ ...need, right: 'maintenance' }]
    const [from, to] = [old, next].map(({ pools }) => pools?.map((share) => ({ ...share, weight: 0 })))
    return [field === 'pools' && same(from, to) ? { ...need, right: 'canary' } : { path: inner }]
  })
}

/** The needs of each changed field of a list's items. No grant allows adding, removing, renaming or moving an item. */
function listNeeds<Item extends { readonly name: string }>(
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
