/** Settings of temporary bans and of the proof-of-work challenge. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, Duration, PositiveCount, prefixPattern } from '../../config/schema/base/parts.ts'
import { httpRoutes, nonRedirectRoutes } from '../../config/values/route-kinds.ts'

/** `ban` and `challenge` settings of all listeners and routes together. */
export const maxAbuseSettings = 20_000

export const banDurationLimits = { minimumMs: 1000, maximumMs: 7 * 24 * 3600_000 } as const

const Count = (description: string) => Type.Optional(PositiveCount(description))

const Networks = (description: string) =>
  Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), { maxItems: 256, default: [], description })

const ban = FilterField(
  {
    requests: annotated(Count('A client that sends more requests than this per `per` is banned. Left out: no limit.'), {
      refuses: true,
    }),
    errors: annotated(
      Count(
        'A client that gets more responses with `errorStatuses` than this per `per` is banned. Left out: no limit.',
      ),
      { refuses: true },
    ),
    errorStatuses: Type.Array(Type.Integer({ minimum: 400, maximum: 599 }), {
      maxItems: 200,
      default: [401, 403, 429],
      description:
        'The statuses that count as errors, whether a member or Haechi responds with them. A container registry’s 404 to HEAD does not count, and authentication challenges count only above an allowance. See docs/reference/filter-limits.md.',
    }),
    per: Duration(
      '1m',
      'Period to which `requests` and `errors` apply. Both are token buckets that refill over it, so a client may use the whole number in one burst.',
    ),
    banTime: Duration('10m', 'Duration of a ban.'),
    exempt: annotated(
      Networks(
        'Addresses and prefixes whose requests are not counted. Those of a listener are also never refused on it.',
      ),
      { addsUp: true },
    ),
  },
  'Temporarily bans client addresses (IPv6: the /64) from the listener, on all nodes. Without `requests` and `errors`, only manual bans apply. A route keeps the thresholds of the listener that it does not set. Each node counts separately. The listener’s `trustedSources`, the trusted proxies of `clientAddress`, proxies that send PROXY headers, nodes and witnesses are never banned. Automatic bans need no quorum, and reach the other nodes in about a second. With `haechi run`, only the proxy enforces bans, and they end with the process.',
  {
    guard: 'connection',
    appliesToRoutes: httpRoutes,
    operational: ({ enabled, requests, errors }) =>
      enabled === false || (requests ?? errors) !== undefined ? undefined : 'bans',
  },
)

const challenge = FilterField(
  {
    requests: Count(
      'Only a client that sends more requests than this per `per` is challenged. Each node counts separately, and requests with a valid cookie do not count. Left out: every client is.',
    ),
    per: Duration('1m', 'Period to which `requests` applies.'),
    difficulty: Type.Integer({
      minimum: 8,
      maximum: 24,
      default: 18,
      description:
        'Leading zero bits of the SHA-256 hash that a browser must find. Each bit doubles the work. 18 bits take about 260,000 hashes on average.',
    }),
    clearanceTime: Duration(
      '1h',
      'How long a solved challenge is valid. Its cookie, `haechi_clearance`, holds for one client address, on all nodes and all routes of no higher `difficulty`. Clocks may differ by 5 minutes.',
    ),
    exempt: Networks('Addresses and prefixes that are never challenged.'),
  },
  'Makes browsers solve a proof-of-work puzzle before their requests are forwarded. Only GET navigations get the page, which is in English or Korean and has its own Content-Security-Policy. It gives up after three rejected solutions. Other clients get 403.',
  { inheritedBy: 'routes', appliesToRoutes: nonRedirectRoutes },
)

export const abuseSchema = {
  filters: { ban, challenge },
  durationLimits: { banTime: banDurationLimits, clearanceTime: { minimumMs: 60_000, maximumMs: 7 * 24 * 3600_000 } },
} satisfies FeatureSchema
