/** Configuration schema for pools and their members. */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { webDefaultFields } from '../values/web-default-fields.ts'
import { alarmThresholdFields } from './alarm-thresholds.ts'
import { Balance, memberBalanceFields, poolBalanceFields } from './balance.ts'
import { HealthCheck, poolHealthFields } from './base/health.ts'
import { poolLimitFields } from './base/limits.ts'
import {
  annotated,
  AdminState,
  closed,
  Description,
  Duration,
  managedFields,
  Name,
  NameOf,
  OneOf,
  optionalDuration,
  OptionalField,
  Port,
  Weight,
} from './base/parts.ts'
import { allTraffic, forTraffic, httpTraffic, listenerTraffic, proxiedTraffic, streamTraffic } from './base/traffic.ts'
import { poolTlsFields } from './base/tls.ts'
import { poolDiscoveryFields } from './discovery.ts'
import { MemberAddress, memberDnsFields } from './dns.ts'
import { drainDeadlineFields } from './drain-deadline.ts'
import { ofFeatures } from './feature-fields.ts'
import { poolHttpFields } from './http.ts'
import { poolHttp2Fields } from './http2.ts'
import { poolLayer4Fields } from './layer4.ts'
import { memberPersistenceFields, poolPersistenceFields } from './persistence.ts'
import { poolTcpKeepaliveFields } from './tcp-keepalive.ts'

export const Member = Type.Object(
  {
    name: annotated(Name, { carryOver: 'identity' }),
    description: annotated(Description, { carryOver: 'identity' }),
    address: annotated(MemberAddress, { carryOver: 'identity' }),
    port: annotated(
      Type.Integer({
        minimum: 0,
        maximum: 65535,
        default: 0,
        description:
          'Port of the server. 0: the port that the client connected to; the health check then needs a port of its own. With `forward: nat`, 0 also needs `memberPort: same` on the listener.',
      }),
      { carryOver: 'identity' },
    ),
    weight: Weight('Relative share of the traffic; 0: none.'),
    state: annotated(
      AdminState(['enabled', 'drain', 'disabled'], {
        default: 'enabled',
        description:
          'drain: existing connections finish, and only sticky clients send more. disabled: no traffic and no health checks.',
      }),
      { carryOver: 'identity' },
    ),
    disableAt: annotated(drainDeadlineFields.disableAt, { carryOver: 'identity' }),
    ...memberBalanceFields,
    checkPort: Type.Optional(
      Port('Port that the health check probes on this member. Left out: `port` of the check, else of the member.'),
    ),
    ...memberDnsFields,
    ...memberPersistenceFields,
    trackMember: annotated(
      Type.Optional(
        NameOf('With `trackPool`: name of the member to follow in that pool. Left out: the one with the same address.'),
      ),
      { carryOver: 'never' },
    ),
  },
  { ...closed, description: 'One server of a pool.' },
)
export type Member = Static<typeof Member>
/** A member as the data plane gets it. `hostName`: a discovered member's DNS name, for TLS and health checks. */
export type ExpandedMember = Member & {
  readonly hostName?: string
  readonly identity?: MemberIdentity
  readonly persistenceName?: string
}
/** Mutual TLS that a discovery source sets for a member. It applies even if the pool has no `tls`. */
export interface MemberIdentity {
  /** All from one trust domain. Empty: no certificate is accepted. */
  readonly spiffeIds: readonly string[]
  readonly authority: string
  readonly certificate: string
  readonly serverName?: string
}

export const Pool = Type.Object(
  {
    name: forTraffic(allTraffic, Name, { carryOver: 'identity' }),
    description: forTraffic(allTraffic, Description, { carryOver: 'identity' }),
    balance: forTraffic(listenerTraffic, Balance, {
      needsProxy: rulesMessages.natBalance(),
      forwardedValues: ['hash'],
    }),
    members: forTraffic(
      allTraffic,
      Type.Array(Member, { maxItems: 4096, default: [], description: 'The backend servers.' }),
      { carryOver: 'identity' },
    ),
    ...poolDiscoveryFields,
    healthCheck: forTraffic(allTraffic, HealthCheck),
    connectTimeout: forTraffic(
      [...streamTraffic, 'xds'],
      Duration(
        '5s',
        'Timeout for connecting to a member. It excludes an overloaded worker’s last 16 delays of 250 ms or more, so such a worker detects a dead member later. Route, queue and client timeouts and gRPC deadlines count real time.',
      ),
      { needsProxy: rulesMessages.natConnectTimeout() },
    ),
    serverIdleTimeout: forTraffic(
      [...httpTraffic, 'tls-passthrough'],
      Duration(
        '60s',
        'Maximum inactivity of a member while a response is expected. http: the response to a request. tls-passthrough: the response to the client’s first message. tcp, udp: does not apply, because a response may not be expected. Like `connectTimeout`, it excludes the delays of an overloaded worker.',
      ),
    ),
    retries: forTraffic(
      proxiedTraffic,
      Type.Integer({
        minimum: 0,
        maximum: 10,
        default: 2,
        description:
          'Number of retries after a connection failure. Each goes to another member; see also `retryDelay`. A request is never retried once the response has started. A request without a body is resent once if the member was closing the pooled connection. udp: after ICMP port unreachable, the next datagram goes to another member; the rejected one is lost.',
      }),
      { needsProxy: rulesMessages.natRetries() },
    ),
    retryDelay: forTraffic(
      streamTraffic,
      optionalDuration(
        'When a connection fails and no other member is left to try, the remaining retries go to the same member, each after this delay. Does not apply to udp. See docs/listeners/routing.md. Left out: each member is tried once, but the delay is 1s while a backup or a later priority group is available and may not take the retry (see `retryOnBackup`).',
      ),
      { needsProxy: rulesMessages.natRetries(), carryOver: { with: 'retries' } },
    ),
    maxIdleConnections: forTraffic(
      httpTraffic,
      Type.Integer({
        minimum: 0,
        maximum: 10000,
        default: 128,
        description:
          'Maximum idle keep-alive connections per member and worker. Further ones are closed with a TCP reset, which members may log; so are all but the last eight that expire. All are closed when file descriptors are scarce.',
      }),
    ),
    keepAlive: forTraffic(httpTraffic, Duration('30s', 'How long an idle connection to a member is kept.')),
    ...poolHttp2Fields,
    ...poolHttpFields,
    ...poolHealthFields,
    ...poolBalanceFields,
    ...poolLayer4Fields,
    ...poolTcpKeepaliveFields,
    ...poolPersistenceFields,
    ...poolLimitFields,
    ...poolTlsFields,
    ...ofFeatures('pool'),
    clear: forTraffic(
      allTraffic,
      OptionalField(
        Type.Array(OneOf(['all', ...webDefaultFields]), {
          maxItems: 32,
          description:
            'A pool that a site names gets the defaults of a site’s `servers` wherever it has the default of this page. The fields in this list keep the default of this page instead; `all` names every field. See docs/listeners/site-entry.md. Left out: none.',
        }),
        { level: 12 },
      ),
    ),
    alarms: forTraffic(allTraffic, alarmThresholdFields.alarms),
    managedBy: forTraffic(allTraffic, managedFields.managedBy, { carryOver: 'identity' }),
  },
  { ...closed, description: 'A group of backend servers that provide the same service.' },
)
export type Pool = Static<typeof Pool>
