/**
 * The default check of a pool that only UDP listeners use. Pure.
 *
 * It is stored as `tcp`, and a TCP connection is the better evidence where the server offers one, as for DNS. So the
 * probe tries that first, and otherwise sends a datagram (`../udp-fallback.ts`).
 */
import { poolsOfRoutes } from '../../../config/rules/pool-maps.ts'
import type { EffectiveDocument, HealthCheck, Pool } from '../../../config/schema/document.ts'
import { markOtherSources } from './client-source.ts'
import { withTraffic } from './traffic.ts'

/** Only the monitor and its plans know this field. */
export type MarkedCheck = HealthCheck & { readonly fallsBackToUdp?: true }

const marked = new WeakMap<Pool, Pool>()

/** The document's pools, as the health monitor must get them. */
export function poolsToCheck(document: EffectiveDocument): readonly Pool[] {
  const { listeners } = document
  const pools = withTraffic(markOtherSources(document), document)
  if (!listeners.some(({ protocol }) => protocol === 'udp')) return pools
  const [udp, other] = [new Set<string | undefined>(), new Set<string | undefined>()]
  for (const { protocol, pool, routes } of listeners)
    for (const name of [pool, ...poolsOfRoutes(routes, document)]) (protocol === 'udp' ? udp : other).add(name)
  return pools.map((pool) => (udp.has(pool.name) && !other.has(pool.name) ? withUdpFallback(pool) : pool))
}

/** Leaves a check alone that asks for more than a connection to the traffic port. */
export function withUdpFallback(pool: Pool): Pool {
  const { type, address, port, send, expect, steps, maxLatency } = pool.healthCheck
  if (type !== 'tcp' || (address ?? port ?? send ?? expect ?? steps ?? maxLatency) !== undefined) return pool
  const healthCheck: MarkedCheck = { ...pool.healthCheck, fallsBackToUdp: true }
  return marked.getOrInsertComputed(pool, () => ({ ...pool, healthCheck }))
}

export const fallsBackToUdp = (check: MarkedCheck): boolean => check.fallsBackToUdp === true
