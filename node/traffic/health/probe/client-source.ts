/** Marks the TCP checks of pools whose members do not see the node's address as the source of clients. Pure. */
import { poolsOfRoutes } from '../../../config/rules/pool-maps.ts'
import type { EffectiveDocument, HealthCheck, Pool } from '../../../config/schema/document.ts'

/** Only the monitor and its plans know this field. */
type MarkedCheck = HealthCheck & { readonly clientsUseOtherSource?: true }

const marked = new WeakMap<Pool, Pool>()

/** The document's pools. Those without a mark are the same objects. */
export function markOtherSources(document: EffectiveDocument): readonly Pool[] {
  const names = new Set(
    document.listeners
      .filter(({ transparent, forward = 'proxy' }) => transparent === true || forward !== 'proxy')
      .flatMap(({ pool, routes }) => [pool, ...poolsOfRoutes(routes, document)]),
  )
  const needsMark = ({ name, healthCheck, sourceAddresses = [] }: Pool): boolean =>
    healthCheck.type === 'tcp' && (names.has(name) || sourceAddresses.length > 0)
  const { pools } = document
  return pools.some(needsMark) ? pools.map((pool) => (needsMark(pool) ? withMark(pool) : pool)) : pools
}

function withMark(pool: Pool): Pool {
  const healthCheck: MarkedCheck = { ...pool.healthCheck, clientsUseOtherSource: true }
  return marked.getOrInsertComputed(pool, () => ({ ...pool, healthCheck }))
}

export const clientsUseOtherSource = (check: MarkedCheck): boolean => check.clientsUseOtherSource === true
