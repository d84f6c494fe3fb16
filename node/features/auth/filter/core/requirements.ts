/** What a request's sites, paths and route require of authentication. */
import { clientMatcher } from '../../../../traffic/proxy/filters/core/client-networks.ts'
import { guardContexts } from '../../../../traffic/proxy/filters/core/layers.ts'
import { ruleOf } from '../../../../traffic/proxy/filters/core/rule.ts'
import { settingsOf } from '../../../../traffic/proxy/filters/core/settings.ts'
import type { FilterContext, FilterExchange } from '../../../../traffic/proxy/http/filter.ts'
import type { FilterRule } from '../../../../traffic/proxy/telemetry/refusal-record.ts'
import type { ClaimRule } from '../../schema-parts.ts'

/** One `auth` setting. */
export interface Requirement {
  readonly rule: FilterRule
  readonly claims: readonly ClaimRule[]
  /** Tests the `authExempt` beside that setting. */
  readonly isExempt: ((exchange: FilterExchange) => boolean) | undefined
}

/** By provider, in the order of their guards. A provider that several settings name checks the credentials once. */
export function requirementsOf(context: FilterContext): Map<string, Requirement[]> {
  const byProvider = new Map<string, Requirement[]>()
  for (const owner of guardContexts(context, 'auth')) {
    const settings = settingsOf(owner, 'auth')
    if (settings === undefined) continue
    const { provider = '', claims } = settings
    const rule = { ...ruleOf(owner, 'auth'), values: `provider: ${provider}` }
    const isExempt = clientMatcher(settingsOf(owner, 'access')?.authExempt)
    byProvider.set(provider, [...(byProvider.get(provider) ?? []), { rule, claims, isExempt }])
  }
  return byProvider
}

/** The first requirement from which the client is not exempt. */
export function firstApplying(requirements: readonly Requirement[], exchange: FilterExchange): Requirement | undefined {
  for (const requirement of requirements) if (requirement.isExempt?.(exchange) !== true) return requirement
  return undefined
}
