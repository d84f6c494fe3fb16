/** The cache settings of a route, prepared for the request path. */
import { hash } from 'node:crypto'
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { FilterContext } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { Compressor } from '../../compression/filter/exports.ts'
import { settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import type { FreshnessRules } from './policy/freshness.ts'
import type { KeyRules } from './policy/key.ts'
import { QueryFilter } from './policy/query.ts'
import { derivedHeaders, hadUnkeyedIdentity, identifiesClients, rewritesQuery } from './identity.ts'
import { rewritesWithVariables } from '../../../traffic/proxy/route/rewriting.ts'
import { ownRuleEffects, type RuleEffects } from './rule-effects.ts'

export interface CacheRules extends KeyRules, FreshnessRules {
  readonly context: FilterContext
  readonly lockMs: number
  /** Undefined: no compressed forms are stored. */
  readonly compressor: Compressor | undefined
  /** The route or site has `auth`, `spiffe` or a client CA, so all its requests count as authenticated. */
  readonly authenticates: boolean
  readonly allowAuthenticated: boolean
  /** The route's rewrite can set the query. */
  readonly rewritesQuery: boolean
  readonly ruleEffects: RuleEffects | undefined
  /** Response fields that are never stored, in lower case. */
  readonly unstored: ReadonlySet<string>
}

/** About the proxy hop (RFC 9111 §3.1) or about one request. */
const unstoredFields = [
  'age',
  'proxy-authenticate',
  'proxy-authentication-info',
  'proxy-authorization',
  'authentication-info',
  'traceparent',
  'tracestate',
  'traceresponse',
]

export function rulesOf(context: FilterContext, settings: SettingsOf<'cache'>): CacheRules {
  const { plan } = context.listener
  const { route, pools } = context
  const authenticates = identifiesClients(context)
  const lower = (names: readonly string[] = []): Buffer[] => names.map((name) => ascii(name.toLowerCase()))
  // What was stored under other settings, or came from another pool, is not found again.
  const scope = [
    plan.name,
    plan.headerEdits,
    route?.name,
    route?.rewrite,
    route?.headerEdits,
    settings,
    settingsOf(context, 'compression'),
    authenticates,
    pools.map((pool) => pool.plan.name),
    route?.pools.map(({ weight }) => weight > 0),
    // Other routes keep the entries that an older release has stored on disk.
    ...(settings.allowAuthenticated || hadUnkeyedIdentity(plan) ? ['identity'] : []),
    ...(context.policy?.layers.flatMap(({ id, settings: { headers } }) =>
      headers === undefined ? [] : [id, headers],
    ) ?? []),
  ]
  return {
    context,
    compressor: Compressor.forStoredVariants(context),
    scope: hash('sha256', JSON.stringify(scope), 'buffer').subarray(0, 12),
    query: QueryFilter.of(settings.key),
    headers: lower([...(settings.key?.headers ?? []), ...derivedHeaders(context)]),
    includesRewrite: route?.rewrite !== undefined && rewritesWithVariables(route.rewrite),
    rewritesQuery: rewritesQuery(route),
    ruleEffects: ownRuleEffects(context),
    cookies: lower(settings.key?.cookies),
    ttl: (settings.ttl ?? []).map(({ statuses, freshFor, override }) => ({
      statuses: statuses.split(',').map((range) => [Number(range.slice(0, 3)), Number(range.slice(-3))] as const),
      ms: durationMs(freshFor),
      override,
    })),
    heuristicFreshness: settings.heuristicFreshness === true,
    staleWhileRevalidateMs: durationMs(settings.staleWhileRevalidate),
    staleIfErrorMs: durationMs(settings.staleIfError),
    // A filter that pauses for `clientIdleTimeout` fails the request.
    lockMs: Math.min(durationMs(settings.lockTimeout), plan.clientIdleMs / 2),
    authenticates,
    allowAuthenticated: settings.allowAuthenticated,
    unstored: new Set([...unstoredFields, plan.filters.requestId?.header.toLowerCase() ?? '']),
  }
}
