/**
 * Decides which limits count the connections of other nodes: those whose new clients all go to one node. A limit for
 * which several nodes accept clients stays per node, because one of them could otherwise use all of it. Pure.
 */
import type { VipState } from '../../../vip/kernel/types.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'
import { ownAddressesOf } from '../../config/values/listener-address.ts'
import { isWildcard } from '../../config/values/address.ts'

/** `holder`: this node holds all VIPs that lead to the limit. `standby`: it holds none of them. */
export type Role = 'holder' | 'standby'

/** Each returns undefined for a limit that counts only this node. */
export interface Scope {
  ofListener(name: string): Role | undefined
  ofPool(name: string): Role | undefined
}

/** Where new clients go, as bits. A VIP that is being acquired has none, so that it follows the limit's other VIPs. */
const here = 1
const elsewhere = 2
const everywhere = here | elsewhere

function roleOf(bits: number): Role | undefined {
  if (bits === everywhere) return undefined
  return bits === here ? 'holder' : 'standby'
}

/** @param states by the names of the VIPs */
export function scopeOf(document: EffectiveDocument, states: ReadonlyMap<string, VipState>): Scope {
  const index = vipListeners(document)
  const byListener = new Map<Listener, number>()
  const byWildcards = new Map<readonly Listener[], number>()
  let ofAllVips = document.vips.length === 0 ? everywhere : 0
  for (const { name, mode } of document.vips) {
    const state = states.get(name)
    const ofLease = state === 'held' ? here : state === 'acquiring' ? 0 : elsewhere
    const bits = mode === 'active-active' ? everywhere : ofLease
    ofAllVips |= bits
    for (const listener of index.boundTo(name)) {
      const isOnEveryNode = ownAddressesOf(listener).some((address) => !isWildcard(address))
      byListener.set(listener, (byListener.get(listener) ?? 0) | (isOnEveryNode ? everywhere : bits))
    }
    byWildcards.set(index.wildcardsOf(name), (byWildcards.get(index.wildcardsOf(name)) ?? 0) | bits)
  }
  for (const [wildcards, bits] of byWildcards)
    for (const listener of wildcards) byListener.set(listener, (byListener.get(listener) ?? 0) | bits)
  const listeners = new Map<string, number>()
  const pools = new Map<string, number>()
  for (const listener of document.listeners) {
    // UDP sessions start again on the new holder, so those of the old one are not in use.
    const bits = listener.protocol === 'udp' ? everywhere : (byListener.get(listener) ?? everywhere)
    listeners.set(listener.name, (listeners.get(listener.name) ?? 0) | bits)
    for (const pool of allPoolsOfListener(listener, document.maps)) pools.set(pool, (pools.get(pool) ?? 0) | bits)
  }
  return {
    ofListener: (name) => roleOf(listeners.get(name) ?? everywhere),
    // Any listener may use a pool that serves no route, such as that of an authentication service.
    ofPool: (name) => roleOf(pools.get(name) ?? ofAllVips),
  }
}
