/** What the members of a listener need before it can use them. Pure. */
import ipaddr from 'ipaddr.js'
import type { ExpandedDocument, Listener } from '../../../config/schema/document.ts'
import { directScripts, gatewayScripts, type Scripts } from './scripts.ts'

export interface MemberSetup {
  readonly listener: string
  readonly mode: 'direct' | 'transparent' | 'none'
  /** One for each gateway if the members are on several networks. Empty if no VIP can be their gateway. */
  readonly setups: readonly Scripts[]
}

/** @param document a valid document that contains `listener` */
export function memberSetup(document: ExpandedDocument, listener: Listener): MemberSetup {
  const { name } = listener
  const vip = document.vips.find((one) => one.name === listener.vip)
  if (listener.forward === 'direct' && vip !== undefined) {
    const tunneled = listener.direct?.encapsulation === 'ipip'
    return { listener: name, mode: 'direct', setups: [directScripts(name, vip.address, tunneled)] }
  }
  if (listener.transparent !== true) return { listener: name, mode: 'none', setups: [] }
  const setups = gatewaysOf(document, listener).map((gateway) => gatewayScripts(name, gateway))
  return { listener: name, mode: 'transparent', setups }
}

/** For each member the nearest of the VIPs that are always on the same node as the listener's. */
function gatewaysOf({ vips, pools }: ExpandedDocument, listener: Listener): string[] {
  const own = vips.find(({ name }) => name === listener.vip)
  const candidates = vips.filter((vip) => own === undefined || vip === own || vip.group === own.group)
  const users = [listener, ...listener.routes, ...listener.routes.flatMap((route) => route.pools ?? [])]
  const members = pools.filter(({ name }) => users.some(({ pool }) => pool === name)).flatMap((pool) => pool.members)
  const addresses = members.map(({ address }) => address).filter((address) => ipaddr.isValid(address))
  // Addresses of discovered members are not in the document, so every candidate is offered.
  if (addresses.length === 0) return candidates.map(({ address }) => address)
  const nearest = (member: string): string[] =>
    candidates
      .map(({ address }) => ({ address, bits: commonBits(address, member) }))
      .filter(({ bits }) => bits >= 0)
      .toSorted((a, b) => b.bits - a.bits)
      .slice(0, 1)
      .map(({ address }) => address)
  return [...new Set(addresses.flatMap(nearest))]
}

/** Length of the common prefix; -1 for addresses of different families. */
function commonBits(first: string, second: string): number {
  const [a, b] = [ipaddr.parse(first).toByteArray(), ipaddr.parse(second).toByteArray()]
  if (a.length !== b.length) return -1
  const at = a.findIndex((byte, index) => byte !== b[index])
  return at < 0 ? 8 * a.length : 8 * at + Math.clz32(a[at]! ^ b[at]!) - 24
}
