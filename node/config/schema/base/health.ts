/**
 * Configuration schema for when a member may get traffic: active and passive checks, slow start, draining, the circuit
 * breaker, and the response when no member is available.
 *
 * Fields added after the first release add no defaults to every document, so that stored ones stay byte-identical.
 */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import { configMessages } from '../../../../messages/en/config.ts'
import type { Message } from '../../../../messages/message.ts'
import {
  annotated,
  closed,
  Duration,
  headerNamePattern,
  headerValuePattern,
  linePattern,
  methodPattern,
  NameOf,
  OneOf,
  optionalDuration,
  OptionalField,
  pathPattern,
  Percent,
  Port,
  printablePattern,
  PrintableText,
  ShortHeaderValue,
  statusPattern,
  Switch,
  TextLine,
} from './parts.ts'
import { allTraffic, forTraffic, httpTraffic, proxiedTraffic } from './traffic.ts'
import { bytesPattern, protocolCheckFields, protocolCheckTypes } from './protocol-check.ts'
import { HeaderSecret, MaybeCredential } from './secret.ts'
import { ReplyHeaders } from './headers.ts'

/** A client can provoke 501 and 505, so they do not count as failures of the member. */
export const defaultFailures = '500,502-504'

export { linePattern }
const scriptPattern = '^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)?$'
export const bodyPattern = '^[\\t\\n\\r -~\\u00a0-\\ud7ff\\ue000-\\ufffd]*$'

export const healthPatternText: Readonly<Record<string, Message>> = {
  [methodPattern]: configMessages.method(),
  [headerNamePattern]: configMessages.headerName(),
  [headerValuePattern]: configMessages.headerValue(),
  [linePattern]: configMessages.printableAscii(),
  [bytesPattern]: configMessages.escapedBytes(),
  [scriptPattern]: configMessages.scriptName(),
  [bodyPattern]: configMessages.plainText(),
}

export const healthDurationLimits = {
  interval: { minimumMs: 10, maximumMs: 3600_000 },
  downInterval: { minimumMs: 10, maximumMs: 3600_000 },
  fastInterval: { minimumMs: 10, maximumMs: 3600_000 },
  timeout: { minimumMs: 1, maximumMs: 600_000 },
  maxLatency: { minimumMs: 1, maximumMs: 600_000 },
  window: { minimumMs: 1000, maximumMs: 3600_000 },
  ejectionTime: { minimumMs: 100, maximumMs: 24 * 3600_000 },
  maxEjectionTime: { minimumMs: 100, maximumMs: 24 * 3600_000 },
  slowStart: { minimumMs: 0, maximumMs: 3600_000 },
  drainTimeout: { minimumMs: 0, maximumMs: 24 * 3600_000 },
  openTime: { minimumMs: 100, maximumMs: 3600_000 },
} as const

const httpChecks = ['http', 'https']
const tlsChecks = ['https', 'tls', 'grpc', ...protocolCheckTypes]
/** The checks that open a TCP connection. */
export const connectingChecks: readonly string[] = ['http', 'tcp', ...tlsChecks]
const sendExpectChecks = ['tcp', 'tls', 'udp']

/** A header field of a probe. */
const ProbeHeader = Type.Object(
  {
    name: Type.String({ pattern: headerNamePattern, minLength: 1, maxLength: 128, description: 'Header name.' }),
    value: MaybeCredential(
      annotated(
        Type.String({ default: '', pattern: headerValuePattern, maxLength: 1024, description: 'Header value.' }),
        { literal: configMessages.useOwnValue() },
      ),
    ),
    secret: HeaderSecret('check-password', 'value'),
  },
  { ...closed, description: 'A header sent with health check requests.' },
)

export const HealthCheck = Type.Object(
  {
    type: OneOf(
      [
        'http',
        'https',
        'tcp',
        'tls',
        'udp',
        'script',
        'none',
        'postgresql',
        'mysql',
        'redis',
        'smtp',
        'ldap',
        'grpc',
        'radius',
      ],
      {
        default: 'tcp',
        description:
          'Type of health check. tcp only opens a connection, with a handshake if the pool’s `tls` verifies its members; in a pool that serves only UDP, it sends a datagram if that fails. With none, members are always considered up. Fields that the type does not use are refused. The types are listed in docs/pools/health.md.',
      },
    ),
    path: annotated(
      Type.String({
        default: '/',
        pattern: pathPattern,
        maxLength: 2048,
        description: 'http, https: request target of the probe.',
      }),
      { appliesTo: httpChecks },
    ),
    host: annotated(
      Type.String({
        default: '',
        pattern: printablePattern,
        maxLength: 255,
        description: 'http, https, grpc: Host header of the probe. Empty: the address and port of the member.',
      }),
      { appliesTo: [...httpChecks, 'grpc'] },
    ),
    expectStatus: annotated(
      Type.String({
        default: '200-399',
        pattern: statusPattern,
        maxLength: 128,
        description: 'http, https: status codes that count as healthy. 421 counts only if it is listed by itself.',
      }),
      { appliesTo: httpChecks },
    ),
    interval: Duration(
      '2s',
      'Interval between health checks of a member, with 10% jitter in either direction. After an http or https check has passed, it counts from the end of that check.',
    ),
    timeout: Duration('2s', 'Timeout of one health check; a check that exceeds it fails.'),
    rise: Type.Integer({
      minimum: 1,
      maximum: 100,
      default: 2,
      description: 'Number of consecutive successful checks that mark a member up.',
    }),
    fall: Type.Integer({
      minimum: 1,
      maximum: 100,
      default: 3,
      description: 'Number of consecutive failed checks that mark a member down.',
    }),
    method: OptionalField(
      Type.String({
        pattern: methodPattern,
        maxLength: 20,
        description: 'http, https: method of the probe. Left out: GET.',
      }),
      { appliesTo: httpChecks, implied: 'GET' },
    ),
    headers: OptionalField(
      Type.Array(ProbeHeader, {
        maxItems: 32,
        description:
          'http, https, grpc: additional request headers. Haechi sets Host, Connection and the framing headers.',
      }),
      { appliesTo: [...httpChecks, 'grpc'] },
    ),
    expectBody: OptionalField(
      TextLine(256, 'http, https: text that the first 16 KiB of the response body must contain.'),
      { appliesTo: httpChecks },
    ),
    expectBodyPattern: OptionalField(
      TextLine(
        512,
        'http, https: regular expression for the first 16 KiB of the response body, instead of `expectBody`. Matches anywhere unless anchored with `^` and `$`; syntax in docs/reference/variables.md.',
      ),
      { appliesTo: httpChecks },
    ),
    maxLatency: optionalDuration(
      'Maximum response (or connect) time. A slower check fails even if the response is valid. Keep it and `timeout` well above 30ms, which each pause of a busy node can add. Left out: only `timeout` counts.',
    ),
    verify: OptionalField(
      Type.Boolean({
        description:
          'https, tls, and other checks that use TLS: whether to verify the member’s certificate. It must be valid for `sni` (without a fixed name, also for the member’s own DNS name or address) and be issued by the pool’s `tls.authority` (otherwise by a CA in the system trust store). With the pool’s `tls.spiffeIds`, the SPIFFE id replaces the name, and is always verified on the traffic port. Left out: the pool’s `tls.verify` on the traffic port (see `tls.applyToChecks`), otherwise false.',
      }),
      { appliesTo: tlsChecks },
    ),
    sni: OptionalField(
      PrintableText(
        253,
        'https, tls, and other checks that use TLS: server name in the handshake. Left out: `tls.serverName` of the pool; otherwise the name in `host`, or for a bare handshake the Host of the pool’s requests; otherwise the member’s DNS name, if it has one.',
      ),
      { appliesTo: tlsChecks },
    ),
    send: OptionalField(
      Type.String({
        pattern: bytesPattern,
        maxLength: 1024,
        description:
          'tcp, tls, udp: data to send after connecting, with the escapes \\r, \\n, \\t, \\0, \\\\ and \\xHH. Without it, udp sends an empty datagram.',
      }),
      { appliesTo: sendExpectChecks },
    ),
    expect: OptionalField(
      Type.String({
        pattern: bytesPattern,
        maxLength: 1024,
        description:
          'tcp, tls, udp: expected start of the response, in the syntax of `send`. Without it, a udp check passes unless the host reports the port unreachable within `timeout` or one second.',
      }),
      { appliesTo: sendExpectChecks },
    ),
    script: OptionalField(
      Type.String({
        pattern: scriptPattern,
        maxLength: 63,
        description:
          'script: name of a program in the checks directory (`checks` in the data directory, or `--checks`). It gets address and port as arguments; exit code 0 is healthy. At most 8 run at once, without a shell and in a clean environment. Waiting for a turn does not count towards `timeout`. Its process group is killed when it exits or times out.',
      }),
      { appliesTo: ['script'] },
    ),
    address: Type.Optional(
      Type.String({
        minLength: 2,
        maxLength: 45,
        format: 'ip-address',
        description: 'Address that is probed. Left out: the address of the member.',
      }),
    ),
    port: Type.Optional(
      Port('Port that is probed, unless the member has a `checkPort`. Left out: the port of the member.'),
    ),
    downInterval: optionalDuration('Time between two probes of a member that is down. Left out: `interval`.'),
    fastInterval: optionalDuration(
      'Pause before the next probe while a member is about to go down or come up. Left out: the normal interval applies.',
    ),
    connectTimeout: annotated(
      optionalDuration(
        'The part of `timeout` within which the TCP connection must be established. Not for udp, radius and script checks. Left out: `timeout`.',
      ),
      { appliesTo: connectingChecks },
    ),
    protocol: OptionalField(
      OneOf(['http1', 'http2', 'auto'], {
        description:
          'http, https: the HTTP version of the probe. auto (https only): the member chooses by ALPN. Left out: `protocol` of the pool if the probe goes to the traffic port, else http1.',
      }),
      { appliesTo: httpChecks },
    ),
    service: OptionalField(
      TextLine(256, 'grpc: the service whose health is requested. Left out: the server as a whole.'),
      { appliesTo: ['grpc'] },
    ),
    ...protocolCheckFields,
  },
  {
    ...closed,
    default: {},
    description:
      'Active health check of every member of the pool. Intervals vary by 10%. A node runs 64 probes at once, or up to 256 plain HTTP and TCP probes, and pools take turns. Up to 8,192 more may wait for slow members, or an eighth of the file descriptor limit if that is less.',
  },
)
export type HealthCheck = Static<typeof HealthCheck>

export const PassiveHealth = Type.Object(
  {
    failures: Type.Integer({
      minimum: 1,
      maximum: 1000,
      default: 5,
      description:
        'Number of consecutive failures, across all workers of a node, that eject a member. Failures are connection errors, timeouts, invalid responses and the codes in `statuses`. With a route’s `retries`, each attempt counts. A timeout does not count after the client has closed, or within a response without Content-Length.',
    }),
    minimumClients: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 8,
        description:
          'For `failures`: the number of client addresses (IPv6: /64 networks) that they must come from, so that one client cannot eject a member. Above 1, a member is ejected only if it goes on failing while the others succeed, and returns early if all others fail. Left out: 3 in a pool with `persistence`, otherwise 1.',
      }),
    ),
    statuses: Type.String({
      default: defaultFailures,
      pattern: statusPattern,
      maxLength: 128,
      description: 'http: response status codes that count as failures.',
    }),
    errorRate: OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: 100,
        description:
          'Also ejects a member when at least this percentage of its requests in a `window` failed. Left out: only consecutive failures count.',
      }),
      { unit: 'percent' },
    ),
    window: Duration('10s', 'For `errorRate`: the time over which requests are counted.'),
    minimumRequests: Type.Integer({
      minimum: 1,
      maximum: 100000,
      default: 20,
      description: 'For `errorRate`: minimum number of requests in the window before the rate is evaluated.',
    }),
    ejectionTime: Duration(
      '30s',
      'Base ejection time. Each repeated ejection lasts longer by this amount. Each such period spent healthy shortens the next ejection by one step.',
    ),
    maxEjectionTime: Duration('5m', 'Maximum ejection time.'),
    maxEjected: Percent(
      { minimum: 1, default: 50 },
      'Maximum percentage of the pool’s members ejected at the same time. With two or more members, at least one can be ejected. The last serving member is never ejected. If active checks take other members down, ejected ones return early.',
    ),
  },
  {
    ...closed,
    description:
      'Passive health checks: members that fail live traffic are ejected temporarily. A passed active check ends an ejection only if refused connections caused it. A change of health clears a member’s failures. Clients that leave or stall, and shortages on the node, do not count. Left out: only the active check counts.',
  },
)
export type PassiveHealth = Static<typeof PassiveHealth>

export const CircuitBreaker = Type.Object(
  {
    failures: Type.Integer({
      minimum: 1,
      maximum: 100000,
      default: 20,
      description:
        'Number of consecutive failures across the pool that open the circuit: connection errors, timeouts, invalid responses, and 5xx or the `statuses` of `passiveHealth`.',
    }),
    openTime: Duration(
      '10s',
      'How long the circuit stays open. Requests get 503 immediately until trial requests start.',
    ),
    trials: Type.Integer({
      minimum: 1,
      maximum: 1000,
      default: 3,
      description:
        'Number of trial requests after `openTime` (half-open state). The circuit closes if all succeed, and opens again if one fails.',
    }),
  },
  {
    ...closed,
    description:
      'Circuit breaker: temporarily stops sending requests to a pool that keeps failing. Left out: no circuit breaker.',
  },
)
export type CircuitBreaker = Static<typeof CircuitBreaker>

export const Maintenance = Type.Object(
  {
    enabled: Type.Boolean({
      default: false,
      description:
        'true: every request gets the maintenance response. false: it is sent only when no member is available, the circuit is open or queueing fails. `X-Haechi-Error` still names the cause.',
    }),
    status: Type.Integer({ minimum: 200, maximum: 599, default: 503, description: 'Status code of the response.' }),
    contentType: ShortHeaderValue('text/html; charset=utf-8', 'Content-Type of the response.'),
    headers: ReplyHeaders,
    body: Type.String({
      default: '',
      pattern: bodyPattern,
      maxLength: 16384,
      description: 'Response body, at most 16 KiB in UTF-8.',
    }),
    retryAfter: annotated(
      Type.Integer({ minimum: 0, maximum: 86400, default: 0, description: 'Seconds in Retry-After; 0: none.' }),
      { unit: 'seconds' },
    ),
  },
  {
    ...closed,
    description:
      'Maintenance response, sent instead of the default 503. While it is enabled, a tcp listener refuses connections.',
  },
)
export type Maintenance = Static<typeof Maintenance>

const AgentCheck = Type.Object(
  {
    port: Port('TCP port of the agent.'),
    address: HealthCheck.properties.address,
    interval: Duration('2s', 'Interval between requests to the agent, and their timeout.'),
    send: Type.Optional(
      Type.String({
        pattern: bytesPattern,
        maxLength: 1024,
        description: 'Data to send after connecting, with the escapes of a health check’s `send`.',
      }),
    ),
  },
  {
    ...closed,
    description:
      'Asks an agent on each member for its state and weight, in the protocol of HAProxy’s `agent-check`. An agent that does not respond changes nothing. Cannot be combined with `dynamicWeights` or kernel forwarding.',
  },
)

/** The fields of a pool beside its active check. */
export const poolHealthFields = {
  passiveHealth: forTraffic(proxiedTraffic, Type.Optional(PassiveHealth), {
    needsProxy: rulesMessages.natPassiveHealth(),
  }),
  panicThreshold: forTraffic(
    allTraffic,
    OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 100,
        description:
          'When the percentage of enabled members that are healthy falls below this value, traffic goes to all enabled members. This keeps a faulty check from taking the service down and protects the remaining members from overload. Left out or 0: never.',
      }),
      { unit: 'percent', implied: 0 },
    ),
  ),
  serveWhenSlow: forTraffic(
    allTraffic,
    Switch(
      false,
      'While no member passes its health check, members that accept the check’s connection but respond too late stay up. Does not apply to udp, radius and script checks. Cannot be combined with a check of a `role`. They keep their persistent clients, count as up for tracking pools, and go down when any member passes, even a backup. Requests to one that hangs wait for `serverIdleTimeout`. Members that are slow for all nodes move no VIP. The API shows them with `slow: true`.',
    ),
  ),
  slowStart: forTraffic(
    proxiedTraffic,
    optionalDuration(
      'Time over which a member’s weight ramps up from one eighth to its full value after it comes up. After a node starts, members whose first result is up skip it. Refused with first-available and single-active. Left out: the full weight applies immediately.',
    ),
    { needsProxy: rulesMessages.natSlowStart() },
  ),
  drainTimeout: forTraffic(
    proxiedTraffic,
    optionalDuration(
      'How long a draining member keeps its existing connections before they are closed. Requests that still await a response then get 503 `member-drained`, and partial responses and tunnels are aborted. Also applies to disabled and removed members, except that a single-active pool closes the connections of a removed member at once. Pooled connections are closed at once. Left out or 0s: no limit.',
    ),
    { needsProxy: rulesMessages.natDrainTimeout() },
  ),
  closeOnDown: forTraffic(
    [...proxiedTraffic, 'direct'],
    Switch(
      false,
      'Whether the open connections of a member are closed when its health check marks it down. Unless it is set to false, those of a demoted or replaced database primary are closed anyway. Ejected and draining members keep theirs. Its UDP sessions always end. Cannot be combined with `panicThreshold` or `forward: nat`.',
    ),
    { needsProxy: rulesMessages.natCloseOnDown(), carryOver: { with: 'panicThreshold' } },
  ),
  circuitBreaker: forTraffic(proxiedTraffic, Type.Optional(CircuitBreaker), {
    needsProxy: rulesMessages.natPassiveHealth(),
  }),
  maintenance: forTraffic(
    [...proxiedTraffic, 'xds'],
    OptionalField(Maintenance, { operational: ({ enabled }) => (enabled ? 'maintenance' : undefined) }),
    { needsProxy: rulesMessages.natMaintenance(), carryOver: 'never' },
  ),
  unavailableOnConnectFailure: forTraffic(
    httpTraffic,
    Switch(
      false,
      'http: true sends 503 or the `maintenance` page, instead of 502 or 504, when connecting to the members fails. A failed TLS handshake counts too.',
    ),
    { needsProxy: rulesMessages.natMaintenance() },
  ),
  additionalChecks: forTraffic(
    allTraffic,
    Type.Optional(
      Type.Array(
        Type.Object(HealthCheck.properties, {
          ...closed,
          description: 'A further health check. It ignores the `checkPort` of members.',
        }),
        {
          maxItems: 7,
          description:
            'Health checks that run beside `healthCheck`, each with its own interval and thresholds. When one is added, members keep their health until it has a result. The console’s test of a member does not run them.',
        },
      ),
    ),
    { carryOver: { with: 'healthCheck' } },
  ),
  minimumChecks: forTraffic(
    allTraffic,
    Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 8,
        description: 'How many of `healthCheck` and `additionalChecks` a member must pass. Left out: all.',
      }),
    ),
    { carryOver: { with: 'healthCheck' } },
  ),
  trackPool: forTraffic(
    allTraffic,
    OptionalField(
      NameOf(
        'Name of a pool whose health this one follows: a member is up only while the member with its address is up there. The pool’s own checks apply too, unless `healthCheck.type` is `none`. If several members have the address, the port decides. A member drains with the tracked one, is down if that is disabled or missing, and gets no traffic until that is checked. Ejection is not followed. The tracked pool cannot have a `trackPool` itself.',
      ),
      { refersTo: 'pool' },
    ),
    { carryOver: 'never' },
  ),
  agentCheck: forTraffic(proxiedTraffic, Type.Optional(AgentCheck), {
    needsProxy: rulesMessages.natAgentCheck(),
    carryOver: 'never',
  }),
}
