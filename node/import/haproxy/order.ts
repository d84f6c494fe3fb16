/** The rules that HAProxy evaluates before a given one, and what they may have changed. Pure. */
import type { Source } from '../draft/draft.ts'
import { includesHeader, removedPattern } from './header-patterns.ts'
import { phases, type Rule, type Scope, type PlacedRule } from './model.ts'

/** The request rules before a line of `scope.proxy`. All of them precede `use_backend` and response rules. */
export function rulesBefore(source: Source, scope: Scope): PlacedRule[] {
  const rules: PlacedRule[] = []
  for (const proxy of new Set([scope.frontend, scope.proxy])) {
    for (const phase of phases) {
      for (const rule of proxy.rules[phase]) {
        if (proxy === scope.proxy && rule.line === source) return rules
        scope.budget.steps -= 1 / 4
        // Compiling a pattern takes longer.
        if (rule.action[2] === '-m') scope.budget.steps -= 50
        rules.push({ ...rule, proxy })
      }
    }
  }
  return rules
}

function subjectOf({ action }: Rule): string | undefined {
  const [kind = '', name = ''] = action
  const pattern = removedPattern(action)
  if (pattern !== undefined) return `headers:${pattern}`
  if (/^(set|add|del|replace)-(header|value)$/.test(kind)) return `header:${name.toLowerCase()}`
  if (/^(set|replace)-(pathq?|query|uri)$/.test(kind)) return 'path'
  return kind === 'set-src' ? 'source' : undefined
}

/** Whether an earlier rule may change a subject (see `Change`). Haechi's variables hold the request as it arrived. */
export function isChangedBefore(subject: string, source: Source, scope: Scope): boolean {
  const header = /^header:(.*)/.exec(subject)?.[1]
  const changes = (rule: Rule): boolean =>
    header === undefined ? subjectOf(rule) === subject : includesHeader(subjectOf(rule))(header)
  return (
    scope.budget.steps < 0 ||
    rulesBefore(source, scope).some((rule) => changes(rule) && rule.line !== scope.addressRule)
  )
}
