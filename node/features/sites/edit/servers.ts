/** Replaces the servers of a site. A server that stays keeps its name and settings. Pure. */
import { mappedPools } from '../../../config/rules/pool-maps.ts'
import type { Member, Pool } from '../../../config/schema/document.ts'
import { isHttp, routesWithDefault } from '../../../config/sites/reach.ts'
import { isCatchAll, listsAny, listsOnly, matchesAllPaths, poolsOf } from '../../../config/sites/route-hosts.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import { readServers, refuseLabels, type Server, serverUrl } from '../publish/addresses.ts'
import { Findings, freeName } from '../publish/findings.ts'
import { addressOf } from '../site.ts'
import type { SiteDraft } from './draft.ts'
import { withOwnChecks } from './health-checks.ts'
import { changeRoutes, nestedSites } from './split.ts'
import { matchesOf } from '../../../config/schema/rule-parts.ts'

const schemeOf = ({ tls }: Pool): Server['scheme'] => (tls === undefined ? 'http' : 'https')

export const serverText = (pool: Pool, { address, port }: Pick<Member, 'address' | 'port'>): string =>
  serverUrl({ scheme: schemeOf(pool), address, port }).replace('http://', '')

/** A pool for some paths is the main one only if the site has nothing else. */
export function mainPoolOf({ document, hosts, main: { route } }: SiteDraft): Pool | undefined {
  if (route.poolMap !== undefined || !(matchesAllPaths(route) || listsAny(route, hosts))) return undefined
  return document.pools.find(({ name }) => name === route.pool)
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

/** The site's other addresses change too, unless they lead to other servers, and so perhaps to another application. */
export function setServers(draft: SiteDraft, texts: readonly string[]): void {
  const { document, hosts, routes, main, out } = draft
  const pool = mainPoolOf(draft)
  if (pool === undefined) return out.refuse('/servers', siteMessages.noSinglePool())
  refuseLabels(texts, '/servers', out)
  const present = pool.members.map((member) => serverText(pool, member))
  const pools = new Set([pool])
  for (const { listener, route, hosts: reaching } of routes) {
    if (reaching.length === 0 || !isCatchAll(route) || !listsAny(route, hosts) || route.pool === main.route.pool)
      continue
    const other = document.pools.find(({ name }) => name === route.pool)
    if (other === undefined) continue
    if (other.members.some((member) => present.includes(serverText(other, member)))) pools.add(other)
    else out.warnings.push(siteMessages.otherServersStay({ listener: listener.name, name: other.name }))
  }
  for (const one of pools) if (out.problems.length === 0) setMembers(draft, one, texts)
}

function setMembers(draft: SiteDraft, pool: Pool, texts: readonly string[]): void {
  const { hosts, out } = draft
  const scheme = schemeOf(pool)
  const present = new Set(pool.members.map((member) => serverText(pool, member)))
  const wanted = new Set(texts.filter((text) => present.has(text)))
  const fresh = texts.filter((text) => !present.has(text))
  const urls = fresh.map((text) => (scheme === 'https' && !text.includes('://') ? `https://${text.trim()}` : text))
  const servers = serversAt(draft, urls, '/servers')
  if (servers.some((server) => server.scheme !== scheme))
    return out.refuse('/servers', siteMessages.otherScheme({ name: pool.name, scheme }))

  const taken = new Set(pool.members.map((member) => member.name))
  const added: Member[] = []
  let number = 0
  for (const { address, port } of servers) {
    const text = serverText(pool, { address, port })
    wanted.add(text)
    if (present.has(text)) continue
    do number++
    while (taken.has(`server-${number}`))
    added.push({ name: `server-${number}`, address, port } as Member)
  }
  const gone = [...present].filter((text) => !wanted.has(text))
  if (added.length + gone.length === 0) return
  const own = isShared(draft, pool.name) ? ownCopyOf(draft, pool, '/servers') : pool
  const { name } = own
  if (added.length > 0)
    out.steps.push(siteMessages.addsServers({ name, servers: added.map((one) => serverText(pool, one)) }))
  if (gone.length > 0) out.steps.push(siteMessages.removesServers({ name, servers: gone }))
  const { pools } = draft.document
  out.trace(`/pools/${pools.indexOf(own)}`, '/servers')
  const members = [...pool.members.filter((member) => wanted.has(serverText(pool, member))), ...added]
  draft.set({ pools: pools.map((one) => (one === own ? { ...own, members } : one)) })
  draft.claims.push({
    field: '/servers',
    text: siteMessages.resultServers({ hosts, servers: [...wanted] }),
    covers: ({ host, before }) => hosts.includes(host) && before.pools.some((one) => one.name === pool.name),
    holds: ({ after }) =>
      after.pools.some(
        (one) => new Set(one.members.map((member) => serverText(one, member))).symmetricDifference(wanted).size === 0,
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
