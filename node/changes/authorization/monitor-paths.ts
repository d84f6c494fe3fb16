/** The objects that a monitor's secrets pass through. Whoever changes one of them could log or divert the secrets. */
import { covers, hostsMayOverlap } from '../../config/overlap/overlap.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { ExpandedDocument, Listener } from '../../config/schema/document.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { same } from '../../config/values/same.ts'
import { isWildcard } from '../../config/values/address.ts'
import { mapsReadBy, type Reference, type Route } from './route-scope.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { holdsOn, siteIndexOf } from '../../config/sites/site-index.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { monitoredAddress, monitoredVip } from '../../config/schema/monitored-vip.ts'
import { mayReroute, setsHost } from '../../config/schema/rule-parts.ts'
import { addressesOf, vipNamesOf } from '../../config/values/listener-address.ts'

interface MonitorPath {
  readonly field: string
  readonly pools: Set<string>
  /** The protected settings of all other objects, by the object's name. */
  readonly settings: Map<string, unknown>
}

const isLocal = (address: string): boolean => isWildcard(address) || /^(127\.|::1$|localhost$)/.test(address)

/** The listeners that may get a connection. @param address undefined: any VIP */
function listenersAt(address: string | undefined, wanted: number, document: ExpandedDocument): Listener[] {
  const isOwn = address === undefined || isLocal(address) || document.vips.some((vip) => vip.address === address)
  return document.listeners.filter((listener) => {
    const { protocol, port, portEnd = port } = listener
    if (protocol === 'udp' || wanted < port || wanted > portEnd) return false
    if (address === undefined && vipNamesOf(listener).length > 0) return true
    return addressesOf(listener, document).some((own) =>
      isWildcard(own) ? isOwn : address !== undefined && (own === address || (isLocal(own) && isLocal(address))),
    )
  })
}

/** The routes and the default pool that can get requests for `hosts`. Empty `hosts`: any. */
function routingFor(
  { routes: all, pool }: Listener,
  hosts: readonly string[],
): { routes: Route[]; pool: string | undefined } {
  const routes: Route[] = []
  for (const route of all) {
    if (!hostsMayOverlap(route, { hosts })) continue
    if (mayReroute(route)) return { routes: all, pool }
    routes.push(route)
    if (hosts.length > 0 && isEnabled(route) && covers(route, { hosts })) return { routes, pool: undefined }
  }
  return { routes, pool }
}

/** The sites whose filters can get requests for `hosts`. Empty `hosts`: any. */
function sitesFor({ name, protocol }: Listener, hosts: readonly string[], { sites }: ExpandedDocument): SitePolicy[] {
  if (sites === undefined || !protocol.startsWith('http')) return []
  if (hosts.length === 0) return sites.filter((site) => holdsOn(site, name))
  return hosts.flatMap((host) => siteIndexOf(sites).covering(host.replace(/\.$/, ''), name))
}

/** The quoted names in scripts, which may be those of pools and maps. */
function namesInScripts(users: readonly Pick<Route, 'scripts'>[], { scripts = [] }: ExpandedDocument): string[] {
  const used = new Set(users.flatMap((user) => user.scripts ?? []))
  return scripts.flatMap(({ name, source }) =>
    used.has(name) ? (source.match(/(?<=['"`])[\w.-]+(?=['"`])/g) ?? []) : [],
  )
}

function pathOf(url: URL, own: Listener | undefined, field: string, document: ExpandedDocument): MonitorPath {
  const path: MonitorPath = { field, pools: new Set(), settings: new Map() }
  const visit = (listener: Listener, requested: readonly string[]): void => {
    const hosts = listener.rules?.some(setsHost) ? [] : requested
    const { routes, pool } = routingFor(listener, hosts)
    // DNS can lead anywhere, so only the listeners that serve the host count.
    if (own === undefined && routes.length === 0 && pool === undefined) return
    const { routes: _routes, pool: _pool, maxConnections: _limit, tls, ...shared } = listener
    const sites = sitesFor(
      listener,
      routes.some(
        ({ rewrite, rules }) => (rewrite?.last === true && rewrite.host !== undefined) || rules?.some(setsHost),
      )
        ? []
        : hosts,
      document,
    )
    const settings = [addressesOf(listener, document), shared, { ...tls, certificates: [] }, routes, pool, sites]
    const quoted = namesInScripts([listener, ...routes, ...sites.flatMap(partsOf)], document)
    const maps = mapsReadBy(settings, document, [...quoted, ...routes.map(({ poolMap }) => poolMap)])
    path.settings.set(listener.name, [path.settings.get(listener.name), settings, maps])
    const names = new Set([pool, ...quoted, ...poolsOfRoutes(routes, document)])
    for (const { name, members } of document.pools) {
      if (!names.has(name) || path.pools.has(name)) continue
      path.pools.add(name)
      for (const { address, port = 0 } of members) {
        if (isHostName(address)) path.settings.set('/dns', document.dns)
        // A member can be another listener, and a new VIP can take a member's address.
        for (const next of listenersAt(address, listener.memberPort === 'same' ? urlPort : port, document))
          visit(next, [])
      }
    }
  }
  const urlPort = Number(url.port || (url.protocol === 'https:' ? 443 : 80))
  const address = own && monitoredAddress(document, own, url)
  if (own !== undefined) path.settings.set(own.name, [address, monitoredVip(document, own, url)?.address])
  else
    path.settings.set(
      '/gslb/zones',
      (document.gslb?.zones ?? []).filter(({ name }) => `.${url.hostname}.`.includes(`.${name.toLowerCase()}`)),
    )
  for (const listener of listenersAt(address, urlPort, document)) visit(listener, [url.hostname])
  return path
}

const known = new WeakMap<ExpandedDocument, MonitorPath[]>()

function pathsOf(document: ExpandedDocument): MonitorPath[] {
  const paths =
    known.get(document) ??
    (document.monitors ?? []).flatMap(({ secrets, url, listener }, index) => {
      if (secrets.length === 0 || !URL.canParse(url)) return []
      const own = document.listeners.find(({ name }) => name === listener)
      return pathOf(new URL(url), own, `/monitors/${index}/secrets`, document)
    })
  known.set(document, paths)
  return paths
}

/** The pools whose members get a monitor's secrets. */
export const monitoredPools = (document: ExpandedDocument): Reference[] =>
  pathsOf(document).flatMap(({ pools, field }) => [...pools].map((name) => ({ name, field })))

/** A submitted document may omit what a controller manages. */
function withManaged<Item extends { name: string; managedBy?: string }>(written: Item[], current: Item[]): Item[] {
  const names = new Set(written.map(({ name }) => name))
  return [...written, ...current.filter(({ name, managedBy }) => managedBy !== undefined && !names.has(name))]
}

/** The first object that changes on a path. Both documents must have the same monitors with secrets. */
export function divertedMonitor(before: ExpandedDocument, after: ExpandedDocument): Reference | undefined {
  const old = pathsOf(before)
  if (old.length === 0) return undefined
  const whole = {
    ...after,
    vips: withManaged(after.vips, before.vips),
    pools: withManaged(after.pools, before.pools),
    listeners: withManaged(after.listeners, before.listeners),
  }
  for (const [index, { field, settings, pools }] of pathsOf(whole).entries()) {
    const was = old[index]!
    const name =
      [...settings.keys(), ...was.settings.keys()].find((key) => !same(was.settings.get(key), settings.get(key))) ??
      [...pools].find((pool) => !was.pools.has(pool))
    if (name !== undefined) return { name, field }
  }
  return undefined
}
