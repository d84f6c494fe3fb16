/** Refuses a `${var.NAME}` that no rule can have set. It would always be empty, and so switch a guard off. */
import { orderedRuleMessages } from '../../../messages/en/ordered-rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Route } from '../schema/document.ts'
import { mayReroute, rulesOf } from '../schema/rule-parts.ts'
import { entriesWhere, perPart } from '../values/per-part.ts'
import { ruleLimits } from '../values/rule-limits.ts'
import { variablesIn } from '../values/variables.ts'
import { templateFinder } from './templates.ts'

/** The steps of an exchange, in order. */
const Phase = { routing: 0, route: 1, response: 2 } as const

const settingRoutes = entriesWhere((route: Route) => rulesOf(route).some(({ rule }) => rule.setVariable !== undefined))
const readersOf = templateFinder((text) => text.includes('{var.'))

/** For each variable, the first phase in which it can have a value. */
const variablesOf = perPart((listener: Listener): ReadonlyMap<string, number> => {
  const phases = new Map<string, number>()
  const add = (rules: Listener['rules'], phase: number): void => {
    for (const { setVariable: set } of rules ?? [])
      if (set !== undefined) phases.set(set.name, Math.min(phase, phases.get(set.name) ?? phase))
  }
  add(listener.rules, Phase.routing)
  add(listener.responseRules, Phase.response)
  for (const [, route] of settingRoutes(listener.routes)) {
    add(route.rules, mayReroute(route) ? Phase.routing : Phase.route)
    add(route.responseRules, Phase.response)
  }
  return phases
})

function phaseOf(field: string): number {
  if (field.includes('/responseRules/') || field.startsWith('/maps/')) return Phase.response
  return /\/rateLimit\/|^\/listeners\/\d+\/(rules|routes\/\d+\/match)\//.test(field) ? Phase.routing : Phase.route
}

/** Makes a function that checks a variable's name in the template at `field`. */
export function variableChecker(
  { listeners }: ExpandedDocument,
  out: ProblemList,
): (name: string, field: string) => void {
  const all = listeners.map(variablesOf)
  return (name, field) => {
    const [, list, index] = field.split('/', 3)
    const visible = list === 'listeners' ? [all[Number(index)]!] : all
    const first = Math.min(...visible.map((phases) => phases.get(name) ?? Infinity))
    if (first === Infinity) out.add(field, orderedRuleMessages.unsetVariable({ name }))
    else if (first > phaseOf(field)) out.add(field, orderedRuleMessages.lateVariable({ name }))
  }
}

export function* checkRuleVariables(document: ExpandedDocument, out: ProblemList): Steps {
  for (const [index, listener] of document.listeners.entries()) {
    const count = variablesOf(listener).size
    if (count > ruleLimits.variables)
      out.add(`/listeners/${index}`, orderedRuleMessages.tooManyVariables({ count, max: ruleLimits.variables }))
  }
  const checkUse = variableChecker(document, out)
  for (const { text, field } of readersOf(out.hasSameRouting ? { ...document, listeners: [] } : document)) {
    // The log refuses these variables itself.
    if (field.includes('/accessLog/')) continue
    for (const { variable, argument } of variablesIn(text)) if (variable === 'var') checkUse(argument!, field)
    yield
  }
}
