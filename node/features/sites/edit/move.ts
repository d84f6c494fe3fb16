/** Moves a site to other servers or to another pool, for an edit and for a canary. Pure. */
import { ownPoolsOf } from '../../../config/expansion/own-pools.ts'
import { withSitePool } from '../../../config/expansion/write-back.ts'
import type { Member, Pool } from '../../../config/schema/document.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import { isCatchAll, listsAny, poolsOf } from '../../../config/sites/route-hosts.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { parseDuration } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { nameLostSettings, withInherited } from './inherited-settings.ts'
import { defaultDrainMs } from '../drain.ts'
import type { SiteDraft } from './draft.ts'
import {
  isShared,
  mainPoolOf,
  mainRouteOf,
  memberText,
  readTargets,
  serversOf,
  setMembers,
  withPoolReplaced,
} from './servers.ts'

const maxDrainMs: number = 720 * 3600_000

/** Applies the fields of an edit that move the site. */
export function moveSite(draft: SiteDraft, { servers, pool, drain }: EditBody): void {
  const { out } = draft
  if (servers !== undefined && pool !== undefined)
    return out.refuse('/pool', siteMessages.exactlyOne({ fields: ['servers', 'pool'] }))
  const drainMs = drain === undefined ? defaultDrainMs : parseDuration(drain)
  if (drainMs === undefined || drainMs > maxDrainMs) return out.refuse('/drain', siteMessages.invalidDrain())
  if (drain !== undefined && servers === undefined) return out.refuse('/drain', siteMessages.drainNeedsServers())
  if (servers !== undefined) moveToServers(draft, servers, drainMs)
  if (pool !== undefined) moveToPool(draft, pool, '/pool')
}

/** `main`, and the site's other pools that lead to the same application, because they have no other servers. */
function followersOf(draft: SiteDraft, main: readonly Pool[]): Pool[] {
  const servers = new Set(main.flatMap((pool) => serversOf(draft, pool)))
  const pools = new Set(main)
  for (const { listener, route } of draft.routes) {
    const other = draft.poolNamed(route.pool)
    if (other === undefined || pools.has(other)) continue
    const own = new Set(serversOf(draft, other))
    const isMain = isCatchAll(route) && listsAny(route, draft.hosts)
    const isPlain = own.size > 0 && (other.discover ?? other.managedBy) === undefined
    if (isMain ? !own.isDisjointFrom(servers) : isPlain && own.isSubsetOf(servers)) pools.add(other)
    else if (isMain)
      draft.out.warnings.push(siteMessages.otherServersStay({ listener: listener.name, name: other.name }))
  }
  return [...pools]
}

/** The pools keep their names, and with them their settings and sessions. */
function moveToServers(draft: SiteDraft, texts: readonly string[], drainMs: number): void {
  const pool = mainPoolOf(draft)
  if (pool === undefined) return draft.out.refuse('/servers', siteMessages.noSinglePool())
  const wanted = readTargets(draft, pool, texts)
  const [present, kept] = [new Set(serversOf(draft, pool)), new Set(wanted.map((server) => memberText(pool, server)))]
  const mainPools = draft.routes.flatMap(({ route }) => (isCatchAll(route) ? poolsOf(route) : []))
  for (const one of followersOf(draft, [pool])) {
    const own = new Set(serversOf(draft, one))
    // A path that has only some of the servers stays with them, unless they all leave.
    const follows = one === pool || mainPools.includes(one.name) || present.isSubsetOf(own) || own.isDisjointFrom(kept)
    if (follows && draft.out.problems.length === 0) setMembers(draft, draft.poolNamed(one.name)!, wanted, drainMs)
  }
  nameRoutesLeft(
    draft,
    pool.members.filter((member) => !kept.has(memberText(pool, member))),
  )
}

/** Warns of each route that still sends new visitors to a server that the site has left. */
function nameRoutesLeft(draft: SiteDraft, gone: readonly Member[]): void {
  const { document, host, routes, out } = draft
  const pools = document.pools.map((pool) =>
    pool.members.some(({ disableAt }) => disableAt)
      ? { ...pool, members: pool.members.filter(({ disableAt }) => !disableAt) }
      : pool,
  )
  const servers = new RouteServers({ ...document, pools })
  const keys = new Set(gone.map(({ address, port }) => `${address}:${port}`))
  for (const { listener, route } of keys.size === 0 ? [] : routes) {
    const left = [...new Set(servers.of(route, host)).intersection(keys)]
    if (left.length > 0)
      out.warnings.push(siteMessages.routeStays({ route: route.name, listener: listener.name, servers: left }))
  }
}

/** Makes one of the site's own pools a pool of the document, which then outlasts its place in the entry. */
export function declarePool(draft: SiteDraft, name: string): void {
  const find = (wanted: string): Pool | undefined => draft.stored.pools.find((pool) => pool.name === wanted)
  const own = ownPoolsOf(draft.entry!, find).find(({ pool }) => pool.name === name)
  if (own === undefined) return
  const { site, declared } = withSitePool(draft.entry!, own.pool, find, true)
  draft.edit(() => site)
  draft.set({ pools: [...draft.stored.pools, ...declared] })
}

/** Sends all requests for the site's servers to a pool. The old pools stay, as the way back. */
export function moveToPool(draft: SiteDraft, target: string, field: string): void {
  const { hosts, out } = draft
  if (draft.poolNamed(target) === undefined) return out.refuse(field, siteMessages.noPool({ name: target }))
  const route = mainRouteOf(draft)
  const names = [...new Set([...(route === undefined ? [] : poolsOf(route)), mainPoolOf(draft)?.name ?? []].flat())]
  if (names.length === 0) return out.refuse(field, siteMessages.noSinglePool())
  const main = names.filter((name) => name !== target).map((name) => draft.poolNamed(name)!)
  if (main.length === 0) return
  const old = followersOf(draft, main).filter(({ name }) => name !== target)
  for (const name of [target, ...old.map((pool) => pool.name)]) declarePool(draft, name)
  draft.leftPools.push(...old.map(({ name }) => name))
  preparePool(draft, target, old, field)
  for (const { name } of main.filter(isSticky)) out.warnings.push(siteMessages.poolSessionsEnd({ name, target }))
  const before = draft.entry!
  draft.edit(
    (entry) =>
      withPoolReplaced(
        without(entry, 'canary', 'split'),
        old.map(({ name }) => name),
        target,
      ),
    field,
  )
  if (JSON.stringify(before) === JSON.stringify(draft.entry))
    return out.refuse(field, siteMessages.poolOfSharedRoute({ name: main[0]!.name }))
  draft.results.push(siteMessages.resultPool({ name: target, hosts }))
  const kept = new Set(serversOf(draft, draft.poolNamed(target)!))
  nameRoutesLeft(
    draft,
    old.flatMap((pool) => pool.members.filter((member) => !kept.has(memberText(pool, member)))),
  )
}

/** Gives a pool the settings of the first of `old`, unless others depend on it, and has its servers tried. */
export function preparePool(draft: SiteDraft, name: string, old: readonly Pool[], field: string): void {
  const pool = draft.poolNamed(name)!
  const { pools } = draft.stored
  // A declared pool that a site uses has that site's defaults, and so is another object than the stored one.
  const at = pools.findIndex((one) => one.name === name)
  const isOwn = at >= 0 && (pool.managedBy ?? pool.xds) === undefined && !isShared(draft, pool)
  const next = isOwn ? withInherited(draft, pools[at]!, old[0]!) : pool
  if (isOwn) {
    draft.out.trace(`/pools/${at}`, field)
    draft.set({ pools: pools.with(at, next) })
  }
  for (const one of old) nameLostSettings(draft, next, one)
  draft.trials.push({ field, pool: name, members: next.members.map((member) => member.name), isNeeded: true })
}
