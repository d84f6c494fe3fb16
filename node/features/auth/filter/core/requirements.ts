/** What a request's sites, paths and route require of authentication. */
import { fieldRule } from '../../../../traffic/proxy/filters/core/rule.ts'
import { guardContextOf } from '../../../../traffic/proxy/filters/core/settings.ts'
import type { FilterContext, FilterExchange } from '../../../../traffic/proxy/http/filter.ts'
import type { FilterRule } from '../../../../traffic/proxy/telemetry/refusal-record.ts'
import type { ClaimRule } from '../../schema-parts.ts'
import { filtersNamed } from '../../../../config/filters/resolve.ts'
import type { Decide } from '../../../../traffic/proxy/guards/guard.ts'
import { authGuard } from '../../guard.ts'

/** One `auth` setting. */
export interface Requirement {
  readonly rule: FilterRule
  readonly claims: readonly ClaimRule[]
  /** It admits the clients in the `authExempt` beside that setting. */
  readonly decide: Decide
}

/** By provider, in the order of their guards. A provider that several settings name checks the credentials once. */
export function requirementsOf(context: FilterContext): Map<string, Requirement[]> {
  const byProvider = new Map<string, Requirement[]>()
  for (const guard of filtersNamed(context.applied, 'auth')) {
    const { provider = '', claims } = guard.settings
    const rule = fieldRule(context, guard.owner, 'auth', `provider: ${provider}`)
    const decide = authGuard.prepare(guard, guardContextOf(context, guard))
    byProvider.set(provider, [...(byProvider.get(provider) ?? []), { rule, claims, decide }])
  }
  return byProvider
}

/** The first requirement from which the client is not exempt. */
export function firstApplying(requirements: readonly Requirement[], exchange: FilterExchange): Requirement | undefined {
  for (const requirement of requirements) if (requirement.decide(exchange.client) !== 'admit') return requirement
  return undefined
}
