/** Whether this site's listeners can serve clients, from the reports of its nodes. Pure, apart from the times it keeps. */
import { servingPools } from '../../config/rules/route.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import type { ListenerCounters, MemberCounters } from '../../observe/counters.ts'
import type { ListenerReport } from '../sites/types.ts'

/** The part of a node's status report that matters here. */
export interface NodeTraffic {
  readonly id: string
  readonly listeners: readonly Pick<ListenerCounters, 'name' | 'connections' | 'error'>[]
  readonly members: readonly Pick<MemberCounters, 'pool' | 'health'>[]
  /** Absent in `haechi run`, which does not manage VIPs. */
  readonly vips?: readonly { readonly name: string; readonly state: string }[]
}

/** A failover inside the site leaves a VIP without a holder for less than this, and must not move clients away. */
const failoverGraceMs = 3000

export class LocalListeners {
  readonly #nodeId: string
  /** By listener name. */
  #lastOpenMs = new Map<string, number>()

  constructor(nodeId: string) {
    this.#nodeId = nodeId
  }

  /** @param nowMs of a monotonic clock */
  report(document: ConfigurationDocument, nodes: readonly NodeTraffic[], nowMs: number): ListenerReport[] {
    const members = Map.groupBy(nodes.find(({ id }) => id === this.#nodeId)?.members ?? [], ({ pool }) => pool)
    const inMaintenance = new Set(document.pools.filter((pool) => pool.maintenance?.enabled).map(({ name }) => name))
    const counters = Map.groupBy(
      nodes.flatMap((node) => node.listeners.map((listener) => ({ node, listener }))),
      ({ listener }) => listener.name,
    )
    const before = this.#lastOpenMs
    this.#lastOpenMs = new Map()
    return document.listeners.map((listener) => {
      const { name, port, protocol, pool } = listener
      const found = counters.get(name) ?? []
      const isOpen = found.some((one) => one.listener.error === '' && serves(one.node, listener))
      const lastOpenMs = isOpen ? nowMs : (before.get(name) ?? -Infinity)
      this.#lastOpenMs.set(name, lastOpenMs)
      // The default pool decides: the members of one side route must not keep a failed site in use.
      const pools = pool === undefined ? servingPools(listener) : [pool]
      const all = pools.flatMap((one) => members.get(one) ?? [])
      const membersUp = all.filter((one) => one.health === 'up' && !inMaintenance.has(one.pool)).length
      return {
        name,
        port,
        tcp: protocol !== 'udp',
        available: nowMs - lastOpenMs < failoverGraceMs && (pools.length === 0 || membersUp > 0),
        membersUp,
        members: all.length,
        connections: found.reduce((sum, one) => sum + one.listener.connections, 0),
      }
    })
  }
}

function serves({ vips }: NodeTraffic, { vip }: Listener): boolean {
  return vip === undefined || (vips?.some(({ name, state }) => name === vip && state === 'held') ?? true)
}
