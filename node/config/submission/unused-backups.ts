/** Warns of backup members that can never get traffic, because nothing takes an active member out of service. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Pool, Problem } from '../schema/document.ts'

function isUnchecked({ healthCheck, additionalChecks = [], passiveHealth, agentCheck, trackPool }: Pool): boolean {
  return healthCheck.type === 'none' && additionalChecks.length === 0 && !(passiveHealth ?? agentCheck ?? trackPool)
}

export function unusedBackups({ pools, listeners }: ExpandedDocument): Problem[] {
  const layer4 = listeners.filter(({ protocol }) => protocol !== 'http' && protocol !== 'https')
  const withoutRetry = new Set(layer4.flatMap(({ pool, routes }) => [pool, ...routes.map((route) => route.pool)]))
  return pools.flatMap((pool, at) => {
    if (!isUnchecked(pool) || !(withoutRetry.has(pool.name) || pool.retryOnBackup === false)) return []
    const ranks = new Set(pool.members.map(({ backup, priority = 0 }) => (backup === true ? Infinity : priority)))
    return ranks.size < 2
      ? []
      : { field: `/pools/${at}/healthCheck`, ...coded('message', rulesMessages.unusedBackup()) }
  })
}
