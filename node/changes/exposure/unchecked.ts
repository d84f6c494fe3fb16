/** What sample requests cannot decide. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Route } from '../../config/schema/document.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { matchesAllPaths } from '../../config/sites/route-hosts.ts'
import { hasPattern } from '../../config/sites/route-paths.ts'
import { isExtension } from '../../config/stored-copies/format/extensions.ts'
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

export function uncheckedIn({ listener, routes, sites, model }: View): Message[] {
  const scripts = new Set([listener, ...routes, ...sites.flatMap(partsOf)].flatMap((owner) => owner.scripts ?? []))
  return [
    ...[...scripts].map((name) => exposureMessages.uncheckedScript({ name })),
    ...routes
      .filter((route) => hidesRequests(route) || model.servers.hidesHosts(route))
      .map(({ name }) => exposureMessages.uncheckedPattern({ name: `${listener.name}/${name}` })),
    ...sites
      .filter((site) => model.derived.ambiguous.includes(site))
      .map(({ name }) => exposureMessages.uncheckedServers({ name })),
  ]
}
