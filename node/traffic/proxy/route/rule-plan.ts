/** Request rules as the workers need them, and the parts that they share with routes. Pure. */
import { withoutSlash } from '../../../config/values/path.ts'
import type { Redirect, ValueRule } from '../../../config/schema/route.ts'
import type { Rule, RuleCondition } from '../../../config/schema/rule.ts'
import { readNetwork } from '../../../config/values/cidr.ts'
import type { ConditionPlan, RedirectPlan, ValueRulePlan } from './plan.ts'

export interface GroupedCondition extends ConditionPlan {
  readonly not: boolean
}

export interface RulePlan extends Omit<
  Rule,
  'description' | 'hosts' | 'paths' | 'match' | 'allOf' | 'anyOf' | 'redirect'
> {
  /** The rule's own `hosts`, `paths` and `match`. */
  readonly when: ConditionPlan | undefined
  readonly allOf: readonly GroupedCondition[]
  readonly anyOf: readonly GroupedCondition[]
  readonly redirect: RedirectPlan | undefined
}

type Conditions = { readonly [Name in 'hosts' | 'paths' | 'match']?: RuleCondition[Name] | undefined }

// Most lists are empty. They share this one, also in the copies that workers get.
const emptyList: readonly never[] = []

export function compact<Item>(list: readonly Item[] = emptyList): readonly Item[] {
  return list.length === 0 ? emptyList : list
}

/** @returns undefined: there are no rules */
export function rulePlansOf(rules: readonly Rule[] | undefined): readonly RulePlan[] | undefined {
  if (rules === undefined || rules.length === 0) return undefined
  return rules.map(({ description: _description, hosts, paths, match, allOf, anyOf, redirect, ...action }) => ({
    ...action,
    when: (hosts ?? paths ?? match) === undefined ? undefined : conditionPlanOf({ hosts, paths, match }),
    allOf: compact(allOf?.map(groupedConditionOf)),
    anyOf: compact(anyOf?.map(groupedConditionOf)),
    redirect: redirect && redirectOf(redirect),
  }))
}

function groupedConditionOf(condition: RuleCondition): GroupedCondition {
  return { ...conditionPlanOf(condition), not: condition.not === true }
}

export function conditionPlanOf({ hosts = [], paths = [], match }: Conditions): ConditionPlan {
  return {
    exactHosts: compact(hosts.filter((host) => !host.startsWith('*.')).map((host) => host.toLowerCase())),
    hostSuffixes: compact(hosts.filter((host) => host.startsWith('*.')).map((host) => host.slice(1).toLowerCase())),
    hostRegex: match?.hostRegex ?? '',
    paths: compact(paths.map(withoutSlash)),
    exactPaths: compact(match?.pathsExact),
    pathRegex: match?.pathRegex ?? '',
    ignoreCase: match?.ignoreCase === true,
    methods: compact(match?.methods),
    headers: compact(match?.headers?.map((rule) => valueRuleOf(rule, rule.name.toLowerCase()))),
    cookies: compact(match?.cookies?.map((rule) => valueRuleOf(rule, rule.name))),
    query: compact(match?.query?.map((rule) => valueRuleOf(rule, rule.name))),
    values: compact(match?.values?.map((rule) => valueRuleOf(rule, rule.value))),
    ports: compact(match?.ports),
    countries: compact(match?.countries?.map((code) => code.toUpperCase())),
    asns: compact(match?.asns),
    ...(match?.poolHealth?.length ? { poolHealth: match.poolHealth } : {}),
    sources: compact(
      match?.sources?.flatMap((source) => {
        const read = readNetwork(source)
        return read.ok ? [read.network] : []
      }),
    ),
  }
}

export function valueRuleOf(rule: Omit<ValueRule, 'name'>, name: string): ValueRulePlan {
  const { not, equals = rule.secret } = rule
  if (equals !== undefined) return { name, kind: 'equals', value: equals, not }
  if (rule.prefix !== undefined) return { name, kind: 'prefix', value: rule.prefix, not }
  if (rule.regex !== undefined) return { name, kind: 'regex', value: rule.regex, not }
  return { name, kind: 'present', value: '', not }
}

export function redirectOf(redirect: Redirect): RedirectPlan {
  const { status, scheme, host, port, path, prefix, keepQuery } = redirect
  return {
    status,
    scheme,
    host,
    port,
    path,
    prefix: prefix === undefined ? undefined : withoutSlash(prefix),
    location: redirect.location,
    keepQuery,
  }
}
