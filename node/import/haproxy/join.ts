/** Combines HAProxy rules into one ordered list of routes. Pure. */
import { patternFault } from '../draft/draft.ts'
import type { Context, Entry } from './model.ts'
import { and, fieldsOf, literal, type Branch, type RouteMatch } from '../draft/route-match.ts'

/** The schema's limit for the routes of one listener. */
export const maxRoutes = 1024

type Budget = Context['budget']
type Joined = RouteMatch | 'never' | undefined

export function isEverything(match: RouteMatch): boolean {
  return Object.keys(match).length === 0
}

export function withoutPath(match: RouteMatch): RouteMatch {
  const { prefixes: _prefixes, suffixes: _suffixes, pathsExact: _exact, pathRegex: _regex, ...rest } = match
  return rest
}

export function withoutHost({ hosts: _hosts, hostRegex: _regex, ...rest }: RouteMatch): RouteMatch {
  return rest
}

/** Literal texts that a path or host begins or ends with. `isWhole`: the test asks for nothing else. */
interface Affixes {
  readonly texts: readonly string[]
  readonly ignoresCase: boolean
  readonly isWhole: boolean
}

const plain = String.raw`(?:[^\\^$.*+?()[\]{}|]|\\[^A-Za-z0-9])`
const literals = String.raw`(?:\(\?:(${plain}+(?:\|${plain}+)*)\)|(${plain}+))`
const leading = new RegExp(String.raw`^(\(\?i\))?\^${literals}(?![*?{])([^|]*)$`)
const trailing = new RegExp(String.raw`^(\(\?i\))?${literals}\$()$`)

function affixes(texts: readonly string[] | undefined, regex: string | undefined, form: RegExp): Affixes | undefined {
  if (texts !== undefined) return { texts, ignoresCase: false, isWhole: true }
  const found = form.exec(regex ?? '')
  if (found === null) return undefined
  const parts = (found[2] ?? found[3]!).match(new RegExp(`${plain}+`, 'g'))!
  return {
    texts: parts.map((part) => part.replace(/\\(.)/g, '$1')),
    ignoresCase: found[1] !== undefined,
    isWhole: found[4] === '',
  }
}

function spelled(text: string, ignoresCase: boolean): string {
  if (!ignoresCase) return literal(text)
  return literal(text).replace(/[a-z]/gi, (letter) => `[${letter.toLowerCase()}${letter.toUpperCase()}]`)
}

function anyOf({ texts, ignoresCase }: Affixes): string {
  return `(?:${texts.map((text) => spelled(text, ignoresCase)).join('|')})`
}

/** Whether everything that begins with one of `narrow` passes `wide`. */
function implies(narrow: Affixes, wide: Affixes): boolean {
  const fold = (text: string): string => (wide.ignoresCase ? text.toLowerCase() : text)
  return (
    wide.isWhole &&
    (wide.ignoresCase || !narrow.ignoresCase) &&
    narrow.texts.every((text) => wide.texts.some((other) => fold(text).startsWith(fold(other))))
  )
}

function areDisjoint(a: Affixes, b: Affixes): boolean {
  const [left, right] = [a, b].map(({ texts }) => texts.map((text) => text.toLowerCase()))
  return !left!.some((x) => right!.some((y) => x.startsWith(y) || y.startsWith(x)))
}

/** Whether a suffix can begin inside a prefix. */
function overlaps(start: Affixes, end: Affixes): boolean {
  return start.texts.some((prefix) =>
    end.texts.some((suffix) => {
      const [x, y] = [prefix.toLowerCase(), suffix.toLowerCase()]
      return [...x].some((_, at) => y.startsWith(x.slice(at)))
    }),
  )
}

/** Joins path tests that `and` cannot, by the literal text at their ends. */
function joinPaths(a: RouteMatch, b: RouteMatch): Joined {
  const [x, y] = [a, b].map((one) => affixes(one.prefixes, one.pathRegex, leading))
  if (x !== undefined && y !== undefined) {
    if (areDisjoint(x, y)) return 'never'
    return implies(x, y) ? and(a, withoutPath(b)) : implies(y, x) ? and(withoutPath(a), b) : undefined
  }
  const [start, other] = x === undefined ? [y, a] : [x, b]
  const end = affixes(other.suffixes, other.pathRegex, trailing)
  if (start?.isWhole !== true || end === undefined || overlaps(start, end)) return undefined
  const pathRegex =
    start.ignoresCase && end.ignoresCase
      ? `(?i)^${anyOf({ ...start, ignoresCase: false })}.*${anyOf({ ...end, ignoresCase: false })}$`
      : `^${anyOf(start)}.*${anyOf(end)}$`
  return and({ ...withoutPath(a), pathRegex }, withoutPath(b))
}

function hostsAreDisjoint(a: RouteMatch, b: RouteMatch): boolean {
  const [x, y] = [a, b].map(({ hostRegex }) => affixes(undefined, hostRegex, leading))
  return x !== undefined && y !== undefined && areDisjoint(x, y)
}

function sizeOf({ sources, hosts, prefixes, suffixes, pathsExact }: RouteMatch): number {
  return [sources, hosts, prefixes, suffixes, pathsExact].reduce((sum, list) => sum + (list?.length ?? 0), 1)
}

/** Whether a template would need two values, or a variable two last setters (see variables.ts). */
function valuesAreDisjoint({ values: left = [] }: RouteMatch, { values: right = [] }: RouteMatch): boolean {
  const differ = (subject: string, result: string): boolean =>
    left.some((x) =>
      right.some((y) => result in x && result in y && x[subject] === y[subject] && x[result] !== y[result]),
    )
  return differ('value', 'equals') || differ('variable', 'setIn')
}

/** A route has one pattern for the path, so a second one becomes a test of `$path`. */
function withPathAsValue(a: RouteMatch, b: RouteMatch): Joined {
  const { pathRegex: regex } = (fieldsOf(b)['match'] ?? {}) as { pathRegex?: string }
  const values = [...(b.values ?? []), { value: '${path}', regex }]
  if (regex === undefined || values.length + (a.values?.length ?? 0) > 4) return undefined
  return and(a, { ...withoutPath(b), values })
}

/** The intersection of two matches. `never`: it is empty. undefined: one route cannot express it. */
export function both(a: RouteMatch, b: RouteMatch, budget: Budget): Joined {
  budget.steps -= isEverything(a) || isEverything(b) ? 1 : sizeOf(a) * sizeOf(b)
  if (isEverything(a)) return b
  if (isEverything(b)) return a
  if (budget.steps < 0) return undefined
  if (valuesAreDisjoint(a, b)) return 'never'
  const joined = and(a, b) ?? (hostsAreDisjoint(a, b) ? 'never' : (joinPaths(a, b) ?? withPathAsValue(a, b)))
  if (joined === undefined || joined === 'never') return joined
  const { pathRegex } = (fieldsOf(joined)['match'] ?? {}) as { pathRegex?: string }
  const isNew = pathRegex !== undefined && pathRegex !== a.pathRegex && pathRegex !== b.pathRegex
  return isNew && pathRegex.length > 200 && patternFault(pathRegex) !== undefined ? undefined : joined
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
  branches: readonly Branch[],
  then: readonly Entry[],
  rest: readonly Entry[],
  budget: Budget,
): readonly Entry[] | undefined {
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
