/** Moves a site to other servers or to another pool, for an edit and for a canary. Pure. */
import type { Pool, Route } from '../../../config/schema/document.ts'
import { isCatchAll, listsAny, poolsOf } from '../../../config/sites/route-hosts.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { parseDuration } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { refuseLabels } from '../publish/addresses.ts'
import { freeName } from '../publish/findings.ts'
import { commonSettings, nameLostMemberSettings, nameLostSettings, withInherited } from './carry-over.ts'
import type { SiteDraft } from './draft.ts'
import { withOwnChecks } from './health-checks.ts'
import {
  isShared,
  mainPoolOf,
  mainRouteOf,
  newMembers,
  readTargets,
  serversOf,
  serverText,
  setMembers,
} from './servers.ts'
import { changeRoutes } from './split.ts'
import { isUsed } from './usage.ts'

const maxDrainMs: number = 720 * 3600_000

export const poolNamed = ({ document }: SiteDraft, name: string): Pool | undefined =>
  document.pools.find((pool) => pool.name === name)

const textsOf = (pool: Pool): Set<string> => new Set(pool.members.map((member) => serverText(pool, member)))

/** Applies the fields of an edit that move the site. */
export function moveSite(draft: SiteDraft, { servers, pool, drain, force }: EditBody): void {
  const { out } = draft
  if (servers !== undefined && pool !== undefined)
    return out.refuse('/pool', siteMessages.exactlyOne({ fields: ['servers', 'pool'] }))
  const drainMs = drain === undefined ? undefined : parseDuration(drain)
  if (drain !== undefined && !(drainMs !== undefined && drainMs <= maxDrainMs))
    return out.refuse('/drain', siteMessages.invalidDrain())
  if (drain !== undefined && servers === undefined) return out.refuse('/drain', siteMessages.drainNeedsServers())
  draft.isForced = force === true
  if (servers !== undefined) moveToServers(draft, servers, drainMs)
  if (pool === undefined) return
  const route = mainRouteOf(draft)
  if (poolNamed(draft, pool) === undefined) return out.refuse('/pool', siteMessages.noPool({ name: pool }))
  if (route === undefined || poolsOf(route).length === 0) return out.refuse('/pool', siteMessages.noSinglePool())
  const old = poolsOf(route).flatMap((name) => (name === pool ? [] : poolNamed(draft, name)!))
  if (old.length === 0) return
  const followers = followersOf(draft, old, pool)
  preparePool(draft, pool, followers, '/pool')
  nameLostSessions(draft, old, pool)
  moveRoutes(draft, followers, pool)
}

/**
 * `old`, and the site's other pools that lead to the same application: those of its paths that have no other servers,
 * and those of its other addresses that share a server.
 * @param target a pool that is never one of them
 */
export function followersOf(draft: SiteDraft, old: readonly Pool[], target?: string): Pool[] {
  const { hosts, routes, out } = draft
  const servers = new Set(old.flatMap((pool) => [...textsOf(pool)]))
  const pools = new Set(old)
  for (const { listener, route, hosts: reaching } of routes) {
    const other = route.pool === undefined || route.pool === target ? undefined : poolNamed(draft, route.pool)
    if (other === undefined || reaching.length === 0 || pools.has(other)) continue
    const own = textsOf(other)
    const isMain = isCatchAll(route) && listsAny(route, hosts)
    const isPlain = own.size > 0 && (other.discover ?? other.managedBy) === undefined
    if (isMain ? !own.isDisjointFrom(servers) : isPlain && own.isSubsetOf(servers)) pools.add(other)
    else if (isMain) out.warnings.push(siteMessages.otherServersStay({ listener: listener.name, name: other.name }))
  }
  return [...pools]
}

/** The pools keep their names, and with them their settings and sessions. */
function moveToServers(draft: SiteDraft, texts: readonly string[], drainMs: number | undefined): void {
  const { out } = draft
  const pool = mainPoolOf(draft)
  if (pool === undefined) return out.refuse('/servers', siteMessages.noSinglePool())
  refuseLabels(texts, '/servers', out)
  const wanted = readTargets(draft, pool, texts)
  const present = new Set(serversOf(pool))
  const kept = new Set(wanted.map((server) => serverText(pool, server)))
  const mainPools = draft.routes.flatMap(({ route }) => (isCatchAll(route) ? poolsOf(route) : []))
  for (const one of followersOf(draft, [pool])) {
    const own = new Set(serversOf(one))
    // A path that has only some of the servers stays with them, unless they all leave.
    const follows = mainPools.includes(one.name) || present.isSubsetOf(own) || own.isDisjointFrom(kept)
    if (follows && out.problems.length === 0) setMembers(draft, one, wanted, drainMs)
  }
  const gone = pool.members.filter((member) => !kept.has(serverText(pool, member)))
  const moved = draft.claims.length === 0 ? [] : draft.routes.filter(({ route }) => !isMoved(draft, route, kept))
  nameRoutesLeft(draft, moved, gone)
}

const isMoved = (draft: SiteDraft, route: Route, servers: ReadonlySet<string>): boolean =>
  route.poolMap === undefined && poolsOf(route).every((name) => servers.isSubsetOf(textsOf(poolNamed(draft, name)!)))

/** Warns of each route that still leads to a server that the site has left. */
function nameRoutesLeft(draft: SiteDraft, routes: SiteDraft['routes'], gone: Pool['members']): void {
  const servers = new RouteServers(draft.document)
  const keys = new Set(gone.map(({ address, port }) => `${address}:${port}`))
  for (const { listener, route, hosts } of routes) {
    const left = [...new Set(hosts.flatMap((host) => servers.of(route, host))).intersection(keys)]
    if (left.length > 0)
      draft.out.warnings.push(siteMessages.routeStays({ route: route.name, listener: listener.name, servers: left }))
  }
}

/** A pool with these servers for a canary: one of the site's split, an unused one, or else a copy of the main pool. */
export function poolOfServers(draft: SiteDraft, texts: readonly string[]): string | undefined {
  const { document, hosts, out } = draft
  const route = mainRouteOf(draft)
  const present = (route === undefined ? [] : poolsOf(route)).map((name) => poolNamed(draft, name)!)
  const [old] = present
  if (old === undefined) return out.refuse('/servers', siteMessages.noSinglePool())
  refuseLabels(texts, '/servers', out)
  const wanted = readTargets(draft, old, texts)
  if (out.problems.length > 0) return undefined
  const sorted = wanted.map((server) => serverText(old, server)).toSorted()
  const matches = (pool: Pool): boolean => same(serversOf(pool).toSorted(), sorted)
  const known =
    present.find(matches) ?? document.pools.find((one) => matches(one) && !isUsed(document, 'pool', one.name))
  if (known !== undefined) return known.name
  const name = freeName(`${hosts[0]}-next`, document.pools)
  const members = newMembers([], wanted, commonSettings(old.members))
  const settings = without(old, 'description', 'discover', 'xds', 'managedBy', 'trackPool')
  out.steps.push(siteMessages.addsCanaryPool({ name, servers: sorted, old: old.name }))
  nameLostMemberSettings(draft, name, old.members)
  out.trace(`/pools/${document.pools.length}`, '/servers')
  draft.set({ pools: [...document.pools, withOwnChecks(draft, { ...settings, name, members })] })
  return name
}

/**
 * Gives a pool the settings of the first of `old`, unless others depend on it, and has its servers tried.
 * @param field of the request, for a refusal
 */
export function preparePool(draft: SiteDraft, name: string, old: readonly Pool[], field: string): void {
  const { pools } = draft.document
  const pool = poolNamed(draft, name)!
  const isOwn = (pool.managedBy ?? pool.xds) === undefined && !isShared(draft, name)
  const isNew = !draft.original.document.pools.some((one) => one.name === name)
  const next = isOwn && !isNew ? withInherited(draft, pool, old[0]!) : pool
  draft.out.trace(`/pools/${pools.indexOf(pool)}`, field)
  draft.set({ pools: pools.with(pools.indexOf(pool), next) })
  for (const one of old) nameLostSettings(draft, next, one)
  draft.trials.push({ field, pool: name, members: next.members.map((member) => member.name), isNeeded: true })
}

/** A session belongs to a pool, so only a split can keep it while new visitors go to another. */
export function nameLostSessions({ out }: SiteDraft, old: readonly Pool[], target: string): void {
  for (const { name } of old.filter(isSticky)) out.warnings.push(siteMessages.poolSessionsEnd({ name, target }))
}

/** Sends all of the site's requests for `old` to `target`. */
export function moveRoutes(draft: SiteDraft, old: readonly Pool[], target: string): void {
  const { hosts } = draft
  const names = new Set(old.map(({ name }) => name))
  const movedOf = (route: Route): Route => {
    const shares = route.pools ?? [{ pool: route.pool!, weight: 1 }]
    const byPool = Map.groupBy(shares, ({ pool }) => (names.has(pool) ? target : pool))
    const pools = [...byPool].map(([pool, parts]) => ({
      pool,
      weight: parts.reduce((sum, one) => sum + one.weight, 0),
    }))
    return pools.length > 1 ? { ...route, pools } : { ...without(route, 'pools', 'split'), pool: target }
  }
  changeRoutes(
    draft,
    draft.routes.filter(({ route }) => poolsOf(route).some((name) => names.has(name))),
    movedOf,
  )
  draft.claims.push({
    field: '/pool',
    text: siteMessages.resultPool({ hosts, name: target }),
    covers: ({ host, before: { route } }) =>
      hosts.includes(host) && route !== undefined && poolsOf(route).some((name) => names.has(name)),
    holds: ({ after: { route } }) => route !== undefined && poolsOf(route).includes(target),
  })
  const kept = textsOf(poolNamed(draft, target)!)
  const gone = old.flatMap((pool) => pool.members.filter((member) => !kept.has(serverText(pool, member))))
  nameRoutesLeft(draft, draft.routes, gone)
}
