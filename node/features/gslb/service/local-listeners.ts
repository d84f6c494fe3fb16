/** Whether this site's listeners can serve clients, from its nodes' reports. Pure, apart from the times it keeps. */
import { allPoolsOfListener } from '../../../observe/usage/serving-pools.ts'
import type { EffectiveDocument, Listener } from '../../../config/schema/document.ts'
import type { ListenerCounters, MemberCounters } from '../../../observe/counters.ts'
import { disabledListenersOf, isDisabled } from '../../../config/schema/effective.ts'
import type { ListenerReport } from './sites/types.ts'
import { maxCheckingMs } from './first-checks.ts'
import { vipListeners } from '../../../config/schema/vip-listeners.ts'
import { isWildcard } from '../../../config/values/address.ts'
import { addressesOf, hasSeveralPlaces, wildcardOf, withPlaces } from '../../../config/values/listener-address.ts'
import { affectsAddress } from '../../../observe/listener-errors.ts'

/** The part of a node's status report that matters here. */
export interface NodeTraffic {
  readonly id: string
  readonly listeners: readonly Pick<ListenerCounters, 'name' | 'connections' | 'error' | 'failedAddresses'>[]
  readonly members: readonly Pick<MemberCounters, 'pool' | 'health'>[]
  /** Absent in `haechi run`, which does not manage VIPs. */
  readonly vips?: readonly { readonly name: string; readonly state: string }[]
  readonly wildcardClients?: readonly { readonly listener: string; readonly vip: string }[]
}

/** A failover inside the site leaves a VIP without a holder for less than this, and must not move clients away. */
const failoverGraceMs = 3000

export class LocalListeners {
  readonly #nodeId: string
  /** By listener name, and for a listener with several addresses also by name and address. */
  #lastOpenMs = new Map<string, number>()
  /** By listener name: when a new listener stops being `checking`; -Infinity once its state is known. */
  #checkingUntilMs = new Map<string, number>()

  constructor(nodeId: string) {
    this.#nodeId = nodeId
  }

  /** @param nowMs of a monotonic clock */
  report(document: EffectiveDocument, nodes: readonly NodeTraffic[], nowMs: number): ListenerReport[] {
    const members = Map.groupBy(nodes.find(({ id }) => id === this.#nodeId)?.members ?? [], ({ pool }) => pool)
    const inMaintenance = new Set(document.pools.filter((pool) => pool.maintenance?.enabled).map(({ name }) => name))
    const empty = new Set(
      document.pools.filter((pool) => pool.members.length === 0 && !pool.discover?.length).map(({ name }) => name),
    )
    const counters = Map.groupBy(
      nodes.flatMap((node) => node.listeners.map((listener) => ({ node, listener }))),
      ({ listener }) => listener.name,
    )
    const { serves, servesAt } = servingTests(document, nodes)
    const before = this.#lastOpenMs
    this.#lastOpenMs = new Map()
    const checkingBefore = this.#checkingUntilMs
    this.#checkingUntilMs = new Map()
    return [...document.listeners, ...disabledListenersOf(document)].map((listener) => {
      const { name, port, protocol, pool } = listener
      if (isDisabled(listener))
        return { name, port, tcp: protocol !== 'udp', available: false, membersUp: 0, members: 0, connections: 0 }
      const found = counters.get(name) ?? []
      const wasOpenLately = (key: string, isOpen: boolean): boolean => {
        const lastOpenMs = isOpen ? nowMs : (before.get(key) ?? -Infinity)
        this.#lastOpenMs.set(key, lastOpenMs)
        return nowMs - lastOpenMs < failoverGraceMs
      }
      const addresses = hasSeveralPlaces(listener) ? addressesOf(listener, document) : []
      const open = addresses.filter((address) =>
        found.some(
          ({ node, listener: { error, failedAddresses } }) =>
            (error === '' || !affectsAddress(failedAddresses, address)) && servesAt(node, listener, address),
        ),
      )
      const closedAddresses = addresses.filter((one) => !wasOpenLately(`${name} ${one}`, open.includes(one)))
      const isOpen = wasOpenLately(
        name,
        addresses.length > 0
          ? open.length > 0
          : found.some((one) => one.listener.error === '' && serves(one.node, listener)),
      )
      // The default pool decides: the members of one side route must not keep a failed site in use.
      const pools = pool === undefined ? allPoolsOfListener(listener, document.maps) : [pool]
      const all = pools.flatMap((one) => members.get(one) ?? [])
      const membersUp = all.filter((one) => one.health === 'up' && !inMaintenance.has(one.pool)).length
      const available = isOpen && (pools.length === 0 || membersUp > 0)
      const mayOpen = found.length === 0 || found.some((one) => one.listener.error === '')
      const mayGetMember = (one: string): boolean =>
        !inMaintenance.has(one) &&
        (members.get(one)?.some(({ health }) => health === 'up' || health === 'checking') ?? !empty.has(one))
      const isKnown = available || !mayOpen || (pools.length > 0 && !pools.some(mayGetMember))
      const checkingUntilMs = isKnown ? -Infinity : (checkingBefore.get(name) ?? nowMs + maxCheckingMs)
      this.#checkingUntilMs.set(name, checkingUntilMs)
      return {
        name,
        port,
        tcp: protocol !== 'udp',
        available,
        ...(available && closedAddresses.length > 0 && { closedAddresses }),
        ...(nowMs < checkingUntilMs && { checking: true }),
        membersUp,
        members: all.length,
        connections: found.reduce((sum, one) => sum + one.listener.connections, 0),
      }
    })
  }
}

/**
 * Returns tests of whether clients can reach a listener on a node, or one of its addresses. A wildcard listener needs a
 * VIP that its targets name. If they name none, as behind NAT, any of its VIPs will do, and so will clients on the node's
 * own addresses.
 */
function servingTests(document: EffectiveDocument, nodes: readonly NodeTraffic[]) {
  const held = new Map(
    nodes.map(({ id, vips }) => [
      id,
      vips && new Set(vips.flatMap(({ name, state }) => (state === 'held' ? name : []))),
    ]),
  )
  const vipAt = new Map(document.vips.map(({ name, address }) => [address, name]))
  const hasWildcard = document.listeners.some((listener) => wildcardOf(listener) !== undefined)
  const { zones = [], site } = (hasWildcard && document.gslb) || {}
  const all = zones.flatMap(({ names }) => names.flatMap((name) => name.targets))
  const targets = Map.groupBy(
    all.filter((target) => target.site === site),
    ({ listener }) => listener,
  )
  const serves = ({ id, wildcardClients }: NodeTraffic, listener: Listener): boolean => {
    const vips = vipListeners(document).vipsOf(listener)
    const isHeld = (vip: string): boolean => held.get(id)?.has(vip) ?? true
    const named = targets.get(listener.name)?.map(({ address }) => vipAt.get(address) ?? '') ?? []
    if (named.some((vip) => vips.includes(vip))) return named.some((vip) => isHeld(vip) && vips.includes(vip))
    const hasOwnClients = wildcardClients?.some((row) => row.listener === listener.name && row.vip === '') === true
    return vips.length === 0 || hasOwnClients || vips.some(isHeld)
  }
  const servesAt = (node: NodeTraffic, listener: Listener, address: string): boolean => {
    if (isWildcard(address)) return serves(node, withPlaces(listener, [{ address }]))
    return !vipAt.has(address) || (held.get(node.id)?.has(vipAt.get(address)!) ?? true)
  }
  return { serves, servesAt }
}
