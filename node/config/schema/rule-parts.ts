/** Finds the ordered rules of listeners and routes, and says what they can do to a request. Pure. */
import { entriesWhere } from '../values/per-part.ts'
import type { ExpandedDocument, Route, Sections } from './document.ts'
import type { ResponseCondition, ResponseRule, Rule } from './rule.ts'
import type { SitePolicy } from './site.ts'

/** A request rule or a response rule. */
export type AnyRule = Rule & Omit<ResponseRule, 'next'>
export type RuleOwner = Pick<Route, 'rules' | 'responseRules'>

export interface PlacedRule {
  readonly rule: AnyRule
  /** A JSON pointer. */
  readonly field: string
  readonly isResponse: boolean
}

/** The rules of one listener or route, without those of a listener's routes. */
export function rulesOf({ rules, responseRules }: RuleOwner, field: string = ''): PlacedRule[] {
  if (rules === undefined && responseRules === undefined) return []
  return [
    ...(rules ?? []).map((rule, at) => ({ rule, field: `${field}/rules/${at}`, isResponse: false })),
    ...(responseRules ?? []).map((rule, at) => ({ rule, field: `${field}/responseRules/${at}`, isResponse: true })),
  ]
}

type PlacedCondition = readonly [condition: ResponseCondition, field: string]

/** The rule itself, and the entries of its `allOf` and `anyOf`. */
export function conditionsOf({ rule, field }: PlacedRule): PlacedCondition[] {
  const found: PlacedCondition[] = [[rule, field]]
  for (const group of ['allOf', 'anyOf'] as const)
    for (const [at, condition] of rule[group]?.entries() ?? []) found.push([condition, `${field}/${group}/${at}`])
  return found
}

type Match = NonNullable<Route['match']>
type PlacedMatch = readonly [match: Match, field: string]

/** The `match` of a route, and each one in the rules of a route or listener. */
export function matchesOf(owner: RuleOwner & Pick<Route, 'match'>, field: string = ''): PlacedMatch[] {
  const found: PlacedMatch[] = owner.match === undefined ? [] : [[owner.match, `${field}/match`]]
  for (const [{ match }, at] of rulesOf(owner, field).flatMap(conditionsOf))
    if (match !== undefined) found.push([match, `${at}/match`])
  return found
}

/** Makes a function that lists each `match` of all listeners and paths that passes `test`. It visits a frozen route once. */
export function matchFinder(
  test: (match: Match) => boolean,
): (document: Sections<ExpandedDocument, 'listeners' | 'sites'>) => PlacedMatch[] {
  const own = (owner: RuleOwner & Pick<Route, 'match'>, field: string): PlacedMatch[] =>
    matchesOf(owner, field).filter(([match]) => test(match))
  const routesOf = entriesWhere((route: Route) => own(route, '').length > 0)
  const ofPaths = ({ paths = [] }: SitePolicy, field: string): PlacedMatch[] =>
    paths.flatMap(({ match }, j) => (match ? own({ match: { pathsExact: [], ...match } }, `${field}/paths/${j}`) : []))
  const sitesOf = entriesWhere((site: SitePolicy) => ofPaths(site, '').length > 0)
  return ({ listeners, sites = [] }) => [
    ...listeners.flatMap((listener, i) => [
      ...own(listener, `/listeners/${i}`),
      ...routesOf(listener.routes).flatMap(([j, route]) => own(route, `/listeners/${i}/routes/${j}`)),
    ]),
    ...sitesOf(sites).flatMap(([i, site]) => ofPaths(site, `/sites/${i}`)),
  ]
}

/** Whether a condition, without its `not` and its groups, tests anything. */
export function hasTests({ hosts, paths, match, statuses, responseHeaders }: ResponseCondition): boolean {
  return [hosts, paths, statuses, responseHeaders, ...Object.values(match ?? {})].some(
    (test) => typeof test === 'string' || (Array.isArray(test) && test.length > 0),
  )
}

/** Whether the action applies to everything that reaches the rule. */
export function alwaysApplies(rule: AnyRule): boolean {
  const regex = rule.setPath?.regex ?? rule.setHeader?.regex
  return !hasTests(rule) && !rule.allOf?.length && !rule.anyOf?.length && !rule.membersOnly && regex === undefined
}

/** Whether the request rules after this one are skipped when it applies. */
export const endsList = (rule: AnyRule): boolean =>
  rule.stop === true || (rule.next ?? rule.respond ?? rule.redirect) !== undefined

/** Whether a route's rules respond to every request, or send it to another route. */
export function endsInRules({ rules = [] }: Route): boolean {
  for (const rule of rules) {
    if (rule.stop === true || rule.next === 'stop') return false
    if (endsList(rule) && alwaysApplies(rule)) return true
  }
  return false
}

/** Whether a route can send a request to another route. */
export const mayReroute = ({ rewrite, rules }: Route): boolean =>
  rewrite?.last === true || rules?.some(({ next }) => next === 'reroute') === true

export const setsHost = ({ setHeader }: Rule): boolean => setHeader?.name.toLowerCase() === 'host'

/** Whether a request rule changes the host or the path. */
export const retargets = (rule: Rule): boolean => rule.setPath !== undefined || setsHost(rule)
