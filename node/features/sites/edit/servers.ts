/** Changes a site's pools and their members. A server that stays keeps its name and settings. Pure. */
import { addressesOf } from '../../../config/values/listener-address.ts'
import { completed } from '../../../config/expansion/complete.ts'
import { originOf } from '../../../config/expansion/origins.ts'
import { poolNameOf, withOwnPool, withoutTarget } from '../../../config/expansion/own-pools.ts'
import { shapes } from '../../../config/expansion/shapes.ts'
import { mappedPools } from '../../../config/rules/pool-maps.ts'
import type { Member, Pool, Route } from '../../../config/schema/document.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import { routesWithDefault } from '../../../config/sites/reach.ts'
import { freeName, listsAny, listsOnly, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { formatDuration } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import { readServer, serverName, serverText, type Scheme } from '../../../config/values/server-url.ts'
import { siteMessages } from '../messages/en.ts'
import { readServers } from './addresses.ts'
import { commonSettings, nameLostMemberSettings } from './inherited-settings.ts'
import type { SiteDraft } from './draft.ts'
import { withParts } from './entries.ts'
import { withOwnChecks } from './health-checks.ts'

export type Endpoint = Pick<Member, 'address' | 'port'>
type Holder = Pick<Route, 'pool' | 'pools'>

const schemeOf = ({ tls }: Pool): Scheme => (tls?.enabled ? 'https' : 'http')

export const memberText = (pool: Pool, { address, port }: Endpoint): string =>
  serverText({ scheme: schemeOf(pool), address, port })

/** The record of who has taken a member out of service. Older drains have none. */
const markOf = ({ original }: SiteDraft, pool: Pool, { name }: Member) =>
  original.document.operationalState?.find((mark) => mark.name === `pools/${pool.name}/members/${name}/state`)

/** The members that a move has drained, as opposed to an operator. Without a mark, a deadline is the only sign of that. */
const leavingIn = (draft: SiteDraft, pool: Pool): Member[] =>
  pool.members.filter((member) => {
    if (member.state === 'enabled') return false
    const mark = markOf(draft, pool, member)
    return mark === undefined ? member.disableAt !== undefined : mark.declared === undefined
  })

/** The servers of a pool without those that are leaving it, unless it has no others. */
export function serversOf(draft: SiteDraft, pool: Pool): string[] {
  const leaving = leavingIn(draft, pool)
  const staying = pool.members.filter((member) => !leaving.includes(member))
  return (staying.length > 0 ? staying : pool.members).map((member) => memberText(pool, member))
}

/** A route for some paths is the main one only if the site has nothing else. Undefined also if a map selects its pool. */
export function mainRouteOf({ hosts, main }: SiteDraft): Route | undefined {
  const route = main?.route
  return route?.poolMap === undefined && route && (matchesAllPaths(route) || listsAny(route, hosts)) ? route : undefined
}

/** The pool of the site's servers, also beside a canary and while the site is redirected. */
export function mainPoolOf(draft: SiteDraft): Pool | undefined {
  const { entry } = draft
  return draft.poolNamed((entry && poolNameOf(entry, entry)) ?? mainRouteOf(draft)?.pool)
}

/** Reads servers, and refuses the site's own addresses. */
export function serversAt(
  { document, listeners, out }: SiteDraft,
  texts: readonly string[],
  field: string,
  usual?: Scheme,
) {
  const servers = readServers(texts, field, out, usual)
  const isListener = ({ address, port }: Endpoint): boolean =>
    listeners.some((one) => one.port === port && addressesOf(one, document).includes(address))
  if (servers.some(isListener)) out.refuse(field, siteMessages.serverIsListener())
  return servers
}

/** Reads the servers that `pool` should have. */
export function readTargets(draft: SiteDraft, pool: Pool, texts: readonly string[]): Endpoint[] {
  const scheme = schemeOf(pool)
  // Those that it has already need not be valid as input.
  const present = new Map(pool.members.map((member) => [memberText(pool, member), member]))
  const fresh = texts.filter((text) => !present.has(text))
  const servers = serversAt(draft, fresh, '/servers', scheme === 'https' ? scheme : undefined)
  if (servers.some((server) => server.scheme !== scheme))
    draft.out.refuse('/servers', siteMessages.otherScheme({ name: pool.name, scheme }))
  const all = texts.map((text) => present.get(text) ?? readServer(text, scheme)).filter((one) => 'address' in one)
  return [...new Map(all.map(({ address, port }) => [memberText(pool, { address, port }), { address, port }])).values()]
}

/** Members for `servers`, named as in a file unless they are members already. Those that `present` has stay as they are. */
export function membersFor(
  servers: readonly (Endpoint & Partial<Member>)[],
  present: readonly Member[] = [],
  settings: Partial<Member> = {},
): Member[] {
  const names = new Set(present.map(({ name }) => name))
  return servers.map((server) => {
    const { address, port } = server
    const known = present.find((one) => one.address === address && one.port === port)
    const name = known?.name ?? freeName(server.name ?? serverName({ address, port }), names)
    names.add(name)
    return known ?? completed<Member>(shapes.member, { ...settings, ...server, name })
  })
}

/** @param drainMs how long the servers that leave keep their sessions; 0 also ends earlier drains */
export function setMembers(draft: SiteDraft, shared: Pool, servers: readonly Endpoint[], drainMs: number): void {
  const { hosts, out } = draft
  const textOf = (server: Endpoint): string => memberText(shared, server)
  const wanted = new Set(servers.map(textOf))
  const leaving = leavingIn(draft, shared)
  const serving = shared.members.filter((member) => !leaving.includes(member))
  const added = membersFor(servers, shared.members, commonSettings(serving)).filter(
    (one) => !shared.members.includes(one),
  )
  const unwanted = shared.members.filter((member) => !wanted.has(textOf(member)))
  const replaced = unwanted.filter((member) => !leaving.includes(member) && member.state !== 'disabled')
  // A script that repeats its list must not enable a server that may be drained for a patch.
  const isRepeated = added.length + unwanted.length === 0
  const returning = leaving.filter((one) => wanted.has(textOf(one)) && (!isRepeated || markOf(draft, shared, one)))
  const nowMs = Date.now()
  const keepsSessions = isSticky(shared) && drainMs !== 0
  const draining = keepsSessions ? replaced : []
  const isStillDraining = (one: Member): boolean =>
    keepsSessions && leaving.includes(one) && Date.parse(one.disableAt!) > nowMs
  const gone = unwanted.filter((member) => !draining.includes(member) && !isStillDraining(member))
  if (added.length + gone.length + draining.length + returning.length === 0) return

  const kept = shared.members.flatMap((member): Member | [] => {
    if (returning.includes(member)) return { ...without(member, 'disableAt'), state: 'enabled' }
    if (draining.includes(member))
      return { ...member, state: 'drain', disableAt: new Date(nowMs + drainMs).toISOString() }
    return gone.includes(member) ? [] : member
  })
  const name = putPool(draft, { ...shared, members: [...kept, ...added] }, '/servers')
  if (name === undefined) return
  for (const [list, step] of [
    [added, siteMessages.addsServers],
    [returning, siteMessages.enablesServers],
    [gone, siteMessages.removesServers],
  ] as const)
    if (list.length > 0) out.steps.push(step({ name, servers: list.map(textOf) }))
  if (draining.length > 0)
    out.steps.push(siteMessages.drainsServers({ servers: draining.map(textOf), time: formatDuration(drainMs) }))
  else if (isSticky(shared) && replaced.length > 0)
    out.warnings.push(siteMessages.sessionsEnd({ servers: replaced.map(textOf) }))
  const withdrawn = serving.filter((member) => wanted.has(textOf(member)) && member.state !== 'enabled')
  if (withdrawn.length > 0) out.warnings.push(siteMessages.serversStayOut({ name, servers: withdrawn.map(textOf) }))
  if (added.length > 0 && replaced.length > 0) nameLostMemberSettings(draft, name, serving)
  const arrivals = [...added, ...returning].map((member) => member.name)
  draft.trials.push({ field: '/servers', pool: name, members: arrivals, isNeeded: replaced.length > 0 })
  const result = siteMessages.resultServers({ hosts, servers: [...wanted] })
  if (!draft.results.some(({ text }) => text === result.text)) draft.results.push(result)
}

/** Whether a pool belongs to another site, or other hosts or connections without a host reach it. */
export function isShared({ expansion, document, hosts, entry }: SiteDraft, pool: Pool): boolean {
  const origin = originOf(expansion, pool)
  if (origin !== undefined) return origin.site !== entry?.name
  const isOwn = (route: Route): boolean =>
    listsOnly(route, hosts) || originOf(expansion, route)?.site === (entry?.name ?? '')
  return document.listeners.some(
    (listener) =>
      routesWithDefault(listener).some((route) => poolsOf(route).includes(pool.name) && !isOwn(route)) ||
      [...mappedPools(listener.routes, document.maps ?? [])].includes(pool.name),
  )
}

/** An entry in which the site, each path and route, and their canaries have passed `change`. */
export const withTargets = (entry: SiteEntry, change: <Part extends Holder>(part: Part) => Part): SiteEntry =>
  withParts(entry, (part) => ({
    ...change(part),
    ...('canary' in part && part.canary && { canary: change(part.canary) }),
  }))

/** An entry that names the pool `to` wherever it has named one of `from`. */
export const withPoolReplaced = (entry: SiteEntry, from: readonly string[], to: string): SiteEntry =>
  withTargets(entry, (part) => {
    if (part.pools === undefined) return from.includes(part.pool ?? '') ? { ...part, pool: to } : part
    const byPool = Map.groupBy(part.pools, ({ pool }) => (from.includes(pool) ? to : pool))
    const pools = [...byPool].map(([pool, shares]) => ({
      pool,
      weight: shares.reduce((sum, one) => sum + one.weight, 0),
    }))
    return pools.length > 1 ? { ...part, pools } : { ...without(part, 'pools', 'split'), pool: to }
  })

/**
 * Stores a changed pool of the site. If other hosts use it, they keep it, and the site gets a copy.
 * @param field of the request
 * @returns the name of the site's pool; undefined if the change is refused
 */
export function putPool(draft: SiteDraft, pool: Pool, field: string): string | undefined {
  const { out } = draft
  const old = draft.poolNamed(pool.name)!
  if (!isShared(draft, old)) {
    if (old.managedBy !== undefined)
      return out.refuse(field, siteMessages.poolManaged({ name: old.name, owner: old.managedBy }))
    const origin = originOf(draft.expansion, old)
    out.trace(
      origin === undefined
        ? `/pools/${draft.stored.pools.findIndex(({ name }) => name === old.name)}`
        : `/sites/${origin.index}${origin.field}`,
      field,
    )
    draft.setExpanded({ pools: draft.document.pools.map((one) => (one === old ? pool : one)) })
    return pool.name
  }
  if (!draft.requireEntry(field)) return undefined
  const name = freeName(draft.entry!.name, new Set(draft.document.pools.map((one) => one.name)))
  const copy = withOwnChecks(draft, { ...without(pool, 'xds', 'managedBy'), name })
  const moved = withPoolReplaced(draft.entry!, [old.name], name)
  if (JSON.stringify(moved) === JSON.stringify(draft.entry))
    return out.refuse(field, siteMessages.poolOfSharedRoute({ name: old.name }))
  const own = moved.pool === name ? withOwnPool(moved, withoutTarget(moved), copy) : undefined
  draft.edit(() => (own === undefined ? moved : { ...own, ...(moved.split && { split: moved.split }) }), field)
  if (own === undefined) draft.set({ pools: [...draft.stored.pools, copy] })
  out.warnings.push(siteMessages.copiesPool({ name: old.name, copy: name }))
  return name
}
