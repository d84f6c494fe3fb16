/** Sets the persistence cookie on a response, or learns or prefixes the application's. `Attempts` reads requests. */
import type { FilterFactory } from '../http/filter.ts'

export const stickyCookie: FilterFactory = ({ pools, hasOtherPools }) => {
  if (hasOtherPools !== true && !pools.some(({ plan }) => plan.persistence?.type.endsWith('cookie'))) return undefined
  return {
    onResponseHead({ attempts, client, served, member, action, leftPools }, head) {
      if (!served && leftPools !== 0) action.split!.expireCookies(leftPools, attempts.pool!, head, client.secure)
      if (!served) attempts.pool!.persistence?.onResponse(attempts.stick!, attempts.index, head, client.secure)
      // The cache serves a revalidated response with the cookies of the member's 304.
      else if (member >= 0 && attempts.pool?.plan.persistence?.type === 'prefix-cookie')
        attempts.pool.persistence?.onResponse(attempts.stick!, member, head, client.secure)
    },
  }
}
