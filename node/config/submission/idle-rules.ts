/** Warns of ordered rules that never run, and of reroutes that never end. */
import { orderedRuleMessages } from '../../../messages/en/ordered-rules.ts'
import { coded } from '../../../messages/message.ts'
import { reroutesToItself } from '../rules/redirect.ts'
import type { ExpandedDocument, Problem, Route } from '../schema/document.ts'
import { alwaysApplies, endsList, mayReroute, type AnyRule, type RuleOwner } from '../schema/rule-parts.ts'
import { entriesWhere } from '../values/per-part.ts'

function unreachableRules(owner: RuleOwner, field: string): Problem[] {
  return (['rules', 'responseRules'] as const).flatMap((list) => {
    const rules: readonly AnyRule[] = owner[list] ?? []
    // Response rules go on after a replaced response.
    const ends = (rule: AnyRule): boolean =>
      list === 'rules' ? endsList(rule) : rule.stop === true || rule.next === 'stop'
    const next = rules.findIndex((rule) => ends(rule) && alwaysApplies(rule)) + 1
    if (next === 0 || next === rules.length) return []
    return { field: `${field}/${list}/${next}`, ...coded('message', orderedRuleMessages.unreachable()) }
  })
}

const suspectRoutes = entriesWhere((route: Route) => mayReroute(route) || unreachableRules(route, '').length > 0)

export function idleRules({ listeners }: ExpandedDocument): Problem[] {
  return listeners.flatMap((listener, i) => {
    const problems = unreachableRules(listener, `/listeners/${i}`)
    for (const [j, route] of suspectRoutes(listener.routes)) {
      const field = `/listeners/${i}/routes/${j}`
      problems.push(...unreachableRules(route, field))
      if (reroutesToItself(listener, j))
        problems.push({ field: `${field}/rules`, ...coded('message', orderedRuleMessages.rerouteLoop()) })
    }
    return problems
  })
}
