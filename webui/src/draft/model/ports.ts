/** The port that the console proposes for a listener, and when that port follows a change of the protocol. */
import type { ExpandedDocument, Listener } from '../../../../node/api/contract/types.ts'
import { sharePlace, wildcardOf } from '../../../../node/config/values/listener-address.ts'

const usualPorts = { http: [80, 8080, 8081, 8082, 8083, 8090], https: [443, 8443, 8444, 8445], dns: [53] } as const

/** Where the port of a listener came from, by listener name. It lasts until the page is reloaded. */
export const portOrigins = new Map<string, PortOrigin>()
type PortOrigin = 'proposed' | 'typed'

/** The first usual port of the protocol that no other TCP listener has at the listener's address. */
export function proposedPort(
  { listeners }: ExpandedDocument,
  listener: Listener,
  protocol: keyof typeof usualPorts,
): number {
  const others = listeners.filter(
    (other) =>
      other.name !== listener.name &&
      other.protocol !== 'udp' &&
      (sharePlace(other, listener) || (wildcardOf(other) ?? wildcardOf(listener)) !== undefined),
  )
  const isFree = (port: number) => !others.some(({ port: from, portEnd = from }) => port >= from && port <= portEnd)
  return usualPorts[protocol].find(isFree) ?? usualPorts[protocol][0]
}

/** The port after a change to `protocol`. Only a proposed port, or the standard port of the other protocol, moves. */
export function portAfter(
  document: ExpandedDocument,
  listener: Listener,
  protocol: Listener['protocol'],
  origin: PortOrigin | undefined,
): number {
  if (origin === 'typed' || listener.portEnd !== undefined || protocol === listener.protocol) return listener.port
  if (protocol !== 'http' && protocol !== 'https' && protocol !== 'dns') return listener.port
  const standardPorts = protocol === 'dns' ? [80, 443] : [protocol === 'https' ? 80 : 443]
  const moves = origin === 'proposed' || standardPorts.includes(listener.port)
  return moves ? proposedPort(document, listener, protocol) : listener.port
}
