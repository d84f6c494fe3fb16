/** The guards that belong to no feature: denied paths, rate limits and the body limit. Pure. */
import type { RateLimit } from '../../../config/schema/base/limits.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { raisesBodyLimit } from '../../../config/values/guards.ts'
import { exempting, fieldsWhere, hasMore, type Guard } from './guard.ts'

export const denyGuard: Guard<'deny'> = { prepare: () => () => 'refuse', weakenedFields: () => [] }

/** Unless the client is exempt, its token bucket decides. */
export const rateLimitGuard: Guard<'rateLimit'> = {
  prepare: ({ access }) => exempting(access?.limitExempt, 'unknown'),
  weakenedFields({ settings: before, access: formerAccess }, { settings: after, access }) {
    const isFaster = after.requests * durationMs(before.per) > before.requests * durationMs(after.per)
    const burstOf = ({ burst, requests }: RateLimit): number => burst ?? requests
    return fieldsWhere<RateLimit & { limitExempt: unknown }>({
      requests: isFaster,
      per: isFaster,
      burst: burstOf(after) > burstOf(before),
      delayAfter: (after.delayAfter ?? burstOf(after)) > (before.delayAfter ?? Infinity),
      key: after.key !== before.key,
      header: after.header !== before.header,
      value: after.value !== before.value,
      scope: after.scope !== before.scope,
      limitExempt: hasMore(access?.limitExempt, formerAccess?.limitExempt),
    })
  },
}

/** @param limit 0: none. @param bodyBytes negative: the length is not known */
export const exceedsBodyLimit = (limit: number, bodyBytes: number): boolean => limit > 0 && bodyBytes > limit

export const bodyLimitGuard: Guard<'maxRequestBodyBytes'> = {
  prepare:
    ({ settings: limit }) =>
    (_client, request) => {
      if (request === undefined || request.bodyBytes < 0) return 'unknown'
      return exceedsBodyLimit(limit, request.bodyBytes) ? 'refuse' : 'admit'
    },
  weakenedFields: (before, after) => (raisesBodyLimit(before.settings, after.settings) ? ['maxRequestBodyBytes'] : []),
}
