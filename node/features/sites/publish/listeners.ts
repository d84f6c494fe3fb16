/** Finds or creates the listeners of a new site, and adds its routes to them. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { setsHost } from '../../../config/schema/rule-parts.ts'
import { isUnconditional, poolsOf } from '../../../config/sites/route-hosts.ts'
import { rulesFor } from '../../../config/sites/rule-effects.ts'
import { guardsOf, isGuard } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import { addressOf } from '../site.ts'
import { type Findings, freeName } from './findings.ts'
import { type Placement, placementOf } from './placement.ts'

export interface Place {
  readonly address: string
  /** Undefined: the address is one of the nodes. */
  readonly vip: string | undefined
}

/** A listener of the document, or a new one without its defaults. */
export type Target = Pick<Listener, 'name' | 'protocol' | 'port' | 'routes'> & Partial<Listener>

const maxNamedRoutes = 10

/** The listener that accepts TCP connections at a place and port, or a new one. */
export function listenerAt(
  document: ConfigurationDocument,
  { address, vip }: Place,
  protocol: 'http' | 'https',
  port: number,
  out: Findings,
): Target {
  const onPort = document.listeners.filter(
    (one) => one.protocol !== 'udp' && port >= one.port && port <= (one.portEnd ?? one.port),
  )
  const existing =
    onPort.find((one) => addressOf(document, one) === address) ??
    onPort.find((one) => one.address === (address.includes(':') ? '::' : '0.0.0.0'))
  if (existing === undefined) {
    const name = freeName(protocol, document.listeners)
    out.steps.push(siteMessages.addsListener({ name, address, port: String(port) }))
    return { name, protocol, port, routes: [], ...(vip === undefined ? { address } : { vip }) }
  }
  const { name, managedBy: owner } = existing
  const field = `/${protocol}Port`
  if (existing.protocol !== protocol)
    out.refuse(field, siteMessages.portTaken({ name, port: String(port), protocol: existing.protocol }))
  else if (owner !== undefined) out.refuse(field, siteMessages.listenerManaged({ name, owner }))
  else if (isDisabled(existing)) out.refuse(field, siteMessages.listenerDisabled({ name }))
  return existing
}

/**
 * The listener's routes with one that forwards `hosts` to `pool`.
 * @param copies the routes that these names have on another listener; they take the place of that one route
 * @param bypass the routes that it may overtake
 */
export function* withSiteRoute(
  listener: Target,
  { hosts, ...action }: { readonly hosts: readonly string[] } & Pick<Route, 'pool' | 'rewriteRedirects'>,
  copies: readonly Route[],
  bypass: readonly string[],
  out: Findings,
): Steps<readonly object[]> {
  if (listener.redirectToHttps !== undefined) refuseRedirecting(listener, out)
  const placement = yield* placementOf(listener.routes, hosts)
  refuseTaken(listener, listener.routes.filter(isUnconditional), hosts, out)
  const bypassed = placement.bypassed.map(({ name }) => name)
  for (const route of bypassed.filter((name) => !bypass.includes(name)))
    out.refuse('/bypass', siteMessages.wouldBypass({ route, listener: listener.name }))
  for (const [at, route] of bypass.entries())
    if (!bypassed.includes(route)) out.refuse(`/bypass/${at}`, siteMessages.needlessBypass({ route }))

  warnOfRules(listener, hosts, out)
  const [catchAll] = placement.overtaken
  const guards = catchAll === undefined ? {} : guardsOf(catchAll)
  const fields = Object.keys(guards)
  if (fields.length > 0) out.warnings.push(siteMessages.copiesGuards({ route: catchAll!.name, fields }))
  out.steps.push(siteMessages.addsRoute({ hosts, listener: listener.name }))
  if (copies.length === 0) return inserted(listener, placement, [{ ...guards, hosts, ...action }], out)
  checkCopies(listener, { ...guardsOf(listener), ...guards }, placement, copies, out)
  const routes = copies.map((copy) =>
    isServing(copy) ? { ...guards, ...(copy.pool === action.pool && action), ...copy } : copy,
  )
  return inserted(listener, placement, routes, out)
}

/** Names the listener's rules that can keep requests from a new route. */
export function warnOfRules({ name: listener, rules = [] }: Target, hosts: readonly string[], out: Findings): void {
  const own = new Set(hosts.flatMap((host) => rulesFor(rules, host)))
  const numbers = rules.flatMap((rule, at) =>
    own.has(rule) && ((rule.respond ?? rule.redirect ?? rule.setPath) || setsHost(rule)) ? String(at + 1) : [],
  )
  if (numbers.length > maxNamedRoutes) numbers.splice(maxNamedRoutes, Infinity, '…')
  if (numbers.length > 0) out.warnings.push(siteMessages.earlierRules({ listener, numbers }))
}

/** A route has one guard of each kind, and it guards nothing that an earlier route takes. */
function checkCopies(
  { name: listener }: Target,
  present: Readonly<Record<string, unknown>>,
  { earlier }: Placement,
  copies: readonly Route[],
  out: Findings,
): void {
  const pools = new Set(copies.flatMap(poolsOf))
  const isReplaced = (field: keyof Route): boolean =>
    present[field] !== undefined &&
    copies.some((copy) => copy[field] !== undefined && !same(copy[field], present[field]))
  const isPassed = copies.some(isGuard) && earlier.some((route) => poolsOf(route).some((pool) => pools.has(pool)))
  if (isPassed || (['access', 'auth', 'geo', 'spiffe'] as const).some(isReplaced))
    out.refuse('/hosts', siteMessages.guardsConflict({ listener }))
}

/** The listener's routes with one that redirects `hosts` to HTTPS. */
export function* withRedirect(
  listener: Target,
  hosts: readonly string[],
  port: number,
  out: Findings,
): Steps<readonly object[]> {
  if (listener.redirectToHttps === port) return listener.routes
  if (listener.redirectToHttps !== undefined) refuseRedirecting(listener, out)
  const placement = yield* placementOf(listener.routes, hosts)
  // The guards of a site on plain HTTP would not follow it to the other listener.
  const serving = listener.routes.filter(({ redirect }) => redirect?.scheme !== 'https' || redirect.host !== undefined)
  refuseTaken(listener, serving, hosts, out)
  const hasGuards = [listener, ...placement.earlier, ...placement.overtaken].some(isGuard)
  if (hasGuards || listener.allow !== undefined || listener.deny !== undefined)
    out.warnings.push(siteMessages.guardsStayOnHttp({ listener: listener.name }))
  out.steps.push(siteMessages.addsRedirect({ listener: listener.name }))
  const redirect = { scheme: 'https', status: 308, ...(port === 443 ? {} : { port }) }
  return inserted(listener, placement, [{ hosts, redirect }], out)
}

function refuseRedirecting({ name, redirectToHttps }: Target, out: Findings): void {
  out.refuse('/httpPort', siteMessages.listenerRedirects({ name, port: String(redirectToHttps) }))
}

function refuseTaken(listener: Target, routes: readonly Route[], hosts: readonly string[], out: Findings): void {
  const wanted = new Set(hosts)
  for (const route of routes) {
    const host = route.hosts.find((name) => wanted.has(name.toLowerCase()))
    if (host !== undefined)
      return out.refuse('/hosts', siteMessages.hostTaken({ host, route: route.name, listener: listener.name }))
  }
}

function inserted(
  { name: listener, routes, pool }: Target,
  { index, earlier, overtaken }: Placement,
  added: readonly { readonly name?: string; readonly hosts: readonly string[]; readonly [field: string]: unknown }[],
  out: Findings,
): readonly object[] {
  const names = earlier.slice(0, maxNamedRoutes).map(({ name }) => name)
  if (earlier.length > maxNamedRoutes) names.push('…')
  if (names.length > 0) out.warnings.push(siteMessages.earlierRoutes({ listener, routes: names }))
  for (const { name } of overtaken) out.warnings.push(siteMessages.replacesRoute({ listener, route: name }))
  if (overtaken.length === 0 && pool !== undefined) out.warnings.push(siteMessages.replacesPool({ listener, pool }))
  const named: { readonly name: string }[] = []
  for (const route of added) {
    const next = { paths: [], ...route, name: freeName(route.name ?? route.hosts[0]!, [...routes, ...named]) }
    named.push(next)
  }
  return [...routes.slice(0, index), ...named, ...routes.slice(index)]
}
