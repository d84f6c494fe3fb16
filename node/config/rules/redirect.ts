/**
 * Refuses redirect loops. Only loops that are certain from the document are refused: it does not say where DNS names
 * point, or what is in front of a listener.
 */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { covers, mayOverlap } from '../overlap/overlap.ts'
import type { ProblemList } from '../schema/complete.ts'
import { lastPortOf } from './layer4.ts'
import type { Redirect, Route } from '../schema/route.ts'
import type { Listener } from '../schema/document.ts'
import { entriesWith } from '../values/per-part.ts'
import { alwaysApplies, endsList, retargets } from '../schema/rule-parts.ts'
import type { Rule } from '../schema/rule.ts'

/** Refuses a listener's redirects that lead back to themselves. `field` is the listener's JSON pointer. */
export function checkRedirects(listener: Listener, field: string, out: ProblemList): void {
  const { protocol, redirectToHttps, routes } = listener
  if (protocol !== 'http' && protocol !== 'https') return
  if (redirectToHttps !== undefined && hasPort(listener, redirectToHttps)) {
    out.add(`${field}/redirectToHttps`, rulesMessages.httpsRedirectLoop({ port: redirectToHttps }))
  }
  // Kubernetes objects share a listener. Refusing one's redirect would send its requests to another's broader route.
  if (listener.managedBy !== undefined) return
  const first = firstTurn(listener.rules)
  if (first !== undefined) {
    const [at, { hosts = [], paths = [], match, allOf, anyOf, redirect }] = first
    const route: Route = { name: '', hosts, paths, ...(match && { match }) }
    if (redirect !== undefined && (allOf ?? anyOf) === undefined)
      checkRedirect({ ...listener, routes: [route] }, 0, redirect, `${field}/rules/${at}/redirect`, out)
    // That rule may take a redirected request elsewhere, so no later loop is certain.
    return
  }
  for (const [index, { redirect, rules }] of entriesWith(routes, 'redirect'))
    if (firstTurn(rules) === undefined)
      checkRedirect(listener, index, redirect!, `${field}/routes/${index}/redirect`, out)
  for (const [index, { rules }] of entriesWith(routes, 'rules')) {
    const [at, rule] = firstTurn(rules) ?? []
    if (rule?.redirect !== undefined && alwaysApplies(rule))
      checkRedirect(listener, index, rule.redirect, `${field}/routes/${index}/rules/${at}/redirect`, out)
  }
}

/** The first rule that can change the URL or end the list, with its index. */
function firstTurn(rules: readonly Rule[] = []): [number, Rule] | undefined {
  const at = rules.findIndex((rule) => retargets(rule) || rule.setQuery !== undefined || endsList(rule))
  return at < 0 ? undefined : [at, rules[at]!]
}

/** Whether a route's rules give every request a fixed path that selects the same route again. */
export function reroutesToItself({ routes }: Listener, index: number): boolean {
  const route = routes[index]!
  const rule = firstTurn(route.rules)?.[1]
  if (rule?.next !== 'reroute' || !alwaysApplies(rule) || route.match !== undefined) return false
  const path = rule.setPath?.value ?? ''
  if (!/^[\w./-]+$/.test(path) || !matchesPath(route, path)) return false
  return !routes.slice(0, index).findLast((before) => mayMatch(before, route.hosts, path, true))
}

function checkRedirect(listener: Listener, index: number, redirect: Redirect, field: string, out: ProblemList): void {
  if (redirect.location !== undefined) return
  const route = listener.routes[index]!
  const { scheme = listener.protocol, host, path, prefix } = redirect
  const inHost = host === undefined ? undefined : /:([0-9]+)$/.exec(host)?.[1]
  const named = redirect.port ?? (inHost === undefined ? undefined : Number(inHost))
  // As in the proxy: a new scheme or host implies its default port. Otherwise the request's port is kept.
  const port = named ?? (scheme === listener.protocol && host === undefined ? undefined : scheme === 'https' ? 443 : 80)
  if (port !== undefined && !hasPort(listener, port)) return
  if (scheme !== listener.protocol) {
    if (host !== undefined) return
    const at = redirect.port === undefined ? 'scheme' : 'port'
    return void out.add(
      `${field}/${at}`,
      rulesMessages.redirectWrongScheme({ port: port ?? listener.port, protocol: listener.protocol, scheme }),
    )
  }
  if (mayChange(route, redirect)) return
  const name = host?.replace(/:[0-9]+$/, '').toLowerCase()
  // Whether another host name leads back here depends on DNS, unless the route lists that name.
  if (name !== undefined && !route.hosts.some((one) => one.toLowerCase() === name)) return
  const target = path ?? (prefix === undefined ? undefined : withoutSlash(prefix))
  if (target !== undefined && !matchesPath(route, target)) return
  const hosts = name === undefined ? route.hosts : [name]
  const isRerouted = target !== undefined || (name !== undefined && route.hosts.length > 1)
  if (
    isRerouted &&
    listener.routes.slice(0, index).some((before) => mayMatch(before, hosts, target, path !== undefined))
  )
    return
  if (target !== undefined)
    return void out.add(
      `${field}/${path === undefined ? 'prefix' : 'path'}`,
      rulesMessages.redirectPathLoop({ path: path ?? prefix ?? target }),
    )
  if (name !== undefined) return void out.add(`${field}/host`, rulesMessages.redirectHostLoop({ host: host ?? name }))
  out.add(field, rulesMessages.redirectLoop())
}

function hasPort(listener: Listener, port: number): boolean {
  return port >= listener.port && port <= lastPortOf(listener)
}

/** Whether the redirected request may miss this route, because its method, query, cookies or headers may differ. */
function mayChange({ match }: Route, { status, keepQuery }: Redirect): boolean {
  if (match === undefined) return false
  if ((match.values?.length ?? 0) + (match.ports?.length ?? 0) > 0) return true
  if (match.cookies.length > 0 || match.headers.length > 0 || (match.query.length > 0 && !keepQuery)) return true
  return match.methods.length > 0 && !match.methods.includes('GET') && status <= 303
}

/** Strips trailing slashes, so that `/api/` and `/api` compare as the same prefix. */
export function withoutSlash(path: string): string {
  return path.replace(/\/+$/, '')
}

/** Whether a route certainly matches this path by a prefix or an exact path, given that its other conditions match. */
function matchesPath({ paths, match }: Route, path: string): boolean {
  const { pathsExact = [], pathRegex } = match ?? {}
  if (paths.length + pathsExact.length === 0) return pathRegex === undefined
  return covers({ paths, match: { pathsExact } }, { match: { pathsExact: [path] } }, 'off')
}

/**
 * Whether an earlier route may match some of the redirected requests. Its patterns count as matching everything, and so
 * do wildcards, because stored documents were accepted on that assumption.
 * @param path undefined: any path. @param whole true: exactly this path; false: also the paths below it
 */
function mayMatch(
  { hosts, paths, match }: Route,
  ofHosts: string[],
  path: string | undefined,
  whole: boolean,
): boolean {
  const isAnyHost = match?.hostRegex !== undefined || [...hosts, ...ofHosts].some((host) => host.startsWith('*.'))
  const earlier = {
    ...(!isAnyHost && { hosts }),
    ...(match?.pathRegex === undefined && { paths, match: { pathsExact: match?.pathsExact ?? [] } }),
  }
  const target = path === undefined ? {} : whole ? { match: { pathsExact: [path] } } : { paths: [path] }
  return mayOverlap(earlier, { hosts: ofHosts, ...target })
}
