/** What ordered rules can do to the requests for a host, read without running them. Hosts are in lower case. Pure. */
import type { Listener, Route } from '../schema/document.ts'
import { alwaysApplies, setsHost, type RuleOwner } from '../schema/rule-parts.ts'
import type { Rule, RuleCondition } from '../schema/rule.ts'
import { isRefusingRule } from '../values/guards.ts'
import { perPart } from '../values/per-part.ts'
import { same } from '../values/same.ts'
import { coveredHosts, isUnconditional } from './route-hosts.ts'

/** A route that matches what a condition does, apart from its `not`. */
export const asRoute = ({ hosts = [], paths = [], match }: RuleCondition): Route => ({
  name: '',
  hosts,
  paths,
  ...(match && { match }),
})

export const conditionsIn = (rule: Rule): RuleCondition[] => [rule, ...(rule.allOf ?? []), ...(rule.anyOf ?? [])]

export const setsPath = ({ setPath }: Rule): boolean => setPath !== undefined

function mayHold(condition: RuleCondition, host: string): boolean {
  const route = asRoute(condition)
  const isCovered = coveredHosts(route, [host]).length > 0
  return condition.not === true ? !(isCovered && isUnconditional(route)) : isCovered
}

/** Leaves out the rules that apply only to other hosts, and those from a `stop` for the whole host on. */
export function rulesFor<One extends Rule>(rules: readonly One[] | undefined, host: string): One[] {
  let isHostKnown = true
  const holds = (condition: RuleCondition): boolean => !isHostKnown || mayHold(condition, host)
  const found: One[] = []
  for (const rule of rules ?? []) {
    if (!holds(rule) || rule.allOf?.every(holds) === false || rule.anyOf?.some(holds) === false) continue
    if (isHostKnown && rule.stop === true && alwaysApplies({ ...rule, hosts: [] })) break
    found.push(rule)
    if (setsHost(rule)) isHostKnown = false
  }
  return found
}

/** The names that rules put into the Host header. One with a `$` depends on the request. */
export const hostsSetBy = (rules: readonly Rule[]): string[] =>
  rules
    .filter(setsHost)
    .map(({ setHeader }) => setHeader!.value.toLowerCase().replace(/:(\d+|\$\{?\w*port\}?)$/, ''))
    .filter((name) => !/^\$\{?(host|header\.host)\}?$/.test(name))

export const changesHosts = perPart(({ rules = [] }: Listener): boolean => hostsSetBy(rules).length > 0)

/** A host, and the fixed names under which the listener's rules may have its requests routed. */
export function routedHosts(listener: Listener, host: string): string[] {
  if (!changesHosts(listener)) return [host]
  return [...new Set([host, ...hostsSetBy(rulesFor(listener.rules, host)).filter((name) => !name.includes('$'))])]
}

/** The rules up to the last refusal. Those before it decide which requests it gets. */
export const guardingRules = <One extends Rule>(rules: readonly One[] = []): One[] =>
  rules.slice(0, rules.findLastIndex(isRefusingRule) + 1)

/** Whether the rules of `successor` certainly refuse what those of `owner` do. */
export const keepsRefusals = (owner: RuleOwner, successor: RuleOwner | undefined): boolean =>
  (['rules', 'responseRules'] as const).every((list) =>
    guardingRules<Rule>(owner[list]).every((rule, at) => same(rule, successor?.[list]?.[at])),
  )
