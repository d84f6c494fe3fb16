/** Boolean formulas over the tests that routes and rules can make. Only a single test is ever negated. Pure. */
import type { Part } from '../draft/draft.ts'
import type { RouteMatch } from '../draft/route-match.ts'

export interface Match extends RouteMatch {
  readonly statuses?: readonly string[]
  readonly responseHeaders?: readonly Part[]
}

export type Formula =
  | { readonly kind: 'test'; readonly match: Match; readonly isNegated: boolean }
  | { readonly kind: 'all' | 'any'; readonly parts: readonly Formula[] }

/** The functions here simplify their results, so a constant formula is one of these two objects. */
export const always: Formula = { kind: 'all', parts: [] }
export const never: Formula = { kind: 'any', parts: [] }

export const partsOf = (kind: 'all' | 'any', formula: Formula): readonly Formula[] =>
  formula.kind === kind ? formula.parts : [formula]

function combine(kind: 'all' | 'any', list: readonly Formula[], neutral: Formula, deciding: Formula): Formula {
  if (list.includes(deciding)) return deciding
  const parts = list.flatMap((one) => partsOf(kind, one))
  return parts.length > 1 ? { kind, parts } : (parts[0] ?? neutral)
}

export const allOf = (list: readonly Formula[]): Formula => combine('all', list, always, never)
export const anyOf = (list: readonly Formula[]): Formula => combine('any', list, never, always)
export const isEverything = (match: Match): boolean => Object.keys(match).length === 0
export const matching = (match: Match): Formula =>
  isEverything(match) ? always : { kind: 'test', match, isNegated: false }

export function not(formula: Formula): Formula {
  if (formula.kind === 'test') return { ...formula, isNegated: !formula.isNegated }
  return (formula.kind === 'all' ? anyOf : allOf)(formula.parts.map(not))
}

export function chunks<Item>(list: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(list.length / size) }, (_, i) => list.slice(size * i, size * (i + 1)))
}

/** A route or rule has at most 256 values in a list; a longer one becomes several alternatives. */
export function inParts(match: Match): Match[] {
  const key = (['hosts', 'sources', 'pathsExact'] as const).find((name) => (match[name]?.length ?? 0) > 256)
  return key === undefined ? [match] : chunks(match[key]!, 256).flatMap((part) => inParts({ ...match, [key]: part }))
}
