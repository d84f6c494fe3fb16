/** Rules of the cache. */
import { cacheMessages } from './messages/en.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf } from '../../config/schema/filter-settings.ts'
import { cacheLimitsOf, diskLimitsOf, extentShare, maxObjectShare } from './values.ts'
import type { FeatureRules, MemoryNeed } from '../../config/rules/feature.ts'

export const cacheRules: FeatureRules = { check: checkCache, memory }

function memory(document: ExpandedDocument): MemoryNeed[] {
  if (usesOf(document, 'cache').length === 0) return []
  const disk = document.cacheStore?.disk
  const { maxBytes } = cacheLimitsOf(document.cacheStore)
  return [
    { field: '/cacheStore/maxBytes', bytes: disk === undefined ? maxBytes : maxBytes * (1 + extentShare) },
    { field: '/cacheStore/disk/indexBytes', bytes: disk === undefined ? 0 : diskLimitsOf(disk).indexBytes },
  ]
}

function checkCache(document: ExpandedDocument, out: ProblemList): void {
  const { maxBytes, maxObjectBytes } = cacheLimitsOf(document.cacheStore)
  const limit = Math.floor(maxBytes * maxObjectShare)
  if (maxObjectBytes > limit) out.add('/cacheStore/maxObjectBytes', cacheMessages.objectTooLarge({ limit }))
  const disk = document.cacheStore?.disk
  const diskLimit = Math.floor((disk?.maxBytes ?? 0) * maxObjectShare)
  if ((disk?.maxObjectBytes ?? 0) > diskLimit)
    out.add('/cacheStore/disk/maxObjectBytes', cacheMessages.objectTooLarge({ limit: diskLimit }))
  const { warmObjects = 0, warmRequestsPerSecond } = document.cacheStore ?? {}
  if (warmObjects === 0 && warmRequestsPerSecond !== undefined)
    out.add('/cacheStore/warmRequestsPerSecond', cacheMessages.warmingOff())
  for (const { settings, field } of usesOf(document, 'cache')) {
    if (settings.key?.query !== undefined && settings.key.ignoreQuery !== undefined)
      out.add(`${field}/key/ignoreQuery`, cacheMessages.bothQueryLists())
    for (const [i, { statuses }] of (settings.ttl ?? []).entries()) {
      const range = statuses.split(',').find((text) => text.slice(0, 3) > text.slice(-3))
      if (range !== undefined) out.add(`${field}/ttl/${i}/statuses`, cacheMessages.reversedRange({ range }))
    }
  }
}
