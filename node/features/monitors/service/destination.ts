/** Decides where a monitor may connect. It is asked again for every redirect. */
import { lookup } from 'node:dns/promises'
import { MessageError } from '../../../../messages/message.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'
import type { ExpandedDocument, Listener } from '../../../config/schema/document.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import {
  checkHost,
  collectorRule,
  type ResponderRule,
  responderRule,
} from '../../../base/http-client/responder-address.ts'
import { monitorMessages } from '../messages/en.ts'
import type { Monitor } from '../schema.ts'
import { hostOf, portOf } from '../values.ts'
import { monitoredAddress, monitoredVip } from '../../../config/schema/monitored-vip.ts'
import { vipListeners } from '../../../config/schema/vip-listeners.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'
import { siteAddressesOn } from '../../../config/values/site-addresses.ts'

export interface Destination {
  /** The name or address to connect to. */
  readonly hostname: string
  readonly allowed: ResponderRule | 'any'
  /** An HTTP listener of this cluster gets the request first. */
  readonly isOwn: boolean
}

const loopbackOf: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' }

const isHttp = ({ protocol }: Listener): boolean => protocol.startsWith('http')

/** `clusterHosts`: the addresses of nodes and witnesses. Rejects with a `MessageError` if `url` is out of bounds. */
export async function destinationOf(
  url: URL,
  monitor: Monitor,
  document: ExpandedDocument,
  clusterHosts: readonly string[],
  isVipUnheld: boolean = false,
): Promise<Destination> {
  const { listeners, vips, sites } = document
  const [host, wanted] = [hostOf(url), portOf(url)]
  const onPort = listeners.filter(
    ({ protocol, port, portEnd = port }) => protocol !== 'udp' && wanted >= port && wanted <= portEnd,
  )
  const serves = (listener: Listener, vip: string): boolean =>
    vipListeners(document).portOn(vip, { ...listener, port: wanted, portEnd: wanted }) !== undefined
  if (monitor.listener === undefined) {
    const isExternal = await responderRule([...clusterHosts, ...vips.map(({ address }) => address)])
    const isPublished = (address: string, among = onPort): boolean =>
      vips.some((vip) => vip.address === address && among.some((listener) => serves(listener, vip.name)))
    const httpListeners = onPort.filter(isHttp)
    // If the name does not resolve, the connection reports that.
    const found =
      vips.length === 0 || httpListeners.length === 0 ? [] : await lookup(host, { all: true }).catch(() => [])
    return {
      hostname: host,
      isOwn: found.length > 0 && found.every(({ address }) => isPublished(address, httpListeners)),
      allowed: (address) => isExternal(address) || (isPublished(address) && collectorRule(address)),
    }
  }
  const own = listeners.find(({ name }) => name === monitor.listener)
  if (own === undefined) throw new MessageError(monitorMessages.noListener({ name: monitor.listener }))
  const bound = monitoredAddress(document, own, new URL(monitor.url))
  const address = loopbackOf[bound] ?? bound
  checkHost(address, collectorRule)
  const isOwnHost = host === hostOf(new URL(monitor.url))
  const servesHost = ({ name, protocol, routes }: Listener): boolean =>
    isOwnHost ||
    (protocol.startsWith('http') && siteIndexOf(sites).covering(host, name).length > 0) ||
    routes.some(({ hosts }) => hosts.some((pattern) => routeHostCovers(pattern.toLowerCase(), host)))
  const hasAddress = (listener: Listener): boolean =>
    (siteAddressesOn(listener, host) ?? addressesOf(listener, document)).some(
      (one) => (loopbackOf[one] ?? one) === address,
    )
  const serving = onPort.filter((listener) => hasAddress(listener) && servesHost(listener))
  if (serving.length === 0) throw new MessageError(monitorMessages.notServed({ origin: url.origin.slice(0, 200) }))
  // Access lists and routes may expect the monitor of a wildcard listener from loopback. But while no node holds the
  // VIP, it would pass there although no client can connect.
  const vip = isVipUnheld ? monitoredVip(document, own, new URL(monitor.url)) : undefined
  const isOnVip = vip !== undefined && collectorRule(vip.address) && serving.some((one) => serves(one, vip.name))
  return { hostname: isOnVip ? vip.address : address, allowed: 'any', isOwn: serving.every(isHttp) }
}
