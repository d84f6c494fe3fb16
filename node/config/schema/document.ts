/**
 * The configuration document: one schema for validation, defaults, OpenAPI, forms and the reference in docs/.
 * Durations are strings with a unit (`250ms`, `5s`, `1m`, `1h`); `../values/duration.ts` converts them to milliseconds.
 * Everything optional has a default, so that a stored document is complete.
 *
 * Only standard JSON Schema keywords are used, so that every consumer reads it. What JSON Schema cannot say stands here
 * as data too: `patternText` (patterns in words) and `durationLimits`.
 */
import Type, { type Static } from 'typebox'
import { directMessages } from '../../../messages/en/direct.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { alarmPatternText, documentAlarmFields } from './alarm.ts'
import { alarmThresholdFields } from './alarm-thresholds.ts'
import { bgpDurationLimits, bgpPatternText, documentBgpFields } from './bgp.ts'
import { balancePatternText } from './balance.ts'
import { discoveryDurationLimits, documentDiscoveryFields } from './discovery.ts'
import { dnsDurationLimits, dnsPatternText, documentDnsFields } from './dns.ts'
import { failoverGroupFields, vipGroupFields } from './group.ts'
import { failoverFields, vipFields, failoverPairFields } from './failover.ts'
import { healthDurationLimits, healthPatternText } from './base/health.ts'
import { listenerHttpFields } from './http.ts'
import { listenerHttp2Fields } from './http2.ts'
import { listenerHttp3Fields } from './http3.ts'
import { listenerTcpKeepaliveFields, tcpKeepaliveDurationLimits } from './tcp-keepalive.ts'
import { persistenceDurationLimits, persistencePatternText } from './persistence.ts'
import { layer4DurationLimits, layer4PatternText, listenerLayer4Fields } from './layer4.ts'
import {
  documentLimitFields,
  connectionQueueTimeout,
  limitsDurationLimits,
  limitsPatternText,
  listenerLimitFields,
} from './base/limits.ts'
import { listenerObservationFields, observationPatternText } from './base/observation.ts'
import { listenerRouteFields, Route, routeDurationLimits, routePatternText } from './route.ts'
import { rulePatternText } from './rule.ts'
import { listenerTlsFields, tlsDurationLimits, tlsPatternText } from './base/tls.ts'
import {
  Address,
  AdminState,
  annotated,
  closed,
  Description,
  disabling,
  Duration,
  durationPattern,
  httpProtocols,
  managedFields,
  Name,
  NameOf,
  namePattern,
  oneLinePattern,
  OneOf,
  OptionalField,
  pathPattern,
  Port,
  printablePattern,
  statusPattern,
  streamProtocols,
  Switch,
} from './base/parts.ts'
import { forTraffic, proxiedTraffic } from './base/traffic.ts'
import { secretPatternText } from './base/secret.ts'
import { connectionPatternText } from './base/connection.ts'
import type { DurationLimits } from './base/feature.ts'
import { drainDeadlineFields, drainDeadlinePatternText } from './drain-deadline.ts'
import { documentSecretDateFields, secretDatePatternText } from './secret-dates.ts'
import { documentSiteFields, type SitePolicy } from './site.ts'
import { filterFields, ofFeatures } from './feature-fields.ts'
import { clientAddressFields } from './base/client-address.ts'
import { documentOperationalFields } from './operational-state.ts'
import { Member, Pool } from './pool.ts'

export { durationPattern, Member, Name, namePattern, Pool, Route }
export type { ExpandedMember, MemberIdentity } from './pool.ts'
export type { CircuitBreaker, HealthCheck, Maintenance, PassiveHealth } from './base/health.ts'

const interfacePattern = '^[!-.0-9;-~]*$'

/** What a pattern asks for, in words that complete “expected …”. Every pattern of the schema has a line here. */
export const patternText: Readonly<Record<string, Message>> = {
  [namePattern]: configMessages.objectName(),
  [durationPattern]: configMessages.duration(),
  [pathPattern]: configMessages.path(),
  [printablePattern]: configMessages.printable(),
  [oneLinePattern]: configMessages.description(),
  [statusPattern]: configMessages.statusCodes(),
  [interfacePattern]: configMessages.interfaceName(),
  ...healthPatternText,
  ...balancePatternText,
  ...layer4PatternText,
  ...routePatternText,
  ...rulePatternText,
  ...persistencePatternText,
  ...limitsPatternText,
  ...observationPatternText,
  ...tlsPatternText,
  ...bgpPatternText,
  ...connectionPatternText,
  ...dnsPatternText,
  ...alarmPatternText,
  ...secretPatternText,
  ...secretDatePatternText,
  ...drainDeadlinePatternText,
  ...ofFeatures('patternText'),
}

/** 24 days: slightly less than the longest Node.js timer (2³¹ − 1 ms). */
export const maxDurationMs = 24 * 24 * 3600_000
/** Bounds of the duration fields, by field name. */
export const durationLimits: Readonly<Record<string, DurationLimits>> = {
  ...ofFeatures('durationLimits'),
  preemptDelay: { minimumMs: 1000, maximumMs: 24 * 3600_000 },
  conflictTimeout: { minimumMs: 300, maximumMs: 600_000 },
  pauseTolerance: { minimumMs: 0, maximumMs: 30_000 },
  connectTimeout: { minimumMs: 1, maximumMs: 600_000 },
  retryDelay: { minimumMs: 100, maximumMs: 10_000 },
  serverIdleTimeout: { minimumMs: 1, maximumMs: maxDurationMs },
  keepAlive: { minimumMs: 1, maximumMs: maxDurationMs },
  requestHeadTimeout: { minimumMs: 1, maximumMs: 600_000 },
  clientKeepAlive: { minimumMs: 1, maximumMs: maxDurationMs },
  clientIdleTimeout: { minimumMs: 1, maximumMs: maxDurationMs },
  tunnelTimeout: { minimumMs: 1, maximumMs: maxDurationMs },
  heartbeatInterval: { minimumMs: 10_000, maximumMs: 24 * 3600_000 },
  ...healthDurationLimits,
  ...layer4DurationLimits,
  ...tcpKeepaliveDurationLimits,
  ...routeDurationLimits,
  ...persistenceDurationLimits,
  ...limitsDurationLimits,
  ...tlsDurationLimits,
  ...bgpDurationLimits,
  ...discoveryDurationLimits,
  ...dnsDurationLimits,
}

/** Limits of a whole document, beside those of its lists. */
export const documentLimits = {
  /** With those of sites. */
  pools: 10_000,
  /** Members of all pools together. */
  members: 50_000,
  /** VIPs and addresses of all listeners together. Each takes a socket on every worker. */
  listenerPlaces: 4096,
  /** Routes of all listeners together. */
  routes: 20_000,
  /** Canonical JSON, bytes. It must fit into a log entry and a snapshot record of 16 MiB. */
  bytes: 12 * 1024 * 1024,
  /** YAML text, bytes of UTF-8. */
  yamlBytes: 12 * 1024 * 1024,
} as const

// Two fields of features stand among those of the core, where users' exported files have them.
const { acme, ...featureSections } = ofFeatures('document')
const { responsesPerSecond, ...featureListenerFields } = ofFeatures('listener')

/** On a listener, filters apply to HTTP only, unless the feature declares the field for listeners too. */
const httpFilterFields = Object.fromEntries(
  Object.entries(filterFields).map(([name, schema]) => [name, annotated(schema, { appliesTo: httpProtocols })]),
) as typeof filterFields

export const Vip = Type.Object(
  {
    name: Name,
    description: Description,
    address: Address,
    prefixLength: Type.Optional(
      Type.Integer({
        minimum: 8,
        maximum: 128,
        description: 'Prefix length with which the address is added. Default: 32 for IPv4, 128 for IPv6.',
      }),
    ),
    mode: OneOf(['active-passive', 'active-active'], {
      default: 'active-passive',
      description:
        'active-passive: one node holds the VIP at a time. active-active: every healthy node serves it, and routers distribute the clients; requires `bgp`. Such a VIP is added to the loopback interface and gets no ARP replies: Haechi sets `net.ipv4.conf.all.arp_ignore` to 1 and `arp_announce` to 2.',
    }),
    interface: Type.String({
      default: '',
      pattern: interfacePattern,
      maxLength: 15,
      description: 'Network interface that gets the address. Empty: the interface whose subnet contains it.',
    }),
    ...vipGroupFields,
    ...vipFields,
    ...managedFields,
  },
  { ...closed, description: 'A virtual IP address of the cluster.' },
)
export type Vip = Static<typeof Vip>

const Server = Type.Object(
  {
    address: Type.String({
      minLength: 1,
      maxLength: 253,
      format: 'ip-address-or-name',
      description:
        'IP address of the server, or the DNS name or Unix socket of a member. A DNS name covers all its addresses, also in pools that list them directly. SRV names are refused. All spellings of an IPv6 address are one server.',
    }),
    state: AdminState(['drain', 'disabled'], {
      description:
        'State of all members with this address, including discovered ones, unless their own is stricter. It also applies to members that appear later, and to pools that a controller manages.',
    }),
    ...drainDeadlineFields,
  },
  { ...closed, description: 'The state of one machine in all pools.' },
)

export const Listener = Type.Object(
  {
    name: Name,
    description: Description,
    enabled: Switch(
      true,
      'false: the port is closed, and no other listener can use it. The listener is still validated and keeps its certificates and pools, which are still checked. If an administrator-only setting depends on it, only an administrator can switch it.',
      disabling,
    ),
    vip: Type.Optional(
      Type.String({
        maxLength: 63,
        description: 'Name of the VIP to listen on. Alternatives: `address`, or the lists `vips` and `addresses`.',
      }),
    ),
    address: Type.Optional(
      Type.String({
        maxLength: 45,
        format: 'ip-address',
        description:
          'Address on which every node listens. `0.0.0.0` or `::` can share a proxied TCP port with listeners on specific addresses, and gets the other connections. Instead of `vip`.',
      }),
    ),
    vips: Type.Optional(
      Type.Array(NameOf('Name of a VIP.'), {
        maxItems: 64,
        description:
          'Instead of `vip`: several VIPs, such as one for IPv4 and one for IPv6. They share the listener’s limits, cache, log and counters. Not with `forward: nat` or `direct`.',
      }),
    ),
    addresses: Type.Optional(
      Type.Array(Address, {
        maxItems: 64,
        description:
          'Instead of `address`: several addresses on which every node listens. It can be combined with `vips`.',
      }),
    ),
    port: Port('Port to listen on.'),
    protocol: OneOf(['http', 'https', 'tcp', 'tls-passthrough', 'udp', 'dns'], {
      default: 'http',
      description:
        'http: each request is routed separately. https: http with TLS termination. tcp: connections are forwarded unchanged (`tls` adds TLS termination). tls-passthrough: TLS connections are routed by server name (SNI) without decryption. udp: datagrams are forwarded, with one session per client address and port. dns: an authoritative DNS server for the zones of `gslb`, on UDP and TCP.',
    }),
    routes: Type.Array(Route, {
      maxItems: 10_000,
      default: [],
      description:
        'http, https: evaluated in order; the first match is used, otherwise `pool`. tls-passthrough: matched by `hosts`, `match.alpn` and `match.notTls`. tcp: matched by source, destination port and, with `tls`, `hosts`. A tcp route has `pool` or `pools`, and may set `timeouts.tunnel`, `priority` and `rateLimit`. A tls-passthrough route has `pool`, and may also set `timeouts.serverIdle`.',
    }),
    pool: Type.Optional(
      Type.String({
        maxLength: 63,
        description:
          'Default pool, for traffic that matches no route. Without it, such a request gets 404. A tcp connection is reset.',
      }),
    ),
    requestHeadTimeout: Duration(
      '15s',
      'http: timeout for receiving the request line and all headers. With `proxyProtocol: accept`, it also applies to the PROXY header. tcp: how long to wait for an RDP cookie or routing token.',
    ),
    clientKeepAlive: annotated(
      Duration('60s', 'http: keep-alive timeout, the maximum idle time between two requests on a client connection.'),
      { appliesTo: httpProtocols },
    ),
    clientIdleTimeout: annotated(
      Duration('60s', 'http: maximum inactivity of a client while its request body is expected.'),
      { appliesTo: httpProtocols },
    ),
    tunnelTimeout: annotated(
      Duration(
        '1h',
        'Idle timeout of a tunnel (tcp, Upgrade): maximum time without data in either direction. With `forward: nat` or `direct`, it is rounded up to whole seconds. With `direct`, only the client’s packets count.',
      ),
      { appliesTo: streamProtocols },
    ),
    maxConnections: forTraffic(
      [...proxiedTraffic, 'nat'],
      Type.Integer({
        minimum: 1,
        maximum: 1000000,
        default: 10000,
        description:
          'Maximum concurrent client connections (udp: sessions) per node; excess TCP connections wait for up to `connectionQueueTimeout`. With `forward: nat`, they are refused, and a burst can exceed it. dns: the longest idle TCP connection is closed instead.',
      }),
      { needsProxy: directMessages.noClientLimits() },
    ),
    connectionQueueTimeout: forTraffic(proxiedTraffic, connectionQueueTimeout, {
      needsProxy: rulesMessages.natQueue(),
    }),
    maxHeadBytes: annotated(
      Type.Integer({
        minimum: 1024,
        maximum: 65536,
        default: 65536,
        description: 'http: maximum size of the start line and headers of a message; a larger request gets 431.',
      }),
      { appliesTo: httpProtocols },
    ),
    maxHeaders: annotated(
      Type.Integer({
        minimum: 8,
        maximum: 1000,
        default: 100,
        description: 'http: maximum number of headers in a message; a request with more gets 431.',
      }),
      { appliesTo: httpProtocols },
    ),
    forwardedHeaders: annotated(
      OneOf(['replace', 'append'], {
        default: 'replace',
        description:
          'Handling of X-Forwarded-For. replace: overwrites the untrusted value from the client. append: adds to it, for use behind a trusted proxy. Forwarded, X-Real-IP, X-Forwarded-Host and X-Forwarded-Port reach members only with append.',
      }),
      { appliesTo: httpProtocols },
    ),
    ...listenerLayer4Fields,
    ...listenerTcpKeepaliveFields,
    ...listenerRouteFields,
    ...listenerHttpFields,
    ...listenerHttp2Fields,
    ...listenerHttp3Fields,
    responsesPerSecond,
    ...listenerLimitFields,
    ...clientAddressFields,
    ...httpFilterFields,
    ...featureListenerFields,
    ...listenerObservationFields,
    ...listenerTlsFields,
    ...alarmThresholdFields,
    ...managedFields,
  },
  { ...closed, description: 'A port that accepts client traffic, on one or more addresses.' },
)
export type Listener = Static<typeof Listener>

export const Failover = Type.Object(
  {
    preferredNode: Type.Optional(
      NameOf(
        'Name of the node that should hold the VIPs when it is available; it is the first to take over. Unless it is the node that failed, the others wait for it: with balanced timing, their election begins after 300 to 340 ms. Left out: no preferred node.',
      ),
    ),
    preempt: Type.Boolean({
      default: false,
      description:
        'Whether the VIPs fail back to the preferred node when it recovers. Otherwise they stay on the current node. A manual hand-over away from the preferred node suspends this until that node leads again or restarts, or `failover` changes.',
    }),
    preemptDelay: Duration(
      '30s',
      'How long the preferred node must be continuously reachable before the VIPs fail back to it. After a network fault, it waits ten times as long, within 30 seconds to 5 minutes, and 5 minutes if the fault recurs, but never less than this delay.',
    ),
    timing: OptionalField(
      OneOf(['fast', 'balanced', 'wan'], {
        description:
          'Failure detection profile. fast: nodes on one LAN. balanced: between fast and wan. wan: round-trip times of tens of milliseconds. They send a heartbeat every 20, 40 and 100 ms. fast applies only while a majority responds within 20 ms. Otherwise the leader uses balanced and reports itself degraded, so that it lasts long enough for you to revert the setting. Where UDP is blocked, heartbeats use the TCP connection. With every profile, a network between two machines counts as down after 0.5 s of silence. Left out: balanced.',
      }),
      { implied: 'balanced' },
    ),
    ...failoverGroupFields,
    ...failoverFields,
    ...failoverPairFields,
  },
  { ...closed, description: 'Preferred node for the VIPs, and failover timing. Left out: no preferred node.' },
)
export type Failover = Static<typeof Failover>

export const ConsoleSettings = Type.Object(
  {
    certificate: OptionalField(
      Type.String({
        maxLength: 63,
        description:
          'Name of a certificate with its key in the certificate store, served to clients that open the console or API by host name. Left out, or for access by IP address: a certificate from the cluster CA.',
      }),
      { refersTo: 'key-pair' },
    ),
  },
  { ...closed, description: 'Settings of the console and API.' },
)

export const ConfigurationDocument = Type.Object(
  {
    haechi: Type.Literal(1, { default: 1, description: 'Version of the document format.' }),
    vips: Type.Array(Vip, { maxItems: 2000, default: [], description: 'Virtual IP addresses of the cluster.' }),
    pools: Type.Array(Pool, { maxItems: documentLimits.pools, default: [], description: 'Groups of backend servers.' }),
    listeners: Type.Array(Listener, {
      maxItems: 4096,
      default: [],
      description: 'Addresses and ports that accept client traffic.',
    }),
    // Without a default: the hashes of revisions that were stored before this existed stay what they are.
    failover: Type.Optional(Failover),
    ...documentLimitFields,
    ...documentBgpFields,
    acme,
    ...documentAlarmFields,
    ...documentDiscoveryFields,
    ...documentDnsFields,
    ...featureSections,
    console: Type.Optional(ConsoleSettings),
    servers: OptionalField(
      Type.Array(Server, {
        maxItems: 4096,
        description: 'Servers that are drained or disabled in all pools. Left out: none.',
      }),
      { identifiedBy: ['address'] },
    ),
    ...documentSiteFields,
    ...documentSecretDateFields,
    ...documentOperationalFields,
  },
  { ...closed, $id: 'ConfigurationDocument', title: 'Haechi configuration document' },
)

/** Only the compiler knows this key. It keeps the three forms of a document apart (../revision/README.md). */
declare const form: unique symbol

/** A document in any form, for code that reads neither sites nor the listeners, pools and ACME orders that they add. */
export type AnyDocument = Static<typeof ConfigurationDocument>

/** The stored form: what its authors wrote. Its `listeners` and `pools` lack those of sites. */
export type ConfigurationDocument = AnyDocument & { readonly [form]?: 'stored' }

/** Has the listeners, routes, pools and ACME orders of sites. Of the sites themselves, only the policies remain. */
export type ExpandedDocument = Omit<AnyDocument, 'sites'> & {
  sites?: SitePolicy[]
  readonly [form]: 'expanded' | 'effective'
}

/** The part of an expanded document that acts on traffic. */
export type EffectiveDocument = ExpandedDocument & { readonly [form]: 'effective' }

/** `Pick` for a document, which keeps its form. */
export type Sections<Form extends ExpandedDocument, Key extends keyof Form> = Pick<Form, Key | typeof form>

/** A fault in a document. */
export interface Problem {
  /** JSON pointer of the field at fault, such as `/pools/0/members/1/port`. */
  readonly field: string
  readonly message: string
  readonly messageCoded?: Message
  /** 1-based position in the YAML text, when it came from text. */
  readonly line?: number
  readonly column?: number
}
