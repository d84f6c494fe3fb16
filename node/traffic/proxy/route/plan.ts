/** A route of the document as the workers need it: plain data, names resolved, durations in milliseconds. Pure. */
import type { Network } from '../../../config/values/cidr.ts'
import { Priority } from './filter-plan.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import type { Listener } from '../../../config/schema/document.ts'
import { filterSettingsOf } from '../../../config/schema/filter-settings.ts'
import { withoutSlash } from '../../../config/values/path.ts'
import type { HeaderEdits } from '../../../config/schema/base/headers.ts'
import type { Route } from '../../../config/schema/route.ts'
import type { PoolHealthRule } from '../../../config/rules/combined-checks.ts'
import type { SiteNeeds } from '../../../config/sites/site-needs.ts'
import { compact, conditionPlanOf, redirectOf, rulePlansOf, type RulePlan } from './rule-plan.ts'
import { headerEditsOf } from './header-plan.ts'
import type { ReplyHeaders } from '../../../config/schema/base/headers.ts'
import { responseRulePlansOf, type ResponseRulePlan } from './response-rule-plan.ts'

/** The conditions of a route or rule. */
export interface ConditionPlan {
  /** Lower case. */
  readonly exactHosts: readonly string[]
  /** With the leading dot: `.example.org` for `*.example.org`. */
  readonly hostSuffixes: readonly string[]
  /** A regular expression; '': none. */
  readonly hostRegex: string
  /** Path prefixes without a slash at the end. */
  readonly paths: readonly string[]
  readonly exactPaths: readonly string[]
  readonly pathRegex: string
  /** For the three conditions on the path. */
  readonly ignoreCase: boolean
  readonly methods: readonly string[]
  readonly headers: readonly ValueRulePlan[]
  readonly cookies: readonly ValueRulePlan[]
  readonly query: readonly ValueRulePlan[]
  /** The `name` of each is a template. */
  readonly values: readonly ValueRulePlan[]
  readonly ports: readonly number[]
  readonly sources: readonly Network[]
  /** In upper case. */
  readonly countries: readonly string[]
  readonly asns: readonly number[]
  readonly poolHealth?: readonly PoolHealthRule[] | undefined
}

export interface RoutePlan extends ConditionPlan {
  readonly name: string
  /** The index of its counters in shared memory. */
  readonly slot: number
  /** The priority in its pool's queue: one of `Priority`. */
  readonly priority: number
  readonly rateLimit: Route['rateLimit']
  readonly alpn?: readonly string[] | undefined
  readonly notTls?: true | undefined
  /** A request that has arrived at another address of the listener gets 404. */
  readonly localAddresses?: readonly string[]
  /** The pool's slot; -1: the route sends a local reply, or has `pools`. */
  readonly pool: number
  /** The map that names the pool. */
  readonly poolMap?: string
  /** Several pools, by weight; empty: there is one. */
  readonly pools: readonly { readonly pool: number; readonly weight: number }[]
  /** `pools` are chosen by the client's address. */
  readonly bySource: boolean
  /** Those of `pools` with weight 0 keep the clients that their persistence knows. */
  readonly keepsSessions?: true
  /** On an https listener: `pool` gets the TLS connections for its hosts. */
  readonly passthrough?: true
  readonly redirect: RedirectPlan | undefined
  readonly static: Route['static']
  readonly wafExclusions?: NonNullable<Route['wafExclusions']>
  readonly respond: RespondPlan | undefined
  readonly rules?: readonly RulePlan[] | undefined
  readonly responseRules?: readonly ResponseRulePlan[] | undefined
  readonly rewrite: RewritePlan | undefined
  readonly headerEdits: HeaderEditsPlan | undefined
  /** Undefined: those of the listener. */
  readonly maxRequestBodyBytes: number | undefined
  readonly rewriteResponse: Route['rewriteResponse']
  readonly rewritesRedirects: boolean
  readonly mirror: MirrorPlan | undefined
  /** Milliseconds; 0: none of its own. */
  readonly requestMs: number
  readonly serverIdleMs: number
  readonly tunnelMs: number
  readonly retries: RetriesPlan | undefined
  /** The settings of edge filters, as in the document. Filters read them with `settingsOf`. */
  readonly settings: ReturnType<typeof filterSettingsOf>
}
export interface ValueRulePlan {
  /** Header names are in lower case. */
  readonly name: string
  readonly kind: 'present' | 'equals' | 'prefix' | 'regex'
  readonly value: string
  readonly not: boolean
}
export interface RedirectPlan {
  readonly status: number
  readonly scheme: 'http' | 'https' | undefined
  readonly host: string | undefined
  readonly port: number | undefined
  readonly path: string | undefined
  readonly prefix: string | undefined
  readonly location?: string | undefined
  readonly keepQuery: boolean
}
export interface RespondPlan {
  readonly headers?: ReplyHeaders
  readonly status: number
  readonly contentType: string
  readonly body: string
  readonly close?: boolean
  readonly variables?: boolean
}
export interface RewritePlan {
  readonly decodeSlashes?: boolean
  /** The route is selected again. */
  readonly last?: boolean
  readonly prefix: string | undefined
  readonly regex: string
  readonly replacement: string
  readonly target?: string | undefined
  readonly host: string
}
export type HeaderEditsPlan = HeaderEdits
export interface MirrorPlan {
  readonly pool: number
  readonly percent: number
  readonly maxBodyBytes: number
}
export interface RetriesPlan {
  readonly attempts: number
  readonly onConnectFailure: boolean
  readonly onReset: boolean
  readonly onTimeout: boolean
  readonly statuses: readonly number[]
  readonly grpcStatuses: readonly number[]
  readonly budgetPercent: number
  readonly maxBodyBytes: number
}

// Most routes share this value, also in the copies that workers get.
const noSettings = filterSettingsOf({})

/** For a request to a passthrough host on a connection that was made for another name (RFC 9110, section 15.5.20). */
const misdirected: RespondPlan = { status: 421, contentType: 'text/plain', body: 'Misdirected Request\n' }

/** What routes inherit from their listener. */
export interface ListenerDefaults {
  readonly settings?: RoutePlan['settings']
  readonly maxRequestBodyBytes?: number
  /** The slot of the default pool. */
  readonly pool?: number
  readonly siteNeeds?: SiteNeeds | undefined
}

export function listenerDefaultsOf(listener: Listener, poolSlots: ReadonlyMap<string, number>): ListenerDefaults {
  const { maxRequestBodyBytes = 0, pool = '' } = listener
  return { settings: filterSettingsOf(listener), maxRequestBodyBytes, pool: poolSlots.get(pool) ?? -1 }
}

export function routePlanOf(route: Route, slot: number, poolSlots: ReadonlyMap<string, number>): RoutePlan {
  const { match, rewrite, mirror, timeouts, retries } = route
  const settings = filterSettingsOf(route)
  const ignoreCase = match?.ignoreCase === true
  const slotOf = (pool: string | undefined): number => (pool === undefined ? -1 : (poolSlots.get(pool) ?? -1))
  return {
    name: route.name,
    slot,
    priority: Priority[route.priority ?? 'normal'],
    ...conditionPlanOf(route),
    rateLimit: route.rateLimit,
    ...(match?.alpn?.length ? { alpn: match.alpn } : {}),
    ...(match?.notTls === true && { notTls: true }),
    ...(route.localAddresses !== undefined && { localAddresses: route.localAddresses }),
    pool: slotOf(route.pool),
    pools: compact(route.pools?.map(({ pool, weight }) => ({ pool: slotOf(pool), weight }))),
    ...(route.poolMap !== undefined && { poolMap: route.poolMap }),
    bySource: route.split === 'source',
    ...(route.keepsSessions === true && { keepsSessions: true }),
    redirect: route.redirect === undefined ? undefined : redirectOf(route.redirect),
    respond: route.respond,
    ...(route.passthrough === true && { passthrough: true, respond: misdirected }),
    static: route.static,
    ...(route.responseRules?.length ? { responseRules: responseRulePlansOf(route.responseRules) } : {}),
    ...(route.rules?.length ? { rules: rulePlansOf(route.rules) } : {}),
    ...(route.wafExclusions?.length ? { wafExclusions: route.wafExclusions } : {}),
    rewrite:
      rewrite === undefined
        ? undefined
        : {
            ...(rewrite.last === true && { last: true }),
            ...(rewrite.decodeSlashes === true && { decodeSlashes: true }),
            prefix: rewrite.prefix === undefined ? undefined : withoutSlash(rewrite.prefix),
            regex: (ignoreCase ? rewrite.regex?.replace(/^(\(\?i\))?/, '(?i)') : rewrite.regex) ?? '',
            replacement: rewrite.replacement ?? '',
            target: rewrite.target,
            host: rewrite.host ?? '',
          },
    headerEdits: headerEditsOf(route.headers),
    maxRequestBodyBytes: route.maxRequestBodyBytes,
    rewriteResponse: route.rewriteResponse,
    rewritesRedirects: route.rewriteRedirects === true,
    mirror:
      mirror === undefined
        ? undefined
        : { pool: slotOf(mirror.pool), percent: mirror.percent, maxBodyBytes: mirror.maxBodyBytes },
    settings: Object.values(settings).every((value) => value === undefined) ? noSettings : settings,
    requestMs: msOf(timeouts?.request),
    serverIdleMs: msOf(timeouts?.serverIdle),
    tunnelMs: msOf(timeouts?.tunnel),
    retries:
      retries === undefined
        ? undefined
        : {
            attempts: retries.attempts,
            onConnectFailure: retries.after.includes('connect-failure'),
            onReset: retries.after.includes('reset'),
            onTimeout: retries.after.includes('timeout'),
            statuses: retries.statuses,
            grpcStatuses: (retries.grpcStatuses ?? []).map((name) => grpcStatusNames.indexOf(name)),
            budgetPercent: retries.budgetPercent,
            maxBodyBytes: retries.maxBodyBytes,
          },
  }
}

function msOf(duration: string | undefined): number {
  return duration === undefined ? 0 : durationMs(duration)
}
