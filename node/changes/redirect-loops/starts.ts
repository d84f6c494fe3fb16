/** The requests with which the search for loops begins: some for each redirect. Pure. */
import type { Listener, Route } from '../../config/schema/document.ts'
import type { Rule, RuleCondition } from '../../config/schema/rule.ts'
import { isUpgrade } from '../../config/sites/route-hosts.ts'
import { asRoute, conditionsIn } from '../../config/sites/rule-effects.ts'
import { entriesWhere } from '../../config/values/per-part.ts'
import { pathsOf, unnamed } from '../exposure/probes.ts'

/** A redirect of a route, or of a rule on a route or listener. */
export interface Start {
  readonly listener: Listener
  readonly route: Route | undefined
  readonly rule: Rule | undefined
}

const redirectingRules = ({ rules = [] }: Listener | Route): Rule[] => rules.filter(({ redirect }) => redirect)
const redirectingRoutes = entriesWhere(
  (route: Route) => route.redirect !== undefined || redirectingRules(route).length > 0,
)

function* startsOn(listener: Listener): Generator<Start> {
  for (const rule of redirectingRules(listener)) yield { listener, route: undefined, rule }
  for (const [, route] of redirectingRoutes(listener.routes)) {
    for (const rule of redirectingRules(route)) yield { listener, route, rule }
    // A loop through the usual redirect to HTTPS has another one, which leads back.
    if (route.redirect !== undefined && !(listener.protocol === 'http' && isUpgrade(route)))
      yield { listener, route, rule: undefined }
  }
}

const conditionsOf = ({ route, rule }: Start): RuleCondition[] => [
  ...(rule === undefined ? [] : conditionsIn(rule).filter(({ not }) => not !== true)),
  ...(route === undefined ? [] : [route]),
]

/** By host. `unnamed` stands for the names that nothing lists, also in place of a `*`. */
export function startsByHost(listeners: readonly Listener[]): Map<string, Start[]> {
  const byHost = new Map<string, Start[]>()
  for (const listener of listeners)
    for (const start of startsOn(listener)) {
      const hosts = conditionsOf(start).find((condition) => condition.hosts?.length)?.hosts ?? [unnamed]
      for (const host of hosts) byHost.getOrInsert(host.replace('*', unnamed), []).push(start)
    }
  return byHost
}

/** Each path of the redirect, and one below it. They have the query parameters that it asks for. */
export function targetsOf(start: Start): string[] {
  const conditions = conditionsOf(start)
  const named = conditions.flatMap((condition) => pathsOf(asRoute(condition)))
  const query = conditions
    .flatMap(({ match }) => match?.query ?? [])
    .flatMap(({ name, equals, prefix, not }): [string, string][] => (not ? [] : [[name, equals ?? prefix ?? '1']]))
  const search = query.length === 0 ? '' : `?${new URLSearchParams(query)}`
  const paths = (named.length > 0 ? named : ['/']).flatMap((path) => [path, `${path.replace(/\/$/, '')}/${unnamed}`])
  return paths.map((path) => path + search)
}

/** GET, unless the redirect is only for other methods. */
export function methodOf(start: Start): string {
  const methods = conditionsOf(start).flatMap(({ match }) => match?.methods ?? [])
  return methods.includes('GET') ? 'GET' : (methods[0] ?? 'GET')
}
