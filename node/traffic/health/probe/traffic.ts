/** What the requests of clients have when they reach a pool, so that its checks can send the same. Pure. */
import { mappedPools } from '../../../config/rules/pool-maps.ts'
import { poolsOfRoute } from '../../../config/rules/route.ts'
import type {
  ConfigurationDocument,
  EffectiveDocument,
  Listener,
  Pool,
  Route,
} from '../../../config/schema/document.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { filledTemplate, rewrittenHost } from '../../../config/values/predicted-request.ts'
import { sourceMark } from './request.ts'
import { coveringPaths } from '../../../config/inheritance/levels.ts'

export interface Traffic {
  /** The Host that members get. Only if it is their TLS server name, and the routes name one. */
  readonly host?: string
  /** The forwarding headers, with `sourceMark` as the client's address. */
  readonly forwarded: readonly (readonly [name: string, value: string])[]
}

/** Only the monitor and its plans know this field. A pool has it if an HTTP listener uses it, and a check needs it. */
export type CheckedPool = Pool & { readonly traffic?: Traffic | undefined }

/** One way by which requests reach a pool. */
interface Way {
  readonly listener: Listener
  readonly route: Route | undefined
  /** The first exact host of the route. */
  readonly host: string | undefined
}

const forwardingName = /^(?:forwarded|x-real-ip|x-forwarded-.*)$/i
const requestTypes: readonly string[] = ['http', 'https', 'grpc']

const knownWays = new WeakMap<readonly Listener[], Pick<ConfigurationDocument, 'maps'> & { ways: Map<string, Way> }>()
const marked = new WeakMap<Pool, CheckedPool & { readonly traffic: Traffic }>()
const builtFrom = new WeakMap<Pool, readonly [Way, ConfigurationDocument['sites']]>()

/** A pool stays the same object for as long as it and its traffic are unchanged. */
export function withTraffic(pools: readonly Pool[], document: EffectiveDocument): readonly CheckedPool[] {
  const { sites } = document
  const ways = waysOf(document)
  return pools.map((pool) => {
    const way = ways.get(pool.name)
    if (way === undefined || !(sendsRequests(pool) || followsHost(pool))) return pool
    const [knownWay, knownSites] = builtFrom.get(pool) ?? []
    if (knownWay === way && knownSites === sites) return marked.get(pool)!
    builtFrom.set(pool, [way, sites])
    const host = followsHost(pool) ? rewrittenHost(way.host, way.route?.rewrite) : undefined
    const traffic = { ...(host !== undefined && { host }), forwarded: forwardingHeadersOf(way, sites) }
    if (!sameValue(marked.get(pool)?.traffic, traffic)) marked.set(pool, { ...pool, traffic })
    return marked.get(pool)!
  })
}

const sendsRequests = ({ healthCheck, additionalChecks = [] }: Pool): boolean =>
  requestTypes.includes(healthCheck.type) || additionalChecks.some(({ type }) => requestTypes.includes(type))

const followsHost = ({ tls }: Pool): boolean => tls?.enabled === true && tls.serverName === ''

/** By pool: its first way. One with a host name is preferred, and then one by HTTPS. */
function waysOf({ listeners, maps }: EffectiveDocument): ReadonlyMap<string, Way> {
  const known = knownWays.get(listeners)
  if (known !== undefined && known.maps === maps) return known.ways
  const ways = new Map<string, Way>()
  const add = (pool: string, way: Way): void => {
    if (!ways.has(pool) || rankOf(way) > rankOf(ways.get(pool)!)) ways.set(pool, way)
  }
  for (const listener of listeners.filter(({ protocol }) => protocol === 'http' || protocol === 'https')) {
    for (const route of listener.routes) {
      const way = { listener, route, host: route.hosts.find((host) => !host.startsWith('*.')) }
      for (const pool of poolsOfRoute(route)) add(pool, way)
      if (route.poolMap !== undefined) for (const pool of mappedPools([route], maps ?? [])) add(pool, way)
    }
    if (listener.pool !== undefined) add(listener.pool, { listener, route: undefined, host: undefined })
  }
  knownWays.set(listeners, { ...(maps && { maps }), ways })
  return ways
}

const rankOf = ({ listener, host }: Way): number => (host === undefined ? 0 : 2) + Number(listener.protocol === 'https')

/** Those that the proxy always adds, and those that `headers` sets to a value which needs no real client. */
function forwardingHeadersOf(
  { listener, route, host }: Way,
  sites: ConfigurationDocument['sites'],
): Traffic['forwarded'] {
  const { protocol, port } = listener
  const isBehindProxy = listener.clientAddress !== undefined || listener.forwardedHeaders === 'append'
  // Only the proxy in front knows whether its clients use HTTPS.
  const scheme = protocol === 'http' && isBehindProxy ? undefined : protocol
  const hasUsualPort = port === (protocol === 'https' ? 443 : 80)
  const authority = host === undefined || hasUsualPort ? host : `${host}:${port}`
  const values = { client_ip: sourceMark, scheme, host, http_host: authority, port: String(port) }
  const headers = new Map<string, readonly [string, string]>([['x-forwarded-for', ['X-Forwarded-For', sourceMark]]])
  if (scheme !== undefined) headers.set('x-forwarded-proto', ['X-Forwarded-Proto', scheme])

  const covering = host === undefined ? [] : siteIndexOf(sites).covering(host.toLowerCase(), listener.name)
  const paths = coveringPaths({ paths: covering.flatMap((site) => site.paths ?? []) }, { path: route?.paths[0] ?? '/' })
  for (const owner of [listener, ...covering, route, ...paths]) {
    for (const name of owner?.headers?.removeRequest ?? []) headers.delete(name.toLowerCase())
    for (const { name, value, variables, secret } of owner?.headers?.setRequest ?? []) {
      if (!forwardingName.test(name)) continue
      const text = secret !== undefined ? undefined : variables === true ? filledTemplate(value, values) : value
      if (text === undefined) headers.delete(name.toLowerCase())
      else headers.set(name.toLowerCase(), [name, text])
    }
  }
  return [...headers.values()]
}
