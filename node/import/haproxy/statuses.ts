/** Conditions of response rules that test the status, as the `statuses` of a header edit. Pure. */
import { alternativesOf, testsOf, type Term } from './conditions.ts'
import { isFailure, type Rule, type Scope } from './model.ts'
import { compare } from './patterns.ts'

/** The schema's limit for the statuses of one header edit. */
const maxStatuses = 32
const allStatuses = Array.from({ length: 400 }, (_, i) => 200 + i)

/** The statuses for which a term holds. undefined: it tests something else. */
function statusesOf(term: Term, scope: Scope): Set<number> | undefined {
  const tests = testsOf(term, scope)
  if (isFailure(tests) || tests.some(([fetch]) => fetch !== 'status')) return undefined
  const lists = tests.map((words) => words.slice(words[1] === '-m' && words[2] === 'int' ? 3 : 1))
  scope.budget.steps -= allStatuses.length * lists.flat().length
  if (scope.budget.steps < 0 || lists.some((values) => compare(0, values) === undefined)) return undefined
  return new Set(
    allStatuses.filter((status) => lists.some((list) => compare(status, list)!.length > 0) !== term.isNegated),
  )
}

/** The statuses of a rule that sets a response header, and its other terms. undefined: they cannot be separated. */
export function byStatus(
  { action, condition }: Rule,
  scope: Scope,
): { statuses: string[]; rest: Term[][] } | undefined {
  if (!scope.isResponse || !/^(set|add)-header$/.test(action[0] ?? '')) return undefined
  const alternatives = alternativesOf(condition.slice(1))
  const sets = new Map(alternatives.flat().map((term) => [term, statusesOf(term, scope)]))
  const others = alternatives.flat().filter((term) => sets.get(term) === undefined)
  const isIf = condition[0] === 'if'
  if (others.length === sets.size || (others.length > 0 && (!isIf || alternatives.length > 1))) return undefined
  const passing = allStatuses.filter(
    (status) => alternatives.some((terms) => terms.every((term) => sets.get(term)?.has(status) ?? true)) === isIf,
  )
  const statuses = [...Map.groupBy(passing.map(String), (status) => status[0])].flatMap(([digit, list]) =>
    list.length === 100 ? [`${digit}xx`] : list,
  )
  if (statuses.length > maxStatuses) return undefined
  return { statuses, rest: statuses.length === 0 ? [] : [others] }
}
