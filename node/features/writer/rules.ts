/** Rules for pools with `balance: single-active`. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { Pool } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import { singleActiveMessages } from './messages/en.ts'

/** One command can replace the records of this many pools. */
const maxPools = 128

/** The settings that choose members in another way, or on each node separately. */
function conflictsOf(pool: Pool): string[] {
  const isSet = {
    persistence: (pool.persistence?.type ?? 'none') !== 'none',
    passiveHealth: pool.passiveHealth !== undefined,
    panicThreshold: (pool.panicThreshold ?? 0) > 0,
    serveWhenSlow: pool.serveWhenSlow === true,
    slowStart: durationMs(pool.slowStart ?? '0s') > 0,
    dynamicWeights: pool.dynamicWeights === true,
    minimumMembers: (pool.minimumMembers ?? 1) > 1,
    rdpRoutingToken: pool.rdpRoutingToken === true,
    xds: pool.xds !== undefined,
  }
  return Object.entries(isSet).flatMap(([field, conflicts]) => (conflicts ? field : []))
}

export const singleActiveRules: FeatureRules = {
  check(document, out) {
    const fields = new Map<string | undefined, string>()
    for (const [index, pool] of document.pools.entries()) {
      if (pool.balance !== 'single-active') continue
      const field = `/pools/${index}/balance`
      if (fields.set(pool.name, field).size > maxPools)
        return out.add(field, singleActiveMessages.tooMany({ max: maxPools }))
      for (const name of conflictsOf(pool)) out.add(`/pools/${index}/${name}`, singleActiveMessages.conflict())
    }
    for (const { name, protocol, pool, routes } of fields.size === 0 ? [] : document.listeners) {
      if (protocol !== 'udp') continue
      for (const used of new Set([pool, ...poolsOfRoutes(routes, document)]))
        if (fields.has(used)) out.add(fields.get(used)!, singleActiveMessages.udp({ name }))
    }
  },
}
