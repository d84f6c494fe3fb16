/** Chooses the VIP and the address through which a monitor tests a listener. Pure. */
import type { ExpandedDocument, Listener, Vip } from './document.ts'
import { vipListeners } from './vip-listeners.ts'
import { isWildcard } from '../values/address.ts'
import { addressesOf, coversAddress, ownAddressesOf, vipNamesOf, wildcardOf } from '../values/listener-address.ts'
import { siteAddressesOn } from '../values/site-addresses.ts'

const hostOf = (url: URL): string => url.hostname.replace(/^\[|\]$/g, '')

/** Of the listener's VIPs: the one in the URL, or else the first that is no source address of a pool. */
export function monitoredVip(document: ExpandedDocument, listener: Listener, url: URL): Vip | undefined {
  const host = hostOf(url)
  if (!isWildcard(host) && ownAddressesOf(listener).includes(host)) return undefined
  const names = new Set(vipListeners(document).vipsOf(listener))
  const named = vipNamesOf(listener).flatMap((name) => document.vips.find((vip) => vip.name === name) ?? [])
  const ofListener = wildcardOf(listener) === undefined ? named : document.vips.filter(({ name }) => names.has(name))
  const ofSite = siteAddressesOn(listener, host)
  const vips = ofListener.filter(({ address }) => ofSite?.some((one) => coversAddress(one, address)) ?? true)
  if (vips.length <= 1) return vips[0]
  const sources = new Set(document.pools.flatMap(({ sourceAddresses = [] }) => sourceAddresses))
  return vips.find(({ address }) => address === host) ?? vips.find(({ address }) => !sources.has(address)) ?? vips[0]
}

/** Of the addresses that serve the URL's host: the one in the URL, or else the one that gets the clients of `monitoredVip`. */
export function monitoredAddress(document: ExpandedDocument, listener: Listener, url: URL): string {
  const addresses = siteAddressesOn(listener, hostOf(url)) ?? addressesOf(listener, document)
  if (addresses.length === 1) return addresses[0]!
  const wanted = monitoredVip(document, listener, url)?.address ?? hostOf(url)
  return addresses.find((address) => coversAddress(address, wanted)) ?? addresses[0]!
}
