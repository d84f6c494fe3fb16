/** The settings of a site's paths besides their targets: their policies, timeouts and body limits. Pure. */
import { routeBodyLimitOf } from '../../../config/filters/resolve.ts'
import { withPolicy } from '../../../config/expansion/write-back.ts'
import type { SitePath } from '../../../config/schema/site.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { takesAll } from '../../../config/sites/route-paths.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { without } from '../../../config/values/fields.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntry, pathIn, withException, withPath } from './entries.ts'
import { readPath } from './path-rules.ts'
import { checkReached, prefixOfRule } from './rule-routes.ts'

const field = '/pathLimits'

export function forwardedPathsOf({ main, host }: SiteDraft): SiteSettings['forwardedPaths'] {
  const routes = main === undefined ? [] : reachedRoutes(main.listener, host)
  return [...Map.groupBy(routes, prefixOfRule)].flatMap(([path, [route]]) => {
    const { timeouts, maxRequestBodyBytes } = route!
    const [pools, timeout] = [poolsOf(route!), timeouts?.serverIdle ?? timeouts?.request]
    if (path === undefined || pools.length === 0) return []
    return {
      path,
      pools,
      ...(timeout !== undefined && { timeout }),
      ...(maxRequestBodyBytes !== undefined && { maxRequestBodyBytes }),
    }
  })
}

/** The paths keep their targets. */
export function setPathPolicies(draft: SiteDraft, paths: NonNullable<EditBody['pathPolicies']>): void {
  changeEntry(draft, (entry) => withPolicy(entry, { ...entry, paths: paths as SitePath[] }))
}

/** Runs after the rules of the request, so that a new rule gets the limits too. */
export function setPathLimits(draft: SiteDraft, limits: NonNullable<EditBody['pathLimits']>): void {
  const { timeout, maxRequestBodyBytes: limit = 0 } = limits
  const path = readPath(draft, limits.path, `${field}/path`)
  if (path === undefined) return
  const { listener } = draft.main!
  const taker = reachedRoutes(listener, draft.host).find((route) => takesAll(route, path))
  if (taker === undefined || poolsOf(taker).length === 0)
    return timeout ? draft.out.refuse(field, siteMessages.notForwarded({ path })) : undefined
  const outer = routeBodyLimitOf(listener, taker)
  const isRaised = outer > 0 && limit > outer
  if (!timeout && !isRaised && (timeout === undefined || pathIn(draft.entry, path)?.timeouts === undefined)) return
  if (!draft.requireEntry(field)) return
  // A shorter limit for the whole request would end it first.
  const { request } = taker.timeouts ?? {}
  const isCut = Boolean(timeout) && request !== undefined && durationMs(request) < durationMs(timeout!)
  draft.edit(
    (entry) =>
      withPath(entry, path, (old) => {
        const next = isRaised ? withException({ ...old, maxRequestBodyBytes: limit }, 'maxRequestBodyBytes', true) : old
        if (timeout === undefined) return next
        const timeouts =
          timeout === ''
            ? without(old.timeouts ?? {}, 'serverIdle', 'request')
            : { ...old.timeouts, serverIdle: timeout, ...(isCut && { request: timeout }) }
        return Object.keys(timeouts).length === 0 ? without(next, 'timeouts') : { ...next, timeouts }
      }),
    field,
  )
  checkReached(draft, path, field)
  draft.results.push(
    timeout ? siteMessages.resultPathTimeout({ path, timeout }) : siteMessages.resultPathLimits({ path }),
  )
}
