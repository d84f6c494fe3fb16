/** Finds the site under review: the routes that its requests take, and the WAF that each has for them. */
import { coded, type Message } from '../../../../messages/message.ts'
import type { ExpandedDocument, Listener, Problem, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { layersOf } from '../../../config/sites/policy.ts'
import {
  aliasesOf,
  coveringRoutes,
  entryOf,
  listenersOf,
  reachedRoutes,
  siteNames,
} from '../../../config/sites/reach.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { routeHostsCovering } from '../../../config/values/host-patterns.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import { SiteMatcher } from '../../../traffic/proxy/route/site-matcher.ts'
import { wafMessages } from '../messages/en.ts'
import type { WafExclusion } from '../schema.ts'
import { hasWafException, type WafSettings } from '../site-settings.ts'
import { routeKey } from './evidence.ts'
import { covers } from './merge.ts'
import { resolveFilter } from '../../../config/filters/resolve.ts'

export interface Part {
  readonly listener: Listener
  /** The route, or undefined for the default pool. */
  readonly route: Route | undefined
  /** For requests outside the `paths` of sites. Undefined: they are not inspected. */
  readonly waf: WafSettings | undefined
  /** `waf`, and the settings at each path that has its own. */
  readonly all: readonly WafSettings[]
  /** A site excepts a path from its WAF. */
  readonly hasException: boolean
}

export interface Site {
  /** In lower case. Undefined: a listener is under review. */
  readonly host: string | undefined
  /** All its names. */
  readonly hosts: readonly string[]
  /** Its entry in `sites`, unless that covers other sites too. */
  readonly policy: SitePolicy | undefined
  readonly parts: readonly Part[]
  /** That of its last and most general route that has one. Undefined: only `paths` have a WAF. */
  readonly waf: WafSettings | undefined
  /** A route or a shared entry of `sites` keeps the WAF from some requests on purpose. */
  readonly hasOptOut: boolean
}

export const problemAt = (field: string, message: Message): Problem => ({ field, ...coded('message', message) })
export const hostsOf = (route: Route | undefined): string[] => route?.hosts.map((host) => host.toLowerCase()) ?? []
export const placeOf = ({ listener, route }: Part): string =>
  route === undefined ? listener.name : routeKey(listener.name, route.name)

/** The hosts of each route and default pool, by `routeKey`. */
export function hostsByRoute(listeners: Iterable<Listener>): Map<string, readonly string[]> {
  const hosts = new Map<string, readonly string[]>()
  for (const { name, routes } of listeners) {
    hosts.set(routeKey(name, ''), [])
    for (const route of routes) hosts.set(routeKey(name, route.name), route.hosts)
  }
  return hosts
}

/** The routes that serve `host`; or the default pool of `listener`, with its routes that list no host. */
export function findSite(
  document: ExpandedDocument,
  { host, listener }: { readonly host?: string; readonly listener?: string },
): Site | Problem {
  if ((host === undefined) === (listener === undefined)) return problemAt('/host', wafMessages.hostOrListener())
  return host === undefined ? siteOfListener(document, listener!) : siteOfHost(document, host.toLowerCase())
}

function siteOfListener({ listeners }: ExpandedDocument, name: string): Site | Problem {
  const listener = listeners.find((one) => one.name === name)
  if (listener === undefined) return problemAt('/listener', wafMessages.noListener({ name }))
  const parts = [...listener.routes, undefined].flatMap((route): Part[] => {
    const waf = resolveFilter('waf', listener, route, [])[0]?.settings
    const belongs = waf !== undefined && hostsOf(route).length === 0 && route?.redirect === undefined
    return belongs ? [{ listener, route, waf, all: [waf], hasException: false }] : []
  })
  if (parts.length === 0) return problemAt('/listener', wafMessages.notEnabled({ name }))
  return { host: undefined, hosts: [], policy: undefined, parts, waf: parts.at(-1)!.waf, hasOptOut: false }
}

function siteOfHost(document: ExpandedDocument, host: string): Site | Problem {
  const index = siteIndexOf(document.sites)
  if (listenersOf(document, host).length === 0) return problemAt('/host', wafMessages.noSite({ host }))
  const hosts = [...new Set([...aliasesOf(document, host), host])]
  const ofHosts = [host, ...hosts.filter((name) => name !== host)].flatMap((name) =>
    listenersOf(document, name).flatMap((listener) => partsOn(document, listener, name)),
  )
  const found = [...Map.groupBy(ofHosts, placeOf).values()].map(([first]) => first!)
  if (found.every(({ all }) => all.length === 0)) return problemAt('/host', wafMessages.notEnabled({ name: host }))
  const policy = coversOtherSites(document, hosts) ? undefined : entryOf(document, host)
  const parts = found.filter(({ route, all }) => all.length > 0 || route?.waf === undefined)
  const hasOptOut =
    found.some(({ route, waf }) => waf === undefined && route?.waf !== undefined) ||
    index.covering(host).some((one) => one !== policy && hasWafException(one))
  return { host, hosts, policy, parts, waf: parts.findLast(({ waf }) => waf)?.waf, hasOptOut }
}

/** Whether another site lies below a wildcard of `hosts`, and so would get their policy. */
export function coversOtherSites(document: ExpandedDocument, hosts: readonly string[]): boolean {
  if (!hosts.some((host) => host.startsWith('*'))) return false
  return [...siteNames(document), ...siteIndexOf(document.sites).byHost.keys()].some(
    (name) => !hosts.includes(name) && routeHostsCovering(name).some((one) => hosts.includes(one)),
  )
}

function partsOn({ sites }: ExpandedDocument, listener: Listener, host: string): Part[] {
  const { name, normalizePath = 'match' } = listener
  const policies = siteIndexOf(sites).covering(host, name)
  const matcher = new SiteMatcher({ name, routes: [], normalizePath }, siteIndexOf(sites))
  const layers = policies.flatMap((site) => layersOf(site, [], false))
  const atPaths = policies
    .flatMap(({ paths = [] }) => paths.filter(({ waf }) => isEnabled(waf)))
    .map(({ path }) => matcher.policyAt(host, undefined, ascii(path), 0, path.length))
    .filter((policy) => typeof policy === 'object')
  const reached = new Set(reachedRoutes(listener, host).filter(isServing))
  return coveringRoutes(listener, host).flatMap((one): Part[] => {
    const route = listener.routes.includes(one) ? one : undefined
    const waf = resolveFilter('waf', listener, route, layers)[0]?.settings
    const belongs = reached.has(one) || (waf !== undefined && one.redirect === undefined && hostsOf(one).includes(host))
    if (!belongs || one.passthrough === true) return []
    const all = [{ layers }, ...atPaths].flatMap(
      (policy) => resolveFilter('waf', listener, route, policy.layers)[0]?.settings ?? [],
    )
    return [{ listener, route, waf, all, hasException: policies.some(hasWafException) }]
  })
}

/** The routes that a switch to `block` begins to inspect, so the review has no evidence of them. */
export const uninspectedParts = ({ parts, waf }: Site): Part[] =>
  waf === undefined ? [] : parts.filter((part) => part.waf === undefined && part.route?.waf === undefined)

export const isBlocking = (site: Site): boolean =>
  uninspectedParts(site).length === 0 && site.parts.every(({ all }) => all.every(({ mode }) => mode === 'block'))

function inAll([first = [], ...others]: readonly WafExclusion[][]): WafExclusion[] {
  return first.filter((one) => others.every((list) => list.some((other) => covers(other, one))))
}

/** The exclusions that hold on a route for all names and paths of the site. */
export function exclusionsOfPart({ listener, route, all }: Part, { hosts }: Site): WafExclusion[] {
  const own = (route === undefined ? listener.defaultPoolWafExclusions : route.wafExclusions) ?? []
  const forHost = (name: string): WafExclusion[][] =>
    all.map(({ exclusions }) => [...exclusions, ...own].filter(({ host = name }) => host.toLowerCase() === name))
  return inAll((hosts.length === 0 ? [''] : hosts).flatMap(forHost))
}

/** The exclusions that hold wherever the site is inspected. */
export const exclusionsOf = (site: Site): WafExclusion[] =>
  inAll(site.parts.filter(({ all }) => all.length > 0).map((part) => exclusionsOfPart(part, site)))
