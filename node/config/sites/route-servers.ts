/** The servers behind a route. Members count, because two pools may lead to the same application. Pure. */
import type { ConfigurationDocument, ExpandedDocument, Pool, Route, Sections } from '../schema/document.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { perPart } from '../values/per-part.ts'
import { poolsOf } from './route-hosts.ts'

type PoolMap = NonNullable<ConfigurationDocument['maps']>[number]

const hostVariable = /\$\{?(host\b|tls_server_name|header\.host\b)/i
const onlyHost = /^\$\{?(host|tls_server_name|header\.host)\}?$/i

export const serversOfPool = perPart(({ name, members }: Pool) =>
  Object.freeze([`pool ${name}`, ...members.map(({ address, port }) => `${address}:${port}`)]),
)

/** The pools of a map by host or wildcard. False: it does not simply list hosts. */
const poolsByHost = perPart(({ key = '', entries }: PoolMap): ReadonlyMap<string, string> | false => {
  if (!onlyHost.test(key) || !entries.every(({ exact, suffix }) => exact !== undefined || suffix?.startsWith('.')))
    return false
  return new Map(entries.toReversed().map(({ exact, suffix, value }) => [(exact ?? `*${suffix}`).toLowerCase(), value]))
})

const poolsByName = perPart((pools: readonly Pool[]) => {
  const byName = new Map<string, Pool>()
  for (const pool of pools) byName.set(pool.name, pool)
  return byName
})

const poolsByServer = perPart((pools: readonly Pool[]) => {
  const byServer = new Map<string, string[]>()
  for (const pool of pools)
    for (const server of serversOfPool(pool))
      if (byServer.get(server)?.push(pool.name) === undefined) byServer.set(server, [pool.name])
  return byServer
})

const hasOnePool = (route: Route): boolean => route.pool !== undefined && (route.poolMap ?? route.static) === undefined

export class RouteServers {
  readonly #poolList: readonly Pool[]
  readonly #pools: ReadonlyMap<string, Pool>
  readonly #maps: ReadonlyMap<string | undefined, PoolMap>

  constructor({ pools, maps = [] }: Sections<ExpandedDocument, 'pools' | 'maps'>) {
    this.#poolList = pools
    this.#pools = poolsByName(pools)
    this.#maps = new Map(maps.map((map) => [map.name, map]))
  }

  /** Keys for what a route serves to a host. Routes that share a key lead to the same content. */
  of(route: Route, host: string): readonly string[] {
    if (hasOnePool(route)) return this.ofPool(route.pool!)
    const files = route.static?.directory ?? route.static?.archive
    const servers = this.poolsOf(route, host).flatMap((name) => this.ofPool(name))
    return files === undefined ? servers : [...servers, `files ${files}`]
  }

  /** The same for any host. */
  ofAllHosts(route: Route): readonly string[] {
    if (route.poolMap === undefined) return this.of(route, '')
    return [...new Set(['', ...this.mappedHosts(route)].flatMap((host) => this.of(route, host)))]
  }

  /** A quick test that passes every route to one of these servers, and few others. */
  mayLeadTo(servers: ReadonlySet<string>): (route: Route) => boolean {
    const byServer = poolsByServer(this.#poolList)
    const pools = new Set([...servers].flatMap((server) => byServer.get(server) ?? []))
    return (route) => !hasOnePool(route) || pools.has(route.pool!)
  }

  ofPool(name: string): readonly string[] {
    const pool = this.#pools.get(name)
    return pool === undefined ? [] : serversOfPool(pool)
  }

  /** The hosts that the route's `poolMap` lists. */
  mappedHosts({ poolMap }: Route): string[] {
    const map = this.#maps.get(poolMap)
    return [...((map && poolsByHost(map)) || new Map<string, string>()).keys()]
  }

  /** Whether conditions or a map select hosts in a way that cannot be listed. */
  hidesHosts({ match, poolMap }: Route): boolean {
    const map = this.#maps.get(poolMap)
    return (
      match?.headers.some(({ name, not }) => !not && name.toLowerCase() === 'host') === true ||
      match?.values?.some(({ value, not }) => !not && hostVariable.test(value)) === true ||
      (map !== undefined && hostVariable.test(map.key ?? '') && poolsByHost(map) === false)
    )
  }

  poolsOf(route: Route, host: string): string[] {
    const map = this.#maps.get(route.poolMap)
    if (map === undefined) return poolsOf(route)
    const byHost = poolsByHost(map)
    if (byHost === false)
      return [...new Set(map.entries.map(({ value }) => value)), map.default ?? '', ...poolsOf(route)]
    const [pool = map.default] = routeHostsCovering(host).flatMap((pattern) => byHost.get(pattern) ?? [])
    return pool ? [pool] : poolsOf(route)
  }
}
