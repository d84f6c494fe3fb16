/**
 * `set-var` and `var()`. Haechi has no assignment, so a rule that reads a variable is translated once for each rule that
 * may have set it last. The match of each translation has a placeholder that names that rule. Routes are built from
 * the last rule to the first, and each `set-var` resolves the placeholders of its variable. Pure.
 */
import type { Part, Source } from '../draft/draft.ts'
import { everything, type RouteMatch } from '../draft/route-match.ts'
import { both } from './join.ts'
import type { Entry, Proxy, Rule, Scope, Setter, PlacedRule } from './model.ts'
import { rulesBefore } from './order.ts'

/** An item of `RouteMatch.values`. */
interface Placeholder extends Part {
  readonly variable: string
  /** The line of the setter; 0: none. */
  readonly setIn: number
  /** What must hold where the variable is set. */
  readonly test: RouteMatch
}

/** The longest chain of variables that are set from other variables. */
const maxDepth = 4
const maxCases = 64

/** The variable that a rule sets or unsets. */
export function variableSetBy({ action }: Rule): string | undefined {
  return /^(?:set-var|set-var-fmt|unset-var)\(((?:txn|req)\.[\w.]+)\)$/.exec(action[0] ?? '')?.[1]
}

/** Whether a rule or one of its ACLs reads a variable. */
export function readsVariable({ line, condition }: Rule, { acls }: Proxy): boolean {
  const lines = [line, ...condition.flatMap((word) => acls.get(word.replace(/^!+/, '')) ?? [])]
  return lines.some(({ words }) => words.some((word) => word.includes('var(')))
}

/** Whether a setter always has a value. One without a value leaves its variable unchanged. */
function alwaysAssigns({ action: [kind = '', expression = ''] }: Rule): boolean {
  return (
    !kind.startsWith('set-var(') || /^((str|int|bool)\([^)]*\)|always_(true|false)|path|method|src)$/.test(expression)
  )
}

/** The rules that may have set a variable last, for a line that reads it. undefined: they are not known. */
export function settersOf(variable: string, source: Source, scope: Scope): Setter[] | undefined {
  const { marks, frontend, isResponse, depth = 0 } = scope
  if (!scope.isHttp || depth >= maxDepth || scope.budget.steps < 0 || marks.hasHiddenSetter(variable)) return undefined
  const followsBackend = scope.proxy === frontend && marks.isSetInBackend(variable, frontend.section)
  if (isResponse && (followsBackend || variable.startsWith('req.'))) return undefined
  let setters: Setter[] = [null]
  let maySkip = false
  for (const rule of rulesBefore(source, scope)) {
    maySkip ||= rule.action[0] === 'allow' || rule.action[0] === 'accept'
    if (variableSetBy(rule) !== variable) continue
    if (!maySkip && rule.condition.length === 0 && (setters.at(-1) === null || alwaysAssigns(rule))) setters = []
    setters.push(rule)
  }
  return setters.at(-1) === null || setters.length > maxCases ? undefined : setters
}

/** Where the expression and the condition of a setter are evaluated. */
export function scopeOfSetter({ proxy }: PlacedRule, scope: Scope): Scope {
  return { ...scope, proxy, isResponse: false, setters: undefined, depth: (scope.depth ?? 0) + 1 }
}

/** The test that a setter has a value, if it matters because the variable may have an earlier one. */
export function valueRequiredBy(rule: Rule, scope: Scope): string[] | undefined {
  const isFirst = rulesBefore(rule.line, scope).every((other) => variableSetBy(other) !== variableSetBy(rule))
  return isFirst || alwaysAssigns(rule) ? undefined : [rule.action[1] ?? '', '-m', 'found']
}

/** Matches the requests whose variable was set last by `setter`, and which passed `test` at that rule. */
export function setBy(variable: string, setter: Setter, test: RouteMatch = everything): RouteMatch {
  return { values: [{ variable, setIn: setter?.line.line ?? 0, test } satisfies Placeholder] }
}

export interface Case {
  readonly match: RouteMatch
  readonly setters: ReadonlyMap<string, Setter>
}

/** Each combination of setters for the variables in the action of a rule. */
export function casesOf({ action, line }: Rule, scope: Scope): Case[] {
  let cases: Case[] = [{ match: everything, setters: new Map() }]
  const names = [...action.join(' ').matchAll(/\[var\(([\w.]+)/g)].map(([, name]) => name!)
  for (const variable of new Set(names)) {
    const candidates = settersOf(variable, line, scope) ?? []
    if (candidates.length < 2 || cases.length * candidates.length > maxCases) continue
    if (!candidates.every((setter) => setter === null || scope.isExact(setter, scopeOfSetter(setter, scope)))) continue
    cases = cases.flatMap(({ match, setters }) =>
      candidates.map((setter) => ({
        match: { values: [...(match.values ?? []), ...setBy(variable, setter).values!] },
        setters: new Map(setters).set(variable, setter),
      })),
    )
  }
  return cases
}

/** @param variable undefined: any */
export function placeholdersOf({ values = [] }: RouteMatch, variable?: string): Placeholder[] {
  return values.filter(
    (one): one is Placeholder => 'variable' in one && (variable ?? one['variable']) === one['variable'],
  )
}

/**
 * The entries for the requests to which a setter applies; without one, for a request that has just arrived.
 * @returns undefined: routes cannot express them
 */
export function resolved(entries: readonly Entry[], setter: Rule | undefined, { budget }: Scope): Entry[] | undefined {
  const result: Entry[] = []
  for (const { match, outcome } of entries) {
    const own = placeholdersOf(match, setter && variableSetBy(setter))
    if (own.some(({ setIn }) => setIn !== (setter?.line.line ?? 0))) continue
    const { values: all = [], ...rest } = match
    const values = all.filter((one) => !own.includes(one as Placeholder))
    const joined = own.reduce<ReturnType<typeof both>>(
      (sum, { test }) => (typeof sum === 'object' ? both(sum, test, budget) : sum),
      values.length === 0 ? rest : { ...rest, values },
    )
    if (joined === undefined) return undefined
    if (joined === 'never') continue
    result.push({ match: joined, outcome })
    if (Object.keys(joined).length === 0) break
  }
  return result
}
