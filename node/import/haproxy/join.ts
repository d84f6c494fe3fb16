/** Combines HAProxy rules into one ordered list of routes. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { requiredStart } from '../../config/overlap/pattern-starts.ts'
import { patternFault } from '../draft/draft.ts'
import { isEverything, type Formula } from './formula.ts'
import type { Context, Entry } from './model.ts'
import { and, everything, fieldsOf, type Branch, type RouteMatch } from '../draft/route-match.ts'

/** The schema's limit for the routes of one listener. */
const maxRoutes = 1024
const maxAlternatives = 256

export const cannotCombine = haproxyMessages.cannotCombine()

type Budget = Context['budget']
type Joined = RouteMatch | 'never' | undefined

/** Whether two patterns require different literal beginnings. */
function areDisjoint(...patterns: (string | undefined)[]): boolean {
  const [x = '', y = ''] = patterns.map((one = '') => requiredStart(one).toLowerCase())
  return !x.startsWith(y) && !y.startsWith(x)
}

const pathRegexOf = (match: RouteMatch): string | undefined =>
  (fieldsOf(match)['match'] as RouteMatch | undefined)?.pathRegex

function sizeOf({ sources, hosts, prefixes, suffixes, pathsExact }: RouteMatch): number {
  return [sources, hosts, prefixes, suffixes, pathsExact].reduce((sum, list) => sum + (list?.length ?? 0), 1)
}

/** A route has one pattern for the path, so a second one becomes a test of `$path`. */
function withPathAsValue(a: RouteMatch, b: RouteMatch): Joined {
  const { prefixes: _prefixes, suffixes: _suffixes, pathRegex: _regex, ...others } = b
  const regex = pathRegexOf(b)
  if (areDisjoint(pathRegexOf(a), regex) || areDisjoint(a.hostRegex, b.hostRegex)) return 'never'
  const values = [...(b.values ?? []), { value: '${path}', regex }]
  if (regex === undefined || values.length + (a.values?.length ?? 0) > 4) return undefined
  return and(a, { ...others, values })
}

/** The intersection of two matches. `never`: it is empty. undefined: one route cannot express it. */
function both(a: RouteMatch, b: RouteMatch, budget: Budget): Joined {
  budget.steps -= isEverything(a) || isEverything(b) ? 1 : sizeOf(a) * sizeOf(b)
  if (isEverything(a)) return b
  if (isEverything(b)) return a
  if (budget.steps < 0) return undefined
  const joined = and(a, b) ?? withPathAsValue(a, b)
  if (joined === undefined || joined === 'never') return joined
  const pathRegex = pathRegexOf(joined)
  const isNew = pathRegex !== undefined && pathRegex !== a.pathRegex && pathRegex !== b.pathRegex
  return isNew && pathRegex.length > 200 && patternFault(pathRegex) !== undefined ? undefined : joined
}

/** A test of one header, cookie, parameter or pool has an opposite. Any other needs an exception. */
function negated(match: RouteMatch): Branch {
  const key = (['headers', 'cookies', 'query', 'poolHealth'] as const).find((list) => match[list]?.length === 1)
  if (key === undefined || Object.keys(match).length > 1) return { match: everything, except: [match] }
  const { not: wasNegated, ...rule } = match[key]![0]!
  return { match: { [key]: [wasNegated === true ? rule : { ...rule, not: true }] }, except: [] }
}

/** A formula as alternatives. undefined: routes cannot express it. */
export function branchesOf(formula: Formula, budget: Budget): Branch[] | undefined {
  if (formula.kind === 'test')
    return [formula.isNegated ? negated(formula.match) : { match: formula.match, except: [] }]
  const parts = formula.parts.map((part) => branchesOf(part, budget))
  if (!parts.every((part) => part !== undefined)) return undefined
  if (formula.kind === 'any') return parts.flat()
  let branches: Branch[] = [{ match: everything, except: [] }]
  for (const part of parts) {
    if (branches.length * part.length > maxAlternatives) return undefined
    const joined = branches.flatMap((a) =>
      part.map((b) => ({ match: both(a.match, b.match, budget), except: [...a.except, ...b.except] })),
    )
    if (joined.some(({ match }) => match === undefined)) return undefined
    branches = joined.filter(({ match }) => match !== 'never') as Branch[]
  }
  return branches
}

/** The parts of `list` that lie within `match`. */
function within(match: RouteMatch, list: readonly Entry[], budget: Budget): Entry[] | undefined {
  const parts: Entry[] = []
  for (const { match: other, outcome } of list) {
    const part = both(match, other, budget)
    if (part === undefined) return undefined
    if (part === 'never') continue
    parts.push({ match: part, outcome })
    if (part === match || JSON.stringify(part) === JSON.stringify(match)) break
  }
  return parts
}

/**
 * Puts a rule in front of `rest`. For each exception of the rule, the matching part of `rest` is copied before it.
 * @param then the entries for the requests that the rule matches
 * @returns undefined: routes cannot express it
 */
export function inFront(
  when: Formula,
  then: readonly Entry[],
  rest: readonly Entry[],
  budget: Budget,
): readonly Entry[] | undefined {
  const branches = branchesOf(when, budget)
  if (branches === undefined) return undefined
  let result = rest
  for (const { match, except } of branches.toReversed()) {
    const front: Entry[] = []
    for (const exception of except) {
      const joined = both(match, exception, budget)
      if (joined === 'never') continue
      // The whole exception goes on to the later rules, so it can stand in for its part within the rule.
      const parts = (joined && within(joined, result, budget)) ?? within(exception, result, budget)
      if (parts === undefined || front.length > maxRoutes) return undefined
      front.push(...parts)
    }
    const own = within(match, then, budget)
    if (own === undefined) return undefined
    const all = [...front, ...own, ...result]
    result = all.slice(0, all.findIndex((entry) => isEverything(entry.match)) + 1)
    budget.steps -= result.length / 16
    if (result.length > maxRoutes || budget.steps < 0) return undefined
  }
  return result
}
