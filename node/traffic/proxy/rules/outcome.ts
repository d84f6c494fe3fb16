/** How a list of request rules can end, besides letting the request continue. */
import type { RespondPlan } from '../route/plan.ts'

export type RuleError = 'bad-request' | 'target-too-long' | 'head-too-large' | 'no-member-available'

/** `rule` is an index into the list. */
export type RuleReply =
  | { readonly kind: 'redirect'; readonly rule: number; readonly status: number; readonly location: string }
  | ({ readonly kind: 'respond'; readonly rule: number } & RespondPlan)

export type RuleOutcome =
  | RuleReply
  | { readonly kind: 'reroute'; readonly rule: number }
  | { readonly kind: 'error'; readonly rule: number; readonly code: RuleError }

export function isRefusal(outcome: RuleOutcome | undefined): boolean {
  return outcome?.kind === 'error' || (outcome?.kind === 'respond' && outcome.status >= 400)
}
