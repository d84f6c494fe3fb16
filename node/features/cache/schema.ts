/** Settings of the cache: what a listener or route stores, and the memory of a node. */
import Type from 'typebox'
import { DiskCache, diskPatternText } from './disk-schema.ts'
import { cacheStoreDefaults, defaultWarmRequestsPerSecond } from './values.ts'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import {
  annotated,
  closed,
  ClosedObject,
  Duration,
  durationPattern,
  headerNamePattern,
  OptionalField,
  printablePattern,
  statusPattern,
} from '../../config/schema/base/parts.ts'
import { cacheMessages } from './messages/en.ts'

const mebibyte = 1024 * 1024
const yearMs = 365 * 24 * 3600_000

const Names = (pattern: string, description: string) =>
  Type.Optional(Type.Array(Type.String({ pattern, minLength: 1, maxLength: 128 }), { maxItems: 32, description }))

const Key = Type.Object(
  {
    query: annotated(
      Names(
        printablePattern,
        'Only these query parameters are part of the key; `[]`: none. The others are removed from requests that use the cache, unless a rewrite sets the query or a script uses it. A name that ends in `*` is a prefix. Left out: all.',
      ),
      { overrides: ['ignoreQuery'] },
    ),
    ignoreQuery: annotated(
      Names(
        printablePattern,
        'Query parameters that are not part of the key, such as `utm_*`. The member still gets the whole query.',
      ),
      { overrides: ['query'] },
    ),
    headers: Names(headerNamePattern, 'Request headers whose values are part of the key.'),
    cookies: Names(headerNamePattern, 'Cookies whose values are part of the key.'),
  },
  {
    ...closed,
    description:
      'Changes the cache key, which is the listener, route, scheme, host, path and query. The path and query count as they were before any rewrite. The port counts too, and behind a trusted proxy X-Forwarded-Proto, -Host and -Port. `Vary` compares headers as the member got them. A pool’s weight changes the key only if it becomes 0 or stops being 0. A listener’s first script, client CA or rewrite of the query can change it too.',
  },
)

const TtlRule = ClosedObject({
  statuses: Type.String({
    pattern: statusPattern,
    maxLength: 200,
    default: '200',
    description: 'Status codes and ranges, such as `200,301-308`.',
  }),
  freshFor: Type.String({
    pattern: durationPattern,
    description: 'How long the response is fresh. `0s`: it is not stored.',
  }),
  override: Type.Boolean({
    default: false,
    description:
      'true: the rule also replaces the `max-age`, `s-maxage` or `Expires` of the member. It never overrides `private`, `no-store` or `no-cache`.',
  }),
})

const cache = FilterField(
  {
    key: Type.Optional(Key),
    ttl: Type.Optional(
      Type.Array(TtlRule, {
        maxItems: 32,
        description:
          'Freshness by status, for responses that state none. The first matching rule applies. Without one, a `public` response is fresh for a tenth of the time since its `Last-Modified`, at most 24 hours.',
      }),
    ),
    heuristicFreshness: OptionalField(
      Type.Boolean({
        description:
          'true: a response without a lifetime is stored even if it is not `public`, and is fresh for a tenth of the time since its `Last-Modified`, at most 24 hours. All clients share it, so do not use this behind a login by cookie or signed URL. It covers the heuristically cacheable statuses of RFC 9110, such as 200, 301 and 404. Once it is turned off, its entries are no longer served. Left out: false.',
      }),
      { implied: false },
    ),
    staleWhileRevalidate: Duration(
      '0s',
      'How long an expired response is served while it is refreshed in the background, unless the response has that directive. Like `staleIfError`, it does not apply to a response with `s-maxage` or without any freshness. `must-revalidate`, `proxy-revalidate` and `no-cache` forbid all stale responses.',
    ),
    staleIfError: Duration(
      '1m',
      'How long an expired response is served in place of a failure or of status 500, 502, 503 or 504, unless the response has that directive.',
    ),
    lockTimeout: Duration(
      '5s',
      'The longest that concurrent misses wait for the first one before they go to a member themselves. A request that may be a long poll waits less. `0s`: they do not wait. See docs/filters/cache.md.',
    ),
    allowAuthenticated: Type.Boolean({
      default: false,
      description:
        'true: authenticated requests use the cache too. Their responses are stored only with `public` or `s-maxage`, and are shared by all users.',
    }),
  },
  'Caches responses in memory (RFC 9111). `{}` follows the Cache-Control of the members. A valid CDN-Cache-Control (RFC 9213) replaces Cache-Control and Expires. Compressed forms are stored too, unless the route edits a response header that compression depends on. Setting the clock back keeps no entry fresh, and a forward step of a second or more ages all entries.',
  { guard: false, inheritedBy: 'all', appliesToRoutes: ['pool'], notApplicable: cacheMessages.nothingToCache() },
)

const CacheStore = Type.Object(
  {
    maxBytes: OptionalField(
      Type.Integer({
        minimum: mebibyte,
        // Native copies and writes take positions of 32 bits with a sign.
        maximum: 2047 * mebibyte,
        description:
          'Memory of the cache on each node. It includes the index, and is used only as the cache fills. A change empties the cache. Left out: 256 MiB.',
      }),
      { unit: 'bytes', implied: cacheStoreDefaults.maxBytes },
    ),
    maxObjectBytes: OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: 256 * mebibyte,
        description:
          'The largest body in memory; at most a quarter of `maxBytes`. Left out: 8 MiB, or that quarter if it is less.',
      }),
      { unit: 'bytes' },
    ),
    warmObjects: OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 10_000,
        description:
          'Cache warming: each node fetches this many of the public objects that the other nodes serve most often. Each `Vary` variant counts. Of a client’s headers, only Accept, Accept-Encoding, Accept-Language, Origin, User-Agent, Save-Data, X-Requested-With, `Sec-CH-*` and `Sec-Fetch-*` are repeated, if `Vary` or the key names them. `setRequest` headers are omitted if they use variables other than `$host`, `$http_host`, `$scheme`, `$port`, `$server_ip`, `$path` and `$client_ip`. A failed fetch is retried after a minute. Left out: 0, which is off.',
      }),
      { implied: 0 },
    ),
    warmRequestsPerSecond: OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: 500,
        description:
          'The most requests per second that cache warming sends from one node to members. At most 8 run at a time. A response is stored only if it has the same status as on the other node. A purged object is fetched again within about 30 s. Left out: 20.',
      }),
      { implied: defaultWarmRequestsPerSecond },
    ),
    disk: Type.Optional(DiskCache),
  },
  {
    ...closed,
    description: 'Limits of the cache. Its memory is allocated only while a listener or route has `cache`.',
  },
)

export const cacheSchema = {
  filters: { cache },
  document: { cacheStore: Type.Optional(CacheStore) },
  patternText: diskPatternText,
  durationLimits: {
    freshFor: { minimumMs: 0, maximumMs: yearMs },
    staleWhileRevalidate: { minimumMs: 0, maximumMs: yearMs },
    staleIfError: { minimumMs: 0, maximumMs: yearMs },
    lockTimeout: { minimumMs: 0, maximumMs: 60_000 },
  },
} satisfies FeatureSchema
