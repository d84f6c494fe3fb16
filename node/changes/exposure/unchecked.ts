/** What sample requests cannot decide. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Route } from '../../config/schema/document.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { matchesAllPaths } from '../../config/sites/route-hosts.ts'
import { hasPattern } from '../../config/sites/route-paths.ts'
import { isExtension } from '../../config/stored-copies/format/extensions.ts'
import { prefixesOf } from './guards.ts'
import type { View } from './view.ts'

/** Whether the route selects or rewrites requests in a way of which only examples are tried. */
export function hidesRequests(route: Route): boolean {
  if (isExtension(route)) return false
  const { hostRegex, values = [], alpn = [], notTls, headers = [], cookies = [], query = [] } = route.match ?? {}
  return (
    (hasPattern(route) && !matchesAllPaths(route)) ||
    (hostRegex ?? route.rewrite?.regex ?? route.rewrite?.target) !== undefined ||
    values.length + alpn.length > 0 ||
    notTls === true ||
    [...headers, ...cookies, ...query].some(({ name, regex }) => regex !== undefined || name.toLowerCase() === 'host')
  )
}

/** Whether guards go by the client's address, while every peer may state that address in a header. */
export function trustsEveryClient({ listener, routes, sites, model: { lists } }: View): boolean {
  const { trusted = [], trustedLists = [] } = listener.clientAddress ?? {}
  return (
    [trusted, ...trustedLists.map((name) => lists.get(name))].some((list) => list?.some((one) => one.endsWith('/0'))) &&
    [listener, ...routes, ...sites.flatMap(partsOf)].some((owner) => prefixesOf(owner, lists).length > 0)
  )
}

export function uncheckedIn(view: View): Message[] {
  const { listener, routes, sites, model } = view
  const scripts = new Set([listener, ...routes, ...sites.flatMap(partsOf)].flatMap((owner) => owner.scripts ?? []))
  return [
    ...(trustsEveryClient(view) ? [exposureMessages.anyClientAddress({ listener: listener.name })] : []),
    ...[...scripts].map((name) => exposureMessages.uncheckedScript({ name })),
    ...routes
      .filter((route) => hidesRequests(route) || model.servers.hidesHosts(route))
      .map(({ name }) => exposureMessages.uncheckedPattern({ name: `${listener.name}/${name}` })),
    ...sites
      .filter((site) => model.derived.ambiguous.includes(site))
      .map(({ name }) => exposureMessages.uncheckedServers({ name })),
  ]
}
