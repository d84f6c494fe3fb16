/** Response rules as the workers need them. Pure. */
import type { ResponseCondition, ResponseRule } from '../../../config/schema/rule.ts'
import type { ValueRulePlan } from './plan.ts'
import {
  compact,
  conditionPlanOf,
  rulePlansOf,
  valueRuleOf,
  type GroupedCondition,
  type RulePlan,
} from './rule-plan.ts'

export interface ResponseConditionPlan extends GroupedCondition {
  readonly statuses: readonly string[]
  readonly responseHeaders: readonly ValueRulePlan[]
  /** It has `hosts`, `paths` or `match`. */
  readonly testsRequest: boolean
}

export interface ResponseRulePlan extends RulePlan {
  readonly when: ResponseConditionPlan | undefined
  readonly allOf: readonly ResponseConditionPlan[]
  readonly anyOf: readonly ResponseConditionPlan[]
  readonly membersOnly: boolean
}

/** @returns undefined: there are no rules */
export function responseRulePlansOf(
  rules: readonly ResponseRule[] | undefined,
): readonly ResponseRulePlan[] | undefined {
  if (rules === undefined || rules.length === 0) return undefined
  return rules.map((rule) => {
    const { hosts, paths, match, statuses, responseHeaders, allOf, anyOf, membersOnly = false, ...action } = rule
    return {
      ...rulePlansOf([action])![0]!,
      when: (hosts ?? paths ?? match ?? statuses ?? responseHeaders) === undefined ? undefined : conditionOf(rule),
      allOf: compact(allOf?.map(conditionOf)),
      anyOf: compact(anyOf?.map(conditionOf)),
      membersOnly,
    }
  })
}

function conditionOf({
  hosts,
  paths,
  match,
  statuses,
  responseHeaders,
  not = false,
}: ResponseCondition): ResponseConditionPlan {
  return {
    ...conditionPlanOf({ hosts, paths, match }),
    statuses: compact(statuses),
    responseHeaders: compact(responseHeaders?.map((rule) => valueRuleOf(rule, rule.name.toLowerCase()))),
    testsRequest: (hosts ?? paths ?? match) !== undefined,
    not,
  }
}
