/** What a command needs to choose among listeners, whose routes and certificates can have megabytes. Pure. */
import { routeHostCovers } from './values/host-patterns.ts'
import type { ExpandedDocument, Listener } from './schema/document.ts'
import { isEnabled } from './values/guards.ts'
import { addressesOf, vipNamesOf } from './values/listener-address.ts'

export interface ListenerSummary extends Pick<Listener, 'name' | 'port'> {
  readonly protocol: string
  readonly portEnd: number
  readonly isEnabled: boolean
  readonly vips: readonly string[]
  /** Those of its VIPs, then its own. */
  readonly addresses: readonly string[]
  /** The names and wildcards of its routes that cover the host in question. */
  readonly hosts: readonly string[]
}

/** @param document an expanded document */
export function listenerSummaries(document: ExpandedDocument, host: string = ''): ListenerSummary[] {
  return document.listeners.map((listener) => ({
    name: listener.name,
    protocol: listener.protocol,
    port: listener.port,
    portEnd: listener.portEnd ?? listener.port,
    isEnabled: isEnabled(listener),
    vips: vipNamesOf(listener),
    addresses: addressesOf(listener, document),
    hosts: [...new Set(listener.routes.flatMap(({ hosts }) => hosts.filter((name) => routeHostCovers(name, host))))],
  }))
}
