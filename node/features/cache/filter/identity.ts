/**
 * What a request has from its client's identity. Each such part is in the key, or the request counts as authenticated,
 * and then only a public response is stored.
 */
import { hasRequestVariables, variablesIn } from '../../../config/values/variables.ts'
import { nestedHeaderEdits } from '../../../traffic/proxy/filters/core/settings.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { RoutePlan } from '../../../traffic/proxy/route/plan.ts'
import { rewritesWithVariables } from '../../../traffic/proxy/route/rewriting.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import { scriptUse } from '../../scripts/filter/exports.ts'
import type { Additions } from './policy/key.ts'
import { queryStart, ruleEffectsOf, type RuleEffects } from './rule-effects.ts'
import { filtersNamed, resolveFilter, type AppliedFilter } from '../../../config/filters/resolve.ts'

const hasIdentityGuard = (filters: readonly AppliedFilter[]): boolean =>
  filters.some(({ name }) => name === 'auth' || name === 'spiffe') ||
  filtersNamed(filters, 'access').some(({ settings }) => settings.clientAuthority !== undefined)

export const identifiesClients = ({ applied }: FilterContext): boolean => hasIdentityGuard(applied)

const identityGuards = ['auth', 'spiffe', 'access'] as const

/** The same for a route that the request has left. Its sites and paths still apply, so they are in `applied`. */
export const identifiedClients = ({ settings }: ListenerPlan, earlier: RoutePlan | undefined): boolean =>
  identityGuards.some((name) => hasIdentityGuard(resolveFilter(name, settings, earlier?.settings, [])))

/** The request headers that rules set from the request. A member cannot know that they belong in Vary. */
export function derivedHeaders(context: FilterContext): string[] {
  const hasGeo = (value: string): boolean => variablesIn(value).some(({ variable }) => variable.startsWith('geo_'))
  return nestedHeaderEdits(context)
    .flatMap((edits) => edits.setRequest ?? [])
    .filter((header) => hasRequestVariables(header) || (header.variables === true && hasGeo(header.value)))
    .map(({ name }) => name)
}

export function rewritesQuery(route: RoutePlan | undefined): boolean {
  return route?.rewrite !== undefined && queryStart.test(route.rewrite.target ?? route.rewrite.replacement)
}

/** Headers that are no credentials, and would split the cache by browser, address or request. */
const impersonalHeader =
  /^(host|accept(-.*)?|user-agent|origin|referer|range|if-.*|cache-control|pragma|priority|sec-(ch|fetch)-.*|traceparent|tracestate|x-(forwarded-(for|proto|host|port)|real-ip|request-id))$/

/**
 * A header or cookie that a script has only read counts too: the script may have authenticated the client with it.
 * @param rules those of the last route
 * @returns undefined: nothing has to be added to the key
 */
export function additionsOf(
  exchange: FilterExchange,
  rules: {
    readonly query: object | undefined
    readonly rewritesQuery: boolean
    readonly ruleEffects: RuleEffects | undefined
  },
): Additions | undefined {
  const use = scriptUse.get(exchange)
  const effects = ruleEffectsOf(exchange, rules.ruleEffects)
  // Comparing with the client's query would not do: a client could have a parameter removed by sending it too.
  const wholeQuery =
    rules.query !== undefined &&
    (rules.rewritesQuery ||
      effects?.changesQuery === true ||
      use?.usesQuery === true ||
      exchange.earlierRoutes.some(rewritesQuery))
  if (use === undefined && effects === undefined) return wholeQuery ? onlyQuery : undefined
  const read = [...(use?.readHeaders ?? [])].filter((name) => !impersonalHeader.test(name))
  const headers = [...(effects?.headers ?? []), ...(use?.editedHeaders ?? []), ...read]
  const cookies = [...(use?.readCookies ?? [])]
  const hasUrlRules = effects?.changesUrl === true
  return wholeQuery || hasUrlRules || headers.length + cookies.length > 0
    ? { wholeQuery, hasUrlRules, headers, cookies }
    : undefined
}

const onlyQuery: Additions = { wholeQuery: true, headers: [], cookies: [] }

/** Whether a script or an earlier route may have put something of the client into the URL. */
export function hasDerivedUrl(exchange: FilterExchange): boolean {
  return (
    scriptUse.get(exchange)?.changesUrl === true ||
    exchange.earlierRoutes.some(
      (route) => route?.static !== undefined || (route?.rewrite !== undefined && rewritesWithVariables(route.rewrite)),
    )
  )
}

const byListener = new WeakMap<ListenerPlan, boolean>()

/** On such a listener, releases before 0.4 may have stored one user's response on disk under the key of all users. */
export function hadUnkeyedIdentity(plan: ListenerPlan): boolean {
  let result = byListener.get(plan)
  if (result === undefined) {
    const settings = [plan, ...plan.routes].map((owner) => owner.settings)
    result =
      (plan.tls?.clientCertificate ?? 'none') !== 'none' ||
      settings.some(({ scripts, access }) => (scripts ?? access?.clientAuthority) !== undefined) ||
      (plan.routes.some(rewritesQuery) && settings.some(({ cache }) => cache?.key !== undefined))
    byListener.set(plan, result)
  }
  return result
}
