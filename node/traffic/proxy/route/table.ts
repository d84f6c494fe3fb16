/**
 * The RouteTable: what the workers need of a configuration document, as immutable plain data that can be posted to
 * them. `matcher.ts` chooses the route. Pure.
 */
import type { HashOn } from '../../../config/schema/balance.ts'
import type { EffectiveDocument, ExpandedMember, Listener, Pool } from '../../../config/schema/document.ts'
import { filterSettingsOf } from '../../../config/schema/filter-settings.ts'
import type { ErrorPage, RewriteResponse } from '../../../config/schema/http.ts'
import { durationMs } from '../../../config/values/duration.ts'
import * as planners from '../../../features/plans.ts'
import type { Keepalive } from '../transport/keepalive.ts'
import type { HealthPlan } from './health-plan.ts'
import { MemberProtocol } from './member-protocol.ts'
import { persistencePlan, type PersistencePlan, type RunningPool } from './persistence-plan.ts'
import { filtersOf, queueOf, type FilterMemory, type FiltersPlan, type QueuePlan } from './filter-plan.ts'
import { keepaliveOf } from './keepalive-plan.ts'
import { layer4Of, proxyVersionOf, type Layer4Plan } from './layer4.ts'
import { rulePlansOf } from './rule-plan.ts'
import { simpleSettingsOf, type SimpleSettings } from './simple-settings.ts'
import type { SourceAddress } from './source-plan.ts'
import { listenerTlsOf, memberTlsOf, type ListenerTlsPlan, type PoolTlsPlan } from './tls-plan.ts'
import type { HeaderEditsPlan, RoutePlan } from './plan.ts'
import { reservedPortsOf, type ReservedPorts } from '../../../config/rules/shared-ports.ts'
import type { GatePlan } from '../shared/gate.ts'
import type { SiteNeeds } from '../../../config/sites/site-needs.ts'
import type { SitePlan } from './site-plan.ts'
import type { ListenerGuards } from '../../../config/sites/derived-guards.ts'
import { headerEditsOf } from './header-plan.ts'
import { responseRulePlansOf } from './response-rule-plan.ts'
import { addressesOf, vipNamesOf } from '../../../config/values/listener-address.ts'

export interface RouteTable {
  readonly revision: number
  readonly listeners: readonly ListenerPlan[]
  readonly pools: readonly PoolPlan[]
  readonly sites?: readonly SitePlan[]
}

const { sitePlanners: _sitePlanners, trustedHeadersOf: _trustedHeadersOf, ...featurePlanners } = planners

type FeaturePlans = { readonly [Name in keyof typeof featurePlanners]: ReturnType<(typeof featurePlanners)[Name]> }

export interface PlacePlan {
  readonly address: string
  /** In bind mode, a VIP is listened on only while it is held. */
  readonly isVip: boolean
}

export interface ListenerPlan extends FeaturePlans {
  readonly name: string
  /** Index of its counters in shared memory, stable by name. */
  readonly slot: number
  /** At least one. Each has its own sockets; all else is common to them. */
  readonly places: readonly PlacePlan[]
  /** First and last port, both inclusive. */
  readonly port: number
  readonly portEnd: number
  /** For a wildcard listener: the destinations that belong to other listeners. */
  readonly reserved: readonly ReservedPorts[]
  /** `http` with `tls` is https. */
  readonly protocol: 'http' | 'tcp' | 'tls-passthrough' | 'udp'
  /** Undefined: plain. */
  readonly tls: ListenerTlsPlan | undefined
  readonly routes: readonly RoutePlan[]
  /** They run before routing. */
  readonly rules: RoutePlan['rules']
  readonly responseRules: RoutePlan['responseRules']
  /** The identity headers that the servers of each pool get on some route. */
  readonly trustedHeaders: planners.TrustedHeaders
  /** How routes see a path, and members get it (`path.ts`). */
  readonly normalizePath: 'match' | 'forward' | 'off'
  /** Port of https that everything is redirected to; 0: none. */
  readonly redirectToHttps: number
  readonly headerEdits: HeaderEditsPlan | undefined
  /** The slot of the default pool; -1: none. */
  readonly pool: number
  readonly requestHeadMs: number
  readonly keepAliveMs: number
  readonly clientIdleMs: number
  readonly tunnelMs: number
  readonly maxConnections: number
  /** How long a connection may wait at `maxConnections`; 0: it is refused. */
  readonly connectionQueueMs: number
  readonly maxHeadBytes: number
  readonly maxHeaders: number
  readonly replaceForwarded: boolean
  /** Requests and responses get a Via field. */
  readonly via: boolean
  /** WebDAV's URLs keep the client's scheme. */
  readonly keepDestinationScheme: boolean
  /** 0: no limit. */
  readonly maxRequestBodyBytes: number
  readonly rewriteResponse: RewriteResponse | undefined
  readonly rateLimit: Listener['rateLimit']
  readonly errorPages: readonly ErrorPage[]
  readonly http2: { readonly cleartext: boolean; readonly maxStreams: number }
  /** HTTP/3 is to be served on the UDP port `port`. */
  readonly http3: boolean
  readonly layer4: Layer4Plan
  /** Undefined: off. */
  readonly tcpKeepalive: Keepalive | undefined
  readonly filters: FiltersPlan
  /** For routes that have none of their own, and for requests that match no route. */
  readonly settings: RoutePlan['settings']
  readonly siteNeeds: SiteNeeds | undefined
  /** The sites whose guards apply to unknown hosts. */
  readonly derivedGuards: ListenerGuards | undefined
}
export interface PoolPlan extends Omit<SimpleSettings, 'protocol'> {
  readonly name: string
  /** Set if cookies and entries have another name for it, as after a rename. */
  readonly persistenceName?: string
  /** Index of its cursor in shared memory. */
  readonly slot: number
  /** What is hashed where `balance` is `hash`. */
  readonly hashOn: HashOn
  /** Name of the header field in lower case, or of the cookie; else empty. */
  readonly hashName: string
  /** The hash table ignores the members' ports. */
  readonly hashesAddressOnly: boolean
  /** The most that a member may have of its fair share; 0: no bound. */
  readonly loadFactor: number
  readonly members: readonly MemberPlan[]
  readonly connectMs: number
  readonly serverIdleMs: number
  readonly keepAliveMs: number
  /** 0: a member is never retried. */
  readonly retryDelayMs: number
  readonly maxIdle: number
  /** One of `MemberProtocol`. */
  readonly protocol: number
  /** Connections to members begin with a PROXY header of this version; 0: they do not. */
  readonly proxyVersion: 0 | 1 | 2
  readonly sendsTlsFacts: boolean
  /** Undefined: off. */
  readonly tcpKeepalive: Keepalive | undefined
  readonly queue: QueuePlan | undefined
  /** Memory of the adaptive concurrency limit, set by `../control/concurrency-limits.ts`. */
  readonly limiter?: SharedArrayBuffer
  /** The SNAT pool, set by `node/features/snat`. */
  readonly sources?: readonly SourceAddress[]
  /** A client keeps one of `sources`. */
  readonly keepsSource?: boolean
  /** With `balance: single-active`. */
  readonly gate?: GatePlan
  /** Session persistence; undefined: none. */
  readonly persistence: PersistencePlan | undefined
  readonly health: HealthPlan
}
export interface MemberPlan {
  readonly name: string
  /** As in `PoolPlan`. */
  readonly persistenceName?: string
  readonly slot: number
  readonly address: string
  /** The DNS name that resolved to `address`, in lower case. */
  readonly hostName?: string
  readonly cookiePrefix?: string
  /** 0: the port that the client connected to. */
  readonly port: number
  readonly weight: number
  /** Requests or connections at once; 0: no limit. */
  readonly maxConnections: number
  readonly priority: number
  readonly backup: boolean
  /** The TLS settings from its pool; undefined: plain. */
  readonly tls: PoolTlsPlan | undefined
}

/** Assigns each name a slot in shared memory. */
export interface Slots {
  listener(name: string): number
  route(listener: string, name: string): number
  pool(name: string): number
  member(pool: string, name: string): number
}

/** Header names are case-insensitive; cookie names are not. */
function hashName(hash: Pool['hash']): string {
  if (hash?.name === undefined) return hash?.value ?? ''
  return hash.on === 'header' ? hash.name.toLowerCase() : hash.name
}

/** Returns the function that compiles a member of `pool`. */
export function memberPlansOf(pool: Pool, slots: Slots): (member: ExpandedMember) => MemberPlan {
  const tlsOf = memberTlsOf(pool)
  return (member) => ({
    name: member.name,
    ...(member.persistenceName !== undefined && { persistenceName: member.persistenceName }),
    slot: slots.member(pool.name, member.name),
    address: member.address,
    ...(member.cookiePrefix !== undefined && { cookiePrefix: member.cookiePrefix }),
    ...(member.hostName !== undefined && { hostName: member.hostName.toLowerCase() }),
    port: member.port,
    weight: member.weight,
    maxConnections: member.maxConnections ?? 0,
    priority: member.priority ?? 0,
    backup: member.backup ?? false,
    tls: tlsOf(member),
  })
}

export function poolPlanOf(
  pool: RunningPool,
  slot: number,
  members: readonly MemberPlan[],
  health: HealthPlan,
): PoolPlan {
  return {
    ...simpleSettingsOf(pool),
    name: pool.name,
    ...(pool.persistenceName !== undefined && { persistenceName: pool.persistenceName }),
    slot,
    hashOn: pool.hash?.on ?? 'source',
    hashName: hashName(pool.hash),
    hashesAddressOnly: pool.hash?.memberKey === 'address',
    loadFactor: (pool.hash?.balanceFactor ?? 0) / 100,
    members,
    connectMs: durationMs(pool.connectTimeout),
    serverIdleMs: durationMs(pool.serverIdleTimeout),
    keepAliveMs: durationMs(pool.keepAlive),
    retryDelayMs: durationMs(pool.retryDelay ?? '0s'),
    maxIdle: pool.connectionReuse === 'never' ? 0 : pool.maxIdleConnections,
    protocol: MemberProtocol[pool.protocol ?? 'http1'],
    proxyVersion: proxyVersionOf(pool.sendProxyProtocol),
    sendsTlsFacts: pool.sendProxyProtocol === 'v2-tls',
    tcpKeepalive: keepaliveOf(pool.tcpKeepalive),
    queue: queueOf(pool),
    persistence: persistencePlan(pool),
    health,
  }
}

function featurePlansOf(
  listener: Listener,
  document: EffectiveDocument,
  memory: FilterMemory,
  sites: SiteNeeds | undefined,
): FeaturePlans {
  const plans = Object.entries(featurePlanners).map(([name, planOf]) => [
    name,
    planOf(listener, document, memory, sites),
  ])
  return Object.fromEntries(plans) as FeaturePlans
}

/** The parts of a listener's plan that the compiler supplies. */
type ResolvedParts = Pick<ListenerPlan, 'slot' | 'pool' | 'routes' | 'siteNeeds' | 'derivedGuards' | 'trustedHeaders'>

export function listenerPlanOf(
  listener: Listener,
  { slot, pool, routes, siteNeeds, derivedGuards, trustedHeaders }: ResolvedParts,
  document: EffectiveDocument,
  memory: FilterMemory,
): ListenerPlan {
  return {
    name: listener.name,
    slot,
    places: addressesOf(listener, document).map((address, at) => ({
      address,
      isVip: at < vipNamesOf(listener).length,
    })),
    port: listener.port,
    portEnd: listener.portEnd ?? listener.port,
    reserved: reservedPortsOf(listener, document),
    // Workers never get a `dns` listener. For a route test it has no routes, like a tcp listener.
    protocol: listener.protocol === 'https' ? 'http' : listener.protocol === 'dns' ? 'tcp' : listener.protocol,
    tls: listenerTlsOf(listener, document, siteNeeds),
    routes,
    rules: rulePlansOf(listener.rules),
    responseRules: responseRulePlansOf(listener.responseRules),
    normalizePath: listener.normalizePath ?? 'match',
    redirectToHttps: listener.redirectToHttps ?? 0,
    headerEdits: headerEditsOf(listener.headers),
    pool,
    requestHeadMs: durationMs(listener.requestHeadTimeout),
    keepAliveMs: durationMs(listener.clientKeepAlive),
    clientIdleMs: durationMs(listener.clientIdleTimeout),
    tunnelMs: durationMs(listener.tunnelTimeout),
    maxConnections: listener.maxConnections,
    connectionQueueMs: listener.protocol === 'udp' ? 0 : durationMs(listener.connectionQueueTimeout ?? '1m'),
    maxHeadBytes: listener.maxHeadBytes,
    maxHeaders: listener.maxHeaders,
    replaceForwarded: listener.forwardedHeaders === 'replace',
    via: listener.via ?? false,
    keepDestinationScheme: listener.keepDestinationScheme ?? false,
    maxRequestBodyBytes: listener.maxRequestBodyBytes ?? 0,
    rewriteResponse: listener.rewriteResponse,
    rateLimit: listener.rateLimit,
    errorPages: listener.errorPages ?? [],
    http2: {
      cleartext: listener.protocol === 'http' && listener.http2?.cleartext === true,
      maxStreams: listener.http2?.maxConcurrentStreams ?? 100,
    },
    http3: listener.http3 === true,
    layer4: layer4Of(listener),
    tcpKeepalive: keepaliveOf(listener.tcpKeepalive),
    filters: filtersOf(listener, document, memory),
    ...featurePlansOf(listener, document, memory, siteNeeds),
    settings: filterSettingsOf(listener),
    siteNeeds,
    derivedGuards,
    trustedHeaders,
  }
}
