/**
 * Configuration schema for routes: their match rules and actions. Optional fields have no default, so that older stored
 * documents stay the same.
 */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { FieldName, HeaderEdits, statusPattern } from './base/headers.ts'
import { bodyPattern, linePattern } from './base/health.ts'
import { filterFields, ofFeatures } from './feature-fields.ts'
import { routeHttpFields } from './http.ts'
import { retryGrpcFields } from './http2.ts'
import { routeLimitFields } from './base/limits.ts'
import {
  annotated,
  closed,
  Description,
  httpProtocols,
  methodPattern,
  Name,
  NameOf,
  OneOf,
  optionalDuration,
  OptionalField,
  pathPattern,
  printablePattern,
  Percent,
  Port,
  routeHostPattern,
  ShortHeaderValue,
  Switch,
  TextLine,
} from './base/parts.ts'
import { headerPurposes, HeaderSecret, MaybeCredential } from './base/secret.ts'

const oneHostPattern = '^[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?(:[1-9][0-9]{0,4})?$'
const cidrPattern = '^[0-9A-Fa-f:.]{2,45}(/[0-9]{1,3})?$'
export const cleanPathPattern = '^/[!-"$->@-~]*$'
const replacementPattern = '^[/$][!-"$->@-~]*$'
const hostTemplatePattern = `${oneHostPattern}|^[A-Za-z0-9._:-]*\\$[!-~]*$`
const targetPattern = '^[/$][!-"$-~]*$'
const locationPattern = '^([/$?]|[a-z][a-z0-9+.-]*://)[!-~]*$'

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

const Regex = (description: string) =>
  Type.String({
    pattern: linePattern,
    minLength: 1,
    maxLength: 512,
    description: `${description} Matches anywhere unless anchored with \`^\` and \`$\`; syntax in docs/reference/variables.md.`,
  })
/** The new path or prefix of a redirect or rewrite. */
const CleanPath = (description: string) => Type.String({ pattern: cleanPathPattern, maxLength: 2048, description })

const valueRules = {
  equals: Type.Optional(
    MaybeCredential(
      Type.String({
        pattern: linePattern,
        maxLength: 1024,
        description:
          'Exact value to match. Set at most one of `equals`, `prefix` and `regex`; with none, only presence is tested.',
      }),
    ),
  ),
  prefix: Type.Optional(MaybeCredential(TextLine(1024, 'Prefix that the value must start with.'))),
  regex: Type.Optional(MaybeCredential(Regex('Regular expression for the value.'))),
  not: Type.Boolean({ default: false, description: 'true: negates the condition.' }),
}
const namedValueRules = { ...valueRules, secret: HeaderSecret(headerPurposes.matched, 'equals') }
const HeaderRule = Type.Object(
  { name: FieldName('Name of the header field.'), ...namedValueRules },
  { ...closed, description: 'A condition on a header. If the header occurs several times, one match is enough.' },
)
const CookieRule = Type.Object(
  { name: FieldName('Name of the cookie, case-sensitive.'), ...namedValueRules },
  { ...closed, description: 'A condition on a cookie.' },
)
const QueryRule = Type.Object(
  {
    name: TextLine(128, 'Name of the query parameter, decoded. It is case-sensitive, and `+` is a space.'),
    ...namedValueRules,
  },
  { ...closed, description: 'A condition on a query parameter, after percent-decoding.' },
)
export type ValueRule = Static<typeof QueryRule>
const TemplateRule = Type.Object(
  { value: TextLine(1024, 'Text with variables, such as `${map.tenants}`.'), ...valueRules },
  { ...closed, description: 'A condition on variables. An empty value counts as absent.' },
)

const PoolHealthRule = Type.Object(
  {
    pool: annotated(NameOf('Name of the pool whose members are counted.'), { refersTo: 'pool' }),
    member: Type.Optional(NameOf('Counts only this member. Left out: all members.')),
    minimumUp: Type.Integer({
      minimum: 1,
      maximum: 4096,
      default: 1,
      description:
        'The condition holds while at least this many members are up. Backup members count; draining and ejected ones do not.',
    }),
    not: Type.Boolean({ default: false, description: 'true: the condition holds while fewer members are up.' }),
  },
  { ...closed, description: 'A condition on the health of a pool, as this node sees it.' },
)

const Match = Type.Object(
  {
    hostRegex: Type.Optional(
      Regex('Case-insensitive regular expression for the host, instead of or in addition to `hosts`.'),
    ),
    pathsExact: Type.Array(Type.String({ pattern: cleanPathPattern, maxLength: 2048 }), {
      maxItems: 256,
      default: [],
      description: 'Exact paths, instead of or in addition to the prefixes in `paths`.',
    }),
    pathRegex: Type.Optional(
      Regex('Regular expression for the path (without the query string), instead of or in addition to `paths`.'),
    ),
    ignoreCase: Switch(
      false,
      'true: `paths`, `pathsExact`, `pathRegex` and `rewrite.regex` ignore letter case, as members such as IIS and Express do.',
      { level: 6 },
    ),
    methods: Type.Array(Type.String({ pattern: methodPattern, maxLength: 20 }), {
      maxItems: 16,
      default: [],
      description: 'Methods, such as `GET`. Empty: every method.',
    }),
    headers: Type.Array(HeaderRule, { maxItems: 16, default: [], description: 'Header conditions; all must match.' }),
    cookies: Type.Array(CookieRule, { maxItems: 16, default: [], description: 'Cookie conditions; all must match.' }),
    query: Type.Array(QueryRule, {
      maxItems: 16,
      default: [],
      description: 'Query parameter conditions; all must match.',
    }),
    sources: Type.Array(Type.String({ pattern: cidrPattern, maxLength: 49 }), {
      maxItems: 256,
      default: [],
      description: 'Client addresses or networks (CIDR) to match. Empty: every client.',
    }),
    ports: OptionalField(
      Type.Array(Type.Integer({ minimum: 1, maximum: 65535 }), {
        maxItems: 256,
        description: 'Destination ports, for a listener with a port range or the PROXY protocol. Left out: every port.',
      }),
      { level: 6 },
    ),
    values: OptionalField(
      Type.Array(TemplateRule, { maxItems: 16, description: 'Conditions on variables; all must match.' }),
      { level: 6 },
    ),
    alpn: OptionalField(
      Type.Array(Type.String({ pattern: printablePattern, minLength: 1, maxLength: 255 }), {
        maxItems: 16,
        description:
          'ALPN protocols, such as `h2`. tls-passthrough: the client offers one of them. tcp with `tls`: one of them was negotiated.',
      }),
      { level: 8 },
    ),
    notTls: Switch(
      false,
      'tls-passthrough: true matches the connections that do not begin with TLS, or send nothing within `requestHeadTimeout`. Without such a route, they are refused. Any client can reach this pool by waiting, whatever it sends later.',
      { level: 8 },
    ),
    ...ofFeatures('match'),
    poolHealth: OptionalField(
      Type.Array(PoolHealthRule, {
        maxItems: 16,
        description:
          'Conditions on the health of pools; all must hold. Traffic is refused while the result depends on a member’s first check.',
      }),
      { level: 7 },
    ),
  },
  { ...closed, description: 'Additional conditions: a request must match `hosts`, `paths` and all of these.' },
)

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

const Redirect = Type.Object(
  {
    status: Type.Union(
      [Type.Literal(301), Type.Literal(302), Type.Literal(303), Type.Literal(307), Type.Literal(308)],
      {
        default: 302,
        description:
          'Status code of the redirect. Clients cache 301 and 308; 307 and 308 preserve the method and body.',
      },
    ),
    scheme: Type.Optional(
      OneOf(['http', 'https'], { description: 'Scheme of the redirect target. Left out: the scheme of the listener.' }),
    ),
    host: Type.Optional(
      Type.String({
        pattern: oneHostPattern,
        maxLength: 259,
        description: 'Host of the redirect target. Left out: the request host.',
      }),
    ),
    port: Type.Optional(
      Port('Port of the redirect target. Left out: the default port of a new `scheme`, otherwise the request port.'),
    ),
    path: Type.Optional(CleanPath('Replaces the entire path. Left out: the request path.')),
    prefix: Type.Optional(CleanPath('Replaces the matched prefix from `paths`.')),
    location: OptionalField(
      Type.String({
        pattern: locationPattern,
        maxLength: 2048,
        description:
          'The whole target, with variables, such as `https://$host/users/$1?$query`. Use it instead of `scheme`, `host`, `port`, `path` and `prefix`.',
      }),
      { level: 6 },
    ),
    keepQuery: Type.Boolean({
      default: true,
      description: 'Whether to preserve the query string. A `location` with `?` has its own query instead.',
    }),
  },
  {
    ...closed,
    description:
      'Responds with a redirect. One that always loops to its own route is refused; loops through `location`, DNS or port mappings are not detected.',
  },
)
export type Redirect = Static<typeof Redirect>

const Respond = Type.Object(
  {
    status: Type.Integer({ minimum: 200, maximum: 599, default: 200, description: 'Status code of the response.' }),
    contentType: ShortHeaderValue('text/plain; charset=utf-8', 'Content-Type of the body.'),
    body: Type.String({
      default: '',
      pattern: bodyPattern,
      maxLength: 16_384,
      description: 'The body, at most 16 KiB in UTF-8; none with status 204, 205 and 304.',
    }),
    variables: Switch(false, 'true: the body can have variables, which are escaped for `contentType`.', { level: 6 }),
    close: Switch(
      false,
      'true: the connection, or the HTTP/2 or HTTP/3 stream, is reset without a response. `status` is only logged and counted, and must be at least 400.',
      { level: 7 },
    ),
  },
  { ...closed, description: 'Returns a fixed response.' },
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
      'Mirrors a percentage of requests to another pool, without affecting the client. A copy has the same headers, and is sent once the original has a connection slot. Its failures affect only the health of the mirror’s members, and its PROXY header has no client address. Mirroring is skipped for upgrades, beyond 64 copies in flight per worker, and while the pool is in maintenance, is full or has an open circuit.',
  },
)

const Rewrite = Type.Object(
  {
    prefix: Type.Optional(CleanPath('Replaces the matched prefix from `paths`.')),
    regex: Type.Optional(Regex('The first match in the path (without the query string) is replaced by `replacement`.')),
    replacement: Type.Optional(
      Type.String({
        pattern: replacementPattern,
        maxLength: 1024,
        description:
          'Replacement for the match: `$1` to `$9` are capture groups, `$0` is the whole match, and `$$` is a dollar sign. Other variables work too.',
      }),
    ),
    target: OptionalField(
      Type.String({
        pattern: targetPattern,
        maxLength: 2048,
        description:
          'The whole new path, with variables, such as `/user?id=$1`. With a `?`, it also replaces the query. With `regex`, it applies only to paths that match.',
      }),
      { level: 6 },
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
      { level: 7 },
    ),
    last: Switch(
      false,
      'true: the route is selected again for the rewritten request, at most 10 times. The route then needs no pool; its pool gets the requests that `regex` does not match. Authentication and the WAF run on each route that has them, each rate limit counts once, and a signed URL stays valid for the same provider. Header edits, timeouts, the body limit, the cache and metrics are those of the last route; purge by the rewritten URL. Logs keep the client’s target. A WebDAV COPY or MOVE to such a route is refused.',
      { level: 6 },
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
      { level: 7 },
    ),
    hosts: Type.Array(Type.String({ pattern: routeHostPattern, maxLength: 253 }), {
      maxItems: 256,
      default: [],
      description:
        'Host names (without port): exact, or `*.` and a suffix. Case is ignored. A wildcard matches one or more labels, but not the suffix alone. Empty: every host.',
    }),
    paths: Type.Array(Type.String({ pattern: pathPattern, maxLength: 2048 }), {
      maxItems: 256,
      default: [],
      description:
        'Path prefixes, by whole segments: `/api` matches `/api` and `/api/x`, not `/apix`. `/café` is stored as `/caf%C3%A9`; write a space as `%20`. Empty: every path.',
    }),
    match: Type.Optional(Match),
    pool: Type.Optional(
      NameOf(
        'Name of the pool where matching requests go. A route has exactly one of `pool`, `pools`, `redirect` and `respond`, unless it has `static`, `poolMap` or `rewrite.last`.',
      ),
    ),
    pools: Type.Optional(
      Type.Array(WeightedPool, {
        maxItems: 16,
        description:
          'Splits requests between pools by weight, for canary or blue-green deployments. Each worker follows the weights exactly, and changing them is atomic and drops no connection. Persistence applies within the selected pool.',
      }),
    ),
    poolMap: OptionalField(
      NameOf(
        'Name of a map whose value names the pool. Each value must be a literal pool name, or empty. If the value is empty, `pool` or `pools` is used; without them, the response is 404.',
      ),
      { level: 6 },
    ),
    split: Type.Optional(
      OneOf(['request', 'source'], {
        description:
          'How traffic is split between `pools`. `request` (the default): per request. `source`: a client address stays with one pool as long as the weights do not change.',
      }),
    ),
    passthrough: Switch(
      false,
      'https: true forwards TLS connections for `hosts` to `pool` without decryption, by server name (SNI). The route can have no other fields. Requests for these hosts on a terminated connection or over HTTP/3 get 421. The route is refused if it would bypass a listener setting such as `auth`, `waf`, `rateLimit` or `tls.clientAuth`; set guards on the other routes instead.',
      { level: 6 },
    ),
    redirect: Type.Optional(Redirect),
    respond: Type.Optional(Respond),
    rewrite: Type.Optional(Rewrite),
    headers: Type.Optional(HeaderEdits),
    mirror: Type.Optional(Mirror),
    timeouts: Type.Optional(Timeouts),
    retries: Type.Optional(Retries),
    ...routeLimitFields,
    ...routeHttpFields,
    ...filterFields,
    ...ofFeatures('route'),
  },
  { ...closed, description: 'A routing rule. The first matching route is used.' },
)
export type Route = Static<typeof Route>

/** The routing fields of a listener, other than its routes. */
export const listenerRouteFields = {
  normalizePath: OptionalField(
    OneOf(['match', 'forward', 'off'], {
      description:
        'http: normalization of ambiguous paths. `match` (the default): routes match the canonical path (`%41` as `A`, `%3A` as `:`, `//` as `/`; `/a` also matches `/a;x` and `/a%2Fx`), and members receive the original path; if routes match on paths, a path with a `.` or `..` segment gets 400. `forward`: members receive the normalized path, with `.` and `..` resolved. `off`: routes match the original path. Use `off` only if members make no decisions by path.',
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
}
