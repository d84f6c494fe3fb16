/** Refuses redirects to a port of their own listener that cannot work. `changes/redirect-loops/` finds the other loops. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { covers, mayOverlap } from '../overlap/overlap.ts'
import type { ProblemList } from '../schema/complete.ts'
import { lastPortOf } from './layer4.ts'
import type { Redirect, Route } from '../schema/route.ts'
import type { Listener } from '../schema/document.ts'
import { entriesWith } from '../values/per-part.ts'
import { alwaysApplies, endsList, retargets } from '../schema/rule-parts.ts'
import type { Rule } from '../schema/rule.ts'

/** `field` is the listener's JSON pointer. */
export function checkRedirects(listener: Listener, field: string, out: ProblemList): void {
  const { protocol, redirectToHttps, routes } = listener
  if (protocol !== 'http' && protocol !== 'https') return
  if (redirectToHttps !== undefined && hasPort(listener, redirectToHttps)) {
    out.add(`${field}/redirectToHttps`, rulesMessages.httpsRedirectLoop({ port: redirectToHttps }))
  }
  // Kubernetes objects share a listener. Refusing one's redirect would send its requests to another's broader route.
  if (listener.managedBy !== undefined) return
  const check = ({ redirect }: Rule, at: string): void =>
    redirect && checkScheme(listener, redirect, `${at}/redirect`, out)
  const checkRules = ({ rules = [] }: Listener | Route, at: string): void => {
    const rule = firstTurn(rules)
    if (rule !== undefined && alwaysApplies(rule)) check(rule, `${at}/rules/${rules.indexOf(rule)}`)
  }
  checkRules(listener, field)
  // That rule may take a redirected request elsewhere.
  if (firstTurn(listener.rules) !== undefined) return
  for (const [index, route] of entriesWith(routes, 'redirect'))
    if (firstTurn(route.rules) === undefined) check(route, `${field}/routes/${index}`)
  for (const [index, route] of entriesWith(routes, 'rules')) checkRules(route, `${field}/routes/${index}`)
}

/** The first rule that can change the URL or end the list. */
const firstTurn = (rules: readonly Rule[] = []): Rule | undefined =>
  rules.find((rule) => retargets(rule) || rule.setQuery !== undefined || endsList(rule))

/** Whether a route's rules give every request a fixed path that selects the same route again. */
export function reroutesToItself({ routes }: Listener, index: number): boolean {
  const route = routes[index]!
  const rule = firstTurn(route.rules)
  if (rule?.next !== 'reroute' || !alwaysApplies(rule) || route.match !== undefined) return false
  const path = rule.setPath?.value ?? ''
  if (!/^[\w./-]+$/.test(path) || !matchesPath(route, path)) return false
  return !routes.slice(0, index).findLast((before) => mayMatch(before, route.hosts, path))
}

function checkScheme(listener: Listener, redirect: Redirect, field: string, out: ProblemList): void {
  const { protocol } = listener
  const { scheme = protocol, host, port = scheme === 'https' ? 443 : 80 } = redirect
  if (scheme === protocol || host !== undefined || !hasPort(listener, port)) return
  const at = redirect.port === undefined ? 'scheme' : 'port'
  out.add(`${field}/${at}`, rulesMessages.redirectWrongScheme({ port, protocol, scheme }))
}

function hasPort(listener: Listener, port: number): boolean {
  return port >= listener.port && port <= lastPortOf(listener)
}

/** Whether a route certainly matches this path by a prefix or an exact path, given that its other conditions match. */
function matchesPath({ paths, match }: Route, path: string): boolean {
  const { pathsExact = [], pathRegex } = match ?? {}
  if (paths.length + pathsExact.length === 0) return pathRegex === undefined
  return covers({ paths, match: { pathsExact } }, { match: { pathsExact: [path] } }, 'off')
}

/** Whether an earlier route may match a path. Its patterns and wildcards count as matching everything. */
function mayMatch({ hosts, paths, match }: Route, ofHosts: string[], path: string): boolean {
  const isAnyHost = match?.hostRegex !== undefined || [...hosts, ...ofHosts].some((host) => host.startsWith('*.'))
  const earlier = {
    ...(!isAnyHost && { hosts }),
    ...(match?.pathRegex === undefined && { paths, match: { pathsExact: match?.pathsExact ?? [] } }),
  }
  return mayOverlap(earlier, { hosts: ofHosts, match: { pathsExact: [path] } })
}
