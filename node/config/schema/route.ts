/**
 * Configuration schema for routes: their match rules and actions. Optional fields have no default, so that older stored
 * documents stay the same.
 */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { HeaderEdits, statusPattern } from './base/headers.ts'
import { filterFields, ofFeatures } from './feature-fields.ts'
import { routeHttpFields } from './http.ts'
import { retryGrpcFields } from './http2.ts'
import { amended, Clear, filtersInheriting, inheriting } from './base/inheriting.ts'
import { routeLimitFields } from './base/limits.ts'
import { AccessLog } from './base/observation.ts'
import {
  annotated,
  closed,
  Description,
  disabling,
  httpProtocols,
  Name,
  NameOf,
  OneOf,
  optionalDuration,
  OptionalField,
  pathPattern,
  Percent,
  Port,
  routeHostPattern,
  Switch,
} from './base/parts.ts'
import { cidrPattern, cleanPathPattern, Match, Regex } from './route-match.ts'
import { CleanPath, locationPattern, oneHostPattern, Redirect, Respond } from './route-replies.ts'
import { listenerRuleFields, routeRuleFields, targetPattern } from './rule.ts'
import { connectionRoutes, contentRoutes, finalRoutes, httpRoutes } from '../values/route-kinds.ts'

export type { ValueRule } from './route-match.ts'
export type { Redirect }

const replacementPattern = '^[/$][!-"$->@-~]*$'
const hostTemplatePattern = `${oneHostPattern}|^[A-Za-z0-9._:-]*\\$[!-~]*$`

export const routePatternText: Readonly<Record<string, Message>> = {
  [routeHostPattern]: configMessages.routeHost(),
  [oneHostPattern]: configMessages.hostWithPort(),
  [hostTemplatePattern]: configMessages.hostWithPort(),
  [targetPattern]: configMessages.targetTemplate(),
  [locationPattern]: configMessages.locationTemplate(),
  [statusPattern]: configMessages.statusOrClass(),
  [cidrPattern]: configMessages.addressOrNetwork(),
  [cleanPathPattern]: configMessages.pathWithoutQuery(),
  [replacementPattern]: configMessages.replacementPath(),
}

/** 24 days, as everywhere. */
const maxDurationMs = 24 * 24 * 3600_000
export const routeDurationLimits = {
  request: { minimumMs: 1, maximumMs: maxDurationMs },
  serverIdle: { minimumMs: 1, maximumMs: maxDurationMs },
  tunnel: { minimumMs: 1, maximumMs: maxDurationMs },
} as const

const WeightedPool = Type.Object(
  {
    pool: NameOf('Name of a pool.'),
    weight: Type.Integer({
      minimum: 0,
      maximum: 1000,
      default: 1,
      description: 'Weight relative to the other pools; 0: no traffic.',
    }),
  },
  { ...closed, description: 'A pool and its weight.' },
)

const Mirror = Type.Object(
  {
    pool: NameOf('Name of the pool that receives mirrored requests. Its responses are discarded.'),
    percent: Percent({ minimum: 1, default: 100 }, 'Percentage of requests that are mirrored.'),
    maxBodyBytes: annotated(
      Type.Integer({
        minimum: 0,
        maximum: 65_536,
        default: 0,
        description:
          'Maximum body size of a mirrored request, in bytes. Chunk framing counts. 0: only requests without a body are mirrored.',
      }),
      { unit: 'bytes' },
    ),
  },
  {
    ...closed,
    description:
      'Mirrors a percentage of requests to another pool, without affecting the client. A copy has the same headers, and its response is discarded. See docs/listeners/routing.md.',
  },
)

const Rewrite = Type.Object(
  {
    prefix: OptionalField(
      CleanPath(
        'Replaces the matched prefix from `paths`. On a route that admits all clients, the new path is refused if another route restricts it on the same pool or static root. A guard on the whole new prefix is not enforced.',
      ),
      { overrides: ['regex', 'replacement', 'target'] },
    ),
    regex: OptionalField(
      Regex('The first match in the path (without the query string) is replaced by `replacement`.'),
      { overrides: ['prefix', 'replacement', 'target'] },
    ),
    replacement: OptionalField(
      Type.String({
        pattern: replacementPattern,
        maxLength: 1024,
        description:
          'Replacement for the match: `$1` to `$9` are capture groups, `$0` is the whole match, and `$$` is a dollar sign. Other variables work too.',
      }),
      { overrides: ['prefix', 'target'] },
    ),
    target: OptionalField(
      Type.String({
        pattern: targetPattern,
        maxLength: 2048,
        description:
          'The whole new path, with variables, such as `/user?id=$1`. With a `?`, it also replaces the query. With `regex`, it applies only to paths that match.',
      }),
      { overrides: ['prefix', 'regex', 'replacement'] },
    ),
    host: Type.Optional(
      Type.String({
        pattern: hostTemplatePattern,
        maxLength: 259,
        description: 'Host header sent to the member. It can have variables.',
      }),
    ),
    decodeSlashes: Switch(
      false,
      'true: `%2F` in the path becomes `/`. It needs path normalization. With `regex`, it applies only to paths that match.',
    ),
    last: Switch(
      false,
      'true: the route is selected again for the rewritten request, at most 10 times, and the request passes the guards of each route. false: the request stays on this route, and can skip the guards of the route for its new path. See docs/listeners/routing.md.',
    ),
  },
  {
    ...closed,
    description:
      'Rewrites the request before it is sent to the member. `prefix` and `regex` work on the normalized path and keep the query.',
  },
)

const Timeouts = Type.Object(
  {
    request: optionalDuration(
      'http: maximum time from the request headers to the end of the response, including retries. The client then gets 504 `route-timeout`, or is disconnected if the response has begun. Left out: no limit. Not for tunnels.',
    ),
    serverIdle: optionalDuration("Overrides the pool's `serverIdleTimeout`."),
    tunnel: optionalDuration("Overrides the listener's `tunnelTimeout`."),
  },
  { ...closed, description: 'Timeouts of this route.' },
)

const Retries = Type.Object(
  {
    attempts: Type.Integer({
      minimum: 0,
      maximum: 5,
      default: 1,
      description: "Number of other members to try after the first. Overrides the pool's `retries`.",
    }),
    after: Type.Array(OneOf(['connect-failure', 'reset', 'timeout']), {
      maxItems: 3,
      default: ['connect-failure', 'reset'],
      description:
        'connect-failure: the connection could not be established. reset: the member closed the connection before responding. timeout: the member did not respond in time. The last two apply only when a retry is safe: the method is idempotent, and the body is absent or buffered.',
    }),
    statuses: Type.Array(Type.Integer({ minimum: 500, maximum: 599 }), {
      maxItems: 16,
      default: [],
      description: 'Response status codes, such as 503, that trigger a retry on another member, if a retry is safe.',
    }),
    budgetPercent: Percent(
      { minimum: 0, default: 20 },
      'Retry budget: at most this percentage of the requests in the last 10 s is retried, plus 3 retries per second per worker. This keeps retries from overloading failing members.',
    ),
    maxBodyBytes: annotated(
      Type.Integer({
        minimum: 0,
        maximum: 65_536,
        default: 0,
        description:
          'Maximum request body size buffered for a retry, in bytes. Chunk framing counts. 0: requests with a body are not retried.',
      }),
      { unit: 'bytes' },
    ),
    ...retryGrpcFields,
  },
  {
    ...closed,
    description:
      'Retry policy: when a request is retried on another member. The idempotent methods are GET, HEAD, PUT, DELETE, OPTIONS and TRACE. If no other member is left, the client gets the last response.',
  },
)

export const Route = Type.Object(
  {
    name: Name,
    description: Description,
    enabled: Switch(
      true,
      'false: the route matches nothing, so later routes get its requests. It is still validated. If an administrator-only setting depends on it, only an administrator can switch it.',
      disabling,
    ),
    hosts: Type.Array(Type.String({ pattern: routeHostPattern, maxLength: 253 }), {
      maxItems: 256,
      default: [],
      description:
        'Host names (without port): exact, or `*.` and a suffix. Case is ignored. A wildcard matches one or more labels, but not the suffix alone. Empty: every host.',
    }),
    paths: annotated(
      Type.Array(Type.String({ pattern: pathPattern, maxLength: 2048 }), {
        maxItems: 256,
        default: [],
        description:
          'Path prefixes, by whole segments: `/api` matches `/api` and `/api/x`, not `/apix`. `/café` is stored as `/caf%C3%A9`; write a space as `%20`. Empty: every path.',
      }),
      { appliesToRoutes: httpRoutes },
    ),
    match: OptionalField(Match, { appliesToRoutes: [...httpRoutes, ...connectionRoutes] }),
    pool: OptionalField(
      NameOf(
        'Name of the pool where matching requests go. A route has exactly one of `pool`, `pools`, `redirect` and `respond`, unless it has `static`, `poolMap`, `rewrite.last` or `rules` that end every request.',
      ),
      { appliesToRoutes: ['pool', 'passthrough', ...connectionRoutes] },
    ),
    pools: OptionalField(
      Type.Array(WeightedPool, {
        maxItems: 16,
        description:
          'Splits requests between pools by weight, for canary or blue-green deployments. Each worker follows the weights exactly, and changing them is atomic and drops no connection. A client that the persistence of one of the pools knows stays there, unless that pool has weight 0; the weights apply to the other clients.',
      }),
      { appliesToRoutes: ['pool', 'tcp'] },
    ),
    poolMap: OptionalField(
      NameOf(
        'Name of a map whose value names the pool. Each value must be a literal pool name, or empty. If the value is empty, `pool` or `pools` is used; without them, the response is 404.',
      ),
      { appliesToRoutes: ['pool'] },
    ),
    split: OptionalField(
      OneOf(['request', 'source'], {
        description:
          'How clients without a session are split between `pools`. `request` (the default): per request. `source`: a client address stays with one pool as long as the weights do not change.',
      }),
      { appliesToRoutes: ['pool'] },
    ),
    passthrough: Switch(
      false,
      'https: true forwards TLS connections for `hosts` to `pool` without decryption, by server name (SNI). The route can have no other fields. Requests for these hosts on a terminated connection or over HTTP/3 get 421. The route is refused if it would bypass a listener setting such as `auth`, `waf`, `rateLimit` or `tls.clientAuth`; set guards on the other routes instead.',
      { appliesToRoutes: ['pool', 'passthrough'] },
    ),
    ...routeRuleFields,
    redirect: OptionalField(Redirect, { appliesToRoutes: ['redirect', 'rules'] }),
    respond: OptionalField(Respond, { appliesToRoutes: ['respond'] }),
    rewrite: OptionalField(Rewrite, { appliesToRoutes: [...contentRoutes, 'rewrite.last'] }),
    headers: OptionalField(HeaderEdits, { appliesToRoutes: finalRoutes }),
    mirror: OptionalField(Mirror, { appliesToRoutes: ['pool'] }),
    timeouts: OptionalField(Timeouts, { appliesToRoutes: ['pool', ...connectionRoutes] }),
    retries: OptionalField(Retries, { appliesToRoutes: ['pool'] }),
    ...routeLimitFields,
    ...routeHttpFields,
    ...filtersInheriting(filterFields, ['all', 'routes']),
    ...ofFeatures('route'),
    accessLog: annotated(
      inheriting(
        amended(AccessLog, {
          description: 'The access log of these requests. Fields that are left out have the values of the level above.',
        }),
      ),
      { appliesToRoutes: httpRoutes, level: 12 },
    ),
    clear: annotated(Clear, { appliesToRoutes: httpRoutes }),
  },
  { ...closed, description: 'A routing rule. The first matching route is used.' },
)
export type Route = Static<typeof Route> & {
  /** Only in the expanded document: its site names these addresses, and the listener has further ones. There it gives 404. */
  localAddresses?: readonly string[]
  /** Only in the expanded document: a canary has all new clients, and the pools with weight 0 keep their sessions. */
  keepsSessions?: true
}

/** The routing fields of a listener, other than its routes. */
export const listenerRouteFields = {
  normalizePath: OptionalField(
    OneOf(['match', 'forward', 'off'], {
      description:
        'http: normalization of ambiguous paths. `match` (the default): routes match the canonical path, and members receive the original. `forward`: members receive the normalized path. `off`: routes match the original path; use it only if members make no decisions by path. Some spellings get 400; see docs/listeners/routing.md.',
    }),
    { appliesTo: httpProtocols, implied: 'match' },
  ),
  redirectToHttps: OptionalField(
    Port(
      'http: redirects every request (308) to https on this port of the same host, usually 443, regardless of routes and pool. For exceptions, omit it and add a route with `redirect: {scheme: https}` after the routes for the exceptions.',
    ),
    { appliesTo: ['http'] },
  ),
  headers: OptionalField(HeaderEdits, { appliesTo: httpProtocols }),
  ...listenerRuleFields,
}
