/**
 * Configuration schema for limits: access lists, rate limits, connections per client address, and a pool's queue. It
 * adds no defaults to every document, so that stored ones stay byte-identical.
 */
import Type, { type Static } from 'typebox'
import { directMessages } from '../../../../messages/en/direct.ts'
import { rulesMessages } from '../../../../messages/en/rules.ts'
import { poolConcurrencyFields } from './concurrency-limit.ts'
import { configMessages } from '../../../../messages/en/config.ts'
import type { Message } from '../../../../messages/message.ts'
import {
  closed,
  Description,
  Duration,
  managedFields,
  Name,
  OneOf,
  optionalDuration,
  OptionalField,
  PlainHeaderName,
  plainHeaderNamePattern,
  PositiveCount,
  prefixPattern,
  streamProtocols,
  TextLine,
} from './parts.ts'
import { forTraffic, proxiedTraffic } from './traffic.ts'
import { connectionRoutes, httpRoutes } from '../../values/route-kinds.ts'

export const limitsPatternText: Readonly<Record<string, Message>> = {
  [plainHeaderNamePattern]: configMessages.plainHeaderName(),
}

export const limitsDurationLimits = {
  per: { minimumMs: 100, maximumMs: 24 * 3600_000 },
  connectionQueueTimeout: { minimumMs: 100, maximumMs: 3600_000 },
} as const

/** The most access list prefixes and rate limits in one document. */
export const limitsOfLimits = {
  /** Prefixes of all access lists together. */
  prefixes: 200_000,
  /** Rate limits of listeners, routes and sites together. */
  rateLimits: 20_000,
} as const

export const AccessList = Type.Object(
  {
    name: Name,
    description: Description,
    prefixes: Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), {
      maxItems: 150_000,
      default: [],
      description:
        'Addresses and prefixes, IPv4 and IPv6, in any order: `192.0.2.7`, `10.0.0.0/8`, `2001:db8::/32`. A prefix with host bits, such as `10.1.2.3/8`, is refused as ambiguous.',
    }),
    ...managedFields,
  },
  { ...closed, description: 'A named list of client addresses, for `allow` and `deny` of listeners.' },
)
export type AccessList = Static<typeof AccessList>

export const RateLimit = Type.Object(
  {
    requests: PositiveCount('Number of requests (tcp: connections) allowed per key in each `per` period.'),
    per: Duration('1s', 'Period to which `requests` applies.'),
    burst: Type.Optional(
      PositiveCount(
        'Burst size: number of requests allowed at once after an idle period. Left out: as many as `requests`.',
      ),
    ),
    delayAfter: Type.Optional(
      PositiveCount(
        'HTTP only: how many requests of a burst pass at once. The rest of `burst` is delayed to keep the rate; a request that would wait more than 10 minutes gets 429. Left out: no request is delayed.',
      ),
    ),
    key: OneOf(['source', 'header', 'value'], {
      default: 'source',
      description:
        'Rate limit key. source: the client address (IPv6: its /64). header: the value of `header`; requests without that header are counted by client address. value: the variables in `value`.',
    }),
    header: Type.Optional(PlainHeaderName('With `key: header`: the name of the header field, such as `X-Api-Key`.')),
    value: Type.Optional(
      TextLine(
        1024,
        'With `key: value`: text with variables, such as `$client_ip $path`. If it is empty, the request is counted by client address.',
      ),
    ),
    scope: OptionalField(
      OneOf(['node', 'cluster'], {
        description:
          'node: each node counts by itself. cluster: the nodes exchange their counts, so that the limit applies to all of them together. Requests that they admit in excess become a debt of up to about eight bursts, which `Retry-After` includes. Lost counts are not sent again, and a restarted node begins with full allowances. Left out: node.',
      }),
      { implied: 'node' },
    ),
  },
  {
    ...closed,
    description:
      'Token bucket rate limit per key. Requests over the limit get 429 with Retry-After (tcp: the connection is closed). A rejected request takes no token from that limit. For HTTP, the route’s limit is checked first; otherwise the listener’s, on accept. Buckets survive changes unless the listener or route is renamed. Left out: no limit.',
  },
)
export type RateLimit = Static<typeof RateLimit>

const ConnectionRateLimit = Type.Object(
  {
    connections: PositiveCount('Number of new connections allowed in each `per` period.'),
    per: Duration('1s', 'Period to which `connections` applies.'),
    burst: Type.Optional(
      PositiveCount('Number of connections allowed at once after an idle period. Left out: as many as `connections`.'),
    ),
  },
  {
    ...closed,
    description:
      'Limits new connections per client address (IPv6: per /64) and node; excess connections are reset. Left out: no limit.',
  },
)

export const Queue = Type.Object(
  {
    maxLength: Type.Integer({
      minimum: 1,
      maximum: 100_000,
      default: 1000,
      description:
        'Maximum queued requests per worker. The persistent clients of each member with a limit count separately. Beyond it, the client with the most gets 503 `queue-full`.',
    }),
    timeout: Duration(
      '10s',
      'Maximum time in the queue; the request then gets 503 `queue-timeout`. It counts from arrival, and may fire 100 ms late.',
    ),
    priorityHeader: Type.Optional(
      PlainHeaderName(
        'Header whose value (`high`, `normal`, `low`) overrides the route’s `priority`. Clients can forge it, so use a header that a trusted proxy sets.',
      ),
    ),
  },
  {
    ...closed,
    description:
      'Queue for requests and TCP connections while all members, or a persistent client’s own, are at their `maxConnections` limit. UDP sessions do not queue. See docs/listeners/limits.md. Left out: a queue with these defaults.',
  },
)
export type Queue = Static<typeof Queue>

const listNames = (description: string) =>
  Type.Optional(Type.Array(Type.String({ maxLength: 63, minLength: 1 }), { maxItems: 32, description }))

export const connectionQueueTimeout = OptionalField(
  optionalDuration(
    'How long a TCP connection may wait at `maxConnections` before it is reset. Each worker queues up to 4,096, and client addresses take turns. Idle HTTP/1.1 and HTTP/2 connections are closed to make room. QUIC clients do not wait. The wait comes after the access lists, and before the PROXY header and TLS. A client that leaves is noticed only within its first 16 KiB. The queue stops growing when file descriptors are scarce. Left out: 1m.',
  ),
  { implied: '1m', appliesTo: streamProtocols },
)

export const listenerLimitFields = {
  allow: listNames(
    'Names of access lists: only addresses on one of these lists may connect. Left out or empty: all addresses may connect.',
  ),
  deny: listNames('Names of access lists: addresses on one of them may not connect, even if `allow` names them.'),
  maxConnectionsPerSource: forTraffic(
    [...proxiedTraffic, 'nat'],
    Type.Optional(
      PositiveCount(
        'Maximum concurrent connections per client address (IPv6: per /64) and node, with those that stay on another node after a pause or a hand-over; excess connections are closed. Left out: no limit, or 100 on a `dns` listener.',
      ),
    ),
    { needsProxy: directMessages.noClientLimits() },
  ),
  rateLimit: forTraffic(proxiedTraffic, OptionalField(RateLimit, { guard: 'request' }), {
    needsProxy: rulesMessages.natRateLimit(),
  }),
  connectionRateLimit: forTraffic(proxiedTraffic, OptionalField(ConnectionRateLimit, { appliesTo: streamProtocols }), {
    needsProxy: rulesMessages.natRateLimit(),
  }),
}
export const routeLimitFields = {
  rateLimit: OptionalField(RateLimit, { guard: 'request', appliesToRoutes: [...httpRoutes, ...connectionRoutes] }),
  priority: OptionalField(
    OneOf(['high', 'normal', 'low'], {
      description:
        'Priority in the pool’s queue and under its `concurrencyLimit`, which sheds the lowest priority first. Within a priority, clients take turns, and each client’s requests keep their order. Left out: normal.',
    }),
    { appliesToRoutes: ['pool', ...connectionRoutes] },
  ),
}
export const poolLimitFields = {
  maxConnections: forTraffic(
    proxiedTraffic,
    Type.Optional(
      PositiveCount(
        'Maximum concurrent requests (tcp: connections) to the whole pool, per node, with those that stay on another node after a pause or a hand-over. Excess requests wait in `queue`. Left out: no limit.',
      ),
    ),
    { needsProxy: rulesMessages.natConnectionCounts() },
  ),
  queue: forTraffic(proxiedTraffic, Type.Optional(Queue), {
    needsProxy: rulesMessages.natQueue(),
    carryOver: { with: 'maxConnections' },
  }),
  ...poolConcurrencyFields,
}
export const documentLimitFields = {
  accessLists: Type.Optional(
    Type.Array(AccessList, { maxItems: 10_000, description: 'Named lists of client addresses.' }),
  ),
}
