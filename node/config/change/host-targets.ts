/** The pools that the requests for a host go to, before and after a change. Pure. */
import type { ExpandedDocument, Route } from '../schema/document.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'

/** One path of a host. Its pools are in the order of the routes, so that a canary keeps its position. */
export interface HostTarget {
  /** In lower case. It may be a wildcard. */
  readonly host: string
  readonly before: readonly string[]
  readonly after: readonly string[]
}

type PoolsByPath = Map<string, Set<string>>

const httpRoutesOf = ({ listeners }: ExpandedDocument): Route[] =>
  listeners.flatMap(({ protocol, routes }) => (protocol === 'http' || protocol === 'https' ? routes : []))

/** Has the wildcards too, because a host can leave or join one. */
function indexOf(routes: readonly Route[], hosts: ReadonlySet<string>): (host: string) => PoolsByPath {
  const index = new Map<string, PoolsByPath>()
  for (const route of routes)
    for (const written of route.hosts) {
      const host = written.toLowerCase()
      if (!hosts.has(host) && !host.startsWith('*.')) continue
      const pools = index.getOrInsert(host, new Map()).getOrInsert(route.paths.join() || '/', new Set())
      for (const { pool } of [route, ...(route.pools ?? [])]) if (pool !== undefined) pools.add(pool)
    }
  return (host) => index.get(routeHostsCovering(host).find((one) => index.has(one)) ?? '') ?? new Map()
}

/**
 * The targets of each host whose pools change, sorted by host.
 * @param wanted hosts that are listed even if their pools stay
 */
export function hostTargets(
  before: ExpandedDocument,
  after: ExpandedDocument,
  wanted: ReadonlySet<string> = new Set(),
): HostTarget[] {
  if (before.listeners === after.listeners && wanted.size === 0) return []
  const [oldRoutes, routes] = [httpRoutesOf(before), httpRoutesOf(after)]
  // Nodes differ in which equal routes are the same object, so this only narrows the comparison below.
  const replaced = new Set(oldRoutes).symmetricDifference(new Set(routes))
  const hosts = new Set([...replaced].flatMap((route) => route.hosts.map((host) => host.toLowerCase()))).union(wanted)
  if (hosts.size === 0) return []
  const [oldPoolsOf, poolsOf] = [indexOf(oldRoutes, hosts), indexOf(routes, hosts)]
  return [...hosts].sort().flatMap((host) => {
    const old = oldPoolsOf(host)
    const targets = [...poolsOf(host)].map(([path, pools]) => ({
      host,
      before: [...(old.get(path) ?? [])],
      after: [...pools],
    }))
    const changes = (one: HostTarget): boolean => !new Set(one.before).isSubsetOf(new Set(one.after))
    return wanted.has(host) || targets.some(changes) ? targets : []
  })
}

/** The hosts for which each of these pools gets requests. The empty name stands for all other traffic. */
function hostsByPool({ listeners }: ExpandedDocument, names: ReadonlySet<string>): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>()
  for (const listener of listeners)
    for (const { hosts, pool, pools = [] } of [{ hosts: [], pool: listener.pool, pools: [] }, ...listener.routes])
      for (const name of [pool ?? '', ...pools.map((one) => one.pool)].filter((one) => names.has(one)))
        for (const host of hosts.length === 0 ? [''] : hosts) found.getOrInsert(name, new Set()).add(host.toLowerCase())
  return found
}

/**
 * For each pool that keeps none of its hosts, the pools that they go to. Such a pool is not the one that has its name now.
 * One that keeps a host is nobody's successor.
 */
export function successorsByHost(before: ExpandedDocument, after: ExpandedDocument): Map<string, Set<string>> {
  const moves = hostTargets(before, after).flatMap((target) =>
    target.before.flatMap((from, at) => (target.after[at] === undefined ? [] : [[from, target.after[at]] as const])),
  )
  const successors = new Map<string, Set<string>>()
  if (moves.length === 0) return successors
  const names = new Set(moves.flat())
  const [oldHosts, hosts] = [hostsByPool(before, names), hostsByPool(after, names)]
  const keepsHost = (name: string): boolean =>
    oldHosts.get(name)?.isDisjointFrom(hosts.get(name) ?? new Set()) === false
  for (const [from, to] of moves.filter(([name]) => !keepsHost(name))) {
    const heirs = successors.getOrInsert(from, new Set())
    if (!keepsHost(to)) heirs.add(to)
  }
  return successors
}
