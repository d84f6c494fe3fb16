/** Replaces the members of a site's pools. A server that stays keeps its name and settings. Pure. */
import { mappedPools } from '../../../config/rules/pool-maps.ts'
import type { Member, Pool, Route } from '../../../config/schema/document.ts'
import { isHttp, routesWithDefault } from '../../../config/sites/reach.ts'
import { listsAny, listsOnly, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { formatDuration } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import { siteMessages } from '../messages/en.ts'
import { readServers, type Server, serverUrl } from '../publish/addresses.ts'
import { Findings, freeName } from '../publish/findings.ts'
import { addressOf } from '../site.ts'
import { commonSettings, nameLostMemberSettings } from './carry-over.ts'
import type { SiteDraft } from './draft.ts'
import { withOwnChecks } from './health-checks.ts'
import { changeRoutes, nestedSites } from './split.ts'
import { matchesOf } from '../../../config/schema/rule-parts.ts'

type Endpoint = Pick<Member, 'address' | 'port'>

const schemeOf = ({ tls }: Pool): Server['scheme'] => (tls === undefined ? 'http' : 'https')

export const serverText = (pool: Pool, { address, port }: Endpoint): string =>
  serverUrl({ scheme: schemeOf(pool), address, port }).replace('http://', '')

/** A member that drains until a deadline is on its way out of the site. */
const isLeaving = ({ state, disableAt }: Member): boolean => state === 'drain' && disableAt !== undefined

/** The servers of a pool without those that are leaving it, unless it has no others. */
export function serversOf(pool: Pool): string[] {
  const staying = pool.members.filter((member) => !isLeaving(member))
  return (staying.length > 0 ? staying : pool.members).map((member) => serverText(pool, member))
}

/** A route for some paths is the main one only if the site has nothing else. Undefined also if a map selects its pool. */
export function mainRouteOf({ hosts, main: { route } }: SiteDraft): Route | undefined {
  return route.poolMap === undefined && (matchesAllPaths(route) || listsAny(route, hosts)) ? route : undefined
}

export function mainPoolOf(draft: SiteDraft): Pool | undefined {
  const route = mainRouteOf(draft)
  return route && draft.document.pools.find(({ name }) => name === route.pool)
}

/** Reads servers, and reports their problems at `field`. */
export function serversAt({ document, listeners, out }: SiteDraft, texts: readonly string[], field: string): Server[] {
  const found = new Findings()
  const servers = readServers(texts, found)
  out.problems.push(...found.problems.map((problem) => ({ ...problem, field })))
  if (
    servers.some(({ address, port }) =>
      listeners.some((one) => one.port === port && addressOf(document, one) === address),
    )
  )
    out.refuse(field, siteMessages.serverIsListener())
  return servers
}

/** Reads the servers that `pool` should have. Those that it has already need not be valid as input. */
export function readTargets(draft: SiteDraft, pool: Pool, texts: readonly string[]): Endpoint[] {
  const scheme = schemeOf(pool)
  const present = new Map(pool.members.map((member) => [serverText(pool, member), member]))
  const fresh = texts.filter((text) => !present.has(text))
  const urls = fresh.map((text) => (scheme === 'https' && !text.includes('://') ? `https://${text.trim()}` : text))
  const servers = serversAt(draft, urls, '/servers')
  if (servers.some((server) => server.scheme !== scheme))
    draft.out.refuse('/servers', siteMessages.otherScheme({ name: pool.name, scheme }))
  const all = [...texts.flatMap((text) => present.get(text) ?? []), ...servers]
  return [...new Map(all.map(({ address, port }) => [serverText(pool, { address, port }), { address, port }])).values()]
}

/** Members for `servers`, with names that none of `present` has. */
export function newMembers(
  present: readonly Member[],
  servers: readonly Endpoint[],
  settings: Partial<Member>,
): Member[] {
  const taken = new Set(present.map(({ name }) => name))
  let number = 0
  return servers.map((server) => {
    do number++
    while (taken.has(`server-${number}`))
    return { name: `server-${number}`, ...server, ...settings } as Member
  })
}

/** @param drainMs how long the servers that leave keep their sessions; undefined: only those that drain already do */
export function setMembers(
  draft: SiteDraft,
  pool: Pool,
  servers: readonly Endpoint[],
  drainMs: number | undefined,
): void {
  const { hosts, out } = draft
  const textOf = (server: Endpoint): string => serverText(pool, server)
  const [present, wanted] = [new Set(pool.members.map(textOf)), new Set(servers.map(textOf))]
  const serving = pool.members.filter((member) => !isLeaving(member))
  const fresh = servers.filter((server) => !present.has(textOf(server)))
  const added = newMembers(pool.members, fresh, commonSettings(serving))
  const unwanted = pool.members.filter((member) => !wanted.has(textOf(member)))
  const replaced = unwanted.filter((member) => !isLeaving(member) && member.state !== 'disabled')
  // Only a switch ends a drain. A script that repeats its list must not enable a server that is being patched.
  const returning = replaced.length === 0 ? [] : pool.members.filter((one) => isLeaving(one) && wanted.has(textOf(one)))
  const isCopied = isShared(draft, pool.name)
  const nowMs = Date.now()
  const keepsSessions = isSticky(pool) && !isCopied && drainMs !== 0
  const draining = keepsSessions && drainMs !== undefined ? replaced : []
  const isStillDraining = (one: Member): boolean =>
    keepsSessions && isLeaving(one) && Date.parse(one.disableAt!) > nowMs
  const gone = unwanted.filter((member) => !draining.includes(member) && !isStillDraining(member))
  if (added.length + gone.length + draining.length === 0) return

  const own = isCopied ? ownCopyOf(draft, pool, '/servers') : pool
  const { name } = own
  for (const [list, step] of [
    [added, siteMessages.addsServers],
    [returning, siteMessages.enablesServers],
    [gone, siteMessages.removesServers],
  ] as const)
    if (list.length > 0) out.steps.push(step({ name, servers: list.map(textOf) }))
  if (draining.length > 0)
    out.steps.push(siteMessages.drainsServers({ servers: draining.map(textOf), time: formatDuration(drainMs!) }))
  else if (isSticky(pool) && isCopied) out.warnings.push(siteMessages.copyLosesSessions({ name: pool.name }))
  else if (keepsSessions && replaced.length > 0)
    out.warnings.push(siteMessages.sessionsEnd({ servers: replaced.map(textOf) }))
  if (added.length > 0 && replaced.length > 0) nameLostMemberSettings(draft, name, serving)

  const kept = pool.members.flatMap((member): Member | [] => {
    if (returning.includes(member)) return { ...without(member, 'disableAt'), state: 'enabled' }
    if (draining.includes(member))
      return { ...member, state: 'drain', disableAt: new Date(nowMs + drainMs!).toISOString() }
    return gone.includes(member) ? [] : member
  })
  const members = [...kept, ...added]
  const { pools } = draft.document
  out.trace(`/pools/${pools.indexOf(own)}`, '/servers')
  draft.set({ pools: pools.map((one) => (one === own ? { ...own, members } : one)) })
  const arrivals = [...added, ...returning].map((member) => member.name)
  draft.trials.push({ field: '/servers', pool: name, members: arrivals, isNeeded: replaced.length > 0 })
  const listed = new Set(members.map(textOf))
  draft.claims.push({
    field: '/servers',
    text: siteMessages.resultServers({ hosts, servers: [...wanted] }),
    covers: ({ host, before }) => hosts.includes(host) && before.pools.some((one) => one.name === pool.name),
    holds: ({ after }) =>
      after.pools.some(
        (one) => new Set(one.members.map((member) => serverText(one, member))).symmetricDifference(listed).size === 0,
      ),
  })
}

/** Whether other hosts, or connections without a host, reach the pool. */
export function isShared({ document, hosts }: SiteDraft, name: string): boolean {
  return document.listeners.some((listener) => {
    const routes = routesWithDefault(listener).filter((route) => poolsOf(route).includes(name))
    if (routes.some((route) => !listsOnly(route, hosts))) return true
    if ([...mappedPools(listener.routes, document.maps ?? [])].includes(name)) return true
    const nested = routes.length > 0 && isHttp(listener) ? nestedSites(listener, hosts) : undefined
    return routes.some((route) => nested?.get(route)?.length)
  })
}

/** Moves the site to a copy of the pool. */
export function ownCopyOf(draft: SiteDraft, pool: Pool, field: string): Pool {
  const { document, hosts, routes, out } = draft
  const watching = routes.find(({ route }) =>
    matchesOf(route).some(([{ poolHealth }]) => poolHealth?.some((rule) => rule.pool === pool.name)),
  )
  if (watching !== undefined)
    out.refuse(field, siteMessages.poolWatched({ name: pool.name, route: watching.route.name }))
  const name = freeName(hosts[0]!, document.pools)
  out.warnings.push(siteMessages.copiesPool({ name: pool.name, copy: name }))
  const copy = withOwnChecks(draft, { ...without(pool, 'xds', 'managedBy'), name })
  const moved = <Use extends { readonly pool?: string }>(use: Use): Use =>
    use.pool === pool.name ? { ...use, pool: name } : use
  draft.set({ pools: [...document.pools, copy] })
  changeRoutes(draft, routes, (route) =>
    route.pools === undefined ? moved(route) : { ...route, pools: route.pools.map(moved) },
  )
  return copy
}
