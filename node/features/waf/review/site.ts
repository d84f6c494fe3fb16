/** Finds the routes of the site under review, and applies the result to them and to no others. */
import { coded, type Message } from '../../../../messages/message.ts'
import type { ConfigurationDocument, Listener, Problem, Route } from '../../../config/schema/document.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { wafMessages } from '../messages/en.ts'
import type { WafExclusion } from '../schema.ts'
import { routeKey } from './evidence.ts'
import { covers } from './merge.ts'

type Settings = NonNullable<Listener['waf']>

interface Part {
  readonly listener: Listener
  /** The route, or undefined for the default pool. */
  readonly route: Route | undefined
  readonly waf: Settings
}

export interface Site {
  /** The names that all its routes have. */
  readonly hosts: readonly string[]
  /** The routes and default pools that have the WAF on. */
  readonly parts: readonly Part[]
}

const problemAt = (field: string, message: Message): Problem => ({ field, ...coded('message', message) })
const hostsOf = (route: Route | undefined): string[] => route?.hosts.map((host) => host.toLowerCase()) ?? []

/** The hosts of each route and default pool, by `routeKey`. */
export function hostsByRoute(listeners: Iterable<Listener>): Map<string, readonly string[]> {
  const hosts = new Map<string, readonly string[]>()
  for (const { name, routes } of listeners) {
    hosts.set(routeKey(name, ''), [])
    for (const route of routes) hosts.set(routeKey(name, route.name), route.hosts)
  }
  return hosts
}

/** The routes that list `host`; or the default pool of `listener`, with its routes that list no host. */
export function findSite(
  document: ConfigurationDocument,
  { host, listener: name }: { readonly host?: string; readonly listener?: string },
): Site | Problem {
  if ((host === undefined) === (name === undefined)) return problemAt('/host', wafMessages.hostOrListener())
  const belongs = (route: Route | undefined): boolean =>
    host === undefined ? hostsOf(route).length === 0 : hostsOf(route).includes(host.toLowerCase())
  const listeners = document.listeners.filter((listener) => (name ?? listener.name) === listener.name)
  const all = listeners.flatMap((listener) =>
    [...listener.routes, undefined]
      .filter(belongs)
      .map((route) => ({ listener, route, waf: route?.waf ?? listener.waf })),
  )
  const field = host === undefined ? '/listener' : '/host'
  if (all.length === 0)
    return problemAt(field, host === undefined ? wafMessages.noListener({ name: name! }) : wafMessages.noSite({ host }))
  const parts = all.filter((part): part is Part => isEnabled(part.waf) && part.route?.redirect === undefined)
  if (parts.length === 0) return problemAt(field, wafMessages.notEnabled({ name: host ?? name! }))
  const hosts = hostsOf(parts[0]!.route).filter((one) => parts.every(({ route }) => hostsOf(route).includes(one)))
  return { hosts, parts }
}

function exclusionsOfPart({ listener, route, waf }: Part): WafExclusion[] {
  const own = route === undefined ? listener.defaultPoolWafExclusions : route.wafExclusions
  const hosts = hostsOf(route).join()
  return [...waf.exclusions, ...(own ?? [])].filter(({ host }) => host === undefined || host.toLowerCase() === hosts)
}

/** The exclusions that hold on the whole site. */
export function exclusionsOf({ parts }: Site): WafExclusion[] {
  const [first, ...others] = parts.map(exclusionsOfPart)
  return first!.filter((one) => others.every((list) => list.some((other) => covers(other, one))))
}

export function tuned(
  document: ConfigurationDocument,
  site: Site,
  exclusions: readonly WafExclusion[],
  block: boolean,
): ConfigurationDocument | Problem {
  for (const { route } of site.parts) {
    const host = hostsOf(route).find((one) => !site.hosts.includes(one))
    if (host !== undefined) return problemAt('/host', wafMessages.sharedRoute({ route: route!.name, host }))
  }
  const listeners = document.listeners.map((listener) => {
    const parts = site.parts.filter((part) => part.listener === listener)
    return parts.length === 0 ? listener : tunedListener(listener, parts, exclusions, block)
  })
  return { ...document, listeners }
}

function tunedListener(
  listener: Listener,
  parts: readonly Part[],
  exclusions: readonly WafExclusion[],
  block: boolean,
): Listener {
  const lacking = (part: Part): WafExclusion[] => {
    const stored = exclusionsOfPart(part)
    return exclusions.filter((one) => !stored.some((other) => covers(other, one)))
  }
  const switched = ({ waf }: Part): { waf: Settings } | undefined =>
    block && waf.mode !== 'block' ? { waf: { ...waf, mode: 'block' } } : undefined
  const defaultPool = parts.find(({ route }) => route === undefined)
  const ofListener = defaultPool && switched(defaultPool)
  const routes = listener.routes.map((route): Route => {
    const part = parts.find((one) => one.route === route)
    const followsSwitch = ofListener !== undefined && route.waf === undefined && route.redirect === undefined
    // Another site keeps the settings that it has inherited so far.
    if (part === undefined) return followsSwitch ? { ...route, waf: listener.waf! } : route
    const wafExclusions = [...(route.wafExclusions ?? []), ...lacking(part)]
    return { ...route, ...(!followsSwitch && switched(part)), ...(wafExclusions.length > 0 && { wafExclusions }) }
  })
  const own = [...(listener.defaultPoolWafExclusions ?? []), ...(defaultPool ? lacking(defaultPool) : [])]
  return { ...listener, ...ofListener, routes, ...(own.length > 0 && { defaultPoolWafExclusions: own }) }
}
