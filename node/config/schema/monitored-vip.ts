/** Chooses the VIP through which a monitor tests a listener. Pure. */
import type { ConfigurationDocument, Listener, Vip } from './document.ts'
import { vipListeners } from './vip-listeners.ts'

/** Of a wildcard listener's VIPs: the one in the URL, or else the first that is no source address of a pool. */
export function monitoredVip(document: ConfigurationDocument, listener: Listener, url: URL): Vip | undefined {
  const names = new Set(vipListeners(document).vipsOf(listener))
  const vips = document.vips.filter(({ name }) => names.has(name))
  if (vips.length <= 1) return vips[0]
  const sources = new Set(document.pools.flatMap(({ sourceAddresses = [] }) => sourceAddresses))
  const host = url.hostname.replace(/^\[|\]$/g, '')
  return vips.find(({ address }) => address === host) ?? vips.find(({ address }) => !sources.has(address)) ?? vips[0]
}
