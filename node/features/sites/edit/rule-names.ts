/** Makes ordered rules treat a site's new names like its present one. Pure. */
import type { Rule, RuleCondition } from '../../../config/schema/rule.ts'
import type { RuleOwner } from '../../../config/schema/rule-parts.ts'
import { coveredHosts } from '../../../config/sites/route-hosts.ts'
import { asRoute } from '../../../config/sites/rule-effects.ts'

export function rulesWithNames({ rules, responseRules }: RuleOwner, host: string, added: readonly string[]): RuleOwner {
  function extend<One extends RuleCondition>(condition: One, names: readonly string[]): One {
    const covered = coveredHosts(asRoute(condition), [host, ...names])
    const missing = covered.includes(host) ? names.filter((name) => !covered.includes(name)) : []
    return missing.length === 0 ? condition : { ...condition, hosts: [...(condition.hosts ?? []), ...missing] }
  }
  function extendRule<One extends Rule>(rule: One): One {
    const { allOf, anyOf, redirect } = rule
    // A name must not be redirected to itself.
    const target = /^[\w.-]*/.exec(redirect?.host ?? redirect?.location?.split('//')[1] ?? '')![0].toLowerCase()
    const names = added.filter((name) => name !== target)
    return {
      ...extend(rule, names),
      ...(allOf && { allOf: allOf.map((one) => extend(one, names)) }),
      ...(anyOf && { anyOf: anyOf.map((one) => extend(one, names)) }),
    }
  }
  return {
    ...(rules && { rules: rules.map(extendRule) }),
    ...(responseRules && { responseRules: responseRules.map(extendRule) }),
  }
}
